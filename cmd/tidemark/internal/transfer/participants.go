package transfer

import (
	"context"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// participants collects the lines of a timeline's participants, as they are now, and returns their number.
func (e *Export) participants(
	ctx context.Context, c *client.Client, lines *spool, head client.Timeline,
) (n int, err error) {
	if head.Participants == 0 {
		return 0, nil
	}
	settings, err := c.Conversation(ctx, head.ID, client.Session())
	if err != nil {
		return 0, err
	}
	err = lines.add(&exchange.Record{Timeline: string(head.ID), Conversation: &exchange.Conversation{
		FanOut: new(!settings.WithoutFanOut), PrivateReadMarks: &settings.PrivateReadMarks,
	}})
	if err != nil {
		return 0, err
	}
	for p, err := range c.Participants(ctx, head.ID, client.Session()) {
		if err != nil {
			return n, err
		}
		first := min(p.First, head.Last+1) // it may have joined during the export
		if first <= head.First {
			first = 1 // that says "everything" whatever SeqIDs an import gives
		}
		err = lines.add(&exchange.Record{Timeline: string(head.ID), Participant: &exchange.Participant{
			User: string(p.User), Role: p.Role.String(), FirstSeqID: exchange.Uint64(first),
		}})
		if err != nil {
			return n, err
		}
		if n++; e.Written != nil {
			e.Written()
		}
	}
	return n, nil
}

// roster imports consecutive lines of participants in few calls.
type roster struct {
	// renumbered says that the messages get new SeqIDs, so only the first_seq_id 1 keeps its meaning.
	renumbered bool
	// added counts the participants that were imported, and narrowed those of them who have lost history.
	added, narrowed int

	// The rest waits to be sent. line is the first of its lines, or 0 if nothing waits.
	timeline tidemark.TimelineID
	change   tidemark.ParticipantChange
	line     int
}

// add takes a record of participants. For an invalid one it returns a *exchange.LineError.
func (r *roster) add(ctx context.Context, c *client.Client, record *exchange.Record, line int) error {
	change, err := record.Change()
	if err != nil {
		return &exchange.LineError{Line: line, Err: err}
	}
	again := len(change.Add) > 0 && slices.ContainsFunc(r.change.Add,
		func(join tidemark.Join) bool { return join.User == change.Add[0].User })
	if string(r.timeline) != record.Timeline || record.Conversation != nil || again ||
		len(r.change.Add) == tidemark.MaxParticipantChanges {
		if err := r.send(ctx, c); err != nil {
			return err
		}
	}
	if r.renumbered && len(change.Add) > 0 && change.Add[0].First > 1 {
		change.Add[0].First = 0
		r.narrowed++
	}
	if r.line == 0 {
		r.timeline = tidemark.TimelineID(record.Timeline)
		r.change = change
		r.line = line
	} else {
		r.change.Add = append(r.change.Add, change.Add...)
	}
	return nil
}

// send imports what waits. Its error is no *exchange.LineError, because it is about many lines, which nobody may skip.
func (r *roster) send(ctx context.Context, c *client.Client) error {
	if r.line == 0 {
		return nil
	}
	if _, err := c.SetParticipants(ctx, r.timeline, r.change); err != nil {
		return fmt.Errorf("participants of %q from line %d on: %w", r.timeline, r.line, err)
	}
	r.added += len(r.change.Add)
	r.change = tidemark.ParticipantChange{}
	r.line = 0
	return nil
}
