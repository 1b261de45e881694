package gateway

import (
	"fmt"
	"maps"
	"slices"

	"tidemark"
)

// chat is the model of TestParticipantsSeeTheirParticipationAndNothingElse. Each text in it is written once.
type chat struct {
	rooms   map[string]*room
	inboxes map[string][]inboxEntry
	// known has, for each user, all texts that it was ever entitled to.
	known map[string]map[string]bool
	// starts has "ROOM USER SEQ" for each SeqId at which a participation began, and "ROOM SEQ" after a deletion.
	starts map[string]bool
}

type room struct {
	// entries has the entry with SeqId n at n-1. Those before first were deleted with the room.
	entries         []roomEntry
	first           uint64
	members         map[string]*member
	private, unsent bool
	formers         []former
}

// former is a participation that has ended. Its user could read the entries from first to last.
type former struct {
	user        string
	first, last uint64
}

type member struct {
	role        tidemark.ParticipantRole
	first, read uint64
	// from is the first entry for which the member's marks are a receipt.
	from uint64
}

// isSubscriber reports whether a user is in the audience of a channel.
func (r *room) isSubscriber(user string) bool {
	return r.unsent && r.members[user] != nil && r.members[user].role == tidemark.Reader
}

// hidesMarks reports whether a member sees only its own marks.
func (r *room) hidesMarks(user string) bool { return r.private || r.isSubscriber(user) }

type roomEntry struct {
	sender, text     string
	silent, redacted bool
	// revises is the message of a revision entry, and revision the newest such entry of a message.
	revises, revision uint64
	delivered         []string
}

// inboxEntry refers to an entry of a room, or tells of an event.
type inboxEntry struct {
	room, event string
	seq         uint64
}

func newChat(rooms, users []string) *chat {
	c := &chat{
		rooms: map[string]*room{}, inboxes: map[string][]inboxEntry{}, known: map[string]map[string]bool{},
		starts: map[string]bool{},
	}
	for _, id := range rooms {
		c.rooms[id] = &room{first: 1, members: map[string]*member{}}
	}
	for _, user := range users {
		c.known[user] = map[string]bool{"": true}
	}
	return c
}

func (r *room) last() uint64 { return uint64(len(r.entries)) }

func (r *room) mayWrite(user string) bool {
	return r.members[user] != nil && r.members[user].role >= tidemark.Writer
}

// shown returns the text of an entry for a reader who sees the room from a SeqId on.
func (r *room) shown(seq, first uint64) string {
	e := &r.entries[seq-1]
	if e.revises == 0 {
		return e.text
	}
	if target := &r.entries[e.revises-1]; e.revises >= first && target.revision == seq {
		return target.text
	}
	return ""
}

// page returns "SEQ:TEXT" for all that a member sees.
func (r *room) page(m *member) (page []string) {
	first := max(m.first, r.first)
	for seq := first; seq <= r.last(); seq++ {
		page = append(page, fmt.Sprint(seq, ":", r.shown(seq, first)))
	}
	return page
}

// summary returns what a list of conversations shows a member.
func (r *room) summary(user string) (unread uint64, preview uint64) {
	m := r.members[user]
	for seq := max(m.first, r.first); seq <= r.last(); seq++ {
		if e := &r.entries[seq-1]; e.revises == 0 && !e.silent {
			if preview = seq; seq > m.read && !e.redacted && e.sender != user {
				unread++
			}
		}
	}
	return unread, preview
}

// learn notes what each member may see now.
func (c *chat) learn() {
	for _, r := range c.rooms {
		for user, m := range r.members {
			for seq := max(m.first, r.first); seq <= r.last(); seq++ {
				c.known[user][r.entries[seq-1].text] = true
			}
		}
	}
}

func (c *chat) join(id, user string, role tidemark.ParticipantRole, history bool) {
	r := c.rooms[id]
	event, m := tidemark.EventChanged, r.members[user]
	if m == nil {
		event, m = tidemark.EventJoined, &member{first: r.last() + 1}
		r.members[user] = m
	}
	before := *m
	if m.role = role; history {
		m.first = 1
	}
	if before.role == 0 {
		m.from = m.first
	}
	c.starts[fmt.Sprint(id, " ", user, " ", m.first)] = true
	if *m != before {
		c.inboxes[user] = append(c.inboxes[user], inboxEntry{room: id, event: event})
	}
}

func (c *chat) remove(id, user, event string) {
	if r := c.rooms[id]; r.members[user] != nil {
		if first := max(r.members[user].first, r.first); first <= r.last() {
			r.formers = append(r.formers, former{user, first, r.last()})
		}
		delete(r.members, user)
		c.inboxes[user] = append(c.inboxes[user], inboxEntry{room: id, event: event})
	}
}

func (c *chat) delete(id string) {
	r := c.rooms[id]
	left := map[string]bool{}
	for _, f := range r.formers {
		if r.members[f.user] == nil {
			left[f.user] = true
		}
	}
	for user := range left {
		c.inboxes[user] = append(c.inboxes[user], inboxEntry{room: id, event: tidemark.EventDeleted})
	}
	for user := range r.members {
		c.remove(id, user, tidemark.EventDeleted)
	}
	r.formers = nil
	r.first = r.last() + 1
	c.starts[fmt.Sprint(id, " ", r.first)] = true
	r.private = false
	r.unsent = false
}

// add appends an entry, and delivers it to the members who may see the message with a SeqId, and to others.
func (c *chat) add(id string, e roomEntry, about uint64, others []string) {
	r := c.rooms[id]
	e.delivered = slices.Clone(others)
	for _, user := range slices.Sorted(maps.Keys(r.members)) {
		if !r.unsent && r.members[user].first <= about && !slices.Contains(others, user) {
			e.delivered = append(e.delivered, user)
		}
	}
	r.entries = append(r.entries, e)
	for _, user := range e.delivered {
		c.inboxes[user] = append(c.inboxes[user], inboxEntry{room: id, seq: r.last()})
	}
}

// readers returns all who could read a message, now or before they left.
func (r *room) readers(seq uint64) []string {
	users := slices.Clone(r.entries[seq-1].delivered)
	for user, m := range r.members {
		if m.first <= seq {
			users = append(users, user)
		}
	}
	for _, f := range r.formers {
		if f.first <= seq && seq <= f.last {
			users = append(users, f.user)
		}
	}
	slices.Sort(users)
	return slices.Compact(users)
}

// revise edits a message, or redacts it if the text is empty.
func (c *chat) revise(id string, seq uint64, text string) {
	r := c.rooms[id]
	var holders []string
	if text == "" {
		holders = r.readers(seq)
	} else if r.unsent { // in a channel, an edit reaches the members who have the message from the time of the group
		holders = slices.DeleteFunc(slices.Clone(r.entries[seq-1].delivered), func(user string) bool {
			return r.members[user] == nil || r.members[user].first > seq
		})
	}
	c.add(id, roomEntry{revises: seq}, seq, holders)
	target := &r.entries[seq-1]
	target.text = text
	target.redacted = text == ""
	target.revision = r.last()
}

// inbox returns what a user reads in its inbox: "ROOM EVENT" or "ROOM SEQ:TEXT".
func (c *chat) inbox(user string) (lines []string) {
	for _, entry := range c.inboxes[user] {
		if entry.event != "" {
			lines = append(lines, entry.room+" "+entry.event)
			continue
		}
		r, text := c.rooms[entry.room], ""
		revision := r.entries[entry.seq-1].revision
		if entry.seq >= r.first && (revision == 0 || slices.Contains(r.entries[revision-1].delivered, user)) {
			text = r.shown(entry.seq, r.first)
		}
		lines = append(lines, fmt.Sprint(entry.room, " ", entry.seq, ":", text))
	}
	return lines
}
