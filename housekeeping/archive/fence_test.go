package archive_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/testbed/must"
)

var errReplaced = errors.New("the cluster was replaced")

// siteFence is that of an old site, or of a new one if it has a notice.
type siteFence struct {
	old    tidemark.History
	notice []byte
	heeded atomic.Int64
	// followed says that the standby answers.
	followed atomic.Bool
	// removed says that the old site has removed its standby.
	removed bool
}

func (f *siteFence) Notice() (tidemark.History, []byte) { return f.old, f.notice }
func (f *siteFence) MissesStandby() bool                { return !f.followed.Load() }

func (f *siteFence) Replaceable() (tidemark.History, bool) {
	if f.notice != nil {
		return tidemark.History{Cluster: f.old.Cluster, Epoch: f.old.Epoch + 2}, false
	}
	return f.old, !f.removed
}

func (f *siteFence) Dismisses(_ context.Context, notice []byte) bool {
	return string(notice) == "of a copy"
}

func (f *siteFence) Heed(_ context.Context, notice []byte) error {
	if string(notice) != "promoted" {
		return nil
	}
	f.heeded.Add(1)
	return errReplaced
}

func TestAnOldSiteFindsTheNoticeAndDeletesNothing(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe)
		promoted, objects := n.restored(2), n.bucket.Bucket
		old := &siteFence{old: n.store.Applied().History}
		n.fence = old
		n.start(objects)
		n.do(redaction("conv/1", 3))
		collect := func() error {
			_, err := n.archive.Collect(t.Context(), 0, func(archive.Collection) {})
			return err
		}
		promoted.start(objects)
		must.Get(promoted.archive.Allow(t.Context()))
		if pass(time.Minute); old.heeded.Load() > 0 {
			t.Fatal("a claim has stopped the original")
		}

		// The new site repeats a notice that it could not leave.
		flaky := buckettest.NewFaulty(objects)
		flaky.Set(buckettest.Fail, buckettest.Put)
		promoted.fence = &siteFence{old: old.old, notice: []byte("promoted")}
		promoted.start(flaky)
		pass(time.Minute)
		flaky.Set(buckettest.None, buckettest.Put)
		if pass(5 * time.Second); old.heeded.Load() == 0 {
			t.Error("the old site has not found the notice")
		}
		if err := collect(); !errors.Is(err, errReplaced) || len(n.bucket.Deleted()) > 0 {
			t.Errorf("the old site has deleted %q: %v", n.bucket.Deleted(), err)
		}
		if _, problems, err := promoted.archive.Verify(t.Context(), "", query.RunPosition{}); len(problems) > 0 || err != nil {
			t.Errorf("the new site's archive: %v, %v", problems, err)
		}

		n.fence = nil
		n.start(objects)
		if err := collect(); err != nil || len(n.bucket.Deleted()) == 0 {
			t.Errorf("without the fence, the old site had nothing to delete: %v", err)
		}
	})
}

func TestANoticeThatStopsNoNodeStopsDeletions(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe)
		promoted, objects := n.restored(2), n.bucket.Bucket
		old := &siteFence{old: n.store.Applied().History, removed: true}
		n.fence = old
		n.start(objects)
		n.do(redaction("conv/1", 3))
		for _, notice := range []string{"distrusted", "of a copy"} {
			promoted.fence = &siteFence{old: old.old, notice: []byte(notice)}
			promoted.start(objects)
			pass(time.Minute)
			_, err := n.archive.Collect(t.Context(), 0, func(archive.Collection) {})
			if goesOn := notice == "of a copy"; (err == nil) != goesOn || (len(n.bucket.Deleted()) > 0) != goesOn {
				t.Errorf("beside the notice %q, the old site has deleted %q: %v", notice, n.bucket.Deleted(), err)
			}
		}
	})
}

// Each request costs money.
func TestASiteLooksRarelyWhileItsStandbyFollows(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		site := &siteFence{old: n.store.Applied().History}
		site.followed.Store(true)
		n.fence = site
		n.start(n.bucket.Bucket)
		var looks atomic.Int64
		n.bucket.Observe(func(_ buckettest.Op, name string) {
			if strings.HasPrefix(name, "promotions/") {
				looks.Add(1)
			}
		})
		pass(10 * time.Minute)
		if got := looks.Swap(0); got < 9 || got > 11 {
			t.Errorf("%d looks in ten minutes", got)
		}
		site.followed.Store(false)
		if pass(10 * time.Second); looks.Load() < 4 {
			t.Errorf("%d looks in ten seconds without the standby", looks.Load())
		}
	})
}
