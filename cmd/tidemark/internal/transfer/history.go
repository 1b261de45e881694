package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

const (
	// historyMessages and historyBytes limit one call, which is one log entry.
	historyMessages = 500
	historyBytes    = 256 << 10
)

// History imports lines with the SeqIDs and server times that they have.
type History struct {
	// SkipInvalid continues after a line that cannot be read. The rest of its timeline cannot be
	// imported then.
	SkipInvalid bool
	// Overrule also imports the participants that the cluster has removed or changed.
	Overrule bool
	// Imported, if not nil, is called with the number of messages after each call to the cluster,
	// and with 0 for each line that is left out.
	Imported func(int)
	// Rejected, if not nil, is called for each line that is skipped.
	Rejected func(*exchange.LineError)

	// hasMessages says that a Run has met a message, and own has the timelines that have taken theirs. Both outlast
	// a Run, because the participants may be in the next file.
	hasMessages bool
	own         map[tidemark.TimelineID]bool
}

// part is the content of one call: contiguous messages of one timeline.
type part struct {
	timeline tidemark.TimelineID
	previous tidemark.Digest
	messages []client.Message
	// records are those of the messages that are not compacted, in case that the timeline turns out to be an inbox.
	records []lineRecord
	bytes   int
	line    int // of the first message
	// after is the SeqID on the line before, or 0 if that is of another timeline.
	after tidemark.SeqID
	// trimmed is true if the message is the last one of a timeline that has no messages left.
	trimmed bool
	// undecided is true if the timeline begins with these messages and all are compacted revision
	// entries. Those look the same in an inbox, so they wait until another line decides.
	undecided bool
}

// fits reports whether the message continues the part.
func (p *part) fits(m *client.Message, size int) bool {
	n := len(p.messages)
	switch {
	case n == 0:
		return true
	case p.trimmed || m.SeqID != p.messages[n-1].SeqID+1:
		return false
	case p.undecided:
		return isCompacted(m)
	}
	return n < historyMessages && p.bytes+size <= historyBytes
}

// last returns the SeqID of the last message, or 0.
func (p *part) last() tidemark.SeqID {
	if len(p.messages) == 0 {
		return 0
	}
	return p.messages[len(p.messages)-1].SeqID
}

// explain says why the part does not continue its timeline. It never advises to trim the timeline: the digests
// that could prove its messages to be an earlier import of the same history are in the gap. An operator who is sure
// can trim the timeline to nothing and import again, which deletes the messages of the earlier import.
func (p *part) explain(c *tidemark.SequenceConflictError) string {
	const otherwise = "import these lines under another --prefix, or append them with --keep-times=false"
	holds := fmt.Sprintf("%s has messages of its own, with the SeqIds %d to %d", p.timeline, c.First, c.Last)
	if c.First == 0 || c.First > c.Last {
		holds = fmt.Sprintf("%s has used the SeqIds up to %d", p.timeline, c.Last)
	}
	missing := fmt.Sprintf("%d to %d are missing", c.Last+1, c.Expected)
	if c.Last+1 == c.Expected {
		missing = fmt.Sprintf("%d is missing", c.Expected)
	}
	switch {
	case p.after > c.Expected:
		return fmt.Sprintf("seq_id must rise by one from line to line, but %d follows %d", c.Expected+1, p.after)
	case c.Last >= c.Expected:
		return fmt.Sprintf("%s, and the file has another message as %d; %s", holds, c.Expected+1, otherwise)
	case p.after == c.Last:
		return fmt.Sprintf("seq_id must be dense: %s from the file", missing)
	case p.trimmed || p.previous != (tidemark.Digest{}):
		return fmt.Sprintf("%s; %s, because the export begins later, so nothing shows that both are one history; %s",
			holds, missing, otherwise)
	}
	return fmt.Sprintf("%s, and seq_id must be dense: %s; add those lines, or %s", holds, missing, otherwise)
}

// sizeOf returns about what a message takes in a call.
func sizeOf(m *client.Message) int {
	size := len(m.Payload) + len(m.ID) + len(m.Sender) + len(m.Type) + 256
	for key, value := range m.Attributes {
		size += len(key) + len(value) + 8
	}
	return size
}

func isCompacted(m *client.Message) bool { return m.Revises != nil && m.Revises.Compacted }

// Run imports all lines. It can be repeated with the same lines. If a timeline cannot be imported,
// Run leaves out the rest of it and says so in the summary. It leaves out the entries of inboxes.
// After an error of the file or of the cluster, the lines before the one that the error names are imported.
func (h *History) Run(ctx context.Context, c *client.Client, lines *exchange.Reader) (summary Summary, err error) {
	past := newPast(c, h.Overrule, func() { h.report(0) })
	r := historyRun{History: h, past: past, summary: &summary, inbox: inbox{History: h, c: c, summary: &summary}}
	r.begun = time.Now()
	if h.own == nil {
		h.own = map[tidemark.TimelineID]bool{}
	}
	participants := roster{past: past}
	var dialogs exchange.DialogQueue
	defer dialogs.Close()
	defer func() {
		participants.addTo(&summary)
		summary.Elapsed = time.Since(r.begun)
	}()
	for {
		record, line, err := h.nextRecord(lines, &summary)
		timeline := tidemark.TimelineID(record.Timeline)
		if err != nil || timeline != r.timeline() || record.OfParticipants() {
			if err := r.endTimeline(ctx); err != nil {
				return summary, err
			}
		}
		if err != nil || !record.OfParticipants() {
			if err := participants.send(ctx); err != nil {
				return summary, err
			}
		}
		if timeline != r.current.id && (err == nil || errors.Is(err, io.EOF)) {
			if err := r.turnTo(ctx, timeline, &participants); err != nil {
				return summary, err
			}
		}
		if err == nil && record.OfParticipants() {
			err = r.judgeEmpty(ctx, &record)
		}
		switch {
		case errors.Is(err, io.EOF):
			err = importDialogs(ctx, past, &dialogs, &summary, nil)
			return summary, err
		case err != nil:
		case record.Blocks == nil && (timeline == summary.failing || record.OfParticipants() && past.shields(timeline)):
			h.report(0)
		case (record.Dialog != nil || record.Cursor != nil) && timeline == r.inbox.latest:
			past.leaveOut("dialogs and cursors in timelines with inbox entries")
		case record.OfState():
			err = dialogs.Add(record.Queued(line))
			h.report(0)
		case record.OfParticipants():
			r.current.lifetime = cmp.Or(record.Lifetime(), r.current.lifetime)
			participants.renumbered = timeline == r.inbox.latest
			err = participants.add(ctx, &record, line)
			h.report(0)
		default:
			r.current.hasMessages, h.hasMessages = true, true
			err = r.add(ctx, &record, line)
		}
		if err != nil {
			return summary, err
		}
	}
}

// historyRun is the state of Run. The lines of a timeline are contiguous, and go to next or to inbox.
type historyRun struct {
	*History
	past    *past
	summary *Summary
	next    part
	inbox   inbox
	current historyTimeline
	// begun decides what has expired, alike for a message and its edits.
	begun time.Time
}

// historyTimeline is what the lines of a timeline have said so far.
type historyTimeline struct {
	id          tidemark.TimelineID
	lifetime    time.Duration
	hasMessages bool
	judged      bool
}

// judgeEmpty shields a live timeline for which the file has no message that the cluster could compare. A lifetime
// precedes the messages. Files without any message are an explicit request.
func (r *historyRun) judgeEmpty(ctx context.Context, record *exchange.Record) error {
	if !r.hasMessages || r.current.hasMessages || r.current.judged || r.own[r.current.id] || record.Lifetime() > 0 {
		return nil
	}
	r.current.judged = true
	return r.past.shieldLive(ctx, r.current.id, false, 0)
}

// turnTo gives the timeline whose lines have ended its lifetime.
func (r *historyRun) turnTo(ctx context.Context, id tidemark.TimelineID, participants *roster) error {
	ended := r.current
	r.current = historyTimeline{id: id}
	if ended.hasMessages && ended.id != r.summary.failing && !r.past.foreign[ended.id] {
		r.own[ended.id] = true
	}
	if ended.lifetime == 0 || r.past.shields(ended.id) {
		return nil
	}
	if ended.id == r.summary.failing {
		r.past.warnf("%s does not get the lifetime of the file, because its import has failed", ended.id)
		return nil
	}
	if err := participants.send(ctx); err != nil {
		return err
	}
	var least tidemark.SeqID
	if ended.hasMessages && (ended.id != r.inbox.latest || r.past.of(ended.id).last == 0) {
		least = 1 // The digests have shown that all earlier messages are of this history.
	}
	return r.past.setLifetime(ctx, ended.id, ended.lifetime, least)
}

// timeline returns that of the last line, unless it has ended.
func (r *historyRun) timeline() tidemark.TimelineID { return cmp.Or(r.inbox.timeline, r.next.timeline) }

// endTimeline sends what is left of it.
func (r *historyRun) endTimeline(ctx context.Context) error {
	err := r.sendNext(ctx)
	r.next = part{}
	if err != nil {
		return err
	}
	return r.inbox.end(ctx)
}

// sendNext sends next. A user's inbox may begin without a reference, and is then known by its refusal: the joins that
// were imported before it have taken its SeqIDs.
func (r *historyRun) sendNext(ctx context.Context) error {
	timeline := r.next.timeline
	err := r.send(ctx, r.past, &r.next, r.summary)
	switch {
	case refused(err) && strings.HasPrefix(string(timeline), tidemark.InboxPrefix):
		return r.inbox.begin(ctx, timeline, &r.next)
	case refused(err), errors.Is(err, errDeleted):
		r.summary.fail(timeline, err)
		return nil
	}
	return err
}

// add takes the line of a message.
func (r *historyRun) add(ctx context.Context, record *exchange.Record, line int) error {
	timeline, next := tidemark.TimelineID(record.Timeline), &r.next
	if r.inbox.timeline == "" && record.OfInbox() {
		if err := r.inbox.begin(ctx, timeline, next); err != nil {
			return err
		}
		*next = part{}
	}
	if r.inbox.timeline != "" {
		return r.inbox.add(ctx, record, line)
	}
	m, previous, err := messageOf(record, r.begun)
	if err != nil {
		r.summary.fail(timeline, &exchange.LineError{Line: line, Err: err})
		return nil
	}
	size := sizeOf(&m)
	if record.Trimmed || !next.fits(&m, size) {
		if err := r.sendNext(ctx); err != nil {
			return err
		}
		*next = part{timeline: timeline, after: next.last()}
		if r.inbox.timeline != "" {
			return r.inbox.add(ctx, record, line)
		}
		if timeline == r.summary.failing {
			return nil
		}
	}
	if len(next.messages) == 0 {
		begins := next.timeline == ""
		*next = part{
			timeline: timeline, previous: previous, line: line, after: next.after,
			trimmed: record.Trimmed, undecided: begins && isCompacted(&m),
		}
	}
	next.messages = append(next.messages, m)
	next.bytes += size
	if !isCompacted(&m) {
		next.records = append(next.records, lineRecord{*record, line})
	}
	return nil
}

// nextRecord returns the next record with a valid timeline and, if it has participants, valid ones. With SkipInvalid
// it skips the other lines.
func (h *History) nextRecord(lines *exchange.Reader, summary *Summary) (exchange.Record, int, error) {
	for {
		record, line, err := lines.NextRecord()
		if err == nil {
			invalid := tidemark.TimelineID(record.Timeline).Validate("timeline")
			if invalid == nil && record.OfParticipants() {
				_, invalid = record.Change()
			}
			if invalid != nil {
				err = &exchange.LineError{Line: line, Err: invalid}
			}
		}
		broken, ok := errors.AsType[*exchange.LineError](err)
		if !ok || !h.SkipInvalid {
			return record, line, err
		}
		summary.Rejected++
		if h.Rejected != nil {
			h.Rejected(broken)
		}
	}
}

// send imports the part: in one call, unless it was undecided.
func (h *History) send(ctx context.Context, past *past, p *part, summary *Summary) error {
	if err := p.lookBack(ctx, past); err != nil {
		return err
	}
	if p.trimmed && past.of(p.timeline).outlasts(&p.messages[0]) {
		past.setForeign(p.timeline, true)
		past.leaveOut("ends of emptied timelines that are older than the timeline here")
		return nil
	}
	c := past.c
	for messages := range slices.Chunk(p.messages, historyMessages) {
		n, last := len(messages), &messages[len(messages)-1]
		var imported client.Imported
		var err error
		if p.trimmed {
			n = 0
			_, err = c.ImportTrimmed(ctx, p.timeline, *last)
		} else {
			imported, err = c.Import(ctx, p.timeline, p.previous, messages)
		}
		if err != nil {
			err = &exchange.LineError{Line: p.line, Err: fmt.Errorf("%d messages from here on, %s %d to %d: %w",
				len(messages), p.timeline, messages[0].SeqID, last.SeqID, err)}
			if conflict, ok := errors.AsType[*tidemark.SequenceConflictError](err); ok {
				err = fmt.Errorf("%w: %s", err, p.explain(conflict))
			}
			return err
		}
		for _, m := range messages[imported.Duplicates:] {
			if m.Revises == nil && (m.Revision == nil || !m.Revision.Redacted) {
				past.warnOfErased(m.Sender)
			}
		}
		past.setForeign(p.timeline, past.of(p.timeline).mayReplace(last, p.trimmed))
		summary.Messages += n
		summary.Duplicates += imported.Duplicates
		h.report(n)
		p.previous, p.line = last.Digest, p.line+n
	}
	return nil
}

// lookBack returns errDeleted if the part is the beginning of what the cluster has deleted. It looks at the senders.
func (p *part) lookBack(ctx context.Context, past *past) error {
	if len(p.messages) == 0 {
		return nil
	}
	if err := past.lookAt(ctx, p.timeline); err != nil {
		return err
	}
	if had, err := past.deletedWith(ctx, p.timeline, p.messages[0].SeqID); err != nil {
		return err
	} else if had {
		return errDeleted
	}
	if past.of(p.timeline).deleted {
		past.warnf("%s was deleted in the cluster, and later messages create it again", p.timeline)
	}
	senders := make([]string, len(p.messages))
	for i := range p.messages {
		senders[i] = p.messages[i].Sender
	}
	if err := past.lookAtUsers(ctx, senders); err != nil {
		return err
	}
	return p.withoutErasedTexts(past)
}

// withoutErasedTexts redacts the entries of erased users. A history cannot leave them out.
func (p *part) withoutErasedTexts(past *past) error {
	for i := range p.messages {
		if m := &p.messages[i]; past.surelyErased(m.Sender) && !isRedacted(m) {
			words, err := Words(m)
			if err != nil {
				return err
			}
			withoutText(words)
			*m = clientMessage(words)
			past.leaveOut("texts of messages of erased users")
		}
	}
	return nil
}

func (h *History) report(imported int) {
	if h.Imported != nil {
		h.Imported(imported)
	}
}

// messageOf returns the message of a record, and the digest before it if the record has that.
func messageOf(r *exchange.Record, now time.Time) (m client.Message, previous tidemark.Digest, err error) {
	words, err := r.Message()
	if err != nil {
		return m, previous, err
	}
	withoutExpiredText(&words, now)
	previous, err = r.Previous()
	return clientMessage(&words), previous, err
}

// clientMessage is the inverse of Words.
func clientMessage(words *tidemark.Message) client.Message {
	return client.Message{
		Draft: clientDraft(&words.Draft), SeqID: words.SeqID, ServerTime: words.ServerTime.Go(), Digest: words.Digest,
		Revision: words.Revision, Revises: words.Revises, ExpiresAt: expiryOf(words.ExpiresAt), Thread: words.Thread,
		Silent: words.Silent,
	}
}
