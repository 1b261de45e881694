package outbox

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"slices"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	"tidemark/internal/api/audiencehash"
	pb "tidemark/rpc/tidemarkv1"
)

// A restore can bring back a participant who was removed. The device therefore lists the participants after it has
// written, and again before it sends anything that is older than a restore. The hash of a list has the time of each
// join. If the two are equal, everybody who takes part now did so from before the backup until after the last write.
// A write's answer has the version of the participants, so the list is due only after a change. The gateway then sends
// only its hash.

// ParticipantsChanged is the Reason of an operation that might reach other people than it was written for.
const ParticipantsChanged = "PARTICIPANTS_CHANGED"

// maxAudience is the most participants that are compared: one page of a gateway.
const maxAudience = 400

// awaitsAudience reports whether an operation waits for the comparison of the participants.
func awaitsAudience(op *record.Operation) bool { return op.Restored && record.Writes(op) && waits(op) }

func hasAudience(t *ledger.Timeline) bool { return t.Role != "" || t.Left || t.Audience.Exists }

// wrote takes the answer to an append or an edit.
func (o *Outbox) wrote(t *ledger.Timeline, f *pb.GatewayFrame) {
	if o.link.V2 && o.listing == t { // an echo may overtake the answer with an older list
		o.listing = nil
	}
	a, version := t.Audience, f.GetAppend().GetRecipientsVersion()
	participants := max(f.GetAppend().GetParticipantsVersion(), f.GetRevise().GetParticipantsVersion())
	switch {
	case participants > 0:
		o.link.Hashes = true
		if participants != a.Participants {
			a = record.Audience{Exists: true, Participants: participants}
		}
		a.Outdated = a.Hash == ""
	case f.GetAppend().GetInboxes() > 0 && version > 0:
		if version != a.Version {
			a = record.Audience{Exists: true, Version: version}
		}
		a.Outdated = a.Hash == ""
	default:
		a.Outdated = true
	}
	if a != t.Audience {
		o.ledger.Change(t.ID).Audience = a
	}
}

// NeedsAudience reports whether the participants are to be listed. An answer that is yet to come may spare that.
func (o *Outbox) NeedsAudience(t *ledger.Timeline) bool {
	return hasAudience(t) && t.Audience.Outdated && !t.Audience.TooMany && o.writing[t] == 0 ||
		slices.ContainsFunc(o.ops, func(op *record.Operation) bool {
			return op.Timeline == t.ID && awaitsAudience(op)
		})
}

// AskAudience lists the participants.
func (o *Outbox) AskAudience(t *ledger.Timeline) {
	request := &pb.ListParticipantsRequest{
		By: &pb.ListParticipantsRequest_Timeline{Timeline: t.ID}, PageSize: maxAudience,
	}
	a, frame := t.Asked(), &pb.DeviceFrame{Request: &pb.DeviceFrame_ListParticipants{ListParticipants: request}}
	frame.AcceptHash = o.link.Hashes
	o.listing = t
	o.link.Ask(link.ListingAudience, frame, func(f *pb.GatewayFrame) {
		page := f.GetListParticipants()
		switch {
		case page == nil && link.MayPass(f.GetProblem()):
			o.link.Greeted = false // the cluster that answers next may be a restored one
			o.link.Pause(f.GetProblem())
		case a.Current() && t.Doubt != record.Restored:
			o.takeAudience(o.ledger.Change(t.ID), page, cmp.Or(f.GetParticipantsHash(), audiencehash.Of(page)))
		}
	})
}

// takeAudience lets the operations go that have waited for the participants, or keeps them for the user to decide.
// page is nil if the cluster has refused it, and now is its hash.
func (o *Outbox) takeAudience(t *ledger.Timeline, page *pb.ListParticipantsResponse, now string) {
	before := t.Audience.Hash
	waiting := slices.DeleteFunc(slices.Clone(o.ops), func(op *record.Operation) bool {
		return op.Timeline != t.ID || !awaitsAudience(op)
	})
	// What was never sent is no replay. It stays only if a change is known, or behind something else that stays.
	replays := slices.ContainsFunc(waiting, func(op *record.Operation) bool { return op.Maybe })
	same := before != "" && before == now || before == "" && !replays
	for _, op := range waiting {
		op.Restored = false
		if same {
			o.storeOperation(op)
		} else {
			o.end(op, ParticipantsChanged)
		}
	}
	t.Audience.Hash = now
	t.Audience.TooMany = now == ""
	if page != nil { // it may be older or newer than the last write
		t.Audience.Participants = page.GetConversation().GetVersion()
	}
	t.Audience.Outdated = o.writing[t] > 0 || o.listing != t
	if c := page.GetConversation(); c.GetCount() > 0 && !c.GetFanOut() { // the recipient set does not follow them
		t.Audience.Version = 0
	}
}

func shortHash(text string) string {
	hash := sha256.Sum256([]byte(text))
	return base64.StdEncoding.EncodeToString(hash[:18])
}

// DoubtAudiences follows a change of the history. What the outbox has waits for a comparison of the participants.
func (o *Outbox) DoubtAudiences() {
	for _, op := range o.ops {
		t := o.ledger.Timelines[op.Timeline]
		if op.Adrift && op.Reason == Diverged { // it may still be sent
			o.revive(op)
		}
		if !record.Writes(op) || op.Reason != "" || !hasAudience(t) {
			continue
		}
		fenced := o.link.V2 && op.Kind == record.Append
		if op.Maybe || op.State == record.Sending && !fenced { // it may have been applied after the last list
			t.Audience.Outdated = true
		}
		op.Restored = true
		o.storeOperation(op)
	}
	for _, t := range o.ledger.Timelines {
		a := record.Audience{Exists: t.Audience.Exists}
		if !t.Audience.Outdated {
			a.Hash = t.Audience.Hash
		}
		t.Audience = a
	}
}
