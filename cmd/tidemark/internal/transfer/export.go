package transfer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"strings"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/verify"
)

// Export has the settings of an export.
type Export struct {
	// Prefix selects the timelines whose ids start with it; empty for all.
	Prefix string
	// Dialogs adds the state of each user in each conversation, and all of exchange.State.
	Dialogs bool
	// Total, if not nil, is called with the number of messages to export.
	Total func(messages uint64)
	// Read, if not nil, is called after each message that was read. Written, if not nil, is called
	// with each chunk that is written after the last message of a timeline was read. Their calls never overlap.
	Read, Written func()
}

// timelineExport collects the lines of one timeline.
type timelineExport struct {
	*Export
	// settings and members are those of the conversation, after its lines.
	settings tidemark.Conversation
	members  userSet
	// roots has those of the threads, and users those whose blocks are to be exported, if Dialogs is set.
	roots map[tidemark.SeqID]bool
	users userSet
}

// Exported is the result of an export.
type Exported struct {
	Messages, Participants, Dialogs int
	// Trimmed are the timelines whose oldest messages were trimmed during the export. Deleted are
	// those that were deleted.
	Trimmed []Beginning
	Deleted []tidemark.TimelineID
	// Damaged are left out, because they need a damaged object of the archive. If there are any, Run has written all
	// other timelines, and its error says what is wrong with these.
	Damaged []tidemark.TimelineID
	Elapsed time.Duration
}

// Beginning is the first message of a timeline in an export. If none is left, First is one more
// than the last SeqID.
type Beginning struct {
	Timeline tidemark.TimelineID
	First    tidemark.SeqID
}

// Rate returns messages per second.
func (s Exported) Rate() float64 { return rate(s.Messages, s.Elapsed) }

// Run writes all timelines in byte order of their ids, each in order of SeqID. It writes each
// timeline as it was when the timelines were listed, except for what was trimmed or deleted since.
// It verifies what it writes: SeqIDs have no gaps, digests match the contents, and the last digest
// matches the listing.
func (e *Export) Run(ctx context.Context, c *client.Client, w *exchange.Writer) (summary Exported, err error) {
	begin := time.Now()
	heads, err := e.begin(ctx, c)
	if err != nil {
		return summary, err
	}
	// Little of the heap stays in use, so the collector would run all the time. This block puts it off by a fixed
	// amount, whereas a higher GOGC would multiply the memory of large timelines.
	defer runtime.KeepAlive(make([]byte, 32<<20))
	var turn sync.Mutex
	run := exporting{Export: *e, c: c, w: w, users: userSet{}}
	run.Read, run.Written = inTurn(&turn, e.Read), inTurn(&turn, e.Written)
	err = runParts(ctx, func(yield func(exportPart, uint64) bool) {
		for _, head := range heads {
			size := linesBytes(&head)
			if strings.HasPrefix(string(head.ID), tidemark.InboxPrefix) {
				size = max(size, spoolMemory/inboxesAtOnce)
			}
			if !yield(run.partOf(head), size) {
				return
			}
		}
	})
	if err == nil {
		err = run.blocks(ctx)
	}
	if err != nil {
		return run.summary, err
	}
	run.summary.Elapsed, run.summary.Damaged = time.Since(begin), run.damaged
	return run.summary, run.damage
}

// linesBytes is about the size of a timeline's lines, without the messages that an inbox refers to.
func linesBytes(head *client.Timeline) uint64 {
	const lineBytes = 256 // beside the content
	return head.Bytes + lineBytes*(uint64(head.Last+1-head.First)+2*head.Participants)
}

// inTurn returns a function that calls f, if that is not nil, under a lock.
func inTurn(turn *sync.Mutex, f func()) func() {
	return func() {
		if f != nil {
			turn.Lock()
			defer turn.Unlock()
			f()
		}
	}
}

// exporting is one run of an Export. Only the finish of a part changes it.
type exporting struct {
	Export
	c       *client.Client
	w       *exchange.Writer
	summary Exported
	damaged []tidemark.TimelineID
	damage  error
	// users has those whose blocks are to be exported.
	users       userSet
	triedBlocks bool
}

// partOf returns the part that exports a timeline.
func (r *exporting) partOf(head client.Timeline) exportPart {
	return func(ctx context.Context, lines *spool) func() error {
		lines.lines = make([]byte, 0, min(linesBytes(&head), spoolMemory))
		e := timelineExport{Export: &r.Export, members: userSet{}, roots: map[tidemark.SeqID]bool{}, users: userSet{}}
		n, first, err := e.timeline(ctx, r.c, lines, head)
		participants, dialogs := 0, 0
		if err == nil {
			participants, err = e.participants(ctx, r.c, lines, head)
		}
		if err == nil {
			err = exportTimer(lines, &head)
		}
		if err == nil {
			dialogs, err = e.state(ctx, r.c, lines, head)
		}
		return func() error {
			maps.Copy(r.users, e.users)
			switch {
			case errors.Is(err, tidemark.ErrTimelineNotFound):
				r.summary.Deleted = append(r.summary.Deleted, head.ID)
				return nil
			case errors.Is(err, tidemark.ErrArchiveDamaged):
				r.damaged = append(r.damaged, head.ID)
				r.damage = errors.Join(r.damage, fmt.Errorf("timeline %q is left out: %w", head.ID, err))
				return nil
			case first > head.First:
				r.summary.Trimmed = append(r.summary.Trimmed, Beginning{head.ID, first})
			}
			if err == nil {
				err = r.tryBlocks(ctx)
			}
			if err == nil {
				err = lines.moveTo(r.w, r.Written)
			}
			if err != nil {
				return fmt.Errorf("export timeline %q: %w", head.ID, err)
			}
			r.summary.Messages += n
			r.summary.Participants += participants
			r.summary.Dialogs += dialogs
			return nil
		}
	}
}

// begin lists the timelines.
func (e *Export) begin(ctx context.Context, c *client.Client) (heads []client.Timeline, err error) {
	var total uint64
	for head, err := range c.Timelines(ctx, e.Prefix) {
		if err != nil {
			return nil, err
		}
		heads = append(heads, head)
		total += uint64(head.Last + 1 - head.First)
	}
	if e.Total != nil {
		e.Total(total)
	}
	return heads, nil
}

// timeline collects the lines of one timeline, and returns the number of messages and the first
// one. If messages are trimmed before it has read them, it starts over with the first one that is
// left. If none is left, one line says where the timeline ends.
func (e *timelineExport) timeline(
	ctx context.Context, c *client.Client, lines *spool, head client.Timeline,
) (n int, first tidemark.SeqID, err error) {
	for head.First <= head.Last {
		if err := exportLifetime(lines, &head); err != nil {
			return 0, 0, err
		}
		n, missing, err := e.messages(ctx, c, lines, head)
		if err != nil || missing == 0 {
			return n, head.First, err
		}
		if err := lines.clear(); err != nil {
			return 0, 0, err
		}
		now, err := c.Timeline(ctx, head.ID, client.Session())
		if err != nil {
			return 0, 0, err
		}
		if now.First <= missing {
			return 0, 0, fmt.Errorf("%w: message %d is missing, though messages from %d on are retained",
				tidemark.ErrCorrupt, missing, now.First)
		}
		head.First, head.TrimmedDigest = min(now.First, head.Last+1), now.TrimmedDigest
	}
	if err := exportLifetime(lines, &head); err != nil {
		return 0, 0, err
	}
	if head.Last == 0 {
		return 0, head.First, nil
	}
	return 0, head.First, lines.add(&exchange.Record{
		Timeline: string(head.ID), SeqID: exchange.Uint64(head.Last), ServerTime: &head.LastTime,
		Digest: head.Digest.String(), Trimmed: true,
	})
}

// messages collects the lines from the head's first message to its last. It stops at the first
// missing message, and returns its SeqID.
func (e *timelineExport) messages(
	ctx context.Context, c *client.Client, lines *spool, head client.Timeline,
) (n int, missing tidemark.SeqID, err error) {
	chain := verify.NewChainAt(head.ID, head.First, head.TrimmedDigest)
	for message, err := range messagesOf(ctx, c, &head) {
		if err != nil {
			return n, 0, err
		}
		if message.SeqID > chain.Last()+1 && chain.Last() < head.Last {
			return n, chain.Last() + 1, nil
		}
		if message.SeqID > head.Last {
			break
		}
		if err := chain.Add(message); err != nil {
			return n, 0, err
		}
		words, err := Words(message)
		if err != nil {
			return n, 0, err
		}
		record := exchange.FromMessage(words)
		if e.Dialogs && e.Prefix == "" {
			e.users[tidemark.Principal(tidemark.UserOf(message.Sender))] = true
		}
		root := tidemark.TagsOf(message.Attributes).Thread
		if e.Dialogs && root != 0 {
			e.roots[root] = true
		}
		if message.Thread == root {
			record.ThreadSeqID = 0
		}
		record.Silent = message.Silent && isRedacted(message)
		// The file lacks the entry by which the counts go. Without the flag, the importing cluster adds its own.
		if r := record.Revision; r != nil && tidemark.SeqID(r.SeqID) > head.Last {
			r.Expired = false
		}
		if n == 0 && head.First > 1 {
			record.PreviousDigest = head.TrimmedDigest.String()
		}
		if err := lines.add(&record); err != nil {
			return n, 0, err
		}
		n++
		e.Read()
	}
	if chain.Last() < head.Last {
		return n, chain.Last() + 1, nil
	}
	if chain.Digest() != head.Digest {
		return n, 0, fmt.Errorf("%w: message %d has digest %v, but %v was listed",
			tidemark.ErrCorrupt, head.Last, chain.Digest(), head.Digest)
	}
	return n, 0, nil
}

// Words converts a message of the SDK to one of the root package.
func Words(m *client.Message) (*tidemark.Message, error) {
	draft, err := m.Tidemark()
	if err != nil {
		return nil, err
	}
	serverTime, err := tidemark.TimeOf("server_time", m.ServerTime)
	if err != nil {
		return nil, err
	}
	words := &tidemark.Message{
		Draft: draft, SeqID: m.SeqID, ServerTime: serverTime, Digest: m.Digest,
		Source: m.Source, Revision: m.Revision, Revises: m.Revises, Silent: m.Silent, Withheld: m.Withheld,
		Thread: m.Thread,
	}
	if !m.ExpiresAt.IsZero() {
		words.ExpiresAt, err = tidemark.TimeOf("expires_at", m.ExpiresAt)
	}
	return words, err
}
