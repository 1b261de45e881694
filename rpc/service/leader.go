package service

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/internal/raftlog/cluster"
)

type forwardedKey struct{}

// Forwarded marks a call that another node passed on. It is answered at once, here or with
// tidemark.ErrNotLeader, so that it cannot loop while nodes disagree on who leads.
func Forwarded(ctx context.Context) context.Context {
	return context.WithValue(ctx, forwardedKey{}, true)
}

func isForwarded(ctx context.Context) bool { return ctx.Value(forwardedKey{}) != nil }

// lostLeadershipPause is how long a node that no longer leads may need to notice.
const lostLeadershipPause = 10 * time.Millisecond

// onLeader does a write if this node leads. Otherwise its error names the leader: nothing was
// done, and the door may pass the request on. While nobody leads it waits for a leader, so a
// write is served as soon as an election is over.
func onLeader[T any](ctx context.Context, s *Service, do func(context.Context) (T, error)) (result T, err error) {
	for until := s.leaderPatience(ctx); ; {
		changed := s.node.LeaderChanged()
		if s.node.IsLeader() {
			result, err = do(ctx)
			if !errors.Is(err, tidemark.ErrNotLeader) || errors.Is(err, tidemark.ErrOutcomeUnknown) ||
				time.Now().After(until) {
				return result, err
			}
			// Leadership was lost, and nothing was done. The node may call itself the leader for
			// another moment.
			s.awaitChange(ctx, changed, time.Now().Add(lostLeadershipPause))
		}
		leader, err := s.awaitLeader(ctx, until)
		if err != nil {
			return result, err
		}
		if leader.ID != "" {
			return result, &NotLeaderError{Leader: leader}
		}
	}
}

// awaitLeader returns the leader, or no leader if this node leads now. While nobody leads it
// waits for a leader, unless the call was forwarded.
func (s *Service) awaitLeader(ctx context.Context, until time.Time) (cluster.Leader, error) {
	for {
		changed := s.node.LeaderChanged()
		if s.node.IsLeader() {
			return cluster.Leader{}, nil
		}
		if leader, known := s.node.Leader(); known && leader.ID != s.nodeID {
			return leader, nil
		}
		if isForwarded(ctx) {
			return cluster.Leader{}, tidemark.ErrNotLeader
		}
		if err := s.node.Ready(); errors.Is(err, tidemark.ErrDiskFull) {
			return cluster.Leader{}, err // the node takes part in nothing, and will not learn of a leader
		}
		if !s.awaitChange(ctx, changed, until) {
			return cluster.Leader{}, tidemark.ErrNoLeader
		}
	}
}

// awaitChange waits for a change of leadership, and reports whether there was one.
func (s *Service) awaitChange(ctx context.Context, changed <-chan struct{}, until time.Time) bool {
	enough := time.NewTimer(time.Until(until))
	defer enough.Stop()
	select {
	case <-changed:
		return true
	case <-s.stopping:
	case <-ctx.Done():
	case <-enough.C:
	}
	return false
}

// leaderPatience returns until when a write waits for a leader: LeaderWait from when there was
// one last, so that a node that is cut off does not fill up with waiting writes; and early
// enough to tell the caller that nothing was done.
func (s *Service) leaderPatience(ctx context.Context) time.Time {
	now := time.Now()
	until := now.Add(s.limits.LeaderWait)
	if lost := s.leaderLost.Load(); lost != nil && lost.Add(s.limits.LeaderWait).Before(until) {
		until = lost.Add(s.limits.LeaderWait)
	}
	if deadline, ok := ctx.Deadline(); ok {
		if most := now.Add(deadline.Sub(now) * 3 / 4); most.Before(until) {
			until = most
		}
	}
	return until
}

// watchLeader keeps leaderLost until the service stops.
func (s *Service) watchLeader() {
	for {
		changed := s.node.LeaderChanged()
		s.noteLeader()
		select {
		case <-changed:
		case <-s.stopping:
			return
		}
	}
}

func (s *Service) noteLeader() {
	if _, known := s.node.Leader(); known || s.node.IsLeader() {
		s.leaderLost.Store(nil)
		return
	}
	now := time.Now()
	s.leaderLost.CompareAndSwap(nil, &now)
}
