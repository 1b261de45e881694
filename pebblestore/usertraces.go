package pebblestore

import (
	"tidemark"
	"tidemark/internal/query"
)

// One page of traces looks at no more timelines and entries together than maxTraceSteps, and ends when it has
// maxTraceMessages messages, readers and recipient sets.
const maxTraceSteps, maxTraceMessages = 4096, 1000

// tracesAhead is how many timelines of a user are taken from the indexes at a time.
const tracesAhead = 1024

// Traces returns the next step of a search for what the timelines have of a user. It looks at those that the indexes of
// users and of readers name, and at all that the index of users lacks so far.
func (s sight) Traces(user tidemark.Principal, from query.TracePosition) (page query.TracePage, err error) {
	v, err := s.view()
	if err != nil {
		return page, err
	}
	defer v.close()
	next, err := v.nextNumber()
	if err != nil {
		return page, err
	}
	t := tracer{view: v, user: user, at: from, steps: maxTraceSteps, messages: maxTraceMessages}
	if t.unindexed, err = v.backfill(); err != nil {
		return page, err
	}
	t.at.Number = max(t.at.Number, 1)
	for start := t.at; t.at.Number < next && !t.full(); {
		if err := t.skip(next); err != nil {
			return page, err
		}
		if t.at.Number == next {
			break
		}
		trace, err := t.timeline()
		if err != nil && t.at != start && v.shortens(err) {
			t.steps = 0
		} else if err != nil {
			return page, err
		}
		if len(trace.Sent) > 0 || len(trace.Readers) > 0 || trace.Recipient {
			page.Traces = append(page.Traces, trace)
		}
	}
	page.Next = t.at
	page.More = t.at.Number < next
	page.Timelines = next - 1
	page.Applied = v.index
	return page, nil
}

// tracer fills one page of traces.
type tracer struct {
	view *view
	user tidemark.Principal
	at   query.TracePosition
	// steps and messages are what is left of the limits.
	steps, messages int
	// unindexed are the timelines that the index of users lacks. Of the others, ahead has the next ones of the user.
	unindexed backfill
	ahead     []uint64
}

// skip moves the position to the first timeline from there on that may have a trace, or to end.
func (t *tracer) skip(end uint64) (err error) {
	at := t.at.Number
	if t.unindexed.lacks(at) {
		return nil
	}
	for len(t.ahead) > 0 && t.ahead[0] < at {
		t.ahead = t.ahead[1:]
	}
	if len(t.ahead) == 0 {
		if t.ahead, err = t.view.timelinesOfUser(t.user, at, tracesAhead); err != nil {
			return err
		}
		if len(t.ahead) < tracesAhead {
			t.ahead = append(t.ahead, end)
		}
	}
	number := t.ahead[0]
	if at < t.unindexed.number {
		number = min(number, t.unindexed.number)
	}
	if number != at {
		t.at = query.TracePosition{Number: number}
	}
	return nil
}

func (t *tracer) full() bool { return t.steps <= 0 || t.messages <= 0 }

// timeline searches the timeline at the position, and moves on to the next one unless the page is full.
func (t *tracer) timeline() (trace query.Trace, err error) {
	v := t.view
	t.steps--
	if trace.Timeline, err = v.timelineID(t.at.Number); err != nil {
		return trace, err
	}
	h, exists, err := v.head(trace.Timeline)
	if err != nil {
		return trace, err
	}
	if !exists || h.Timeline.IsTrail() {
		t.at = query.TracePosition{Number: t.at.Number + 1}
		return trace, nil
	}
	if t.at.Seq == 0 {
		if trace.Readers, err = v.readersOfUser(h.Number, t.user); err != nil {
			return trace, err
		}
		t.messages -= len(trace.Readers)
		key := appendRecipientKey(nil, h.Number, tidemark.InboxOf(t.user))
		if trace.Recipient, err = v.has(key); err != nil {
			return trace, err
		}
		if trace.Recipient {
			t.messages--
		}
		t.at.Seq = 1
	}
	for t.at.Number == h.Number && !t.full() {
		if err := t.sent(&h, &trace); err != nil {
			return trace, err
		}
	}
	return trace, nil
}

// sent adds the next messages of the user, or the next silent ones of it, and moves the position past them.
func (t *tracer) sent(h *tidemark.Head, trace *query.Trace) error {
	name := string(t.user)
	if t.at.Silent {
		name = silentUser
	}
	c, err := t.view.counter(h)
	if err != nil {
		return err
	}
	limit := min(t.steps, t.messages)
	seqs, err := c.listSent(name, max(t.at.Seq, h.First), limit)
	if err != nil {
		return err
	}
	for _, seq := range seqs {
		t.at.Seq = seq
		record, run, err := t.view.recordOrRun(h.Number, seq)
		if err == nil && record == nil {
			if !run.hasUser(string(t.user)) {
				continue // the silent messages are those of others
			}
			record, err = t.view.archivedRecord(h.Number, seq)
		}
		if err != nil {
			return err
		}
		m, r, err := decodeRecord(h.Timeline, t.view.key, record)
		if err != nil {
			return err
		}
		if r.number == 0 && t.user.Owns(m.Sender) && (m.Revision == nil || !m.Revision.Redacted) {
			trace.Sent = append(trace.Sent, seq)
			t.messages--
		}
	}
	t.steps -= len(seqs)
	if len(seqs) == limit {
		t.at.Seq = seqs[limit-1] + 1
		return nil
	}
	return t.endPart(h)
}

// endPart moves on to the silent messages of the timeline, if the user may have sent one, or else to the next timeline.
func (t *tracer) endPart(h *tidemark.Head) (err error) {
	silent := !t.at.Silent
	if silent && !t.unindexed.lacks(h.Number) {
		silent, err = t.view.hasAuthor(userEntry{keyOfUser(string(t.user)), h.Number, traceSilent})
	}
	t.at = query.TracePosition{Number: h.Number + 1}
	if silent {
		t.at = query.TracePosition{Number: h.Number, Silent: true, Seq: 1}
	}
	return err
}
