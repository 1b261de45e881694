package housekeeping

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// fakeNode leads, and answers each proposal at once.
type fakeNode struct {
	proposed int
	// outcome answers the n-th proposal, counted from 1.
	outcome func(n int) fsm.TrimResult
}

func (n *fakeNode) IsLeader() bool                 { return true }
func (n *fakeNode) AgreedTime() (time.Time, error) { return time.Now(), nil }
func (n *fakeNode) NewPipeline() raftlog.Pipeline  { return n }

func (n *fakeNode) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	return n.ProposeAsync(command).Wait(ctx)
}

func (n *fakeNode) ProposeAsync(...[]byte) raftlog.Pending {
	n.proposed++
	return fakePending{n.outcome(n.proposed)}
}

type fakePending struct{ result fsm.TrimResult }

func (p fakePending) Done() <-chan struct{} { panic("not used") }

func (p fakePending) Wait(context.Context) (raftlog.Proposal, error) {
	return raftlog.Proposal{Results: []any{p.result}}, nil
}

// Housekeeping works for its share of the time, whatever its work takes, as long as others use the node.
func TestTrimsRestInProportion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for share, want := range map[int]time.Duration{20: 400 * time.Millisecond, 50: 100 * time.Millisecond, 100: 0} {
			asked := uint64(0)
			trims := &New(Options{Share: share, Asked: func() uint64 { return asked }}).trims
			trims.begin()
			begin := time.Now()
			if err := trims.rest(t.Context()); err != nil || time.Since(begin) != 0 {
				t.Errorf("it rested without having worked, %v", err)
			}
			time.Sleep(100 * time.Millisecond)
			if err := trims.rest(t.Context()); err != nil || time.Since(begin) != 100*time.Millisecond {
				t.Errorf("it rested although nobody wanted anything, %v", err)
			}
			time.Sleep(100 * time.Millisecond)
			asked++
			begin = time.Now()
			if err := trims.rest(t.Context()); err != nil || time.Since(begin) != want {
				t.Errorf("with %d %% it rested for %v after 100 ms of work, not %v, %v", share, time.Since(begin), want,
					err)
			}
		}
	})
}

// A trim stops early when it has met many references. It is handed in again until it has come to its end.
func TestTrimsGoOn(t *testing.T) {
	node := &fakeNode{outcome: func(n int) fsm.TrimResult {
		return fsm.TrimResult{Head: tidemark.Head{First: tidemark.SeqID(1 + 10*n)}, Trimmed: 10}
	}}
	trims := &New(Options{Node: node}).trims
	if err := errors.Join(trims.add(t.Context(), fsm.Trim{Timeline: "t", First: 31}, 30), trims.flush(t.Context())); err != nil ||

		node.proposed != 3 {
		t.Errorf("%d were proposed, not 3, %v", node.proposed, err)
	}
}

// Trims are handed in together, until they are so many, or take so many messages away, that the
// state machine would be held up.
func TestTrimsGoTogether(t *testing.T) {
	node := &fakeNode{outcome: func(int) fsm.TrimResult { return fsm.TrimResult{} }}
	trims := &New(Options{Node: node, Share: 100}).trims
	add := func(messages uint64, want int) {
		t.Helper()
		if err := trims.add(t.Context(), fsm.Trim{Timeline: "t", First: 2}, messages); err != nil ||
			node.proposed != want {
			t.Fatalf("%d were proposed, not %d, %v", node.proposed, want, err)
		}
	}
	for range maxTrims - 1 {
		add(1, 0)
	}
	add(1, maxTrims)
	add(1, maxTrims)
	add(raftlog.MaxTrimMessages, maxTrims+2)
	add(1, maxTrims+2)
	trims.rested = time.Now().Add(-time.Minute)
	if err := trims.rest(t.Context()); err != nil || node.proposed != maxTrims+3 {
		t.Errorf("%d were proposed before it rests, %v", node.proposed, err)
	}
}

func TestAPolicyForAllSparesTheAuditTrail(t *testing.T) {
	if got := query.PolicyOf([]tidemark.Policy{{Prefix: ""}}, tidemark.AuditTrail); got != nil {
		t.Errorf("got %+v", got)
	}
	if got := query.PolicyOf([]tidemark.Policy{{Prefix: ""}, {Prefix: "_audit/"}}, tidemark.AuditTrail); got == nil {
		t.Error("a policy that names the trail does not hold")
	}
}

func TestTheLongestPrefixHolds(t *testing.T) {
	policies := []tidemark.Policy{{Prefix: ""}, {Prefix: "group/"}, {Prefix: "group/big/"}}
	for id, want := range map[tidemark.TimelineID]string{"a": "", "group/1": "group/", "group/big/1": "group/big/"} {
		if got := query.PolicyOf(policies, id); got == nil || got.Prefix != want {
			t.Errorf("%s: got %+v, want prefix %q", id, got, want)
		}
	}
	if got := query.PolicyOf(policies[1:], "a"); got != nil {
		t.Errorf("got %+v for a timeline without a policy", got)
	}
}
