package client_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// searchServer answers each call as answer does. A hit has the server's address as its timeline.
type searchServer struct {
	pb.UnimplementedSearchServiceServer
	address string
	answer  func(context.Context) error
	calls   atomic.Int64
}

func startSearch(t *testing.T, answer func(context.Context) error) *searchServer {
	listener, err := bubble.ListenAt(t, "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &searchServer{address: listener.Addr().String(), answer: answer}
	server := grpc.NewServer()
	pb.RegisterSearchServiceServer(server, s)
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return s
}

func (s *searchServer) Search(ctx context.Context, _ *pb.SearchRequest) (*pb.SearchResponse, error) {
	s.calls.Add(1)
	return &pb.SearchResponse{Hits: []*pb.SearchHit{{Timeline: s.address}}}, s.answer(ctx)
}

func (s *searchServer) EraseIndex(ctx context.Context, _ *pb.EraseIndexRequest) (*pb.EraseIndexResponse, error) {
	s.calls.Add(1)
	return &pb.EraseIndexResponse{}, s.answer(ctx)
}

func answering(err error) func(context.Context) error {
	return func(context.Context) error { return err }
}

func TestSearchLeavesServersThatFail(t *testing.T) { bubble.Run(t, testSearchLeavesServersThatFail) }
func testSearchLeavesServersThatFail(t *testing.T) {
	stopping := startSearch(t, answering(reasoned(codes.Unavailable, "STOPPING", 0)))
	silent := startSearch(t, func(ctx context.Context) error {
		<-ctx.Done()
		return ctx.Err()
	})
	good := startSearch(t, answering(nil))
	c := dial(t, newCluster(t, 1).endpoints(), client.WithSearchEndpoints(stopping.address, silent.address, good.address))
	for range 2 {
		page, err := c.Search(within(t, time.Minute), &pb.SearchRequest{Query: "tide"})
		if err != nil || page.GetHits()[0].GetTimeline() != good.address {
			t.Fatalf("the answer is %v, %v", page, err)
		}
	}
	if stopping.calls.Load() != 1 || silent.calls.Load() != 1 {
		t.Errorf("the failed servers got %d and %d calls", stopping.calls.Load(), silent.calls.Load())
	}
}

func TestSearchEndsWithItsCause(t *testing.T) { bubble.Run(t, testSearchEndsWithItsCause) }
func testSearchEndsWithItsCause(t *testing.T) {
	nodes := newCluster(t, 1).endpoints()
	search := func(addresses ...string) error {
		c := dial(t, nodes, client.WithSearchEndpoints(addresses...))
		_, err := c.Search(within(t, time.Minute), &pb.SearchRequest{})
		return err
	}
	if err := search(); !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), "WithSearchEndpoints") {
		t.Errorf("without a server the error is %v", err)
	}
	refusing := startSearch(t, answering(reasoned(codes.PermissionDenied, "PERMISSION_DENIED", 0)))
	if err := search(refusing.address); !errors.Is(err, tidemark.ErrPermissionDenied) || refusing.calls.Load() != 1 {
		t.Errorf("after %d refusals the error is %v", refusing.calls.Load(), err)
	}
	busy := startSearch(t, answering(reasoned(codes.ResourceExhausted, "OVERLOADED", 10*time.Second)))
	err := search(busy.address)
	if !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, tidemark.ErrOverloaded) || busy.calls.Load() > 7 {
		t.Errorf("after %d calls to a busy server the error is %v", busy.calls.Load(), err)
	}
	if _, err := client.New(nodes, client.WithSearchEndpoints("")); !errors.Is(err, tidemark.ErrInvalid) {
		t.Errorf("an empty address gives %v", err)
	}
}

func TestSearchAsksEachDamagedServerOnce(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		bubble.Subtest(t, fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			endpoints := newCluster(t, nodes).endpoints()
			search := func(first, second *searchServer) error {
				c := dial(t, endpoints, client.WithSearchEndpoints(first.address, second.address))
				_, err := c.Search(within(t, time.Minute), &pb.SearchRequest{})
				return err
			}
			corrupt := answering(reasoned(codes.DataLoss, "CORRUPT", 0))
			first, second := startSearch(t, corrupt), startSearch(t, corrupt)
			err := search(first, second)
			if !errors.Is(err, tidemark.ErrCorrupt) || first.calls.Load() != 1 || second.calls.Load() != 1 {
				t.Errorf("after %d and %d calls the error is %v", first.calls.Load(), second.calls.Load(), err)
			}
			if err := search(first, startSearch(t, answering(nil))); err != nil {
				t.Errorf("with one intact server the error is %v", err)
			}
		})
	}
}

func TestEachSearchIndexIsErased(t *testing.T) { bubble.Run(t, testEachSearchIndexIsErased) }
func testEachSearchIndexIsErased(t *testing.T) {
	bad := startSearch(t, answering(reasoned(codes.Unavailable, "STOPPING", 0)))
	good := startSearch(t, answering(nil))
	c := dial(t, newCluster(t, 1).endpoints(), client.WithSearchEndpoints(bad.address, good.address))
	err := c.EraseSearchIndexes(within(t, time.Minute))
	if !errors.Is(err, tidemark.ErrStopping) || !strings.Contains(err.Error(), bad.address) || good.calls.Load() != 1 {
		t.Errorf("the second server got %d calls, and the error is %v", good.calls.Load(), err)
	}
}

func TestAUsersTokenNeedsTLS(t *testing.T) { bubble.Run(t, testAUsersTokenNeedsTLS) }
func testAUsersTokenNeedsTLS(t *testing.T) {
	server := startSearch(t, answering(nil))
	c := dial(t, newCluster(t, 1).endpoints(), client.WithSearchEndpoints(server.address))
	_, err := c.As("token").Search(within(t, time.Minute), &pb.SearchRequest{})
	if !errors.Is(err, tidemark.ErrInvalid) || server.calls.Load() != 0 {
		t.Errorf("the server got %d calls, and the error is %v", server.calls.Load(), err)
	}
}
