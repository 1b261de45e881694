package rpc_test

import (
	"context"
	"runtime"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"tidemark/internal/testbed/bubble"
	pb "tidemark/rpc/tidemarkv1"
)

// A stranger gets health checks, which another one cannot crowd out, and nothing for a token of a megabyte.
func TestStrangers(t *testing.T) { bubble.Run(t, testStrangers) }
func testStrangers(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	health := grpc_health_v1.NewHealthClient(c.Leader().Dial(c.withToken("")))
	var watches []grpc_health_v1.Health_WatchClient
	for range 500 {
		watches = append(watches, must(health.Watch(ctx, &grpc_health_v1.HealthCheckRequest{}))(t))
		must(watches[len(watches)-1].Recv())(t)
	}
	if _, err := watches[400].Recv(); status.Code(err) != codes.Canceled {
		t.Errorf("an old stream of a stranger: %v", err)
	}
	must(health.Check(ctx, &grpc_health_v1.HealthCheckRequest{}))(t)
	must(grpc_health_v1.NewHealthClient(c.Leader().Dial(c.Certificates.AsAdmin)).Check(ctx,
		&grpc_health_v1.HealthCheckRequest{}))(t)
	huge := pb.NewClusterServiceClient(c.Leader().Dial(c.withToken(strings.Repeat("x", 1<<20))))
	if _, err := huge.Status(ctx, &pb.StatusRequest{}); err == nil {
		t.Error("a token of a megabyte got in")
	}
	c.append("conv/1", "bob")
}

// A refused call leaves nothing behind, however far its deadline is.
func TestRefusedCallsKeepNoMemory(t *testing.T) {
	bubble.RunAlone(t, testRefusedCallsKeepNoMemory)
}

func testRefusedCallsKeepNoMemory(t *testing.T) {
	c := startSecure(t)
	api := pb.NewClusterServiceClient(c.Leader().Dial(c.withToken("")))
	objectsAfter := func(calls int) int64 {
		for range calls {
			ctx, cancel := context.WithTimeout(t.Context(), 1000*time.Hour)
			_, err := api.Status(ctx, &pb.StatusRequest{})
			if cancel(); status.Code(err) != codes.Unauthenticated {
				t.Fatal(err)
			}
		}
		runtime.GC()
		runtime.GC() // empties the pools
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		return int64(memory.HeapObjects)
	}
	const calls = 5000
	if before, after := objectsAfter(100), objectsAfter(calls); after-before > calls {
		t.Errorf("%d refused calls have left %d objects", calls, after-before)
	}
}
