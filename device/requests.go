package device

import (
	"cmp"
	"maps"
	"slices"
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

const (
	// A hole is pulled when nothing was parked for a quiet time, or when it has reached an age. Packets that are
	// merely out of order keep coming, and close it.
	quietOnScreen, ageOnScreen     = 100 * time.Millisecond, time.Second
	quietBackground, ageBackground = 500 * time.Millisecond, 5 * time.Second
	// ackDelay lets the acknowledgements of what was stored come together.
	ackDelay = 200 * time.Millisecond
	// defaultPause follows a failure that names no time.
	defaultPause = time.Second

	// These bound the items of one request.
	maxCursors, maxAcks, maxSubscribes, maxPulled, maxIntervals = 400, 256, 256, 256, 64
	pullMessages                                                = 1000
	// maxAnswerBytes is the bound of a gateway.
	maxAnswerBytes = 256 << 10
)

// One request of each kind is under way at a time. Lists and counts are one kind, so that an answer is older only
// than what overtaken knows of.
const (
	subscribing   = "subscribe"
	unsubscribing = "unsubscribe"
	counting      = "count"
	verifying     = "verify"
	pulling       = "pull"
	ackingStored  = "ack stored"
	ackingRead    = "ack read"

	listingAudience = "audience"
)

// link is the state of one connection.
type link struct {
	lastID  uint64
	waiting map[uint64]func(*pb.GatewayFrame)
	busy    map[string]bool
	// greeted says that the history is known, and live that the inbox has caught up. Nothing else is asked
	// before the first, and nothing is listed before the second.
	greeted, live bool
	listing
	// grants counts the changes of the user's grants.
	grants int
	// modern says that the cluster and the gateway know previews and participants. previews bounds those of a count.
	modern   bool
	previews int
	// knowsTags is that of the welcome. If the cluster does not know them yet, it is asked again at tagsAt.
	knowsTags bool
	tagsAt    time.Time
	// knowsWithheld is that of the welcome. acceptsWithheld is set by the first failure that needs it.
	knowsWithheld, acceptsWithheld bool
	// unfollowed are subscriptions that the device has given up, and the gateway may still have.
	unfollowed []string
	// pausedUntil is when requests go on after a failure. ackAt is when stored messages are acknowledged, or zero.
	pausedUntil, ackAt time.Time
	// outboxPausedUntil is pausedUntil after a failure that concerns only the outbox.
	outboxPausedUntil time.Time
}

// ask sends a request. kind may be empty.
func (r *Replica) ask(kind string, request *pb.DeviceFrame, answered func(*pb.GatewayFrame)) {
	l, grants := r.link, r.link.grants
	l.lastID++
	request.Id, l.busy[kind] = l.lastID, true
	request.AcceptWithheld = l.acceptsWithheld && (request.GetSync() != nil || request.GetRead() != nil)
	l.waiting[l.lastID] = func(f *pb.GatewayFrame) {
		l.busy[kind] = false
		answered(f)
		if l.grants != grants { // a refusal may be older than the change
			r.endRefusals()
		}
	}
	r.out.Frames = append(r.out.Frames, request)
}

func (r *Replica) pause(p *pb.Problem) {
	if r.link.acceptWithheld(p) {
		return
	}
	if until := r.now.Add(pauseOf(p)); until.After(r.link.pausedUntil) {
		r.link.pausedUntil = until
	}
}

// pauseOutbox is pause for the failure of an operation. A device that may not write for now can still read.
func (r *Replica) pauseOutbox(p *pb.Problem) {
	until := r.now.Add(pauseOf(p))
	switch title := p.GetTitle(); {
	case title != "RATE_LIMITED" && title != "CHECK_UNAVAILABLE":
		r.pause(p)
	case until.After(r.link.outboxPausedUntil):
		r.link.outboxPausedUntil = until
	}
}

func pauseOf(p *pb.Problem) time.Duration {
	return cmp.Or(time.Duration(p.GetRetryAfterMillis())*time.Millisecond, defaultPause)
}

// mayPass reports whether a failure may go away by itself.
func mayPass(p *pb.Problem) bool {
	return p == nil || p.RetryAfterMillis != nil || p.GetStatus() >= 500 || p.GetStatus() == 401
}

// failedFor handles the failure of a request about one timeline, and reports whether it would only fail again.
func (r *Replica) failedFor(t *timeline, p *pb.Problem) (final bool) {
	switch {
	case p.GetTitle() == "DIVERGED":
		t.Doubt = max(t.Doubt, Suspected)
	case p.GetTitle() == "HISTORY_CHANGED":
		r.link.greeted = false
		r.pause(p)
	case mayPass(p):
		r.pause(p)
	default:
		r.emit(Event{Kind: Refused, Timeline: t.ID, Reason: p.GetTitle()})
		return true
	}
	return false
}

// needs are the timelines that need each kind of request, by priority and then by id.
type needs struct {
	subscribe, unsubscribe, verify, count, pull, ackStored, ackRead, hide, update, askHidden, audience []*timeline

	views, markTags []*timeline
}

func byPriority(a, b *timeline) int {
	return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.ID, b.ID))
}

func (r *Replica) findNeeds() (n needs) {
	for _, t := range slices.SortedFunc(maps.Values(r.pending), byPriority) {
		needed := false
		add := func(to *[]*timeline, needs bool) {
			if needs && !t.refused && !t.Left {
				*to, needed = append(*to, t), true
			}
		}
		r.pullPages(t)
		sure, probe := t.Doubt == NoDoubt, r.mustProbe(t)
		add(&n.verify, !sure)
		add(&n.subscribe, sure && t.Priority > Background && !t.subscribed && !t.unfollowable && !probe)
		add(&n.unsubscribe, t.Priority == Background && t.subscribed)
		// The rest of the inbox may tell where the stream of a joined conversation begins.
		count := sure && (probe || t.Stale && !t.hasUnsentMarks() || t.JoinedMillis != 0)
		needed = needed || count
		add(&n.count, count && (t.JoinedMillis == 0 || r.hasWholeInbox()))
		add(&n.pull, !t.frozen() && (t.Announced > t.Complete || len(t.history()) > 0))
		// A cursor of each device in the broadcasts would be a write for each device and broadcast.
		add(&n.ackStored, !t.frozen() && !t.unackable && t.Complete > t.Delivered &&
			(t.ID != broadcast || r.config.WithoutPushes))
		add(&n.ackRead, sure && t.hasUnsentMarks())
		add(&n.hide, sure && !t.unackable && t.Hiding && t.Cleared == 0)
		needed = needed || !t.Unsent.IsZero()
		add(&n.update, sure && !t.Unsent.IsZero() && r.mayUpdate(t))
		add(&n.askHidden, !r.link.dialogs && !t.frozen() && !t.Stale && t.mayBeHidden(r.link.hasPreviews()))
		add(&n.audience, sure && r.needsAudience(t))
		add(&n.views, r.link.knowsTags && !t.frozen() && (len(t.pages) > 0 || !t.wished.none()))
		add(&n.markTags, r.link.knowsTags && sure && len(t.UnsentTags) > 0 && !t.unsettable)
		if !needed {
			delete(r.pending, t.ID)
		}
	}
	return n
}

func (r *Replica) hasWholeInbox() bool {
	inbox := r.timelines[r.inbox()]
	return r.link.live && (inbox.Announced <= inbox.Complete || inbox.refused)
}

// request sends what is due. What is on the screen comes first, and the inbox last.
func (r *Replica) request() {
	l := r.link
	if r.now.Before(l.pausedUntil) {
		r.wakeAt(l.pausedUntil)
		return
	}
	if !l.greeted || r.mayBeFlooded() {
		if !l.busy[counting] {
			r.greet()
		}
		return
	}
	n := r.findNeeds()
	due := func(kind string, timelines []*timeline) bool { return !l.busy[kind] && len(timelines) > 0 }
	if due(subscribing, n.subscribe) {
		r.subscribe(n.subscribe[:min(len(n.subscribe), maxSubscribes)])
	}
	if !l.busy[unsubscribing] {
		r.unsubscribe(n.unsubscribe)
	}
	if due(counting, n.count) {
		r.askCursors(n.count[:min(len(n.count), maxCursors)])
	}
	if due(verifying, n.verify) {
		r.verify(n.verify[max(0, slices.Index(n.verify, r.timelines[r.inbox()]))]) // see doubtByInbox
	}
	if due(pulling, n.pull) {
		r.pull(n.pull)
	}
	r.sendOutbox()
	if due(listingAudience, n.audience) {
		r.askAudience(n.audience[0])
	}
	if due(ackingRead, n.ackRead) {
		r.ack(ackingRead, n.ackRead)
	}
	if due(ackingRead, n.hide) {
		r.ack(hiding, n.hide)
	}
	if due(ackingRead, n.update) && !r.now.Before(l.outboxPausedUntil) {
		r.updateDialogs(n.update)
	}
	r.requestTags(n)
	if due(counting, n.askHidden) {
		r.askHidden(n.askHidden[:min(len(n.askHidden), maxCursors)])
	}
	if due(ackingStored, n.ackStored) && r.isAckDue() {
		r.ack(ackingStored, n.ackStored)
	}
	if l.live && !l.busy[counting] && r.mayList() {
		r.list()
	}
}

func (r *Replica) requestTags(n needs) {
	l := r.link
	if !r.hasTags() && len(n.views)+len(n.markTags) > 0 {
		r.wakeAt(l.tagsAt)
		return
	}
	if len(n.markTags) > 0 && !l.busy[ackingRead] && !r.now.Before(l.outboxPausedUntil) {
		r.sendTagMarks(n.markTags[0])
	}
	if !l.busy[selecting] {
		r.askViews(n.views)
	}
}

func (r *Replica) subscribe(timelines []*timeline) {
	request := &pb.Subscribe{}
	for _, t := range timelines {
		follow := &pb.Follow{Timeline: t.ID, Newest: t.FromNow}
		if t.subscribed = true; t.Complete > 0 && !t.FromNow { // a trim moves Complete before it is learnt
			follow.AfterSeqId = t.Complete
			follow.Digest = t.Digest
		}
		request.Timelines = append(request.Timelines, follow)
	}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_Subscribe{Subscribe: request}}
	r.ask(subscribing, frame, func(f *pb.GatewayFrame) {
		if f.GetDone() == nil {
			r.pause(f.GetProblem())
			for _, t := range timelines {
				t.subscribed = false
				r.change(t.ID)
			}
		}
	})
}

// unfollow gives up a subscription. The timeline gets a new one if it needs one.
func (r *Replica) unfollow(t *timeline) {
	if t.subscribed && r.link != nil {
		r.link.unfollowed = append(r.link.unfollowed, t.ID)
	}
	t.subscribed = false
}

// unsubscribe ends one subscription: one that was given up and not replaced, or else the first of needless.
func (r *Replica) unsubscribe(needless []*timeline) {
	l := r.link
	l.unfollowed = slices.DeleteFunc(l.unfollowed, func(id string) bool {
		return r.timelines[id] != nil && r.timelines[id].subscribed
	})
	if len(l.unfollowed) == 0 && len(needless) > 0 {
		r.unfollow(needless[0])
	}
	if len(l.unfollowed) > 0 {
		request := &pb.DeviceFrame{Request: &pb.DeviceFrame_Unsubscribe{Unsubscribe: l.unfollowed[0]}}
		l.unfollowed = l.unfollowed[1:]
		r.ask(unsubscribing, request, func(*pb.GatewayFrame) {})
	}
}

// history returns what the app has asked for, and the store lacks.
func (t *timeline) history() Intervals {
	for _, i := range t.Intervals {
		t.wanted = t.wanted.Without(i)
	}
	return t.wanted
}

// missing returns the first intervals that are neither stored nor parked.
func (t *timeline) missing() Intervals {
	missing, next := t.history(), t.Complete+1
	for _, seq := range slices.Sorted(maps.Keys(t.parked)) {
		if !t.parked[seq].derived {
			missing, next = missing.With(Interval{next, seq - 1}), seq+1
		}
	}
	missing = missing.With(Interval{next, t.Announced})
	return missing[:min(len(missing), maxIntervals)]
}

// pullAt returns when the timeline has waited long enough.
func (t *timeline) pullAt() time.Time {
	quiet, age := quietBackground, ageBackground
	if t.Priority == OnScreen {
		quiet, age = quietOnScreen, ageOnScreen
	}
	if len(t.wanted) > 0 {
		return time.Time{}
	}
	return slices.MinFunc([]time.Time{t.lastPush.Add(quiet), t.holeSince.Add(age)}, time.Time.Compare)
}

var syncPriorities = [...]pb.SyncPriority{
	Background: pb.SyncPriority_SYNC_PRIORITY_LOW, Followed: pb.SyncPriority_SYNC_PRIORITY_NORMAL,
	OnScreen: pb.SyncPriority_SYNC_PRIORITY_HIGH,
}

// pull asks for what all timelines miss, as soon as one of them has waited long enough.
func (r *Replica) pull(timelines []*timeline) {
	earliest := slices.MinFunc(timelines, func(a, b *timeline) int { return a.pullAt().Compare(b.pullAt()) }).pullAt()
	if r.now.Before(earliest) {
		r.wakeAt(earliest)
		return
	}
	timelines = timelines[:min(len(timelines), maxPulled)]
	request := &pb.SyncRequest{Reader: r.config.User, Limit: pullMessages}
	for _, t := range timelines {
		missing := t.missing()
		have := &pb.SyncPosition{
			Timeline: t.ID, Start: &pb.SyncPosition_AfterSeqId{AfterSeqId: missing[0].First - 1},
			Priority: syncPriorities[t.Priority],
		}
		for _, i := range missing {
			have.Only = append(have.Only, &pb.SeqInterval{First: i.First, Last: i.Last})
		}
		request.Have, t.revised = append(request.Have, have), nil
	}
	r.stats.Pulls++
	all := askedOf(timelines)
	r.ask(pulling, &pb.DeviceFrame{Request: &pb.DeviceFrame_Sync{Sync: request}}, func(f *pb.GatewayFrame) {
		p := f.GetProblem()
		switch at := slices.IndexFunc(all, func(t asked) bool { return t.ID == p.GetMetadata()["timeline"] }); {
		case f.GetSync() != nil:
			r.merge(all, f.GetSync())
		case at < 0:
			r.pause(p)
		case !all[at].current():
		case p.GetTitle() == "PERMISSION_DENIED" && r.concludeRemoval(r.change(all[at].ID)):
		default:
			all[at].refused = r.failedFor(r.change(all[at].ID), p)
		}
	})
}

// merge takes the answer to a pull.
func (r *Replica) merge(all []asked, answer *pb.SyncResponse) {
	r.takeHistory(answer.GetHistory())
	parts := map[string]*pb.SyncTimeline{}
	for _, part := range answer.GetTimelines() {
		parts[part.GetTimeline().GetTimeline()] = part
	}
	for _, a := range all {
		if !a.current() {
			continue
		}
		t := r.change(a.ID)
		part, floor := parts[t.ID], t.Floor
		if t.frozen() {
			continue
		}
		r.raiseFloor(t, max(part.GetTimeline().GetFirstSeqId(), part.GetCursor().GetFloorSeqId()))
		messages := part.GetMessages()
		r.fill(t, messages, part.GetPreviousDigest())
		for _, m := range messages {
			r.take(t, parkedMessage{Message: m})
		}
		// The cluster does not have what was announced.
		if len(messages) == 0 && t.Floor == floor && !part.GetHasMore() && (part != nil || !answer.GetHasMore()) {
			t.Doubt = Suspected
		}
	}
}

func (r *Replica) isAckDue() bool {
	l := r.link
	if l.ackAt.IsZero() {
		l.ackAt = r.now.Add(ackDelay)
	}
	if r.now.Before(l.ackAt) {
		r.wakeAt(l.ackAt)
		return false
	}
	l.ackAt = time.Time{}
	return true
}
