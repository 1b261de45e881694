package archive_test

import (
	"context"
	"errors"
	"io"
	"testing"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/testbed/must"
)

// failingFor is a bucket in which one object cannot be read.
type failingFor struct {
	bucket.Bucket
	object query.Object
	err    error
}

func (b failingFor) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if name == b.object.String() {
		return nil, b.err
	}
	return b.Bucket.Get(ctx, name)
}

func TestOneUnreadableObjectHoldsUpNoOther(t *testing.T) {
	for cause, want := range map[error]error{
		bucket.ErrRefused: tidemark.ErrArchiveDamaged, buckettest.ErrInjected: tidemark.ErrArchiveUnavailable,
	} {
		t.Run(cause.Error(), func(t *testing.T) {
			inBubble(t, func(t *testing.T, n *node) {
				n.fill("conv/1", 1, 30)
				n.fill("conv/2", 1, 30)
				pass(ripe)
				bad := n.runs()[0].Object
				n.start(failingFor{n.bucket.Bucket, bad, cause})
				_, err := n.read("conv/1", 1, 10)
				wantError(t, "read", err, want)
				if _, err := n.read("conv/2", 1, 10); err != nil {
					t.Errorf("the next read of another object: %v", err)
				}
				page, problems, err := n.archive.Verify(t.Context(), "", query.RunPosition{})
				if len(page.Runs) != 2 || len(problems) != 1 || problems[0].Run.Object != bad || err != nil {
					t.Errorf("verify has found %v in %d runs: %v", problems, len(page.Runs), err)
				}
				n.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", MaxMessages: 10}})
				pass(2 * round)
				if head := must.Get(n.store.Head("conv/2")); head.First != 21 {
					t.Errorf("the other timeline begins at %d", head.First)
				}
				must.Get(n.archive.GiveUp(t.Context(), bad))
				pass(2 * grace)
				if head := must.Get(n.store.Head("conv/1")); head.First != 29 || n.bucketHas("of conv/1>") {
					t.Errorf("the timeline begins at %d, or its object is still there", head.First)
				}
			})
		})
	}
}

// withLostRun archives 28 messages of conv/1, which inboxes refer to, and loses their object.
func (n *node) withLostRun() query.Run {
	for i := 1; i <= 30; i++ {
		n.do(fsm.Append{Draft: draft("conv/1", i), FanOut: tidemark.FanOut{Inboxes: inboxes}})
	}
	pass(ripe)
	n.wantRuns("1-28")
	run := n.runs()[0]
	must.Get(0, n.bucket.Bucket.Delete(n.t.Context(), run.Object.String()))
	n.start(n.bucket.Bucket)
	return run
}

func TestRunThatWasGivenUpReadsAsLost(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		run := n.withLostRun()
		for range 2 {
			if given := must.Get(n.archive.GiveUp(t.Context(), run.Object)); given.Run.First != 1 || given.Recovered {
				t.Errorf("got %+v", given)
			}
		}
		page := must.Get(n.read("conv/1", 1, 100))
		digest := page.PreviousDigest
		for _, m := range page.Messages {
			if lost := m.Revises != nil && m.Revises.Lost; lost != (m.SeqID <= 28) || m.ChainDigest(digest) != m.Digest {
				t.Errorf("entry %d is %+v", m.SeqID, m)
			}
			digest = m.Digest
		}
		if len(page.Messages) != 30 || digest != page.Head.Digest {
			t.Errorf("the page has %d entries", len(page.Messages))
		}
		for _, m := range must.Get(n.read(inboxes[0], 1, 100)).Messages {
			if m.Source.Gone != (m.SeqID <= 28) {
				t.Errorf("entry %d of the inbox has the source %+v", m.SeqID, m.Source)
			}
		}
		// A device that has the real entry 5 has not diverged.
		points := []query.Point{{SeqID: 5, Digest: tidemark.Digest{5}}, {SeqID: 28, Digest: run.Digest}}
		if c, _, _, err := n.reads().Compare("conv/1", points); c.DiffersAt != 0 || c.EqualTo != 28 || err != nil {
			t.Errorf("the comparison is %+v, %v", c, err)
		}
		if r := n.do(redaction("conv/1", 3)).(fsm.ReviseResult); !errors.Is(r.Err, tidemark.ErrMessageNotFound) {
			t.Errorf("a redaction has %+v", r)
		}
		must.Get(n.store.Check(nil))

		n.fill("conv/1", 31, 60)
		pass(ripe + 2*grace)
		n.wantRuns("29-58")
		n.wantTidy()
		if head := must.Get(n.store.Head(inboxes[0])); head.NonMessages != 28 {
			t.Errorf("the inbox has %d entries that count as gone", head.NonMessages)
		}
		must.Get(n.store.Check(nil))
		if r := n.do(fsm.Trim{Timeline: "conv/1", First: 10}).(fsm.TrimResult); r.Head.First != 29 {
			t.Errorf("a trim into the lost run has %+v", r)
		}
	})
}

func TestOnlyAnUnreadableObjectIsGivenUp(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe)
		object := n.runs()[0].Object
		if _, err := n.archive.GiveUp(t.Context(), object); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("an intact object: %v", err)
		}
		n.bucket.Set(buckettest.Fail)
		if _, err := n.archive.GiveUp(t.Context(), object); !errors.Is(err, tidemark.ErrArchiveUnavailable) {
			t.Errorf("during an outage: %v", err)
		}
		n.bucket.Set(buckettest.None)
		n.wantRuns("1-28")
	})
}

func TestRetentionPassesALostRunThatInboxesReferTo(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.withLostRun()
		n.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", MaxMessages: 1}})
		pass(3 * round)
		if head, inbox := must.Get(n.store.Head("conv/1")), must.Get(n.store.Head(inboxes[0])); head.First != 30 ||
			inbox.NonMessages != 29 {
			t.Errorf("the timeline begins at %d, and %d references count as gone", head.First, inbox.NonMessages)
		}
	})
}

func TestEditOfARedactedMessageNeedsNoBucket(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(age)
		n.do(fsm.Revise{Draft: draft("conv/1", 100), SeqID: 5})
		n.do(redaction("conv/1", 5))
		n.fill("conv/1", 31, 31)
		pass(age / 2)
		n.wantRuns("1-29")
		n.start(nil)
		page, err := n.read("conv/1", 30, 10)
		if err != nil || len(page.Messages) != 4 || !page.Messages[1].Revises.Superseded {
			t.Errorf("the recent entries are %+v, %v", page.Messages, err)
		}
	})
}
