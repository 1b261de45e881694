package archive_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/testbed/must"
)

func wantError(t *testing.T, what string, err, want error) {
	t.Helper()
	if _, named := errors.AsType[*tidemark.TimelineError](err); !named || !errors.Is(err, want) ||
		errors.Is(err, tidemark.ErrCorrupt) {
		t.Errorf("%s: %v, want %v with the timeline", what, err, want)
	}
}

func TestWhatGoesOnInAnOutage(t *testing.T) {
	for name, fault := range map[string]buckettest.Fault{"failing": buckettest.Fail, "hanging": buckettest.Hang} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, n *node) {
				n.fill("conv/1", 1, 30)
				pass(ripe)
				n.fill("conv/2", 1, 3)
				n.bucket.Set(fault)
				began := time.Now()
				_, err := n.read("conv/1", 1, 10)
				wantError(t, "cold page", err, tidemark.ErrArchiveUnavailable)
				if took := time.Since(began); took > 3*time.Second {
					t.Errorf("the first call took %v", took)
				}
				began = time.Now()
				_, err = n.try(redaction("conv/1", 1))
				wantError(t, "redaction", err, tidemark.ErrArchiveUnavailable)
				if page := must.Get(n.newest("conv/1", 10)); len(page.Messages) != 2 || !page.More {
					t.Errorf("the newest page has %d messages", len(page.Messages))
				}
				sync := query.SyncQuery{MaxBytes: 1 << 20, MaxMessages: 10, Positions: []query.SyncPosition{
					{Timeline: "conv/1"}, {Timeline: "conv/2", Class: 1},
				}}
				if page := must.Get(n.reads().ReadSync(sync)); len(page.Timelines[1].Messages) != 3 || !page.More {
					t.Errorf("a sync has %+v", page)
				}
				sync.Positions[1].After = 3
				_, err = n.reads().ReadSync(sync)
				wantError(t, "sync without anything else", err, tidemark.ErrArchiveUnavailable)
				if r := n.do(fsm.Append{Draft: draft("conv/1", 100)}).(fsm.AppendResult); r.SeqID != 31 {
					t.Errorf("an append has %+v", r)
				}
				if took := time.Since(began); took > 4*time.Second {
					t.Errorf("four more calls took %v", took)
				}
				n.bucket.Set(buckettest.None)
				pass(time.Second)
				must.Get(n.read("conv/1", 1, 10))
			})
		})
	}
}

func TestRetentionGoesOnInAnOutage(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe)
		n.fill("conv/2", 1, 30)
		n.bucket.Set(buckettest.Hang)
		n.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", MaxMessages: 10}})
		pass(2 * round)
		if cold, hot := must.Get(n.store.Head("conv/1")), must.Get(n.store.Head("conv/2")); cold.First != 1 || hot.First != 21 {
			t.Errorf("the first entries are %d and %d", cold.First, hot.First)
		}
		n.bucket.Set(buckettest.None)
		pass(2 * round)
		if head := must.Get(n.store.Head("conv/1")); head.First != 21 {
			t.Errorf("afterwards the first entry is %d", head.First)
		}
	})
}

func TestLostAndDamagedObjects(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 3500)
		pass(ripe)
		runs, raw := n.runs(), n.bucket.Bucket
		must.Get(0, raw.Delete(t.Context(), runs[0].Object.String()))
		other := strings.Repeat("x", int(runs[2].Stored))
		must.Get(0, raw.Put(t.Context(), runs[2].Object.String(), strings.NewReader(other), -1))
		n.start(raw)
		for _, seq := range []tidemark.SeqID{1, 2001} {
			_, err := n.read("conv/1", seq, 10)
			wantError(t, "read", err, tidemark.ErrArchiveDamaged)
		}
		if page := must.Get(n.read("conv/1", 1996, 10)); len(page.Messages) != 5 || !page.More {
			t.Errorf("the page before the damage has %d messages", len(page.Messages))
		}
		page, problems, err := n.archive.Verify(t.Context(), "", query.RunPosition{})
		if len(page.Runs) != 4 || len(problems) != 2 || problems[1].Run.First != 2001 || err != nil {
			t.Errorf("verify has found %v in %d runs: %v", problems, len(page.Runs), err)
		}
		// Whole runs go unread, which is the way past a lost one.
		if r := n.do(fsm.Trim{Timeline: "conv/1", First: 1001}).(fsm.TrimResult); r.Trimmed != 1000 {
			t.Errorf("the trim has %+v", r)
		}
	})
}

func TestNodeWithAnotherBucketOrNone(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		n.fill("conv/2", 1, 30)
		pass(ripe)
		right := n.bucket.Bucket
		n.do(fsm.DeleteTimeline{Timeline: "conv/2"})
		n.fill("conv/3", 1, 30)
		n.start(nil)
		_, err := n.read("conv/1", 1, 10)
		wantError(t, "without a bucket", err, tidemark.ErrArchiveUnavailable)
		n.start(buckettest.Memory())
		pass(2 * grace)
		_, err = n.read("conv/1", 1, 10)
		wantError(t, "with another one", err, tidemark.ErrArchiveUnavailable)
		s := must.Get(n.archive.Status())
		if s.Puts > 0 || s.State.Garbage != 1 || !strings.Contains(s.Failure.Text, "--archive") {
			t.Errorf("the status is %+v", s)
		}
		n.start(right)
		pass(2 * round)
		n.wantRuns("1-28 1-28")
		n.wantTidy()
	})
}

// Each node has a directory of its own by mistake, and leads before anything is archived.
func TestBucketThatAnotherLeaderHasLeft(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		pass(round)
		left := n.bucket.Bucket
		n.start(buckettest.Memory())
		n.fill("conv/1", 1, 30)
		pass(ripe)
		n.wantRuns("1-28")
		n.start(left)
		_, err := n.read("conv/1", 1, 10)
		wantError(t, "read", err, tidemark.ErrArchiveUnavailable)
	})
}

func TestBucketIsFoundWithoutItsMarker(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe)
		n.do(fsm.DeleteTimeline{Timeline: "conv/1"})
		must.Get(0, n.bucket.Delete(t.Context(), query.OwnerPrefix(n.store.Applied().History)+"owner.json"))
		n.start(n.bucket.Bucket)
		pass(2 * grace)
		n.wantTidy()
	})
}

// A device that reads only its inbox must learn that it is this one which it cannot read.
func TestErrorOfAReferenceNamesTheInbox(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.do(fsm.Append{Draft: draft("conv/1", 0), FanOut: tidemark.FanOut{Inboxes: inboxes}})
		n.fill("conv/1", 1, 30)
		pass(ripe)
		must.Get(0, n.bucket.Delete(t.Context(), n.runs()[0].Object.String()))
		_, err := n.read(inboxes[0], 1, 10)
		if named, ok := errors.AsType[*tidemark.TimelineError](err); !ok || named.Timeline != inboxes[0] {
			t.Errorf("the error is %v", err)
		}
	})
}
