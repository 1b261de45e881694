package participation

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"tidemark"
	"tidemark/jepsen/history"
)

// room is the model of one conversation. A position p is its state after the entry with SeqId p.
type room struct {
	name string
	end  uint64
	// writes has the write of SeqId n at n-1.
	writes []*Write
	seqs   map[string]uint64
	// revisions has the SeqIds of the edits and the recall of each message.
	revisions map[uint64][]uint64
	guests    map[string]*guest
}

// guest is what a room's log means for one user.
type guest struct {
	// states are in the order of the log. The first is that of a stranger, at position 0.
	states []state
	// inbox is what the user's inbox must have of the room, and delivered the SeqIds that it refers to.
	inbox     []due
	delivered map[uint64]bool
}

// state holds from a position until the next state. It has no role while the user is no participant.
type state struct {
	from  uint64
	role  tidemark.ParticipantRole
	first uint64
	// removal is the SeqId of the removal that ends the participation, or the highest one.
	removal uint64
}

// due is an entry of an inbox. It is caused by the entry with a SeqId, and refers to that unless it has an event.
type due struct {
	seq   uint64
	event string
}

func (r *room) last() uint64 { return uint64(len(r.writes)) }

func (r *room) write(seq uint64) *Write { return r.writes[seq-1] }

// message returns the message that an entry is about: the entry itself, unless it is a revision.
func (r *room) message(seq uint64) uint64 {
	if target := r.write(seq).Target; target != 0 {
		return target
	}
	return seq
}

func (r *room) guest(user string) *guest {
	if r.guests[user] == nil {
		r.guests[user] = &guest{states: []state{{}}, delivered: map[uint64]bool{}}
	}
	return r.guests[user]
}

// apply adds the next entry.
func (r *room) apply(w *Write) {
	r.writes = append(r.writes, w)
	seq := r.last()
	r.seqs[w.ID] = seq
	switch w.Kind {
	case Join:
		r.guest(w.Subject).join(seq, w)
	case Remove:
		r.guest(w.Subject).remove(seq)
	case Edit, Recall:
		r.revisions[w.Target] = append(r.revisions[w.Target], seq)
	}
	message := r.message(seq)
	for _, g := range r.guests {
		// A recall also reaches those who could read the message before they left.
		couldRead := func(s state) bool { return s.role != 0 && s.first <= message && message < s.removal }
		if couldRead(g.at(seq)) || w.Kind == Recall && slices.ContainsFunc(g.states, couldRead) {
			g.inbox = append(g.inbox, due{seq: seq})
			g.delivered[seq] = true
		}
	}
}

func (g *guest) join(seq uint64, w *Write) {
	before := g.at(seq)
	after := state{from: seq, role: w.Role, first: before.first, removal: math.MaxUint64}
	event := tidemark.EventChanged
	if before.role == 0 {
		event = tidemark.EventJoined
		after.first = seq
	}
	if w.History {
		after.first = 1
	}
	if after.role != before.role || after.first != before.first {
		g.states = append(g.states, after)
		g.inbox = append(g.inbox, due{seq, fmt.Sprint(event, " ", after.role, " ", after.first)})
	}
}

func (g *guest) remove(seq uint64) {
	if g.at(seq).role == 0 {
		return
	}
	for i := len(g.states) - 1; g.states[i].role != 0; i-- {
		g.states[i].removal = seq
	}
	g.states = append(g.states, state{from: seq})
	g.inbox = append(g.inbox, due{seq, tidemark.EventRemoved})
}

func (g *guest) index(position uint64) int {
	return sort.Search(len(g.states), func(i int) bool { return g.states[i].from > position }) - 1
}

func (g *guest) at(position uint64) state { return g.states[g.index(position)] }

// ever reports whether the test holds at some position from low to high.
func (g *guest) ever(low, high uint64, test func(state) bool) bool {
	return slices.ContainsFunc(g.states[g.index(low):g.index(max(low, high))+1], test)
}

// covers reports whether one participation of a user spans the SeqIds from low to high. A join with the whole history
// excuses nothing that was received before it was asked for.
func (r *room) covers(g *guest, low, high uint64, received time.Duration) bool {
	return slices.ContainsFunc(g.states, func(s state) bool {
		return s.role != 0 && s.first <= low && high < s.removal && r.write(s.from).Began <= received
	})
}

// reached returns a position that the room had certainly reached at a time.
func (r *room) reached(at time.Duration) uint64 {
	seq := r.last()
	for seq > 0 && (r.write(seq).Outcome != history.OK || r.write(seq).Ended >= at) {
		seq--
	}
	return seq
}

// possible returns a position that the room had certainly not passed at a time.
func (r *room) possible(at time.Duration) uint64 {
	seq := uint64(0)
	for seq < r.last() && r.write(seq+1).Began <= at {
		seq++
	}
	return seq
}
