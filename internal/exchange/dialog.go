package exchange

import (
	"slices"
	"time"

	"tidemark"
)

// Dialog is the state of one user in the timeline. Its line follows the timeline's messages and participants.
type Dialog struct {
	User string `json:"user"`
	// Outsider says that the user is no participant, and has the dialog by its cursor.
	Outsider bool `json:"outsider,omitempty"`
	// The marks are as in tidemark.DialogUpdate.
	Read         Uint64 `json:"read_seq_id,omitempty"`
	MainRead     Uint64 `json:"main_read_seq_id,omitempty"`
	Floor        Uint64 `json:"floor_seq_id,omitempty"`
	HiddenBefore Uint64 `json:"hidden_before_seq_id,omitempty"`
	// RemovedBefore makes the line a tidemark.KeptDeletion, which has only Floor and HiddenBefore beside it.
	RemovedBefore Uint64 `json:"removed_before_seq_id,omitempty"`
	// Level is empty unless the dialog is muted.
	Level        string            `json:"notification_level,omitempty"`
	MutedUntil   *time.Time        `json:"muted_until,omitempty"`
	Pinned       bool              `json:"pinned,omitempty"`
	MarkedUnread bool              `json:"marked_unread,omitempty"`
	Attributes   map[string]string `json:"attributes,omitempty"`
	// Threads has at most MaxDialogThreads. Further lines of the user have the others.
	Threads []DialogThread `json:"threads,omitempty"`
}

// MaxDialogThreads is what one update of a dialog takes.
const MaxDialogThreads = tidemark.MaxTags

// DialogThread is a thread that a user has marked, follows or has left.
type DialogThread struct {
	Root      Uint64 `json:"root_seq_id"`
	Read      Uint64 `json:"read_seq_id,omitempty"`
	Following bool   `json:"following,omitempty"`
	Left      bool   `json:"left,omitempty"`
}

// Update returns what gives a new dialog this state. It may ask for nothing.
func (d *Dialog) Update(timeline tidemark.TimelineID) (u tidemark.DialogUpdate, err error) {
	u = tidemark.DialogUpdate{
		Timeline: timeline, Read: tidemark.SeqID(d.Read), MainRead: tidemark.SeqID(d.MainRead),
		Floor: tidemark.SeqID(d.Floor), HideBefore: tidemark.SeqID(d.HiddenBefore),
		SetAttributes: tidemark.AttributesFromMap(d.Attributes), RemovedBefore: tidemark.SeqID(d.RemovedBefore),
	}
	if d.Pinned {
		u.Pinned = new(true)
	}
	if d.MarkedUnread {
		u.MarkedUnread = new(true)
	}
	for _, t := range d.Threads {
		root, read := tidemark.SeqID(t.Root), tidemark.SeqID(t.Read)
		if t.Following {
			u.FollowThreads = append(u.FollowThreads, root)
			read = max(read, root) // Without a mark, a new follower has no unread replies.
		}
		if t.Left {
			u.LeaveThreads = append(u.LeaveThreads, root)
		}
		if read > 0 {
			u.ReadTags = append(u.ReadTags, tidemark.TagMark{Tag: tidemark.ThreadTag(root), Read: read})
		}
	}
	if d.Level != "" {
		if u.Notify, err = tidemark.ParseNotificationLevel("dialog.notification_level", d.Level); err != nil {
			return u, err
		}
	}
	u.MutedUntil, err = endOf("dialog.muted_until", d.MutedUntil)
	return u, err
}

func (r *Record) checkDialog() error {
	d := r.Dialog
	switch {
	case r.MessageID != "" || r.Body != nil || r.Payload != nil || r.SeqID != 0 ||
		r.Conversation != nil || r.Participant != nil:
		return tidemark.Invalid("dialog", "must be on a line of its own")
	case len(d.Threads) > MaxDialogThreads:
		return tidemark.Invalid("dialog.threads", "has %d threads; limit is %d on a line",
			len(d.Threads), MaxDialogThreads)
	case slices.ContainsFunc(d.Threads, func(t DialogThread) bool { return t.Root == 0 }):
		return tidemark.Invalid("dialog.threads", "has a thread without root_seq_id")
	}
	if err := tidemark.Principal(d.User).ValidateUser("dialog.user"); err != nil {
		return err
	}
	u, err := d.Update(tidemark.TimelineID(r.Timeline))
	if err != nil {
		return err
	}
	if d.RemovedBefore == 0 {
		u.Pinned = &d.Pinned // A line may have nothing but its user, which an update may not.
	}
	return u.Validate()
}

// Renumbered returns the dialog with other SeqIDs. upTo returns the new SeqID of the last message up to an old one, and
// exactly that of a message itself. Both return 0 if there is none, and a thread without its root is left out.
func (d Dialog) Renumbered(upTo, exactly func(Uint64) Uint64) Dialog {
	d.Read = upTo(d.Read)
	d.MainRead = upTo(d.MainRead)
	for _, before := range []*Uint64{&d.Floor, &d.HiddenBefore, &d.RemovedBefore} {
		if *before > 0 {
			*before = upTo(*before-1) + 1
		}
	}
	threads := d.Threads
	d.Threads = nil
	for _, t := range threads {
		if t.Root = exactly(t.Root); t.Root != 0 {
			t.Read = upTo(t.Read)
			d.Threads = append(d.Threads, t)
		}
	}
	return d
}
