package model

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"tidemark"
)

type (
	user   = tidemark.Principal
	roomID = tidemark.TimelineID
	seqID  = tidemark.SeqID
)

const (
	// channel has no fan-out. movedRoom usually begins with an import.
	channel   roomID = "conv/channel"
	movedRoom roomID = "conv/moved"
)

var (
	users   = []user{"ann", "bob", "cy", "dee"}
	roomIDs = []roomID{"conv/a", "conv/b", channel, movedRoom}
)

// reference is what one cluster holds, as the manual describes it. It knows nothing of nodes, archives or caches.
type reference struct {
	rooms map[roomID]*room
	// inboxes leave out the references to recalls, which are judged by what devices keep.
	inboxes  map[user][]delivery
	policies map[string]tidemark.Policy
	// erased has the users who were erased, and have got nothing since.
	erased map[user]bool
	blocks map[block]bool
	// reblocked has the users whose blocks have changed since a badge had their mentions. No event tells of a block.
	reblocked map[user]bool
}

// room is a conversation.
type room struct {
	id     roomID
	exists bool
	// blocks are those of the reference.
	blocks map[block]bool
	// wasDeleted outlasts the room's return.
	wasDeleted bool
	// entries has the one with SeqID n at n-1. Those before first were trimmed or deleted.
	entries []entry
	first   seqID
	members map[user]member
	// left has those who have left, with the last entry that each could read, or 0.
	left map[user]seqID
	// removed has all who have ever lost their place, also by a deletion.
	removed map[user]bool
	// imported is how many of the entries an import has brought.
	imported seqID
	// events are those that a hook owes its backend.
	events []string
	// mutes outlast a removal and a deletion.
	mutes        map[user]mute
	title        string
	alwaysFanOut bool
	// founded says that it has had members since its last deletion.
	founded bool

	readersReact, moderatorsMentionAll bool
	tagMarks                           map[userTag]seqID
	lifetime                           time.Duration
	// expired is the last entry that a short lifetime has ended.
	expired seqID

	timer                               time.Duration
	collapsed, direct, privateDeletions bool
	follows                             map[userThread]follow
	// unsure has the authors of silent roots without tags, who follow after a SeqID unless the root was archived.
	unsure map[userThread]seqID
	// beforeSetting is the last entry before the latest change of collapsed.
	beforeSetting seqID
	// switched is the last entry of the replies that count for nobody, since the setting has changed.
	switched seqID
	// trimmedMain is the last message that was trimmed as a part of the main line, before the setting changed.
	trimmedMain seqID
	// kept has what those who have left had cleared and hidden.
	kept map[user]member

	scale
	// everQuiet says that it has had quiet reactions at some time.
	everQuiet bool
}

type mute struct {
	level tidemark.NotificationLevel
	// until is its end, or 0.
	until tidemark.Time
}

type member struct {
	role        tidemark.ParticipantRole
	first, read seqID
	// joined is the last SeqID at the time of the join.
	joined seqID
	// skipped is the last entry that the join has marked as read, or that the user has got only later.
	skipped seqID
	// tagsRead is the read mark that the join or an import has given to all tags.
	tagsRead seqID
	// repliesRead is the mark up to which all replies are read.
	repliesRead seqID
	// floor is where the user has joined or cleared the room, or 0.
	floor, hiddenBefore seqID
	pinned, reminder    bool
	folder              string
	// keptFloor is what the user had cleared before this participation.
	keptFloor seqID
	// lastReply is the newest collapsed one that has ever been unread.
	lastReply seqID
}

// entry is a message or a revision entry.
type entry struct {
	id     tidemark.MessageID
	sender string
	// text is the newest one, and empty after a recall. former are those before it.
	text   string
	former []string
	// tags and formerTags go with these texts. A reaction has no text, and keeps this field after a recall.
	tags       []string
	formerTags [][]string
	reaction   tidemark.Reaction
	// deleted says that it has gone with its room, and not by a trim.
	silent, recalled, deleted bool
	// revises is the message of a revision entry, and revision the newest such entry of a message.
	revises, revision seqID
	// recipients got it in their inboxes. A plain one has none.
	recipients []user
	plain      bool
	// blockers have blocked its sender ever since it came.
	blockers []user

	// thread is the root of a reply. timer is what the sender was promised, and expires the end of that.
	thread  seqID
	timer   tidemark.Timer
	expires time.Time
	// expired marks a message whose timer has run out, and the revision entry that says so.
	expired bool
	// isRoot says that it has had a collapsed reply.
	isRoot bool
	// quiet marks a quiet reaction, and posted an entry that a hook may take for a post of a channel.
	quiet, posted bool
}

// delivery is an entry of an inbox: a reference, or an event of a participation.
type delivery struct {
	room  roomID
	seq   seqID
	event string
	read  bool
	// unsure marks a quiet reaction until the cluster has told whether it has found the author.
	unsure bool
}

func newReference() *reference {
	ref := &reference{
		rooms: map[roomID]*room{}, inboxes: map[user][]delivery{}, policies: map[string]tidemark.Policy{},
		erased: map[user]bool{}, blocks: map[block]bool{}, reblocked: map[user]bool{},
	}
	for _, id := range roomIDs {
		ref.rooms[id] = &room{
			id: id, first: 1, members: map[user]member{}, left: map[user]seqID{}, removed: map[user]bool{},
			mutes: map[user]mute{}, tagMarks: map[userTag]seqID{}, follows: map[userThread]follow{},
			kept: map[user]member{}, unsure: map[userThread]seqID{}, blocks: ref.blocks,
		}
	}
	return ref
}

func (ref *reference) clone() *reference {
	c := newReference()
	c.policies = maps.Clone(ref.policies)
	c.erased = maps.Clone(ref.erased)
	c.blocks = maps.Clone(ref.blocks)
	c.reblocked = maps.Clone(ref.reblocked)
	for id, r := range ref.rooms {
		copied := *r
		copied.blocks = c.blocks
		copied.entries = slices.Clone(r.entries)
		copied.members = maps.Clone(r.members)
		copied.left = maps.Clone(r.left)
		copied.removed = maps.Clone(r.removed)
		copied.mutes = maps.Clone(r.mutes)
		copied.tagMarks = maps.Clone(r.tagMarks)
		copied.follows = maps.Clone(r.follows)
		copied.kept = maps.Clone(r.kept)
		copied.unsure = maps.Clone(r.unsure)
		copied.events = slices.Clone(r.events)
		c.rooms[id] = &copied
	}
	for u, inbox := range ref.inboxes {
		c.inboxes[u] = slices.Clone(inbox)
	}
	return c
}

func (r *room) last() seqID         { return seqID(len(r.entries)) }
func (r *room) at(seq seqID) *entry { return &r.entries[seq-1] }
func (r *room) users() []user       { return slices.Sorted(maps.Keys(r.members)) }

func (r *room) has(u user) bool {
	_, isMember := r.members[u]
	return isMember
}

// start returns the first entry that a member sees.
func (r *room) start(m member) seqID { return max(r.first, m.first) }

// find returns the SeqID of an id, or 0. It also finds what was trimmed.
func (r *room) find(id tidemark.MessageID) seqID {
	return seqID(1 + slices.IndexFunc(r.entries, func(e entry) bool { return e.id == id }))
}

// messages returns the entries from a SeqID on that are no revision entries.
func (r *room) messages(from seqID) (seqs []seqID) {
	for seq := from; seq <= r.last(); seq++ {
		if r.at(seq).revises == 0 {
			seqs = append(seqs, seq)
		}
	}
	return seqs
}

// isTagged also holds where the index of tags keeps a place: for a recalled reply, its revisions, and what has expired.
func isTagged(e entry) bool { return len(e.tags) > 0 || e.isReply() || e.expired }

func (e *entry) isBy(u user) bool { return tidemark.UserOf(e.sender) == string(u) }

func (ref *reference) notify(u user, d delivery) {
	ref.inboxes[u] = append(ref.inboxes[u], d)
	delete(ref.erased, u)
}

// join adds a participant or changes one. The role 0 keeps the one that it has.
func (ref *reference) join(r *room, j tidemark.Join) {
	if !r.founded {
		r.found()
	}
	before, isMember := r.members[j.User]
	m, event := before, tidemark.EventChanged
	if !isMember {
		m, event = member{role: tidemark.Writer, first: r.last() + 1, joined: r.last()}, tidemark.EventJoined
	}
	if j.Role != 0 {
		m.role = j.Role
	}
	if j.First != 0 {
		m.first = min(m.first, j.First)
	}
	if !isMember && j.MarkRead {
		m.read = r.last()
		m.repliesRead = r.last()
		m.skipped = r.last()
		if slices.ContainsFunc(r.entries[r.first-1:], isTagged) {
			m.tagsRead = r.last()
		}
	} else if m.first < before.first {
		m.skipped = max(m.skipped, before.first-1)
	}
	if m.first != before.first && m.floor <= before.first { // more history does not undo a clear or a hide
		if m.floor = min(m.floor, m.hiddenBefore); m.first > 1 {
			m.floor = max(m.floor, m.first)
		}
	}
	if kept, found := r.kept[j.User]; found {
		m.keptFloor = kept.floor
		m.hiddenBefore = kept.hiddenBefore
		delete(r.kept, j.User)
	}
	m.floor = max(m.floor, m.keptFloor)
	if m != before {
		r.exists = true
		r.members[j.User] = m
		if !isMember {
			r.outgrow()
		}
		r.events = append(r.events, fmt.Sprint(j.User, " is ", m.role, " from ", m.first))
		ref.notify(j.User, delivery{room: r.id, event: event})
	}
}

func (ref *reference) remove(r *room, u user) {
	if m, isMember := r.members[u]; isMember {
		delete(r.members, u)
		maps.DeleteFunc(r.tagMarks, func(mark userTag, _ seqID) bool { return mark.user == u })
		maps.DeleteFunc(r.follows, func(t userThread, _ follow) bool { return t.user == u })
		if m.floor <= m.first { // that is no clear
			m.floor = max(m.keptFloor, m.hiddenBefore)
		}
		r.kept[u] = m
		r.removed[u] = true
		if r.start(m) <= r.last() {
			r.left[u] = r.last()
		}
		r.events = append(r.events, fmt.Sprint(u, " is removed"))
		ref.notify(u, delivery{room: r.id, event: tidemark.EventRemoved})
	}
}

// isFormer reports whether a user has left, and could read some of what the room still has. It asks whether the others
// who have left were told of an event, since the cluster may forget them at any time.
func (r *room) isFormer(u user, wasTold func(user) bool) bool {
	read, hasLeft := r.left[u]
	return read >= r.first || hasLeft && wasTold(u)
}

// delete tells the present and the former participants.
func (ref *reference) delete(r *room, wasTold func(user) bool) {
	for _, u := range users {
		if r.has(u) || r.isFormer(u, wasTold) {
			r.removed[u] = true
			ref.notify(u, delivery{room: r.id, event: tidemark.EventDeleted})
		}
	}
	for seq := r.first; seq <= r.last(); seq++ {
		r.at(seq).deleted = true
	}
	clear(r.members)
	clear(r.left)
	clear(r.tagMarks)
	clear(r.follows)
	clear(r.kept)
	r.scale = scale{}
	r.timer = 0
	r.switched = 0
	for i := range r.entries {
		r.entries[i].isRoot = false
	}
	r.collapsed = false
	r.direct = false
	r.privateDeletions = false
	r.readersReact = false
	r.moderatorsMentionAll = false
	r.lifetime = 0
	r.title = ""
	r.alwaysFanOut = false
	r.founded = false
	r.exists = false
	r.wasDeleted = true
	r.first = r.last() + 1
	r.events = append(r.events, fmt.Sprint("deleted at ", r.last()))
}

// add appends an entry.
func (ref *reference) add(r *room, e entry) {
	seq := r.last() + 1
	e.blockers = ref.blockers(r, e.sender)
	e.quiet = r.quiet && e.isReaction()
	e.posted = r.isChannel()
	for _, u := range r.users() {
		if r.reaches(&e, u) {
			e.recipients = append(e.recipients, u)
			unsure := e.quiet && !e.isBy(u) && r.at(e.reaction.Target).hasUnsureAuthor()
			ref.notify(u, delivery{room: r.id, seq: seq, unsure: unsure})
		}
	}
	r.exists = true
	if e.revises != 0 || e.isReaction() {
		e.timer = fixedTimer(0)
	} else if !e.timer.Given {
		e.timer = fixedTimer(r.timer)
	}
	r.entries = append(r.entries, e)
	r.noteAppend(seq)
	r.events = append(r.events, fmt.Sprint("entry ", seq))
}

// revise edits a message, or recalls it if the text is empty.
func (ref *reference) revise(r *room, seq seqID, text string, tags ...string) {
	target := r.at(seq)
	target.thread = cmp.Or(threadOf(tags), target.thread)
	if text != "" && threadOf(tags) != target.thread {
		tags = append(slices.Clip(tags), tidemark.ThreadTag(target.thread))
	}
	target.former = append(slices.Clip(target.former), target.text)
	target.formerTags = append(slices.Clip(target.formerTags), target.tags)
	target.text = text
	target.tags = tags
	target.recalled = text == ""
	target.revision = r.last() + 1
	ref.add(r, entry{revises: seq, recalled: text == "", thread: target.thread})
	r.noteEdit(seq)
}

// expiryPoint returns the first entry that has not expired.
func (r *room) expiryPoint() seqID {
	if r.lifetime > 0 {
		return max(r.expired, r.imported) + 1
	}
	return r.expired + 1
}

// trimPoint returns where a room begins once its policy was applied. Only imported messages are older than MaxAge.
func (ref *reference) trimPoint(r *room) seqID {
	p, own := ref.policies[string(r.id)]
	if !own {
		p = ref.policies["conv/"]
	}
	if p.MaxAge == 0 && p.MaxMessages == 0 {
		return r.first
	}
	messages := r.messages(r.first)
	keep := int(max(p.MaxMessages, p.KeepAtLeast))
	n := max(0, len(messages)-keep)
	aloud := slices.DeleteFunc(slices.Clone(messages), func(seq seqID) bool { return r.at(seq).silent })
	if keep > 0 && len(aloud) >= keep {
		n = slices.Index(messages, aloud[len(aloud)-keep])
	} else if keep > 0 && len(aloud) > 0 {
		n = 0
	}
	first := append(messages, r.last()+1)[n]
	if p.MaxAge > 0 {
		first = max(r.first, min(first, r.imported+1))
	}
	return first
}

// refusalOfWrite returns why a user may not append to a room, or nil.
func (r *room) refusalOfWrite(u user) error {
	if r.members[u].role < tidemark.Writer {
		return tidemark.ErrPermissionDenied
	}
	return nil
}

// refusalOfRevision returns why a user may not edit or recall a message, or nil.
func (r *room) refusalOfRevision(u user, seq seqID, recall bool) error {
	switch m, target := r.members[u], r.at(seq); {
	case m.role < tidemark.Writer:
		return tidemark.ErrPermissionDenied
	case seq < r.start(m):
		return tidemark.ErrMessageNotFound
	case !target.isBy(u) && (!recall || m.role != tidemark.Moderator):
		return tidemark.ErrPermissionDenied
	case target.recalled:
		return tidemark.ErrRedacted
	}
	return nil
}
