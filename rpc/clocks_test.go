package rpc_test

import (
	"regexp"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark/housekeeping"
	"tidemark/raftnode"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// clocks are those of the nodes of a cluster.
type clocks struct {
	// passed is time that has passed at once, for all of them.
	passed atomic.Int64
	// wrong is by how much the wall clocks of n1, n2 and n3 are wrong.
	wrong [3]atomic.Int64
}

// set is an rpctest.Options.Raft.
func (c *clocks) set(id string, cfg *raftnode.Config) {
	wrong, begun := &c.wrong[id[1]-'1'], time.Now()
	cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(c.passed.Load() + wrong.Load())) }
	cfg.Elapsed = func() time.Duration { return time.Since(begun) + time.Duration(c.passed.Load()) }
}

// While the clocks of a majority differ from the cluster clock, nothing is trimmed because it is old, and the status
// says why. What a policy trims by number goes all the same.
func TestWhatIsOldIsKeptWhileClocksDiffer(t *testing.T) {
	bubble.Run(t, testWhatIsOldIsKeptWhileClocksDiffer)
}

func testWhatIsOldIsKeptWhileClocksDiffer(t *testing.T) {
	var clocks clocks
	clocks.wrong[1].Store(int64(240 * time.Hour))
	clocks.wrong[2].Store(int64(-240 * time.Hour))
	c := rpctest.Start(t, 3, rpctest.Options{Raft: clocks.set, Housekeeping: func(_ string, o *housekeeping.Options) {
		o.Interval, o.ChangesMaxAge = 10*time.Millisecond, time.Millisecond
	}})
	ctx := within(t)
	api := timelines(c.Leader())
	for _, policy := range []*pb.Policy{
		{Prefix: "a-number/", MaxMessages: 1}, {Prefix: "age/", MaxAge: durationpb.New(time.Millisecond)},
	} {
		must(api.SetPolicy(ctx, &pb.SetPolicyRequest{Policy: policy}))(t)
	}
	first := func(timeline string) uint64 {
		return must(api.GetTimeline(ctx, &pb.GetTimelineRequest{Timeline: timeline}))(t).GetTimeline().GetFirstSeqId()
	}
	write(t, ctx, c, "age/1", 1, 3)
	_, positions := openFeed(t, ctx, c.Leader(), &pb.ChangesRequest{}).take(3)
	for n := 2; n <= 4; n++ { // policies have their turn in the order of their prefixes
		write(t, ctx, c, "a-number/1", n-1, n)
		for first("a-number/1") < uint64(n) {
			time.Sleep(time.Millisecond)
		}
	}
	if got := first("age/1"); got != 1 {
		t.Errorf("the timeline begins at %d", got)
	}
	openFeed(t, ctx, c.Leader(), fromPosition(positions[0])).recv()
	status := must(cluster(c.Leader()).Status(ctx, &pb.StatusRequest{}))(t)
	// What was measured is a moment off, so the last hour of the offsets is not compared.
	held := regexp.MustCompile(`of 1 of 3 voters .* clock of n2 is off by 2(39|40)h.* clock of n3 is off by -2(39|40)h`)
	if reason := status.GetRetentionHeldReason(); !held.MatchString(reason) {
		t.Errorf("the reason is %q", reason)
	}
	if off := time.Since(status.GetClusterTime().AsTime()); off.Abs() > time.Minute {
		t.Errorf("the cluster clock is off by %v", off)
	}
	for i, member := range status.GetMembers() {
		want := time.Duration(clocks.wrong[i].Load())
		if got := member.GetClockOffset().AsDuration(); member.GetClockError() == nil ||
			(got-want).Abs() > time.Minute {
			t.Errorf("the clock of %s is ahead by %v, give or take %v; want %v", member.GetNodeId(), got,
				member.GetClockError().AsDuration(), want)
		}
	}
	clocks.wrong[1].Store(0)
	for first("age/1") == 1 {
		time.Sleep(time.Millisecond)
	}
	if reason := must(cluster(c.Leader()).Status(ctx, &pb.StatusRequest{}))(t).GetRetentionHeldReason(); reason != "" {
		t.Errorf("the clocks of two agree, and the status says %q", reason)
	}
}

// All clocks are stepped. The cluster clock follows at once if an operator says so, also under the next leader.
func TestResetClock(t *testing.T) { bubble.Run(t, testResetClock) }
func testResetClock(t *testing.T) {
	var clocks clocks
	c := rpctest.Start(t, 3, rpctest.Options{Raft: clocks.set})
	ctx := within(t)
	held := func() string {
		return must(cluster(c.Leader()).Status(ctx, &pb.StatusRequest{}))(t).GetRetentionHeldReason()
	}
	for held() != "" {
		time.Sleep(time.Millisecond)
	}
	for i := range clocks.wrong {
		clocks.wrong[i].Store(int64(-240 * time.Hour))
	}
	for held() == "" {
		time.Sleep(time.Millisecond)
	}
	reply := must(cluster(c.Followers()[0]).ResetClock(ctx, &pb.ResetClockRequest{}))(t)
	if off := reply.GetMoved().AsDuration() + 240*time.Hour; off.Abs() > time.Minute ||
		reply.GetRetentionHeldReason() != "" {
		t.Errorf("the clock was reset: %v", reply)
	}
	stamped := must(timelines(c.Leader()).Append(ctx, message("t", 1)))(t).GetServerTime().AsTime()
	if off := time.Since(stamped) - 240*time.Hour; off.Abs() > time.Minute {
		t.Errorf("a message is stamped %v", stamped)
	}
	follower := c.Followers()[0]
	for off := time.Hour; off.Abs() > time.Minute; time.Sleep(time.Millisecond) {
		off = time.Since(must(cluster(follower).Status(ctx, &pb.StatusRequest{}))(t).GetClusterTime().AsTime()) - 240*time.Hour
	}
	must(cluster(follower).TransferLeadership(ctx, &pb.TransferLeadershipRequest{NodeId: follower.ID}))(t)
	if reason := held(); reason != "" {
		t.Errorf("under the next leader: %s", reason)
	}
}
