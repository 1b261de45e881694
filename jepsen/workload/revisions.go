package workload

import (
	"context"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/archived"
)

// RevisedTimelines are those whose messages are revised, and RevisedInboxes the inboxes that
// all of them are fanned out to.
func RevisedTimelines() []string { return []string{"revised/1", "revised/2"} }
func RevisedInboxes() []string   { return []string{"revised-inbox/1", "revised-inbox/2"} }

// revisions appends to timelines, edits and redacts what stands there, also on what others
// edit at the same time, reads and tails it from anywhere, and looks at what is unread.
func revisions(ctx context.Context, t *Thread) {
	if t.number%2 == 0 && t.chance(0.5) {
		t.tail(ctx, RevisedTimelines(), history.KindRevisedTail, history.KindRevisedTailEnd)
		return
	}
	for t.pause(ctx) {
		t.enterAny(anyDoor)
		timeline := t.oneOf(RevisedTimelines())
		switch n := t.rand.IntN(10); {
		case n < 4:
			t.appendRevisable(ctx, timeline)
		case n < 8:
			t.reviseOne(ctx, timeline, t.nearTheEnd(timeline), 0.2)
		default:
			t.countRevised(ctx, timeline)
		}
	}
}

func (t *Thread) appendRevisable(ctx context.Context, timeline string) {
	draft := t.draft(timeline)
	draft.Payload = archived.Text(string(draft.ID), draft.Payload)
	var inboxes []tidemark.TimelineID
	for _, inbox := range RevisedInboxes() {
		inboxes = append(inboxes, tidemark.TimelineID(inbox))
	}
	op := history.Operation{Kind: history.KindRevised, Inboxes: RevisedInboxes()}
	t.appendAs(ctx, op, draft, client.FanOutTo(inboxes...))
}

// nearTheEnd returns a SeqID in the last page of a timeline.
func (t *Thread) nearTheEnd(timeline string) uint64 {
	if last := t.Board.last(timeline); last > maxPage {
		return last - t.rand.Uint64N(maxPage)
	}
	return 1
}

// reviseOne reads a page and revises one of its messages, which others may have revised since. It redacts with a
// probability, and edits otherwise.
func (t *Thread) reviseOne(ctx context.Context, timeline string, from uint64, redacting float64) {
	page := t.readRevised(ctx, timeline, from)
	if page == nil {
		return
	}
	var targets []*client.Message
	for i := range page.Messages {
		if page.Messages[i].Revises == nil {
			targets = append(targets, &page.Messages[i])
		}
	}
	if len(targets) == 0 {
		return
	}
	t.revise(ctx, targets[t.rand.IntN(len(targets))], t.chance(redacting))
}

func (t *Thread) readRevised(ctx context.Context, timeline string, from uint64) *client.Page {
	op := history.Operation{Kind: history.KindRevised, Level: t.level(), Timeline: timeline, From: from}
	return t.readFrom(ctx, op)
}

func (t *Thread) revise(ctx context.Context, m *client.Message, redact bool) {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	asked := &history.Revise{MessageID: t.Board.nextID(), Target: uint64(m.SeqID), Redact: redact}
	options := []client.ReviseOption{
		client.RevisionID(tidemark.MessageID(asked.MessageID)), client.RevisedBy(t.door.Name),
	}
	if t.chance(0.6) {
		seen := uint64(0)
		if m.Revision != nil {
			seen = m.Revision.Number
		}
		asked.Expected = &seen
		options = append(options, client.ExpectRevision(seen))
	}
	becomes := m.Draft
	becomes.Type, becomes.Payload, becomes.Attributes = "", nil, nil
	if !asked.Redact {
		becomes.Type, becomes.Payload = "edited", archived.Text(asked.MessageID, t.payload())
	}
	words, err := becomes.Tidemark()
	if err != nil {
		return // a message with a time that is out of range, which another checker tells
	}
	asked.Content = history.ContentOf(&words)
	op := t.process.Begin(history.Operation{
		Node: t.door.Node, Kind: history.KindRevised, Timeline: string(m.Timeline), Revise: asked,
	})
	var result client.ReviseResult
	if asked.Redact {
		result, err = t.door.SDK.Redact(ctx, m.Timeline, m.SeqID, options...)
	} else {
		result, err = t.door.SDK.Revise(ctx, m.Timeline, m.SeqID,
			client.Content{Type: becomes.Type, Payload: becomes.Payload}, append(options, client.ReplaceContent())...)
	}
	if op.Outcome, op.Error = writeOutcome(err); err == nil {
		asked.Number, asked.SeqID = result.Revision, uint64(result.SeqID)
		t.Board.reached(op.Timeline, asked.SeqID)
	}
	t.end(op)
}

// countRevised marks a part of a timeline as read, by a device of the user of the thread's
// door, and asks what is unread.
func (t *Thread) countRevised(ctx context.Context, timeline string) {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	reader := tidemark.ReaderID(t.door.Name + "#revisions")
	if last := t.Board.last(timeline); last > 0 {
		// What is unread is judged by the answer alone, so that it does not matter whether
		// this was done.
		_, _ = t.door.SDK.Ack(ctx, reader,
			client.AckItem{Timeline: tidemark.TimelineID(timeline), Read: tidemark.SeqID(1 + t.rand.Uint64N(last))})
	}
	op := history.Operation{
		Node: t.door.Node, Kind: history.KindRevised, Level: t.level(), Timeline: timeline, Reader: string(reader),
	}
	at := t.consistency(&op)
	begun := t.process.Begin(op)
	begun.Outcome, begun.Error = List(begun, t.door.SDK.ReaderCursors(ctx, reader, at))
	t.end(begun)
}
