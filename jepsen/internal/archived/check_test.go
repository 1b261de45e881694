package archived

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/jsonfile"
)

var start = time.Unix(1_800_000_000, 0)

func at(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }

// madeUp is a correct run. The object "first" is thawed for a redaction, "second" takes its place, and "orphan" was
// stored damaged.
type madeUp struct {
	*Record
	*history.History
}

func newMadeUp() madeUp {
	m := madeUp{History: &history.History{Meta: history.Meta{Started: start}}}
	m.Record = &Record{
		Grace: 10 * time.Second,
		Objects: map[string]*Object{
			"first": {
				Stored: at(1), Served: at(1), Deleted: at(19), Intact: true, Texts: []string{"m1", "e1", "m2"},
				Run: &Run{Timeline: "a", First: 1, Last: 2, From: at(2), Until: at(8)},
			},
			"second": {
				Stored: at(12), Served: at(12), Intact: true, Texts: []string{"m2"},
				Run: &Run{Timeline: "a", First: 1, Last: 4, From: at(13), Until: at(40)},
			},
			"orphan": {Stored: at(11), Served: at(11), Deleted: at(30)},
		},
		End:      End{Listed: []string{"c.1/owner.json", "second"}, Needed: []string{"second"}},
		Verified: []Verification{{Node: "n1", Runs: 1, Gets: 1}},
	}
	m.add(0, history.Operation{Kind: history.KindRevised, Revise: &history.Revise{MessageID: "e1", Target: 1}})
	m.add(4, history.Operation{Kind: history.KindRevised, Messages: []history.Seen{
		{SeqID: 1, MessageID: "m1"}, {SeqID: 2, MessageID: "m2"}, {SeqID: 3, MessageID: "e1"},
	}})
	m.add(9, history.Operation{
		Kind: history.KindRevised, Revise: &history.Revise{MessageID: "r1", Target: 1, Redact: true},
	})
	m.Faults = []history.Fault{{Name: Outage, From: 20 * time.Second, To: 26 * time.Second}}
	m.add(22, unary("m3", ""))
	m.add(24, unary("m4", ""))
	m.add(25, unary("m3", history.ArchiveUnavailable)) // A retry may need the archive.
	return m
}

func unary(id, failure string) history.Operation {
	return history.Operation{
		Kind: history.KindAppend, Via: history.ViaUnary, Items: []history.Item{{MessageID: id}}, Error: failure,
	}
}

func (m madeUp) add(second int, op history.Operation) {
	op.ID, op.Timeline, op.Outcome = int64(len(m.Operations)+1), "a", history.OK
	if op.Error != "" {
		op.Outcome = history.Fail
	}
	op.Invoked = time.Duration(second) * time.Second
	op.Completed = op.Invoked + time.Millisecond
	m.Operations = append(m.Operations, op)
}

func TestACorrectRunPasses(t *testing.T) {
	m, path := newMadeUp(), filepath.Join(t.TempDir(), File)
	if err := jsonfile.Write(path, m.Record); err != nil {
		t.Fatal(err)
	}
	loaded, err := jsonfile.Read[Record](path)
	if err != nil {
		t.Fatal(err)
	}
	found, counts := Check(loaded, m.History)
	want := Counts{
		Archived: 2, Thawed: 1, Orphans: 1, Collected: 2, Kept: 1, ColdReads: 1, Redactions: 1, RedactedTexts: 2,
		Unavailable: 1, InOutage: 2,
	}
	if len(found) > 0 || counts != want {
		t.Errorf("found %v with %+v; want nothing with %+v", found, counts, want)
	}
}

var wrongs = []struct {
	name, want string
	change     func(m madeUp)
}{
	{"a dropped put", Lost, func(m madeUp) { m.Objects["second"].Stored = time.Time{} }},
	{"a damaged put", Lost, func(m madeUp) { m.Objects["second"].Intact = false }},
	{"a deletion under a run", Lost, func(m madeUp) { m.Objects["second"].Deleted = at(39) }},
	{"no marker", Lost, func(m madeUp) { m.End.Listed = []string{"second"} }},
	{"no read-back", Unverified, func(m madeUp) { m.Objects["second"].Served = time.Time{} }},
	{"a late read-back", Unverified, func(m madeUp) { m.Objects["second"].Served = at(14) }},
	{"a short grace", Early, func(m madeUp) { m.Objects["first"].Deleted = at(17) }},
	{"an orphan that stays", Orphan, func(m madeUp) { m.End.Listed = append(m.End.Listed, "orphan") }},
	{"a foreign name", Orphan, func(m madeUp) { m.End.Listed = append(m.End.Listed, "c.1/other") }},
	{"a redacted message", Redacted, func(m madeUp) { m.Objects["second"].Texts = []string{"m1"} }},
	{"the edit of a redacted message", Redacted, func(m madeUp) { m.Objects["second"].Texts = []string{"e1"} }},
	{"a text that a chat has recalled", Redacted, func(m madeUp) {
		m.Chats = []Chat{{Prefix: "a", Recalled: []string{"m2"}}}
	}},
	{"a chat without a run", Idle, func(m madeUp) { m.Chats = []Chat{{Prefix: "b"}} }},
	{"a chat without an archived recall", Idle, func(m madeUp) {
		m.Chats = []Chat{{Prefix: "a", Recalled: []string{"m9"}}}
	}},
	{"damage by a read", Damaged, func(m madeUp) {
		m.add(30, history.Operation{Kind: history.KindRead, Error: history.ArchiveDamaged})
	}},
	{"damage by an item", Damaged, func(m madeUp) {
		m.add(30, history.Operation{Kind: history.KindBatch, Items: []history.Item{{Error: history.ArchiveDamaged}}})
	}},
	{"damage by a verification", Damaged, func(m madeUp) { m.Verified[0].Problems = []string{"second"} }},
	{"a new message that is refused", Stall, func(m madeUp) { m.add(30, unary("m5", history.ArchiveUnavailable)) }},
	{"a silence at the start", Stall, func(m madeUp) { m.Faults[0].From = 18 * time.Second }},
	{"a silence at the end", Stall, func(m madeUp) { m.Faults[0].To = 28 * time.Second }},
	{"a verification from the cache", Idle, func(m madeUp) { m.Verified[0].Gets = 0 }},
	{"no outage", Idle, func(m madeUp) { m.Faults = nil }},
	{"no orphan", Idle, func(m madeUp) { delete(m.Objects, "orphan") }},
	{"no thaw", Idle, func(m madeUp) { m.Objects["second"].Run.First = 3 }},
	{"no cold read", Idle, func(m madeUp) { m.Objects["first"].Run.From = at(5) }},
	{"no redacted text", Idle, func(m madeUp) { m.Operations[2].Outcome = history.Unknown }},
}

func TestEachWrongIsFoundAlone(t *testing.T) {
	for _, w := range wrongs {
		m := newMadeUp()
		w.change(m)
		found, _ := Check(m.Record, m.History)
		var names []string
		for _, a := range found {
			names = append(names, a.Checker)
		}
		if !slices.Equal(names, []string{w.want}) {
			t.Errorf("%s: found %v, want only %s", w.name, found, w.want)
		}
	}
}
