package notify

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"tidemark"
	"tidemark/messenger/hooks/hook"
)

const (
	// maxUserNotices keeps the query about one user within tidemark.MaxUnreadTimelines.
	maxUserNotices = 1000
	// maxShown bounds the messages of one notice. An older one is withdrawn by a trim, or with later ones.
	maxShown = 32
	// evictionSample is among how many users the one with the oldest event is forgotten.
	evictionSample = 16
	// unknownBadge is above every true badge.
	unknownBadge = math.MaxUint64
)

// place is a line of a conversation in an inbox. For a message that was appended to an inbox itself, the inbox is the
// conversation.
type place struct {
	inbox, timeline tidemark.TimelineID
	line
}

func mainLine(inbox, timeline tidemark.TimelineID) place {
	return place{inbox: inbox, timeline: timeline}
}

// on returns another line of the same conversation.
func (p place) on(l line) place { return place{p.inbox, p.timeline, l} }

func (p place) compare(q place) int {
	return cmp.Or(cmp.Compare(p.timeline, q.timeline), cmp.Compare(p.inbox, q.inbox))
}

// event returns what undelivered events and withdrawals have in common.
func (p place) event(kind string, seq tidemark.SeqID, in *tidemark.Progress) hook.Event {
	user, device := ownerOf(p.inbox)
	e := hook.Event{
		Type: kind, Timeline: p.timeline, SeqID: seq, User: user, Device: device, Inbox: p.inbox,
		Thread: p.thread, Reacted: p.reacted,
	}
	setProgress(&e, in)
	return e
}

// ownerOf returns the user of inbox/USER or inbox/USER/DEVICE. The user is empty for any other timeline.
func ownerOf(inbox tidemark.TimelineID) (user, device string) {
	name, isInbox := strings.CutPrefix(string(inbox), tidemark.InboxPrefix)
	if isInbox {
		user, device, _ = strings.Cut(name, "/")
	}
	return user, device
}

// isUser rules out the names that the cluster refuses. One would make a whole batch fail for ever.
func isUser(name string) bool {
	return name != "" && !strings.Contains(name, "/") && tidemark.ReaderID(name).Validate("user") == nil
}

// shown is a message that an undelivered event has shown.
type shown struct {
	seq, inboxSeq tidemark.SeqID
	reaction      reactionID
	// mention says that it was shown as one, and ofAll that this was not by name.
	mention, ofAll bool
	// These are not in the journal, because the stream's position stays before a revision until its event.
	recalled, expired, editedAway, editedToAll, stale bool
	// noReply saves asking for a verdict. The journal lacks it too.
	noReply bool
}

// passes reports whether a level allows the notification.
func (m shown) passes(level tidemark.NotificationLevel) bool {
	switch {
	case !m.mention:
		return noMention.passes(level)
	case m.ofAll:
		return mentionOfAll.passes(level)
	}
	return mentionByName.passes(level)
}

// notice is what the endpoint has heard of a place.
type notice struct {
	place
	// shown has the messages that the endpoint may have, in order.
	shown []shown
	// covered is the message of the last event that the endpoint has answered. Those up to it need no event.
	covered tidemark.SeqID
	// guest says that the user never took part in the conversation: the append has named its inbox.
	guest bool
	// displaced has expired messages that shown may once have had. It is not in the journal, as shown.recalled is not.
	displaced []recall
}

// show adds a message, and reports whether it is new.
func (n *notice) show(m shown) bool {
	at, found := slices.BinarySearchFunc(n.shown, m, func(a, b shown) int { return cmp.Compare(a.seq, b.seq) })
	if found {
		isNew := n.shown[at].inboxSeq != m.inboxSeq // a restore has given the SeqID to another message
		n.shown[at].inboxSeq = m.inboxSeq
		n.shown[at].mention = m.mention || n.shown[at].mention && !isNew
		n.shown[at].ofAll = m.ofAll
		return isNew
	}
	n.shown = slices.Insert(n.shown, at, m)
	n.shown = slices.Delete(n.shown, 0, max(0, len(n.shown)-maxShown))
	return true
}

// certainty says whether the endpoint has the badge of an account. The journal stores these numbers.
type certainty uint8

const (
	// answered: it has the badge.
	answered certainty = iota
	// sending: it has the badge, or none of the events that carry it.
	sending
	// doubted: it may have any badge, and may drop an undelivered event as a repeat.
	doubted
)

// totals are the numbers that each event of a user carries. What holds for the badge holds for all of them.
type totals struct{ badge, mentions, mutedMentions uint64 }

func totalsOf(state *tidemark.UserUnread) totals {
	return totals{state.Totals.Badge, state.Totals.Mentions, state.Totals.MutedMentions}
}

// account is what the endpoint has heard of a user.
type account struct {
	user      string
	certainty certainty
	// totals are those of the last event. noticeBadge leaves badge events out, which older endpoints ignore.
	totals
	noticeBadge uint64
	// stamp sets the ids of the last events apart from those of earlier ones that said the same. It is a SeqID of the
	// journal, or 0 if the next events need a new one.
	stamp tidemark.SeqID
	// notices has the oldest first.
	notices []*notice
}

// find returns the notice of a place, or nil. The account may be nil.
func (a *account) find(p place) *notice {
	if a != nil {
		for _, n := range a.notices {
			if n.place == p {
				return n
			}
		}
	}
	return nil
}

func (a *account) doubt() {
	a.certainty = doubted
	a.noticeBadge = unknownBadge
	a.stamp = 0
}

// ledger has an account for each user who was ever notified, up to a limit.
type ledger struct {
	header
	share    share
	metrics  *hook.Metrics
	accounts map[string]*account
	// holders finds the notices of a timeline.
	holders map[tidemark.TimelineID]map[*notice]*account
	// notices counts them all. limit bounds the accounts and notices together.
	notices, limit int
	// unsaved has the accounts and places that the journal lacks. The zero place stands for the account alone.
	unsaved map[rowKey]struct{}
}

type rowKey struct {
	account *account
	place   place
}

func newLedger(s *Notifier, own share) *ledger {
	return &ledger{
		share: own, limit: max(1, s.Options.MaxNotices/max(1, s.Options.Workers)),
		metrics: s.Metrics, accounts: map[string]*account{},
		holders: map[tidemark.TimelineID]map[*notice]*account{}, unsaved: map[rowKey]struct{}{},
	}
}

func (l *ledger) size() int { return len(l.accounts) + l.notices }

// follows reports whether the endpoint may have a badge of the user.
func (l *ledger) follows(user string) bool {
	return l.accounts[user] != nil || l.partial && l.owns(user)
}

// owns reports whether a reader is a user of this ledger's share, and no device.
func (l *ledger) owns(reader string) bool {
	return isUser(reader) && tidemark.UserOf(reader) == reader && l.share.has(reader)
}

// showsRevised reports whether a revision of a message, once it is marked, may change a notification.
func (l *ledger) showsRevised(m ref) bool {
	changes := func(s shown) bool { return s.recalled || s.seq == m.seq && (s.stale || s.mention) }
	for n := range l.holders[m.timeline] {
		if len(n.displaced) > 0 || slices.ContainsFunc(n.shown, changes) {
			return true
		}
	}
	return false
}

// account returns that of a user, which it adds if necessary.
func (l *ledger) account(user string) *account {
	a := l.accounts[user]
	if a == nil {
		// A name from the feed may share its memory with a whole page.
		a = &account{user: strings.Clone(user), noticeBadge: unknownBadge}
		l.accounts[a.user] = a
	}
	return a
}

// notice returns that of a place, which it adds if necessary.
func (l *ledger) notice(a *account, p place) *notice {
	if n := a.find(p); n != nil {
		return n
	}
	if len(a.notices) == maxUserNotices {
		l.metrics.Forgotten.Inc()
		l.remove(a, a.notices[0])
	}
	n := &notice{place: place{
		tidemark.TimelineID(strings.Clone(string(p.inbox))), tidemark.TimelineID(strings.Clone(string(p.timeline))),
		p.line,
	}}
	a.notices = append(a.notices, n)
	if l.holders[n.timeline] == nil {
		l.holders[n.timeline] = map[*notice]*account{}
	}
	l.holders[n.timeline][n] = a
	l.notices++
	return n
}

func (l *ledger) remove(a *account, n *notice) {
	a.notices = slices.DeleteFunc(a.notices, func(other *notice) bool { return other == n })
	delete(l.holders[n.timeline], n)
	if len(l.holders[n.timeline]) == 0 {
		delete(l.holders, n.timeline)
	}
	l.notices--
}

func (l *ledger) touch(a *account, p place) { l.unsaved[rowKey{a, p}] = struct{}{} }

// intend notes events of one user before they are sent, because the endpoint may act on a request whose answer is lost.
// A retry with the same badge changes nothing.
func (l *ledger) intend(a *account, now totals, stamp tidemark.SeqID, first place) {
	switch {
	case a.certainty == answered:
		a.certainty = sending
	case a.totals != now:
		a.doubt()
	case a.stamp != 0:
		return
	}
	a.totals = now
	a.stamp = stamp
	l.touch(a, first)
}

// answer notes that the endpoint has answered an event. isLast says that no other one of its user follows.
func (l *ledger) answer(e *hook.Event, isLast bool) {
	a, p := l.account(e.User), placeOf(e)
	switch n := a.find(p); {
	case n == nil:
	case e.Type == hook.TypeCorrected:
		for i := range n.shown {
			n.shown[i].stale = n.shown[i].stale && n.shown[i].seq != e.SeqID
		}
	case e.Alerts():
		n.covered = e.SeqID
		// The event before may have withdrawn what a failed attempt had shown of this message.
		n.show(shownBy(e))
	default:
		n.shown = slices.DeleteFunc(n.shown, withdrawnBy(e))
		n.displaced = slices.DeleteFunc(n.displaced, func(m recall) bool { return m.seq == e.SeqID })
	}
	if e.Type != hook.TypeBadge && a.isToldBy(e) {
		a.noticeBadge = a.badge
	}
	if isLast {
		a.certainty = answered
	}
	l.touch(a, p)
}

// isToldBy reports whether the event is certain to bring its badge to all devices of the user.
func (a *account) isToldBy(e *hook.Event) bool {
	if e.Type == hook.TypeCorrected && !e.Newest { // an endpoint that shows only the newest message skips it
		return false
	}
	return e.Device == "" && (!e.Alerts() || a.certainty != doubted)
}

// adopt adds what another server, or this one before a restore, has shown to a user. The notice may be nil.
func (l *ledger) adopt(user string, theirs *notice) {
	a := l.account(user)
	a.doubt()
	l.touch(a, place{})
	if theirs == nil || len(theirs.shown) == 0 {
		return
	}
	n := l.notice(a, theirs.place)
	n.guest = theirs.guest
	for _, m := range theirs.shown {
		n.show(shown{seq: m.seq, inboxSeq: m.inboxSeq, reaction: m.reaction, mention: m.mention, ofAll: m.ofAll})
	}
	l.touch(a, n.place)
}

// shrink forgets users until the ledger is within its limit, and returns how many notices they had.
func (l *ledger) shrink() (forgotten int) {
	for l.size() > l.limit {
		var oldest *account
		sampled := 0
		for _, a := range l.accounts {
			if oldest == nil || a.stamp < oldest.stamp {
				oldest = a
			}
			if sampled++; sampled == evictionSample {
				break
			}
		}
		forgotten += len(oldest.notices)
		for len(oldest.notices) > 0 {
			l.remove(oldest, oldest.notices[0])
		}
		delete(l.accounts, oldest.user)
		l.partial = true
	}
	return forgotten
}
