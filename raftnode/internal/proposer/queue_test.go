package proposer

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/testbed/depth"
)

// weighFake reads a command such as "news:9000" or "news:1+500": its conversation, its weight and its joins.
func weighFake(command []byte) raftlog.Load {
	name, numbers, _ := strings.Cut(string(command), ":")
	load := raftlog.Load{Timeline: tidemark.TimelineID(name), Weight: 1, Reach: 1, Alone: name == "alone"}
	if strings.HasSuffix(numbers, "undo") {
		load.Undoes = 1
	}
	if strings.HasSuffix(numbers, "last") {
		load.Overflow = 9000
	}
	if name == "marks" {
		load.Parts = 100
	}
	_, _ = fmt.Sscanf(numbers, "%d+%d", &load.Weight, &load.Joins) // both are optional
	return load
}

// weighing is a proposer whose first entry is in flight, so that further commands wait.
type weighing struct {
	*Proposer
	t      *testing.T
	raft   *fakeRaft
	flying []*fakeFuture
}

func startWeighing(t *testing.T) *weighing { return startWeighingWith(t, 2) }

func startWeighingWith(t *testing.T, inFlight int) *weighing {
	w := &weighing{t: t, raft: newFakeRaft()}
	w.Proposer = testProposer(t, w.raft, func(c *Config) {
		c.Weigh = weighFake
		c.MaxInFlightEntries = inFlight
	})
	t.Cleanup(func() {
		for w.Stop(); len(w.flying) > 0; {
			w.step()
		}
	})
	lead(t, w.Proposer, 1)
	w.call("first")
	w.collect()
	return w
}

// call queues commands of independent callers.
func (w *weighing) call(commands ...string) (last *Pending) {
	for _, command := range commands {
		last, _ = w.enqueueWith([][]byte{[]byte(command)}, 0, nil)
	}
	return last
}

func (w *weighing) collect() {
	time.Sleep(2 * maxGathering) // in virtual time
	synctest.Wait()
	for len(w.raft.entries) > 0 {
		w.flying = append(w.flying, <-w.raft.entries)
	}
}

// step applies the oldest entry in flight, and returns its commands.
func (w *weighing) step() string {
	f := w.flying[0]
	w.flying = w.flying[1:]
	f.answer <- nil
	w.collect()
	return f.text()
}

// wantEntries applies the entry in flight, and compares all that follow.
func (w *weighing) wantEntries(want ...string) {
	w.t.Helper()
	var got []string
	for w.step(); len(w.flying) > 0; {
		got = append(got, w.step())
	}
	if strings.Join(got, " | ") != strings.Join(want, " | ") {
		w.t.Errorf("the entries are\n%q, want\n%q", got, want)
	}
}

func TestWaitingWorkTakesTurns(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ calls, entries []string }{
		"light work passes a backlog": {
			[]string{"news:9001", "news:9002", "dm"},
			[]string{"dm", "news:9001", "news:9002"},
		},
		"the marks of many readers are light": {
			[]string{"a:100", "marks:300", "dm"},
			[]string{"marks:300 dm a:100"},
		},
		"an entry is filled up to its bound": {
			[]string{"a:1500", "a:1501", "a:1502", "dm"},
			[]string{"dm a:1500 a:1501", "a:1502"},
		},
		"conversations alternate": {
			[]string{"a:9001", "a:9002", "a:9003", "b:9001", "b:9002"},
			[]string{"a:9001", "b:9001", "a:9002", "b:9002", "a:9003"},
		},
		"a smaller group goes first": {
			[]string{"a:9001", "a:9002", "b:300", "b:301"},
			[]string{"b:300 b:301", "a:9001", "a:9002"},
		},
		"unbounded work shares no entry": {
			[]string{"alone", "alone", "dm", "dm"},
			[]string{"dm dm", "alone", "alone"},
		},
		"unbounded work takes a whole turn": {
			[]string{"alone", "alone", "alone", "g:5000"},
			[]string{"alone", "g:5000", "alone", "alone"},
		},
		"a deletion undoes what is written before it": {
			[]string{"g:3000", "g:64undo"},
			[]string{"g:3000", "g:64undo"},
		},
		"it also undoes a batch over several conversations": {
			[]string{":1500", "g:1501undo"},
			[]string{":1500", "g:1501undo"},
		},
		"a join that may make a channel shares no entry": {
			[]string{"g:1+1last", "g:2+1last"},
			[]string{"g:1+1last", "g:2+1last"},
		},
		"joins make later commands heavier": {
			[]string{"g:1+3000", "g:1", "g:2", "g:3"},
			[]string{"g:1+3000 g:1", "g:2", "g:3"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startWeighing(t)
				w.call(c.calls...)
				w.wantEntries(c.entries...)
			})
		})
	}
}

func TestLightAndHeavyWorkDoNotStarveEachOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := startWeighing(t)
		w.call("news:9001", "news:9002")
		var got []string
		for range 5 {
			w.call("dm")
			got = append(got, w.step())
			if len(w.flying) != 1 {
				t.Fatalf("%d entries are in flight after %q", len(w.flying), got)
			}
		}
		if want := "first|dm|news:9001|dm dm|news:9002"; strings.Join(got, "|") != want {
			t.Errorf("the entries are %q, want %s", got, want)
		}
	})
}

func TestABacklogRefusesOnlyItsOwnConversation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := startWeighingWith(t, 1) // a second entry would take some of the backlog
		for range maxWeightAhead/10_000 + 1 {
			w.call("news:10000")
		}
		for i := range maxHeavyCalls {
			w.call(fmt.Sprintf("likes%d:40", i%3))
		}
		wantError(t, w.call("news:10000"), tidemark.ErrOverloaded)
		wantError(t, w.call("likes0:40"), raftlog.ErrTooMuchWork)
		if w.NewPipeline().ProposeAsync([]byte("likes0:40")).(*Pending).isDone() {
			t.Error("a pipeline was refused, although it would hold its caller back")
		}
		for _, command := range []string{"news:1", "other:10000"} {
			if p := w.call(command); p.isDone() {
				t.Errorf("%s was refused: %v", command, p.err)
			}
		}
	})
}

func TestManyBacklogsLeavePlacesForLightCalls(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, waiting := startWeighingWith(t, 1), 0
		for conversation := range 20 {
			for !w.call(fmt.Sprintf("c%d:40", conversation)).isDone() {
				waiting++
			}
		}
		if waiting != mostHeavyCalls {
			t.Errorf("%d heavy calls wait", waiting)
		}
	})
}

func TestACallThatOutwaitsItsDeadlineIsNotApplied(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := startWeighing(t)
		w.call("news:9001")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := w.Propose(ctx, []byte("news:9002"))
		if !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
			t.Errorf("the outcome is %v", err)
		}
		w.wantEntries("news:9001")
	})
}

func TestAnInterruptedGroupHasAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := startWeighing(t)
		group := w.NewPipeline().ProposeAsync([]byte("a:3000"), []byte("b:3000"))
		w.step()
		w.End(tidemark.ErrNotLeader)
		if _, err := group.Wait(t.Context()); !errors.Is(err, tidemark.ErrOutcomeUnknown) ||
			errors.Is(err, tidemark.ErrNotLeader) {
			t.Errorf("the outcome is %v", err)
		}
	})
}

// The caller retries the refused command, which would then follow its later ones.
func TestAPipelineEndsWhenAStallRefusesItsCommand(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := startWeighingWith(t, 1)
		pipeline := w.NewPipeline()
		refused := pipeline.ProposeAsync([]byte("earlier"))
		w.RefuseQueued(tidemark.ErrNoLeader)
		wantError(t, refused.(*Pending), tidemark.ErrNoLeader)
		pipeline.ProposeAsync([]byte("later"))
		w.call("other")
		w.wantEntries("other")
	})
}

func TestANewLeaderWeighsAgainWhenItHasCaughtUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		members, r := 1, newFakeRaft()
		p := testProposer(t, r, func(c *Config) {
			c.Weigh = func([]byte) raftlog.Load { return raftlog.Load{Weight: members} }
		})
		epoch := p.Begin(1)
		enqueue(p, "a")
		enqueue(p, "b")
		members = entryWeight
		p.Open(epoch)
		first := <-r.entries
		p.Stop()
		first.answer <- nil
		if first.text() != "a" {
			t.Errorf("the first entry has %q", first.text())
		}
	})
}

// Pipelines send groups of any weight beside single callers. Each entry keeps the bound, each pipeline its order, and
// each command gets its own result.
func TestQueueAgainstItsPromises(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(50) {
		synctest.Test(t, func(t *testing.T) {
			const pipelines, groups = 4, 60
			w := startWeighing(t)
			for caller := range pipelines {
				go sendGroups(t, w.NewPipeline(), rand.New(rand.NewPCG(seed, uint64(caller))), caller, groups)
			}
			random, last := rand.New(rand.NewPCG(seed, 99)), map[int]int{}
			for w.collect(); len(w.flying) > 0; {
				commands, weight := strings.Fields(w.step()), 0
				for _, command := range commands {
					weight += weighFake([]byte(command)).Weight
					var caller, number int
					_, suffix, _ := strings.Cut(command, "/")
					if n, _ := fmt.Sscanf(suffix, "%d.%d", &caller, &number); n == 2 {
						if last[caller]++; number != last[caller] {
							t.Fatalf("seed %d: %s is command %d of its pipeline", seed, command, last[caller])
						}
					}
				}
				if len(commands) > 1 && weight > entryWeight {
					t.Fatalf("seed %d: an entry weighs %d: %q", seed, weight, commands)
				}
				if random.IntN(3) == 0 {
					w.call(randomCommand(random))
					w.collect()
				}
			}
			for caller := range pipelines {
				if last[caller] < groups {
					t.Errorf("seed %d: pipeline %d stopped after %d commands", seed, caller, last[caller])
				}
			}
		})
	}
}

func randomCommand(random *rand.Rand) string {
	return fmt.Sprintf("c%d:%d", random.IntN(3), []int{1, 1, 1, 6, 200, 1500, 9000}[random.IntN(7)])
}

func sendGroups(t *testing.T, pipeline raftlog.Pipeline, random *rand.Rand, caller, groups int) {
	number, sent := 0, map[raftlog.Pending][]any{}
	for range groups {
		var group [][]byte
		var want []any
		for range 1 + random.IntN(3) {
			number++
			command := fmt.Sprintf("%s/%d.%d", randomCommand(random), caller, number)
			group = append(group, []byte(command))
			want = append(want, "did "+command)
		}
		sent[pipeline.ProposeAsync(group...)] = want
	}
	for pending, want := range sent {
		if got, err := pending.Wait(t.Context()); err != nil || fmt.Sprint(got.Results) != fmt.Sprint(want) {
			t.Errorf("a group got %v, %v; want %v", got.Results, err, want)
		}
	}
}
