// Package transfer imports and exports files of messages.
package transfer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// DefaultInFlight is how many messages an import sends ahead. It keeps a cluster busy, and leaves
// the outcome of few messages unknown after an interruption.
const DefaultInFlight = 2048

// Import has the settings of an import.
type Import struct {
	// InFlight limits the messages that are sent but not acknowledged; 0 for DefaultInFlight.
	InFlight int
	// SkipInvalid continues after a line that is invalid or rejected.
	SkipInvalid bool
	// Overrule also imports what the cluster has deleted, trimmed or removed.
	Overrule bool
	// Acknowledged, if not nil, is called for each acknowledgement, in the order of the lines. If
	// it returns an error, the import ends.
	Acknowledged func(*client.AppendResult) error
	// Rejected, if not nil, is called for each line that is skipped.
	Rejected func(*exchange.LineError)
	// OnlyUndated makes a line with a time invalid, because an append would not keep that time.
	OnlyUndated bool
	// Salvage, if not nil, says that the lines are salvaged. It has their revisions.
	Salvage *Salvage

	// overlaps outlasts a Run, because a conversation may continue in the next file.
	overlaps map[tidemark.TimelineID]*overlap
}

// Summary is the result of an import.
type Summary struct {
	// Messages were acknowledged. Duplicates are those of them that existed before.
	Messages, Duplicates int
	// Reactions were added for those that another system lists with its messages. They are not among Messages.
	Reactions int
	// Rejected lines were skipped.
	Rejected int
	// Participants have joined. Narrowed are those of them who could see a part of the history, and now see none of it,
	// because the messages got new SeqIDs.
	Participants, Narrowed int
	// Dialogs counts those that were imported, for the first time or again.
	Dialogs int
	// Omitted counts what was not imported, or not in its original form. An import of history
	// counts only lines of inboxes.
	exchange.Omitted
	Kept
	// Inboxes are the inboxes that an import of history left out.
	Inboxes []tidemark.TimelineID
	// Failed says why timelines were not imported, or only up to some line.
	Failed  []error
	Elapsed time.Duration

	// failing is the timeline of the last error in Failed, and failed has those of all.
	failing tidemark.TimelineID
	failed  map[tidemark.TimelineID]bool
}

// fail records why a timeline cannot be imported. A later error replaces the earlier one: lines are
// sent after they are read, so it is about earlier lines.
func (s *Summary) fail(timeline tidemark.TimelineID, err error) {
	if timeline == s.failing {
		s.Failed = s.Failed[:len(s.Failed)-1]
	}
	if s.failed == nil {
		s.failed = map[tidemark.TimelineID]bool{}
	}
	s.failed[timeline] = true
	s.failing, s.Failed = timeline, append(s.Failed, fmt.Errorf("timeline %q: %w", timeline, err))
}

// Add adds the result of another file.
func (s *Summary) Add(other Summary) {
	s.Messages += other.Messages
	s.Duplicates += other.Duplicates
	s.Reactions += other.Reactions
	s.Rejected += other.Rejected
	s.Participants += other.Participants
	s.Narrowed += other.Narrowed
	s.Dialogs += other.Dialogs
	s.InboxEntries += other.InboxEntries
	s.RevisionEntries += other.RevisionEntries
	s.Redacted += other.Redacted
	s.Edited += other.Edited
	s.Kept.add(other.Kept)
	s.Inboxes = append(s.Inboxes, other.Inboxes...)
	s.Failed = append(s.Failed, other.Failed...)
	s.Elapsed += other.Elapsed
}

// Rate is in messages a second.
func (s Summary) Rate() float64 { return rate(s.Messages, s.Elapsed) }

func rate(messages int, elapsed time.Duration) float64 {
	return float64(messages) / max(elapsed.Seconds(), 1e-9)
}

// sent is a line that is not acknowledged yet.
type sent struct {
	line    int
	pending *client.Pending
	overlap *overlap
	// reaction says that it is one of an export, and timed that the message has an expiry.
	reaction, timed bool
}

// Run imports all lines. Within each timeline it keeps their order. After an error it stops
// sending, and waits for the messages that were sent; the error names the line. Run can be repeated
// with the same lines: messages that exist already are duplicates.
func (i *Import) Run(ctx context.Context, c *client.Client, lines *exchange.Reader) (Summary, error) {
	begin := time.Now()
	inFlight := i.InFlight
	if inFlight == 0 {
		inFlight = DefaultInFlight
	}
	flight := make(chan sent, inFlight)
	// A message holds a slot from before it is sent until its outcome is known.
	slots := make(chan struct{}, inFlight)
	feeding, stopFeeding := context.WithCancel(ctx)
	defer stopFeeding()
	fed := make(chan error, 1)
	past := newPast(c, i.Overrule, func() {
		if lines.Skipped != nil {
			lines.Skipped()
		}
	})
	past.salvaging = i.Salvage != nil
	if i.overlaps == nil {
		i.overlaps = map[tidemark.TimelineID]*overlap{}
	}
	f := &feeder{
		Import: i, past: past, participants: &roster{past: past, renumbered: true}, flight: flight, slots: slots,
		timelines: map[tidemark.TimelineID]*repeats{}, stretch: stretch{locator: newLocator(past, "")},
		lifetimes: map[tidemark.TimelineID]time.Duration{},
	}
	defer f.dialogs.Close()
	go func() {
		defer close(flight)
		fed <- f.run(ctx, feeding, lines)
	}()

	var summary Summary
	var failed error
	var before int // messages that were acknowledged before the failure
	for s := range flight {
		err := i.collect(s, &summary)
		if err != nil && failed == nil {
			failed = err
			before = summary.Messages
			stopFeeding()
		}
		<-slots
	}
	err := <-fed
	if failed != nil {
		// The feeder stopped because of it.
		err = failed
		if later := summary.Messages - before; later > 0 {
			err = fmt.Errorf("%w; later lines were in flight, and %d of them are imported", err, later)
		}
	}
	if err == nil {
		err = importDialogs(ctx, past, &f.dialogs, &summary, f.judge)
	}
	summary.Add(f.summary)
	f.participants.addTo(&summary)
	summary.Omitted, summary.Elapsed = lines.Omitted(), time.Since(begin)
	return summary, err
}

func (i *Import) collect(s sent, summary *Summary) error {
	result, err := s.pending.Wait(context.Background()) // ends with the context of the append
	if err == nil {
		s.overlap.appended = leastOf(s.overlap.appended, result.SeqID)
	}
	s.overlap.unanswered.Done()
	if s.reaction && reactionRefused(err) {
		summary.leaveOut(refusedReactions, 1)
		return nil
	}
	if s.timed && errors.Is(err, tidemark.ErrRedacted) {
		summary.leaveOut(expiredMessages, 1)
		return nil
	}
	if err != nil {
		lineErr := &exchange.LineError{Line: s.line, Err: err}
		if i.SkipInvalid && refused(err) {
			i.reject(lineErr)
			summary.Rejected++
			return nil
		}
		return lineErr
	}
	summary.Messages++
	if result.Duplicate {
		summary.Duplicates++
	}
	if i.Acknowledged != nil {
		return i.Acknowledged(result)
	}
	return nil
}

func (i *Import) reject(err *exchange.LineError) {
	if i.Rejected != nil {
		i.Rejected(err)
	}
}

// refused reports whether the cluster will never accept the message.
func refused(err error) bool {
	return errors.Is(err, tidemark.ErrInvalid) || errors.Is(err, tidemark.ErrMessageIDConflict) ||
		errors.Is(err, tidemark.ErrSequenceConflict)
}

func clientDraft(d *tidemark.Draft) client.Draft {
	return client.Draft{
		Timeline: d.Timeline, ID: d.ID, Sender: d.Sender, Type: d.Type, Payload: d.Payload,
		Attributes: d.Attributes.Map(), ClientTime: d.ClientTime.Go(),
	}
}

// String describes the import in one line.
func (s Summary) String() string {
	text := fmt.Sprintf("%d messages, %d of them there before, %d lines rejected, in %v (%.0f messages/s)",
		s.Messages, s.Duplicates, s.Rejected, s.Elapsed.Round(time.Millisecond), s.Rate())
	for _, omitted := range []struct {
		count int
		what  string
	}{
		{s.InboxEntries, "entries of inboxes left out"},
		{s.RevisionEntries, "revision entries left out"},
		{s.Redacted, "redacted messages left out"},
		{s.Edited, "edited messages taken as they are now"},
		{s.Reactions, "reactions added"},
		{s.Participants, "participants added"},
		{s.Narrowed, "of them see only what follows the import, because the SeqIds are new"},
		{s.Dialogs, "dialogs"},
	} {
		if omitted.count > 0 {
			text += fmt.Sprintf("; %d %s", omitted.count, omitted.what)
		}
	}
	return text
}
