package client_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/problem"
	"tidemark/internal/api/relay"
	"tidemark/internal/testbed/bubble"
	pb "tidemark/rpc/tidemarkv1"
)

func archiveDown(metadata ...string) error {
	return reasoned(codes.Unavailable, "ARCHIVE_UNAVAILABLE", time.Second, metadata...)
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func TestColdReadBlamesNoNode(t *testing.T) { bubble.Run(t, testColdReadBlamesNoNode) }
func testColdReadBlamesNoNode(t *testing.T) {
	c := newCluster(t, 3)
	cl := dial(t, c.endpoints())
	for _, n := range c.nodes {
		n.setDeny(archiveDown())
	}
	_, err := cl.Read(within(t, 3500*time.Millisecond), "conv/1")
	if !errors.Is(err, tidemark.ErrArchiveUnavailable) || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the read fails with %v", err)
	}
	if reads := c.nodes[0].count("Read") + c.nodes[1].count("Read") + c.nodes[2].count("Read"); reads != 4 {
		t.Errorf("%d reads in 3.5 s; want one each second", reads)
	}
	began, read := time.Now(), &pb.ReadRequest{Timeline: "conv/1"}
	err = cl.Forward(testContext(t), pb.TimelineService_Read_FullMethodName, read, &pb.ReadResponse{})
	told := problem.Of(status.Convert(relay.Told(err)), 0, nil)
	if told.GetTitle() != "ARCHIVE_UNAVAILABLE" || told.GetStatus() != 503 || told.GetRetryAfterMillis() != 1000 ||
		time.Since(began) >= time.Second {
		t.Errorf("after %v, a device gets %v", time.Since(began), told)
	}
	feed, err := cl.Changes()
	if err != nil {
		t.Fatal(err)
	}
	defer feed.Close()
	if _, err := feed.Next(within(t, 3500*time.Millisecond)); !errors.Is(err, tidemark.ErrArchiveUnavailable) {
		t.Errorf("the feed fails with %v", err)
	}
	for _, n := range c.nodes {
		n.setDeny(reasoned(codes.FailedPrecondition, "ARCHIVE_DAMAGED", 0))
	}
	_, feedErr := feed.Next(testContext(t))
	_, err = cl.Read(testContext(t), "conv/1")
	for _, err := range []error{err, feedErr} {
		if !errors.Is(err, tidemark.ErrArchiveDamaged) || errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a damaged object gives %v", err)
		}
	}
	if blamed := cl.Blamed(); blamed > 0 {
		t.Errorf("%d nodes were taken for bad", blamed)
	}
}

func TestTimeoutsDoNotHideTheArchive(t *testing.T) { bubble.Run(t, testTimeoutsDoNotHideTheArchive) }
func testTimeoutsDoNotHideTheArchive(t *testing.T) {
	c := newCluster(t, 1)
	hang := fault{delay: time.Hour}
	c.nodes[0].script("Read", fault{skip: true, err: archiveDown()}, hang, hang, hang, hang, hang)
	cl := dial(t, c.endpoints())
	_, err := cl.Read(within(t, 3*time.Second), "conv/1")
	if !errors.Is(err, tidemark.ErrArchiveUnavailable) || cl.Blamed() > 0 {
		t.Errorf("the read fails with %v, and blames %d nodes", err, cl.Blamed())
	}
}

// An append that needs the archive delays only the later appends of its own timeline, and they stay in order.
func TestColdAppendHoldsOnlyItsTimeline(t *testing.T) {
	for name, down := range map[string]error{"named": archiveDown("timeline", "conv/1"), "unnamed": archiveDown()} {
		t.Run(name, func(t *testing.T) { bubble.Run(t, func(t *testing.T) { testColdAppend(t, down) }) })
	}
}

func testColdAppend(t *testing.T, down error) {
	c := newCluster(t, 1)
	c.refusals.Store("late", down)
	cl := dial(t, c.endpoints())
	_, err := cl.Append(within(t, 2500*time.Millisecond), draft("late"))
	if !errors.Is(err, tidemark.ErrArchiveUnavailable) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
		t.Errorf("the append fails with %v", err)
	}
	var held []*client.Pending
	for _, id := range []string{"late", "second", "third"} {
		pending, err := cl.AppendAsync(testContext(t), draft(id))
		if err != nil {
			t.Fatal(err)
		}
		held = append(held, pending)
		for range 10 {
			time.Sleep(130 * time.Millisecond) // of the bubble's clock: the hold ends and begins again
			if _, err := cl.Append(within(t, 100*time.Millisecond), client.Draft{Timeline: "conv/2"}); err != nil {
				t.Fatalf("an append to another timeline: %v", err)
			}
		}
	}
	c.refusals.Clear()
	for i, pending := range held {
		if result, err := pending.Wait(testContext(t)); err != nil || result.SeqID != tidemark.SeqID(i+1) {
			t.Errorf("%s: %+v, %v", pending.ID(), result, err)
		}
	}
	if cl.Blamed() > 0 {
		t.Error("the node was taken for bad")
	}
}

// Changes can only fail.
func (n *node) Changes(*pb.ChangesRequest, pb.TimelineService_ChangesServer) error {
	if f := n.next("Changes"); f != nil {
		return f.err
	}
	return status.Error(codes.Unimplemented, "no change feed")
}
