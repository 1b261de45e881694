package rpc_test

import (
	"context"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// A stranger gets health checks, which another one cannot crowd out, and nothing for a token of a megabyte.
func TestStrangers(t *testing.T) { bubble.Run(t, testStrangers) }
func testStrangers(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	c.awaitHealth(true, c.Leader())
	connect := func() grpc_health_v1.HealthClient {
		return grpc_health_v1.NewHealthClient(c.Leader().Dial(c.withToken("")))
	}
	request := &grpc_health_v1.HealthCheckRequest{}
	var frontends []grpc_health_v1.Health_WatchClient
	for range 100 {
		frontends = append(frontends, must(connect().Watch(ctx, request))(t))
		must(frontends[len(frontends)-1].Recv())(t)
	}
	greedy, watches := connect(), map[codes.Code]int{}
	watching, stop := context.WithCancel(ctx)
	for range 100 {
		_, err := must(greedy.Watch(watching, request))(t).Recv()
		watches[status.Code(err)]++
	}
	if watches[codes.OK] != 4 || watches[codes.Unimplemented] != 96 {
		t.Errorf("the watches of one connection: %v", watches)
	}
	if _, err := greedy.Check(ctx, request); reason(err) != "OVERLOADED" {
		t.Errorf("a further check on that connection: %v", err)
	}
	must(connect().Check(ctx, request))(t)
	must(grpc_health_v1.NewHealthClient(c.Leader().Dial(c.Certificates.AsAdmin)).Check(ctx, request))(t)
	stop()
	synctest.Wait()
	for range 100 {
		must(greedy.Check(ctx, request))(t)
	}
	huge := pb.NewClusterServiceClient(c.Leader().Dial(c.withToken(strings.Repeat("x", 1<<20))))
	if _, err := huge.Status(ctx, &pb.StatusRequest{}); err == nil {
		t.Error("a token of a megabyte got in")
	}
	c.append("conv/1", "bob")
	c.Leader().Isolate()
	for i, watch := range frontends {
		if reply, err := watch.Recv(); reply.GetStatus() != grpc_health_v1.HealthCheckResponse_NOT_SERVING {
			t.Fatalf("frontend %d hears %v, %v", i, reply, err)
		}
	}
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
