package service_test

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/housekeeping/archive/bucket/buckettest"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func (o *outage) setLifetime(timeline string, seconds int) {
	set := map[string]string{tidemark.LifetimeAttribute: fmt.Sprint(seconds)}
	must(o.UpdateTimeline(o.ctx, &pb.UpdateTimelineRequest{Timeline: timeline, Set: set}))(o.t)
}

func (o *outage) wantFirstAfter(d time.Duration, timeline tidemark.TimelineID, want tidemark.SeqID) {
	o.t.Helper()
	time.Sleep(d)
	if first := must(o.node.Store.Head(timeline))(o.t).First; first != want {
		o.t.Errorf("%s begins at %d; want %d", timeline, first, want)
	}
}

func TestLifetimesInAnOutage(t *testing.T) { bubble.Run(t, testLifetimesInAnOutage) }
func testLifetimesInAnOutage(t *testing.T) {
	o := startOutage(t, 2, nil)
	o.lose(cold(1))
	o.bucket.Set(buckettest.Hang)
	must(o.Append(o.ctx, message("hot", 1)))(t)
	for _, id := range []string{cold(0), cold(1), "hot"} {
		o.setLifetime(id, 1)
	}
	o.wantFirstAfter(2100*time.Millisecond, "hot", 2)
	o.bucket.Set(buckettest.None)
	o.wantFirstAfter(20*time.Second, "cold/0", coldLast+1)
	o.wantFirstAfter(0, "cold/1", coldLast+1)
}

func TestLifetimeEndsWithinARun(t *testing.T) { bubble.Run(t, testLifetimeEndsWithinARun) }
func testLifetimeEndsWithinARun(t *testing.T) {
	o := startOutage(t, 0, nil)
	wantRuns := func(want int) {
		t.Helper()
		time.Sleep(5 * time.Second)
		if runs := int(must(o.node.Archive.Status())(t).State.Runs); runs != want {
			t.Fatalf("there are %d runs; want %d", runs, want)
		}
	}
	must(o.Append(o.ctx, message(cold(0), 1)))(t)
	time.Sleep(20 * time.Second)
	for n := 2; n <= coldLast; n++ {
		must(o.Append(o.ctx, message(cold(0), n)))(t)
	}
	time.Sleep(2 * time.Second)
	policy := &pb.Policy{Prefix: "cold/", ArchiveAfter: durationpb.New(time.Second), KeepHot: 1}
	must(o.SetPolicy(o.ctx, &pb.SetPolicyRequest{Policy: policy}))(t)
	wantRuns(1)
	o.setLifetime(cold(0), 30)
	o.wantFirstAfter(2*time.Second, "cold/0", 1)
	o.wantFirstAfter(2500*time.Millisecond, "cold/0", 2)
	wantRuns(0)
	removal := &pb.UpdateTimelineRequest{Timeline: cold(0), Remove: []string{tidemark.LifetimeAttribute}}
	must(o.UpdateTimeline(o.ctx, removal))(t)
	wantRuns(1)
}
