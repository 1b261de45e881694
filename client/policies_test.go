package client_test

import (
	"fmt"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// Every leader trims by the policies, the longest prefix wins, and a trial returns what would be
// trimmed.
func TestRealPolicies(t *testing.T) { bubble.Run(t, testRealPolicies) }
func testRealPolicies(t *testing.T) {
	cluster := rpctest.Start(t, 3, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) { o.Interval = 50 * time.Millisecond }})
	ctx := testContext(t)
	c := dialReal(t, cluster.Addresses())
	timelines := []tidemark.TimelineID{"conv/1", "conv/kept/1", "other/1"}
	fill := func(from, to int) {
		t.Helper()
		for i := from; i <= to; i++ {
			for _, id := range timelines {
				mustAppendWith(t, c, client.Draft{Timeline: id, ID: tidemark.MessageID(fmt.Sprint("m", i))})
			}
		}
	}
	fill(1, 30)
	policy := tidemark.Policy{Prefix: "conv/", MaxMessages: 10}
	if trial, err := c.TryPolicy(ctx, policy); err != nil || trial.Seen != 2 || trial.Trimmed != 2 || trial.Messages != 40 {
		t.Errorf("%+v, %v", trial, err)
	}
	trial, err := c.TryPolicies(ctx, policy, tidemark.Policy{Prefix: "conv/kept/", MaxMessages: 25})
	if got := fmt.Sprint(trial.Messages, trial.Losses); err != nil || got != "25 [{conv/1 20} {conv/kept/1 5}]" {
		t.Errorf("two policies together trim %s, %v", got, err)
	}
	if err := c.SetPolicy(ctx, tidemark.Policy{Prefix: "conv/kept/", MaxMessages: 1, AckedBy: []tidemark.ReaderID{"archive"}}); err != nil {
		t.Fatal(err)
	}
	if err := c.SetPolicy(ctx, policy); err != nil {
		t.Fatal(err)
	}
	first := func(id tidemark.TimelineID) tidemark.SeqID {
		head, err := c.Timeline(ctx, id)
		if err != nil {
			t.Fatal(err)
		}
		return head.First
	}
	eventually(t, "conv/1 is trimmed to its newest ten", func() bool { return first("conv/1") == 21 })
	leader := cluster.Leader()
	leader.Crash()
	cluster.Leader()
	leader.Start()
	cluster.WaitReady()
	fill(31, 40)
	eventually(t, "the next leader trims too", func() bool { return first("conv/1") == 31 })
	if first("conv/kept/1") != 1 || first("other/1") != 1 {
		t.Errorf("conv/kept/1 starts at %d, other/1 at %d; nobody let anything go", first("conv/kept/1"), first("other/1"))
	}
	if _, err := c.Ack(ctx, "archive", client.AckItem{Timeline: "conv/kept/1", Delivered: 25}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "what the archive has is trimmed", func() bool { return first("conv/kept/1") == 26 })
	if err := c.SetPolicy(ctx, tidemark.Policy{Prefix: "conv/"}); err != nil {
		t.Fatal(err)
	}
	policies, err := c.Policies(ctx)
	if err != nil || len(policies) != 1 || policies[0].Prefix != "conv/kept/" || policies[0].AckedBy[0] != "archive" {
		t.Errorf("%+v, %v", policies, err)
	}
}

// Many timelines that each lose a few messages are trimmed together. One by one, with the pauses
// that appends need, this would take a minute.
func TestRealPolicyOfManyTimelines(t *testing.T) { bubble.Run(t, testRealPolicyOfManyTimelines) }
func testRealPolicyOfManyTimelines(t *testing.T) {
	cluster := rpctest.Start(t, 1, rpctest.Options{StoreCacheBytes: 64 << 20, Housekeeping: func(_ string, o *housekeeping.Options) {
		o.Interval, o.Share = 50*time.Millisecond, 100
	}})
	ctx := testContext(t)
	c := dialReal(t, cluster.Addresses())
	const timelines = 1000
	for first := 0; first < timelines; first += 500 {
		var drafts []client.Draft
		for i := range 1000 {
			drafts = append(drafts, client.Draft{Timeline: tidemark.TimelineID(fmt.Sprintf("conv/%04d", first+i/2)), ID: tidemark.MessageID(fmt.Sprint("m", i%2))})
		}
		if _, err := c.AppendBatch(ctx, drafts); err != nil {
			t.Fatal(err)
		}
	}
	policy := tidemark.Policy{Prefix: "conv/", MaxMessages: 1}
	if trial, err := c.TryPolicy(ctx, policy); err != nil || trial.Trimmed != timelines || trial.Truncated {
		t.Errorf("%+v, %v", trial, err)
	}
	if err := c.SetPolicy(ctx, policy); err != nil {
		t.Fatal(err)
	}
	begin := time.Now()
	eventually(t, "the last timeline is trimmed", func() bool {
		head, err := c.Timeline(ctx, "conv/0999")
		return err == nil && head.First == 2
	})
	t.Logf("%d timelines in %v", timelines, time.Since(begin))
	if trial, err := c.TryPolicy(ctx, policy); err != nil || trial.Trimmed != 0 {
		t.Errorf("%+v, %v", trial, err)
	}
}
