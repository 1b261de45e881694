package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

// Erased says how far one member is with Cluster.Erase.
type Erased struct {
	NodeID string
	// Done says that no file of the member has the text any more.
	Done bool
	// DoneBytes of the TotalBytes of its tables were searched.
	DoneBytes, TotalBytes uint64
	// Waits says what keeps it from finishing; empty while it works.
	Waits string
	// Err says why it is not done when Erase returns. The member then erases within its own deadline.
	Err error
}

// erasePoll is the pause between two questions. A node that works answers after a second.
const erasePoll = 100 * time.Millisecond

// Erase removes what was redacted, edited, trimmed or deleted so far from the files of all members, without waiting
// for their deadline. That can take hours in a large store. progress may be nil; it is called one at a time, after
// each answer of a member.
//
// The error joins those of the members; it wraps ErrMemberUnreachable if one is down. Erase also empties the log. So a
// member that is down needs a snapshot afterwards, and the next backup has to be a full one. Search servers,
// backups and the garbage of the archive are not covered; see [Archive.Collect].
func (s *Cluster) Erase(ctx context.Context, progress func([]Erased)) ([]Erased, error) {
	s = s.anyMember()
	begun, err := s.erase(ctx, &pb.EraseRequest{Step: &pb.EraseRequest_Begin{Begin: true}})
	if err != nil {
		return nil, err
	}
	members, err := s.awaitApplied(ctx, begun.GetIndex())
	if err != nil {
		return nil, err
	}
	// A member cannot erase entries that it has stored together with its last one.
	if _, err := s.erase(ctx, &pb.EraseRequest{Step: &pb.EraseRequest_Advance{Advance: true}}); err != nil {
		return nil, err
	}
	var mu sync.Mutex
	var asking sync.WaitGroup
	all := make([]Erased, len(members))
	for i, m := range members {
		all[i].NodeID = m.GetNodeId()
	}
	for i, m := range members {
		asking.Go(func() {
			s.atMember(m.GetNodeId(), members).eraseMember(ctx, m, begun.GetIndex(), func(e Erased) {
				mu.Lock()
				defer mu.Unlock()
				if all[i] = e; progress != nil {
					progress(slices.Clone(all))
				}
			})
		})
	}
	asking.Wait()
	for i := range all {
		err = errors.Join(err, all[i].Err)
	}
	return all, err
}

func (s *Cluster) erase(ctx context.Context, request *pb.EraseRequest) (*pb.EraseResponse, error) {
	return operate(ctx, s, call{name: "Erase", write: true, repeatable: true}, pb.ClusterServiceClient.Erase, request)
}

// awaitApplied returns the members when all that answer have applied an index. One that lagged behind the erased log
// would need a snapshot.
func (s *Cluster) awaitApplied(ctx context.Context, index uint64) ([]*pb.Member, error) {
	for {
		members, err := s.Members(ctx)
		lags := slices.IndexFunc(members, func(m *pb.Member) bool {
			return m.GetReachable() && m.GetAppliedIndex() < index
		})
		if err != nil || lags < 0 {
			return members, err
		}
		if !pause.For(ctx, erasePoll) {
			return nil, fmt.Errorf("wait for member %s to catch up: %w", members[lags].GetNodeId(), context.Cause(ctx))
		}
	}
}

// eraseMember asks the member that s is bound to until it is done or fails.
func (s *Cluster) eraseMember(ctx context.Context, m *pb.Member, before uint64, report func(Erased)) {
	e := Erased{NodeID: m.GetNodeId()}
	if !m.GetReachable() {
		e.Err = fmt.Errorf("%w: start member %s, and erase again", ErrMemberUnreachable, e.NodeID)
		report(e)
		return
	}
	request := &pb.EraseRequest{Step: &pb.EraseRequest_Before{Before: before}}
	for {
		reply, err := s.erase(ctx, request)
		if err != nil {
			e.Err = fmt.Errorf("member %s: %w", e.NodeID, err)
		} else {
			e.Done, e.Waits = reply.GetDone(), reply.GetWaits()
			e.DoneBytes, e.TotalBytes = reply.GetDoneBytes(), reply.GetTotalBytes()
		}
		if report(e); e.Done || e.Err != nil {
			return
		}
		pause.For(ctx, erasePoll) // if ctx has ended, the next call fails
	}
}
