package dialogs

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	"tidemark/device/internal/threads"
	pb "tidemark/rpc/tidemarkv1"
)

// takeCursor takes what the cluster says of the user in a timeline. had was its Announced when the device asked.
func (ds *Dialogs) takeCursor(t *ledger.Timeline, c *pb.Cursor, had uint64) {
	last, floor := c.GetLastSeqId(), max(c.GetFirstSeqId(), c.GetFloorSeqId())
	if t.Left {
		return
	}
	if t.Probed = true; last < had {
		t.Doubt = max(t.Doubt, record.Suspected)
	}
	if ds.ledger.Account.Missed && t.HasContent() && !ds.ledger.IsFeed(t.ID) {
		t.MayMissRecalls(last)
	}
	if t.JoinedMillis != 0 && ds.link.HasWholeInbox() {
		ds.stream.PlaceJoined(t, joinedAfter(t, c))
	}
	if t.FromNow && len(ds.ledger.WithContent()) == 0 {
		t.BeforeContent = last
	}
	if t.Frozen() {
		// No sync repeats these marks, and the messages that follow the verify may come before the next count.
		if t.Doubt == record.Suspected && last >= had && t.JoinedMillis == 0 && !ds.ledger.IsFeed(t.ID) {
			t.Stale, t.NextFloor = true, floor
			ds.takeMarks(t, c)
		}
		return
	}
	if ds.ledger.IsFeed(t.ID) {
		ds.stream.RaiseFloor(t, c.GetFirstSeqId())
		if ds.stream.IsFarBehind(t, last) || ds.link.Live {
			t.Announced = max(t.Announced, last)
		}
		return
	}
	t.Announced = max(t.Announced, last)
	if t.ActivityMillis == 0 || ds.stream.IsFarBehind(t, last) && !ds.link.CatchesUp() {
		t.ActivityMillis = record.MillisOf(c.GetLastServerTime())
	}
	if ds.takePreview(t, c); t.Left {
		return
	}
	if !t.Overtaken && t.ReadAcked >= t.Read && c.GetReadSeqId() < t.Read { // it was rewound, or the user has left
		t.Read = c.GetReadSeqId()
		t.ReadAcked, t.MovedBack = t.Read, true
	}
	if !t.Overtaken && t.Role != "" && t.Cleared == 0 && floor > 0 { // a participant may get more of the history
		t.Floor = min(t.Floor, floor)
	}
	// An answer that is older than what the device knows is asked for again.
	behind := c.GetReadSeqId() < t.Read || t.Rewound || t.Cleared > 0
	t.Stale = t.Overtaken || last < t.Complete || behind && !t.Unackable ||
		t.Unseen && ds.link.Previews > 0
	ds.takeMarks(t, c)
}

// takeMarks takes the marks of a cursor, and then its counts. Those of a Stale timeline are an estimate.
func (ds *Dialogs) takeMarks(t *ledger.Timeline, c *pb.Cursor) {
	floor := max(c.GetFirstSeqId(), c.GetFloorSeqId())
	raised := floor
	if t.Frozen() {
		raised = 0
	}
	if ds.marks.Take(t, c.GetReadSeqId(), raised); t.Stale {
		ds.ledger.Estimate(t, mainLineOf(t, c), max(c.GetReadSeqId()+1, floor), c.GetLastSeqId())
		return
	}
	ds.takeCounts(t, c)
}

// mainLineOf returns the counts of a cursor without the replies in collapsed threads. A cursor does not say how many
// those are. If that has changed since the last sync, another one follows.
func mainLineOf(t *ledger.Timeline, c *pb.Cursor) record.Tally {
	return record.Tally{
		Unread:   record.Minus(c.GetUnread(), t.Threads.Unread),
		Mentions: record.Minus(c.GetUnreadMentions(), t.Threads.Mentions), NextMention: c.GetNextMentionSeqId(),
	}
}

// takeCounts takes those of a cursor that is as new as the device's state.
func (ds *Dialogs) takeCounts(t *ledger.Timeline, c *pb.Cursor) {
	t.SetTally(mainLineOf(t, c))
	if t.CollapsedThreads {
		t.Threads.NextMention = c.GetNextMentionSeqId()
	}
	last := c.GetLastSeqId()
	switch stored, ok := ds.ledger.CountStored(t, last); {
	case stored.Unsure && stored.Unread >= c.GetUnread():
	case ok && (t.CollapsedThreads || t.Expired >= t.Floor || len(t.Blanks) > 0):
		t.SetTally(stored.Tally) // the cluster may have yet to trim or to redact
	case ok && stored.Unread != c.GetUnread() && !t.Unackable:
		t.Doubt = record.Suspected // the store has other entries than the cluster
	}
	t.Counted = last
	t.Uncounted = false
}

// beginList precedes the request for the first page of a list.
func (ds *Dialogs) beginList() {
	l := ds.link
	l.Listed, ds.pageToken = true, ""
	l.Ahead = map[string]*pb.Dialog{}
	ds.roll.begin(ds.ledger)
}

func (ds *Dialogs) takeListed(c *pb.Cursor, replies *pb.DialogThreads) {
	id := c.GetTimeline()
	had, known := ds.roll.show(id)
	t := ds.ledger.Change(id)
	switch {
	case t == nil && known: // it was forgotten meanwhile
		return
	case t == nil:
		t = ds.ledger.Create(id, c.GetLastSeqId())
	case t.Left && t.Overtaken: // the answer is older than the removal
		return
	case t.Left:
		t.Returned = t.Returned || t.LeftAt == 0 // the device had concluded the removal, so no join may follow
		ds.stream.Readmit(t)
		t.Overtaken = false
	}
	if ds.ledger.Account.Missed { // the user may have been removed, and let in again
		t.Refusals = ledger.Refusals{}
	}
	t.Listed = true
	threads.Take(t, replies)
	t.OutdateMarks()
	ds.takeCursor(t, c, had)
}

// takeUnlisted asks about a timeline that is not in the list. It may have been deleted, or the user removed. With
// mayBeRemoved, a participant who is then refused counts as removed.
func (ds *Dialogs) takeUnlisted(t *ledger.Timeline, mayBeRemoved bool) {
	if mayBeUnknown(t) || ds.ledger.Account.Missed && (t.Left || t.Role != "" || ds.ledger.IsConversation(t.ID)) {
		t.MayMissRecalls(t.Complete + 1)
	}
	if t.Left || ds.ledger.IsFeed(t.ID) {
		t.Listed = false
		return
	}
	t.Stale = true
	if t.Role != "" && t.Overtaken { // the answer may be older than the join
		ds.link.Relist()
		return
	}
	t.Listed = false
	t.Threads = record.CountedThreads{Read: t.Threads.Read}
	if t.Role == "" { // only a dialog tells of threads, and nothing tells this user of a deletion
		t.Uncollapse()
	}
	// What was missed or lost may have told of a join too.
	unsure := ds.ledger.Account.Missed || t.Doubt == record.Restored
	// A removal before the inbox's first subscription leaves no role, and an echo would be awaited for ever.
	unsure = unsure || mayBeRemoved && t.Refused && ds.outbox.AwaitsEcho(t)
	unsure = unsure || mayBeRemoved && t.Doubt != record.NoDoubt // the last connection may have ended before the verify
	if t.Role != "" && (mayBeRemoved || unsure) || unsure && ds.ledger.IsConversation(t.ID) && t.Announced > 0 {
		t.Unaccounted = true
		t.Unseen = true
		t.Refused = false
	}
}

// endList follows the last page of a list.
func (ds *Dialogs) endList() {
	if ds.link.Listed { // otherwise the list is read again
		ds.outbox.LeaveAgain()
		ds.link.SetMissed(false)
		if !ds.ledger.Account.Listed {
			ds.ledger.Account.Listed = true
			ds.ledger.StoreAccount()
		}
	}
}

// cursorsFailed asks for fewer previews if they did not fit.
func (ds *Dialogs) cursorsFailed(request *pb.ListCursorsRequest, p *pb.Problem) {
	if request.GetWithPreviews() && p.GetTitle() == "INVALID_ARGUMENT" {
		ds.link.Previews = (len(request.GetTimelines()) + 2) / 4
	} else {
		ds.link.Pause(p)
	}
}

// AskCursors asks for the counts that are stale. The first answer of a connection also tells the history.
func (ds *Dialogs) AskCursors(stale []*ledger.Timeline) {
	l := ds.link
	previews := l.Greeted && l.Previews > 0 && stale[0].Unseen
	if l.Greeted && l.Previews > 0 { // the others come with the next request
		stale = slices.DeleteFunc(stale, func(t *ledger.Timeline) bool { return t.Unseen != previews })
	}
	if previews {
		stale = stale[:min(len(stale), l.Previews)]
	}
	var ids []string
	had := map[string]uint64{}
	for _, t := range stale {
		ids = append(ids, t.ID)
		had[t.ID] = t.Announced
		t.Overtaken = false
	}
	request := &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Reader{Reader: ds.ledger.Config.User}, Timelines: ids}
	if previews {
		request.WithPreviews, request.MaxBytes = true, link.MaxAnswerBytes
	}
	all, frame := ledger.AskedOf(stale), &pb.DeviceFrame{Request: &pb.DeviceFrame_ListCursors{ListCursors: request}}
	ds.link.Ask(link.Counting, frame, func(f *pb.GatewayFrame) {
		page := f.GetListCursors()
		if page == nil {
			ds.cursorsFailed(request, f.GetProblem())
			return
		}
		ds.stream.TakeHistory(page.GetHistory())
		l.Greeted = true
		current := map[string]bool{}
		for _, t := range all {
			current[t.ID] = t.Current()
		}
		for _, c := range page.GetCursors() {
			if id := c.GetTimeline(); current[id] {
				ds.takeCursor(ds.ledger.Change(id), c, had[id])
			}
		}
		for _, failed := range page.GetFailed() {
			if id := failed.GetTimeline(); current[id] {
				ds.takeNoCursor(ds.ledger.Change(id), had[id])
			}
		}
	})
}

// takeNoCursor takes the answer that a timeline does not exist, or that the user may not read it.
func (ds *Dialogs) takeNoCursor(t *ledger.Timeline, had uint64) {
	t.Probed = true
	ds.stream.PlaceJoined(t, 0)
	if had > 0 || t.Unaccounted {
		t.Doubt = max(t.Doubt, record.Suspected)
	} else {
		t.Stale = false
	}
}

// takePreview takes that of a cursor, unless the device knows of something later.
func (ds *Dialogs) takePreview(t *ledger.Timeline, c *pb.Cursor) {
	p := c.GetPreview()
	if p == nil {
		return
	}
	t.Attributes = p.GetAttributes()
	t.TimerSeconds = new(uint32(tidemark.TimerOf(t.Attributes).Seconds()))
	t.Unseen = t.Overtaken || c.GetLastSeqId() < t.Complete || ds.stream.IsRecalled(t, p.GetNewest())
	if t.Unseen {
		return
	}
	t.Previewed = c.GetLastSeqId()
	t.ActivityMillis = max(t.ActivityMillis, record.MillisOf(p.GetNewest().GetServerTime()))
	if newest := record.WithoutGap(p.GetNewest()); !proto.Equal(t.Newest, newest) {
		t.Newest = newest
	}
	if ds.link.HasState { // otherwise the inbox tells
		ds.stream.TakeRole(t, c)
	}
}

// joinedAfter returns a SeqId that is not after the join, and near it.
func joinedAfter(t *ledger.Timeline, c *pb.Cursor) uint64 {
	if record.MillisOf(c.GetLastServerTime()) < t.JoinedMillis {
		return c.GetLastSeqId()
	}
	return c.GetLastSeqId() - min(c.GetLastSeqId(), maxJoinRace)
}

// maxJoinRace bounds the older messages that arrive in a conversation where somebody has written since the join, and
// whose inbox entries have not told where that was.
const maxJoinRace = 100

// mayBeUnknown reports whether a restored cluster may not know that the user has read a conversation which it has
// left. No recall would then reach the device.
func mayBeUnknown(t *ledger.Timeline) bool {
	return t.Left && t.Doubt == record.Restored && t.LeftAt == 0
}
