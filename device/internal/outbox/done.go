package outbox

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
)

// An act that is already done is a success, whoever has done it.

// newMillis is the age up to which a message counts as new, so that sending it reads no stored ones. If it is a repeat
// after all, the cluster finds that.
const newMillis = 100

// Repeats reports whether the device has an operation already, with the same id and content.
func (o *Outbox) Repeats(now time.Time, op *record.Operation) bool {
	if had := o.Operation(op.Timeline, op.ID); had != nil {
		return isRepeat(op, had)
	}
	written := parseTime(op.ClientTime)
	if op.Kind != record.Append || written == nil || o.ledger.ClusterMillis(now)-record.MillisOf(written) <= newMillis {
		return false
	}
	m := o.recent(op.Timeline, op.ID)
	return m.GetSender() == o.ledger.Reader() && saysTheSame(op, m)
}

func isRepeat(op, had *record.Operation) bool {
	attributes := record.WithoutSalt(had.Attributes)
	for key, value := range record.WithoutSalt(op.Attributes) {
		if attributes[key] != value {
			return false
		}
	}
	// An edit has got the silence and the tags of its message.
	complete := op.Kind == record.Edit || len(attributes) == len(record.WithoutSalt(op.Attributes))
	sameTarget := had.Target == op.Target || (isAmendment(op) && had.TargetID == op.TargetID)
	return complete && sameTarget && had.Kind == op.Kind && had.ClientTime == op.ClientTime && had.Type == op.Type &&
		bytes.Equal(had.Payload, op.Payload)
}

// isDone reports whether the reason of a refusal says that an operation has nothing left to do.
func (o *Outbox) isDone(op *record.Operation, reason string) bool {
	switch op.Kind {
	case record.Recall:
		return reason == "REDACTED" || (op.Restored && reason == "MESSAGE_NOT_FOUND")
	case record.Leave:
		// Without LeftAt, the user may only have lost a grant.
		t := o.ledger.Timelines[op.Timeline]
		isOut := slices.Contains(o.ledger.Account.Quit, t.ID) || (t.Left && t.LeftAt > 0)
		return isOut && (reason == "PERMISSION_DENIED" || reason == "TIMELINE_NOT_FOUND")
	}
	return reason == "REDACTED" && record.OperationTags(op).IsReaction()
}

// FinishEdits removes the edits that conflict only with the same content.
func (o *Outbox) FinishEdits(t *ledger.Timeline) {
	for _, op := range o.Operations() {
		if op.Timeline != t.ID || op.Kind != record.Edit || op.Reason != Conflict || op.Adrift {
			continue
		}
		m := o.ledger.Shown(t, op.Target)
		if m != nil && m.GetType() == op.Type && bytes.Equal(m.GetPayload(), op.Payload) &&
			maps.Equal(record.WithoutSalt(m.GetAttributes()), record.WithoutSalt(op.Attributes)) {
			o.finish(op)
		}
	}
}
