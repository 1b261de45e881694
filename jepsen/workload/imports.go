package workload

import (
	"context"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/history"
)

const (
	importers = 2
	// maxImported is the most messages of one call that are new.
	maxImported = 8
)

// importedStarts are the first SeqIDs of the timelines with imported histories.
var importedStarts = []uint64{1, 101, 1, 1001}

// ImportedTimelines are those that histories are imported into.
func ImportedTimelines() []string { return numbered("imported/", len(importedStarts)) }

// imported is the history of one timeline.
type imported struct {
	timeline string
	start    uint64
	// before is the digest before the first message.
	before tidemark.Digest
	// messages are those that were made so far; the first acked of them are there.
	messages []client.Message
	acked    int
}

// imports puts histories of its own into timelines, each of which one thread writes, also
// again, with parts that are there, and wrong ones, which must be refused; and reads them.
func imports(ctx context.Context, t *Thread) {
	var all []*imported
	for i, name := range ImportedTimelines() {
		if i%importers != t.number%importers {
			continue
		}
		h := &imported{
			timeline: name, start: importedStarts[i], before: tidemark.InitialDigest(tidemark.TimelineID(name)),
		}
		if h.start > 1 {
			h.before[0]++ // of messages that nobody has any more
		}
		all = append(all, h)
	}
	for t.pause(ctx) {
		t.enterAny(anyDoor)
		h := all[t.rand.IntN(len(all))]
		switch n := t.rand.IntN(10); {
		case n < 5:
			t.importMore(ctx, h)
		case n < 6:
			t.importAgain(ctx, h)
		case n < 7:
			t.importWrong(ctx, h)
		default:
			t.readFrom(ctx, history.Operation{
				Kind: history.KindImport, Level: t.level(), Timeline: h.timeline,
				From: h.start + t.rand.Uint64N(uint64(len(h.messages))+1),
			})
		}
	}
}

// digest is that before the message with the number, from 0 on.
func (h *imported) digest(number int) tidemark.Digest {
	if number == 0 {
		return h.before
	}
	return h.messages[number-1].Digest
}

// make adds a message to the history.
func (t *Thread) makeImported(h *imported) {
	m := client.Message{Draft: t.draft(h.timeline), SeqID: tidemark.SeqID(h.start) + tidemark.SeqID(len(h.messages))}
	m.ServerTime = time.Unix(1_500_000_000+int64(len(h.messages)), 0)
	m.Digest = digestOf(h.digest(len(h.messages)), &m)
	h.messages = append(h.messages, m)
}

func digestOf(before tidemark.Digest, m *client.Message) tidemark.Digest {
	_, words := seenOf(m)
	return words.ChainDigest(before)
}

// importMore imports what is not known to be there, now and then beside some that is.
func (t *Thread) importMore(ctx context.Context, h *imported) {
	for range 1 + t.rand.IntN(maxImported) - (len(h.messages) - h.acked) {
		t.makeImported(h)
	}
	from := h.acked - min(h.acked, t.rand.IntN(3))
	if t.importOnce(ctx, h, from, h.messages[from:], "") {
		h.acked = len(h.messages)
	}
}

func (t *Thread) importAgain(ctx context.Context, h *imported) {
	if h.acked > 0 {
		from := t.rand.IntN(h.acked)
		t.importOnce(ctx, h, from, h.messages[from:min(h.acked, from+maxImported)], "")
	}
}

// importWrong imports what is not the history of the timeline.
func (t *Thread) importWrong(ctx context.Context, h *imported) {
	if h.acked == 0 {
		return
	}
	m := h.messages[h.acked-1]
	switch t.rand.IntN(3) {
	case 0:
		m.Payload = append(slices.Clone(m.Payload), 1)
		m.Digest = tidemark.Digest{}
		t.importOnce(ctx, h, h.acked-1, []client.Message{m}, "other content under an id that is there")
	case 1:
		m.ID, m.Digest = tidemark.MessageID(t.Board.nextID()), tidemark.Digest{}
		m.SeqID = tidemark.SeqID(h.start) + tidemark.SeqID(len(h.messages)) + 1
		t.importOnce(ctx, h, -1, []client.Message{m}, "a gap before it")
	default:
		m.ID = tidemark.MessageID(t.Board.nextID())
		m.SeqID++
		t.importOnce(ctx, h, -1, []client.Message{m}, "the digest of another message")
	}
}

// importOnce makes one call with messages from a number of the history on; -1 leaves the
// digest before them out. It reports whether they are there.
func (t *Thread) importOnce(ctx context.Context, h *imported, from int, messages []client.Message, wrong string) bool {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	op := history.Operation{
		Node: t.door.Node, Kind: history.KindImport, Timeline: h.timeline, Import: &history.Import{Wrong: wrong},
	}
	for i := range messages {
		seen, _ := seenOf(&messages[i])
		op.Messages = append(op.Messages, seen)
	}
	var before tidemark.Digest
	if from > 0 || from == 0 && h.start > 1 {
		before = h.digest(from)
	}
	begun := t.process.Begin(op)
	result, err := t.door.SDK.Import(ctx, tidemark.TimelineID(h.timeline), before, messages)
	if begun.Outcome, begun.Error = writeOutcome(err); err == nil {
		begun.Import.Duplicates, begun.Import.Last = result.Duplicates, uint64(result.Timeline.Last)
		t.Tally.Acknowledged.Add(int64(len(messages) - result.Duplicates))
	}
	t.end(begun)
	return err == nil && wrong == ""
}
