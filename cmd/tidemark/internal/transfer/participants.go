package transfer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// participants collects the lines of a timeline's participants, as they are now, and returns their number.
func (e *timelineExport) participants(
	ctx context.Context, c *client.Client, lines *spool, head client.Timeline,
) (n int, err error) {
	if head.Participants == 0 && !head.ID.HasDialogs() {
		return 0, nil
	}
	// A conversation that all have left stays one, or a frontend would show it to anybody.
	if e.settings, err = c.Conversation(ctx, head.ID, client.Session()); err != nil || e.settings.Version == 0 {
		return 0, err
	}
	line := exchange.ConversationOf(e.settings)
	if err := lines.add(&exchange.Record{Timeline: string(head.ID), Conversation: line}); err != nil {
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
		if n++; head.ID.HasDialogs() {
			e.members[p.User] = true
		}
		e.Written()
	}
	return n, nil
}

// roster imports consecutive lines of participants in few calls.
type roster struct {
	*past
	// renumbered says that the messages get new SeqIDs, so only the first_seq_id 1 keeps its meaning.
	renumbered bool
	// added counts the participants who have joined, and narrowed those of them who have lost history.
	added, narrowed int
	// deleted has the timelines that are left out, because the cluster has deleted them.
	deleted map[tidemark.TimelineID]bool
	// members is that of the timeline that was sent last.
	members *membership

	// The rest waits to be sent. line is the first of its lines, or 0 if nothing waits.
	timeline tidemark.TimelineID
	change   tidemark.ParticipantChange
	line     int
	// cut has the users of change who lose history.
	cut []tidemark.Principal
}

// refuse records that a timeline is left out, because the cluster has deleted it.
func (r *roster) refuse(id tidemark.TimelineID) {
	if r.deleted == nil {
		r.deleted = map[tidemark.TimelineID]bool{}
	}
	r.deleted[id] = true
}

// addTo completes the summary of an import.
func (r *roster) addTo(s *Summary) {
	s.Participants = r.added
	s.Narrowed = r.narrowed
	s.Kept.add(r.kept)
	for _, id := range slices.Sorted(maps.Keys(r.deleted)) {
		s.fail(id, errDeleted)
	}
}

// add takes a record of participants. For an invalid one it returns a *exchange.LineError.
func (r *roster) add(ctx context.Context, record *exchange.Record, line int) error {
	if err := r.addChange(ctx, record, line); err != nil || record.Timer() == 0 {
		return err
	}
	id := tidemark.TimelineID(record.Timeline)
	if err := r.send(ctx); err != nil || r.deleted[id] {
		return err
	}
	return r.setTimer(ctx, id, record.Timer())
}

func (r *roster) addChange(ctx context.Context, record *exchange.Record, line int) error {
	change, err := record.Change()
	if err != nil {
		return &exchange.LineError{Line: line, Err: err}
	}
	if record.Lifetime() > 0 {
		// The caller sets it.
		err := r.needLifetime(ctx, tidemark.TimelineID(record.Timeline))
		if err != nil || len(change.Add) == 0 && !hasSettings(&change) {
			return err
		}
	}
	again := len(change.Add) > 0 && slices.ContainsFunc(r.change.Add,
		func(join tidemark.Join) bool { return join.User == change.Add[0].User })
	if string(r.timeline) != record.Timeline || record.Conversation != nil || again ||
		len(r.change.Add) == tidemark.MaxParticipantChanges {
		if err := r.send(ctx); err != nil {
			return err
		}
	}
	if r.renumbered && len(change.Add) > 0 && change.Add[0].First > 1 {
		change.Add[0].First = 0
		r.cut = append(r.cut, change.Add[0].User)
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
func (r *roster) send(ctx context.Context) error {
	if r.line == 0 {
		return nil
	}
	if r.members == nil || r.members.id != r.timeline {
		r.members = &membership{past: r.past, id: r.timeline}
	}
	joined, err := r.members.apply(ctx, r.change)
	if errors.Is(err, errDeleted) {
		r.refuse(r.timeline)
	} else if err != nil {
		return fmt.Errorf("participants of %q from line %d on: %w", r.timeline, r.line, err)
	}
	r.added += len(joined)
	for _, join := range joined {
		if slices.Contains(r.cut, join.User) {
			r.narrowed++
		}
	}
	r.cut = nil
	r.change = tidemark.ParticipantChange{}
	r.line = 0
	return nil
}
