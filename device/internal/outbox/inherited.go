package outbox

import (
	"cmp"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Inherited is the Reason of an operation in a copied store. The original may have sent or discarded it.
const Inherited = "INHERITED"

// goesByItself reports whether an operation may be sent without a Retry.
func goesByItself(op *record.Operation) bool { return waits(op) || op.Adrift && op.Reason == Diverged }

// HasFound reports whether the store was opened with an operation that may be sent without a Retry.
func (o *Outbox) HasFound() bool {
	for op := range o.found {
		if goesByItself(op) {
			return true
		}
	}
	return false
}

// Inherit keeps the operations that the store was opened with for the user to decide. sender has queued them.
func (o *Outbox) Inherit(sender string) {
	for _, op := range o.ops {
		if !o.found[op] {
			continue
		}
		op.Sender = cmp.Or(op.Sender, sender)
		if op.State == record.Sent {
			o.storeOperation(op)
			continue
		}
		if goesByItself(op) {
			op.Reason = Inherited
		}
		op.Maybe = true
		o.requeue(op)
	}
}

func (o *Outbox) senderOf(op *record.Operation) string { return cmp.Or(op.Sender, o.ledger.Reader()) }

// findInherited removes the operation that the original has sent as an entry. The stream may have skipped that.
func (o *Outbox) findInherited(t *ledger.Timeline, m *pb.Message) {
	if op := o.Operation(t.ID, m.GetMessageId()); op != nil && op.Reason == Inherited && op.Sender == m.GetSender() {
		op.SeqID = m.GetSeqId()
		o.finish(op)
	}
}
