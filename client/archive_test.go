package client_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/internal/api/problem"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func archiveDown() error {
	return reasoned(codes.Unavailable, "ARCHIVE_UNAVAILABLE", time.Second)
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

// Changes can only fail.
func (n *node) Changes(*pb.ChangesRequest, pb.TimelineService_ChangesServer) error {
	if f := n.next("Changes"); f != nil {
		return f.err
	}
	return status.Error(codes.Unimplemented, "no change feed")
}
