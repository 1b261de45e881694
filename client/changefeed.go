package client

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// changeBatches is how many batches wait for Next at most. When it is reached, the client stops
// reading the stream, and the node holds one more page.
const changeBatches = 4

// Changes follows the change feed: every change of every timeline, in the order of the log, each
// exactly once. If the node that serves the feed fails, the feed continues from another node.
//
// Call Next from one goroutine at a time, and Close when done.
type Changes struct {
	c      *Client
	ctx    context.Context
	cancel context.CancelFunc
	// batches is closed at the end of the feed. err is set before that.
	batches chan ChangeBatch
	err     error
	// stalled is why the feed stands still, while a node cannot reach the archive.
	stalled atomic.Pointer[failure]

	options changesOptions
	// position is that after the last batch in batches, or where the feed starts; zero if that is
	// not known yet. Only run uses it.
	position tidemark.ChangePosition
}

// Change is one change of a timeline.
type Change struct {
	// Position is the position after this change. A program that stores it in the same transaction
	// as the effect of the change, and continues from it after a crash, applies each change exactly
	// once.
	Position tidemark.ChangePosition
	Kind     tidemark.ChangeKind
	Timeline tidemark.TimelineID
	// SeqID depends on Kind. For ChangeAppended it is that of the appended or imported message, for
	// ChangeTrimmed the first one that the timeline still has, and for ChangeDeleted the last one
	// that the timeline had.
	SeqID tidemark.SeqID
	// Message is the appended message. It is nil if the message is gone by now; a later change
	// reports that.
	Message *Message
	// Imported reports that Message is history which [Client.Import] has brought, and no new message.
	Imported bool
	// Participant is that of a ChangeParticipant, without JoinedTime. It has no role after a removal.
	Participant *tidemark.Participant
	// User is the user of a ChangeDialog. It is empty if the dialogs of all users of the timeline may have changed.
	User tidemark.Principal
	// Time is the cluster clock at a ChangeParticipant or a ChangeDialog.
	Time time.Time
	// Actor made a ChangeParticipant. It is empty without authentication.
	Actor tidemark.Principal
	// InboxCount is how many inboxes got Message. It needs [ChangesWithInboxes].
	InboxCount int
	// inboxes is a pointer because programs compare changes with ==.
	inboxes *[]tidemark.InboxEntry
}

// Inboxes returns the entries that refer to Message, in the inboxes that the client may read. It needs
// [ChangesWithInboxes]. An entry may have been trimmed since: Gone is never set.
func (c Change) Inboxes() []tidemark.InboxEntry {
	if c.inboxes == nil {
		return nil
	}
	return *c.inboxes
}

// ChangeBatch is a run of changes that arrived together.
type ChangeBatch struct {
	// Changes may be empty: if no change matches the prefix, or if there is nothing new.
	Changes []Change
	// Position is the position after the batch, including changes that the prefix left out.
	Position tidemark.ChangePosition
	// CaughtUp reports whether the batch completed what the node had when it sent it.
	CaughtUp bool
	// Exceptions is empty if the client may read and follow all timelines with the prefix. Otherwise
	// it is an opaque value that changes when the exceptions do. The feed leaves those timelines out,
	// also their redactions. When the value changes, a program that keeps a copy must drop the
	// timelines that it has lost, and read those that it has gained.
	Exceptions []byte
}

// ChangesOption sets where a change feed starts and what it contains.
type ChangesOption func(*changesOptions)

type changesOptions struct {
	from         tidemark.ChangePosition
	now          bool
	prefix       string
	consistency  *Consistency
	participants bool
	dialogs      bool
	inboxes      bool
}

// ChangesFrom starts after the position p, usually that of the last change that the program has
// processed. The zero position, which is the default, starts at the first change that the cluster
// retains. If changes after p are no longer retained, the feed ends with a
// [*tidemark.ChangesTrimmedError].
func ChangesFrom(p tidemark.ChangePosition) ChangesOption {
	return func(o *changesOptions) { o.from, o.now = p, false }
}

// ChangesFromNow starts after every write that was acknowledged before the client reached the first
// node. The Position of the first batch tells where that is.
func ChangesFromNow() ChangesOption {
	return func(o *changesOptions) { o.now = true }
}

// ChangesOf selects the timelines whose ids begin with prefix. The node filters, so other changes
// do not use the network.
func ChangesOf(prefix string) ChangesOption {
	return func(o *changesOptions) { o.prefix = prefix }
}

// ChangesWithParticipants adds a change for each user who joins or leaves a timeline, or whose role or history changes.
// A deletion removes all participants without such changes.
func ChangesWithParticipants() ChangesOption {
	return func(o *changesOptions) { o.participants = true }
}

// ChangesWithDialogs adds a change whenever a dialog may have changed, appeared or gone. A message or a revision that
// goes to the recipient set makes none. Ask [Client.GetUnread] or [Client.SyncDialogs] for the state.
func ChangesWithDialogs() ChangesOption {
	return func(o *changesOptions) { o.dialogs = true }
}

// ChangesWithInboxes says for each message where it was delivered; see [Change.Inboxes].
func ChangesWithInboxes() ChangesOption {
	return func(o *changesOptions) { o.inboxes = true }
}

// ChangesAt sets the consistency that each node must reach before it starts to serve the feed.
// CaughtUp then covers everything that a read with this consistency shows.
func ChangesAt(consistency Consistency) ChangesOption {
	return func(o *changesOptions) { o.consistency = &consistency }
}

// Changes opens the change feed. By default it starts at the first change that the cluster retains.
// It returns at once and connects in the background. Its error wraps [ErrClosed] after Close of the
// client.
func (c *Client) Changes(opts ...ChangesOption) (*Changes, error) {
	f := &Changes{c: c, batches: make(chan ChangeBatch, changeBatches)}
	for _, option := range opts {
		option(&f.options)
	}
	if !f.options.now {
		f.position = f.options.from
	}
	if err := c.begin(); err != nil {
		return nil, fmt.Errorf("Changes: %w", err)
	}
	f.ctx, f.cancel = context.WithCancel(c.closing)
	go func() {
		defer c.calls.Done()
		defer close(f.batches)
		f.run()
	}()
	return f, nil
}

// Next waits for the next batch. While the client can reach no node, it waits until ctx ends; the
// feed stays open then, and Next can be called again. It also waits while the next change needs the
// archive and that is unavailable; the error of ctx then comes with [tidemark.ErrArchiveUnavailable].
// The same holds for a withheld message and [tidemark.ErrWithheld], unless the client has [WithWithheld].
//
// Any other error ends the feed. It wraps [ErrClosed] after Close, [tidemark.ErrChangesTrimmed] if
// the cluster no longer retains the next change, [tidemark.ErrHistoryChanged] if the position is of
// another history, [tidemark.ErrArchiveDamaged] if the message of the next change is in a lost or
// damaged object, and [tidemark.ErrNewerFormat] for a kind of change that this version of the SDK
// does not know.
func (f *Changes) Next(ctx context.Context) (ChangeBatch, error) {
	select {
	case batch, ok := <-f.batches:
		if !ok {
			return ChangeBatch{}, f.err
		}
		return batch, nil
	case <-ctx.Done():
		if stalled := f.stalled.Load(); stalled != nil {
			return ChangeBatch{}, fmt.Errorf("Changes: %w; last attempt: %w", ctx.Err(), stalled.err)
		}
		return ChangeBatch{}, ctx.Err()
	}
}

// Close ends the feed. It always returns nil.
func (f *Changes) Close() error {
	f.cancel()
	for range f.batches { // wait for run to end
	}
	return nil
}

var errChangesOrder = errors.New("node sent changes twice or out of order")

// run reads the feed from one node after another until it is closed or no node can continue it.
func (f *Changes) run() {
	f.err = fmt.Errorf("Changes: %w", ErrClosed)
	feed := f.c.newFollower(f.ctx, "Changes")
	feed.serve, feed.refused = f.serve, f.refused
	for f.ctx.Err() == nil {
		feed.attempt()
	}
}

// refused ends the feed after a failure that every node would repeat.
func (f *Changes) refused(_ *endpoint, failed *failure) bool {
	if errors.Is(failed.err, tidemark.ErrArchiveUnavailable) || failed.isWithheld() {
		f.stalled.Store(failed)
	} else {
		f.stalled.Store(nil)
	}
	if failed.verdict != final {
		return false
	}
	f.err = fmt.Errorf("Changes: %w", failed.err)
	f.cancel()
	return true
}

// serve reads one stream from the node, and returns how many responses came and why it ended.
func (f *Changes) serve(node *endpoint) (answered int, failed *failure) {
	if err := f.c.connect(f.ctx, node); err != nil {
		return 0, unreachable(node.address, err)
	}
	ctx, cancel := context.WithCancelCause(f.ctx)
	defer cancel(context.Canceled)
	stream, err := node.timelines.Changes(ctx, f.request(), withMessages...)
	if err != nil {
		return 0, understand(node.address, err)
	}
	return receive(ctx, cancel, node, stream, f.take)
}

// request asks for the changes after position.
func (f *Changes) request() *pb.ChangesRequest {
	request := &pb.ChangesRequest{
		Prefix: f.options.prefix, WithParticipants: f.options.participants, WithDialogs: f.options.dialogs,
		WithInboxes: f.options.inboxes,
	}
	switch {
	case !f.position.IsZero():
		request.Start = &pb.ChangesRequest_Position{Position: f.position.Token()}
	case f.options.now:
		request.Start = &pb.ChangesRequest_Now{Now: true}
	}
	if f.options.consistency != nil {
		request.Consistency = f.c.requestConsistency(*f.options.consistency)
	}
	return request
}

// take checks a response and passes it on as a batch. A failure says that the feed must continue
// from another node, or cannot continue.
func (f *Changes) take(node *endpoint, response *changesReply) *failure {
	batch := ChangeBatch{CaughtUp: response.GetCaughtUp(), Exceptions: response.GetExceptions()}
	last := f.position
	for i := range response.changes {
		change, err := changeOf(&response.changes[i])
		if err != nil {
			failed := unfit(node, err)
			failed.verdict = final
			return failed
		}
		if !last.IsZero() && !last.Before(change.Position) {
			return unfit(node, fmt.Errorf("%w: %s after %s", errChangesOrder, change.Position, last))
		}
		last = change.Position
		batch.Changes = append(batch.Changes, change)
	}
	var err error
	if batch.Position, err = tidemark.ParseChangePosition("position", response.GetPosition()); err != nil {
		return unfit(node, err)
	}
	if batch.Position.Before(last) {
		return unfit(node, fmt.Errorf("%w: %s after %s", errChangesOrder, batch.Position, last))
	}
	if batch.Position != f.position || batch.CaughtUp {
		f.stalled.Store(nil)
		select {
		case f.batches <- batch:
		case <-f.ctx.Done():
			return unfit(node, f.ctx.Err())
		}
	}
	f.position = batch.Position
	if err := f.c.cutOff(node, response.GetStalenessMillis()); err != nil {
		return unfit(node, err)
	}
	return nil
}

// changeOf returns an error for a kind of change that this version does not know. Leaving the
// change out would silently lose it.
func changeOf(c *changesReplyChange) (change Change, err error) {
	change.Timeline = tidemark.TimelineID(c.GetTimeline())
	if change.Position, err = tidemark.ParseChangePosition("position", c.GetPosition()); err != nil {
		return change, err
	}
	change.Time = timeOf(c.GetChangedAt())
	change.Actor = tidemark.Principal(c.GetActor())
	change.InboxCount = int(c.GetInboxCount())
	if len(c.GetInboxes()) > 0 {
		change.inboxes = new(convert(c.GetInboxes(), inboxEntryOf))
	}
	if c.appended != nil {
		change.Kind, change.SeqID, change.Message = tidemark.ChangeAppended, c.appended.SeqID, c.appended
		change.Imported = c.GetImported()
		return change, nil
	}
	switch what := c.GetChange().(type) {
	case *pb.Change_GoneSeqId:
		change.Kind, change.SeqID = tidemark.ChangeAppended, tidemark.SeqID(what.GoneSeqId)
	case *pb.Change_TrimmedFirstSeqId:
		change.Kind, change.SeqID = tidemark.ChangeTrimmed, tidemark.SeqID(what.TrimmedFirstSeqId)
	case *pb.Change_DeletedLastSeqId:
		change.Kind, change.SeqID = tidemark.ChangeDeleted, tidemark.SeqID(what.DeletedLastSeqId)
	case *pb.Change_Participant:
		change.Kind = tidemark.ChangeParticipant
		change.Participant = new(participantOf(what.Participant))
		change.SeqID = change.Participant.First
	case *pb.Change_Dialog:
		change.Kind, change.User = tidemark.ChangeDialog, tidemark.Principal(what.Dialog.GetUser())
	default:
		return change, fmt.Errorf("%w: unknown kind of change in timeline %q; upgrade the SDK",
			tidemark.ErrNewerFormat, change.Timeline)
	}
	return change, nil
}
