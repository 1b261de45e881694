package service

import (
	"context"
	"errors"
	"slices"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
)

// After an acknowledgement, a read that fails can only report an unknown outcome. That would hide a failure of the
// archive, and blame the node for it. So the read is rehearsed before. The rehearsal fetches the runs, and fails the
// call only for the archive, or for content that is withheld.

// rehearseRead is for a read with an acknowledgement.
func (pg *pager) rehearseRead(ctx context.Context, held holding, p *access.Permissions, r *ReadRequest) error {
	if !held.history.mayRefuse() || r.Ack.Floor != nil { // the floor may hide all that would fail
		return nil
	}
	page, err := pg.pageOf(ctx, held, p, r)
	page.Release()
	return ofRehearsal(err)
}

// rehearseSync is for a sync with acknowledgements.
func (pg *pager) rehearseSync(ctx context.Context, held holding, p *access.Permissions, r *SyncRequest) error {
	if !held.history.mayRefuse() {
		return nil
	}
	rehearsal := *r
	rehearsal.rehearsal = true
	page, err := pg.syncPageOf(ctx, held, p, &rehearsal)
	page.Release()
	return ofRehearsal(err)
}

func ofRehearsal(err error) error {
	if archive.IsError(err) || errors.Is(err, tidemark.ErrWithheld) {
		return err
	}
	return nil
}

// acknowledged returns the positions of a sync as its acknowledgements will make them.
func acknowledged(sight query.Sight, r *SyncRequest) ([]query.SyncPosition, error) {
	items := make(map[tidemark.TimelineID]*AckItem, len(r.Acks.Items))
	timelines := make([]tidemark.TimelineID, len(r.Acks.Items))
	for i := range r.Acks.Items {
		timelines[i] = r.Acks.Items[i].Timeline
		items[timelines[i]] = &r.Acks.Items[i]
	}
	before, err := sight.CursorsIn(r.Reader, timelines)
	if err != nil {
		return nil, err
	}
	delivered := make(map[tidemark.TimelineID]tidemark.SeqID, len(before.Cursors))
	for i := range before.Cursors {
		delivered[before.Cursors[i].Timeline] = before.Cursors[i].Delivered
	}
	positions := slices.Clone(r.Positions)
	for i := range positions {
		at := &positions[i]
		item := items[at.Timeline]
		if item == nil {
			continue
		}
		if at.FromCursor {
			at.After = max(delivered[at.Timeline], markOf(item.Delivered), markOf(item.Read), item.MainRead)
			at.FromCursor = false
		}
		at.After = max(at.After, max(markOf(item.Floor), 1)-1)
	}
	return positions, nil
}

func markOf(mark *tidemark.SeqID) tidemark.SeqID {
	if mark == nil {
		return 0
	}
	return *mark
}
