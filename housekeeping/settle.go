package housekeeping

import (
	"context"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

// settler is a Store whose state says whether all inboxes are to be searched for references that still count although
// their messages are gone; a *pebblestore.Store is one.
type settler interface {
	Search() (query.Search, error)
}

// searchLooks is how often the search looks at a timeline, or at a part of one, before it records how far it is.
const searchLooks = 256

// settle continues the search, if there is one. Below fsm.LevelSettle only the leader that has applied a deletion
// knows that one is needed, so each new leader has to look.
func (k *Keeper) settle(ctx context.Context, last *memory) error {
	left := k.referencesLeft.Swap(false)
	level := k.Store.Level()
	store, ok := k.Store.(settler)
	if ok && level >= fsm.LevelCleanUp {
		return k.resumeSearch(ctx, store)
	}
	if ok && level >= fsm.LevelSettle {
		search, err := store.Search()
		if err != nil || search.Index == 0 {
			return err
		}
		if err := k.settleInboxes(ctx); err != nil {
			return err
		}
		return k.propose(ctx, fsm.Settle{Index: search.Index}.Encode())
	}
	if level < fsm.LevelTidy || last.inboxes && !left {
		return nil
	}
	err := k.settleInboxes(ctx)
	last.inboxes = err == nil
	return err
}

// resumeSearch continues where the state says. It leaves the rest to the next round when it has taken an Interval.
func (k *Keeper) resumeSearch(ctx context.Context, store settler) error {
	for begun := time.Now(); ; {
		at, err := store.Search()
		if err != nil || at.Index == 0 {
			return err
		}
		done, err := k.searchOn(ctx, &at)
		if err != nil {
			return err
		}
		if done {
			return k.propose(ctx, fsm.Settle{Index: at.Index}.Encode())
		}
		err = k.propose(ctx, fsm.Settle{Index: at.Index, Timeline: at.Timeline, Next: at.Next}.Encode())
		if err != nil || time.Since(begun) >= k.Interval {
			return err
		}
	}
}

// settleInboxes is the whole search, for a cluster that cannot record how far it is.
func (k *Keeper) settleInboxes(ctx context.Context) error {
	var at query.Search
	for {
		if done, err := k.searchOn(ctx, &at); done || err != nil {
			return err
		}
	}
}

// searchOn moves a search on by searchLooks, and reports whether it has come to the end.
func (k *Keeper) searchOn(ctx context.Context, at *query.Search) (done bool, err error) {
	page, err := k.Store.Timelines("", at.Timeline, searchLooks)
	if err != nil {
		return false, err
	}
	for range searchLooks {
		if at.Next == 0 {
			if len(page.Timelines) == 0 {
				return !page.More, nil
			}
			at.Timeline, page.Timelines = page.Timelines[0].Head.Timeline, page.Timelines[1:]
		}
		if at.Next, err = k.look(ctx, at.Timeline, at.Next); err != nil {
			return false, err
		}
	}
	return false, nil
}

// look has the references marked that need it in a part of a timeline. It returns where the next part begins, or 0.
func (k *Keeper) look(ctx context.Context, id tidemark.TimelineID, from tidemark.SeqID) (tidemark.SeqID, error) {
	if ctx.Err() != nil {
		return 0, ctx.Err()
	}
	if !k.Node.IsLeader() {
		return 0, tidemark.ErrNotLeader
	}
	first, last, next, err := k.Store.Unmarked(id, from)
	switch {
	case err != nil:
		return 0, err
	case first == 0:
		return next, k.trims.rest(ctx) // reading is work, too
	}
	return next, k.propose(ctx, fsm.Tidy{Timeline: id, First: first, Last: last}.Encode())
}
