// Package dialogs keeps the list of conversations and their counts equal to the cluster's.
package dialogs

import (
	"slices"
	"time"

	"tidemark"
	"tidemark/device/internal/blocks"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/marks"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	"tidemark/device/internal/stream"
	pb "tidemark/rpc/tidemarkv1"
)

// Dialogs owns the progress of the list.
type Dialogs struct {
	ledger *ledger.Ledger
	link   *link.Link
	blocks *blocks.Blocks
	outbox *outbox.Outbox
	stream *stream.Stream
	marks  *marks.Marks

	listing
}

// New returns the part on top of those that it calls.
func New(
	l *ledger.Ledger, c *link.Link, b *blocks.Blocks, o *outbox.Outbox, s *stream.Stream, m *marks.Marks,
) *Dialogs {
	return &Dialogs{ledger: l, link: c, blocks: b, outbox: o, stream: s, marks: m}
}

// The list comes by sync_dialogs, which tells of each change once. So Timeline.Dialog takes every answer, and a
// timeline that cannot take its marks and its preview stays Stale in the store until a count has brought them.

const (
	// syncGap is the least time between two syncs. It lets changes come together.
	syncGap = 200 * time.Millisecond
	// The first answer of a connection has at most greetingBytes, because the screen waits behind it. With MaxBehind,
	// the device asks where the inbox ends before it catches up with more than fewEntries.
	greetingBytes, fewEntries = 32 << 10, 64
	// InboxLife is how long connections go without the inbox's cursor. Nothing else tells of a trim of its old entries.
	InboxLife = 24 * time.Hour
)

// listing is what a connection knows of the list.
type listing struct {
	pageToken string
	roll      roll
	// The next sync begins at syncAt or later. synced says that one has ended.
	synced bool
	syncAt time.Time
	// repeats says that this sync has had a join or a removal. probes says that the inbox's cursor is needed.
	repeats, probes bool
	// inboxFrom is where the inbox stood when the connection began.
	inboxFrom uint64
	// inboxAsked says that the device has asked where the inbox ends since the last sync.
	inboxAsked bool
}

// Begin decides how a new connection gets the list.
func (ds *Dialogs) Begin() {
	ds.upgradeList()
	for _, t := range ds.ledger.Timelines {
		t.Unseen = t.Unseen || t.Stale
	}
	if len(ds.ledger.Account.Forgotten) > 0 {
		ds.link.Relist()
	}
	account, inbox := &ds.ledger.Account, ds.ledger.Timelines[ds.ledger.Inbox()]
	probes := account.Token == "" || ds.ledger.Now.Sub(time.UnixMilli(account.InboxMillis)).Abs() >= InboxLife
	ds.listing = listing{inboxFrom: inbox.Complete, probes: probes, inboxAsked: probes}
	// A new device has no older state, and after a restore its state is newer than the cluster's.
	ds.link.HasState = inbox.FromNow || inbox.Doubt == record.Restored
}

// SetForgotten notes whether the token covers a dialog that the device has dropped.
func (ds *Dialogs) SetForgotten(id string, forgotten bool) {
	switch {
	case forgotten == slices.Contains(ds.ledger.Account.Forgotten, id):
		return
	case !forgotten:
		ds.ledger.Account.Forgotten = record.Without(ds.ledger.Account.Forgotten, id)
	case len(ds.ledger.Account.Forgotten) < record.MaxRemembered:
		ds.ledger.Account.Forgotten = append(ds.ledger.Account.Forgotten, id)
	default:
		ds.link.Relist()
	}
	ds.ledger.StoreAccount()
}

// Greet sends the request whose answer tells the history.
func (ds *Dialogs) Greet() {
	l := ds.link
	if !l.HasState {
		ds.syncDialogs(greetingBytes)
		return
	}
	l.Greeted, ds.inboxAsked = false, true
	ds.AskCursors([]*ledger.Timeline{ds.ledger.Timelines[ds.ledger.Inbox()]})
}

// isMany reports whether the device asks where the inbox ends before it catches up with so many entries.
func (ds *Dialogs) isMany(entries uint64) bool {
	return entries > fewEntries || ds.ledger.Config.MaxBehind > 0 && entries > ds.ledger.Config.MaxBehind
}

// MayBeFlooded reports whether the inbox may be far behind by pushes, of which no dialog tells.
func (ds *Dialogs) MayBeFlooded() bool {
	l, inbox := ds.link, ds.ledger.Timelines[ds.ledger.Inbox()]
	return !l.Live && !inbox.Probed && ds.stream.MaySkip(inbox) &&
		ds.isMany(inbox.Complete-min(inbox.Complete, ds.inboxFrom))
}

// List asks for the next part of the list, if one is due.
func (ds *Dialogs) List() {
	switch l := ds.link; {
	case l.Listed && ds.pageToken == "" && !l.Changed || !ds.link.HasWholeInbox():
	case ds.ledger.Account.Token == "" && !ds.inboxAsked:
		ds.Greet()
	case l.Listed && ds.pageToken == "" && ds.ledger.Now.Before(ds.syncAt):
		ds.ledger.WakeAt(ds.syncAt)
	default:
		ds.syncDialogs(link.MaxAnswerBytes)
	}
}

func syncFrame(request *pb.SyncDialogsRequest) *pb.DeviceFrame {
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_SyncDialogs{SyncDialogs: request}}
}

func (ds *Dialogs) syncDialogs(maxBytes uint32) {
	l := ds.link
	request := &pb.SyncDialogsRequest{
		User: ds.ledger.Config.User, SyncToken: ds.pageToken, WithPreviews: true, MaxBytes: maxBytes,
	}
	first := !l.Listed || ds.pageToken == ""
	if first {
		ds.beginList()
		request.SyncToken = ds.ledger.Account.Token
		l.Changed = false
		ds.syncAt = ds.ledger.Now.Add(syncGap)
	}
	ds.link.Ask(link.Counting, syncFrame(request), func(f *pb.GatewayFrame) {
		if page := f.GetSyncDialogs(); page != nil {
			ds.takeSync(page, first)
			return
		}
		// That includes UPGRADE_INCOMPLETE, while a restored cluster reconciles its dialogs.
		l.Listed = l.Listed && !first
		l.Pause(f.GetProblem())
		if !link.MayPass(f.GetProblem()) { // the token may be the reason
			l.Relist()
		}
	})
}

func (ds *Dialogs) takeSync(page *pb.SyncDialogsResponse, first bool) {
	l := ds.link
	ds.stream.TakeHistory(page.GetHistory())
	l.HasState = l.HasState || ds.ledger.Timelines[ds.ledger.Inbox()].Doubt == record.Restored
	l.BlocksVersion = page.BlocksVersion
	if page.GetFromStart() && ds.ledger.Account.Token != "" {
		ds.ledger.SetToken("")
		ds.ledger.EndRefusals() // the grants may be the reason
	}
	if l.Listed && !l.Greeted && ds.blocks.IsOutdated() { // they judge the page's previews too
		ds.blocks.List(link.Counting, func() {
			l.Listed = l.Listed && !ds.blocks.IsOutdated()
			ds.takePage(page, first)
		})
		return
	}
	ds.takePage(page, first)
}

func (ds *Dialogs) takeDialog(d *pb.Dialog) {
	id, preview := d.GetTimeline(), d.GetPreview()
	ds.dropOutdated(d)
	ds.takeListed(&pb.Cursor{
		Timeline: id, FirstSeqId: d.GetFirstSeqId(), LastSeqId: d.GetLastSeqId(), ReadSeqId: d.GetReadSeqId(),
		FloorSeqId: d.GetFloorSeqId(), Unread: new(d.GetUnread()), LastServerTime: d.GetActiveAt(),
		UnreadMentions: d.GetUnreadMentions(), NextMentionSeqId: d.GetNextMentionSeqId(),
		Preview: &pb.Preview{Newest: preview.GetNewest(), Attributes: preview.GetAttributes(), Role: d.GetRole()},
	}, d.GetThreads())
	t := ds.ledger.Change(id)
	ds.SetForgotten(id, t == nil)
	if t == nil {
		return
	}
	t.MovedBack = t.MovedBack || d.GetRewinds() > t.Dialog.Rewinds
	t.Dialog = dialogOf(d)
	t.Channel, t.QuietReactions = d.GetChannel(), d.GetQuietReactions()
	t.ReactionKeys, t.ReactionsPerUser = d.GetReactionLimits().GetKeys(), d.GetReactionLimits().GetPerUser()
	if !t.Hiding && t.Doubt != record.Restored {
		t.HiddenAt = t.Dialog.HiddenBefore
		if d.GetLastSeqId() >= t.Complete {
			t.Revived = 0
		}
	}
	if d.GetHidden() {
		t.HiddenTo = d.GetLastSeqId()
	}
	// A hide that the device repeats changes nothing, so no later sync would tell.
	if !d.GetHidden() {
		t.Revived = max(t.Revived, t.Dialog.HiddenBefore)
	}
	if d.GetLastSeqId() >= t.Complete || t.Doubt == record.Restored {
		t.ActivityMillis = record.MillisOf(d.GetActiveAt())
	}
	if t.Frozen() {
		t.Stale, t.Unseen = true, true
	} else if ds.link.V2 && len(t.Digest) == 0 && !t.Left && t.Complete == d.GetLastSeqId() {
		t.Digest = lastDigest(d) // the next message can then be taken from the inbox
	}
}

func dialogOf(d *pb.Dialog) record.Dialog {
	return record.Dialog{
		Exists: true, Muted: d.GetMuted(), MutedUntilMillis: record.MillisOf(d.GetMutedUntil()), Pinned: d.GetPinned(),
		MarkedUnread: d.GetMarkedUnread(), Attributes: d.GetAttributes(), HiddenBefore: d.GetHiddenBeforeSeqId(),
		Timed: d.GetMutedUntil() != nil, Direct: d.GetDirect(),
		NotificationLevel: record.BeyondMute(tidemark.NotificationLevel(d.GetNotificationLevel())),
		JoinedMillis:      record.MillisOf(d.GetJoinedAt()),
		SettingsVersion:   d.GetSettingsVersion(), Rewinds: d.GetRewinds(),
	}
}

// lastDigest returns the digest of a dialog's last entry, or nil.
func lastDigest(d *pb.Dialog) []byte {
	if newest := d.GetPreview().GetNewest(); len(d.GetDigest()) == 0 && newest.GetSeqId() == d.GetLastSeqId() {
		return newest.GetDigest()
	}
	return d.GetDigest()
}

// endSync draws the conclusions about the timelines that no page has shown.
func (ds *Dialogs) endSync(token string) {
	l, whole := ds.link, ds.ledger.Account.Token == ""
	for _, id := range ds.roll.end(ds.ledger, whole || !ds.synced) {
		switch t := ds.ledger.Timelines[id]; {
		case t == nil:
		case ds.ledger.IsSynced(t) && t.Left && !t.Overtaken: // it has got a new dialog since the removal
			ds.stream.Readmit(ds.ledger.Change(id))
		case ds.ledger.IsSynced(t),
			id == ds.ledger.Settings() && t.Priority > record.Background && !t.Stale && !ds.inboxAsked:
			t.Probed = true
		case whole || !ds.synced:
			ds.ledger.Change(id).Dialog = record.Dialog{}
			// A connected device hears of a removal. What leaves the list otherwise has lost its grant.
			ds.takeUnlisted(t, !ds.synced)
		}
		if !l.Listed {
			return
		}
	}
	if ds.inboxAsked {
		ds.ledger.Account.InboxMillis = ds.ledger.Now.UnixMilli()
		ds.ledger.StoreAccount()
	}
	ds.pageToken, ds.synced, ds.inboxAsked = "", true, false
	l.Compared = true
	ds.endList()
	ds.ledger.SetToken(token)
}

// TakeChanged takes the news that a dialog or the user's grants have changed.
func (ds *Dialogs) TakeChanged(news *pb.DialogsChanged) {
	ds.link.Resync()
	if news.GetAccess() {
		ds.link.Grants++
		ds.ledger.EndRefusals()
	}
}

// IsCurrent reports whether the list has every change that the connection has heard of.
func (ds *Dialogs) IsCurrent() bool {
	l := ds.link
	return l.Greeted && l.Listed && ds.pageToken == "" && !l.Busy[link.Counting] && !l.Changed
}

// HasSynced reports whether a sync has ended on the present connection.
func (ds *Dialogs) HasSynced() bool { return ds.link.Up && ds.synced }

// MayList holds the list back until the inbox has told of all joins since a restore, if LeaveAgain needs that.
func (ds *Dialogs) MayList() bool {
	inbox := ds.ledger.Timelines[ds.ledger.Inbox()]
	return !ds.ledger.Account.Restored || ds.link.HasWholeInbox() && (inbox.Doubt == record.NoDoubt || inbox.Refused)
}
