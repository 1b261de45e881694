package housekeeping

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/jobs"
	"tidemark/internal/query"
)

// searchStore is the part of a wholeStore that says whether all inboxes are to be searched for references that still
// count although their messages are gone.
type searchStore interface {
	Search() (query.Search, error)
}

// searchLooks is how often the search looks at a timeline, or at a part of one, before it records how far it is.
const searchLooks = 256

// searcher continues the search where the state says. The entry that raises the cluster to its level begins one, which
// finds whatever lower levels have left.
type searcher struct{ *Keeper }

func (k *Keeper) searchJob(after *jobs.Worker) jobs.Job {
	s := searcher{k}
	return jobs.Job{
		Name: "inbox-search", Level: fsm.LevelCleanUp, Every: k.Interval, After: after, Unable: k.partial,
		Pending: s.pending, Step: s.step,
	}
}

func (s searcher) pending(tidemark.Time) (jobs.Backlog, error) {
	at, err := s.whole.Search()
	return some(at.Index != 0), err
}

func (s searcher) step(ctx context.Context, _ tidemark.Time) (more bool, err error) {
	at, err := s.whole.Search()
	if err != nil || at.Index == 0 {
		return false, err
	}
	done, err := s.searchOn(ctx, &at)
	if err != nil {
		return false, err
	}
	if done {
		at = query.Search{Index: at.Index}
	}
	return true, s.propose(ctx, fsm.Settle{Index: at.Index, Timeline: at.Timeline, Next: at.Next}.Encode())
}

// searchOn moves a search on by searchLooks, and reports whether it has come to the end.
func (s searcher) searchOn(ctx context.Context, at *query.Search) (done bool, err error) {
	page, err := s.Store.Timelines("", at.Timeline, searchLooks)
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
		if at.Next, err = s.look(ctx, at.Timeline, at.Next); err != nil {
			return false, err
		}
	}
	return false, nil
}

// look has the references marked that need it in a part of a timeline. It returns where the next part begins, or 0.
func (s searcher) look(ctx context.Context, id tidemark.TimelineID, from tidemark.SeqID) (tidemark.SeqID, error) {
	if err := jobs.Rest(ctx); err != nil { // reading is work, too
		return 0, err
	}
	first, last, next, err := s.Store.Unmarked(id, from)
	if err != nil || first == 0 {
		return next, err
	}
	return next, s.propose(ctx, fsm.Tidy{Timeline: id, First: first, Last: last}.Encode())
}
