package participation

import (
	"fmt"
	"maps"
	"slices"

	"tidemark"
	"tidemark/jepsen/checker"
	"tidemark/jepsen/history"
)

// The names of the anomalies.
const (
	// Leak is something that a user has received from outside its participation.
	Leak = "participant-leak"
	// Miss is something from inside its participation that a user was not given, or not once and in order.
	Miss = "participant-miss"
	// BadWrite is an entry that its writer's role did not allow, or a room that contradicts the answer to a write.
	BadWrite = "participant-write"
	// BadMark is a cursor that lacks a confirmed mark, or has one that nobody has reported.
	BadMark = "participant-mark"
)

// maxAnomalies is how many anomalies of one name are described.
const maxAnomalies = 20

type judge struct {
	rooms  map[string]*room
	writes map[string]*Write
	found  []checker.Anomaly
	counts map[string]int
}

func (j *judge) add(name, room, format string, args ...any) {
	if j.counts[name]++; j.counts[name] <= maxAnomalies {
		summary := room + ": " + fmt.Sprintf(format, args...)
		j.found = append(j.found, checker.Anomaly{Checker: name, Timeline: room, Summary: summary})
	}
}

// Check returns the anomalies of a record, which must have the log of each room that its clients have used.
func Check(record *Record) []checker.Anomaly {
	j := &judge{rooms: map[string]*room{}, writes: map[string]*Write{}, counts: map[string]int{}}
	if !j.replay(record) {
		return j.found // without the model of each room, nothing else can be judged
	}
	for i := range record.Writes {
		j.answer(&record.Writes[i])
		j.order(&record.Writes[i])
	}
	for _, m := range record.Marks {
		if m.Stored < m.Confirmed || m.Stored > m.Reported {
			j.add(BadMark, tidemark.InboxPrefix+m.User, "the device's mark is %d; %d was confirmed, and %d reported",
				m.Stored, m.Confirmed, m.Reported)
		}
	}
	for i := range record.Signals {
		j.signal(&record.Signals[i])
	}
	for i := range record.Reads {
		j.read(&record.Reads[i])
	}
	j.subscriptions(record.Subscriptions)
	for i := range record.Inboxes {
		j.inbox(&record.Inboxes[i])
	}
	for _, name := range slices.Sorted(maps.Keys(j.counts)) {
		if more := j.counts[name] - maxAnomalies; more > 0 {
			j.found = append(j.found, checker.Anomaly{Checker: name, Summary: fmt.Sprintf("and %d more", more)})
		}
	}
	return j.found
}

// replay builds the model of each room, and reports whether its log consists of the recorded writes.
func (j *judge) replay(record *Record) bool {
	for i := range record.Writes {
		j.writes[record.Writes[i].ID] = &record.Writes[i]
	}
	for _, name := range slices.Sorted(maps.Keys(record.Rooms)) {
		r := &room{
			name: name, end: record.Rooms[name].End,
			seqs: map[string]uint64{}, revisions: map[uint64][]uint64{}, guests: map[string]*guest{},
		}
		j.rooms[name] = r
		for _, id := range record.Rooms[name].IDs {
			w := j.writes[id]
			if w == nil || w.Room != name || r.seqs[id] != 0 || w.Target > r.last() {
				j.add(BadWrite, name, "#%d is %q, which nobody can have written there", r.last()+1, id)
				return false
			}
			if !r.allows(w) {
				j.add(BadWrite, name, "#%d is the %s %s by %s, who was not allowed to", r.last()+1, w.Kind, id, w.User)
			}
			r.apply(w)
		}
	}
	return true
}

// allows reports whether a write may be the next entry.
func (r *room) allows(w *Write) bool {
	if w.User == "" {
		return true
	}
	now := r.guest(w.User).at(r.last())
	if now.role < tidemark.Writer {
		return false
	}
	if w.Target == 0 {
		return true
	}
	own := r.write(w.Target).User == w.User
	return w.Target >= now.first && (own || w.Kind == Recall && now.role == tidemark.Moderator)
}

// answer compares what a writer was told with the log.
func (j *judge) answer(w *Write) {
	r := j.rooms[w.Room]
	switch seq := r.seqs[w.ID]; {
	case w.Outcome == history.OK && seq != w.Seq:
		j.add(BadWrite, r.name, "the %s %s was acknowledged as #%d; the room has it as #%d", w.Kind, w.ID, w.Seq, seq)
	case w.Outcome == history.Fail && seq != 0:
		j.add(BadWrite, r.name, "the %s %s has failed with %s, and is #%d", w.Kind, w.ID, w.Reason, seq)
	case w.Kind == Append && w.User != "":
		j.denial(&w.Call, "an append", tidemark.Writer)
	}
}

// order finds an append that has overtaken the one that it was sent behind. Only a denial fails alone, and the lost
// answer of an append may have been one.
func (j *judge) order(w *Write) {
	r, before := j.rooms[w.Room], j.writes[w.After]
	if before == nil || r.seqs[w.ID] == 0 {
		return
	}
	if seq := r.seqs[before.ID]; seq > r.seqs[w.ID] || seq == 0 && before.Reason != "" && !before.Denied {
		j.add(BadWrite, r.name, "the append %s is #%d, and has overtaken %s", w.ID, r.seqs[w.ID], before.ID)
	}
}

// denial finds a call that was denied although its user had a role from its begin to its end.
func (j *judge) denial(c *Call, what string, role tidemark.ParticipantRole) {
	if !c.Denied {
		return
	}
	r := j.rooms[c.Room]
	low, high := r.reached(c.Began), r.possible(c.Ended)
	if !r.guest(c.User).ever(low, high, func(s state) bool { return s.role < role }) {
		j.add(Miss, r.name, "%s was denied %s at %v, and was a participant from #%d to #%d",
			c.User, what, c.Ended, low, high)
	}
}
