package rpc_test

import (
	"bytes"
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	"tidemark/internal/raftlog"
	"tidemark/internal/testbed/bubble"
	"tidemark/internal/testbed/wait"
	"tidemark/rpc"
	"tidemark/rpc/rpctest"
	"tidemark/rpc/service"
	pb "tidemark/rpc/tidemarkv1"
)

// fullQueue refuses the commands for "conv/full" while it is set.
type fullQueue struct{ atomic.Bool }

func (q *fullQueue) refuses(command []byte) bool {
	return q.Load() && bytes.Contains(command, []byte("conv/full"))
}

// queuedJobs is the node of the leader's jobs.
type queuedJobs struct {
	housekeeping.Node
	queue *fullQueue
}

func (n queuedJobs) NewPipeline() raftlog.Pipeline {
	return queuedPipeline{n.Node.NewPipeline(), n.queue}
}

type queuedPipeline struct {
	raftlog.Pipeline
	queue *fullQueue
}

func (p queuedPipeline) ProposeAsync(group ...[]byte) raftlog.Pending {
	if p.queue.refuses(group[0]) {
		return tooMuchWork{}
	}
	return p.Pipeline.ProposeAsync(group...)
}

type tooMuchWork struct{ raftlog.Pending }

func (tooMuchWork) Wait(context.Context) (raftlog.Proposal, error) {
	return raftlog.Proposal{}, raftlog.ErrTooMuchWork
}

// queuedCalls is the node of the calls, and so of the erasures.
type queuedCalls struct {
	service.Node
	queue *fullQueue
}

func (n queuedCalls) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	if n.queue.refuses(command) {
		return raftlog.Proposal{}, raftlog.ErrTooMuchWork
	}
	return n.Node.Propose(ctx, command)
}

func TestLateTimersSlowOnlyThoseWhoAddToThem(t *testing.T) { bubble.Run(t, testLateTimersSlow) }
func testLateTimersSlow(t *testing.T) {
	var queue fullQueue
	c := startSecureWith(t, 3, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) {
		o.Node = queuedJobs{o.Node, &queue}
	}})
	c.grant(tidemark.Grant{
		Subject: tidemark.Everyone.Subject(), Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true,
	})
	for _, id := range []tidemark.TimelineID{"conv/full", "conv/other"} {
		c.join(id, "ann")
		must(c.admin.SetTimer(within(t), id, time.Second))(t)
	}
	annKey, eveKey := c.signIn("ann"), c.signIn("eve")
	ann := c.client(annKey)
	queue.Store(true)
	first := client.Draft{Timeline: "conv/full", ID: "first", Sender: "ann"}
	must(0, errorOf(pb.NewTimelineServiceClient(c.Leader().Dial(annKey)).Append(within(t),
		&pb.AppendRequest{Timeline: "conv/full", MessageId: "first", Sender: "ann"})))(t)
	time.Sleep(3 * time.Second)
	routes, outsider := c.appendRoutes(annKey), c.appendRoutes(eveKey)
	delete(routes, "participants") // a change of members must not wait
	for name, send := range routes {
		for _, call := range []struct {
			request *pb.AppendRequest
			want    string
		}{
			{&pb.AppendRequest{Timeline: "conv/full", MessageId: name}, "OVERLOADED"},
			{&pb.AppendRequest{Timeline: "conv/full", MessageId: name, TimerSeconds: new(uint32(60))}, "OVERLOADED"},
			{&pb.AppendRequest{Timeline: "conv/full", MessageId: name, TimerSeconds: new(uint32(0))}, ""},
			{&pb.AppendRequest{Timeline: "conv/full", MessageId: "first"}, ""},
			{&pb.AppendRequest{Timeline: "conv/other", MessageId: name}, ""},
		} {
			call.request.Sender = "ann"
			if got := send(call.request); got != call.want {
				t.Errorf("%s, %v: got %q, want %q", name, call.request, got, call.want)
			}
		}
		got := outsider[name](&pb.AppendRequest{Timeline: "conv/full", MessageId: "e", Sender: "eve"})
		if got != "PERMISSION_DENIED" {
			t.Errorf("%s: an outsider gets %q", name, got)
		}
	}
	time.AfterFunc(time.Second, func() { queue.Store(false) })
	first.ID = "second"
	must(ann.Append(within(t), first))(t)
	if m, _, err := c.Leader().Store.Get("conv/full", 1); must(m, err)(t).Revision == nil {
		t.Error("the SDK's append was taken before the overdue message was removed")
	}
}

func TestAFullQueueHoldsUpOnlyItsPartOfAnErasure(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var queue fullQueue
		c := startSecureWith(t, 1, rpctest.Options{Server: func(_ string, o *rpc.Options) {
			o.Node = queuedCalls{o.Node, &queue}
		}})
		c.append("conv/full", "ann")
		for range 40 { // more than are in flight at a time
			c.append("conv/other", "ann")
		}
		queue.Store(true)
		job := must(c.admin.StartUserErasure(within(t), "ann"))(t)
		look := func() client.UserErasure {
			now, _, err := c.admin.UserErasure(within(t), "ann")
			job = must(now, err)(t)
			return job
		}
		wait.Until(t, time.Minute, "the job waits", func() bool { return look().Err != nil })
		if !strings.Contains(job.Err.Error(), "wait for their turn") || job.Messages != 40 || !job.Ended.IsZero() {
			t.Errorf("beside a full queue, the job is %+v", job)
		}
		queue.Store(false)
		wait.Until(t, time.Minute, "the job ends", func() bool { return !look().Ended.IsZero() })
		if job.Err != nil || job.Messages != 41 {
			t.Errorf("afterwards, the job is %+v", job)
		}
	})
}
