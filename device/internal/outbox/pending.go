package outbox

import (
	"slices"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// These functions show what the outbox is about to do. They store nothing.

// Revised returns a message after the edits and recalls among some operations, or the message itself if there are none.
// It may be nil. A revision that is not stored yet has no SeqId.
func Revised(m *pb.Message, ops []*record.Operation) *pb.Message {
	stored := m.GetRevision().GetSeqId()
	for _, op := range ops {
		isAbout := revises(op) && op.Timeline == m.GetTimeline() && op.Target == m.GetSeqId()
		isPast := op.SeqID > 0 && op.SeqID <= stored // a page may be ahead of the stream
		if !isAbout || isPast || op.Reason != "" || op.Adrift || m.GetRevision().GetRedacted() {
			continue
		}
		revision := &pb.Revision{
			Revision: m.GetRevision().GetRevision() + 1, Redacted: op.Kind == record.Recall && !plantedRecallHidden(),
		}
		var content *pb.Message
		if op.Kind == record.Edit {
			content = &pb.Message{Type: op.Type, Payload: op.Payload, Attributes: op.Attributes}
		}
		m = record.WithContent(m, content)
		m.Revision = revision
	}
	return m
}

// PendingNewest returns the preview of a timeline after its operations, or nil if they do not change it.
func (o *Outbox) PendingNewest(t *record.Timeline, ops []*record.Operation) *pb.Message {
	m := Revised(t.Newest, ops)
	for _, op := range ops {
		collapsed := t.CollapsedThreads && record.OperationTags(op).Thread != 0
		if isAloud(op) && !collapsed && (op.SeqID == 0 || op.SeqID > t.Newest.GetSeqId()) {
			m = o.messageOf(op)
		}
	}
	if m == t.Newest {
		return nil
	}
	return m
}

// IsCleared reports whether the user has cleared a timeline while an operation waited. No screen shows it unless it
// fails, because only the user gives a text up.
func IsCleared(t *record.Timeline, op *record.Operation) bool {
	return op.Reason == "" && slices.Contains(t.ClearedIDs, op.ID)
}

// Waiting returns the ids of a timeline's messages that are on their way, also those that the user has taken back.
func (o *Outbox) Waiting(timeline string) (ids []string) {
	if t := o.ledger.Timelines[timeline]; t != nil {
		ids = slices.Clone(t.Withdrawn)
	}
	for _, op := range o.ops {
		switch {
		case op.Timeline != timeline || op.Reason != "":
		case isAloud(op):
			ids = append(ids, op.ID)
		case op.Kind == record.Recall && op.TargetID != "": // the message itself may have yet to come back
			ids = append(ids, op.TargetID)
		}
	}
	return ids
}

// NeedsRow reports whether the list must lead to an operation, even if its conversation is hidden.
func NeedsRow(op *record.Operation) bool { return isAloud(op) || record.HasFailed(op) }

func isAloud(op *record.Operation) bool {
	_, silent := op.Attributes[tidemark.SilentAttribute]
	return op.Kind == record.Append && !silent
}
