package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/query"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/depth"
)

const moved = "conv/1"

// An export of a timeline with random appends, edits, redactions, trims and deletions creates the
// same timeline elsewhere, in calls of any size, with restarts and repetitions in between. Then the
// source changes again, and the copy follows. Each intermediate state can be read and is undamaged.
// With every other seed, source and copy also compact their entries, independently.
func TestImportOfRandomHistories(t *testing.T) {
	t.Parallel()
	for seed := range depth.Pick[uint64](2, 40) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 15))
			compacting := seed%2 == 1
			var exports []Import
			source, target := newBench(t, crashfs.New()), newBench(t, crashfs.New())
			for _, b := range []*bench{source, target} {
				b.next(RaiseLevel{Level: Level}.Encode())
			}
			for range 1 + random.IntN(3) {
				known, err := target.store.Head(moved)
				if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
					t.Fatal(err)
				}
				source.live(random, 10+random.IntN(60), known.Last, compacting)
				exports = append(exports, exportOf(t, source))
				target.importAll(random, exports[len(exports)-1], compacting)
				compareMoved(t, source, target, compacting)
			}
			for _, older := range exports {
				before := target.page()
				target.importAll(random, older, false)
				if after := target.page(); after.Head != before.Head || !reflect.DeepEqual(after.Messages, before.Messages) {
					t.Fatalf("an older export, again, has changed %+v to %+v", before.Head, after.Head)
				}
			}
		})
	}
}

// compact compacts the timeline from a SeqID on.
func (b *bench) compact(first tidemark.SeqID) {
	b.t.Helper()
	if result := b.next(Tidy{Timeline: moved, First: max(first, 1), Last: first + 500, Compact: true}.Encode())[0].(TidyResult); result.Err != nil {
		b.t.Fatal(result.Err)
	}
}

// live appends, edits, redacts, trims, deletes and perhaps compacts at random. It removes no
// message after keep, because the copy does not have it yet.
func (b *bench) live(random *rand.Rand, commands int, keep tidemark.SeqID, compacting bool) {
	b.t.Helper()
	for range commands {
		head, err := b.store.Head(moved)
		if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
			b.t.Fatal(err)
		}
		id := fmt.Sprint("m", b.machine.Applied().Index)
		content := draft(moved, id, fmt.Sprint("content ", random.IntN(3)))
		content.Sender = []string{"", "alice#phone", "bob"}[random.IntN(3)]
		switch kind := random.IntN(12); {
		case kind < 5 || head.Last == 0:
			b.next(Append{Draft: content}.Encode())
		case kind < 8:
			b.next(Revise{Draft: content, SeqID: 1 + tidemark.SeqID(random.Uint64N(uint64(head.Last)))}.Encode())
		case kind == 8:
			content.Payload = nil
			b.next(Revise{Draft: content, SeqID: 1 + tidemark.SeqID(random.Uint64N(uint64(head.Last))), Redact: true}.Encode())
		case random.IntN(4) == 0:
			first := head.First + tidemark.SeqID(random.Uint64N(head.Count()+1))
			if keep == 0 || first <= keep+1 {
				b.next(Trim{Timeline: moved, First: first}.Encode())
			}
		case kind == 10 && compacting:
			b.compact(head.First + tidemark.SeqID(random.IntN(20)))
		case kind == 11 && random.IntN(8) == 0 && (keep == 0 || head.Last <= keep):
			b.next(DeleteTimeline{Timeline: moved}.Encode(), Append{Draft: content}.Encode())
		}
	}
}

func (b *bench) page() query.Page {
	b.t.Helper()
	page, err := b.store.Read(query.Range{Timeline: moved, Start: query.StartSeq, Seq: 1, Limit: 10_000, MaxBytes: 1 << 30})
	if err != nil {
		b.t.Fatal(err)
	}
	return page
}

// exportOf exports the timeline as lines, and returns them as an import.
func exportOf(t *testing.T, b *bench) Import {
	t.Helper()
	page := b.page()
	c := Import{Timeline: moved, First: page.Head.First, Previous: page.PreviousDigest}
	if c.First == 1 {
		c.Previous = tidemark.Digest{}
	}
	if len(page.Messages) == 0 {
		c.PreviousTime = page.Head.LastTime
	}
	for i := range page.Messages {
		_, item, err := itemOf(lineOf(t, &page.Messages[i]))
		if err != nil {
			t.Fatal(err)
		}
		c.Items = append(c.Items, item)
	}
	return c
}

func lineOf(t testing.TB, m *tidemark.Message) []byte {
	t.Helper()
	record := exchange.FromMessage(m)
	line, err := record.AppendLine(nil)
	if err != nil {
		t.Fatal(err)
	}
	return line
}

// itemOf returns a line as an item of an import, and its SeqID.
func itemOf(line []byte) (tidemark.SeqID, ImportItem, error) {
	record, err := exchange.Decode(line)
	if err != nil {
		return 0, ImportItem{}, err
	}
	m, err := record.Message()
	if r := m.Revises; r != nil && r.Compacted {
		*r = tidemark.Revises{Compacted: true}
	} else if r != nil {
		r.Superseded, r.Gone = !r.Redacted && (r.Superseded || r.Gone), false
	}
	return m.SeqID, ImportItem{Draft: m.Draft, ServerTime: m.ServerTime, Digest: m.Digest, Revision: m.Revision, Revises: m.Revises}, err
}

// importAll imports in several commands, repeats some of them, and perhaps compacts in between.
func (b *bench) importAll(random *rand.Rand, whole Import, compacting bool) {
	b.t.Helper()
	part := whole
	for done := 0; done == 0 || done < len(whole.Items); {
		part.Items = whole.Items[done:min(len(whole.Items), done+1+random.IntN(20))]
		if result := b.next(part.Encode())[0].(ImportResult); result.Err != nil {
			b.t.Fatalf("items from %d on: %v", part.First, result.Err)
		}
		if random.IntN(4) == 0 {
			if result := b.next(part.Encode())[0].(ImportResult); result.Err != nil || result.Duplicates != len(part.Items) {
				b.t.Fatalf("items from %d on, again: %+v", part.First, result)
			}
		}
		b.page() // every state can be read
		if compacting && random.IntN(4) == 0 {
			b.compact(part.First)
		}
		if random.IntN(6) == 0 {
			b.check()
			b.reopen()
		}
		if len(part.Items) == 0 {
			return
		}
		done += len(part.Items)
		part.First, part.Previous = part.First+tidemark.SeqID(len(part.Items)), part.Items[len(part.Items)-1].Digest
	}
}

// compareMoved compares everything that both hold of the timeline, and its unread counts.
func compareMoved(t *testing.T, source, target *bench, compacting bool) {
	t.Helper()
	want := source.page()
	if head := target.page().Head; head.First < want.Head.First {
		target.next(Trim{Timeline: moved, First: want.Head.First}.Encode())
	}
	if compacting {
		source.compact(want.Head.First)
		target.compact(want.Head.First)
		want = source.page()
	}
	got := target.page()
	for _, messages := range [][]tidemark.Message{got.Messages, want.Messages} {
		for i := range messages {
			if r := messages[i].Revises; r != nil && r.Compacted {
				messages[i].ServerTime = 0 // any time of its run is right
			}
		}
	}
	for _, head := range []*tidemark.Head{&got.Head, &want.Head} {
		head.Number, head.CreatedTime = 0, 0
	}
	if got.Head != want.Head || got.PreviousDigest != want.PreviousDigest || len(got.Messages) != len(want.Messages) {
		t.Fatalf("%d messages, %+v; want %d, %+v", len(got.Messages), got.Head, len(want.Messages), want.Head)
	}
	for i := range want.Messages {
		if !reflect.DeepEqual(got.Messages[i], want.Messages[i]) {
			t.Fatalf("message %+v, revision %+v, of %+v; want %+v, %+v, %+v", got.Messages[i], got.Messages[i].Revision, got.Messages[i].Revises,
				want.Messages[i], want.Messages[i].Revision, want.Messages[i].Revises)
		}
	}
	var unread [2]uint64
	for i, b := range []*bench{source, target} {
		b.next(Ack{Reader: "alice", Items: []AckItem{{Timeline: moved, Read: seq(0), Floor: seq(1)}}, Rewind: true}.Encode())
		page, err := b.store.Conversations("alice", nil, 1)
		if err != nil || len(page.Unread) != 1 {
			t.Fatal(page, err)
		}
		unread[i] = page.Unread[0]
	}
	if unread[0] != unread[1] {
		t.Fatalf("%d unread; want %d", unread[1], unread[0])
	}
	target.check()
}

// An impossible history is refused with the name of the wrong field, and nothing is imported.
func TestImportOfWrongRevisions(t *testing.T) {
	t.Parallel()
	source := newBench(t, crashfs.New())
	source.next(RaiseLevel{Level: Level}.Encode())
	source.next(
		appendOf(moved, "m1", "helo"), appendOf(moved, "m2", "secret"),
		Revise{Draft: draft(moved, "r1", "hello"), SeqID: 1}.Encode(), Revise{Draft: draft(moved, "r2", ""), SeqID: 2, Redact: true}.Encode(),
	)
	for name, test := range map[string]struct {
		field  string
		change func(items []ImportItem)
	}{
		"an edit that nobody made": {"items[2].revises.content_hash", func(items []ImportItem) { items[0].Draft.Payload = []byte("mallory") }},
		"another entry":            {"items[2].revises.content_hash", func(items []ImportItem) { items[2].Revises.Content[0]++ }},
		"no revision":              {"items[0].revision.revision", func(items []ImportItem) { items[0].Revision.Number = 0 }},
		"redacted content":         {"items[1].revision.redacted", func(items []ImportItem) { items[1].Draft.Payload = []byte("secret") }},
		"not redacted":             {"items[3].revises.revision", func(items []ImportItem) { items[1].Revision.Redacted = false }},
		"an entry of itself":       {"items[2].revises.seq_id", func(items []ImportItem) { items[2].Revises.SeqID = 3 }},
		"an entry of an entry":     {"items[3].revises.seq_id", func(items []ImportItem) { items[3].Revises.SeqID = 3 }},
		"an entry without number":  {"items[2].revises.revision", func(items []ImportItem) { items[2].Revises.Number = 0 }},
		"a redaction with a hash":  {"items[3].revises.content_hash", func(items []ImportItem) { items[3].Revises.Content[0]++ }},
		"one revision twice": {"items[3].revises.revision", func(items []ImportItem) {
			items[3].Draft, items[3].Revises = draft(moved, "r3", "hello"), items[2].Revises
		}},
		"compacted with a name":      {"items[2].revises.compacted", func(items []ImportItem) { items[2].Revises = &tidemark.Revises{Compacted: true} }},
		"compacted without a digest": {"items[2].digest", func(items []ImportItem) { items[2] = compactedItem(items[2].ServerTime, tidemark.Digest{}) }},
		"both":                       {"items[0].revises", func(items []ImportItem) { items[0].Revises = items[2].Revises }},
	} {
		t.Run(name, func(t *testing.T) {
			c := exportOf(t, source)
			for i := range c.Items {
				c.Items[i].Digest = tidemark.Digest{}
			}
			test.change(c.Items)
			target := newBench(t, crashfs.New())
			target.next(RaiseLevel{Level: Level}.Encode())
			wantRefused(t, target.next(c.Encode())[0], test.field)
			if heads := target.heads(); len(heads) > 0 {
				t.Errorf("there is %+v", heads)
			}
		})
	}
}

func compactedItem(at tidemark.Time, digest tidemark.Digest) ImportItem {
	return ImportItem{Draft: tidemark.Draft{ClientTime: tidemark.NoTime}, ServerTime: at, Digest: digest, Revises: &tidemark.Revises{Compacted: true}}
}

// A compacted entry is recognized by its digest.
func TestImportOfACompactedEntryAgain(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	b.next(RaiseLevel{Level: Level}.Encode())
	b.next(appendOf(moved, "m1", "a"), Revise{Draft: draft(moved, "r1", "b"), SeqID: 1}.Encode(), Revise{Draft: draft(moved, "r2", "c"), SeqID: 1}.Encode())
	plain := exportOf(t, b)
	b.compact(1)
	compacted := exportOf(t, b)
	for what, c := range map[string]Import{"as it was": plain, "compacted": compacted} {
		if got := b.next(c.Encode())[0].(ImportResult); got.Err != nil || got.Duplicates != 3 {
			t.Errorf("%s, again: %+v", what, got)
		}
	}
	compacted.Items[1].Digest[0]++
	wantRefused(t, b.next(compacted.Encode())[0], "items[1].digest")
	if got := b.next(Import{Timeline: moved, First: 2, Items: []ImportItem{plain.Items[2]}}.Encode())[0].(ImportResult); got.Err == nil {
		t.Errorf("another entry was taken for the compacted one: %+v", got)
	}
}

// A revision entry can be compacted before a newer one is imported.
func TestCompactingBetweenTwoImports(t *testing.T) {
	t.Parallel()
	source, target := newBench(t, crashfs.New()), newBench(t, crashfs.New())
	for _, b := range []*bench{source, target} {
		b.next(RaiseLevel{Level: Level}.Encode())
	}
	source.next(appendOf(moved, "m1", "a"))
	first := exportOf(t, source)
	source.next(Revise{Draft: draft(moved, "r1", "b"), SeqID: 1}.Encode(), Revise{Draft: draft(moved, "r2", "c"), SeqID: 1}.Encode())
	second := exportOf(t, source)
	for _, c := range []Import{first, {Timeline: moved, First: 2, Items: second.Items[1:2]}} {
		if got := target.next(c.Encode())[0].(ImportResult); got.Err != nil {
			t.Fatal(got.Err)
		}
	}
	target.compact(1)
	if got := target.next(second.Encode())[0].(ImportResult); got.Err != nil || got.Duplicates != 2 {
		t.Fatalf("%+v", got)
	}
	compareMoved(t, source, target, true)
}

// An import cannot revise a message that is in inboxes: it does not deliver to them.
func TestImportOfARevisionForInboxes(t *testing.T) {
	t.Parallel()
	source, target := newBench(t, crashfs.New()), newBench(t, crashfs.New())
	for _, b := range []*bench{source, target} {
		b.next(RaiseLevel{Level: Level}.Encode())
		b.next(Append{Draft: draft(moved, "m1", "helo"), FanOut: tidemark.FanOut{Inboxes: []tidemark.TimelineID{"inbox"}}}.Encode())
	}
	source.next(Revise{Draft: draft(moved, "r1", "hello"), SeqID: 1}.Encode())
	wantRefused(t, target.next(exportOf(t, source).Encode())[0], "items[1].revises")
}

func wantRefused(t *testing.T, result any, field string) {
	t.Helper()
	err := result.(ImportResult).Err
	if invalid, ok := errors.AsType[*tidemark.InvalidError](err); !ok || invalid.Field != field {
		t.Errorf("got %v, want an error of %s", err, field)
	}
}

// Whatever the lines of a file contain, an import takes effect in full or changes nothing. The
// store stays undamaged and readable.
func FuzzImportOfLines(f *testing.F) {
	random := rand.New(rand.NewPCG(1, 15))
	source := newBench(f, crashfs.New())
	source.next(RaiseLevel{Level: Level}.Encode())
	source.live(random, 30, 0, false)
	for range 2 { // as it is, and compacted
		var lines []byte
		for _, m := range source.page().Messages {
			if m.Revises == nil || !m.Revises.Compacted {
				m.Digest = tidemark.Digest{} // it would reveal nearly every change
			}
			lines = append(lines, lineOf(f, &m)...)
		}
		f.Add(lines, uint8(0))
		f.Add(lines, uint8(7))
		source.compact(1)
	}
	f.Fuzz(func(t *testing.T, lines []byte, first uint8) {
		b := newBench(t, crashfs.New())
		b.next(RaiseLevel{Level: Level}.Encode())
		c := Import{Timeline: moved}
		for line := range bytes.Lines(lines) {
			seq, item, err := itemOf(line)
			if err != nil {
				continue
			}
			if len(c.Items) == 0 {
				c.First = seq
			}
			c.Items = append(c.Items, item)
		}
		// In two calls, so that entries refer to messages that the timeline already holds.
		split := min(int(first), len(c.Items))
		for _, part := range []Import{{Timeline: moved, First: c.First, Items: c.Items[:split]}, {Timeline: moved, First: c.First + tidemark.SeqID(split), Items: c.Items[split:]}} {
			before := b.dump()
			result := b.next(part.Encode())[0].(ImportResult)
			if result.Err != nil && !sameButApplied(b.dump(), before) {
				t.Fatalf("refused with %v, and the store became\n%s", result.Err, b.dump())
			}
			if result.Err == nil && len(part.Items) > 0 {
				b.page()
			}
		}
	})
}

// sameButApplied compares dumps of a store without the applied record.
func sameButApplied(a, b string) bool {
	without := func(dump string) string {
		before, rest, _ := strings.Cut(dump, "\n01 = ")
		_, after, _ := strings.Cut(rest, "\n")
		return before + after
	}
	return without(a) == without(b)
}
