package client_test

import (
	"errors"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// In Ack, in Sync and in CursorsIn, a timeline that was deleted or misspelled has an error of its
// own and does not affect the others.
func TestRealCallsForManyTimelinesFailOneByOne(t *testing.T) {
	bubble.Run(t, testRealCallsForManyTimelinesFailOneByOne)
}

func testRealCallsForManyTimelinesFailOneByOne(t *testing.T) {
	cluster := rpctest.Start(t, 3, rpctest.Options{})
	ctx := testContext(t)
	c := dialReal(t, cluster.Addresses())
	for _, timeline := range []tidemark.TimelineID{"q1", "q2", "q3"} {
		mustAppendWith(t, c, client.Draft{Timeline: timeline, ID: "m1", Sender: "alice"})
		mustAppendWith(t, c, client.Draft{Timeline: timeline, ID: "m2", Sender: "alice"})
	}
	if _, err := c.DeleteTimeline(ctx, "q2"); err != nil {
		t.Fatal(err)
	}
	long := tidemark.TimelineID(strings.Repeat("x", tidemark.MaxTimelineIDBytes+1))
	for _, node := range cluster.Nodes() {
		c := dialReal(t, []string{node.Address}, client.WithoutDiscovery())

		cursors, err := c.Ack(ctx, "bob", client.AckItem{Timeline: "q1", Read: 1}, client.AckItem{Timeline: "q2", Read: 1},
			client.AckItem{Timeline: long, Read: 1}, client.AckItem{Timeline: "q3", Read: 1})
		wantFailed(t, err, map[tidemark.TimelineID]error{"q2": tidemark.ErrTimelineNotFound, long: tidemark.ErrInvalid})
		if len(cursors) != 2 || cursors[0].Timeline != "q1" || cursors[1].Timeline != "q3" || cursors[1].Read != 1 {
			t.Errorf("cursors are %+v", cursors)
		}
		cursors, err = c.Ack(ctx, "bob", client.AckItem{Timeline: "q2"})
		if wantFailed(t, err, map[tidemark.TimelineID]error{"q2": tidemark.ErrInvalid}); len(cursors) != 0 {
			t.Errorf("cursors are %+v", cursors)
		}

		synced, err := c.Sync(ctx, client.SyncRequest{
			Reader: "carol", Have: []client.Have{{Timeline: "q1", FromCursor: true}},
			Acks: []client.AckItem{{Timeline: "q2", Delivered: 2}, {Timeline: "q3", Delivered: 9}, {Timeline: "q1", Delivered: 1}},
		})
		if err != nil || len(synced.Timelines) != 1 || synced.Timelines[0].After != 1 || synced.FailedAckCount != 2 {
			t.Fatalf("got %+v, %v", synced, err)
		}
		wantFailed(t, &client.PartialError{Failed: synced.FailedAcks}, map[tidemark.TimelineID]error{"q2": tidemark.ErrTimelineNotFound, "q3": tidemark.ErrInvalid})

		cursors, err = c.CursorsIn(ctx, "dora", []tidemark.TimelineID{"q3", "never", "q1", "q2"})
		wantFailed(t, err, map[tidemark.TimelineID]error{"q2": tidemark.ErrTimelineNotFound, "never": tidemark.ErrTimelineNotFound})
		if len(cursors) != 2 || cursors[0].Timeline != "q3" || cursors[1].Timeline != "q1" || cursors[0].Unread != 2 || cursors[0].Reader != "dora" {
			t.Errorf("cursors are %+v", cursors)
		}
	}
}

func wantFailed(t *testing.T, err error, want map[tidemark.TimelineID]error) {
	t.Helper()
	var partial *client.PartialError
	if !errors.As(err, &partial) || len(partial.Failed) != len(want) {
		t.Fatalf("got %v, want that %d timelines failed", err, len(want))
	}
	for _, failed := range partial.Failed {
		if reason := want[failed.Timeline]; reason == nil || !errors.Is(failed, reason) {
			t.Errorf("%q failed with %v, want %v", failed.Timeline, failed.Err, reason)
		}
		if !strings.Contains(err.Error(), string(failed.Timeline)) {
			t.Errorf("%q does not name %q", err, failed.Timeline)
		}
	}
}
