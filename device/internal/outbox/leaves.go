package outbox

import (
	"time"

	"tidemark/device/internal/record"
)

// A Leave means one participation, and its request cannot say which. So it waits until the inbox and the list have told
// whether that one still lasts.

func (o *Outbox) awaitsParticipation(op *record.Operation) bool {
	return op.Kind == record.Leave && (!o.link.HasWholeInbox() || o.link.AwaitsSync())
}

// EndLeaves follows the news that the user was no participant at a time.
func (o *Outbox) EndLeaves(id string, millis int64) {
	for _, op := range o.Operations() {
		if op.Kind == record.Leave && op.Timeline == id && op.JoinedMillis <= millis {
			if op.Reason == "" {
				o.ledger.SetQuit(id, true)
			}
			o.finish(op)
		}
	}
}

// TakeJoin follows the news that the user's present participation began at a time. A Leave that was meant for an
// earlier one yields only if the join is newer than the Leave.
func (o *Outbox) TakeJoin(id string, joinedMillis int64, afterRemoval bool) {
	for _, op := range o.Operations() {
		knowsEarlier := op.JoinedMillis < joinedMillis && (op.JoinedMillis != 0 || afterRemoval)
		if op.Kind != record.Leave || op.Timeline != id || !knowsEarlier {
			continue
		}
		op.JoinedMillis = joinedMillis
		switch {
		case op.Reason != "" || joinedMillis <= o.ledger.ClusterMillis(time.UnixMilli(op.SinceMillis)):
			o.storeOperation(op)
		case op.Maybe || op.State == record.Sending || plantedLeaveUndone():
			o.finish(op)
		default:
			o.end(op, record.Outdated)
		}
	}
}

// finish removes an operation that has got what it was meant for.
func (o *Outbox) finish(op *record.Operation) {
	op.Reason, op.Detail = "", ""
	o.setState(op, record.Sent)
	o.Remove(op)
}
