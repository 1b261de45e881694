package hooked

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/jsonfile"
)

func at(second float64) time.Time {
	return time.Unix(1000, 0).Add(time.Duration(second * float64(time.Second)))
}

func idAt(room string, seq uint64) string { return fmt.Sprint(room, seq) }

func message(room string, seq uint64) Event {
	e := Event{ID: "message " + idAt(room, seq), Type: TypeMessage, Room: room, Seq: seq}
	e.Message.ID = idAt(room, seq)
	e.Message.Body = e.Message.ID
	return e
}

func undelivered(user, room string, first, last uint64) Event {
	e := message(room, last)
	e.ID = fmt.Sprint(user, room, first, last)
	e.Type = TypeUndelivered
	e.User = user
	e.First = first
	return e
}

func ack(room string, seq uint64, second float64) Ack {
	return Ack{User: "bob", Place: Place{room, seq}, Began: at(second), Ended: at(second + 0.1), Outcome: history.OK}
}

// good is a record without an anomaly. A message is due after 2 seconds, and all are in bob's inbox:
//
//	second  message
//	0       a1  stored in the room at 1
//	10      a2  stored in the inbox at 11
//	20      a3  stored at 40, which is after the event for b1
//	21      a4  the same
//	22      b1  never stored
//	30      b2  silent
//	31      b3  bob's own, and poison
//	35      a5  stored at 40, after it was due but maybe before it was judged
func good() *Record {
	r := &Record{Delay: 2 * time.Second, Rooms: map[string]Room{}, Inboxes: map[string][]Entry{}}
	for i, second := range []float64{0, 10, 20, 21, 22, 30, 31, 35} {
		name := string("aaaabbba"[i])
		room := r.Rooms[name]
		room.End++
		m := Message{ID: idAt(name, room.End), User: "alice", ServerTime: at(second), Silent: second == 30}
		if m.Poison = second == 31; m.Poison {
			m.User = "bob"
		}
		room.Messages = append(room.Messages, m)
		r.Rooms[name] = room
		r.Appends = append(r.Appends, Append{Place{name, room.End}, m.ID})
		r.Inboxes["bob"] = append(r.Inboxes["bob"], Entry{Place{name, room.End}, uint64(i + 1)})
	}
	r.Acks = []Ack{ack("a", 1, 1), ack("", 2, 11), ack("a", 5, 40)}
	r.Arrivals = []Arrival{
		{At: at(11), Events: []Event{message("a", 1), message("a", 2)}},
		{At: at(22), Events: []Event{message("a", 2), message("b", 1), message("a", 3), message("a", 4)}},
		{At: at(23), Events: []Event{undelivered("bob", "a", 3, 4)}},
		{At: at(25), Events: []Event{undelivered("bob", "b", 1, 1)}},
		{At: at(36), Events: []Event{message("a", 1), message("b", 2), message("a", 5)}},
	}
	r.Refused = []Event{message("b", 3)}
	return r
}

func (r *Record) arrive(second float64, e Event) {
	r.Arrivals = append(r.Arrivals, Arrival{At: at(second), Events: []Event{e}})
}

func TestGoodRecordPassesAndIsCounted(t *testing.T) {
	path := filepath.Join(t.TempDir(), File)
	if err := jsonfile.Write(path, good()); err != nil {
		t.Fatal(err)
	}
	r, err := jsonfile.Read[Record](path)
	if err != nil {
		t.Fatal(err)
	}
	want := Counts{Messages: 7, Undelivered: 2, Repeated: 2, Refused: 1, Stored: 2, Missed: 3}
	if found, counts := Check(r); len(found) > 0 || counts != want || counts.Idle() {
		t.Errorf("found %v in %v", found, counts)
	}
	if _, counts := Check(&Record{}); !counts.Idle() {
		t.Error("an empty record is not idle")
	}
}

var withdrawn = Event{ID: "withdrawn", Type: TypeWithdrawn, User: "bob", Room: "a", Seq: 4}

type change struct {
	name   string
	change func(*Record)
}

// changes has records by the one anomaly that they have, or by "" if they are right.
var changes = map[string][]change{
	Lost: {
		{"a message in the middle", func(r *Record) { r.Arrivals[1].Events = r.Arrivals[1].Events[:3] }},
		{"the last message", func(r *Record) { r.Arrivals[4].Events = r.Arrivals[4].Events[:2] }},
		{"a refused event is not kept", func(r *Record) { r.Refused = nil }},
		{"two messages share an id", func(r *Record) { r.Arrivals[4].Events[2].ID = message("a", 1).ID }},
		{"the cluster lost it", func(r *Record) { r.Appends = append(r.Appends, Append{Place{"a", 6}, "a6"}) }},
	},
	Disorder: {
		{"within a request", func(r *Record) { slices.Reverse(r.Arrivals[0].Events) }},
		{"a skipped one comes later", func(r *Record) { r.Arrivals[0].Events = nil }},
	},
	Wrong: {
		{"withdrawn, but only stored", func(r *Record) { r.arrive(50, withdrawn) }},
		{"a repetition has another id", func(r *Record) { r.Arrivals[4].Events[0].ID = "other" }},
		{"a message that nobody sent", func(r *Record) { r.arrive(50, message("a", 6)) }},
		{"a gap", func(r *Record) { r.arrive(50, Event{ID: "gap", Type: "gap"}) }},
		{"a bad signature", func(r *Record) { r.Arrivals[0].Invalid = "no matching signature" }},
		{"a good event is kept as refused", func(r *Record) { r.Refused = append(r.Refused, message("a", 1)) }},
		{"another text", func(r *Record) {
			e := undelivered("bob", "a", 5, 5)
			e.Message.Body = "a4"
			r.arrive(38, e)
		}},
	},
	Unnotified: {
		{"never stored", func(r *Record) { r.Arrivals[3].Events = nil }},
		{"stored after a later one's event", func(r *Record) { r.Arrivals[2].Events = nil }},
		{"the event ends early", func(r *Record) { r.Arrivals[2].Events[0] = undelivered("bob", "a", 3, 3) }},
		{"the event begins late", func(r *Record) { r.Arrivals[2].Events[0] = undelivered("bob", "a", 4, 4) }},
		{"the acknowledgement failed", func(r *Record) { r.Acks[2].Outcome = history.Fail }},
		{"another user stored it", func(r *Record) { r.Acks[2].User = "carol" }},
		{"only a repetition covers it", func(r *Record) {
			r.arrive(26, r.Arrivals[2].Events[0])
			r.Arrivals[2].Events[0] = undelivered("bob", "a", 3, 3)
			r.Arrivals[2].Events[0].ID = r.Arrivals[5].Events[0].ID
		}},
	},
	Needless: {
		{"stored in the room", func(r *Record) { r.arrive(50, undelivered("bob", "a", 1, 1)) }},
		{"stored in the inbox", func(r *Record) { r.arrive(50, undelivered("bob", "a", 2, 2)) }},
		{"silent", func(r *Record) { r.arrive(50, undelivered("bob", "b", 2, 2)) }},
		{"the sender's own", func(r *Record) { r.arrive(50, undelivered("bob", "b", 3, 3)) }},
		{"no recipient", func(r *Record) { r.arrive(50, undelivered("carol", "b", 1, 1)) }},
		{"too early", func(r *Record) { r.Arrivals[3].At = at(23.5) }},
	},
	StaleBadge: {
		{"the total has changed", func(r *Record) { r.Badges = map[string]uint64{"bob": 1} }},
		{"the true badge has a known id", func(r *Record) {
			r.Badges = map[string]uint64{"bob": 1}
			r.arrive(50, Event{ID: "x", Type: TypeBadge, User: "bob", Badge: 2, BadgeVersion: 1})
			r.arrive(51, Event{ID: "x", Type: TypeBadge, User: "bob", Badge: 1, BadgeVersion: 2})
		}},
	},
	"": {
		{"an old badge comes late, and Carol was never notified", func(r *Record) {
			r.Badges = map[string]uint64{"bob": 1, "carol": 3}
			r.arrive(50, Event{ID: "new", Type: TypeBadge, User: "bob", Badge: 1, BadgeVersion: 2})
			r.arrive(51, Event{ID: "old", Type: TypeBadge, User: "bob", Badge: 2, BadgeVersion: 1})
		}},
		{"read and withdrawn", func(r *Record) {
			r.Acks[2].Read = true
			r.arrive(50, withdrawn)
		}},
		{"stored late, with an event", func(r *Record) { r.arrive(38, undelivered("bob", "a", 5, 5)) }},
		{"maybe stored, without an event", func(r *Record) { r.Acks[1].Outcome = history.Unknown }},
		{"maybe stored, with an event", func(r *Record) {
			r.Acks[1].Outcome = history.Unknown
			r.arrive(13, undelivered("bob", "a", 2, 2))
		}},
		{"an append took effect after the end", func(r *Record) {
			messages := append(r.Rooms["b"].Messages, Message{ID: "b4", ServerTime: at(60)})
			r.Rooms["b"] = Room{Messages: messages, End: 3}
			r.Inboxes["bob"] = append(r.Inboxes["bob"], Entry{Place{"b", 4}, 9})
		}},
	},
}

func TestEachWrongRecordHasItsAnomaly(t *testing.T) {
	for want, all := range changes {
		for _, c := range all {
			r := good()
			c.change(r)
			found, _ := Check(r)
			if len(found) == 0 && want != "" {
				t.Errorf("%s: found nothing, want %s", c.name, want)
			}
			for _, a := range found {
				if a.Checker != want {
					t.Errorf("%s: found %s (%s), want %q", c.name, a.Checker, a.Summary, want)
				}
			}
		}
	}
}

// b1 and a5 were due together. The hook was stopped after the first event, and the next one found b1 stored.
func TestAHookMayStopBetweenTheEventsOfTwoRooms(t *testing.T) {
	r := good()
	r.Acks = append(r.Acks, ack("b", 1, 40))
	r.Arrivals[3] = Arrival{At: at(38), Events: []Event{undelivered("bob", "a", 5, 5)}}
	if found, _ := Check(r); len(found) > 0 {
		t.Errorf("found %v", found)
	}
}
