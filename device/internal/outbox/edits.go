package outbox

import (
	"cmp"
	"maps"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Conflict is the Reason of an edit whose message no longer has the expected revision.
const Conflict = "REVISION_CONFLICT"

// Merged returns an edit without Replace as a whole one, and any other operation as it is. It fails unless the device
// has the content to keep.
func (o *Outbox) Merged(op record.Operation) (record.Operation, error) {
	if op.Replace || op.Kind != record.Edit {
		return op, nil
	}
	if op.Type == "" && op.Payload == nil && len(op.Attributes) == 0 {
		return op, tidemark.Invalid("content", "names nothing to change: give a type, a payload, attributes or tags")
	}
	m := Revised(o.targetMessage(&op), o.ops)
	if m == nil || m.GetRevises() != nil || m.GetRevision().GetRedacted() {
		return op, cmp.Or(o.ledger.Failed, tidemark.Invalid("target",
			"must be a message that the device has: load it, or give the whole content and set replace"))
	}
	if op.Payload == nil {
		op.Payload = m.GetPayload()
	}
	op.Type = cmp.Or(op.Type, m.GetType())
	kept, given := record.WithoutSalt(m.GetAttributes()), op.Attributes
	if plantedMergeLoses() {
		kept = nil
	}
	op.Attributes = record.Merged(kept, given, func(key, value string) bool {
		_, named := given[key]
		// keepTags would bring the tags back, and silence has no value.
		return named && value == "" && key != tidemark.TagsAttribute && key != tidemark.SilentAttribute
	})
	return op, nil
}

// targetMessage returns the message that an edit is about, or nil if the device lacks it.
func (o *Outbox) targetMessage(op *record.Operation) *pb.Message {
	t := o.ledger.Timelines[op.Timeline]
	switch amended := o.amended(op); {
	case amended != nil:
		return o.messageOf(amended)
	case t == nil || op.Kind != record.Edit:
		return nil
	}
	return o.ledger.Shown(t, op.Target)
}

// prepareEdit keeps a message's silence, tags and terms, and adds the condition unless Config.OverwritingEdits.
func (o *Outbox) prepareEdit(op *record.Operation, m *pb.Message) {
	if _, has := op.Attributes[tidemark.SilentAttribute]; m.GetSilent() && !has {
		op.Attributes = record.WithSilence(op.Attributes)
	}
	o.keepTags(op, m)
	if root := uint64(record.ContentTags(m).Thread); root != 0 && record.OperationTags(op).Thread == 0 {
		op.Attributes = record.ReferringTo(op.Attributes, root)
	}
	fixExpiry(op, m.GetExpiresAt())
	if !o.ledger.Config.OverwritingEdits && op.ExpectedRevision == nil {
		op.ExpectedRevision = o.knownRevision(op)
	}
}

// knownRevision returns that of an operation's target, with the device's own edits that have yet to come back. It is
// nil if the device does not have the message.
func (o *Outbox) knownRevision(op *record.Operation) *uint64 {
	m := o.ledger.Shown(o.ledger.Timelines[op.Timeline], op.Target)
	if m == nil {
		return nil
	}
	return o.revisionAfter(m.GetRevision().GetRevision(), op)
}

// revisionAfter returns the revision that follows from a known one and the Sent edits of an operation's target.
func (o *Outbox) revisionAfter(revision uint64, op *record.Operation) *uint64 {
	for _, other := range o.ops {
		if other.State == record.Sent && isConditionalLike(other, op) {
			revision = max(revision, *other.ExpectedRevision+1)
		}
	}
	return &revision
}

func isConditionalLike(op *record.Operation, other *record.Operation) bool {
	return op.ExpectedRevision != nil && op.Timeline == other.Timeline && op.Target == other.Target
}

// rebase has the operations that wait behind an applied one expect its revision: a device does not conflict with
// itself. If the first one conflicts instead, so do they.
func (o *Outbox) rebase(applied *record.Operation) {
	for _, op := range o.ops {
		if isConditionalLike(applied, op) && op.ExpectedRevision != nil && op.Order > applied.Order &&
			op.State == record.Queued && *op.ExpectedRevision == *applied.ExpectedRevision {
			op.ExpectedRevision = new(*applied.ExpectedRevision + 1)
			o.storeOperation(op)
		}
	}
}

// keepTags gives an edit that says nothing of tags those of its message, or of the edit before it in the outbox. An
// empty attribute removes them.
func (o *Outbox) keepTags(op *record.Operation, m *pb.Message) {
	tags, given := op.Attributes[tidemark.TagsAttribute]
	if !given {
		tags = m.GetAttributes()[tidemark.TagsAttribute]
		for _, other := range o.ops {
			if other.Kind == record.Edit && other.Timeline == op.Timeline && other.Target == op.Target &&
				other.Reason == "" {
				tags = other.Attributes[tidemark.TagsAttribute]
			}
		}
	}
	all := map[string]string{tidemark.TagsAttribute: tags}
	maps.Copy(all, op.Attributes)
	if tidemark.TagsOf(all).None() {
		delete(all, tidemark.TagsAttribute)
	}
	if len(all) != len(op.Attributes) {
		op.Attributes = all
	}
}
