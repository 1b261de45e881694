package device

import (
	"maps"
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// The list comes by sync_dialogs, which tells of each change once. So Timeline.Dialog takes every answer, and a
// timeline that cannot take its marks and its preview stays Stale in the store until a count has brought them.

const (
	// syncGap is the least time between two syncs. It lets changes come together.
	syncGap = 200 * time.Millisecond
	// The first answer of a connection has at most greetingBytes, because it may be of no use. It is taken before the
	// inbox has caught up if it announces at most fewEntries.
	greetingBytes, fewEntries = 32 << 10, 64
	// inboxLife is how long connections go without the inbox's cursor. Nothing else tells of a trim of its old entries.
	inboxLife = 24 * time.Hour
)

// listing is what a connection knows of the list.
type listing struct {
	// dialogs says that the list comes by sync_dialogs. Otherwise the device tries that at retryAt, unless it is zero.
	dialogs bool
	retryAt time.Time
	// listed says that the list was asked for. unlisted has the Announced of what it has not shown yet.
	listed    bool
	pageToken string
	unlisted  map[string]uint64
	// changed asks for another sync, at syncAt or later. synced says that one has ended.
	changed, synced bool
	syncAt          time.Time
	// resumes says that a sync is the first request. inboxFrom is where the inbox stood then.
	resumes   bool
	inboxFrom uint64
	// inboxAsked says that the device has asked where the inbox ends since the last sync.
	inboxAsked bool
}

// beginListing decides how a new connection gets the list.
func (r *Replica) beginListing(dialogs bool) {
	incomplete := len(r.account.Forgotten) > 0
	for _, t := range r.timelines {
		incomplete = incomplete || t.Listed && !t.Dialog.Exists // an older version may have written the store since
		t.unseen = t.unseen || t.Stale && dialogs
	}
	if incomplete || !dialogs {
		r.relist()
	}
	l := r.link
	l.dialogs = dialogs
	l.inboxFrom = r.timelines[r.inbox()].Complete
	l.resumes = r.account.Token != "" && r.now.Sub(time.UnixMilli(r.account.InboxMillis)).Abs() < inboxLife
}

// relist has the whole list read again. A sync in flight no longer counts.
func (r *Replica) relist() {
	r.setToken("")
	if r.link != nil {
		r.link.listed = false
	}
}

// resync asks for what has changed in the dialogs.
func (r *Replica) resync() { r.link.changed = true }

func (r *ledger) setToken(token string) {
	if r.account.Token != token {
		r.account.Token = token
		r.storeAccount()
	}
}

// isSynced reports whether the cluster tells of each change of a timeline by itself.
func (r *ledger) isSynced(t *timeline) bool { return r.account.Token != "" && t.Dialog.Exists }

func (r *ledger) mayHaveDialog(id string) bool {
	return tidemark.TimelineID(id).HasDialogs() && !r.isFeed(id)
}

// setForgotten notes whether the token covers a dialog that the device has dropped.
func (r *Replica) setForgotten(id string, forgotten bool) {
	switch {
	case forgotten == slices.Contains(r.account.Forgotten, id):
		return
	case !forgotten:
		r.account.Forgotten = without(r.account.Forgotten, id)
	case len(r.account.Forgotten) < maxRemembered:
		r.account.Forgotten = append(r.account.Forgotten, id)
	default:
		r.relist()
	}
	r.storeAccount()
}

// greet sends the request whose answer tells the history.
func (r *Replica) greet() {
	l := r.link
	if l.resumes && r.account.Token != "" {
		r.syncDialogs(greetingBytes)
		return
	}
	l.greeted, l.resumes, l.inboxAsked = false, false, true
	r.askCursors([]*timeline{r.timelines[r.inbox()]})
}

// isMany reports whether the device asks where the inbox ends before it catches up with so many entries.
func (r *ledger) isMany(entries uint64) bool {
	return entries > fewEntries || r.config.MaxBehind > 0 && entries > r.config.MaxBehind
}

// mayBeFlooded reports whether the inbox may be far behind by pushes, of which no dialog tells.
func (r *Replica) mayBeFlooded() bool {
	l, inbox := r.link, r.timelines[r.inbox()]
	return l.dialogs && !l.live && !inbox.probed && r.maySkip(inbox) &&
		r.isMany(inbox.Complete-min(inbox.Complete, l.inboxFrom))
}

// list asks for the next part of the list, if one is due.
func (r *Replica) list() {
	switch l := r.link; {
	case !l.dialogs:
		r.listWithoutDialogs()
	case l.listed && l.pageToken == "" && !l.changed || !r.hasWholeInbox():
	case r.account.Token == "" && !l.inboxAsked:
		r.greet()
	case l.listed && l.pageToken == "" && r.now.Before(l.syncAt):
		r.wakeAt(l.syncAt)
	default:
		r.syncDialogs(maxAnswerBytes)
	}
}

func syncFrame(request *pb.SyncDialogsRequest) *pb.DeviceFrame {
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_SyncDialogs{SyncDialogs: request}}
}

func (r *Replica) syncDialogs(maxBytes uint32) {
	l := r.link
	request := &pb.SyncDialogsRequest{
		User: r.config.User, SyncToken: l.pageToken, WithPreviews: true, MaxBytes: maxBytes,
	}
	first := !l.listed || l.pageToken == ""
	if first {
		r.beginList()
		request.SyncToken = r.account.Token
		l.changed = false
		l.syncAt = r.now.Add(syncGap)
	}
	r.ask(counting, syncFrame(request), func(f *pb.GatewayFrame) {
		switch p := f.GetProblem(); {
		case !l.dialogs:
		case f.GetSyncDialogs() != nil:
			r.takeSync(f.GetSyncDialogs(), first)
		case lacksDialogs(p) || !mayPass(p):
			r.fallBack()
		default:
			l.listed = l.listed && !first
			r.pause(p)
		}
	})
}

func (r *Replica) takeSync(page *pb.SyncDialogsResponse, first bool) {
	l := r.link
	l.modern, l.resumes = true, false
	r.takeHistory(page.GetHistory())
	if page.GetFromStart() && r.account.Token != "" {
		r.setToken("")
		r.endRefusals() // the grants may be the reason
	}
	switch {
	case !l.listed:
	case page.GetFromStart() && !first:
		r.relist()
	case !l.inboxAsked && r.isAheadOfInbox(page):
		l.greeted, l.listed = false, false
	default:
		l.greeted = true
		r.takeChanges(page)
	}
}

// isAheadOfInbox reports whether an answer has what the inbox must tell first. Otherwise the messages after a join
// would not arrive, nor those before a removal.
func (r *Replica) isAheadOfInbox(page *pb.SyncDialogsResponse) bool {
	var behind uint64
	for _, d := range page.GetDialogs() {
		t := r.timelines[d.GetTimeline()]
		if t == nil || t.Left || t.Role != roleOf(d.GetRole()) {
			return true
		}
		behind += d.GetLastSeqId() - min(d.GetLastSeqId(), t.Complete)
	}
	stays := func(id string) bool { return r.timelines[id] != nil && !r.timelines[id].Left }
	return page.GetFromStart() || page.GetHasMore() || slices.ContainsFunc(page.GetRemoved(), stays) ||
		!r.link.live && r.isMany(behind)
}

// takeChanges stores only the token of the last page: what a whole list lacks is known only then.
func (r *Replica) takeChanges(page *pb.SyncDialogsResponse) {
	l := r.link
	if page.GetFromStart() {
		r.account.Forgotten = nil
		r.storeAccount()
	}
	for _, id := range page.GetRemoved() {
		r.setForgotten(id, false)
		if t := r.change(id); t != nil {
			t.Dialog = Dialog{}
			r.takeUnlisted(t, true)
		}
	}
	for _, d := range page.GetDialogs() {
		r.takeDialog(d)
	}
	if page.GetHasMore() {
		l.pageToken = page.GetSyncToken()
	} else if l.listed {
		r.endSync(page.GetSyncToken())
	}
}

func (r *Replica) takeDialog(d *pb.Dialog) {
	id, preview := d.GetTimeline(), d.GetPreview()
	r.takeListed(&pb.Cursor{
		Timeline: id, FirstSeqId: d.GetFirstSeqId(), LastSeqId: d.GetLastSeqId(), ReadSeqId: d.GetReadSeqId(),
		FloorSeqId: d.GetFloorSeqId(), Unread: new(d.GetUnread()), LastServerTime: d.GetActiveAt(),
		UnreadMentions: d.GetUnreadMentions(), NextMentionSeqId: d.GetNextMentionSeqId(),
		Preview: &pb.Preview{Newest: preview.GetNewest(), Attributes: preview.GetAttributes(), Role: d.GetRole()},
	})
	t := r.change(id)
	r.setForgotten(id, t == nil)
	if t == nil {
		return
	}
	t.Dialog = Dialog{
		Exists: true, Muted: d.GetMuted(), MutedUntilMillis: millisOf(d.GetMutedUntil()), Pinned: d.GetPinned(),
		MarkedUnread: d.GetMarkedUnread(), Attributes: d.GetAttributes(), HiddenBefore: d.GetHiddenBeforeSeqId(),
		Timed: d.GetMutedUntil() != nil,
	}
	if !t.Hiding && t.Doubt != Restored {
		t.HiddenAt = t.Dialog.HiddenBefore
	}
	if d.GetLastSeqId() >= t.Complete {
		t.ActivityMillis = millisOf(d.GetActiveAt())
	}
	if t.frozen() {
		t.Stale, t.unseen = true, true
	}
}

// endSync draws the conclusions about the timelines that no page has shown.
func (r *Replica) endSync(token string) {
	l, whole := r.link, r.account.Token == ""
	for _, id := range slices.Sorted(maps.Keys(l.unlisted)) {
		switch t := r.timelines[id]; {
		case t == nil:
		case r.isSynced(t) && t.Left && !t.overtaken: // it has got a new dialog since the removal
			r.readmit(r.change(id))
		case r.isSynced(t), id == r.settings() && t.Priority > Background && !t.Stale && !l.inboxAsked:
			t.probed = true
		case whole || !l.synced:
			r.change(id).Dialog = Dialog{}
			// A connected device hears of a removal. What leaves the list otherwise has lost its grant.
			r.takeUnlisted(t, !l.synced)
		}
		if !l.listed {
			return
		}
	}
	if l.inboxAsked {
		r.account.InboxMillis = r.now.UnixMilli()
		r.storeAccount()
	}
	l.pageToken, l.synced, l.inboxAsked = "", true, false
	r.endList()
	r.setToken(token)
}

func (r *Replica) takeDialogsChanged(news *pb.DialogsChanged) {
	r.resync()
	if !r.link.retryAt.IsZero() {
		r.link.retryAt = r.now
	}
	if news.GetAccess() {
		r.link.grants++
		r.endRefusals()
	}
}

// endRefusals has the device try again all that the cluster has refused.
func (r *Replica) endRefusals() {
	for id, t := range r.timelines {
		if t.refusals != (refusals{}) || t.Audience.TooMany { // a refused list of participants counts as too long
			r.change(id).refusals = refusals{}
			t.Audience.TooMany = false
		}
	}
}
