package device

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	pb "tidemark/rpc/tidemarkv1"
)

// A restore can bring back a participant who was removed. The device therefore lists the participants after it has
// written, and again before it sends anything that is older than a restore. The hash of a list has the time of each
// join. If the two are equal, everybody who takes part now did so from before the backup until after the last write.

// participantsChanged is the Reason of an operation that might reach other people than it was written for.
const participantsChanged = "PARTICIPANTS_CHANGED"

// maxAudience is the most participants that are compared: one page of a gateway.
const maxAudience = 400

// Audience is what a device knows of those who could read what it has written in a timeline.
type Audience struct {
	// Hash is that of the participants, or empty if they are not known.
	Hash string `json:"hash,omitempty"`
	// Outdated says that the device has written since it listed them. TooMany says that it cannot list them.
	Outdated bool `json:"outdated,omitempty"`
	TooMany  bool `json:"too_many,omitempty"`
	// Exists says that the timeline has had participants or a recipient set. Version is that of the set, or 0. While
	// appends report the same one, the participants need not be listed again.
	Exists  bool   `json:"exists,omitempty"`
	Version uint64 `json:"version,omitempty"`
}

// writes reports whether an operation has content that others get to read.
func (op *Operation) writes() bool { return op.Kind == Append || op.Kind == Edit }

// awaitsAudience reports whether an operation waits for the comparison of the participants.
func (op *Operation) awaitsAudience() bool { return op.Restored && op.writes() && op.waits() }

func (t *timeline) hasAudience() bool { return t.Role != "" || t.Left || t.Audience.Exists }

// wrote takes the answer to an append or an edit. answer is nil for an edit.
func (r *ledger) wrote(t *timeline, answer *pb.AppendResponse) {
	a, version := t.Audience, answer.GetRecipientsVersion()
	if answer.GetInboxes() > 0 && version > 0 {
		if version != a.Version {
			a = Audience{Exists: true, Version: version}
		}
		a.Outdated = a.Hash == ""
	} else {
		a.Outdated = true
	}
	if a != t.Audience {
		r.change(t.ID).Audience = a
	}
}

// needsAudience reports whether the participants are to be listed. An answer that is yet to come may spare that.
func (r *Replica) needsAudience(t *timeline) bool {
	return t.hasAudience() && r.link.modern && t.Audience.Outdated && !t.Audience.TooMany && t.writing == 0 ||
		slices.ContainsFunc(r.outbox, func(op *Operation) bool {
			return op.Timeline == t.ID && op.awaitsAudience() && r.link.modern
		})
}

func (r *Replica) askAudience(t *timeline) {
	request := &pb.ListParticipantsRequest{
		By: &pb.ListParticipantsRequest_Timeline{Timeline: t.ID}, PageSize: maxAudience,
	}
	a, frame := asked{t, t.turn}, &pb.DeviceFrame{Request: &pb.DeviceFrame_ListParticipants{ListParticipants: request}}
	r.ask(listingAudience, frame, func(f *pb.GatewayFrame) {
		page := f.GetListParticipants()
		switch {
		case page == nil && mayPass(f.GetProblem()):
			r.link.greeted = false // the cluster that answers next may be a restored one
			r.pause(f.GetProblem())
		case a.current() && t.Doubt != Restored:
			r.takeAudience(r.change(t.ID), page)
		}
	})
}

// takeAudience lets the operations go that have waited for the participants, or keeps them for the user to decide.
// page is nil if the cluster has refused it.
func (r *postbox) takeAudience(t *timeline, page *pb.ListParticipantsResponse) {
	before, now := t.Audience.Hash, audienceHash(page)
	waiting := slices.DeleteFunc(slices.Clone(r.outbox), func(op *Operation) bool {
		return op.Timeline != t.ID || !op.awaitsAudience()
	})
	// What was never sent is no replay. It stays only if a change is known, or behind something else that stays.
	replays := slices.ContainsFunc(waiting, func(op *Operation) bool { return op.Maybe })
	same := before != "" && before == now || before == "" && !replays
	for _, op := range waiting {
		op.Restored = false
		if same {
			r.storeOperation(op)
		} else {
			r.end(op, participantsChanged)
		}
	}
	t.Audience.Hash = now
	t.Audience.TooMany = now == ""
	t.Audience.Outdated = t.writing > 0
	if c := page.GetConversation(); c.GetCount() > 0 && !c.GetFanOut() { // the recipient set does not follow them
		t.Audience.Version = 0
	}
}

// audienceHash returns "" unless the page has all participants. Of a plain recipient set it has only the version.
func audienceHash(page *pb.ListParticipantsResponse) string {
	if page == nil || page.GetNextPageToken() != "" {
		return ""
	}
	var text strings.Builder
	for _, p := range page.GetParticipants() {
		fmt.Fprintln(&text, p.GetUser(), p.GetFirstSeqId(), millisOf(p.GetJoinedAt()))
	}
	if text.Len() == 0 {
		fmt.Fprint(&text, page.GetRecipientsVersion())
	}
	return shortHash(text.String())
}

func shortHash(text string) string {
	hash := sha256.Sum256([]byte(text))
	return base64.StdEncoding.EncodeToString(hash[:18])
}

// doubtAudiences follows a change of the history. What the outbox has waits for a comparison of the participants.
func (r *postbox) doubtAudiences() {
	for _, op := range r.outbox {
		t := r.timelines[op.Timeline]
		if !op.writes() || op.Reason != "" || !t.hasAudience() {
			continue
		}
		if op.Maybe || op.State == Sending { // it may have been applied after the last list
			t.Audience.Outdated = true
		}
		op.Restored = true
		r.storeOperation(op)
	}
	for _, t := range r.timelines {
		a := Audience{Exists: t.Audience.Exists}
		if !t.Audience.Outdated {
			a.Hash = t.Audience.Hash
		}
		t.Audience = a
	}
}
