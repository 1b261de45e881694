package model

import (
	"fmt"
	"slices"

	"tidemark"
)

// This file has what else it takes to delete a conversation for one user: after leaving it, and unnoticed.

// deleteAfterLeaving has a former member clear or hide a room.
func deleteAfterLeaving(w *world) bool {
	s := w.live
	r := w.someRoom(s)
	formers := slices.DeleteFunc(slices.Clone(users), func(u user) bool {
		return r.has(u) || r.left[u] < max(r.first, r.kept[u].floor)
	})
	if len(formers) == 0 {
		return false
	}
	u := pick(w, formers)
	end := r.left[u] + 1
	c := dialogChange{action: pick(w, []action{clearing, hiding}), seq: end, floor: end}
	s.updateDialog(w, r, u, c)
	s.deleteAsFormer(r, u, c)
	for _, p := range w.phones {
		if p.user == u && p.online {
			p.awaitDeletion(r, c)
		}
	}
	return true
}

// leaveAndDelete does both on a phone. A new phone must then show nothing of the room either.
func leaveAndDelete(w *world) bool {
	s, p := w.live, pick(w, w.phones)
	r := w.someRoom(s)
	if !p.online || !r.has(p.user) || r.visible(r.members[p.user]) > r.end() {
		return false
	}
	p.awaitEnd(w, r)
	s.remove(r, p.user)
	p.leave(w, r)
	await(func() error { return p.compareRole(r) })
	c := dialogChange{action: hiding, seq: r.last() + 1, floor: r.last() + 1}
	c = p.change(w, r, c)
	await(func() error { return p.hasSent(r) })
	s.deleteAsFormer(r, p.user, c)
	p.awaitDeletion(r, c)

	spare := newPhoneCalled(w, p.user, "spare")
	defer spare.Close()
	spare.awaitDeletion(r, c)
	return true
}

func (ref *reference) deleteAsFormer(r *room, u user, c dialogChange) {
	kept := r.kept[u]
	if kept.floor = max(kept.floor, c.floor); c.action == hiding {
		kept.hiddenBefore = c.seq
	}
	r.kept[u] = kept
	ref.notify(u, delivery{room: r.id, event: tidemark.EventCleared})
}

// takeFormerDeletions applies the deletions that a restore has lost, and that the phone has repeated after leaving.
// The change feed lacks them, so only the inbox shows their place among the other replays.
func (p *phone) takeFormerDeletions(w *world) {
	s, u := w.live, p.user
	lost := map[string]*room{}
	for id, c := range p.cleared {
		if r := s.rooms[id]; p.unverified[id] && !r.has(u) && c.floor > r.kept[u].floor {
			lost[deliveryLine(id, tidemark.EventCleared)] = r
		}
	}
	if len(lost) == 0 {
		return
	}
	lines, _ := s.readInbox(w, u)
	for i, line := range lines {
		r, known := lost[line], s.inbox(u)
		if r == nil || i > len(known) || i < len(known) && known[i] == line {
			continue
		}
		later := slices.Clone(s.inboxes[u][i:])
		s.inboxes[u] = s.inboxes[u][:i]
		c := p.cleared[r.id]
		c.floor = min(c.floor, r.left[u]+1)
		c.seq = min(c.seq, c.floor)
		w.log(s, "%s deletes %s again", p, r.id)
		s.deleteAsFormer(r, u, c)
		s.inboxes[u] = append(s.inboxes[u], later...)
		delete(lost, line)
	}
}

func (p *phone) awaitDeletion(r *room, c dialogChange) {
	texts := map[string]bool{}
	for _, e := range r.entries[:c.floor-1] {
		texts[e.text] = true
	}
	await(func() error {
		for _, t := range now(p.Timelines(p.ctx)) {
			if roomID(t.ID) == r.id && c.action == hiding {
				return fmt.Errorf("%s still lists %+v", p, t)
			}
		}
		return p.lacks(texts, "its user has deleted")
	})
}

// deleteUnnoticed has a member clear or hide a new message, while others could look at its cursors.
func deleteUnnoticed(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if len(r.members) < 2 {
		return false
	}
	r.privateDeletions = true
	w.log(s, "%s has private deletions", r.id)
	must(s.admin.SetParticipants(w.ctx, r.id, tidemark.ParticipantChange{PrivateDeletions: new(true)}))
	s.post(w, r, "bot")
	w.afterStep()
	return s.act(w, r, pick(w, r.users()), pick(w, []action{clearing, hiding}))
}

// seenByOthers returns the user's own cursors as another member gets them. Those of its devices move by themselves.
func (s *site) seenByOthers(w *world, r *room, u user) (lines []string) {
	for _, other := range slices.DeleteFunc(r.users(), func(m user) bool { return m == u }) {
		for c, err := range s.clients[other].TimelineCursors(w.ctx, r.id) {
			if check(err); c.Reader == tidemark.ReaderID(u) || c.Reader == hiddenReader(u) {
				lines = append(lines, fmt.Sprintf("%s sees %+v", other, c))
			}
		}
	}
	return lines
}
