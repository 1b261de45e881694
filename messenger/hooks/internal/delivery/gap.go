package delivery

import (
	"context"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// errOtherFeed ends a term. All that the server has in memory is of a history that the cluster has left.
var errOtherFeed = fmt.Errorf("%w: the change feed is another one", tidemark.ErrHistoryChanged)

// now returns the present end of the change feed.
func (s *Stream) now(ctx context.Context) (tidemark.ChangePosition, error) {
	batch, err := s.peek(ctx, client.ChangesFromNow())
	return batch.Position, err
}

// announce sends the gaps that the endpoint must have before the first event of a term.
//
// A restore takes the position back with the cluster, so the cluster accepts it. Only the id of its feed tells that the
// endpoint may have heard of changes which are lost.
func (s *Stream) announce(ctx context.Context) error {
	now, err := s.now(ctx)
	if err != nil {
		return err
	}
	if now.Feed != s.feed {
		if err := s.announceHistory(ctx, now.Feed); err != nil {
			return err
		}
	}
	if !s.narrowed {
		return nil
	}
	gap := hook.Event{Reason: hook.ReasonSelection}
	if err := s.sendGap(ctx, gap, s.position, s.History, s.Number); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.narrowed = false
	return nil
}

// announceHistory takes the stream to the feed of another history.
func (s *Stream) announceHistory(ctx context.Context, feed uint64) error {
	status, err := s.Cluster.Cluster().Status(ctx)
	if err != nil {
		return err
	}
	gap := hook.Event{Reason: hook.ReasonHistory}
	var to tidemark.ChangePosition
	if parent := status.GetParent(); parent != nil && status.GetEpoch() == 1 {
		fork := tidemark.ChangePosition{Feed: feed, Index: parent.GetIndex() + 1}
		gap.Restored = &hook.Restored{
			Position: fork.String(), ClusterID: parent.GetClusterId(), Epoch: parent.GetEpoch(),
			LogIndex: parent.GetIndex(),
		}
		if to, err = s.continuation(ctx, fork); err != nil {
			return err
		}
	}
	// A stored zero position may name no feed. Its feed is this one, unless the cluster has a past.
	if s.feed != 0 || status.GetParent() != nil || status.GetEpoch() > 1 {
		if err := s.sendGap(ctx, gap, to, feed); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.feed = feed
	return nil
}

// continuation returns where the stream goes on in a feed that was restored up to fork. That is the start of the feed,
// unless the stream's position is of the parent.
func (s *Stream) continuation(ctx context.Context, fork tidemark.ChangePosition) (tidemark.ChangePosition, error) {
	at := s.position
	if at.IsZero() {
		return at, nil
	}
	if fork.Before(at) {
		at.Index, at.Offset = fork.Index, 0
	}
	_, err := s.peek(ctx, client.ChangesFrom(at))
	if errors.Is(err, tidemark.ErrHistoryChanged) {
		return tidemark.ChangePosition{}, nil
	}
	if errors.Is(err, tidemark.ErrChangesTrimmed) || hook.IsDamaged(err) { // the next round sends a gap for that
		err = nil
	}
	at.Feed = fork.Feed
	return at, err
}

// bridgeGap returns cause, unless that says that the feed cannot continue from the position. It then sends a gap, and
// continues at the oldest change that exists, or after the damaged messages.
func (s *Stream) bridgeGap(ctx context.Context, cause error) error {
	if lost, ok := errors.AsType[*lostError](cause); ok {
		return s.sendGap(ctx, hook.Event{Reason: hook.ReasonDamaged}, lost.after)
	}
	trimmed, isTrimmed := errors.AsType[*tidemark.ChangesTrimmedError](cause)
	isRefused := errors.Is(cause, tidemark.ErrHistoryChanged)
	if !s.followsFeed() || !isTrimmed && !isRefused && !errors.Is(cause, errFeedDamaged) {
		return cause
	}
	now, err := s.now(ctx)
	switch {
	case err != nil:
		return err
	case now.Feed != s.feed:
		return errOtherFeed
	case isTrimmed:
		return s.sendGap(ctx, hook.Event{Reason: hook.ReasonTrimmed}, trimmed.First)
	case isRefused && now.Before(s.position): // all disks were rolled back
		return s.sendGap(ctx, hook.Event{Reason: hook.ReasonHistory}, tidemark.ChangePosition{})
	case isRefused:
		return cause
	}
	to, err := s.afterDamage(ctx)
	if err != nil {
		return err
	}
	return s.sendGap(ctx, hook.Event{Reason: hook.ReasonDamaged}, to)
}

// sendGap sends a gap, and then advances to a position. The occasion sets it apart from gaps with the same positions.
func (s *Stream) sendGap(ctx context.Context, gap hook.Event, to tidemark.ChangePosition, occasion ...any) error {
	gap.Type = hook.TypeGap
	gap.Stream = s.Name
	gap.From = s.position.String()
	gap.To = to.String()
	gap.ID = hook.IDOf(append([]any{gap.Type, gap.Stream, gap.From, gap.To}, occasion...)...)
	s.noteGap(&gap)
	if s.BeforeGap != nil {
		if err := s.BeforeGap(ctx, &gap); err != nil {
			return err
		}
	}
	if err := s.sendAll(ctx, []hook.Event{gap}); err != nil {
		return err
	}
	s.Advance(to)
	return nil
}
