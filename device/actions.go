package device

import (
	"bytes"
	"cmp"
	"maps"
	"time"

	"github.com/google/uuid"

	"tidemark"
	"tidemark/device/internal/record"
)

// Content is what a message says.
type Content struct {
	Type       string
	Payload    []byte
	Attributes map[string]string
	// Silent adds tidemark.SilentAttribute: the message is unread to nobody, and no preview. An edit keeps it.
	Silent bool
	// Tags are those of docs/reference/tags.md. An edit with nil keeps those of its message. Any other value replaces
	// them all, but a reply keeps its thread unless they name another.
	Tags []string
	// TimerSeconds, if not nil, takes the place of the conversation's timer for a new message. With 0 it lasts.
	TimerSeconds *uint32
	// Merge says that an edit keeps what it does not name, as it does by default. It excludes Replace.
	Merge bool
	// Replace has an edit replace the type, the payload and the attributes. The device then need not have the message.
	// If it does, the edit still keeps the message's silence, and its tags if Tags is nil.
	Replace bool
}

func (d *Device) submitContent(op Operation, c Content) (id string, err error) {
	op.Type, op.Payload, op.Attributes = c.Type, c.Payload, c.Attributes
	op.TimerSeconds, op.Merge, op.Replace = c.TimerSeconds, c.Merge, c.Replace
	if c.Silent {
		op.Attributes = record.WithSilence(op.Attributes)
	}
	if c.Tags != nil {
		if op.Attributes, err = tidemark.WithTags(op.Attributes, c.Tags...); err != nil {
			return "", err
		}
		if len(c.Tags) == 0 && op.Kind == Edit {
			op.Attributes[tidemark.TagsAttribute] = ""
		}
	}
	return d.Submit(op)
}

// Send appends a message to a timeline and the inboxes of its recipient set, and returns its id. Its client time is
// the device's clock, corrected by the stored offset.
func (d *Device) Send(timeline string, c Content) (id string, err error) {
	return d.submitContent(Operation{Kind: Append, Timeline: timeline}, c)
}

// Edit changes what the content names. The message keeps its type if Type is empty, its payload if Payload is nil, and
// all other attributes. An empty value removes its attribute. Edit fails unless the device has the message, and is
// rejected if the message was changed meanwhile.
func (d *Device) Edit(timeline string, seq uint64, c Content) (id string, err error) {
	return d.submitContent(Operation{Kind: Edit, Timeline: timeline, Target: seq}, c)
}

// Amend is Edit for a message that is named by its id, and may still be in the outbox. That message is then sent with
// the new content, also if it has failed. If the cluster has the old content already, an edit with the returned id
// follows. Amend fails unless the outbox or the newest 256 stored entries have the message.
func (d *Device) Amend(timeline, messageID string, c Content) (id string, err error) {
	return d.submitContent(Operation{Kind: Edit, Timeline: timeline, TargetID: messageID}, c)
}

// Recall takes the content of a message away for good.
func (d *Device) Recall(timeline string, seq uint64) (id string, err error) {
	return d.Submit(Operation{Kind: Recall, Timeline: timeline, Target: seq})
}

// Leave removes the user from the participants of a conversation, after the operations before it. The event Left
// follows.
func (d *Device) Leave(timeline string) (id string, err error) {
	return d.Submit(Operation{Kind: Leave, Timeline: timeline})
}

// Settings returns the id of the timeline with the user's settings. The type of a message is the name of a setting,
// and the last one counts. Follow it to get those of the other devices.
func (d *Device) Settings() string { return "settings/" + d.options.User }

// Set changes a setting.
func (d *Device) Set(name string, value []byte) (id string, err error) {
	return d.Send(d.Settings(), Content{Type: name, Payload: value})
}

// Submit is Replica.Submit. It makes the id and the client time unless they are given.
//
// It adds a salt to an append or an edit, so that nobody can confirm a guess of the content after a recall. The salt
// needs 35 of the 4,096 bytes for attributes, and is left out if they have no room. No Device shows salts to its app.
func (d *Device) Submit(op Operation) (id string, err error) {
	op.Payload, op.Attributes = bytes.Clone(op.Payload), maps.Clone(op.Attributes)
	op.ID = cmp.Or(op.ID, uuid.NewString())
	return op.ID, d.do(func(r *Replica, now time.Time) (Output, error) {
		if op.Kind == Append && op.ClientTime == "" {
			op.ClientTime = now.Add(r.clockOffset()).UTC().Format(time.RFC3339Nano)
		}
		if op.Kind == Append { // the message ends the typing, so the next keystroke is news
			delete(d.typed, op.Timeline)
		}
		return r.submit(now, op, true)
	})
}

// Retry is Replica.Retry.
func (d *Device) Retry(timeline, id string) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Retry(now, timeline, id) })
}

// Discard is Replica.Discard.
func (d *Device) Discard(timeline, id string) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Discard(now, timeline, id) })
}

// Follow is Replica.Follow. A timeline that is shown takes the priority afterwards.
func (d *Device) Follow(timeline string, priority Priority) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return d.live.follow(r, now, timeline, priority) })
}

// Load is Replica.Load.
func (d *Device) Load(timeline string, wanted Interval) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Load(now, timeline, wanted) })
}

// MarkRead is Replica.MarkRead.
func (d *Device) MarkRead(timeline string, seq uint64) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.MarkRead(now, timeline, seq) })
}

// MarkUnread is Replica.MarkUnread.
func (d *Device) MarkUnread(timeline string, seq uint64) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.MarkUnread(now, timeline, seq) })
}

// Clear is Replica.Clear.
func (d *Device) Clear(timeline string) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Clear(now, timeline) })
}

// Hide is Replica.Hide.
func (d *Device) Hide(timeline string) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Hide(now, timeline) })
}

// UpdateDialog is Replica.UpdateDialog.
func (d *Device) UpdateDialog(timeline string, u DialogUpdate) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.UpdateDialog(now, timeline, u) })
}

// Mute takes a conversation out of the badge and of notifications, or ends that.
func (d *Device) Mute(timeline string, muted bool) error {
	return d.UpdateDialog(timeline, DialogUpdate{Muted: &muted})
}

// MuteUntil mutes a conversation until a time. One that has passed ends the mute.
func (d *Device) MuteUntil(timeline string, until time.Time) error {
	return d.UpdateDialog(timeline, DialogUpdate{Muted: new(true), MutedUntilMillis: max(1, until.UnixMilli())})
}

// SetNotificationLevel says which messages of a conversation notify. Each level but tidemark.NotifyEverything mutes it,
// until a time unless that is zero.
func (d *Device) SetNotificationLevel(timeline string, level tidemark.NotificationLevel, until time.Time) error {
	if level == 0 {
		return tidemark.Invalid("notification_level", "is required")
	}
	u := DialogUpdate{Muted: new(level != tidemark.NotifyEverything), NotificationLevel: level}
	if !until.IsZero() {
		u.MutedUntilMillis = max(1, until.UnixMilli())
	}
	return d.UpdateDialog(timeline, u)
}

// Pin puts a conversation before the others in the list, or ends that.
func (d *Device) Pin(timeline string, pinned bool) error {
	return d.UpdateDialog(timeline, DialogUpdate{Pinned: &pinned})
}

// SetMarkedUnread sets or ends a reminder. Unlike MarkUnread, it moves no read mark. It ends when that rises.
func (d *Device) SetMarkedUnread(timeline string, marked bool) error {
	return d.UpdateDialog(timeline, DialogUpdate{MarkedUnread: &marked})
}

// SetDialogAttributes sets some of Timeline.DialogAttributes. An empty value removes its key.
func (d *Device) SetDialogAttributes(timeline string, attributes map[string]string) error {
	return d.UpdateDialog(timeline, DialogUpdate{Attributes: attributes})
}

// Forget is Replica.Forget.
func (d *Device) Forget(timeline string) error {
	// Its marks may still wait for a frame. A failure of the store fails the next step too.
	_ = d.do(func(r *Replica, now time.Time) (Output, error) { return r.Flush(now, false) })
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Forget(now, timeline) })
}

// Stats is Replica.Stats.
func (d *Device) Stats() Stats {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.replica.Stats()
}

// Evict is Replica.Evict. A read-only device tries it too, because it makes room.
func (d *Device) Evict(timeline string) error {
	if err := tidemark.TimelineID(timeline).Validate("timeline"); err != nil {
		return err
	}
	evict := func(r *Replica, now time.Time) (Output, error) { return r.Evict(now, timeline) }
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isReadOnly() && d.ctx.Err() == nil {
		return d.recoverBy(evict)
	}
	return d.doLocked(evict)
}

// Usage is Replica.Usage.
func (d *Device) Usage() (Usage, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.unreadable(); err != nil {
		return Usage{}, err
	}
	usage := d.replica.Usage()
	return usage, d.replica.ledger.Failed
}
