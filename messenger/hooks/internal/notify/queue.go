package notify

import (
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

const (
	// These and Options.MaxWaiting bound the queue. The rest waits in the feed.
	maxWaitingPlaces, maxWaitingEntries = 200_000, 1_000_000
	// maxDirectInboxes is the most inboxes of a message in directLane.
	maxDirectInboxes = 4
)

// The lanes of waiting messages, by their number of inboxes. A lane is served before the later ones.
const (
	directLane = iota
	groupLane
	largeLane
	lanes
)

// ref names a message.
type ref struct {
	timeline tidemark.TimelineID
	seq      tidemark.SeqID
}

// waiting is a message that is not judged yet. Its content is read when an event needs it.
type waiting struct {
	ref
	// before is the position from which the feed has the message.
	before     tidemark.ChangePosition
	serverTime time.Time
	// thread is the root of a reply, and reacted the target of a reaction.
	thread, reacted tidemark.SeqID
	reaction        reactionID
	// gone says that it was recalled or trimmed, or cannot be read.
	gone bool
	// isPost says that it is for all members of a channel.
	isPost bool
	// places lacks the first ones if they are judged.
	places []*pending
}

// pending has the entries of all lines of a conversation that are not judged yet, in order.
type pending struct {
	place
	entries []entry
	// shown is the last message that an event has shown. The ledger may have forgotten that.
	shown tidemark.SeqID
}

// entry is a waiting message in one inbox.
type entry struct {
	*waiting
	inboxSeq tidemark.SeqID
	// mention says how it mentions the owner of the inbox, as far as the feed has shown.
	mention mention
}

func (p *pending) has(w *waiting) bool { return len(p.entries) > 0 && p.entries[0].seq <= w.seq }

// queue has the messages that wait for their time. All due entries of a place are judged together, so a backlog in one
// conversation costs as much as one message.
type queue struct {
	lanes    [lanes][]*waiting
	messages map[ref]*waiting
	places   map[place]*pending
	entries  int
	// reactions has the waiting ones by their target.
	reactions map[ref][]*waiting
	// limit bounds the messages.
	limit int
	share share
}

func newQueue(limit int, own share) *queue {
	return &queue{
		limit: limit, share: own,
		messages: map[ref]*waiting{}, places: map[place]*pending{}, reactions: map[ref][]*waiting{},
	}
}

func (q *queue) isFull() bool {
	return len(q.messages) >= q.limit || len(q.places) >= maxWaitingPlaces || q.entries >= maxWaitingEntries
}

// notifies reports whether a user should hear of a message, or of an entry of an inbox. m may be nil.
func notifies(m *client.Message) bool { return hasContent(m) && !m.Silent }

func hasContent(m *client.Message) bool {
	return m != nil && m.Revises == nil && (m.Revision == nil || !m.Revision.Redacted) &&
		(m.Source == nil || !m.Source.Gone) && m.Withheld == nil
}

// add queues the message of a change, unless it has reached no other user.
func (q *queue) add(c *client.Change, before tidemark.ChangePosition) {
	own := tidemark.InboxEntry{Inbox: tidemark.TimelineID(strings.Clone(string(c.Timeline))), SeqID: c.SeqID}
	q.addFor(c, before, append(inboxesOf(c), own))
}

// addReaction queues a reaction for the author of its target.
func (q *queue) addReaction(c *client.Change, before tidemark.ChangePosition, author string) {
	var inboxes []tidemark.InboxEntry
	for _, in := range c.Inboxes() {
		if user, _ := ownerOf(in.Inbox); user == author {
			inboxes = append(inboxes, in)
		}
	}
	if w := q.addFor(c, before, inboxes); w != nil {
		w.reacted = hook.ReactionOf(c.Message).Target
		w.reaction = reactionIDOf(c.Message)
		target := ref{w.timeline, w.reacted}
		q.reactions[target] = append(q.reactions[target], w)
	}
}

// addFor returns nil unless one of the inboxes belongs to a user of the share other than the sender.
func (q *queue) addFor(c *client.Change, before tidemark.ChangePosition, inboxes []tidemark.InboxEntry) *waiting {
	timeline := tidemark.TimelineID(strings.Clone(string(c.Timeline)))
	w := &waiting{ref: ref{timeline, c.SeqID}, before: before, serverTime: c.Message.ServerTime}
	w.thread = hook.ThreadOf(c.Message)
	sender := tidemark.UserOf(c.Message.Sender)
	tags := tidemark.TagsOf(c.Message.Attributes)
	audience := 0
	for _, in := range inboxes {
		user, _ := ownerOf(in.Inbox)
		if user == sender || !isUser(user) {
			continue
		}
		if audience++; !q.share.has(user) {
			continue
		}
		p := q.places[mainLine(in.Inbox, timeline)]
		if p == nil {
			p = &pending{place: mainLine(in.Inbox, timeline)}
			q.places[p.place] = p
		}
		p.entries = append(p.entries, entry{w, in.SeqID, p.mentionIn(tags)})
		w.places = append(w.places, p)
	}
	lane := largeLane
	switch {
	case len(w.places) == 0:
		return nil
	case audience <= maxDirectInboxes:
		lane = directLane
	case audience <= itemsAtOnce:
		lane = groupLane
	}
	q.lanes[lane] = append(q.lanes[lane], w)
	q.messages[w.ref] = w
	q.entries += len(w.places)
	return w
}

// headStart is how much later than others the messages of a lane are served. Of two that were written together, the
// direct one then does not wait for the first request of a large group.
func headStart(lane int) time.Duration {
	if lane == largeLane {
		return tick
	}
	return 0
}

// fill adds the places of a lane's due messages to a batch.
func (q *queue) fill(b *batch, lane int) {
	for _, w := range q.lanes[lane] {
		if w.serverTime.Add(headStart(lane)).After(b.cutoff) {
			return
		}
		for _, p := range w.places {
			if b.isFull() {
				return
			}
			if p.has(w) {
				b.addPlace(p)
			}
		}
	}
}

// settle removes the first n entries of a place.
func (q *queue) settle(p *pending, n int) {
	q.entries -= n
	if p.entries = slices.Delete(p.entries, 0, n); len(p.entries) == 0 {
		delete(q.places, p.place)
	}
}

// prune removes the first messages of each lane as far as they are judged.
func (q *queue) prune() {
	for i, lane := range q.lanes {
		for len(lane) > 0 {
			w := lane[0]
			for len(w.places) > 0 && !w.places[0].has(w) {
				w.places = w.places[1:]
			}
			if len(w.places) > 0 {
				break
			}
			q.remove(w)
			lane[0] = nil
			lane = lane[1:]
		}
		q.lanes[i] = lane
	}
}

func (q *queue) remove(w *waiting) {
	delete(q.messages, w.ref)
	if w.reacted == 0 {
		return
	}
	target := ref{w.timeline, w.reacted}
	q.reactions[target] = slices.DeleteFunc(q.reactions[target], func(other *waiting) bool { return other == w })
	if len(q.reactions[target]) == 0 {
		delete(q.reactions, target)
	}
}
