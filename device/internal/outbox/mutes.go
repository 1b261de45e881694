package outbox

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
)

// QueuedMute returns what the settings in the outbox will do to a timeline.
func (o *Outbox) QueuedMute(t *ledger.Timeline) (u record.DialogUpdate) {
	for _, op := range o.ops {
		if op.Kind == record.Append && op.Reason == "" && op.State != record.Sent &&
			o.ledger.MutedBy(op.Timeline, op.Type) == t {
			u = record.MuteOf(op.Payload)
		}
	}
	return u
}

// noteMute follows a new state of an operation, which may be a setting that mutes.
func (o *Outbox) noteMute(op *record.Operation) {
	t := o.ledger.MutedBy(op.Timeline, op.Type)
	if t == nil || op.Kind != record.Append || op.State == record.Sending {
		return
	}
	o.muteChanged = true
	// An earlier attempt may be older than what the last sync has brought.
	if op.State == record.Sent && (t.Dialog.Exists && !op.Maybe || !t.Dialog.Exists && o.ledger.Account.Token == "") {
		o.ledger.Change(t.ID).Dialog = record.Updated(t.Dialog, record.MuteOf(op.Payload))
	}
}

// TakeMuteChange reports whether a setting that mutes has changed its state since the last call.
func (o *Outbox) TakeMuteChange() bool {
	changed := o.muteChanged
	o.muteChanged = false
	return changed
}
