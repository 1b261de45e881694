package service_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark/housekeeping/archive/bucket/buckettest"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// The limit of bytes has it read the run of the first timeline. Meanwhile the second one grows too old.
func TestADryRunJudgesAllTimelinesAtOneTime(t *testing.T) {
	bubble.Subtest(t, "a slow archive", func(t *testing.T) {
		o := startOutage(t, 1, nil)
		must(o.Append(o.ctx, message(cold(1), 1)))(t) // The limit of bytes keeps a single message.
		reads := o.bucket.Count(buckettest.Get)
		o.slow(900 * time.Millisecond)
		policy := &pb.Policy{Prefix: "cold/", MaxAge: durationpb.New(500 * time.Millisecond), MaxBytes: 1, FirstLimit: true}
		trial := must(o.SetPolicy(o.ctx, &pb.SetPolicyRequest{Policy: policy, DryRun: true}))(t)
		if o.bucket.Count(buckettest.Get) == reads {
			t.Fatal("the dry run did not wait for the archive")
		}
		if trial.TimelinesSeen != 2 || trial.TimelinesTrimmed != 1 {
			t.Errorf("it trims %d of %d timelines, and one is old", trial.TimelinesTrimmed, trial.TimelinesSeen)
		}
	})
}
