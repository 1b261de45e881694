// Package settings shows and sends the user's settings of each conversation, such as a mute.
package settings

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/device/internal/dialogs"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Settings knows when the next mute ends.
type Settings struct {
	ledger  *ledger.Ledger
	link    *link.Link
	outbox  *outbox.Outbox
	dialogs *dialogs.Dialogs

	// mutesDue is when a mute may change without a change of its timeline, in milliseconds since 1970.
	mutesDue int64
	// hearsOfMutes says that the device is connected, and has synced its dialogs.
	hearsOfMutes bool
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, c *link.Link, o *outbox.Outbox, d *dialogs.Dialogs) *Settings {
	return &Settings{ledger: l, link: c, outbox: o, dialogs: d}
}

// A timeline shows the cluster's settings with those on top that the device has yet to send.

// Validate fails if an update is invalid, or the user does not have the conversation.
func (s *Settings) Validate(id string, u record.DialogUpdate) error {
	t := s.ledger.Timelines[id]
	switch {
	case t == nil || t.Left || !s.ledger.MayHaveDialog(id):
		return tidemark.Invalid("timeline", "must be a conversation that the user has")
	case u.MutedUntilMillis != 0 && (u.Muted == nil || !*u.Muted):
		return tidemark.Invalid("muted_until", "goes only with muted set to true")
	case u.NotificationLevel > tidemark.NotifyNothing:
		return tidemark.Invalid("notification_level", "must be everything, mentions, named-mentions or nothing")
	case u.NotificationLevel != 0 && (u.Muted == nil || *u.Muted == (u.NotificationLevel == tidemark.NotifyEverything)):
		return tidemark.Invalid("notification_level", "goes only with muted set to true, or to false for everything")
	case u.MutedUntilMillis < 0 || u.MutedUntilMillis > MaxMillis:
		return tidemark.Invalid("muted_until", "must be between 1970 and 2262")
	}
	if err := tidemark.AttributesFromMap(u.Attributes).Validate("attributes"); err != nil {
		return err
	}
	unsent := record.Combined(t.Unsent, u)
	size := tidemark.AttributesFromMap(record.Updated(t.Dialog, unsent).Attributes).Size()
	removed := len(strings.Join(RequestOf(unsent, id).GetRemoveAttributes(), ""))
	if limit := tidemark.MaxDialogAttributesBytes; len(u.Attributes) > 0 && max(size, removed) > limit {
		return tidemark.Invalid("attributes", "must have at most %d bytes in a dialog", limit)
	}
	return nil
}

// Update keeps a valid update until the cluster has it.
func (s *Settings) Update(id string, u record.DialogUpdate) {
	t := s.ledger.Change(id)
	t.Unsent = record.Combined(t.Unsent, u)
	t.Renew(record.Changes{Settings: record.Combined(record.DialogUpdate{}, u)})
}

// MaxMillis is the last time that the cluster can store, in the year 2262.
const MaxMillis int64 = math.MaxInt64 / 1_000_000

// shownDialog returns the settings that the user sees now, and notes when their mute ends.
func (s *Settings) shownDialog(t *ledger.Timeline) record.Dialog {
	if t.Left {
		return record.Dialog{}
	}
	d := record.Updated(record.Updated(t.Dialog, s.outbox.QueuedMute(t)), t.Unsent)
	if d.Muted {
		d.NotificationLevel = cmp.Or(d.NotificationLevel, tidemark.NotifyMentions)
	}
	if d.Timed && s.hearsOfMutes { // the device's clock may be wrong
		return d
	}
	if d.MutedUntilMillis > s.ledger.Now.UnixMilli() {
		s.mutesDue = min(s.mutesDue, d.MutedUntilMillis)
	} else if d.MutedUntilMillis > 0 {
		d.Muted, d.MutedUntilMillis, d.NotificationLevel = false, 0, 0
	}
	return d
}

// Review has the step settle the timelines whose mutes the clock, the outbox or the connection has changed.
func (s *Settings) Review() {
	hears := s.dialogs.HasSynced()
	if s.ledger.Now.UnixMilli() < s.mutesDue && hears == s.hearsOfMutes {
		return
	}
	s.hearsOfMutes = hears
	s.mutesDue = math.MaxInt64
	for id, t := range s.ledger.Timelines {
		d := s.shownDialog(t)
		if d.Muted != t.Muted || d.MutedUntilMillis != t.MutedUntilMillis ||
			d.NotificationLevel != t.NotificationLevel {
			s.ledger.Change(id)
		}
	}
}

// Settle gives a timeline the settings that the user sees.
func (s *Settings) Settle(t *ledger.Timeline) {
	d := s.shownDialog(t)
	t.Muted, t.MutedUntilMillis, t.NotificationLevel = d.Muted, d.MutedUntilMillis, d.NotificationLevel
	t.Pinned, t.MarkedUnread, t.DialogAttributes, t.Direct = d.Pinned, d.MarkedUnread, d.Attributes, d.Direct
	t.Listed = t.Listed || s.ledger.IsSynced(t) && !t.Left
	hiddenAt := max(t.HiddenAt, d.HiddenBefore)
	// A store without terms does not say whether a trim has taken a message away.
	lasts := hiddenAt > t.Revived && (hiddenAt >= t.First() || s.ledger.Account.Terms)
	// The list may tell of a cleared message before that arrives.
	awaited := hiddenAt >= t.Floor && slices.Contains(t.ClearedIDs, t.Newest.GetMessageId())
	t.Hidden = t.Unread == 0 && (awaited || (lasts && t.Newest.GetSeqId() <= t.HiddenTo))
}

// RequestOf converts an update of a timeline for the protocol.
func RequestOf(u record.DialogUpdate, id string) *pb.DialogUpdate {
	request := &pb.DialogUpdate{
		Timeline: id, Muted: u.Muted, Pinned: u.Pinned, MarkedUnread: u.MarkedUnread,
		SetAttributes: record.Updated(record.Dialog{}, u).Attributes,
	}
	if u.NotificationLevel != 0 {
		request.Muted, request.NotificationLevel = nil, pb.NotificationLevel(u.NotificationLevel)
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

// MayUpdate holds settings back behind what the user did earlier and would undo them: a mark ends a reminder.
// A hide can end one too. It raises the cluster's floor even if the conversation shows nothing.
func (s *Settings) MayUpdate(t *ledger.Timeline) bool {
	waits := t.HasUnsentMarks() || t.Hiding && !t.Unackable
	return !t.Unsettable && !waits && s.outbox.QueuedMute(t).IsZero() && !s.link.AwaitsSync()
}

// Send sends the unsent settings of some timelines.
func (s *Settings) Send(timelines []*ledger.Timeline) {
	request := &pb.UpdateDialogsRequest{User: s.ledger.Config.User, PartialSuccess: true}
	all := ledger.AskedOf(timelines[:min(len(timelines), tidemark.MaxDialogUpdates)])
	var sent []record.DialogUpdate
	for _, t := range all {
		u := t.Unsent
		sent = append(sent, u)
		s.link.Attempt(t.Timeline, record.Changes{Settings: u})
		request.Updates = append(request.Updates, RequestOf(u, t.ID))
	}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_UpdateDialogs{UpdateDialogs: request}}
	s.link.Ask(link.AckingRead, frame, func(f *pb.GatewayFrame) {
		switch p := f.GetProblem(); {
		case f.GetUpdateDialogs() == nil && link.MayPass(p):
			s.link.PauseOutbox(p)
		default:
			failed := link.ReasonsOf(f.GetUpdateDialogs().GetFailed())
			for i, t := range all {
				s.updated(t, sent[i], cmp.Or(p.GetTitle(), failed[t.ID]))
			}
		}
	})
}

// updated takes the answer to an update. reason is empty if the cluster has applied it.
func (s *Settings) updated(t ledger.Asked, sent record.DialogUpdate, reason string) {
	if s.ledger.Change(t.ID) != t.Timeline || reason != "" && !t.Current() {
		return
	}
	if reason != "" {
		s.ledger.Emit(record.Event{Kind: record.Refused, Timeline: t.ID, Reason: reason})
	}
	switch {
	case reason == "":
		before := t.Dialog
		t.Dialog = record.Updated(t.Dialog, sent)
		s.countOwn(t.Timeline, before)
		if sent.MutedUntilMillis > 0 { // the time may have passed by the cluster's clock
			s.link.Resync()
			if sent.MutedUntilMillis <= s.ledger.Now.UnixMilli() { // no sync would tell that nothing has changed
				t.Dialog = record.Updated(t.Dialog, record.DialogUpdate{Muted: new(false)})
			}
		}
	case reason == "PERMISSION_DENIED":
		t.Unsettable = true
		return
	case len(sent.Attributes) > 0: // another device may have used up their room, so the rest is tried alone
		sent = record.DialogUpdate{Attributes: sent.Attributes}
	}
	t.Unsent = record.Remaining(t.Unsent, sent)
}

// countOwn counts a confirmed update as the cluster does: the gateway tells a device nothing of its own ones. The
// cluster ends mutes and reminders by itself, so with those the update may have changed nothing, and a sync has to
// tell. One too many would hide a later change of another device.
func (s *Settings) countOwn(t *ledger.Timeline, before record.Dialog) {
	switch {
	case record.SameSettings(before, t.Dialog):
	case before.MarkedUnread || before.MutedUntilMillis > 0 || t.Dialog.MutedUntilMillis > 0:
		s.link.Resync()
	default:
		t.Dialog.SettingsVersion++
	}
}

// Outdate has the next Review look at all mutes.
func (s *Settings) Outdate() { s.mutesDue = 0 }

// Wake asks for a step when the next mute ends.
func (s *Settings) Wake() {
	if s.mutesDue <= MaxMillis {
		s.ledger.WakeAt(time.UnixMilli(max(s.mutesDue, s.ledger.Now.UnixMilli())))
	}
}
