package proposer

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
)

// vetting is a weighing proposer with a vetter. Its commands are such as "news:9001/eve": those of weighFake, with
// their user. "news:1/+eve" gives a user a role.
type vetting struct {
	*weighing
	mu sync.Mutex
	// refused has the users whose commands change nothing.
	refused  map[string]raftlog.Rehearsal
	barriers int
	// quorum, if not nil, holds barriers back until it is closed.
	quorum chan struct{}
}

func startVetting(t *testing.T) *vetting {
	v := &vetting{weighing: &weighing{t: t, raft: newFakeRaft()}, refused: map[string]raftlog.Rehearsal{}}
	v.Proposer = testProposer(t, v.raft, func(c *Config) {
		c.Weigh = func(command []byte) raftlog.Load {
			load := weighFake(command)
			_, load.User, load.Own = strings.Cut(string(command), "/")
			if joiner, joins := strings.CutPrefix(load.User, "+"); joins {
				load.Joiners = "\n" + joiner + "\n"
			}
			load.Rehearsed = true
			return load
		}
		c.Rehearse, c.Barrier = v.rehearse, v.barrier
	})
	t.Cleanup(func() {
		for v.Stop(); len(v.flying) > 0; {
			v.step()
		}
		if synctest.Wait(); len(v.vetter.claims.open)+len(v.vetter.claims.users)+v.vetter.claims.aside > 0 {
			t.Errorf("claims are left: %v, %v", v.vetter.claims.open, v.vetter.claims.users)
		}
	})
	lead(t, v.Proposer, 1)
	v.call("first")
	v.collect()
	return v
}

func (v *vetting) rehearse(command []byte, _ time.Time) raftlog.Rehearsal {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, user, _ := strings.Cut(string(command), "/")
	if r, refused := v.refused[user]; refused {
		return r
	}
	return raftlog.Rehearsal{Writes: true}
}

func (v *vetting) barrier(ctx context.Context) error {
	v.mu.Lock()
	v.barriers++
	quorum := v.quorum
	v.mu.Unlock()
	if quorum != nil {
		select {
		case <-quorum:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// change changes the fake state.
func (v *vetting) change(do func()) {
	v.mu.Lock()
	defer v.mu.Unlock()
	do()
}

func (v *vetting) refuse(user string) {
	v.change(func() { v.refused[user] = raftlog.Rehearsal{Result: "refused"} })
}

func (v *vetting) accept(user string) { v.change(func() { delete(v.refused, user) }) }

// propose returns what gives the outcome of a call, or "waits".
func (v *vetting) propose(ctx context.Context, command string) (outcome func() string) {
	ended := make(chan string, 1)
	go func() { ended <- outcomeOf(v.Propose(ctx, []byte(command))) }()
	synctest.Wait()
	return func() string {
		if synctest.Wait(); len(ended) == 0 {
			return "waits"
		}
		return <-ended
	}
}

func outcomeOf(p raftlog.Proposal, err error) string {
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(p.Result())
}

func (v *vetting) want(got, want string) {
	v.t.Helper()
	if !strings.Contains(got, want) {
		v.t.Errorf("got %q, want %q", got, want)
	}
}

func TestARefusedCommandTakesNoRoom(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := startVetting(t)
		v.refuse("eve")
		v.propose(t.Context(), "news:9001/ann")
		v.propose(t.Context(), "news:9002/+bob")
		for range 100 {
			v.want(v.propose(t.Context(), "news:40000/eve")(), "refused")
		}
		v.propose(t.Context(), "news:9003/cy")
		v.wantEntries("news:9001/ann", "news:9002/+bob", "news:9003/cy")
	})
}

func TestARefusalWaitsForWhatMayOverturnIt(t *testing.T) {
	t.Parallel()
	for _, earlier := range []string{"news:1/+eve", "news:9000/+eve", "news:9000/eve", "a read barrier"} {
		synctest.Test(t, func(t *testing.T) {
			v, quorum := startVetting(t), make(chan struct{})
			if earlier == "a read barrier" {
				v.change(func() { v.quorum = quorum })
			} else {
				v.propose(t.Context(), earlier)
			}
			v.refuse("eve")
			post := v.propose(t.Context(), "news:500/eve")
			v.want(post(), "waits")
			v.accept("eve")
			close(quorum)
			for v.collect(); len(v.flying) > 0; {
				v.step()
			}
			v.want(post(), "did news:500/eve")
		})
	}
}

func TestARetryWaitsForNoOtherCommand(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := startVetting(t)
		v.propose(t.Context(), "news:10001/ann")
		v.change(func() { v.refused["ann"] = raftlog.Rehearsal{Result: "first result", Known: true} })
		v.want(v.propose(t.Context(), "news:10001/ann")(), "first result")
	})
}

func TestOneUserHasOneShare(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := startVetting(t)
		var recalls []func() string
		for range 20 {
			recalls = append(recalls, v.propose(t.Context(), "news:40000/eve"))
		}
		v.want(recalls[19](), "the user's earlier writes")
		impatient, cancel := context.WithCancel(t.Context())
		v.propose(t.Context(), "news:10001/ann")
		second := v.propose(impatient, "news:10002/ann")
		cancel()
		v.want(second(), "was not proposed")
		v.refuse("eve") // the first recall leaves nothing for the others
		v.wantEntries("news:40000/eve", "news:10001/ann")
		v.want(recalls[0](), "did")
		v.want(recalls[1](), "refused")
	})
}

func TestOneUserLeavesTheStateMachineIdleHalfOfTheTime(t *testing.T) {
	t.Parallel()
	const usual = 40 * time.Millisecond
	for took, rest := range map[time.Duration]time.Duration{usual: usual, time.Hour: maxRest} {
		synctest.Test(t, func(t *testing.T) {
			v := startVetting(t)
			first := v.propose(t.Context(), "news:10001/eve")
			v.step()
			v.propose(t.Context(), "news:10002/eve")
			v.flying[0].took = took
			ended := time.Now()
			v.step()
			v.want(first(), "did")

			v.propose(t.Context(), "news:10003/ann")
			v.collect()
			v.want(v.step(), "news:10003/ann")
			v.flying = append(v.flying, <-v.raft.entries)
			if waited := time.Since(ended); waited < rest || waited > rest+maxGathering {
				t.Errorf("the user's next command has waited %v, want %v", waited, rest)
			}
			v.want(v.step(), "news:10002/eve")
		})
	}
}

func TestAPipelineKeepsItsOrderAroundRefusals(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := startVetting(t)
		v.refuse("eve")
		v.refuse("bob")
		pipeline := v.NewPipeline()
		pipeline.ProposeAsync([]byte("a"))
		pipeline.ProposeAsync([]byte("news:100/bob")) // "a" lets it succeed
		var last raftlog.Pending
		for range 500 {
			last = pipeline.ProposeAsync([]byte("news:40000/eve"))
		}
		pipeline.ProposeAsync([]byte("b"))
		v.collect()
		v.accept("bob")
		v.wantEntries("a", "news:100/bob", "b")
		v.want(outcomeOf(last.Wait(t.Context())), "refused")
		if v.barriers > 2 {
			t.Errorf("it took %d read barriers", v.barriers)
		}
	})
}

func TestConditionalAppendsOfAPipelineDoNotWaitForEachOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := startVetting(t)
		v.change(func() { v.refused["bob"] = raftlog.Rehearsal{Result: "conflict", Early: true} })
		v.want(outcomeOf(v.NewPipeline().ProposeAsync([]byte("news:99/bob")).Wait(t.Context())), "conflict")
		pipeline := v.NewPipeline()
		pipeline.ProposeAsync([]byte("news:100/ann"))
		pipeline.ProposeAsync([]byte("news:101/bob"))
		v.collect()
		v.wantEntries("news:100/ann news:101/bob")
	})
}

func TestAPipelineEndsWhereAHeldCommandFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := startVetting(t)
		v.refuse("eve")
		pipeline := v.NewPipeline()
		var all []raftlog.Pending
		for _, command := range []string{"a", "news:100/eve", "b"} {
			all = append(all, pipeline.ProposeAsync([]byte(command)))
		}
		v.collect()
		v.End(tidemark.ErrNotLeader)
		lead(t, v.Proposer, 2)
		for _, pending := range all {
			wantError(t, pending.(*Pending), tidemark.ErrNotLeader)
		}
		v.wantEntries()
	})
}
