package model

import (
	"slices"

	"tidemark"
)

// These are the steps with the settings for reactions.

func (s *site) setQuiet(w *world, r *room, on bool) {
	if r.quiet == on {
		return
	}
	w.log(s, "%s has quiet reactions: %v", r.id, on)
	must(s.admin.SetParticipants(w.ctx, r.id, tidemark.ParticipantChange{QuietReactions: &on}))
	r.quiet, r.everQuiet = on, true
	if on {
		w.crossed[toQuiet] = true
	} else {
		w.crossed[toLoud] = true
	}
}

// switchQuiet has members react on both sides of a switch of the setting.
func switchQuiet(on bool) func(*world) bool {
	return func(w *world) bool {
		s, author := w.live, pick(w, users)
		r := w.someRoomOf(author)
		s.post(w, r, author)
		w.settle()
		target := r.last()
		for _, quiet := range []bool{!on, on} {
			s.setQuiet(w, r, quiet)
			for range 2 {
				s.react(w, r, w.someUser(r), tidemark.Reaction{Target: target, Key: "👍", Removed: w.chance(4)})
				w.settle()
			}
		}
		for _, p := range w.phones {
			if p.online && p.screen == r.id {
				p.judgeViews(w, r)
			}
		}
		return true
	}
}

// reactToLimit has a user give one reaction too many, and make room for it. The limits stay.
func reactToLimit(w *world) bool {
	s, u := w.live, pick(w, users)
	r, keys := w.someRoomOf(u), []string{"👍", "a/b", "🎉"}
	given := must(tidemark.NewReactionLimits(1+w.Uint32N(2), pick(w, [][]string{nil, keys})...))
	if r.limits.PerUser = given.PerUser; given.Keys != "" {
		r.limits.Keys = given.Keys
	}
	w.log(s, "%s allows each user %d reactions of %q", r.id, r.limits.PerUser, r.limits.KeyList())
	must(s.admin.SetParticipants(w.ctx, r.id, tidemark.ParticipantChange{ReactionLimits: &given}))
	s.post(w, r, pick(w, r.users()))
	w.settle()
	target := r.last()
	gives := func(key string, removed bool) bool {
		defer w.settle()
		return s.reactBySDK(w, r, u, newReaction(w, r, u, tidemark.Reaction{Target: target, Key: key, Removed: removed}))
	}
	if r.limits.Keys != "" {
		gives("👎", false)
	}
	for _, key := range keys[:r.limits.PerUser] {
		gives(key, false)
	}
	w.crossed[aboveLimit] = !gives(keys[2], false)
	w.crossed[belowLimit] = gives(keys[0], true) && gives(keys[2], false)
	return true
}

// takeUnsureDeliveries asks the cluster, since the reference does not know what is archived.
func (s *site) takeUnsureDeliveries(w *world) {
	for u, inbox := range s.inboxes {
		if !slices.ContainsFunc(inbox, func(d delivery) bool { return d.unsure }) {
			continue
		}
		lines, _ := s.readInbox(w, u)
		s.inboxes[u] = slices.DeleteFunc(inbox, func(d delivery) bool {
			return d.unsure && !slices.Contains(lines, deliveryLine(d.room, entryLine(d.seq, "")))
		})
		for i := range inbox {
			inbox[i].unsure = false
		}
	}
}
