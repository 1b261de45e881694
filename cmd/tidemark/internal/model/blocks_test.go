package model

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"tidemark"
	"tidemark/client"
)

// This file has blocks and takedowns.

// block says that one user has blocked another.
type block struct{ by, of user }

func (ref *reference) blockedBy(u user) []user {
	return slices.DeleteFunc(slices.Clone(users), func(other user) bool { return !ref.blocks[block{u, other}] })
}

// blockers returns the members who have blocked a sender.
func (ref *reference) blockers(r *room, sender string) []user {
	return slices.DeleteFunc(r.users(), func(u user) bool { return !ref.blocks[block{u, user(tidemark.UserOf(sender))}] })
}

func (r *room) isBlockedBy(u user, e *entry) bool {
	return r.blocks[block{u, user(tidemark.UserOf(e.sender))}]
}

// mentions reports whether an entry counts as a mention of a user.
func (r *room) mentions(e *entry, u user) bool { return mentions(e.tags, u) && !r.isBlockedBy(u, e) }

func (ref *reference) setBlock(b block, on bool) {
	ref.reblocked[b.by] = true
	if ref.blocks[b] = on; on {
		return
	}
	for _, r := range ref.rooms { // a hook that is behind may now notify of these
		for i := range r.entries {
			if e := &r.entries[i]; e.isBy(b.of) {
				e.blockers = slices.DeleteFunc(slices.Clone(e.blockers), func(u user) bool { return u == b.by })
			}
		}
	}
}

func (ref *reference) refusalOfBlock(r *room, sender user) error {
	if r.direct && len(ref.blockers(r, string(sender))) > 0 {
		return tidemark.ErrPermissionDenied
	}
	return nil
}

// refusalOfEntry returns why a user may not append a message or a reaction, or nil.
func (ref *reference) refusalOfEntry(r *room, u user, e *entry) error {
	if refusal := cmp.Or(r.refusalOfContent(u, e), ref.refusalOfBlock(r, u)); refusal != nil {
		return refusal
	}
	return r.refusalOfLimits(u, e)
}

func (ref *reference) refusalOfJoin(r *room, u, addedBy user) error {
	switch {
	case r.has(u):
		return nil
	case ref.blocks[block{u, addedBy}]:
		return tidemark.ErrPermissionDenied
	case r.direct && len(r.members) == 2:
		return tidemark.ErrInvalid
	}
	return nil
}

// switchBlock has a member block or unblock another, who then writes.
func switchBlock(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	b := block{w.someUser(r), w.someUser(r)}
	if b.by == b.of {
		return false
	}
	s.switchBlock(w, b)
	s.appendAs(w, r, b.of)
	return true
}

func (s *site) switchBlock(w *world, b block) {
	on := !s.blocks[b]
	for _, p := range w.phones {
		if s == w.live && p.user == b.by && p.blocked[b.of] {
			p.blocked[b.of] = false
		}
	}
	if s == w.live && !on {
		w.backend.noteUnblock(s.reference, b)
	}
	s.setBlock(b, on)
	if p := w.somePhone(s, b.by); p != nil && p.online {
		p.setBlock(w, b.of, on)
		await(func() error { return s.compareBlocks(w, b.by) })
		return
	}
	change := tidemark.BlockChange{Unblock: []user{b.of}}
	if on {
		change = tidemark.BlockChange{Block: []user{b.of}}
	}
	w.log(s, "%s changes its blocks: %+v", b.by, change)
	must(s.clients[b.by].UpdateBlocks(w.ctx, b.by, change))
}

// mentionThroughBlock has a blocked sender mention its blocker in a group. A mention has an event of its own, which
// would come before that of the next message.
func mentionThroughBlock(w *world) bool {
	s := w.live
	r := w.someRoom(s)
	listeners := slices.DeleteFunc(r.users(), func(u user) bool { return !w.backend.mustNotify(w, r, u) || r.row(u).muted })
	if r.direct || len(listeners) == 0 {
		return false
	}
	b := block{by: pick(w, listeners)}
	b.of = pick(w, slices.DeleteFunc(slices.Clone(users), func(u user) bool { return u == b.by }))
	if !s.blocks[b] {
		s.switchBlock(w, b)
	}
	s.post(w, r, b.of, "@"+string(b.by))
	s.post(w, r, "bot")
	s.awaitRetention(w)
	w.backend.awaitNotification(notification{b.by, r.id, r.last()}, false)
	w.backend.judge(w)
	return true
}

// switchDirect leaves the rooms alone into which imports bring members.
func switchDirect(w *world) bool {
	s := w.someSite()
	r := s.rooms[pick(w, []roomID{roomIDs[1], channel})]
	if len(r.members) < 2 {
		return false
	}
	w.chosen = r.id
	r.direct = !r.direct
	change := tidemark.ParticipantChange{Direct: new(r.direct)}
	for r.direct && len(r.members) > 2 {
		u := pick(w, r.users())
		w.log(s, "the backend removes %s from %s", u, r.id)
		s.remove(r, u)
		must(s.admin.SetParticipants(w.ctx, r.id, tidemark.ParticipantChange{Remove: []user{u}}))
	}
	w.log(s, "%s is direct: %v", r.id, r.direct)
	must(s.admin.SetParticipants(w.ctx, r.id, change))
	b := block{r.users()[0], r.users()[1]}
	s.appendAs(w, r, b.of)
	w.afterStep()
	s.switchBlock(w, b)
	s.retryAppend(w)
	s.appendAs(w, r, b.of)
	return true
}

func (s *site) compareBlocks(w *world, u user) error {
	if got := must(s.clients[u].ListBlocks(w.ctx, u)).Users; !slices.Equal(got, s.blockedBy(u)) {
		return fmt.Errorf("%s has blocked %v in %s; want %v", u, got, s.name, s.blockedBy(u))
	}
	_, err := s.clients[u].ListBlocks(w.ctx, u+"2")
	succeeds(err, tidemark.ErrPermissionDenied)
	return nil
}

// takeBlocks applies the blocks that a phone has repeated after a restore.
func (p *phone) takeBlocks(w *world) {
	stored := must(w.live.clients[p.user].ListBlocks(w.ctx, p.user))
	for _, other := range slices.Sorted(maps.Keys(p.blocked)) {
		if p.blocked[other] || stored.Has(string(other)) {
			w.live.setBlock(block{p.user, other}, true)
		}
	}
}

// moderator is a backend with no verb but moderate.
const moderator user = "trust"

func takeDown(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	seq := someTarget(w, r)
	if seq < r.first || seq > r.last() || r.at(seq).revises != 0 || r.at(seq).recalled {
		return false
	}
	w.log(s, "%s takes down %d of %s", moderator, seq, r.id)
	sdk, by := s.clients[moderator], client.RevisedBy(string(moderator))
	_, err := sdk.Revise(w.ctx, r.id, seq, client.Content{Payload: []byte(w.newText())}, by)
	succeeds(err, tidemark.ErrPermissionDenied)
	audited := must(s.admin.Timeline(w.ctx, tidemark.AuditTrail)).Last
	must(sdk.Redact(w.ctx, r.id, seq, by))
	s.revise(r, seq, "")
	records := must(s.admin.Read(w.ctx, tidemark.AuditTrail, client.From(audited+1))).Messages
	if !slices.ContainsFunc(records, func(m client.Message) bool { return m.Type == "moderate" }) {
		failf("the takedown has left the audit records %+v", records)
	}
	return true
}
