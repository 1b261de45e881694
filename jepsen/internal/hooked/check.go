package hooked

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"tidemark/jepsen/checker"
	"tidemark/jepsen/history"
)

// The names of the anomalies.
const (
	// Lost is a message of which the backend has not heard.
	Lost = "hook-lost"
	// Disorder is a message that first arrived after a later one of its timeline.
	Disorder = "hook-order"
	// Wrong is a request or an event that does not fit what was appended.
	Wrong = "hook-wrong"
	// Unnotified is a message that no device has stored in time, and that no undelivered event covers.
	Unnotified = "undelivered-missing"
	// Needless is an undelivered event that came too early, or for a message that needs none.
	Needless = "undelivered-needless"
	// StaleBadge is a user whose newest badge is not its total.
	StaleBadge = "badge-stale"
)

const (
	// maxAnomalies is how many anomalies of one name are described.
	maxAnomalies = 20
	// clockSlack is how far the cluster clock may be from this machine's.
	clockSlack = 250 * time.Millisecond
)

// heard is the first arrival of an event.
type heard struct {
	Event
	at time.Time
}

type judge struct {
	*Record
	counts    Counts
	found     []checker.Anomaly
	described map[string]int
}

func (j *judge) add(name string, p Place, format string, args ...any) {
	if j.described[name]++; j.described[name] > maxAnomalies {
		return
	}
	summary := fmt.Sprintf(format, args...)
	if p.Room != "" {
		summary = fmt.Sprintf("%s #%d: %s", p.Room, p.Seq, summary)
	}
	j.found = append(j.found, checker.Anomaly{Checker: name, Timeline: p.Room, Summary: summary})
}

// message returns nil if the room has no such message.
func (j *judge) message(p Place) *Message {
	messages := j.Rooms[p.Room].Messages
	if p.Seq == 0 || p.Seq > uint64(len(messages)) {
		return nil
	}
	return &messages[p.Seq-1]
}

// Check returns the anomalies of a record, and what it has judged.
func Check(record *Record) ([]checker.Anomaly, Counts) {
	j := &judge{Record: record, described: map[string]int{}}
	var messages []heard
	undelivered := map[string][]heard{}
	events := j.deduplicate()
	for _, h := range events {
		p := Place{h.Room, h.Seq}
		switch m := j.message(p); {
		case h.Type == TypeBadge:
		case h.Type == TypeWithdrawn:
			j.checkWithdrawal(h)
		case h.Type != TypeMessage && h.Type != TypeUndelivered:
			j.add(Wrong, p, "nothing in the run explains an event of the type %q", h.Type)
		case m == nil || h.Message.ID != m.ID || h.Message.Body != m.ID:
			j.add(Wrong, p, "the %s event has the message %q with the text %q, and the room has not", h.Type,
				h.Message.ID, h.Message.Body)
		case h.Type == TypeMessage:
			messages = append(messages, h)
		default:
			undelivered[h.User] = append(undelivered[h.User], h)
			j.counts.Undelivered++
		}
	}
	j.checkMessages(messages)
	j.checkBadges(events)
	users := slices.Concat(slices.Collect(maps.Keys(j.Inboxes)), slices.Collect(maps.Keys(undelivered)))
	slices.Sort(users)
	for _, user := range slices.Compact(users) {
		j.checkUser(user, undelivered[user])
	}
	return j.found, j.counts
}

// deduplicate keeps the first event with each id, as a backend does. What only a repetition says is therefore lost.
func (j *judge) deduplicate() (first []heard) {
	seen := map[string]bool{}
	for _, a := range j.Arrivals {
		if a.Invalid != "" {
			j.add(Wrong, Place{}, "a request is not valid: %s", a.Invalid)
		}
		for _, e := range a.Events {
			if seen[e.ID] {
				j.counts.Repeated++
				continue
			}
			seen[e.ID] = true
			first = append(first, heard{e, a.At})
		}
	}
	return first
}

func (j *judge) checkMessages(events []heard) {
	arrived, newest := map[Place]bool{}, map[string]uint64{}
	for _, h := range events {
		p := Place{h.Room, h.Seq}
		if arrived[p] {
			j.add(Wrong, p, "it has arrived again under another id, %s", h.ID)
		} else if h.Seq < newest[h.Room] {
			j.add(Disorder, p, "it first arrived after #%d", newest[h.Room])
		}
		arrived[p] = true
		newest[h.Room] = max(newest[h.Room], h.Seq)
	}
	j.counts.Messages = len(arrived)
	j.counts.Refused = len(j.Refused)
	for _, e := range j.Refused {
		p := Place{e.Room, e.Seq}
		if m := j.message(p); m == nil || !m.Poison || e.Type != TypeMessage {
			j.add(Wrong, p, "its %s event is kept as refused, and the receiver has not refused it", e.Type)
			continue
		}
		arrived[p] = true
	}
	for _, a := range j.Appends {
		if m := j.message(a.Place); m == nil || m.ID != a.ID || a.Seq > j.Rooms[a.Room].End {
			j.add(Lost, a.Place, "the room lacks the acknowledged message %s", a.ID)
		}
	}
	for _, room := range slices.Sorted(maps.Keys(j.Rooms)) {
		for p := (Place{room, 1}); p.Seq <= j.Rooms[room].End; p.Seq++ {
			if !arrived[p] {
				j.add(Lost, p, "it has neither arrived, nor is it kept as refused")
			}
		}
	}
}

// storing returns when the first acknowledgement of an entry began that may have taken effect, and when the first one
// ended that has. Each is zero if there is none.
func storing(acks []Ack, e Entry) (possibly, surely time.Time) {
	for _, a := range acks {
		covers := a.Room == e.Room && a.Seq >= e.Seq || a.Room == "" && a.Seq >= e.InboxSeq
		if !covers || a.Outcome == history.Fail {
			continue
		}
		possibly = earlier(possibly, a.Began)
		if a.Outcome == history.OK {
			surely = earlier(surely, a.Ended)
		}
	}
	return possibly, surely
}

// earlier takes zero for never.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// checkUser judges the undelivered events of one user.
//
// A hook that is behind judges an entry late, and rightly sends nothing if a device has stored it by then. It judges
// the entries that are due together, and sends their events in the order of the rooms' names. It may be stopped between
// two of them. An entry therefore needs an event if it was never stored, or only after the event for a later entry had
// arrived whose room is not before its own.
func (j *judge) checkUser(user string, events []heard) {
	acks := slices.DeleteFunc(slices.Clone(j.Acks), func(a Ack) bool { return a.User != user })
	// begun has when the first event arrived that begins at a message.
	begun, covered := map[Place]time.Time{}, map[Place]bool{}
	for _, h := range events {
		first := Place{h.Room, h.First}
		if h.First > h.Seq || !slices.ContainsFunc(j.Inboxes[user], func(e Entry) bool { return e.Place == first }) {
			j.add(Needless, first, "an event up to #%d begins here, and the inbox of %s has no such entry", h.Seq, user)
			continue
		}
		begun[first] = earlier(begun[first], h.at)
		for p := first; p.Seq <= h.Seq; p.Seq++ {
			covered[p] = true
		}
	}
	// later has when the first event for a later entry arrived, by its room.
	later := map[string]time.Time{}
	for _, e := range slices.Backward(j.Inboxes[user]) {
		m := j.message(e.Place)
		if m == nil {
			j.add(Lost, e.Place, "the inbox of %s has it, and the room has not", user)
			continue
		}
		at, has := begun[e.Place]
		later[e.Room] = earlier(later[e.Room], at)
		var judgedBy time.Time
		for room, arrived := range later {
			if room >= e.Room {
				judgedBy = earlier(judgedBy, arrived)
			}
		}
		due := m.ServerTime.Add(j.Delay)
		possibly, surely := storing(acks, e)
		switch {
		case m.Silent || m.User == user:
			if has {
				j.add(Needless, e.Place, "%s has an event for it, and it is silent or the user's own", user)
			}
		case has && at.Before(due.Add(-clockSlack)):
			j.add(Needless, e.Place, "the event for %s came %v before it was due", user, due.Sub(at))
		case !surely.IsZero() && surely.Before(due.Add(-clockSlack)):
			j.counts.Stored++
			if has {
				j.add(Needless, e.Place, "%s has an event for it, and stored it %v before it was due", user,
					due.Sub(surely))
			}
		case e.Seq <= j.Rooms[e.Room].End && (possibly.IsZero() || !judgedBy.IsZero() && judgedBy.Before(possibly)):
			j.counts.Missed++
			if !covered[e.Place] {
				j.add(Unnotified, e.Place, "no device of %s has stored it in time, and no event covers it", user)
			}
		}
	}
}
