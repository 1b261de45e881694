package rpc

import (
	"sync/atomic"
	"time"

	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"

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

// hasReplica reports whether this node has the cluster's data to answer a local read from. A node that waits to be
// added has none, and one that was removed learns of no further redaction.
func (s *Server) hasReplica() bool {
	if s.options.Store == nil || s.options.Store.Applied().Index == 0 {
		return false
	}
	if s.options.MemberAddress == nil { // it stands aside for lack of space
		return true
	}
	_, isMember := s.options.MemberAddress(s.options.NodeID)
	return isMember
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
