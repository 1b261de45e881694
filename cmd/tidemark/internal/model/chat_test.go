package model

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
)

// These are the steps of users, who act through their phones or the SDK, and of the backend that manages the rooms.

func newDraft(w *world, r *room, sender user) client.Draft {
	text := w.newText()
	draft := client.Draft{
		Timeline: r.id, ID: idOfText(w.texts), Sender: string(sender), Payload: []byte(text),
		ClientTime: time.Now(),
	}
	draft = must(draft.Tagged(someTags(w, r, r.last())...))
	if w.chance(8) {
		draft.Timer = fixedTimer(pick(w, []time.Duration{0, longTimer}))
	}
	if w.chance(6) {
		return draft.Silently()
	}
	return draft
}

func entryOf(d *client.Draft) entry {
	_, silent := d.Attributes[tidemark.SilentAttribute]
	return entry{
		id: d.ID, sender: d.Sender, text: string(d.Payload), silent: silent,
		tags: d.Tags(), reaction: tidemark.TagsOf(d.Attributes).Reaction, thread: threadOf(d.Tags()), timer: d.Timer,
	}
}

func appendMessage(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	s.appendAs(w, r, w.someUser(r))
	return true
}

func (s *site) appendAs(w *world, r *room, u user) {
	draft := newDraft(w, r, u)
	e := entryOf(&draft)
	var err error
	if p := w.somePhone(s, u); p != nil {
		w.log(s, "%s sends %s %s to %s", p, e.text, e.tags, r.id)
		op := device.Operation{
			Kind: device.Append, ID: string(e.id), Timeline: string(r.id), Payload: draft.Payload,
			Attributes: draft.Attributes,
		}
		if !p.online {
			p.queue(op)
			return
		}
		e.sender = p.reader()
		e.timer = tidemark.Timer{}
		p.awaitTimer(r)
		err = p.submit(op)
	} else {
		w.log(s, "%s appends %s %s to %s", u, e.text, e.tags, r.id)
		if _, err = s.clients[u].Append(w.ctx, draft); err == nil {
			s.lastAppend = draft
		}
	}
	if succeeds(err, s.refusalOfEntry(r, u, &e)) {
		s.add(r, e)
	}
}

// appendBatch is the work of a bot. A bulk is more than one command trims, deletes or archives.
func appendBatch(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	drafts := make([]client.Draft, cmp.Or(w.bulk, 5+w.IntN(30)))
	w.bulk = 0
	for i := range drafts {
		drafts[i] = newDraft(w, r, "bot")
		s.add(r, entryOf(&drafts[i]))
	}
	w.log(s, "a bot appends %d messages to %s, up to %d", len(drafts), r.id, r.last())
	must(s.admin.AppendBatch(w.ctx, drafts, client.FanOutEach()))
	return true
}

// retryAppend sends a message again, which may have been revised or archived since.
func retryAppend(w *world) bool { return w.live.retryAppend(w) }

func (s *site) retryAppend(w *world) bool {
	draft := s.lastAppend
	r, u := s.rooms[draft.Timeline], user(tidemark.UserOf(draft.Sender))
	if r == nil || r.refusalOfWrite(u) != nil || r.find(draft.ID) < r.start(r.members[u]) {
		return false
	}
	w.log(s, "%s appends %s to %s again", u, draft.ID, r.id)
	if got := must(s.clients[u].Append(w.ctx, draft)); !got.Duplicate || got.SeqID != r.find(draft.ID) {
		failf("the retry of message %d gets %+v", r.find(draft.ID), got)
	}
	return true
}

func editMessage(w *world) bool   { return reviseMessage(w, w.newText()) }
func recallMessage(w *world) bool { return reviseMessage(w, "") }

// someMessage mostly returns a message that its sender can still revise, or 0.
func someMessage(w *world, r *room) seqID {
	messages := r.messages(r.first)
	if !w.chance(6) {
		messages = slices.DeleteFunc(messages, func(seq seqID) bool {
			return r.at(seq).isReaction() && seq%3 != 0 ||
				r.refusalOfRevision(user(tidemark.UserOf(r.at(seq).sender)), seq, false) != nil
		})
	}
	if len(messages) == 0 {
		return 0
	}
	return pick(w, messages)
}

func reviseMessage(w *world, text string) bool {
	s := w.someSite()
	r := w.someRoom(s)
	seq := someMessage(w, r)
	if seq == 0 {
		return false
	}
	target := r.at(seq)
	u := user(tidemark.UserOf(target.sender))
	if !slices.Contains(users, u) || w.chance(6) {
		u = w.someUser(r)
	}
	op := device.Operation{Kind: device.Recall, Timeline: string(r.id), Target: uint64(seq)}
	var tags []string
	refusal := r.refusalOfRevision(u, seq, text == "")
	if text != "" {
		op.Kind = device.Edit
		op.Payload = []byte(text)
		if tags = target.tags; !w.chance(4) { // the edit keeps the silence, and tags that it does not name
			tags = someTags(w, r, pick(w, []seqID{0, 0, seq - 1})) // few of them try to move the message
			op.Attributes = must(client.Content{}.Tagged(tags...)).Attributes
		}
		refusal = cmp.Or(refusal, r.refusalOfEdit(u, seq, tags), s.refusalOfBlock(r, u))
	}
	var err error
	if p := w.somePhone(s, u); p != nil && p.online && target.reaction.Target == 0 && !target.expired {
		w.log(s, "%s revises %d of %s to %q %s", p, seq, r.id, text, tags)
		p.open(w, r)                                                         // a user revises what is on the screen
		if text != "" && (refusal != nil || seq < r.visible(r.members[u])) { // the phone may lack the content
			whole := client.Draft{Attributes: must(client.Content{}.Tagged(tags...)).Attributes}
			if target.silent {
				whole = whole.Silently()
			}
			op.Replace, op.Attributes = true, whole.Attributes
		}
		if text == "" && errors.Is(refusal, tidemark.ErrRedacted) {
			check(p.submit(op)) // it is already done
			return true
		}
		if err = p.submit(op); err == nil && text == "" {
			p.recalls[target.id] = true
		}
	} else {
		w.log(s, "%s revises %d of %s to %q %s", u, seq, r.id, text, tags)
		if by := client.RevisedBy(string(u)); text == "" {
			_, err = s.clients[u].Redact(w.ctx, r.id, seq, by)
		} else {
			content := client.Content{Payload: op.Payload, Attributes: op.Attributes}
			_, err = s.clients[u].Revise(w.ctx, r.id, seq, content, by)
		}
	}
	if succeeds(err, refusal) {
		s.revise(r, seq, text, tags...)
	}
	return true
}

func markRead(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	u := w.someUser(r)
	m, isMember := r.members[u]
	messages := r.messages(r.start(m))
	if !isMember || len(messages) == 0 {
		return false
	}
	seq := pick(w, messages[max(0, len(messages)-3):])
	defer r.markRead(u, seq)
	p := w.somePhone(s, u)
	if p == nil || !p.online || r.isUnmarkable(seq) {
		w.log(s, "%s reads %s up to %d", u, r.id, seq)
		must(s.clients[u].Ack(w.ctx, tidemark.ReaderID(u), client.AckItem{Timeline: r.id, Read: seq}))
		return true
	}
	w.log(s, "%s reads %s up to %d", p, r.id, seq)
	p.awaitEnd(w, r)
	check(p.MarkRead(string(r.id), uint64(seq)))
	await(func() error {
		if got, want := s.readMark(w, r.id, u), max(m.read, seq); got != want {
			return fmt.Errorf("the read mark of %s in %s is %d; want %d", u, r.id, got, want)
		}
		return p.hasSent(r)
	})
	return true
}

func (s *site) readMark(w *world, id roomID, u user) seqID {
	return must(s.admin.CursorsIn(w.ctx, tidemark.ReaderID(u), []roomID{id}))[0].Read
}

var roles = []tidemark.ParticipantRole{0, 0, tidemark.Reader, tidemark.Writer, tidemark.Moderator}

func addParticipant(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	join := tidemark.Join{User: pick(w, users), Role: pick(w, roles), First: seqID(w.IntN(2)), MarkRead: w.chance(3)}
	change := r.joining(join)
	if w.chance(2) {
		change.AddedBy = pick(w, append(s.blockedBy(join.User), pick(w, users)))
	}
	w.log(s, "the backend adds %+v to %s for %q", join, r.id, change.AddedBy)
	if refusal := s.refusalOfJoin(r, join.User, change.AddedBy); refusal != nil {
		_, err := s.admin.SetParticipants(w.ctx, r.id, change)
		return !succeeds(err, refusal)
	}
	s.join(r, join)
	admit(w, s, r, func() { changeParticipants(w, s, r, change) })
	return true
}

func removeParticipant(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if len(r.members) == 0 {
		return false
	}
	u := pick(w, r.users())
	if p := w.somePhone(s, u); p != nil && p.online && w.chance(2) {
		s.remove(r, u)
		p.leave(w, r)
	} else {
		s.dismiss(w, r, u)
	}
	return true
}

func (p *phone) leave(w *world, r *room) {
	w.log(w.live, "%s leaves %s", p, r.id)
	check(p.submit(device.Operation{Kind: device.Leave, Timeline: string(r.id)}))
	p.leaves[r.id] = true
}

// changeParticipants sometimes announces the change.
func changeParticipants(w *world, s *site, r *room, change tidemark.ParticipantChange) {
	var options []client.ParticipantsOption
	if w.chance(4) {
		notice := newDraft(w, r, "bot")
		if tidemark.TagsOf(notice.Attributes).Thread != 0 && r.at(r.last()).deleted {
			notice = must(notice.Tagged()) // a reply cannot bring a deleted room back
		}
		w.log(s, "and announces it by %s", notice.Payload)
		options = append(options, client.Announce(notice))
		s.add(r, entryOf(&notice))
	}
	must(s.admin.SetParticipants(w.ctx, r.id, change, options...))
}

// someDelivery returns a user, how many deliveries of its inbox a step covers, and the SeqID of the last of them.
func someDelivery(w *world, s *site) (u user, n int, seq seqID) {
	u = pick(w, users)
	if len(s.inboxes[u]) == 0 {
		return u, 0, 0
	}
	n = 1 + w.IntN(len(s.inboxes[u]))
	lines, seqs := s.readInbox(w, u)
	check(difference(fmt.Sprint("the inbox of ", u), lines, s.inbox(u)))
	return u, n, seqs[n-1]
}

func readInbox(w *world) bool {
	s := w.someSite()
	u, n, seq := someDelivery(w, s)
	if n == 0 {
		return false
	}
	w.log(s, "%s reads the inbox up to %d", u, seq)
	must(s.clients[u].Ack(w.ctx, tidemark.ReaderID(u), client.AckItem{Timeline: tidemark.InboxOf(u), Read: seq}))
	for i := range n {
		s.inboxes[u][i].read = true
	}
	for _, p := range w.phones {
		if inbox := tidemark.InboxOf(u); s == w.live && p.user == u {
			p.marks[inbox] = max(p.marks[inbox], seq)
		}
	}
	return true
}

// idOfText makes every other id a UUID, which the store keeps in a form of its own.
func idOfText(n int) tidemark.MessageID {
	return tidemark.MessageID(fmt.Sprintf([]string{"m%d", "00000000-0000-4000-8000-%012d"}[n%2], n))
}
