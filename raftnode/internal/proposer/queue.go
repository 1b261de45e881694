package proposer

import (
	"slices"

	"tidemark/internal/raftlog"
)

const (
	// entryWeight is the weight up to which an entry is filled. The rest of the bound is for the one trim of the
	// removal trail that a removal may cause.
	entryWeight = raftlog.MaxEntryWeight - raftlog.MaxTrimMessages
	lightWeight = raftlog.LightWeight
)

// queue has the groups that wait, and decides which of them make the next entry.
//
//   - Light groups go first, in the order of their arrival.
//   - Heavy groups fill the rest of the entry, by turns. They never pass a light group that came before them.
//   - A heavy group that an entry has passed over begins the next one, so light work does not starve it.
//   - A command that outweighs an entry goes alone, when nothing is in flight: Raft might otherwise apply both in one
//     batch, and the earlier callers would wait for it. Light work gets an entry between any two such commands.
type queue struct {
	scale *scale
	light []*Pending
	heavy turns
	// owed is the heavy group that begins the next entry, or nil.
	owed *Pending
	// commands and bytes are the size of all groups, and arrivals counts the groups.
	commands, bytes, arrivals int
}

// entry is the groups of one log entry.
type entry struct {
	groups                  []*Pending
	commands, bytes, weight int
}

func (e *entry) isOverweight() bool { return e.weight > entryWeight }

// flying says what is in flight.
type flying struct{ entries, overweight int }

func (f *flying) count(e *entry, n int) {
	f.entries += n
	if e.isOverweight() {
		f.overweight += n
	}
}

// add queues a group, or returns why not. It stays behind after, which may be nil.
func (q *queue) add(p, after *Pending) error {
	if p.heavy {
		if err := q.heavy.admit(p); err != nil {
			return err
		}
	}
	q.arrivals++
	p.arrival = q.arrivals
	q.commands += len(p.commands)
	q.bytes += p.bytes
	if p.heavy || q.heavy.has(after) {
		q.heavy.add(p, after)
	} else {
		q.light = append(q.light, p)
	}
	return nil
}

// withdraw removes a heavy group that still waits, and reports whether it did. No group may stay behind it.
func (q *queue) withdraw(p *Pending) bool {
	if !q.heavy.has(p) {
		return false
	}
	if q.owed == p {
		q.owed = nil
	}
	q.heavy.remove(p)
	q.commands -= len(p.commands)
	q.bytes -= p.bytes
	return true
}

// all returns the groups that wait.
func (q *queue) all() []*Pending { return slices.Concat(q.light, q.heavy.waiting) }

// take removes the groups of the next entry. It may return none while entries are in flight.
func (q *queue) take(f flying) (e entry) {
	e.bytes = entryHeadBytes + envelopeBytes
	if q.owed != nil {
		if q.takeHeavy(&e, q.owed, f); len(e.groups) == 0 {
			return e
		}
		q.owed = nil
		for e.weight < entryWeight/2 && q.takeHeavy(&e, q.nextHeavy(), f) {
		}
	}
	served := len(e.groups) > 0
	for len(q.light) > 0 && q.move(&e, q.light[0], f) {
		q.light[0] = nil
		q.light = q.light[1:]
	}
	for q.takeHeavy(&e, q.nextHeavy(), f) {
		served = true
	}
	next := q.nextHeavy()
	if next != nil && f.overweight == 0 && !e.isOverweight() && (!served || q.weightOf(next) > entryWeight) {
		q.owed = next
	}
	return e
}

// nextHeavy returns the heavy group whose turn it is, or nil.
func (q *queue) nextHeavy() *Pending {
	next := q.heavy.next()
	if next == nil || len(q.light) > 0 && q.light[0].arrival < next.arrival {
		return nil
	}
	return next
}

func (q *queue) takeHeavy(e *entry, p *Pending, f flying) bool {
	whole := p != nil && q.move(e, p, f)
	if whole {
		q.heavy.serve(p)
	}
	return whole
}

func (q *queue) weightOf(p *Pending) (weight int) {
	for i := range p.loads {
		weight += q.scale.now(&p.loads[i])
	}
	return weight
}

// move adds a group to the entry if it fits, and reports that. Of a group that fits into no entry, an empty one gets
// the first part.
func (q *queue) move(e *entry, p *Pending, f flying) (whole bool) {
	weight := q.weightOf(p)
	switch {
	case e.commands+len(p.commands) > raftlog.MaxEntryCommands:
		return false
	case e.bytes+p.bytes+len(p.commands)*perCommandBytes > raftlog.MaxEntryBytes:
		return false
	case e.weight+weight <= entryWeight:
		q.put(e, p, weight)
		return true
	case len(e.groups) > 0 || f.entries > 0:
		return false
	case len(p.commands) == 1:
		q.put(e, p, weight)
		return true
	}
	n := 1
	for weight = q.scale.now(&p.loads[0]); weight+q.scale.now(&p.loads[n]) <= entryWeight; n++ {
		weight += q.scale.now(&p.loads[n])
	}
	q.put(e, p.split(n), weight)
	return false
}

func (q *queue) put(e *entry, p *Pending, weight int) {
	for i := range p.loads {
		q.scale.take(&p.loads[i])
	}
	q.commands -= len(p.commands)
	q.bytes -= p.bytes
	e.groups = append(e.groups, p)
	e.commands += len(p.commands)
	e.bytes += p.bytes + len(p.commands)*perCommandBytes
	e.weight += weight
}
