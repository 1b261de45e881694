package model

import (
	"errors"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
)

// These are the steps with tags. Other steps get theirs from someTags.

// someTags returns those of a message that follows an entry.
func someTags(w *world, r *room, after seqID) (tags []string) {
	if w.chance(3) {
		return nil
	}
	for _, tag := range []string{"@" + string(pick(w, users)), "@all", pick(w, []string{"media", "链接"})} {
		if w.chance(3) {
			tags = append(tags, tag)
		}
	}
	if after > 0 && r.exists && w.chance(2) {
		// Few roots make long threads. They may be trimmed, hidden or no messages.
		root := pick(w, []seqID{r.first, after &^ 3, after &^ 15})
		if after > r.first+100 {
			root = after &^ 127
		}
		tags = append(tags, tidemark.ThreadTag(max(1, min(root, after))))
	}
	return tags
}

// someTarget mostly returns one of the last messages that take reactions.
func someTarget(w *world, r *room) seqID {
	open := slices.DeleteFunc(r.messages(r.first), func(seq seqID) bool {
		return r.at(seq).recalled || r.at(seq).isReaction()
	})
	if len(open) == 0 || w.chance(8) {
		return 1 + seqID(w.IntN(int(r.last()+1)))
	}
	return pick(w, append(open[max(0, len(open)-2):], open[0]))
}

// react has the users give reactions to one message and take them back, each from several devices.
func react(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if r.first > r.last() || len(r.members) == 0 {
		return false
	}
	target, keys := someTarget(w, r), []string{"👍", "👍", "a/b", w.newText()}
	var sent []client.Draft
	for range 2 + w.IntN(5) {
		u, reaction := w.someUser(r), tidemark.Reaction{Target: target, Key: pick(w, keys), Removed: w.chance(4)}
		if draft, stored := s.react(w, r, u, reaction); stored {
			sent = append(sent, draft)
		}
		w.learn()
		s.awaitRetention(w)
	}
	if len(sent) > 0 { // the retry comes after what may have replaced it
		s.lastAppend = pick(w, sent)
		s.retryAppend(w)
	}
	return true
}

func newReaction(w *world, r *room, u user, reaction tidemark.Reaction) client.Draft {
	w.texts++
	return must(client.Draft{
		Timeline: r.id, ID: idOfText(w.texts), Sender: string(u) + pick(w, []string{"", "#web"}), ClientTime: time.Now(),
	}.Tagged(reaction.Tag()))
}

func (s *site) react(w *world, r *room, u user, reaction tidemark.Reaction) (_ client.Draft, stored bool) {
	draft := newReaction(w, r, u, reaction)
	if p := w.somePhone(s, u); p != nil && w.chance(2) && reaction.Target <= r.last() {
		p.react(w, r, &draft)
		return draft, false
	}
	return draft, s.reactBySDK(w, r, u, draft)
}

func (s *site) reactBySDK(w *world, r *room, u user, draft client.Draft) (stored bool) {
	e := entryOf(&draft)
	w.log(s, "%s sends %s to %s", e.sender, e.tags, r.id)
	_, err := s.clients[u].Append(w.ctx, draft)
	if stored = succeeds(err, s.refusalOfEntry(r, u, &e)); stored {
		s.add(r, e)
	}
	return stored
}

func (p *phone) react(w *world, r *room, draft *client.Draft) {
	e := entryOf(draft)
	e.sender = p.reader()
	w.log(w.live, "%s sends %s to %s", p, e.tags, r.id)
	op := device.Operation{Kind: device.Append, ID: string(e.id), Timeline: string(r.id), Attributes: draft.Attributes}
	if target := e.reaction.Target; target > 0 && target <= r.last() {
		p.reacted[e.id] = r.at(target).id
	}
	switch refusal := w.live.refusalOfEntry(r, p.user, &e); {
	case !p.online:
		p.queue(op)
	case errors.Is(refusal, tidemark.ErrRedacted): // nothing is left to do
		check(p.submit(op))
	case succeeds(p.submit(op), refusal):
		w.live.add(r, e)
	}
}

func markTags(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	u := w.someUser(r)
	tagged := slices.DeleteFunc(r.messages(r.first), func(seq seqID) bool { return len(r.at(seq).tags) == 0 })
	if !r.has(u) || len(tagged) == 0 {
		return false
	}
	if p, seq := w.somePhone(s, u), pick(w, tagged); p != nil && p.online && !r.isUnmarkable(seq) && w.chance(2) {
		p.markTag(w, r, tidemark.TagMark{Tag: pick(w, r.at(seq).tags), Read: seq})
		return true
	}
	update := tidemark.DialogUpdate{Timeline: r.id}
	for range 1 + w.IntN(4) {
		seq := pick(w, tagged)
		mark := tidemark.TagMark{Tag: pick(w, r.at(seq).tags), Read: pick(w, []seqID{seq, pick(w, tagged), r.last()})}
		update.ReadTags = append(update.ReadTags, mark)
		r.markTag(u, mark)
	}
	w.log(s, "%s reads %v in %s", u, update.ReadTags, r.id)
	must(s.clients[u].UpdateDialogs(w.ctx, u, update))
	return true
}

func (p *phone) markTag(w *world, r *room, mark tidemark.TagMark) {
	w.log(w.live, "%s reads %v in %s", p, mark, r.id)
	p.awaitEnd(w, r)
	check(p.MarkTagRead(string(r.id), mark.Tag, uint64(mark.Read)))
	await(func() error { return p.hasSent(r) })
	r.markTag(p.user, mark)
}

func switchTagSettings(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if len(r.members) == 0 {
		return false
	}
	r.readersReact = !w.chance(4)
	r.moderatorsMentionAll = !w.chance(3)
	w.log(s, "in %s readers react: %v, only moderators mention all: %v", r.id, r.readersReact, r.moderatorsMentionAll)
	must(s.admin.SetParticipants(w.ctx, r.id, tidemark.ParticipantChange{
		ReadersReact: new(r.readersReact), ModeratorsMentionAll: new(r.moderatorsMentionAll),
	}))
	return true
}

// mentionThroughMute requires a notification. Other steps may overtake theirs.
func mentionThroughMute(w *world) bool {
	s := w.live
	r := w.someRoom(s)
	u := w.someUser(r)
	if !w.backend.mustNotify(w, r, u) {
		return false
	}
	mute, tag := dialogChange{action: muting, on: true}, pick(w, []string{"@all", "@" + string(u)})
	if tag != "@all" && w.chance(2) {
		mute = dialogChange{action: leveling, on: true, level: tidemark.NotifyNamedMentions}
	}
	s.updateDialog(w, r, u, mute)
	r.changeDialog(u, mute)
	s.post(w, r, "bot", tag)
	s.post(w, r, "bot", "media")
	w.backend.awaitNotification(notification{u, r.id, r.last() - 1}, true)
	return true
}
