package fsm

import (
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/testbed/crashfs"
)

// usage is the space of a timeline in the store, without its head.
type usage struct{ keys, bytes int }

// usageOf reads the whole database.
func (b *bench) usageOf(id tidemark.TimelineID) (u usage) {
	b.t.Helper()
	head, err := b.store.Head(id)
	if err != nil {
		b.t.Fatal(err)
	}
	for line := range strings.Lines(b.dump()) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " = ")
		if len(key) > 18 && key[2:18] == fmt.Sprintf("%016x", head.Number) {
			u.keys, u.bytes = u.keys+1, u.bytes+(len(key)+len(value))/2
		}
	}
	return u
}

// A streamed answer with 1,000 edits leaves one revision entry, and a digest for each of the
// others, both in the conversation and in an inbox.
func TestCompactedAnswerIsSmall(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	b.next(RaiseLevel{Level: Level}.Encode())
	answer := Append{Draft: draft("conv/ai", "answer", ""), FanOut: tidemark.FanOut{Inboxes: []tidemark.TimelineID{"inbox/alice"}}}
	answer.Draft.Sender = "bot"
	b.next(answer.Encode())
	const edits = 1000
	timelines := []tidemark.TimelineID{"conv/ai", "inbox/alice"}
	plain := map[tidemark.TimelineID]usage{}
	for _, id := range timelines {
		plain[id] = b.usageOf(id)
	}
	for i := range edits {
		edit := Revise{Draft: draft("conv/ai", fmt.Sprintf("019b3a5d-ac96-774b-bcce-%012d", i), ""), SeqID: 1}
		edit.Draft.Sender = "bot"
		if result := b.next(edit.Encode())[0].(ReviseResult); result.Err != nil {
			t.Fatal(result.Err)
		}
	}
	for _, id := range timelines {
		before := b.usageOf(id)
		if result := b.next(Tidy{Timeline: id, First: 2, Last: edits + 1, Compact: true}.Encode())[0].(TidyResult); result.Err != nil {
			t.Fatal(result.Err)
		}
		const eightDays = 8 * 24 * 3600                                               // each index is a second
		b.mustApply(entryOf(b.machine.Applied().Index+eightDays, CleanUp{}.Encode())) // the ids of the edits end
		after := b.usageOf(id)
		t.Logf("%s: %d edits take %d bytes in %d keys, and compacted %d in %d", id, edits,
			before.bytes-plain[id].bytes, before.keys-plain[id].keys, after.bytes-plain[id].bytes, after.keys-plain[id].keys)
		// The newest entry has up to four keys: the entry, its id, its revision index, its
		// deliveries.
		if added := after.keys - plain[id].keys; added > 6 || after.bytes > 18*edits {
			t.Errorf("%s takes %+v, and took %+v before its edits", id, after, plain[id])
		}
	}
}

// A reader that still holds a redacted message learns of the redaction, even if the message is gone
// here.
func TestRedactionsAreNotCompacted(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	b.next(RaiseLevel{Level: Level}.Encode())
	b.next(
		Append{Draft: draft("conv/1", "m1", "secret"), FanOut: tidemark.FanOut{Inboxes: []tidemark.TimelineID{"inbox/alice"}}}.Encode(),
		Revise{Draft: draft("conv/1", "r1", ""), SeqID: 1, Redact: true}.Encode(),
		Trim{Timeline: "conv/1", First: 2}.Encode(),
	)
	for _, id := range []tidemark.TimelineID{"conv/1", "inbox/alice"} {
		if first, _, err := b.store.Superseded(id, 0, 0, 1<<62); first != 0 || err != nil {
			t.Errorf("%s: entry %d is to be compacted, %v", id, first, err)
		}
		b.next(Tidy{Timeline: id, First: 1, Last: 2, Compact: true}.Encode())
		page, err := b.store.Read(query.Range{Timeline: id, Start: query.StartSeq, Seq: 2, Limit: 1, MaxBytes: 1 << 20})
		if err != nil || len(page.Messages) != 1 || !page.Messages[0].Revises.Redacted || page.Messages[0].Revises.SeqID != 1 {
			t.Errorf("%s: %+v, %v", id, page.Messages, err)
		}
	}
}

// Compacting gives the oldest entry a later time, and leaves the timeline's place in the queue of lifetimes.
func TestACompactedTimelineIsNotOverdue(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	b.next(RaiseLevel{Level: Level}.Encode(), appendOf("conv", "m", "text"))
	for i := range 4 { // entry n has the time n seconds
		b.next(Revise{Draft: draft("conv", fmt.Sprint("edit", i), fmt.Sprint(i)), SeqID: 1}.Encode())
	}
	lifetime := tidemark.Attributes{{Key: tidemark.LifetimeAttribute, Value: "60"}}
	b.next(Trim{Timeline: "conv", First: 2}.Encode(), UpdateTimeline{Timeline: "conv", Set: lifetime}.Encode())
	b.next(Tidy{Timeline: "conv", First: 2, Last: 4, Compact: true}.Encode())
	for now, want := range map[tidemark.Time]int{63e9: 0, 64e9: 1} {
		if due, err := b.store.Expiries(query.Expiry{}, now, 10); len(due) != want || err != nil {
			t.Errorf("at %d, %v is due (%v)", now, due, err)
		}
	}
}
