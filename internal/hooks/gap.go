package hooks

import (
	"context"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/client"
)

// The reasons of a gap.
const (
	reasonTrimmed   = "trimmed"
	reasonHistory   = "history_changed"
	reasonDamaged   = "archive_damaged"
	reasonSelection = "selection_changed"
)

// errOtherFeed ends a term. All that the server has in memory is of a history that the cluster has left.
var errOtherFeed = fmt.Errorf("%w: the change feed is another one", tidemark.ErrHistoryChanged)

// Restored is the point up to which a restored cluster has the history of its parent.
type Restored struct {
	// Position is in the change feed, after the last change that the backup had.
	Position string `json:"position"`
	// ClusterID, Epoch and LogIndex name the last log entry of the parent that was restored.
	ClusterID string `json:"cluster_id"`
	Epoch     uint32 `json:"epoch"`
	LogIndex  uint64 `json:"log_index,string"`
}

// now returns the present end of the change feed.
func (s *stream) now(ctx context.Context) (tidemark.ChangePosition, error) {
	batch, err := s.peek(ctx, client.ChangesFromNow())
	return batch.Position, err
}

// announce sends the gaps that the endpoint must have before the first event of a term.
//
// A restore takes the position back with the cluster, so the cluster accepts it. Only the id of its feed tells that the
// endpoint may have heard of changes which are lost.
func (s *stream) announce(ctx context.Context) error {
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
	gap := Event{Reason: reasonSelection}
	if err := s.sendGap(ctx, gap, s.position, s.history, s.number); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.narrowed = false
	return nil
}

// announceHistory takes the stream to the feed of another history.
func (s *stream) announceHistory(ctx context.Context, feed uint64) error {
	status, err := s.cluster.Cluster().Status(ctx)
	if err != nil {
		return err
	}
	gap := Event{Reason: reasonHistory}
	var to tidemark.ChangePosition
	if parent := status.GetParent(); parent != nil && status.GetEpoch() == 1 {
		fork := tidemark.ChangePosition{Feed: feed, Index: parent.GetIndex() + 1}
		gap.Restored = &Restored{
			Position: fork.String(), ClusterID: parent.GetClusterId(), Epoch: parent.GetEpoch(),
			LogIndex: parent.GetIndex(),
		}
		if to, err = s.continuation(ctx, fork); err != nil {
			return err
		}
	}
	// An older server has stored no feed with the zero position. That feed is this one, unless the cluster has a past.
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
func (s *stream) continuation(ctx context.Context, fork tidemark.ChangePosition) (tidemark.ChangePosition, error) {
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
	if errors.Is(err, tidemark.ErrChangesTrimmed) || isDamaged(err) { // the next round sends a gap for that
		err = nil
	}
	at.Feed = fork.Feed
	return at, err
}

// bridgeGap returns cause, unless that says that the feed cannot continue from the position. It then sends a gap, and
// continues at the oldest change that exists, or after the damaged messages.
func (s *stream) bridgeGap(ctx context.Context, cause error) error {
	if lost, ok := errors.AsType[*lostError](cause); ok {
		return s.sendGap(ctx, Event{Reason: reasonDamaged}, lost.after)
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
		return s.sendGap(ctx, Event{Reason: reasonTrimmed}, trimmed.First)
	case isRefused && now.Before(s.position): // all disks were rolled back
		return s.sendGap(ctx, Event{Reason: reasonHistory}, tidemark.ChangePosition{})
	case isRefused:
		return cause
	}
	to, err := s.afterDamage(ctx)
	if err != nil {
		return err
	}
	return s.sendGap(ctx, Event{Reason: reasonDamaged}, to)
}

// sendGap sends a gap, and then advances to a position. The occasion sets it apart from gaps with the same positions.
func (s *stream) sendGap(ctx context.Context, gap Event, to tidemark.ChangePosition, occasion ...any) error {
	gap.Type = TypeGap
	gap.Stream = s.name
	gap.From = s.position.String()
	gap.To = to.String()
	gap.ID = idOf(append([]any{gap.Type, gap.Stream, gap.From, gap.To}, occasion...)...)
	s.noteGap(&gap)
	if s.beforeGap != nil {
		if err := s.beforeGap(ctx, &gap); err != nil {
			return err
		}
	}
	if err := s.sendAll(ctx, []Event{gap}); err != nil {
		return err
	}
	s.advance(to)
	return nil
}
