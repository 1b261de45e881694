package rpc

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/requests"
	"tidemark/rpc/service"
	"tidemark/rpc/service/tail"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func TestEveryCallHasItsClass(t *testing.T) {
	t.Parallel()
	methods := newMetrics().methods
	for _, method := range methods {
		if _, ok := requests.ClassByMethod[method.name]; !ok {
			t.Errorf("%s has no class: give it one in package requests and in docs/reference/overload.md", method.name)
		}
	}
	if len(requests.ClassByMethod) != len(methods) {
		t.Errorf("%d methods have a class, of %d", len(requests.ClassByMethod), len(methods))
	}
}

// Reads of history that hang leave room for syncs, those for appends, and those for operators.
func TestLowerClassesLeaveRoom(t *testing.T) { bubble.Run(t, testLowerClassesLeaveRoom) }
func testLowerClassesLeaveRoom(t *testing.T) {
	node := leadingNode()
	node.hold = make(chan struct{})
	defer close(node.hold)
	node.readIndex = func(context.Context) (uint64, error) { <-node.hold; return 7, nil }
	d := open(t, newNetwork(), node, func(o *Options) { o.Limits.MaxCalls = 8 })
	for _, class := range []struct {
		request proto.Message
		upTo    int64
	}{{&pb.ReadRequest{Timeline: "t"}, 5}, {&pb.SyncRequest{Reader: "r"}, 6}, {anAppend(nil), 7}} {
		for range class.upTo - d.inFlight("calls") {
			go call(testContext(t), d, class.request)
		}
		eventually(t, "the class has its part", func() bool { return d.inFlight("calls") == class.upTo })
		wantReason(t, call(testContext(t), d, class.request), codes.ResourceExhausted, "OVERLOADED")
	}
	if _, err := d.cluster.Status(testContext(t), &pb.StatusRequest{}); err != nil {
		t.Error(err)
	}
}

// Calls that wait too long in front of the proposer or the read index are dropped, and told that nothing was done.
func TestStandingQueuesAreShed(t *testing.T) {
	t.Parallel()
	for limit, request := range map[string]proto.Message{
		"proposals": anAppend(nil), "linearizable reads": &pb.ReadRequest{Timeline: "t"},
	} {
		bubble.Subtest(t, limit, func(t *testing.T) {
			node := leadingNode()
			node.hold = make(chan struct{})
			defer close(node.hold)
			node.readIndex = func(context.Context) (uint64, error) { <-node.hold; return 7, nil }
			d := open(t, newNetwork(), node, func(o *Options) {
				o.Limits = service.Limits{MaxProposals: 1, MaxReadIndexes: 1}
			})
			ended := make(chan error, 1024)
			for arrivals := time.Tick(20 * time.Millisecond); len(ended) == 0; <-arrivals {
				go func() { ended <- call(testContext(t), d, request) }()
			}
			wantReason(t, <-ended, codes.ResourceExhausted, "OVERLOADED")
			if counted(d.metrics.refused.WithLabelValues(limit)) == 0 || node.count() > 1 {
				t.Errorf("no refusal was counted, or too many were proposed: %d", node.count())
			}
			soon, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
			defer cancel()
			if _, err := d.Append(soon, anAppend(nil)); limit == "proposals" {
				wantReason(t, toStatus(err).Err(), codes.DeadlineExceeded, "DEADLINE_EXCEEDED")
			}
		})
	}
}

func TestDrainSpreadsTheEndsOfTails(t *testing.T) { bubble.Run(t, testDrainSpreadsTheEndsOfTails) }
func testDrainSpreadsTheEndsOfTails(t *testing.T) {
	const tails, within = 10, 400 * time.Millisecond
	d := open(t, newNetwork(), leadingNode(), func(o *Options) { o.Tails = tail.NewTails() })
	ended := make(chan time.Time, tails)
	for range tails {
		tail, err := d.timelines.Tail(testContext(t))
		if err == nil {
			err = tail.Send(&pb.TailRequest{Subscribe: []*pb.TailSubscription{{Timeline: "empty"}}})
		}
		if err == nil {
			_, err = tail.Recv()
		}
		go func() {
			for err == nil {
				_, err = tail.Recv()
			}
			if !strings.Contains(err.Error(), tidemark.ErrStopping.Error()) {
				t.Error(err)
			}
			ended <- time.Now()
		}()
	}
	began := time.Now()
	d.service.Drain(t.Context(), within)
	var times []time.Time
	for range tails {
		times = append(times, <-ended)
	}
	slices.SortFunc(times, time.Time.Compare)
	for i, at := range times {
		if earliest := within / tails * time.Duration(i); at.Sub(began) < earliest {
			t.Errorf("tail %d ended after %v, before %v", i, at.Sub(began), earliest)
		}
	}
	if err := call(testContext(t), d, anAppend(nil)); err != nil {
		t.Errorf("a call during the drain: %v", err)
	}
	eventually(t, "the node is not healthy", func() bool {
		health, _ := grpc_health_v1.NewHealthClient(d.conn).Check(t.Context(), &grpc_health_v1.HealthCheckRequest{})
		return health.GetStatus() == grpc_health_v1.HealthCheckResponse_NOT_SERVING
	})
}
