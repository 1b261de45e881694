package outbox

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// The user can change or discard a message while an attempt to send it may have been applied. The device never sends
// the old text again. If the cluster turns out to have that text, an edit or a recall follows.

// maxRecent bounds the stored entries in which the device looks for an id.
const maxRecent = 256

// amended returns the message of the outbox that an edit names by its id, or nil.
func (o *Outbox) amended(edit *record.Operation) *record.Operation {
	if op := o.Operation(edit.Timeline, edit.TargetID); op != nil && isMessage(op) && isAmendment(edit) {
		return op
	}
	return nil
}

func isAmendment(op *record.Operation) bool {
	return op.Kind == record.Edit && op.Target == 0 && op.TargetID != ""
}

// Addressed returns an operation with the SeqId of its target, if it names that by id and the store has it by now.
func (o *Outbox) Addressed(op record.Operation) (record.Operation, error) {
	if !isAmendment(&op) || o.amended(&op) != nil {
		return op, nil
	}
	if op.Target = o.recent(op.Timeline, op.TargetID).GetSeqId(); op.Target == 0 {
		return op, cmp.Or(o.ledger.Failed, tidemark.Invalid("target_id",
			"must be the id of a message in the outbox, or among the newest stored ones"))
	}
	return op, nil
}

// recent returns the entry with an id among the newest stored ones, or nil.
func (o *Outbox) recent(timeline, id string) *pb.Message {
	if t := o.ledger.Timelines[timeline]; t != nil {
		for _, m := range o.ledger.Read(t, record.Span(record.Minus(t.Reach(), maxRecent)+1, t.Reach())) {
			if m.GetMessageId() == id {
				return m
			}
		}
	}
	return nil
}

// messageOf returns an append as the message that it becomes.
func (o *Outbox) messageOf(op *record.Operation) *pb.Message {
	_, silent := op.Attributes[tidemark.SilentAttribute]
	return &pb.Message{
		Timeline: op.Timeline, MessageId: op.ID, Sender: o.senderOf(op), Type: op.Type, Payload: op.Payload,
		Attributes: op.Attributes, ClientTime: parseTime(op.ClientTime), Silent: silent,
	}
}

// amend gives a message of the outbox the content of an edit.
func (o *Outbox) amend(op, edit *record.Operation) {
	op.Type, op.Payload, op.Attributes = edit.Type, edit.Payload, edit.Attributes
	if mayHaveArrived(op) {
		op.EditID = edit.ID
	}
	switch op.Reason {
	case "", ParticipantsChanged, Inherited, Diverged: // these ask the user another question
		o.announce(op)
	default:
		o.Retry(op.Timeline, op.ID)
	}
	if op.State == record.Sent {
		o.editAfter(op)
	}
}

func mayHaveArrived(op *record.Operation) bool {
	return op.Maybe || op.State == record.Sending || op.State == record.Sent
}

// editAfter queues the edit that brings the content of a Sent message to the cluster, which has an earlier one.
func (o *Outbox) editAfter(op *record.Operation) {
	if o.Operation(op.Timeline, op.EditID) != nil {
		return
	}
	edit := record.Operation{
		Kind: record.Edit, ID: op.EditID, Timeline: op.Timeline, Target: op.SeqID, TargetID: op.ID,
		Type: op.Type, Payload: op.Payload, Attributes: op.Attributes,
		ExpiresAt: op.ExpiresAt, ExpiresMillis: op.ExpiresMillis,
	}
	if !o.ledger.Config.OverwritingEdits {
		edit.ExpectedRevision = o.revisionAfter(0, &edit)
	}
	o.enqueue(edit)
}

// earlierAttempt returns the SeqId that an attempt has got before its message was amended, if a refusal tells it, or 0.
func earlierAttempt(op *record.Operation, p *pb.Problem) uint64 {
	differs := strings.Split(p.GetMetadata()["differs"], ",")
	isOthers := slices.Contains(differs, "sender") || slices.Contains(differs, "client_time")
	if op.EditID == "" || p.GetTitle() != "MESSAGE_ID_CONFLICT" || isOthers {
		return 0
	}
	seq, _ := strconv.ParseUint(p.GetMetadata()["seq_id"], 10, 64)
	return seq
}

// Withdraw is Discard, and recalls a message if an attempt has arrived or still arrives. It leaves an inherited one to
// the original of the store.
func (o *Outbox) Withdraw(op *record.Operation) {
	recalls := mayHaveArrived(op) && isAloud(op) && op.Sender == "" && op.Timeline != o.ledger.Settings()
	o.Discard(op)
	if !recalls {
		return
	}
	if edit := o.Operation(op.Timeline, op.EditID); edit != nil {
		o.Discard(edit)
	}
	t := o.ledger.Change(op.Timeline)
	t.Withdrawn = record.Remember(t.Withdrawn, op.ID)
	if op.State == record.Sent {
		o.recallWithdrawn(t, op.ID, op.SeqID)
	}
}

// recallWithdrawn follows the news that a message of this device has got a SeqId.
func (o *Outbox) recallWithdrawn(t *ledger.Timeline, id string, seq uint64) {
	if o.keep(t, id) {
		name := fmt.Sprintf("recall-%d-%d", seq, o.ledger.Now.UnixMilli())
		o.enqueue(record.Operation{Kind: record.Recall, ID: name, Timeline: t.ID, Target: seq, TargetID: id})
	}
}

// keep ends the withdrawal of a message, and reports whether there was one.
func (o *Outbox) keep(t *ledger.Timeline, id string) bool {
	withdrawn := slices.Contains(t.Withdrawn, id)
	if withdrawn {
		o.ledger.Change(t.ID).Withdrawn = record.Without(t.Withdrawn, id)
	}
	return withdrawn
}
