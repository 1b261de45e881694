package model

import (
	"fmt"
	"slices"

	"tidemark"
	"tidemark/messenger/hooks/hook"
)

// These steps take a room across smallRoom, while a user has it open, and post to channels.

// someGroup returns a live room that can take any user. It is a channel only if it has outgrown fan-out.
func (w *world) someGroup() *room {
	for {
		if r := w.someRoom(w.live); r.id != channel && !r.direct {
			return r
		}
	}
}

// someRoomOf returns a live room of any kind, in which it has made some users writers.
func (w *world) someRoomOf(writers ...user) *room {
	r := w.someRoom(w.live)
	if r.direct {
		r = w.someGroup()
	}
	for _, u := range writers {
		w.enrol(r, u)
	}
	return r
}

// enrol makes a user a writer of a live room.
func (w *world) enrol(r *room, u user) {
	for s := w.live; r.refusalOfWrite(u) != nil; { // after a restore, its phone may leave again
		join := tidemark.Join{User: u, Role: tidemark.Writer, First: seqID(w.IntN(2))}
		w.log(s, "the backend adds %+v to %s", join, r.id)
		s.join(r, join)
		admit(w, s, r, func() { changeParticipants(w, s, r, r.joining(join)) })
		w.settle()
	}
}

// found gives a room the settings of a new conversation.
func (r *room) found() {
	r.founded, r.privateDeletions, r.quiet, r.everQuiet = true, true, true, true
	r.alwaysFanOut, r.readersReact = r.id != channel, r.id != channel
	r.limits = tidemark.ReactionLimits{PerUser: 8}
	r.setCollapsed(true)
}

func (r *room) joining(join tidemark.Join) tidemark.ParticipantChange {
	change := tidemark.ParticipantChange{Add: []tidemark.Join{join}}
	if r.id == channel {
		change.FanOut = new(false)
	}
	return change
}

func (s *site) dismiss(w *world, r *room, u user) {
	w.log(s, "the backend removes %s from %s", u, r.id)
	s.remove(r, u)
	changeParticipants(w, s, r, tidemark.ParticipantChange{Remove: []user{u}})
}

// resize takes a group across smallRoom in both directions, and leaves it on one side.
func resize(endsLarge bool) func(*world) bool {
	return func(w *world) bool {
		r, v := w.someGroup(), w.someViewer()
		w.enrol(r, v.user)
		defer v.open(w, r)()
		for _, large := range []bool{false, true, endsLarge} {
			if large {
				grow(w, r)
			} else {
				shrink(w, r, v.user)
			}
			w.live.post(w, r, pick(w, r.users()), "@"+string(pick(w, r.users())))
			w.settle()
			v.judgeReceipts(w, r)
		}
		return true
	}
}

func grow(w *world, r *room) {
	for !r.outgrown || len(r.members) <= smallRoom {
		w.enrol(r, pick(w, slices.DeleteFunc(slices.Clone(users), r.has)))
		w.crossed[toChannel] = w.crossed[toChannel] || r.outgrown
	}
}

// shrink leaves a group that the next joins will make a channel.
func shrink(w *world, r *room, staying user) {
	s, change := w.live, tidemark.ParticipantChange{FanOut: new(true), ChannelAbove: new(uint64(smallRoom))}
	for len(r.members) > smallRoom {
		if r.outgrown {
			_, err := s.admin.SetParticipants(w.ctx, r.id, change)
			succeeds(err, tidemark.ErrInvalid)
		}
		s.dismiss(w, r, pick(w, slices.DeleteFunc(r.users(), func(u user) bool { return u == staying })))
		w.settle()
	}
	w.log(s, "%s fans out up to %d members", r.id, smallRoom)
	must(s.admin.SetParticipants(w.ctx, r.id, change))
	w.crossed[toGroup] = w.crossed[toGroup] || r.outgrown
	r.alwaysFanOut = r.alwaysFanOut || r.outgrown
	r.mayOutgrow, r.outgrown = true, false
}

// postToChannel requires the notifications of a mention and of a post, which is then recalled.
func postToChannel(w *world) bool {
	s, b, r, u := w.live, w.backend, w.someGroup(), withoutDevices
	if other := s.rooms[channel]; !r.outgrown && !other.direct {
		r = other
	}
	if !r.isChannel() || b.down.Load() {
		return false
	}
	w.chosen = r.id
	w.enrol(r, u)
	unmute := dialogChange{action: muting}
	s.updateDialog(w, r, u, unmute)
	r.changeDialog(u, unmute)
	s.post(w, r, "bot", "@"+string(u))
	s.post(w, r, "bot")
	w.settle()
	post := r.last()
	b.awaitNotification(notification{u, r.id, post - 1}, true)
	if b.channelPosts == hook.ChannelsMembers {
		b.awaitNotification(notification{u, r.id, post}, false)
	}
	b.awaitTopic(hook.TypePosted, r, post)
	s.reviseAsBot(w, r, post, "")
	b.awaitTopic(hook.TypeRetracted, r, post)
	return true
}

// awaitTopic returns at once if the hook has no topics.
func (b *backend) awaitTopic(event string, r *room, seq seqID) {
	isIt := func(e hook.Event) bool { return e.Type == event && e.Timeline == r.id && e.SeqID == seq }
	await(func() error {
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.channelPosts == hook.ChannelsTopic && !slices.ContainsFunc(b.heard, isIt) {
			return fmt.Errorf("the backend has not heard that %d of %s was %s", seq, r.id, event)
		}
		return nil
	})
}
