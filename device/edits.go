package device

import (
	"maps"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// conflict is the Reason of an edit whose message no longer has the expected revision.
const conflict = "REVISION_CONFLICT"

// shown returns a message that is stored or the preview, or nil.
func (r *ledger) shown(t *timeline, seq uint64) *pb.Message {
	if m := r.get(t, seq); m != nil || t.Newest.GetSeqId() != seq {
		return m
	}
	return t.Newest
}

// prepareEdit keeps the silence and the tags of a message, and adds the condition unless Config.OverwritingEdits.
func (r *postbox) prepareEdit(op *Operation) {
	m := r.shown(r.timelines[op.Timeline], op.Target)
	if _, has := op.Attributes[tidemark.SilentAttribute]; m.GetSilent() && !has {
		op.Attributes = withSilence(op.Attributes)
	}
	r.keepTags(op, m)
	if !r.config.OverwritingEdits && op.ExpectedRevision == nil {
		op.ExpectedRevision = r.knownRevision(op)
	}
}

// withSilence returns a copy of attributes that makes a message silent.
func withSilence(attributes map[string]string) map[string]string {
	all := map[string]string{tidemark.SilentAttribute: ""}
	maps.Copy(all, attributes)
	return all
}

// knownRevision returns that of an operation's target, with the device's own edits that have yet to come back. It is
// nil if the device does not have the message.
func (r *postbox) knownRevision(op *Operation) *uint64 {
	m := r.shown(r.timelines[op.Timeline], op.Target)
	if m == nil {
		return nil
	}
	revision := m.GetRevision().GetRevision()
	for _, other := range r.outbox {
		if other.State == Sent && other.isConditionalLike(op) {
			revision = max(revision, *other.ExpectedRevision+1)
		}
	}
	return &revision
}

func (op *Operation) isConditionalLike(other *Operation) bool {
	return op.ExpectedRevision != nil && op.Timeline == other.Timeline && op.Target == other.Target
}

// rebase has the operations that wait behind an applied one expect its revision: a device does not conflict with
// itself. If the first one conflicts instead, so do they.
func (r *postbox) rebase(applied *Operation) {
	for _, op := range r.outbox {
		if applied.isConditionalLike(op) && op.ExpectedRevision != nil && op.Order > applied.Order &&
			op.State == Queued && *op.ExpectedRevision == *applied.ExpectedRevision {
			op.ExpectedRevision = new(*applied.ExpectedRevision + 1)
			r.storeOperation(op)
		}
	}
}
