package rpc

import (
	"errors"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"

	"tidemark"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/tidemarkv1"
)

// A node that can only serve local reads offers itself for offerTime, after each offerPause. The pause bounds the wait
// of a local read. Their ratio bounds the calls that a client with other nodes sends here.
const (
	offerTime  = 5 * time.Millisecond
	offerPause = 500 * time.Millisecond
)

// healthServer makes a node without a majority the last resort of the channels that watch the timeline service.
//
// Such a node cannot tell whether it is cut off or all others are down, and gRPC's round_robin never falls back to a
// node that is NOT_SERVING. So the node reports SERVING for a moment, again and again. A channel without another node
// then sends all calls that wait. A channel with another node has none waiting. Check, and a Watch of any other name,
// report readiness alone.
type healthServer struct {
	*health.Server
	// lastResort says that the node is not ready, and that all others may be in the same state.
	lastResort atomic.Bool
}

// isLastResort reports whether a node that is not ready can still answer local reads from the cluster's data.
func (s *Server) isLastResort(ready error) bool {
	_, outside := errors.AsType[cluster.Outsider](ready)
	return (errors.Is(ready, tidemark.ErrNoLeader) || errors.Is(ready, tidemark.ErrDiskFull)) && !outside &&
		!s.service.Draining() && s.options.Store != nil && s.options.Store.Applied().Index > 0
}

// Watch implements grpc_health_v1.HealthServer.
func (h *healthServer) Watch(
	request *grpc_health_v1.HealthCheckRequest, stream grpc_health_v1.Health_WatchServer,
) error {
	if request.GetService() != tidemarkv1.TimelineService_ServiceDesc.ServiceName {
		return h.Server.Watch(request, stream)
	}
	serving := &grpc_health_v1.HealthCheckResponse{Status: grpc_health_v1.HealthCheckResponse_SERVING}
	changes, ended := make(chan *grpc_health_v1.HealthCheckResponse), make(chan error, 1)
	go func() { ended <- h.Server.Watch(request, healthChanges{stream, changes}) }()
	for actual := serving; ; {
		var offer <-chan time.Time
		if actual.GetStatus() != serving.GetStatus() {
			offer = time.After(offerPause)
		}
		select {
		case err := <-ended:
			return err
		case actual = <-changes:
		case <-offer:
			if !h.lastResort.Load() {
				continue
			}
			if err := stream.Send(serving); err != nil {
				return err
			}
			time.Sleep(offerTime)
		}
		if err := stream.Send(actual); err != nil {
			return err
		}
	}
}

// healthChanges is a stream whose responses go to a channel instead of the client.
type healthChanges struct {
	grpc_health_v1.Health_WatchServer
	to chan<- *grpc_health_v1.HealthCheckResponse
}

// Send implements grpc_health_v1.Health_WatchServer.
func (c healthChanges) Send(response *grpc_health_v1.HealthCheckResponse) error {
	select {
	case c.to <- response:
		return nil
	case <-c.Context().Done():
		return c.Context().Err()
	}
}
