package housekeeping

import (
	"context"
	"fmt"
	"testing"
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
	return applied{results: []any{n.outcome(n.proposed)}}
}

// A trim stops early when it has met many references, and one that is refused holds up no other.
func TestTrimsFailOneByOne(t *testing.T) {
	node := &fakeNode{outcome: func(n int) fsm.TrimResult {
		return []fsm.TrimResult{
			{Err: tidemark.ErrInvalid}, {Head: tidemark.Head{First: 11}, Trimmed: 10},
			{Head: tidemark.Head{First: 31}, Trimmed: 30}, {Err: tidemark.ErrTimelineNotFound},
		}[n-1]
	}}
	var batch trims
	for _, id := range []tidemark.TimelineID{"refused", "early", "done", "deleted"} {
		batch.add(id, fsm.Trim{Timeline: id, First: 31}, 30)
	}
	var refused []any
	unfinished, err := batch.propose(t.Context(), node, func(key any, _ error) { refused = append(refused, key) })
	if got := fmt.Sprint(refused, unfinished, err); got != "[refused] [early] <nil>" {
		t.Errorf("got %s", got)
	}
}

// Trims are handed in together, until they are so many, or take so many messages away, that the
// state machine would be held up.
func TestTrimsGoTogether(t *testing.T) {
	for messages, want := range map[uint64]int{1: maxTrims, raftlog.MaxTrimMessages / 2: 2} {
		var batch trims
		for !batch.full() {
			batch.add("t", fsm.Trim{Timeline: "t", First: 2}, messages)
		}
		if len(batch.waiting) != want {
			t.Errorf("%d trims of %d messages go together; want %d", len(batch.waiting), messages, want)
		}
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
