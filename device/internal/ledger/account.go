package ledger

import (
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Reader is the name under which the device sends, and acknowledges what it has stored. Read marks are the user's.
func (l *Ledger) Reader() string { return l.Config.User + "#" + l.Config.Device }

// Inbox returns the id of the user's inbox.
func (l *Ledger) Inbox() string { return "inbox/" + l.Config.User }

// Broadcast is the timeline of the pushes to everybody.
const Broadcast = "broadcast"

func (l *Ledger) deviceInbox() string { return l.Inbox() + "/" + l.Config.Device }

// Settings returns the id of the timeline with the user's settings.
func (l *Ledger) Settings() string { return tidemark.SettingsPrefix + l.Config.User }

// IsFeed reports whether the device follows a timeline by itself. Such a one has no count and is in no list.
func (l *Ledger) IsFeed(id string) bool {
	return id == l.Inbox() || !l.Config.WithoutPushes && (id == Broadcast || id == l.deviceInbox())
}

// MayHaveDialog reports whether a timeline can be in the user's list.
func (l *Ledger) MayHaveDialog(id string) bool {
	return tidemark.TimelineID(id).HasDialogs() && !l.IsFeed(id)
}

// IsUsers reports whether any device of the user has sent an entry.
func (l *Ledger) IsUsers(m *pb.Message) bool { return tidemark.UserOf(m.GetSender()) == l.Config.User }

// IsParticipation reports whether the cluster has written an entry to tell of a participation. A push may have the
// same type, but has a source.
func (l *Ledger) IsParticipation(m *pb.Message) bool {
	return m.GetType() == tidemark.ParticipationType && m.GetTimeline() == l.Inbox() && m.GetSource() == nil &&
		m.GetSender() == ""
}

// MutedBy returns the timeline that a message of a type mutes or unmutes, or nil.
func (l *Ledger) MutedBy(timeline, messageType string) *Timeline {
	if id, mutes := strings.CutPrefix(messageType, tidemark.MuteTypePrefix); mutes && timeline == l.Settings() {
		return l.Timelines[id]
	}
	return nil
}

// StoreAccount adds Account to the step's transaction.
func (l *Ledger) StoreAccount() { l.Batch.Puts[record.AccountKey] = record.Encode(l.Account) }

// SetToken stores the sync token.
func (l *Ledger) SetToken(token string) {
	if l.Account.Token != token {
		l.Account.Token = token
		l.StoreAccount()
	}
}

// ReachInbox notes that the device's cursor in the inbox may have a SeqId, so that this is no sign of a copy.
func (l *Ledger) ReachInbox(seq uint64) {
	l.Account.InboxReached = seq
	l.StoreAccount()
}

// IsSynced reports whether the cluster tells of each change of a timeline by itself.
func (l *Ledger) IsSynced(t *Timeline) bool { return l.Account.Token != "" && t.Dialog.Exists }

// SetQuit notes whether the user has left a conversation by this device. That outlasts Forget.
func (l *Ledger) SetQuit(id string, quit bool) {
	switch {
	case quit:
		l.Account.Quit = record.Remember(l.Account.Quit, id)
	case slices.Contains(l.Account.Quit, id):
		l.Account.Quit = record.Without(l.Account.Quit, id)
	default:
		return
	}
	l.StoreAccount()
}

// ClusterMillis converts a time of the device to the cluster's clock.
func (l *Ledger) ClusterMillis(now time.Time) int64 { return now.UnixMilli() + l.Account.OffsetMillis }

// HasPassed reports whether the cluster's clock has reached a time. 0 never passes.
func (l *Ledger) HasPassed(end int64) bool { return end != 0 && end <= l.ClusterMillis(l.Now) }

// Acknowledges reports whether the device has a cursor of its own in a timeline. One in the broadcasts would be a write
// for each device and broadcast.
func (l *Ledger) Acknowledges(id string) bool { return id != Broadcast || l.Config.WithoutPushes }

// HiddenDevice names the reader whose floor says up to where the user has hidden a conversation. As a cursor it
// reaches the other devices by a receipt, needs no grant of its own, and goes with the participation.
const HiddenDevice = "tidemark.hidden"

// HiddenReader returns the user's reader of HiddenDevice.
func (l *Ledger) HiddenReader() string { return l.Config.User + "#" + HiddenDevice }
