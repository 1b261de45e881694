package model

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
)

// A phone that comes back writes by itself: what its user wrote offline, and what a restore has lost. The reference
// does not say which of that it must send and which it must leave to its user. It says that nothing reaches a new
// reader, and that nothing is dropped in silence.

// noteLoss remembers what a restore is about to take from the phone's user.
func (p *phone) noteLoss(w *world, lost *site, restored *reference) {
	if p.online {
		p.openAll(w)
	}
	for id, r := range lost.rooms {
		m, isMember := r.members[p.user]
		p.unverified[id] = true
		if !isMember {
			continue
		}
		for _, seq := range r.messages(r.visible(m)) {
			switch e := r.at(seq); {
			case p.recalls[e.id] && e.recalled:
				p.lostRecalls[e.id] = id
			case r.isReplaced(seq), p.evictedReactions[e.id]:
			case e.sender == p.reader() && !e.recalled && restored.rooms[id].find(e.id) == 0:
				p.lost[e.id] = id
			}
		}
	}
}

// isReplaced reports whether its user has repeated a reaction or changed its mind. A phone sends only the last again.
func (r *room) isReplaced(seq seqID) bool {
	e := r.at(seq)
	return e.isReaction() && slices.ContainsFunc(r.entries[seq:], func(later entry) bool {
		return later.reaction.Target == e.reaction.Target && later.reaction.Key == e.reaction.Key &&
			later.isBy(user(tidemark.UserOf(e.sender)))
	})
}

// admit does something that may add participants to a room. A phone cannot verify a room while its user is no
// participant, so it may write by itself long after a restore.
func admit(w *world, s *site, r *room, work func()) {
	isSure := func(p *phone) bool { return !p.online || !p.unverified[r.id] }
	waiting := slices.DeleteFunc(slices.Clone(w.phones), isSure)
	if s != w.live || len(waiting) == 0 {
		work()
		return
	}
	catchUp(w, waiting, work)
}

// catchUp connects phones after some work, judges what they write, and applies that to the reference.
func catchUp(w *world, phones []*phone, work func()) {
	s := w.live
	resume := s.suspendLimits(w)
	changes := s.changesDuring(w, func() {
		work()
		w.learn()
		for _, p := range phones {
			p.reconnect()
		}
		for range 2 { // a phone is idle for a moment between its welcome and the first answer
			for _, p := range phones {
				await(p.isIdle)
			}
			time.Sleep(2 * round)
		}
	})
	for _, c := range changes {
		isJoin := c.Kind == tidemark.ChangeParticipant && c.Participant.Role != 0
		if isKnown := c.Kind == tidemark.ChangeAppended && c.SeqID <= s.rooms[c.Timeline].last(); !isJoin && !isKnown {
			takeReplay(w, phones, &c)
		}
	}
	resume()
	s.awaitRetention(w)
	for _, p := range phones {
		p.takeFormerDeletions(w)
		p.takeReadMarks(w)
		p.takeBlocks(w)
		p.judgeOutbox(w)
		maps.DeleteFunc(p.unverified, func(id roomID, _ bool) bool { return s.rooms[id].has(p.user) })
	}
}

// suspendLimits keeps a policy from trimming what phones write before the reference has read it.
func (s *site) suspendLimits(w *world) (resume func()) {
	var limits []tidemark.Policy
	for _, id := range roomIDs {
		if p := s.policies[string(id)]; p.MaxMessages > 0 {
			limits = append(limits, p)
			p.MaxMessages = 0
			applyPolicy(w, s, p)
		}
	}
	return func() {
		for _, p := range limits {
			applyPolicy(w, s, p)
		}
	}
}

// takeReplay applies one change that a phone has made by itself.
func takeReplay(w *world, phones []*phone, c *client.Change) {
	s, m := w.live, c.Message
	r := s.rooms[c.Timeline]
	i := slices.IndexFunc(phones, func(p *phone) bool {
		if c.Kind == tidemark.ChangeParticipant {
			return c.Participant.Role == 0 && c.Participant.User == p.user && p.leaves[r.id]
		}
		return m != nil && m.Sender == p.reader()
	})
	if i < 0 {
		failf("nobody has asked for the change %+v", c)
	}
	switch p := phones[i]; {
	case m == nil:
		w.log(s, "%s leaves %s again", p, r.id)
		s.remove(r, p.user)
	case m.Revises != nil:
		seq, text := m.Revises.SeqID, string(m.Payload)
		w.log(s, "%s revises %d of %s to %q again", p, seq, r.id, text)
		check(r.refusalOfRevision(p.user, seq, m.Revises.Redacted))
		if !m.Revises.Redacted {
			p.judgeAudience(w, r, seq, text)
		} else if !w.undone[r.at(seq).id] {
			failf("%s recalls %s, which nobody had recalled", p, r.at(seq).text)
		}
		s.revise(r, seq, text, m.Tags()...)
	default:
		e := entryOf(&m.Draft)
		w.log(s, "%s sends %s %s to %s by itself", p, e.text, e.tags, r.id)
		check(s.refusalOfEntry(r, p.user, &e))
		p.promise(w, &e)
		if p.recalls[e.id] || r.find(e.id) != 0 {
			failf("%s sends %s again, which the cluster has had, or its user has recalled", p, e.id)
		}
		if _, queued := p.queued[e.id]; !queued {
			p.judgeAudience(w, r, r.last()+1, cmp.Or(e.text, e.reaction.Key))
		}
		p.judgeOrder(r, e.id)
		s.add(r, e)
	}
	w.learn()
}

// judgeAudience fails if a text of a lost history reaches somebody whom it had not reached then.
func (p *phone) judgeAudience(w *world, r *room, seq seqID, text string) {
	for _, u := range r.users() {
		if r.members[u].first <= seq && !w.entitled[u][text] {
			failf("%s sends %s again after a restore, and so to %s, who was not allowed to see it", p, text, u)
		}
	}
}

// takeReadMarks applies the marks that a phone has brought back after a restore.
func (p *phone) takeReadMarks(w *world) {
	for id := range p.unverified {
		if r := w.live.rooms[id]; r.has(p.user) {
			read := min(p.marks[id], w.live.readMark(w, id, p.user))
			r.changeDialog(p.user, dialogChange{action: readingMain, seq: read})
			p.takeReplyMark(w, r)
			p.takeClear(w, r)
		}
	}
	if inbox := tidemark.InboxOf(p.user); p.marks[inbox] > 0 && len(w.live.inboxes[p.user]) > 0 {
		mark := min(p.marks[inbox], w.live.readMark(w, inbox, p.user))
		lines, seqs := w.live.readInbox(w, p.user)
		check(difference("the inbox of "+p.reader(), lines, w.live.inbox(p.user)))
		for i := 0; i < len(seqs) && seqs[i] <= mark; i++ {
			w.live.inboxes[p.user][i].read = true
		}
	}
}

// takeReplyMark applies the mark that covers all replies.
func (p *phone) takeReplyMark(w *world, r *room) {
	most := p.replyMarks[r.id]
	for _, d := range must(w.live.clients[p.user].ListDialogs(w.ctx, p.user, "", client.HiddenDialogs())).Dialogs {
		if d.Timeline == r.id && d.Threads != nil && d.Threads.Read > r.switched { // a switch of the setting is no mark
			r.markRead(p.user, min(most, d.Threads.Read))
		}
	}
}

// takeClear applies the phone's last clear or hide, if it has repeated that.
func (p *phone) takeClear(w *world, r *room) {
	floor := p.cleared[r.id].floor
	isRepeated := func(reader tidemark.ReaderID) bool {
		return must(w.live.admin.CursorsIn(w.ctx, reader, []roomID{r.id}))[0].Floor == floor
	}
	if isRepeated(tidemark.ReaderID(p.user)) {
		r.changeDialog(p.user, dialogChange{action: clearing, floor: floor})
	}
	if isRepeated(hiddenReader(p.user)) {
		r.changeDialog(p.user, dialogChange{action: hiding, seq: floor})
	}
}

// judgeOutbox requires that the cluster has what the user wrote and recalled, or that the outbox asks the user. The
// user then gives it up.
func (p *phone) judgeOutbox(w *world) {
	outbox := now(p.Outbox(p.ctx))
	for _, written := range []map[tidemark.MessageID]roomID{p.queued, p.lost} {
		for id, room := range written {
			asks := func(op device.Operation) bool { return op.ID == string(id) && op.Reason != "" }
			sent := entry{expires: w.expiries[id]}
			r := w.live.rooms[room]
			if target, reacts := p.reacted[id]; reacts && r.find(target) != 0 && r.at(r.find(target)).recalled {
				continue // nothing is left to do
			}
			if r.find(id) == 0 && !sent.isDue() && !slices.ContainsFunc(outbox, asks) {
				failf("%s has dropped its message %s to %s in silence; its outbox is %+v", p, id, room, outbox)
			}
		}
		clear(written)
	}
	for id, room := range p.lostRecalls {
		r := w.live.rooms[room]
		seq := r.find(id)
		if seq == 0 || r.refusalOfRevision(p.user, seq, true) != nil {
			continue
		}
		asks := func(op device.Operation) bool { return op.Kind == device.Recall && seqID(op.Target) == seq }
		if !slices.ContainsFunc(outbox, asks) {
			failf("a restore has undone the recall of %s by %s in silence", r.at(seq).text, p)
		}
		delete(p.recalls, id)
	}
	clear(p.lostRecalls)
	p.order = nil
	for _, op := range outbox {
		if op.Reason != "" {
			w.log(w.live, "%s discards its %s of %q in %s: %s", p, op.Kind, op.Payload, op.Timeline, op.Reason)
			check(p.Discard(op.Timeline, op.ID))
		}
	}
}
