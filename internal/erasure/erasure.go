// Package erasure is the procedure that erases a user. The leader runs it as a job of the cluster.
//
// Each write of the procedure can be repeated, so it may continue from any Progress that it has reported.
//
// The procedure deletes each timeline below settings/USER/, unless that timeline has attributes, other participants, or
// messages that others have appended.
//
// The user's name stays as the sender of the redacted messages, in grants and revocations, in the audit trail, and in
// the blocks of other users. It also stays in the ids of deleted timelines such as the inbox, in the change feed until
// that is trimmed, in a hook's timeline hooks/NAME/notices, in the record by which the store tells devices which
// dialogs were removed, and in the store's indexes until later compactions.
package erasure

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"strings"
	"sync"

	"tidemark"
	"tidemark/internal/query"
)

// Cluster reads and writes for the procedure. Its reads see all earlier writes. Writes are called concurrently.
type Cluster interface {
	Participations(context.Context, tidemark.Principal) iter.Seq2[tidemark.TimelineID, error]
	// Find returns the next step of the search for traces. The first token is empty.
	Find(ctx context.Context, user tidemark.Principal, token string) (Found, error)
	Describe(context.Context, tidemark.TimelineID) (Timeline, error)
	// Messages yields the messages of a timeline that are not redacted, without its revision entries.
	Messages(context.Context, tidemark.TimelineID) iter.Seq2[Message, error]
	Timelines(ctx context.Context, prefix string) iter.Seq2[tidemark.TimelineID, error]

	Leave(context.Context, tidemark.TimelineID, tidemark.Principal) error
	Redact(context.Context, tidemark.TimelineID, tidemark.SeqID) error
	RemoveRecipient(ctx context.Context, timeline, inbox tidemark.TimelineID) error
	DeleteCursor(context.Context, tidemark.TimelineID, tidemark.ReaderID) (deleted int, err error)
	// Delete deletes a timeline. If expected is given, that must be its last SeqID.
	Delete(ctx context.Context, timeline tidemark.TimelineID, expected ...tidemark.SeqID) error
}

// Found is one step of the search.
type Found struct {
	Traces []query.Trace
	// Next is the token of the next step, or empty after the last one.
	Next            string
	Searched, Total uint64
}

// Timeline is what the procedure needs of a head.
type Timeline struct {
	First, Last                    tidemark.SeqID
	HasAttributes, HasParticipants bool
}

// Message is what the procedure needs of a message. Reference says that it belongs to another timeline.
type Message struct {
	SeqID     tidemark.SeqID
	Type      string
	Reference bool
}

// concurrentWrites is how many writes are in flight, and so how many lie between two calls of Erasure.Report.
const concurrentWrites = 32

// Erasure is one run of the procedure.
type Erasure struct {
	Cluster Cluster
	User    tidemark.Principal
	Progress
	// Report is called after each bounded piece of work, while no write is in flight. Its error ends the run.
	Report func() error
	// Damaged is the first error of this run about a damaged object of the archive. It does not end the run.
	Damaged error
	// Detour leaves out each write and each phase that has to wait; see Waits. The run then reaches the phase Done
	// without having erased everything.
	Detour bool
}

// Run continues from e.Progress until the phase is Done, or until an error.
func (e *Erasure) Run(ctx context.Context) error {
	phases := [Done]func(context.Context) error{e.leave, e.search, e.dropSettings, e.deleteInboxes}
	for ; e.Phase < Done; e.Phase++ {
		if err := e.UnlessDamaged(phases[e.Phase](ctx)); err != nil && !e.passes(err) {
			return err
		}
		e.Token = ""
	}
	return nil
}

// Waits reports whether an error stops only some of the work, for a while: what needs the archive, disk space,
// or room in the queue of a busy conversation.
func Waits(err error) bool {
	return errors.Is(err, tidemark.ErrArchiveUnavailable) || errors.Is(err, tidemark.ErrDiskFull) ||
		errors.Is(err, tidemark.ErrOverloaded)
}

func (e *Erasure) passes(err error) bool { return e.Detour && Waits(err) }

// UnlessDamaged keeps an error about a damaged object for the end, and returns any other.
func (e *Erasure) UnlessDamaged(err error) error {
	if !errors.Is(err, tidemark.ErrArchiveDamaged) {
		return err
	}
	e.Damaged = cmp.Or(e.Damaged, err)
	e.Damage = cmp.Or(e.Damage, err.Error())
	return nil
}

// write is one write, which returns how much it adds to count.
type write struct {
	count *uint64
	do    func() (int, error)
}

// one is a write that counts once.
func one(count *uint64, do func() error) write {
	return write{count, func() (int, error) { return 1, do() }}
}

// do does the writes. What somebody else has removed meanwhile is neither counted nor an error.
func (e *Erasure) do(writes ...write) error {
	for some := range slices.Chunk(writes, concurrentWrites) {
		counts, errs := make([]int, len(some)), make([]error, len(some))
		var writing sync.WaitGroup
		for i, w := range some {
			writing.Go(func() { counts[i], errs[i] = w.do() })
		}
		writing.Wait()
		var failed error
		for i, err := range errs {
			if err == nil {
				*some[i].count += uint64(counts[i])
			} else if !isGone(err) && !e.passes(err) {
				failed = cmp.Or(failed, e.UnlessDamaged(err))
			}
		}
		if failed != nil {
			return failed
		}
		if err := e.Report(); err != nil {
			return err
		}
	}
	return nil
}

func isGone(err error) bool {
	return errors.Is(err, tidemark.ErrRedacted) || errors.Is(err, tidemark.ErrMessageNotFound) ||
		errors.Is(err, tidemark.ErrTimelineNotFound)
}

// each does a write for each timeline of a listing.
func (e *Erasure) each(
	timelines iter.Seq2[tidemark.TimelineID, error], count *uint64, do func(tidemark.TimelineID) error,
) error {
	var writes []write
	for id, err := range timelines {
		if err != nil {
			return err
		}
		writes = append(writes, one(count, func() error { return do(id) }))
		if len(writes) == concurrentWrites {
			if err := e.do(writes...); err != nil {
				return err
			}
			writes = nil
		}
	}
	return e.do(writes...)
}

func (e *Erasure) leave(ctx context.Context) error {
	return e.each(e.Cluster.Participations(ctx, e.User), &e.Participations,
		func(id tidemark.TimelineID) error { return e.Cluster.Leave(ctx, id, e.User) })
}

func (e *Erasure) search(ctx context.Context) error {
	for {
		found, err := e.Cluster.Find(ctx, e.User, e.Token)
		if err != nil {
			return err
		}
		var writes []write
		for i := range found.Traces {
			writes = append(writes, e.removals(ctx, &found.Traces[i])...)
		}
		if err := e.do(writes...); err != nil {
			return err
		}
		e.Searched = found.Searched
		e.Total = found.Total
		if found.Next == "" {
			return nil
		}
		e.Token = found.Next
		if err := e.Report(); err != nil {
			return err
		}
	}
}

// removals returns the writes that remove a trace.
func (e *Erasure) removals(ctx context.Context, trace *query.Trace) (writes []write) {
	id := trace.Timeline
	// A user who was added again meanwhile keeps its cursor and its place in the set until it leaves.
	orLeave := func(n int, err error) (int, error) {
		if errors.Is(err, tidemark.ErrInvalid) {
			return 1, e.Cluster.Leave(ctx, id, e.User)
		}
		return n, err
	}
	if trace.Recipient {
		writes = append(writes, write{&e.Recipients, func() (int, error) {
			return orLeave(1, e.Cluster.RemoveRecipient(ctx, id, tidemark.InboxOf(e.User)))
		}})
	}
	for _, seq := range trace.Sent {
		writes = append(writes, e.redaction(ctx, id, seq))
	}
	for _, reader := range trace.Readers {
		writes = append(writes, write{&e.Cursors, func() (int, error) {
			return orLeave(e.Cluster.DeleteCursor(ctx, id, reader))
		}})
	}
	return writes
}

func (e *Erasure) redaction(ctx context.Context, id tidemark.TimelineID, seq tidemark.SeqID) write {
	return one(&e.Messages, func() error { return e.Cluster.Redact(ctx, id, seq) })
}

// dropSettings also deletes the timelines below the user's settings, which a grant on that prefix lets a user create.
// It keeps each that has attributes, participants, or a message that the search has not redacted. Such a grant gives a
// user none of these, so such a timeline is the backend's.
func (e *Erasure) dropSettings(ctx context.Context) error {
	var deleted uint64 // no count of Progress is for these
	below := e.Cluster.Timelines(ctx, tidemark.SettingsPrefix+string(e.User)+"/")
	err := e.each(below, &deleted, func(id tidemark.TimelineID) error { return e.deleteIfBare(ctx, id) })
	if err != nil {
		return err
	}
	return e.dropMutes(ctx)
}

// deleteIfBare deletes a timeline that has nothing but redacted messages and references.
func (e *Erasure) deleteIfBare(ctx context.Context, id tidemark.TimelineID) error {
	for {
		head, err := e.Cluster.Describe(ctx, id)
		if err != nil || head.HasAttributes || head.HasParticipants {
			return err
		}
		for m, err := range e.Cluster.Messages(ctx, id) {
			if err != nil || !m.Reference {
				return err
			}
		}
		if err := e.Cluster.Delete(ctx, id, head.Last); !errors.Is(err, tidemark.ErrSequenceConflict) {
			return err
		}
	}
}

// dropMutes removes the mutes that the search does not find: those that a backend has sent under another name, and
// those whose messages were trimmed. Only a deletion of the settings reaches the latter, and it must lose nothing else.
func (e *Erasure) dropMutes(ctx context.Context) error {
	id := tidemark.TimelineID(tidemark.SettingsPrefix + e.User)
	for {
		head, err := e.Cluster.Describe(ctx, id)
		others := false
		if err == nil {
			others, err = e.redactMutes(ctx, id)
		}
		if err == nil && head.First > 1 && !others && !head.HasAttributes {
			err = e.Cluster.Delete(ctx, id, head.Last)
		}
		if errors.Is(err, tidemark.ErrTimelineNotFound) {
			return nil
		}
		if !errors.Is(err, tidemark.ErrSequenceConflict) { // Each redaction adds an entry.
			return err
		}
	}
}

// redactMutes reports whether the settings have other messages that are not redacted.
func (e *Erasure) redactMutes(ctx context.Context, settings tidemark.TimelineID) (others bool, err error) {
	for m, err := range e.Cluster.Messages(ctx, settings) {
		switch {
		case err != nil:
		case !m.Reference && strings.HasPrefix(m.Type, tidemark.MuteTypePrefix):
			err = e.do(e.redaction(ctx, settings, m.SeqID))
		default:
			others = true
			err = e.Report()
		}
		if err != nil {
			return others, err
		}
	}
	return others, nil
}

func (e *Erasure) deleteInboxes(ctx context.Context) error {
	inbox := tidemark.InboxOf(e.User)
	remove := func(id tidemark.TimelineID) error { return e.Cluster.Delete(ctx, id) }
	if err := e.each(e.Cluster.Timelines(ctx, string(inbox)+"/"), &e.Inboxes, remove); err != nil {
		return err
	}
	return e.do(one(&e.Inboxes, func() error { return remove(inbox) }))
}
