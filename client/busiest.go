package client

import (
	"context"
	"errors"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Busiest returns the timelines and callers that have made the most load on the cluster in the last minute: the first
// n by reads, by writes and by time. n is 1 to 500. The answer names the members whose calls it lacks. It needs the
// verb audit, and no leader.
func (s *Cluster) Busiest(ctx context.Context, n uint32) (*pb.Busiest, error) {
	if n == 0 {
		return nil, tidemark.Invalid("busiest", "must be at least 1")
	}
	ask := func(node *Cluster) (*pb.Busiest, error) {
		request := &pb.StatusRequest{Busiest: n}
		reply, err := operate(ctx, node, call{name: "Status"}, pb.ClusterServiceClient.Status, request)
		return reply.GetBusiest(), err
	}
	busiest, err := ask(s)
	if !errors.Is(err, tidemark.ErrInvalid) {
		return busiest, err
	}
	// During an upgrade, another member may know the option. An older node does not forward it.
	members, _ := s.Members(ctx)
	for _, m := range members {
		if m.GetReachable() && m.GetClientAddress() != "" {
			if busiest, failed := ask(s.At(m.GetClientAddress())); failed == nil {
				return busiest, nil
			}
		}
	}
	return nil, err
}
