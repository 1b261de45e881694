package device

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// A timeline shows the cluster's settings with those on top that the device has yet to send.

// maxMillis is the last time that the cluster can store, in the year 2262.
const maxMillis int64 = math.MaxInt64 / 1_000_000

// Dialog is what the cluster has last said of the user's settings in a conversation. Apps show the fields of Timeline,
// which include what the user has changed since.
type Dialog struct {
	Exists           bool              `json:"exists,omitempty"`
	Muted            bool              `json:"muted,omitempty"`
	MutedUntilMillis int64             `json:"muted_until_millis,omitempty"`
	Pinned           bool              `json:"pinned,omitempty"`
	MarkedUnread     bool              `json:"marked_unread,omitempty"`
	Attributes       map[string]string `json:"attributes,omitempty"`
	HiddenBefore     uint64            `json:"hidden_before,omitempty"`
	// Timed says that a sync has shown the end of the mute, so the cluster will tell when that has come. It does not
	// tell of an update whose time had passed.
	Timed bool `json:"timed,omitempty"`
}

// DialogUpdate changes the user's settings in a conversation. A field that is nil changes nothing.
type DialogUpdate struct {
	Muted *bool `json:"muted,omitempty"`
	// MutedUntilMillis goes with a Muted that is true. It is the end of the mute since 1970, or 0 for none.
	MutedUntilMillis int64 `json:"muted_until_millis,omitempty"`
	Pinned           *bool `json:"pinned,omitempty"`
	MarkedUnread     *bool `json:"marked_unread,omitempty"`
	// Attributes are set key by key. An empty value removes its key. A dialog has at most 1,024 bytes of them.
	Attributes map[string]string `json:"attributes,omitempty"`
}

// IsZero reports whether the update changes nothing.
func (u DialogUpdate) IsZero() bool {
	return u.Muted == nil && u.Pinned == nil && u.MarkedUnread == nil && len(u.Attributes) == 0
}

// then returns the update that does what u and a later one do. It shares no memory with the later one.
func (u DialogUpdate) then(later DialogUpdate) DialogUpdate {
	if later.Muted != nil {
		u.Muted, u.MutedUntilMillis = new(*later.Muted), later.MutedUntilMillis
	}
	if later.Pinned != nil {
		u.Pinned = new(*later.Pinned)
	}
	if later.MarkedUnread != nil {
		u.MarkedUnread = new(*later.MarkedUnread)
	}
	u.Attributes = merged(u.Attributes, later.Attributes, func(_, _ string) bool { return false })
	return u
}

// without returns what is left of an update after another one was sent.
func (u DialogUpdate) without(sent DialogUpdate) DialogUpdate {
	same := func(a, b *bool) bool { return a != nil && b != nil && *a == *b }
	if same(u.Muted, sent.Muted) && u.MutedUntilMillis == sent.MutedUntilMillis {
		u.Muted, u.MutedUntilMillis = nil, 0
	}
	if same(u.Pinned, sent.Pinned) {
		u.Pinned = nil
	}
	if same(u.MarkedUnread, sent.MarkedUnread) {
		u.MarkedUnread = nil
	}
	wasSent := func(key, value string) bool { return hasPair(sent.Attributes, key, value) }
	u.Attributes = merged(u.Attributes, nil, wasSent)
	return u
}

func (d Dialog) with(u DialogUpdate) Dialog {
	if u.Muted != nil {
		d.Muted, d.MutedUntilMillis = *u.Muted, u.MutedUntilMillis
		d.Timed = false
	}
	d.Pinned = *cmp.Or(u.Pinned, &d.Pinned)
	d.MarkedUnread = *cmp.Or(u.MarkedUnread, &d.MarkedUnread)
	if len(u.Attributes) > 0 {
		d.Attributes = merged(d.Attributes, u.Attributes, func(key, _ string) bool {
			return hasPair(u.Attributes, key, "")
		})
	}
	return d
}

func hasPair(attributes map[string]string, key, value string) bool {
	found, has := attributes[key]
	return has && found == value
}

// merged returns a new map with the pairs of two others that are not dropped, or nil if there are none.
func merged(earlier, later map[string]string, dropped func(key, value string) bool) map[string]string {
	all := map[string]string{}
	maps.Copy(all, earlier)
	maps.Copy(all, later)
	maps.DeleteFunc(all, dropped)
	if len(all) == 0 {
		return nil
	}
	return all
}

// UpdateDialog changes the user's settings in a conversation on all devices, in one step. It fails, and changes
// nothing, if the update is invalid, the device does not know the conversation, or the user has left it. If the cluster
// does not take the update, the event Refused follows.
func (r *Replica) UpdateDialog(now time.Time, id string, u DialogUpdate) (Output, error) {
	t := r.timelines[id]
	switch {
	case t == nil || t.Left || !r.mayHaveDialog(id):
		return Output{}, tidemark.Invalid("timeline", "must be a conversation that the user has")
	case u.MutedUntilMillis != 0 && (u.Muted == nil || !*u.Muted):
		return Output{}, tidemark.Invalid("muted_until", "goes only with muted set to true")
	case u.MutedUntilMillis < 0 || u.MutedUntilMillis > maxMillis:
		return Output{}, tidemark.Invalid("muted_until", "must be between 1970 and 2262")
	}
	if err := tidemark.AttributesFromMap(u.Attributes).Validate("attributes"); err != nil {
		return Output{}, err
	}
	unsent := t.Unsent.then(u)
	size := tidemark.AttributesFromMap(t.Dialog.with(unsent).Attributes).Size()
	removed := len(strings.Join(unsent.request(id).GetRemoveAttributes(), ""))
	if limit := tidemark.MaxDialogAttributesBytes; len(u.Attributes) > 0 && max(size, removed) > limit {
		return Output{}, tidemark.Invalid("attributes", "must have at most %d bytes in a dialog", limit)
	}
	return r.step(now, func() { r.change(id).Unsent = unsent })
}

// endReminder follows a rise of the read mark or the floor.
func (t *timeline) endReminder() {
	if t.MarkedUnread {
		t.Unsent.MarkedUnread = new(false)
	}
}

func (r *ledger) settings() string { return tidemark.SettingsPrefix + r.config.User }

// mutedBy returns the timeline that a message of a type mutes or unmutes, or nil.
func (r *ledger) mutedBy(timeline, messageType string) *timeline {
	if id, mutes := strings.CutPrefix(messageType, tidemark.MuteTypePrefix); mutes && timeline == r.settings() {
		return r.timelines[id]
	}
	return nil
}

func muteOf(payload []byte) DialogUpdate { return DialogUpdate{Muted: new(string(payload) == "true")} }

// queuedMute returns what the settings in the outbox will do to a timeline.
func (r *postbox) queuedMute(t *timeline) (u DialogUpdate) {
	for _, op := range r.outbox {
		if op.Kind == Append && op.Reason == "" && op.State != Sent && r.mutedBy(op.Timeline, op.Type) == t {
			u = muteOf(op.Payload)
		}
	}
	return u
}

// noteMute follows a new state of an operation, which may be a setting that mutes.
func (r *postbox) noteMute(op *Operation) {
	t := r.mutedBy(op.Timeline, op.Type)
	if t == nil || op.Kind != Append || op.State == Sending {
		return
	}
	r.mutesDue = 0
	// An earlier attempt may be older than what the last sync has brought.
	if op.State == Sent && (r.account.Token == "" || t.Dialog.Exists && !op.Maybe) {
		r.change(t.ID).Dialog = t.Dialog.with(muteOf(op.Payload))
	}
}

// shownDialog returns the settings that the user sees now, and notes when their mute ends.
func (r *postbox) shownDialog(t *timeline) Dialog {
	if t.Left {
		return Dialog{}
	}
	d := t.Dialog.with(r.queuedMute(t)).with(t.Unsent)
	if d.Timed && r.hearsOfMutes { // the device's clock may be wrong
		return d
	}
	if d.MutedUntilMillis > r.now.UnixMilli() {
		r.mutesDue = min(r.mutesDue, d.MutedUntilMillis)
	} else if d.MutedUntilMillis > 0 {
		d.Muted, d.MutedUntilMillis = false, 0
	}
	return d
}

// reviewMutes has the step settle the timelines whose mutes the clock, the outbox or the connection has changed.
func (r *Replica) reviewMutes() {
	hears := r.link != nil && r.link.synced
	if r.now.UnixMilli() < r.mutesDue && hears == r.hearsOfMutes {
		return
	}
	r.hearsOfMutes = hears
	r.mutesDue = math.MaxInt64
	for id, t := range r.timelines {
		if d := r.shownDialog(t); d.Muted != t.Muted || d.MutedUntilMillis != t.MutedUntilMillis {
			r.change(id)
		}
	}
}

func (r *postbox) settleDialog(t *timeline) {
	d := r.shownDialog(t)
	t.Muted, t.MutedUntilMillis = d.Muted, d.MutedUntilMillis
	t.Pinned, t.MarkedUnread, t.DialogAttributes = d.Pinned, d.MarkedUnread, d.Attributes
	t.Listed = t.Listed || r.isSynced(t) && !t.Left
	t.Hidden = max(t.HiddenAt, d.HiddenBefore) >= t.first() && t.Newest == nil && t.Unread == 0
}

func (u DialogUpdate) request(id string) *pb.DialogUpdate {
	request := &pb.DialogUpdate{
		Timeline: id, Muted: u.Muted, Pinned: u.Pinned, MarkedUnread: u.MarkedUnread,
		SetAttributes: Dialog{}.with(u).Attributes,
	}
	if u.MutedUntilMillis > 0 {
		request.MutedUntil = timestamppb.New(time.UnixMilli(u.MutedUntilMillis))
	}
	for _, key := range slices.Sorted(maps.Keys(u.Attributes)) {
		if u.Attributes[key] == "" {
			request.RemoveAttributes = append(request.RemoveAttributes, key)
		}
	}
	return request
}

// mayUpdate holds settings back behind what the user did earlier and would undo them: a mark ends a reminder.
func (r *Replica) mayUpdate(t *timeline) bool {
	return r.link.dialogs && !t.unsettable && !t.hasUnsentMarks() && r.queuedMute(t).IsZero()
}

func (r *Replica) updateDialogs(timelines []*timeline) {
	request := &pb.UpdateDialogsRequest{User: r.config.User, PartialSuccess: true}
	all := askedOf(timelines[:min(len(timelines), tidemark.MaxDialogUpdates)])
	var sent []DialogUpdate
	for _, t := range all {
		sent = append(sent, t.Unsent)
		request.Updates = append(request.Updates, t.Unsent.request(t.ID))
	}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_UpdateDialogs{UpdateDialogs: request}}
	r.ask(ackingRead, frame, func(f *pb.GatewayFrame) {
		switch p := f.GetProblem(); {
		case lacksDialogs(p):
			r.fallBack()
		case f.GetUpdateDialogs() == nil && mayPass(p):
			r.pauseOutbox(p)
		default:
			failed := reasonsOf(f.GetUpdateDialogs().GetFailed())
			for i, t := range all {
				r.updated(t, sent[i], cmp.Or(p.GetTitle(), failed[t.ID]))
			}
		}
	})
}

// updated takes the answer to an update. reason is empty if the cluster has applied it.
func (r *Replica) updated(t asked, sent DialogUpdate, reason string) {
	if r.change(t.ID) != t.timeline || reason != "" && !t.current() {
		return
	}
	if reason != "" {
		r.emit(Event{Kind: Refused, Timeline: t.ID, Reason: reason})
	}
	switch {
	case reason == "":
		t.Dialog = t.Dialog.with(sent)
		if sent.MutedUntilMillis > 0 { // the time may have passed by the cluster's clock
			r.resync()
		}
	case reason == "PERMISSION_DENIED":
		t.unsettable = true
		return
	case len(sent.Attributes) > 0: // another device may have used up their room, so the rest is tried alone
		sent = DialogUpdate{Attributes: sent.Attributes}
	}
	t.Unsent = t.Unsent.without(sent)
}
