package rpc

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/internal/overload/busiest"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// loadPatience is how long a member may take to report its load. The answer then goes without it.
const loadPatience = 2 * time.Second

// statusWithBusiest is Status for a request with busiest.
func (s *Server) statusWithBusiest(
	ctx context.Context, req *tidemarkv1.StatusRequest,
) (*tidemarkv1.StatusResponse, error) {
	n := int(req.GetBusiest())
	if n < 1 || n > service.MaxBusiest {
		return nil, tidemark.Invalid("busiest", "is %d; it must be 1 to %d", n, service.MaxBusiest)
	}
	sum, err := s.service.Busiest(ctx)
	if err != nil {
		return nil, err
	}
	reply := &tidemarkv1.StatusResponse{NodeId: s.options.NodeID}
	var missing []*tidemarkv1.MissingLoad
	if !req.GetBusiestOfNode() {
		var members []cluster.Member
		reply, members = s.status(ctx)
		missing = s.addOtherMembers(ctx, members, &sum)
	}
	reply.Busiest = &tidemarkv1.Busiest{
		Total: toLoad("", sum.Total), Timelines: toLoads(sum.Timelines, n), Callers: toLoads(sum.Callers, n),
		Missing: missing,
	}
	return reply, nil
}

// addOtherMembers adds their load to sum, and returns the members whose load it lacks.
func (s *Server) addOtherMembers(
	ctx context.Context, members []cluster.Member, sum *busiest.Report,
) (missing []*tidemarkv1.MissingLoad) {
	ctx, cancel := context.WithTimeout(ctx, loadPatience)
	defer cancel()
	answers, failures := make([]*tidemarkv1.Busiest, len(members)), make([]error, len(members))
	var asking sync.WaitGroup
	for i := range members {
		if m := &members[i]; m.ID != s.options.NodeID && !m.Standby { // a standby serves no clients
			asking.Go(func() { answers[i], failures[i] = s.askForLoad(ctx, m) })
		}
	}
	asking.Wait()
	for i, answer := range answers {
		if failures[i] != nil {
			missing = append(missing, &tidemarkv1.MissingLoad{NodeId: members[i].ID, Reason: failures[i].Error()})
		}
		sum.Total.Add(loadOf(answer.GetTotal()))
		for _, load := range answer.GetTimelines() {
			sum.Timelines.Add(load.GetName(), loadOf(load))
		}
		for _, load := range answer.GetCallers() {
			sum.Callers.Add(load.GetName(), loadOf(load))
		}
	}
	return missing
}

var errNoLoad = errors.New("it does not answer")

// askForLoad asks for more names than the caller wants: the first of the cluster need not be first at any node.
func (s *Server) askForLoad(ctx context.Context, m *cluster.Member) (*tidemarkv1.Busiest, error) {
	if !m.Reachable || s.options.DialMember == nil {
		return nil, errNoLoad
	}
	connection, release, err := s.members.acquire(leaderAddress{m.ID, m.RaftAddress})
	if err != nil {
		return nil, errNoLoad
	}
	defer release()
	request := &tidemarkv1.StatusRequest{Busiest: service.MaxBusiest, BusiestOfNode: true}
	reply, err := tidemarkv1.NewClusterServiceClient(connection.conn).Status(s.asCaller(ctx), request)
	switch status.Code(err) {
	case codes.OK:
		return reply.GetBusiest(), nil
	case codes.InvalidArgument: // it does not know the fields
		return nil, fmt.Errorf("its version, %s, does not count calls", m.Version)
	case codes.Unavailable, codes.DeadlineExceeded:
		return nil, errNoLoad
	}
	return nil, fmt.Errorf("it refuses: %s", status.Convert(err).Message())
}

func toLoads(loads busiest.Loads, n int) (converted []*tidemarkv1.Load) {
	for _, name := range loads.Top(n) {
		converted = append(converted, toLoad(name, loads[name]))
	}
	return converted
}

func toLoad(name string, l busiest.Load) *tidemarkv1.Load {
	return &tidemarkv1.Load{Name: name, Reads: l.Reads, Writes: l.Writes, Time: durationpb.New(l.Time)}
}

func loadOf(l *tidemarkv1.Load) busiest.Load {
	return busiest.Load{Reads: l.GetReads(), Writes: l.GetWrites(), Time: l.GetTime().AsDuration()}
}
