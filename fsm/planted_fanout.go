package fsm

import (
	"tidemark"
	"tidemark/internal/planted"
	"tidemark/internal/raftlog"
)

// plantedState is what planted bugs keep between entries.
type plantedState struct{ late []lateDelivery }

// lateDelivery is a part of a fan-out that waits for the next entry.
type lateDelivery struct {
	message tidemark.Message
	source  uint64
	targets []tidemark.TimelineID
}

// plantedHoldBack is the planted bug FanOutInTwo: half of the inboxes get their references with the
// next entry, and none if the process ends before it. The check fan-out finds it.
func (t *transition) plantedHoldBack(
	message *tidemark.Message, source uint64, targets []tidemark.TimelineID,
) []tidemark.TimelineID {
	if !planted.Is(planted.FanOutInTwo) {
		return targets
	}
	half := len(targets) / 2
	t.planted.late = append(t.planted.late, lateDelivery{*message, source, targets[half:]})
	return targets[:half]
}

// plantedDeliverLate delivers what plantedHoldBack held back at the entry before.
func (r *run) plantedDeliverLate(t *transition, e *raftlog.Entry) {
	late := t.planted.late
	t.planted.late = nil
	for i := range late {
		if err := t.deliverTo(late[i].targets, &late[i].message, late[i].source, unrecorded); err != nil {
			r.machine.stop(cannotApply(e, "", err))
		}
	}
}
