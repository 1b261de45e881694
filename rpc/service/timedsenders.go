package service

import (
	"fmt"
	"slices"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
)

// limitTimed is the name of the refusals in this file, for Meter.Refused.
const limitTimed = "messages with timers"

var errTimersLag = fmt.Errorf("%w: no more %s, until the overdue ones are removed",
	raftlog.ErrConversationBusy, limitTimed)

// isSlowed reports whether an append would add to timers that have fallen behind.
func (s *Service) isSlowed(a *fsm.Append) bool { return s.options.Housekeeper.TimersLagFor(a) }

// slowTimed refuses appends, on the leader, if one of them is slowed. A wait in its place would hold room that other
// senders need.
func (s *Service) slowTimed(appends ...*fsm.Append) error {
	if !slices.ContainsFunc(appends, s.isSlowed) {
		return nil
	}
	s.meter.Refused(limitTimed)
	return errTimersLag
}

// slowEach returns the errors of a batch's items with the refusals of the slowed ones. It also refuses the later items
// of their timelines, so that a retry keeps the order.
func (s *Service) slowEach(items []fsm.Append, errs []error) []error {
	errs, slowed := slices.Clone(errs), map[tidemark.TimelineID]bool{}
	for i := range items {
		if id := items[i].Draft.Timeline; errs[i] == nil && (slowed[id] || s.slowTimed(&items[i]) != nil) {
			slowed[id] = true
			errs[i] = errTimersLag
		}
	}
	return errs
}
