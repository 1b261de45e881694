package service

import (
	"cmp"
	"context"
	"iter"

	"github.com/google/uuid"
	"golang.org/x/sync/semaphore"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/internal/erasure"
	"tidemark/internal/query"
)

// localCluster is the erasure.Cluster of a job on the leader. It reads this node's store, which has every write that
// the job has seen the result or the record of.
type localCluster struct {
	service *Service
	job     *erasure.Job
	// inboxes has room for those that the writes in flight reach.
	inboxes *semaphore.Weighted
	// heldOnly leaves the archive alone. The search passes over runs, and whatever else needs one fails.
	heldOnly bool
}

// localPageItems and localPageBytes bound a page of a listing.
const localPageItems, localPageBytes = 256, 1 << 20

// paged yields the timelines of a listing, whose pages continue after a timeline.
func paged(
	page func(after tidemark.TimelineID) (ids []tidemark.TimelineID, more bool, err error),
) iter.Seq2[tidemark.TimelineID, error] {
	return func(yield func(tidemark.TimelineID, error) bool) {
		for after := tidemark.TimelineID(""); ; {
			ids, more, err := page(after)
			if err != nil {
				yield("", err)
				return
			}
			for _, after = range ids {
				if !yield(after, nil) {
					return
				}
			}
			if !more {
				return
			}
		}
	}
}

func (c localCluster) Participations(_ context.Context, user tidemark.Principal) iter.Seq2[tidemark.TimelineID, error] {
	return paged(func(after tidemark.TimelineID) (ids []tidemark.TimelineID, more bool, err error) {
		page, err := c.service.store.Participations(user, "", after, localPageItems)
		for i := range page.Participants {
			ids = append(ids, page.Participants[i].Timeline)
		}
		return ids, page.More, err
	})
}

func (c localCluster) Timelines(_ context.Context, prefix string) iter.Seq2[tidemark.TimelineID, error] {
	return paged(func(after tidemark.TimelineID) (ids []tidemark.TimelineID, more bool, err error) {
		page, err := c.service.store.Heads(prefix, after, localPageItems)
		for i := range page.Timelines {
			ids = append(ids, page.Timelines[i].Head.Timeline)
		}
		return ids, page.More, err
	})
}

func (c localCluster) reads(ctx context.Context) query.Reads {
	history := c.service.guard.history
	switch {
	case !c.heldOnly:
		return history.reads(ctx)
	case history.archive == nil:
		return history.store
	}
	return passingRuns{history.archive.Hold(archive.HoldOptions{}).Reads(nil, true)}
}

// passingRuns has reads whose pages end before a run. Its search continues after that run.
type passingRuns struct{ query.Reads }

func (r passingRuns) Traces(user tidemark.Principal, from query.TracePosition) (query.TracePage, error) {
	for {
		page, err := r.Reads.Traces(user, from)
		run := neededRun(err)
		if run == nil {
			return page, err
		}
		from.Seq = run.Object.Last + 1
	}
}

func (c localCluster) Find(ctx context.Context, user tidemark.Principal, token string) (erasure.Found, error) {
	var at traceToken
	var err error
	if token != "" {
		if at, err = parseTraceToken([]byte(token)); err != nil {
			return erasure.Found{}, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, c.service.limits.CallTimeout)
	defer cancel()
	page, err := at.step(c.reads(ctx), user)
	found := erasure.Found{Traces: page.Traces, Searched: page.Searched(), Total: page.Timelines}
	if page.More {
		found.Next = string(at.encode())
	}
	return found, err
}

func (c localCluster) Describe(_ context.Context, id tidemark.TimelineID) (erasure.Timeline, error) {
	info, _, err := c.service.store.Describe(id)
	return erasure.Timeline{
		First: info.Head.First, Last: info.Head.Last,
		HasAttributes: len(info.Attributes) > 0, HasParticipants: info.Participants > 0,
	}, err
}

func (c localCluster) Messages(ctx context.Context, id tidemark.TimelineID) iter.Seq2[erasure.Message, error] {
	return func(yield func(erasure.Message, error) bool) {
		r := query.Range{
			Timeline: id, Start: query.StartSeq, Seq: 1, Direction: query.Forward,
			Limit: localPageItems, MaxBytes: localPageBytes,
		}
		for {
			reading, cancel := context.WithTimeout(ctx, c.service.limits.CallTimeout)
			page, err := c.reads(reading).Read(r)
			cancel()
			if err != nil {
				yield(erasure.Message{}, err)
				return
			}
			for i := range page.Messages {
				m := &page.Messages[i]
				r.Seq = m.SeqID + 1
				shown := m.Revises == nil && (m.Revision == nil || !m.Revision.Redacted)
				if shown && !yield(erasure.Message{SeqID: m.SeqID, Type: m.Type, Reference: m.Source != nil}, nil) {
					return
				}
			}
			if !page.More {
				return
			}
		}
	}
}

// proposeLocally proposes a command that writes to about as many inboxes as a timeline has recipients, or to more. It
// has the command counted in the job, and thaws the runs that it needs.
func proposeLocally[T any](
	ctx context.Context, c localCluster, id tidemark.TimelineID, inboxes int, command []byte,
) (result T, err error) {
	s := c.service
	recipients, err := s.store.CountRecipients(id)
	if err != nil {
		return result, err
	}
	weight := min(max(int64(recipients), int64(inboxes), 1), tidemark.MaxRecipients)
	if c.job.Exact {
		command = fsm.CountErased{User: c.job.User, Command: command}.Encode()
	}
	// The wait for room has no timeout, and the wait for the archive takes no room.
	attempt := func() (result T, err error) {
		if err := c.inboxes.Acquire(ctx, weight); err != nil {
			return result, err
		}
		defer c.inboxes.Release(weight)
		ctx, cancel := context.WithTimeout(ctx, s.limits.CallTimeout)
		defer cancel()
		w, err := propose[T](ctx, s.proposer, command)
		return w.Result, err
	}
	for {
		result, err = attempt()
		run := neededRun(err)
		if run == nil || c.heldOnly {
			return result, err
		}
		thawing, cancel := context.WithTimeout(ctx, s.limits.CallTimeout)
		err = s.thawer.thaw(thawing, run)
		cancel()
		if err != nil {
			return result, err
		}
	}
}

func (c localCluster) Leave(ctx context.Context, id tidemark.TimelineID, user tidemark.Principal) error {
	command := fsm.SetParticipants{
		Timeline: id, Change: tidemark.ParticipantChange{Remove: []tidemark.Principal{user}}, Actor: c.job.Actor,
	}
	result, err := proposeLocally[fsm.SetParticipantsResult](ctx, c, id, 0, command.Encode())
	return cmp.Or(err, result.Err)
}

func (c localCluster) Redact(ctx context.Context, id tidemark.TimelineID, seq tidemark.SeqID) error {
	inboxes, err := c.service.store.CountDeliveries(id, seq)
	if err != nil && neededRun(err) == nil {
		return err
	}
	// A redaction also reaches the participants of a channel, which got no delivery.
	info, _, err := c.service.store.Describe(id)
	if err != nil {
		return err
	}
	inboxes = max(inboxes, int(info.Participants))
	// As the ids of the SDKs, it rises with time, which spares the store a lookup.
	messageID, err := uuid.NewV7()
	if err != nil {
		return err
	}
	command := fsm.Revise{
		Draft: tidemark.Draft{Timeline: id, ID: tidemark.MessageID(messageID.String()), ClientTime: tidemark.NoTime},
		SeqID: seq, Redact: true,
	}
	result, err := proposeLocally[fsm.ReviseResult](ctx, c, id, inboxes, command.Encode())
	return cmp.Or(err, result.Err)
}

func (c localCluster) RemoveRecipient(ctx context.Context, id, inbox tidemark.TimelineID) error {
	command := fsm.SetRecipients{Timeline: id, Change: tidemark.RecipientChange{Remove: []tidemark.TimelineID{inbox}}}
	result, err := proposeLocally[fsm.SetRecipientsResult](ctx, c, id, 0, command.Encode())
	return cmp.Or(err, result.Err)
}

func (c localCluster) DeleteCursor(ctx context.Context, id tidemark.TimelineID, reader tidemark.ReaderID) (int, error) {
	command := fsm.DeleteCursors{Cursors: []fsm.CursorName{{Timeline: id, Reader: reader}}, IdleSince: tidemark.NoTime}
	result, err := proposeLocally[fsm.DeleteCursorsResult](ctx, c, id, 0, command.Encode())
	return result.Deleted, cmp.Or(err, result.Err)
}

func (c localCluster) Delete(ctx context.Context, id tidemark.TimelineID, expected ...tidemark.SeqID) error {
	command := fsm.DeleteTimeline{Timeline: id}
	if len(expected) > 0 {
		command.Expected = &expected[0]
	}
	result, err := proposeLocally[fsm.DeleteTimelineResult](ctx, c, id, 0, command.Encode())
	return cmp.Or(err, result.Err)
}
