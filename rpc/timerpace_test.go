package rpc_test

import (
	"bytes"
	"context"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/raftlog"
	"tidemark/rpc"
	"tidemark/rpc/service"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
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

type tooMuchWork struct{}

func (tooMuchWork) Done() <-chan struct{} {
	done := make(chan struct{})
	close(done)
	return done
}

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

// startLagging returns a cluster in which "conv/full" has an overdue message until the queue has room.
func startLagging(t *testing.T, queue *fullQueue) *secureCluster {
	c := startSecureWith(t, 1, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) {
		o.Node = queuedJobs{o.Node, queue}
	}})
	must(c.admin.SetTimer(within(t), "conv/full", time.Second))(t)
	queue.Store(true)
	c.append("conv/full", "ann")
	time.Sleep(4 * time.Second)
	return c
}

// sharedAppends are those of a backend for several users. The third must not overtake the first.
func sharedAppends() []*pb.AppendRequest {
	return []*pb.AppendRequest{
		{Timeline: "conv/full", MessageId: "timed", Sender: "ann"},
		{Timeline: "conv/other", MessageId: "other", Sender: "bob"},
		{Timeline: "conv/full", MessageId: "lasting", Sender: "ann", TimerSeconds: new(uint32(0))},
		{Timeline: "conv/other", MessageId: "last", Sender: "bob"},
	}
}

func TestASlowedItemHoldsUpOnlyItsConversationInABatch(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startLagging(t, new(fullQueue))
		api := pb.NewTimelineServiceClient(c.Leader().Dial(c.Certificates.AsAdmin))
		reply := must(api.AppendBatch(within(t), &pb.AppendBatchRequest{Items: sharedAppends()}))(t)
		for i, want := range []string{"OVERLOADED", "", "OVERLOADED", ""} {
			if got := reply.GetResults()[i].GetError().GetReason(); got != want {
				t.Errorf("item %d: got %q, want %q", i, got, want)
			}
		}
	})
}

func TestASlowedAppendHoldsUpOnlyItsConversationOnAStream(t *testing.T) {
	bubble.Run(t, func(t *testing.T) { testHeldAppends(t, false) })
}

func TestASlowedAppendHoldsUpOnlyItsConversationInAFrame(t *testing.T) {
	bubble.Run(t, func(t *testing.T) { testHeldAppends(t, true) })
}

func testHeldAppends(t *testing.T, framed bool) {
	var queue fullQueue
	c := startLagging(t, &queue)
	stream := must(pb.NewTimelineServiceClient(c.Leader().Dial(c.Certificates.AsAdmin)).AppendStream(within(t)))(t)
	frame := &pb.AppendFrame{}
	for i, r := range sharedAppends() {
		if frame.Appends = append(frame.Appends, frameOf(r).Appends...); !framed {
			must(0, stream.Send(&pb.AppendStreamRequest{Tag: uint64(i), Append: r}))(t)
		}
	}
	if framed {
		must(0, stream.Send(&pb.AppendStreamRequest{Frame: frame}))(t)
	}
	must(0, stream.CloseSend())(t)
	for i, tag := range []uint64{1, 3, 0, 2} {
		if reply := must(stream.Recv())(t); reply.GetTag() != tag || reply.GetError() != nil {
			t.Fatalf("reply %d is %v, want that to %d", i, reply, tag)
		}
		queue.Store(i == 0)
	}
	if _, err := stream.Recv(); err != io.EOF {
		t.Errorf("the stream ends with %v", err)
	}
	for i, id := range []tidemark.MessageID{"timed", "lasting"} { // they follow the expiry
		if m, _, err := c.Leader().Store.Get("conv/full", tidemark.SeqID(3+i)); m.ID != id {
			t.Errorf("%q is in the place of %q: %v", m.ID, id, err)
		}
	}
}

func TestAnSDKGoesOnBesideASlowedAppend(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var queue fullQueue
		c := startLagging(t, &queue)
		slowed := make(chan error, 1)
		go func() {
			slowed <- errorOf(c.admin.Append(within(t), client.Draft{Timeline: "conv/full", Sender: "ann"}))
		}()
		for range 30 { // for longer than a stream holds an append
			time.Sleep(500 * time.Millisecond)
			began := time.Now()
			if c.append("conv/other", "bob"); time.Since(began) > time.Second || len(slowed) > 0 {
				t.Fatalf("another append has taken %v, and %d slowed ones have ended", time.Since(began), len(slowed))
			}
		}
		queue.Store(false)
		must(0, <-slowed)(t)
	})
}

func TestARefusedTrimOfArchivedMessagesHoldsUpNoOther(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var queue fullQueue
		c := startSecureWith(t, 1, rpctest.Options{
			Round: time.Second, Archive: archive.Config{Bucket: buckettest.Memory(), Grace: time.Hour},
			Housekeeping: func(_ string, o *housekeeping.Options) { o.Node = queuedJobs{o.Node, &queue} },
		})
		for range 4 {
			c.append("conv/full", "ann")
			c.append("conv/other", "ann")
		}
		policy := tidemark.Policy{Prefix: "conv/", ArchiveAfter: time.Second, KeepHot: 1}
		must(0, c.admin.SetPolicy(within(t), policy))(t)
		wait.Until(t, time.Minute, "both are archived", func() bool {
			return must(c.admin.Cluster().At(c.Leader().Address).Archive().Status(within(t)))(t).GetEntries() == 6
		})
		queue.Store(true)
		policy.MaxMessages = 2 // in the middle of the runs
		must(0, c.admin.SetPolicy(within(t), policy))(t)
		isTrimmed := func(id tidemark.TimelineID) bool { return must(c.Leader().Store.Head(id))(t).First > 1 }
		wait.Until(t, time.Minute, "the other one is trimmed", func() bool { return isTrimmed("conv/other") })
		if isTrimmed("conv/full") {
			t.Error("the refused trim was applied")
		}
		queue.Store(false)
		wait.Until(t, time.Minute, "both are trimmed", func() bool { return isTrimmed("conv/full") })
	})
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
