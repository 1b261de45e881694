package archive_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/testbed/must"
)

// followers are the archives of the other voters, by their ids.
type followers map[string]*atomic.Pointer[archive.Archive]

func (f followers) OtherVoters() []string { return slices.Sorted(maps.Keys(f)) }

func (f followers) Consult(ctx context.Context, id string, question []byte) ([]byte, error) {
	return f[id].Load().Answer(ctx, question)
}

// withFollowers restarts a node as the leader of one voter for each bucket.
func (n *node) withFollowers(buckets ...bucket.Bucket) followers {
	others := make(followers)
	for i, b := range buckets {
		id := fmt.Sprint("n", i+2)
		others[id] = new(atomic.Pointer[archive.Archive])
		others[id].Store(n.follower(b, id+"/old"))
	}
	n.voters, n.home = others, "n1/old"
	n.start(n.bucket.Bucket)
	return others
}

func (n *node) follower(b bucket.Bucket, home string) *archive.Archive {
	a := archive.New(archive.Config{Bucket: b, Home: home}, n.store, n, slog.New(slog.DiscardHandler))
	n.t.Cleanup(a.Close)
	return a
}

// elsewhere is a bucket with a location of its own.
type elsewhere struct{ bucket.Bucket }

func (elsewhere) String() string { return "memory://elsewhere" }

func contentOf(t *testing.T, b bucket.Bucket, name string) []byte {
	body := must.Get(b.Get(t.Context(), name))
	defer body.Close()
	return must.Get(io.ReadAll(body))
}

// copyMissing copies the objects that the target lacks, and returns the target.
func copyMissing(t *testing.T, from, to bucket.Bucket) bucket.Bucket {
	for object := range from.List(t.Context(), "") {
		if _, err := to.Get(t.Context(), object.Name); err != nil {
			must.Get(0, to.Put(t.Context(), object.Name, bytes.NewReader(contentOf(t, from, object.Name)), -1))
		}
	}
	return to
}

func TestMajorityMustSeeEachObject(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		shared := n.bucket.Bucket
		n.withFollowers(shared, buckettest.Memory())
		n.fill("conv/1", 1, 30)
		pass(ripe)
		n.wantRuns("1-28")

		// The copies have the newest marker when the next run is due.
		n.fill("conv/2", 1, 30)
		pass(age)
		must.Get(0, n.collectNow())
		n.withFollowers(copyMissing(t, shared, buckettest.Memory()), nil)
		pass(ripe)
		n.wantRuns("1-28")
		n.wantFailure("no majority of the voters reads")

		n.withFollowers(nil, shared)
		pass(2 * round)
		n.wantRuns("1-28 1-28")
		n.wantFailure("")
	})
}

func TestOldCopyOfTheBucketIsOnlyRead(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		n.fill("conv/2", 1, 30)
		pass(ripe)
		old := n.bucket.Bucket
		n.start(copyMissing(t, old, elsewhere{buckettest.Memory()}))
		pass(round)
		n.start(old)
		n.do(redaction("conv/1", 3))
		pass(3 * grace)
		must.Get(n.read("conv/2", 1, 10))
		n.wantOnlyReads()
		n.wantFailure("lacks the cluster's newest marker")

		must.Get(0, n.archive.Adopt(t.Context(), n.name()))
		pass(2 * round)
		n.wantFailure("")
		n.wantTidy()
	})
}

func TestMarkerThatArrivesLateStopsNothing(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe)
		name := n.name() + "/owner.json"
		late := contentOf(t, n.bucket, name)
		pass(grace)
		must.Get(0, n.bucket.Put(t.Context(), name, bytes.NewReader(late), -1))
		n.fill("conv/2", 1, 30)
		pass(ripe)
		n.wantRuns("1-28 1-28")
		n.wantFailure("")
	})
}

func TestVersioningThatIsTurnedOnLater(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe)
		n.bucket.Set(buckettest.Fail, buckettest.Check)
		n.do(fsm.DeleteTimeline{Timeline: "conv/1"})
		if err := n.collectNow(); err == nil {
			t.Error("a collection has succeeded")
		}
		pass(2 * grace)
		if n.wantFailure("injected"); n.status().State.Garbage != 1 {
			t.Error("the garbage was forgotten")
		}
	})
}

func TestObjectThatAMoveBringsBackIsDeleted(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe + grace)
		n.do(redaction("conv/1", 3))
		old := n.bucket.Bucket
		moved := copyMissing(t, old, elsewhere{buckettest.Memory()})
		pass(grace + round)
		n.start(copyMissing(t, old, moved))
		pass(grace + 2*round)
		n.wantFailure("")
		n.wantTidy()
	})
}

func TestRegularComparison(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		n.fill("conv/2", 1, 30)
		pass(ripe + 2*grace)
		raw, lost, orphan := n.bucket.Bucket, n.runs()[1].Object.String(), n.runs()[0].Object
		content := contentOf(t, raw, lost)
		orphan.Random++
		must.Get(0, raw.Put(t.Context(), orphan.String(), strings.NewReader("x"), 1))
		must.Get(0, raw.Delete(t.Context(), lost))
		pass(n.status().CompareEvery)
		if s := n.status(); s.State.Missing != 1 || s.Uncompared > s.CompareEvery {
			t.Errorf("the status is %+v", s)
		}
		if missing := must.Get(must.Get(archive.IndexOf(n.store)).Missing(t.Context(), raw)); missing != 1 {
			t.Errorf("a restore would miss %d objects", missing)
		}
		must.Get(0, raw.Put(t.Context(), lost, bytes.NewReader(content), -1))
		pass(grace)
		if n.wantTidy(); n.status().State.Missing != 0 {
			t.Error("the repair went unseen")
		}
	})
}

func TestFailedSweepStaysAFailure(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe)
		n.do(fsm.DeleteTimeline{Timeline: "conv/1"})
		n.bucket.Set(buckettest.Fail, buckettest.List)
		pass(grace / 2)
		since := n.status().Failure.Since
		for began := time.Now(); time.Since(began) < grace; pass(round) {
			if s := n.status(); s.Failure.Text == "" || !s.Failure.Since.Equal(since) {
				t.Fatalf("after %v the failure is %+v", time.Since(began), s.Failure)
			}
		}
		n.wantTidy()
		n.bucket.Set(buckettest.None)
		pass(round)
		n.wantFailure("")
	})
}

// locked is a bucket that refuses to delete all objects but one.
type locked struct {
	bucket.Bucket
	free string
}

func (b locked) Delete(ctx context.Context, name string) error {
	if name != b.free {
		return fmt.Errorf("delete %s: %w", name, bucket.ErrRefused)
	}
	return b.Bucket.Delete(ctx, name)
}

func TestObjectsThatCannotBeDeletedHoldUpNoOther(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe + grace)
		object := n.runs()[0].Object
		n.start(locked{n.bucket.Bucket, object.String()})
		const stuck = 300 // more than one batch
		for range stuck {
			object.Random++
			n.do(fsm.TendArchive{Orphans: []string{object.String()}})
		}
		pass(round)
		n.do(fsm.DeleteTimeline{Timeline: tidemark.TimelineID("conv/1")})
		pass(grace + round)
		if n.wantFailure("delete " + n.name()); n.bucketHas("<text") || n.status().State.Garbage != stuck {
			t.Errorf("%d objects are garbage, or one has the text", n.status().State.Garbage)
		}
	})
}
