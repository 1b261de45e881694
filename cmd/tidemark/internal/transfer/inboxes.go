package transfer

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// inbox takes the lines of a timeline that has references, in an import of history. References are not imported, so
// the SeqIDs cannot be kept. The timeline's own messages, such as the notices of a backend, are appended instead.
type inbox struct {
	*History
	c       *client.Client
	summary *Summary

	// timeline is empty if the present lines are of no inbox. latest stays after its end.
	timeline, latest tidemark.TimelineID
	// hasOwn says that a message of its own was seen.
	hasOwn bool
	// own has such messages that are not sent yet. They are the lines first to last, with empty ones for the others.
	own         []byte
	first, last int
}

// lineRecord is a record and the number of its line.
type lineRecord struct {
	exchange.Record
	line int
}

// begin takes over a timeline, with the earlier lines that are not imported.
func (b *inbox) begin(ctx context.Context, timeline tidemark.TimelineID, earlier *part) error {
	b.timeline = timeline
	b.latest = timeline
	b.hasOwn = false
	b.summary.Inboxes = append(b.summary.Inboxes, timeline)
	b.summary.InboxEntries += len(earlier.messages) - len(earlier.records)
	for i := range earlier.records {
		if err := b.add(ctx, &earlier.records[i].Record, earlier.records[i].line); err != nil {
			return err
		}
	}
	return nil
}

// add takes a line of the timeline.
func (b *inbox) add(ctx context.Context, r *exchange.Record, line int) (err error) {
	if r.OfInbox() || r.Trimmed || r.Revises != nil && r.Revises.Compacted {
		b.summary.InboxEntries++
		b.report(0)
		return nil
	}
	if !b.hasOwn {
		b.hasOwn = true
		b.summary.Inboxes = b.summary.Inboxes[:len(b.summary.Inboxes)-1] // it is not left out as a whole
		b.summary.warn(fmt.Sprintf("%s has inbox entries, which are not imported, so its own messages get new SeqIds",
			b.timeline))
	}
	if r.Revision != nil {
		if there, err := b.followRevision(ctx, r); there || err != nil {
			return err
		}
	}
	if len(b.own) == 0 {
		b.first = line
		b.last = line - 1
	}
	b.own = append(b.own, bytes.Repeat([]byte("\n"), max(0, line-b.last-1))...)
	b.last = line
	if b.own, err = r.AppendLine(b.own); err != nil || len(b.own) < historyBytes {
		return err
	}
	return b.send(ctx)
}

// followRevision reports whether an earlier import has brought a message that is revised, and redacts that copy if the
// message is redacted.
func (b *inbox) followRevision(ctx context.Context, r *exchange.Record) (there bool, err error) {
	copied, err := b.c.GetByID(ctx, b.timeline, tidemark.MessageID(r.MessageID))
	if errors.Is(err, tidemark.ErrMessageNotFound) || errors.Is(err, tidemark.ErrTimelineNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	b.report(0)
	gone := copied.Revision != nil && copied.Revision.Redacted
	if r.Revision.Redacted {
		b.summary.Redacted++
		if !gone {
			_, err = b.c.Redact(ctx, b.timeline, copied.SeqID)
		}
		return true, err
	}
	b.summary.Messages++
	b.summary.Duplicates++
	if draft, err := r.Draft(); err == nil && !gone && !bytes.Equal(draft.Payload, copied.Payload) {
		b.summary.warn(fmt.Sprintf("%s keeps its text of message %q; the file has another", b.timeline, r.MessageID))
	}
	return true, nil
}

// end sends what is left of the timeline.
func (b *inbox) end(ctx context.Context) error {
	err := b.send(ctx)
	b.timeline = ""
	return err
}

func (b *inbox) send(ctx context.Context) error {
	if len(b.own) == 0 {
		return nil
	}
	lines := exchange.NewReader(bytes.NewReader(b.own))
	lines.Skipped = func() { b.report(0) }
	b.own = nil
	appends := Import{Overrule: b.Overrule, Acknowledged: func(*client.AppendResult) error {
		b.report(1)
		return nil
	}}
	sent, err := appends.Run(ctx, b.c, lines)
	b.summary.Add(sent)
	if broken, ok := errors.AsType[*exchange.LineError](err); ok {
		err = &exchange.LineError{Line: b.first + broken.Line - 1, Err: broken.Err}
	}
	if refused(err) {
		b.summary.fail(b.timeline, err)
		return nil
	}
	return err
}
