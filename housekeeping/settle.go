package housekeeping

import (
	"cmp"
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
)

// searchLooks is how often the search looks at a timeline, or at a part of one, before it records how far it is.
const searchLooks = 256

// searcher continues the search where the state says. The entry that raises the cluster to its level begins one, which
// finds whatever lower levels have left.
type searcher struct {
	*Keeper
	job *jobs.Worker
	// stuck has the timelines that the search has passed over after a failure, each with the entry at which it
	// continues. While there are any, the state keeps an earlier place, and at and ended say how far the search is.
	stuck map[tidemark.TimelineID]tidemark.SeqID
	at    query.Search
	ended bool
}

func (k *Keeper) addSearcher(after *jobs.Worker) *jobs.Worker {
	s := &searcher{Keeper: k, stuck: map[tidemark.TimelineID]tidemark.SeqID{}}
	s.job = k.runner.Add(jobs.Job{
		Name: "inbox-search", Level: fsm.LevelCleanUp, Every: k.Interval, After: after,
		Pending: s.pending, Step: s.step, Idle: func(context.Context) { clear(s.stuck) },
	})
	return s.job
}

func (s *searcher) pending(tidemark.Time) (jobs.Backlog, error) {
	at, err := s.Store.Search()
	return some(at.Index != 0), err
}

func (s *searcher) step(ctx context.Context, _ tidemark.Time) (more bool, err error) {
	recorded, err := s.Store.Search()
	if err != nil || recorded.Index == 0 {
		return false, err
	}
	if len(s.stuck) == 0 || recorded.Index != s.at.Index {
		clear(s.stuck)
		s.at = recorded
		s.ended = false
	}
	if more = s.retryStuck(ctx); !s.ended && len(s.stuck) < jobs.MaxCounted {
		at := s.at
		if s.ended, err = s.searchOn(ctx, &at); err != nil {
			return false, err
		}
		s.at = at
		more = true
	}
	if len(s.stuck) > 0 {
		return more, nil
	}
	settle := fsm.Settle{Index: s.at.Index}
	if !s.ended {
		settle.Timeline = s.at.Timeline
		settle.Next = s.at.Next
	}
	return true, s.propose(ctx, settle.Encode())
}

// retryStuck looks at the next part of each stuck timeline, and reports whether any of that has succeeded.
func (s *searcher) retryStuck(ctx context.Context) (progress bool) {
	for id, next := range s.stuck {
		done := s.job.Do(ctx, id, func(ctx context.Context) (err error) {
			next, err = s.look(ctx, id, next)
			return inTimeline(id, err)
		})
		if !done {
			continue
		}
		progress = true
		if s.stuck[id] = next; next == 0 {
			delete(s.stuck, id)
		}
	}
	return progress
}

// searchOn moves a search on by searchLooks, and reports whether it has come to the end.
func (s *searcher) searchOn(ctx context.Context, at *query.Search) (done bool, err error) {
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
		next, err := s.look(ctx, at.Timeline, at.Next)
		if isUnproposed(err) || ctx.Err() != nil {
			return false, cmp.Or(err, ctx.Err())
		}
		if err != nil {
			s.job.Fail(at.Timeline, inTimeline(at.Timeline, err))
			s.stuck[at.Timeline] = at.Next
			next = 0
		}
		at.Next = next
	}
	return false, nil
}

// look has the references marked that need it in a part of a timeline. It returns where the next part begins, or 0.
func (s *searcher) look(ctx context.Context, id tidemark.TimelineID, from tidemark.SeqID) (tidemark.SeqID, error) {
	if err := jobs.Rest(ctx); err != nil { // reading is work, too
		return 0, err
	}
	first, last, next, err := s.Store.Unmarked(id, from)
	if err != nil || first == 0 {
		return next, err
	}
	return next, s.propose(ctx, fsm.Tidy{Timeline: id, First: first, Last: last}.Encode())
}
