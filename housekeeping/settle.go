package housekeeping

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

// settler is a Store whose state says whether references are left to mark; a *pebblestore.Store is one.
type settler interface {
	// Unsettled returns the index of the last log entry that may have left some, or 0.
	Unsettled() (uint64, error)
}

// settle has references marked whose messages are gone, if there may be any. Below fsm.LevelSettle only the leader
// that has applied the deletion knows that, so each new leader has to look.
func (k *Keeper) settle(ctx context.Context, last *memory) error {
	left := k.referencesLeft.Swap(false)
	level := k.Store.Level()
	if store, ok := k.Store.(settler); ok && level >= fsm.LevelSettle {
		index, err := store.Unsettled()
		if err != nil || index == 0 {
			return err
		}
		if err := k.settleInboxes(ctx); err != nil {
			return err
		}
		return k.propose(ctx, fsm.Settle{Index: index}.Encode())
	}
	if level < fsm.LevelTidy || last.inboxes && !left {
		return nil
	}
	err := k.settleInboxes(ctx)
	last.inboxes = err == nil
	return err
}

// settleInboxes looks through all inboxes for references that still count although their message is
// gone. Trims and deletions count them out themselves, except what was delivered before feature level
// 8 or gone before 9, and deletions of messages that were delivered to very many inboxes.
func (k *Keeper) settleInboxes(ctx context.Context) error {
	return query.EachTimeline(k.Store, "", func(id tidemark.TimelineID) error {
		for from := tidemark.SeqID(0); ; {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if !k.Node.IsLeader() {
				return tidemark.ErrNotLeader
			}
			first, last, next, err := k.Store.Unmarked(id, from)
			if err != nil {
				return err
			}
			if first > 0 {
				err = k.propose(ctx, fsm.Tidy{Timeline: id, First: first, Last: last}.Encode())
			} else {
				err = k.trims.rest(ctx) // reading is work, too
			}
			if err != nil {
				return err
			}
			if next == 0 {
				return nil
			}
			from = next
		}
	})
}
