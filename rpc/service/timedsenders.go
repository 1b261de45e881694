package service

import (
	"fmt"
	"slices"

	"tidemark"
	"tidemark/fsm"
)

// limitTimed is the name of the refusals in this file, for Meter.Refused.
const limitTimed = "messages with timers"

var errTimersLag = fmt.Errorf("%w: no more %s, until the overdue ones are removed", tidemark.ErrOverloaded, limitTimed)

// timerKeeper is a Housekeeper that runs the timers; a *housekeeping.Keeper is one.
type timerKeeper interface {
	TimersLagFor(*fsm.Append) bool
}

// slowTimed refuses appends, on the leader, if one of them would add to timers that have fallen behind. A wait in its
// place would hold room that other senders need.
func (s *Service) slowTimed(appends ...*fsm.Append) error {
	keeper, ok := s.options.Housekeeper.(timerKeeper)
	if !ok || !slices.ContainsFunc(appends, keeper.TimersLagFor) {
		return nil
	}
	s.meter.Refused(limitTimed)
	return errTimersLag
}
