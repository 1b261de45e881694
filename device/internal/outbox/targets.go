package outbox

import (
	"cmp"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// A message that a restore has lost comes back with its id, but often under another SeqId. The operations about it are
// adrift meanwhile.

// targetOf returns the SeqId of the message that an operation revises, replies to or reacts to, or 0.
func targetOf(op *record.Operation) uint64 {
	return cmp.Or(op.Target, record.RefersTo(record.OperationTags(op)))
}

// nameTarget notes the id of an operation's target, if the device has that message.
func (o *Outbox) nameTarget(t *ledger.Timeline, op *record.Operation) {
	if seq := targetOf(op); seq > 0 && op.TargetID == "" && op.Reason != Diverged {
		op.TargetID = o.ledger.Shown(t, seq).GetMessageId()
	}
}

// loseTarget takes an operation that names a message after equal, whose SeqId may be another's now.
func (o *Outbox) loseTarget(op *record.Operation, equal uint64) {
	if op.TargetID == "" || targetOf(op) <= equal {
		o.end(op, Diverged)
		return
	}
	op.Adrift = true
	o.storeOperation(op)
}

// awaitsTarget reports whether the device itself is about to bring an operation's target back.
func (o *Outbox) awaitsTarget(op *record.Operation) bool {
	target := o.Operation(op.Timeline, op.TargetID)
	return target != nil && target.Reason == "" && (target.Order < op.Order || !waits(target))
}

// anchor has the operations that are adrift follow their target, if that is this message of the cluster.
func (o *Outbox) anchor(t *ledger.Timeline, m *pb.Message) {
	o.findInherited(t, m)
	for _, op := range o.ops {
		if !op.Adrift || op.Timeline != t.ID || op.TargetID != m.GetMessageId() {
			continue
		}
		op.Adrift = false
		retarget(op, m)
		if op.Reason == Diverged {
			o.revive(op)
		} else {
			o.setState(op, op.State)
		}
	}
}

func retarget(op *record.Operation, m *pb.Message) {
	if !revises(op) {
		op.Attributes = record.ReferringTo(op.Attributes, m.GetSeqId())
		return
	}
	op.Target = m.GetSeqId()
	if op.ExpectedRevision != nil { // a message is sent again with its newest text, and no revision
		op.ExpectedRevision = new(uint64(0))
	}
	if root := record.TagsOf(m).Thread; root != 0 && op.Kind == record.Edit {
		op.Attributes = record.ReferringTo(op.Attributes, uint64(root))
	}
}
