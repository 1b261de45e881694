package model

import (
	"fmt"
	"slices"

	"tidemark"
	"tidemark/client"
)

// absence is what a phone misses in one room: likes, an edit and a recall of stored messages, and some posts.
type absence struct {
	// anyPhone may also take one without MaxBehind.
	anyPhone bool
	posts    int
	// removed says that its user loses its place at the end.
	removed bool
}

func (a absence) step(w *world) bool {
	s, p, fan := w.live, w.phones[slices.Index(users, withSkippingPhone)], withoutDevices
	if a.anyPhone {
		p = pick(w, w.phones)
	}
	p.comeBack(w)
	r := w.someRoomOf(p.user, fan)
	defer s.suspendLimits(w)()
	s.setQuiet(w, r, !w.chance(4))
	kept, edited, recalled := r.last()+1, r.last()+2, r.last()+3
	for range 3 {
		s.post(w, r, "bot")
	}
	w.settle()
	p.openAll(w)
	p.awaitEnd(w, r)
	p.sleepAndWake(w)
	p.rest(r)
	p.goOffline(w)
	p.skipped.Clear()

	s.reviseAsBot(w, r, edited, w.newText())
	s.reviseAsBot(w, r, recalled, "")
	for i := range maxBehind + 1 {
		s.reactBySDK(w, r, fan, newReaction(w, r, fan, tidemark.Reaction{Target: kept, Key: "👍", Removed: i%2 == 1}))
	}
	for range a.posts {
		s.post(w, r, "bot")
	}
	if a.removed {
		w.log(s, "the backend removes %s from %s", p.user, r.id)
		s.remove(r, p.user)
		must(s.admin.SetParticipants(w.ctx, r.id, tidemark.ParticipantChange{Remove: []user{p.user}}))
	}
	p.comeBack(w)
	await(func() error {
		if a.removed {
			return p.compareRole(r)
		}
		return p.compareEnd(r)
	})
	// No window has fetched anything, and the phone gets no time to make up for a recall that it has passed.
	check(p.lacks(map[string]bool{r.at(recalled).former[0]: true}, "was recalled while it was away"))
	a.judge(w, p, r, kept, edited)
	return true
}

// judge requires that a phone skips only for posts, and keeps the messages that it had stored.
func (a absence) judge(w *world, p *phone, r *room, stored ...seqID) {
	_, skipped := p.skipped.Load(r.id)
	maySkip := p.user == withSkippingPhone
	w.crossed[beyondBehind] = w.crossed[beyondBehind] || skipped
	mustSkip := maySkip && a.posts > maxBehind
	if !a.removed && skipped != mustSkip {
		failf("%s has missed %d posts of %s, and skipped: %v", p, a.posts, r.id, skipped)
	}
	if a.removed && r.isChannel() { // nothing brings the edit and the posts
		return
	}
	if !mustSkip {
		w.crossed[withinBehind] = w.crossed[withinBehind] || maySkip
		stored = append(stored, r.messages(r.last()+1-seqID(a.posts))...)
	}
	await(func() error {
		found := p.stored()
		for _, seq := range stored {
			if _, has := found[r.at(seq).text]; !has {
				return fmt.Errorf("%s lacks %s at %d after its return: %+v", p, r.at(seq).text, seq, p.timeline(r))
			}
		}
		return nil
	})
}

// reviseAsBot edits a message without tags, or recalls any if the text is empty.
func (s *site) reviseAsBot(w *world, r *room, seq seqID, text string) {
	w.log(s, "a bot revises %d of %s to %q", seq, r.id, text)
	if by := client.RevisedBy("bot"); text == "" {
		must(s.admin.Redact(w.ctx, r.id, seq, by))
	} else {
		must(s.admin.Revise(w.ctx, r.id, seq, client.Content{Payload: []byte(text)}, by, client.ReplaceContent()))
	}
	s.revise(r, seq, text)
	w.learn()
}
