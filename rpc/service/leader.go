package service

import (
	"context"
	"errors"
	"sync/atomic"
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

// leaderWatch has writes wait for a leader.
type leaderWatch struct {
	nodeID string
	node   Node
	thawer *thawer
	// wait is Limits.LeaderWait.
	wait     time.Duration
	stopping <-chan struct{}
	// lost is since when no leader is known, nil if one is.
	lost atomic.Pointer[time.Time]
}

// onLeader does a write if this node leads. Otherwise its error names the leader: nothing was
// done, and the door may pass the request on. While nobody leads it waits for a leader, so a
// write is served as soon as an election is over. A write that needs a run is done again after its thaw.
func onLeader[T any](ctx context.Context, l *leaderWatch, do func(context.Context) (T, error)) (result T, err error) {
	for until := l.patience(ctx); ; {
		changed := l.node.LeaderChanged()
		if l.node.IsLeader() {
			result, err = thawing(ctx, l.thawer, do)
			if !errors.Is(err, tidemark.ErrNotLeader) || errors.Is(err, tidemark.ErrOutcomeUnknown) ||
				time.Now().After(until) {
				return result, err
			}
			// Leadership was lost, and nothing was done. The node may call itself the leader for
			// another moment.
			l.awaitChange(ctx, changed, time.Now().Add(lostLeadershipPause))
		}
		leader, err := l.awaitLeader(ctx, until)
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
func (l *leaderWatch) awaitLeader(ctx context.Context, until time.Time) (cluster.Leader, error) {
	for {
		changed := l.node.LeaderChanged()
		if l.node.IsLeader() {
			return cluster.Leader{}, nil
		}
		if leader, known := l.node.Leader(); known && leader.ID != l.nodeID {
			return leader, nil
		}
		if isForwarded(ctx) {
			return cluster.Leader{}, tidemark.ErrNotLeader
		}
		if err := l.node.Ready(); errors.Is(err, tidemark.ErrDiskFull) {
			return cluster.Leader{}, err // the node takes part in nothing, and will not learn of a leader
		}
		if !l.awaitChange(ctx, changed, until) {
			return cluster.Leader{}, tidemark.ErrNoLeader
		}
	}
}

// awaitChange waits for a change of leadership, and reports whether there was one.
func (l *leaderWatch) awaitChange(ctx context.Context, changed <-chan struct{}, until time.Time) bool {
	enough := time.NewTimer(time.Until(until))
	defer enough.Stop()
	select {
	case <-changed:
		return true
	case <-l.stopping:
	case <-ctx.Done():
	case <-enough.C:
	}
	return false
}

// patience returns until when a write waits for a leader: LeaderWait from when there was
// one last, so that a node that is cut off does not fill up with waiting writes; and early
// enough to tell the caller that nothing was done.
func (l *leaderWatch) patience(ctx context.Context) time.Time {
	now := time.Now()
	until := now.Add(l.wait)
	if lost := l.lost.Load(); lost != nil && lost.Add(l.wait).Before(until) {
		until = lost.Add(l.wait)
	}
	if deadline, ok := ctx.Deadline(); ok {
		if most := now.Add(deadline.Sub(now) * 3 / 4); most.Before(until) {
			until = most
		}
	}
	return until
}

// watch keeps lost up to date until the service stops.
func (l *leaderWatch) watch() {
	for {
		changed := l.node.LeaderChanged()
		l.note()
		select {
		case <-changed:
		case <-l.stopping:
			return
		}
	}
}

func (l *leaderWatch) note() {
	if _, known := l.node.Leader(); known || l.node.IsLeader() {
		l.lost.Store(nil)
		return
	}
	now := time.Now()
	l.lost.CompareAndSwap(nil, &now)
}
