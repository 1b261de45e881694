package device

import (
	"slices"

	pb "tidemark/rpc/tidemarkv1"
)

// takeCursor takes what the cluster says of the user in a timeline. had was its Announced when the device asked.
func (r *Replica) takeCursor(t *timeline, c *pb.Cursor, had uint64) {
	last, floor := c.GetLastSeqId(), max(c.GetFirstSeqId(), c.GetFloorSeqId())
	if t.Left {
		return
	}
	if t.probed = true; last < had {
		t.Doubt = max(t.Doubt, Suspected)
	}
	if r.account.Missed && t.hasContent() && !r.isFeed(t.ID) {
		t.mayMissRecalls(last)
	}
	if t.JoinedMillis != 0 && r.hasWholeInbox() {
		r.placeJoined(t, t.joinedAfter(c))
	}
	if t.frozen() {
		return
	}
	if r.isFeed(t.ID) {
		if r.raiseFloor(t, c.GetFirstSeqId()); r.isFarBehind(t, last) || r.link.dialogs && r.link.live {
			t.Announced = max(t.Announced, last)
		}
		return
	}
	t.Announced = max(t.Announced, last)
	if t.ActivityMillis == 0 || r.isFarBehind(t, last) {
		t.ActivityMillis = millisOf(c.GetLastServerTime())
	}
	if r.takePreview(t, c); t.Left {
		return
	}
	if !t.overtaken && t.ReadAcked >= t.Read && c.GetReadSeqId() < t.Read { // it was rewound, or the user has left
		t.Read = c.GetReadSeqId()
		t.ReadAcked = t.Read
	}
	if !t.overtaken && t.Role != "" && t.Cleared == 0 && floor > 0 { // a participant may get more of the history
		t.Floor = min(t.Floor, floor)
	}
	// An answer that is older than what the device knows is asked for again.
	behind := c.GetReadSeqId() < t.Read || t.Rewound || t.Cleared > 0
	t.Stale = t.overtaken || last < t.Complete || behind && !t.unackable ||
		t.unseen && r.link.dialogs && r.link.hasPreviews()
	if r.takeMarks(t, c.GetReadSeqId(), floor); t.Stale {
		return
	}
	t.setTally(tally{c.GetUnread(), c.GetUnreadMentions(), c.GetNextMentionSeqId()})
	switch stored, ok := r.countStored(t, last); {
	case ok && t.Expired >= t.Floor: // the cluster has yet to trim
		t.setTally(stored)
	case ok && stored.unread != c.GetUnread() && !t.unackable:
		t.Doubt = Suspected // an older cluster tells of a trim below what the device has by nothing but this
	}
	t.Counted = last
	t.uncounted = false
}

// beginList precedes the request for the first page of a list.
func (r *Replica) beginList() {
	l := r.link
	l.listed, l.pageToken = true, ""
	l.unlisted = map[string]uint64{}
	for id, t := range r.timelines {
		l.unlisted[id] = t.Announced
		t.overtaken = false
	}
}

func (r *Replica) takeListed(c *pb.Cursor) {
	id := c.GetTimeline()
	had, known := r.link.unlisted[id]
	delete(r.link.unlisted, id)
	t := r.change(id)
	switch {
	case t == nil && known: // it was forgotten meanwhile
		return
	case t == nil:
		t = r.create(id, c.GetLastSeqId())
	case t.Left && t.overtaken: // the answer is older than the removal
		return
	case t.Left:
		t.returned = t.returned || t.LeftAt == 0 // the device had concluded the removal, so no join may follow
		r.readmit(t)
		t.overtaken = false
	}
	t.Listed = true
	t.outdateMarks()
	r.takeCursor(t, c, had)
}

// takeUnlisted asks about a timeline that is not in the list. It may have been deleted, or the user removed. With
// mayBeRemoved, a participant who is then refused counts as removed.
func (r *Replica) takeUnlisted(t *timeline, mayBeRemoved bool) {
	if t.mayBeUnknown() || r.account.Missed && (t.Left || t.Role != "" || r.isConversation(t.ID)) {
		t.mayMissRecalls(t.Complete + 1)
	}
	if t.Left || r.isFeed(t.ID) {
		t.Listed = false
		return
	}
	t.Stale = true
	if t.Role != "" && t.overtaken { // the answer may be older than the join
		if r.link.dialogs {
			r.relist()
		}
		return
	}
	t.Listed = false
	// What was missed or lost may have told of a join too.
	unsure := r.account.Missed || t.Doubt == Restored
	// A removal before the inbox's first subscription leaves no role, and an echo would be awaited for ever.
	awaitsEcho := func(op *Operation) bool { return op.Timeline == t.ID && op.State == Sent }
	unsure = unsure || mayBeRemoved && t.refused && slices.ContainsFunc(r.outbox, awaitsEcho)
	if t.Role != "" && (mayBeRemoved || unsure) || unsure && r.isConversation(t.ID) && t.Announced > 0 {
		t.unaccounted = true
		t.unseen = true
		t.refused = false
	}
}

// endList follows the last page of a list.
func (r *Replica) endList() {
	if r.link.listed { // otherwise the list is read again
		r.leaveAgain()
		r.setMissed(false)
	}
}

func cursorsRequest(reader string, timelines []string) *pb.DeviceFrame {
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_ListCursors{ListCursors: &pb.ListCursorsRequest{
		By: &pb.ListCursorsRequest_Reader{Reader: reader}, Timelines: timelines,
	}}}
}

// cursorsFailed asks for fewer previews if they did not fit, and for none if a node does not know them.
func (r *Replica) cursorsFailed(request *pb.ListCursorsRequest, p *pb.Problem) {
	if request.GetWithPreviews() && p.GetTitle() == "INVALID_ARGUMENT" {
		r.link.previews = (len(request.GetTimelines()) + 2) / 4
	} else {
		r.pause(p)
	}
}

// askCursors asks for the counts that are stale. The first answer of a connection also tells the history.
func (r *Replica) askCursors(stale []*timeline) {
	l := r.link
	previews := l.greeted && l.hasPreviews() && stale[0].unseen
	if l.greeted && l.hasPreviews() { // the others come with the next request
		stale = slices.DeleteFunc(stale, func(t *timeline) bool { return t.unseen != previews })
	}
	if previews {
		stale = stale[:min(len(stale), l.previews)]
	}
	var ids []string
	had := map[string]uint64{}
	for _, t := range stale {
		ids = append(ids, t.ID)
		had[t.ID] = t.Announced
		t.overtaken = false
	}
	all, frame := askedOf(stale), cursorsRequest(r.config.User, ids)
	if previews {
		addPreviews(frame.GetListCursors())
	}
	r.ask(counting, frame, func(f *pb.GatewayFrame) {
		page := f.GetListCursors()
		if page == nil {
			r.cursorsFailed(frame.GetListCursors(), f.GetProblem())
			return
		}
		r.takeHistory(page.GetHistory())
		l.learnVersion(page)
		l.greeted = true
		current := map[string]bool{}
		for _, t := range all {
			current[t.ID] = t.current()
		}
		for _, c := range page.GetCursors() {
			if id := c.GetTimeline(); current[id] {
				r.takeCursor(r.change(id), c, had[id])
			}
		}
		for _, failed := range page.GetFailed() {
			if id := failed.GetTimeline(); current[id] {
				r.takeNoCursor(r.change(id), had[id])
			}
		}
	})
}

// takeNoCursor takes the answer that a timeline does not exist, or that the user may not read it.
func (r *Replica) takeNoCursor(t *timeline, had uint64) {
	t.probed = true
	r.placeJoined(t, 0)
	if had > 0 || t.unaccounted {
		t.Doubt = max(t.Doubt, Suspected)
	} else {
		t.Stale = false
	}
}
