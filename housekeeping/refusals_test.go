package housekeeping

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
)

// refusingNode is a soleNode that refuses the commands which contain some bytes, until it has room.
type refusingNode struct {
	*soleNode
	refuses []byte
	with    error
	room    atomic.Bool
}

func (n *refusingNode) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	return n.NewPipeline().ProposeAsync(command).Wait(ctx)
}

func (n *refusingNode) NewPipeline() raftlog.Pipeline { return &refusingPipeline{node: n} }

// refusingPipeline breaks at a refusal, as the proposer's does.
type refusingPipeline struct {
	node   *refusingNode
	broken error
}

func (p *refusingPipeline) ProposeAsync(commands ...[]byte) raftlog.Pending {
	switch n := p.node; {
	case p.broken != nil:
		return applied{err: p.broken}
	case !n.room.Load() && bytes.Contains(commands[0], n.refuses):
		p.broken = fmt.Errorf("%w: an earlier proposal failed: %w", tidemark.ErrNotLeader, n.with)
		return applied{err: n.with}
	}
	return applied{results: p.node.apply(commands...)}
}

// stuckJob has work for a job in the timelines "conv/full" and "conv/other", of which the first comes first.
type stuckJob struct {
	name  string
	level uint32
	// prepare makes the work for one timeline, and done reports whether that is done.
	prepare func(n *soleNode, id tidemark.TimelineID)
	done    func(t *testing.T, n *soleNode, id tidemark.TimelineID) bool
	// refuses and logged say how commands and the log name the first timeline, if not by its id.
	refuses []byte
	logged  string
}

func isTrimmed(_ *testing.T, n *soleNode, id tidemark.TimelineID) bool {
	head, err := n.store.Head(id)
	return err == nil && head.First > 1
}

// readerOf returns a user of its own for each timeline.
func readerOf(id tidemark.TimelineID) tidemark.Principal {
	return tidemark.Principal(strings.TrimPrefix(string(id), "conv/"))
}

func isCountedOut(t *testing.T, n *soleNode, id tidemark.TimelineID) bool {
	user := readerOf(id)
	page, err := n.store.CursorsIn(tidemark.ReaderID(user), []tidemark.TimelineID{tidemark.InboxOf(user)})
	if err != nil || len(page.Unread) != 1 {
		t.Fatalf("%s has %v unread, %v", user, page.Unread, err)
	}
	return page.Unread[0] == 0
}

// deleteLarge deletes more references than one command marks.
func deleteLarge(n *soleNode, id tidemark.TimelineID) {
	join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: readerOf(id)}}}
	n.apply(fsm.SetParticipants{Timeline: id, Change: join}.Encode())
	n.fillGroup(id, 100, 105)
	n.apply(fsm.DeleteTimeline{Timeline: id}.Encode())
}

var stuckJobs = map[string]stuckJob{
	"timers": {
		name:    "timers",
		prepare: func(n *soleNode, id tidemark.TimelineID) { n.apply(setTimer(id, 1), appendTo(string(id), 1)) },
		done:    func(t *testing.T, n *soleNode, id tidemark.TimelineID) bool { return n.countExpired(t, id) == 1 },
	},
	"lifetimes": {
		name: "expiry", done: isTrimmed,
		prepare: func(n *soleNode, id tidemark.TimelineID) {
			n.apply(setLifetime(string(id), 1), appendTo(string(id), 1))
		},
	},
	"trims": {
		name: "retention", done: isTrimmed,
		prepare: func(n *soleNode, id tidemark.TimelineID) {
			n.apply(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", MaxAge: time.Minute}}.Encode(), appendTo(string(id), 1))
		},
	},
	"superseded revisions": {
		name: "retention",
		prepare: func(n *soleNode, id tidemark.TimelineID) {
			n.apply(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", CompactRevisionsAfter: time.Minute}}.Encode(),
				appendTo(string(id), 1))
			for _, edit := range []tidemark.MessageID{"a", "b"} {
				d := tidemark.Draft{Timeline: id, ID: edit, Payload: []byte(edit), ClientTime: tidemark.NoTime}
				n.apply(fsm.Revise{Draft: d, SeqID: 1}.Encode())
			}
		},
		done: func(_ *testing.T, n *soleNode, id tidemark.TimelineID) bool {
			m, _, err := n.store.Get(id, 2)
			return err == nil && m.Revises.Compacted
		},
	},
	"remains": {
		name: "clean-up", done: isCountedOut, refuses: fsm.CleanUp{Number: 1}.Encode(), logged: "timeline number 1",
		prepare: deleteLarge,
	},
	"unmarked references": {
		name: "inbox-search", level: fsm.LevelCleanUp - 1, done: isCountedOut,
		refuses: []byte("inbox/full"), logged: "inbox/full",
		prepare: deleteLarge,
	},
}

func TestARefusedTimelineHoldsUpNoOther(t *testing.T) {
	for work, job := range stuckJobs {
		for _, refusal := range []error{raftlog.ErrTooMuchWork, context.DeadlineExceeded} {
			t.Run(fmt.Sprint(work, ": ", refusal), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) { job.test(t, refusal) })
			})
		}
	}
}

func (job stuckJob) test(t *testing.T, refusal error) {
	n := &refusingNode{soleNode: newSoleNodeAt(t, roomyStore(t), job.level), refuses: job.refuses, with: refusal}
	if job.refuses == nil {
		n.refuses, job.logged = []byte("conv/full"), "conv/full"
	}
	job.prepare(n.soleNode, "conv/full")
	job.prepare(n.soleNode, "conv/other")
	n.apply(fsm.RaiseLevel{Level: fsm.Level}.Encode())
	n.now = n.now.Add(time.Hour)
	if job.done(t, n.soleNode, "conv/other") {
		t.Fatal("there is nothing to do")
	}
	var log strings.Builder
	k := New(Options{Node: n, Store: n.store, Interval: 10 * time.Second, Logger: slog.New(slog.NewTextHandler(&log, nil))})
	defer runJobs(t, k)()
	time.Sleep(25 * time.Second)
	synctest.Wait()
	if job.done(t, n.soleNode, "conv/full") || !job.done(t, n.soleNode, "conv/other") {
		t.Error("the refused timeline is done, or the other one is not")
	}
	status := k.statusOf(job.name)
	if status.Backlog == 0 || status.Failure == "" || !strings.Contains(log.String(), job.logged) ||
		errors.Is(refusal, tidemark.ErrOverloaded) != (status.Failure == "the leader is overloaded") {
		t.Errorf("the operator sees %+v, and the log has %s", status, &log)
	}
	n.room.Store(true)
	time.Sleep(time.Minute)
	synctest.Wait()
	if status = k.statusOf(job.name); !job.done(t, n.soleNode, "conv/full") || status.Backlog != 0 || status.Failure != "" {
		t.Errorf("with room, the job is %+v", status)
	}
}

func TestOnlyALostLeadershipEndsAStep(t *testing.T) {
	followsRefusal := fmt.Errorf("%w: an earlier proposal failed: %w", tidemark.ErrNotLeader, raftlog.ErrTooMuchWork)
	for err, want := range map[error]bool{
		tidemark.ErrNotLeader: true, tidemark.ErrStopping: true, tidemark.ErrDiskFull: false, followsRefusal: false,
	} {
		if got := isUnproposed(judged(t.Context(), err)); got != want {
			t.Errorf("%v ends the step: %v", err, got)
		}
	}
}

func runJobs(t *testing.T, k *Keeper) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	ended := k.Start(ctx)
	return func() {
		cancel()
		<-ended
	}
}
