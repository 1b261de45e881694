package device

import (
	"cmp"
	"maps"
	"slices"

	"tidemark/device/internal/fetch"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/marks"
)

// needs are the timelines that need each kind of request, by priority and then by id.
type needs struct {
	subscribe, open, unsubscribe, verify, count, pull, ackStored, ackRead []*ledger.Timeline
	hide, update, audience, views, markTags, report                       []*ledger.Timeline
	follows, listThreads, clear                                           []*ledger.Timeline
}

func byPriority(a, b *ledger.Timeline) int {
	return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.ID, b.ID))
}

func (r *Replica) findNeeds() (n needs) {
	pending := slices.SortedFunc(maps.Values(r.ledger.Pending), byPriority)
	r.fetch.Allot(pending)
	r.fetch.ChooseChannels(pending)
	for _, t := range pending {
		chosen, waits := r.fetch.IsChosen(t), t.Announced > t.Complete && r.fetch.AwaitsList(t) || r.stream.Holds(t)
		holds := r.dialogs.HoldsInbox(t)
		needed := waits || holds || chosen && !t.Subscribed
		add := func(to *[]*ledger.Timeline, needs bool) {
			if needs && !t.Refused && (!t.Left || to == &n.clear) {
				*to, needed = append(*to, t), true
			}
		}
		r.views.PullPages(t)
		sure, probe := t.Doubt == NoDoubt, r.fetch.MustProbe(t)
		add(&n.verify, !sure)
		follow := sure && !probe && !holds && r.fetch.LacksSubscription(t)
		add(&n.subscribe, follow && !r.fetch.Opens(t))
		add(&n.open, follow && r.fetch.Opens(t))
		add(&n.unsubscribe, (t.Priority == Background || fetch.IsPulledOnly(t)) && t.Subscribed && !chosen)
		// The rest of the inbox may tell where the stream of a joined conversation begins.
		count := sure && (probe || t.Stale && !t.HasUnsentMarks() || t.JoinedMillis != 0)
		needed = needed || count
		add(&n.count, count && (t.JoinedMillis == 0 || r.link.HasWholeInbox()))
		add(&n.pull, !waits && !t.Frozen() && (t.Announced > t.Complete || len(t.Lacking()) > 0))
		add(&n.ackStored, r.marks.OwesStored(t))
		clears := r.marks.ClearsByUpdate(t)
		add(&n.ackRead, sure && !clears && t.HasUnsentMarks() && !r.marks.ReportsRead(t) && !r.marks.HoldsRead(t))
		add(&n.report, r.marks.OwesStored(t) || r.marks.ReportsRead(t))
		add(&n.hide, sure && !clears && !t.Unackable && t.Hiding && t.Cleared == 0)
		needed = needed || !t.Unsent.IsZero() || len(t.UnsentFollows) > 0 || r.marks.HoldsRead(t)
		add(&n.update, sure && !t.Unsent.IsZero() && r.settings.MayUpdate(t))
		add(&n.audience, sure && r.outbox.NeedsAudience(t))
		add(&n.views, !t.Frozen() && (len(t.Pages) > 0 || !t.Wished.None()))
		add(&n.markTags, sure && len(t.UnsentTags) > 0 && !t.Unsettable)
		add(&n.follows, sure && len(t.UnsentFollows) > 0 && r.threads.MaySend(t))
		add(&n.listThreads, sure && t.Threads.Partial)
		add(&n.clear, clears && !t.Unackable && (sure || t.Left))
		if !needed {
			delete(r.ledger.Pending, t.ID)
		}
	}
	return n
}

// request sends what is due. What is on the screen comes first, and the inbox last.
func (r *Replica) request() {
	l := r.link
	if !r.ledger.IsDue(l.PausedUntil) {
		return
	}
	r.copies.Ask()
	if !l.Greeted || r.dialogs.MayBeFlooded() {
		if !l.Busy[link.Counting] {
			r.dialogs.Greet()
		}
		return
	}
	if r.copies.Unsure() {
		return
	}
	r.dialogs.Prepare()
	r.stream.AskSources()
	n := r.findNeeds()
	if r.isDue(link.Subscribing, n.subscribe) {
		r.fetch.Subscribe(n.subscribe[:min(len(n.subscribe), link.MaxSubscribes)])
	}
	if r.fetch.Open(n.open, n.unsubscribe) {
		n.unsubscribe = nil
		r.requestViews(n) // next to the open, they share its read
	}
	if !l.Busy[link.Unsubscribing] {
		r.fetch.Unsubscribe(n.unsubscribe)
	}
	if r.isDue(link.Counting, n.count) {
		r.dialogs.AskCursors(n.count[:min(len(n.count), link.MaxCursors)])
	}
	if r.isDue(link.Verifying, n.verify) {
		inbox := slices.Index(n.verify, r.ledger.Timelines[r.ledger.Inbox()])
		r.repair.Verify(n.verify[max(0, inbox)]) // the others are judged by the inbox
	}
	if r.isDue(link.Pulling, n.pull) {
		r.fetch.Pull(n.pull)
	}
	r.blocks.Request()
	r.outbox.Send()
	if r.isDue(link.ListingAudience, n.audience) {
		r.outbox.AskAudience(n.audience[0])
	}
	r.requestMarks(n)
	r.requestViews(n)
	if !l.V2 && r.isDue(link.AckingStored, n.ackStored) && r.marks.IsAckDue() {
		r.marks.Ack(link.AckingStored, n.ackStored)
	}
	if l.Live && !l.Busy[link.Counting] && r.dialogs.MayList() {
		r.dialogs.List()
	}
	if r.isDue(link.Counting, n.listThreads) {
		r.threads.List(n.listThreads[0])
	}
	if l.V2 {
		r.marks.Report(n.report)
	}
}

func (r *Replica) isDue(kind string, timelines []*ledger.Timeline) bool {
	return !r.link.Busy[kind] && len(timelines) > 0
}

// maxHelloSubscribes keeps the frame of a hello small.
const maxHelloSubscribes = 32

// requestWithHello asks for the history, and for what the user waits to see.
func (r *Replica) requestWithHello() {
	r.copies.Ask()
	r.dialogs.Greet()
	if r.copies.Unsure() {
		return
	}
	// Only after a sync does the gateway hold back what is meant for another history.
	if r.ledger.Out.Frames[0].GetSyncDialogs() == nil && r.ledger.Account.History != "" {
		return
	}
	n := r.findNeeds()
	// What may be skipped waits for the answer, which tells how far behind it is.
	mayFlood := func(t *ledger.Timeline) bool { return r.stream.MaySkip(t) && !t.FromNow }
	if early := slices.DeleteFunc(n.subscribe, mayFlood); len(early) > 0 {
		r.fetch.Subscribe(early[:min(len(early), maxHelloSubscribes)])
	}
	r.fetch.Open(n.open, nil)
	r.requestViews(n)
}

// requestMarks sends the first of the user's marks and settings. They take turns.
func (r *Replica) requestMarks(n needs) {
	switch l := r.link; {
	case l.Busy[link.AckingRead]:
	case len(n.ackRead) > 0:
		r.marks.Ack(link.AckingRead, n.ackRead)
	case len(n.hide) > 0:
		r.marks.Ack(marks.Hiding, n.hide)
	case !l.MayWrite():
	case len(n.update) > 0:
		r.settings.Send(n.update)
	case len(n.markTags) > 0:
		r.marks.SendTagMarks(n.markTags[0])
	case len(n.follows) > 0:
		r.threads.Send(n.follows[0])
	case len(n.clear) > 0 && r.ledger.Account.Token != "": // the list tells first if a restore undid the removal
		r.marks.SendClear(n.clear[0])
	}
}

func (r *Replica) requestViews(n needs) {
	if !r.link.Busy[link.Selecting] {
		r.views.Ask(n.views)
	}
}
