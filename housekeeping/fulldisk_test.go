package housekeeping

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// fullNode is a soleNode for all jobs at once, whose disk is nearly full at first.
type fullNode struct {
	*soleNode
	raftlog.Pipeline
	t      *testing.T
	keeper *Keeper
	room   atomic.Bool
	// weighed counts the commands that were judged while there was no room.
	weighed atomic.Int64
}

func (n *fullNode) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	return n.ProposeAsync(command).Wait(ctx)
}

func (n *fullNode) NewPipeline() raftlog.Pipeline { return n }

func (n *fullNode) ProposeAsync(commands ...[]byte) raftlog.Pending {
	return applied{results: n.apply(commands...)}
}

// onAFullDisk lets an hour pass after the setup, and runs all jobs for a minute.
func onAFullDisk(t *testing.T, setUp func(*soleNode), test func(*testing.T, *fullNode)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := &fullNode{soleNode: newSoleNode(t, roomyStore(t)), t: t}
		setUp(n.soleNode)
		n.now = n.now.Add(time.Hour)
		n.keeper = New(Options{
			Node: n, Store: n.store, Interval: 10 * time.Second,
			Full: func() error { return map[bool]error{false: tidemark.ErrDiskFull}[n.room.Load()] },
			Weigh: func(command []byte) raftlog.Load {
				n.weighed.Add(1)
				return n.machine.Weigh(command)
			},
		})
		defer runJobs(t, n.keeper)()
		time.Sleep(time.Minute)
		synctest.Wait()
		test(t, n)
	})
}

// waitsThenGoesOn checks that a job says why it waits and has not spun, and makes room.
func (n *fullNode) waitsThenGoesOn(name string) {
	n.t.Helper()
	if job := n.keeper.statusOf(name); job.Failure != "it waits for free disk space" || job.Backlog == 0 {
		n.t.Errorf("without room, the job is %+v", job)
	}
	if weighed := n.weighed.Load(); weighed > int64(2*time.Minute/jobs.Backoff) {
		n.t.Errorf("%d commands were judged within a minute", weighed)
	}
	n.room.Store(true)
	time.Sleep(time.Minute)
	synctest.Wait()
	if job := n.keeper.statusOf(name); job.Failure != "" || job.Backlog != 0 {
		n.t.Errorf("with room, the job is %+v", job)
	}
}

func TestTimersWaitForRoomWhileLifetimesGoOn(t *testing.T) {
	onAFullDisk(t, func(n *soleNode) {
		n.apply(setTimer("conv/timed", 1), setLifetime("conv/short", 1), appendTo("conv/short", 1))
		n.fillGroup("conv/timed", 3, 5)
	}, func(t *testing.T, n *fullNode) {
		n.wantEntries(t, "conv/short", 0)
		n.wantEntries(t, "conv/timed", 5)
		n.waitsThenGoesOn("timers")
		if count := n.countExpired(t, "conv/timed"); count != 5 {
			t.Errorf("with room, %d messages have expired", count)
		}
	})
}

// The trim of the large group comes first, and would mark far more than it frees.
func TestATrimThatWaitsForRoomHoldsUpNoOther(t *testing.T) {
	for job, rules := range map[string][][]byte{
		"expiry":    {setLifetime("conv/large", 1), setLifetime("conv/small", 2)},
		"retention": {fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", MaxAge: time.Minute}}.Encode()},
	} {
		t.Run(job, func(t *testing.T) {
			onAFullDisk(t, func(n *soleNode) {
				n.apply(rules...)
				n.fillGroup("conv/large", 100, 3)
				n.fillGroup("conv/small", 3, 3)
			}, func(t *testing.T, n *fullNode) {
				n.wantEntries(t, "conv/small", 0)
				n.wantEntries(t, "conv/large", 3)
				n.waitsThenGoesOn(job)
				n.wantEntries(t, "conv/large", 0)
			})
		})
	}
}

func TestTheMarksOfADeletionWaitForRoomWhileRetentionGoesOn(t *testing.T) {
	onAFullDisk(t, func(n *soleNode) {
		n.fillGroup("conv/1", 100, 105)
		n.apply(fsm.DeleteTimeline{Timeline: "conv/1"}.Encode(), appendTo("log/1", 1), appendTo("log/1", 2),
			fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "log/", MaxMessages: 1}}.Encode())
	}, func(t *testing.T, n *fullNode) {
		n.wantEntries(t, "log/1", 1)
		n.wantUnread(t, "p0", 5)
		n.waitsThenGoesOn("clean-up")
		n.wantUnread(t, "p0", 0)
	})
}

// waitingRemains lists a full page of remains before the real ones.
type waitingRemains struct{ Store }

func (waitingRemains) Remains() (left query.Remains, _ error) {
	for i := range uint64(listedRemains) {
		left.Timelines = append(left.Timelines, 1+i)
	}
	return left, nil
}

// withoutRoom returns a keeper for which all commands wait but those that frees accepts.
func (n *soleNode) withoutRoom(frees func(command []byte) bool) *Keeper {
	return New(Options{
		Node: n, Store: n.store, Interval: time.Hour, Full: func() error { return tidemark.ErrDiskFull },
		Weigh: func(command []byte) raftlog.Load {
			return raftlog.Load{Growth: map[bool]raftlog.Growth{true: raftlog.Frees}[frees(command)]}
		},
	})
}

func TestCleanUpsThatWaitForRoomHideNoLaterOne(t *testing.T) {
	t.Parallel()
	n := newSoleNode(t, roomyStore(t))
	var earlier [][]byte
	for i := range listedRemains {
		earlier = append(earlier, appendTo(fmt.Sprint("log/", i), 1))
	}
	n.apply(earlier...)
	n.fillGroup("conv/1", 100, 105)
	n.apply(fsm.DeleteTimeline{Timeline: "conv/1"}.Encode())
	n.wantUnread(t, "p0", 5)
	left, err := n.store.Remains()
	if err != nil || len(left.Timelines) != 1 {
		t.Fatalf("%+v is left, %v", left, err)
	}
	later := fsm.CleanUp{Number: left.Timelines[0]}.Encode()
	keeper := n.withoutRoom(func(command []byte) bool { return string(command) == string(later) })
	keeper.Store = waitingRemains{keeper.Store}
	if keeper.cleaner.job.Work(t.Context()) {
		t.Error("the job does not rest")
	}
	n.wantUnread(t, "p0", 0)
}

func TestADroppedRunIsNotFetchedWhileItsMarksWaitForRoom(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := newSoleNode(t, roomyStore(t))
		deletedWithARun(t, n)
		keeper := n.withoutRoom(func([]byte) bool { return false })
		keeper.cleaner.fetch = func(context.Context, *query.Run) (*query.RunContent, error) {
			t.Error("the run is fetched")
			return nil, errRunGone
		}
		keeper.cleaner.job.Work(t.Context())
		if job := keeper.statusOf("clean-up"); job.Failure != "it waits for free disk space" {
			t.Errorf("the job is %+v", job)
		}
	})
}

func TestTheEndOfAMuteWaitsForRoom(t *testing.T) {
	onAFullDisk(t, func(n *soleNode) {
		n.fillGroup("conv/muted", 1, 1)
		mute := tidemark.DialogUpdate{Timeline: "conv/muted", Muted: new(true), MutedUntil: timeOf(n.now.Add(time.Minute))}
		n.apply(fsm.UpdateDialogs{User: "p0", Items: []fsm.DialogItem{{DialogUpdate: mute}}}.Encode())
	}, func(t *testing.T, n *fullNode) {
		n.wantEntries(t, "settings/p0", 1)
		n.waitsThenGoesOn("mutes")
		n.wantEntries(t, "settings/p0", 2)
	})
}
