package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/fsm"
)

// Ack asks to move cursors of one reader. All items are done or none, unless Partial is set.
type Ack = fsm.Ack

// AckItem is the part of an Ack that is about one timeline.
type AckItem = fsm.AckItem

// Acked is the outcome of an Ack.
type Acked struct {
	// Cursors and Heads are parallel, in the order of the items, without those that failed.
	Cursors []tidemark.Cursor
	Heads   []tidemark.Head
	// Failed are the items of a partial Ack that failed.
	Failed []*tidemark.TimelineError
	// Position is where a session read shows the cursors; zero if nothing was proposed.
	Position tidemark.Position
	// private is that of fsm.AckResult.
	private map[int]bool
}

// Public returns one of the Cursors as other users may see it. shown is false if they must not learn that it has moved.
func (a *Acked) Public(i int) (c tidemark.Cursor, shown bool) {
	c = a.Cursors[i]
	marked, private := a.private[i]
	if private {
		c.Floor = 0
	}
	return c, marked || !private
}

// Ack moves cursors.
func (s *Service) Ack(ctx context.Context, a Ack) (Acked, error) {
	failed, err := validateAck(&a)
	if err != nil {
		return Acked{}, err
	}
	return s.acker.ack(ctx, a, failed)
}

// validateAck is validateAcks for a call that only acknowledges.
func validateAck(a *Ack) (failed []*tidemark.TimelineError, err error) {
	if err := a.Reader.Validate("reader"); err != nil {
		return nil, err
	}
	if len(a.Items) == 0 {
		return nil, tidemark.Invalid("items", "must not be empty; limit is 1 to %d items", tidemark.MaxAckItems)
	}
	return validateAcks("items", a)
}

// acker moves cursors, for Ack and for reads that carry an acknowledgement.
type acker struct {
	store    Store
	guard    *guard
	leader   *leaderWatch
	proposer *proposer
	// remote and onAck are those of Options, and may be nil.
	remote Remote
	onAck  func(context.Context, *Ack, *Acked)
}

// ack moves cursors by items that are valid. failed are the others.
func (k *acker) ack(ctx context.Context, a Ack, failed []*tidemark.TimelineError) (Acked, error) {
	failed, err := k.prepare(ctx, &a, failed)
	if err != nil || len(a.Items) == 0 {
		return Acked{Failed: failed}, err
	}
	return onLeader(ctx, k.leader, func(ctx context.Context) (Acked, error) {
		return k.propose(ctx, a.Encode(), &a, failed)
	})
}

// prepare leaves the items that may be proposed in a, and adds the others to failed.
func (k *acker) prepare(
	ctx context.Context, a *Ack, failed []*tidemark.TimelineError,
) ([]*tidemark.TimelineError, error) {
	if len(failed) > 0 && !a.Partial {
		return nil, failed[0].Err
	}
	denied, err := k.guard.authorizeAcks(ctx, a)
	if err != nil {
		return nil, err
	}
	return slices.Concat(failed, denied), nil
}

// propose proposes a command that moves cursors, and has receipts sent as for a.
func (k *acker) propose(ctx context.Context, command []byte, a *Ack, failed []*tidemark.TimelineError) (Acked, error) {
	w, err := propose[fsm.AckResult](ctx, k.proposer, command)
	if err != nil {
		return Acked{}, err
	}
	return k.acked(ctx, a, &w, failed)
}

// acked returns the outcome of an applied Ack, and has its receipts sent.
func (k *acker) acked(
	ctx context.Context, a *Ack, w *Written[fsm.AckResult], failed []*tidemark.TimelineError,
) (Acked, error) {
	if err := k.guard.counted(ctx, w.Result.Err); err != nil {
		return Acked{}, err
	}
	acked := Acked{
		Cursors: w.Result.Cursors, Heads: w.Result.Heads, Failed: append(failed, w.Result.Failed...),
		Position: w.Position, private: w.Result.Private,
	}
	if k.onAck != nil {
		k.onAck(ctx, a, &acked)
	}
	if w.Result.OfUser != nil {
		k.ackedForUser(ctx, a, w.Result.OfUser, &acked)
	}
	return acked, nil
}

// ackedForUser follows the Ack of a participant's device. It has the receipts of the user's cursors sent, and puts the
// user's read marks and floors into the answer.
func (k *acker) ackedForUser(ctx context.Context, a *Ack, ofUser *fsm.AckResult, acked *Acked) {
	namesMark := func(item AckItem) bool { return item.Read != nil || item.MainRead != 0 || item.Floor != nil }
	if k.onAck != nil && !a.Rewind && slices.ContainsFunc(a.Items, namesMark) {
		k.onAck(ctx, &Ack{Reader: tidemark.ReaderID(a.Reader.User()), Items: a.Items},
			&Acked{Cursors: ofUser.Cursors, Position: acked.Position, private: ofUser.Private})
	}
	users := ofUser.Cursors
	for i := range acked.Cursors {
		if c := &acked.Cursors[i]; len(users) > 0 && c.Timeline == users[0].Timeline {
			c.Read, c.Floor = max(c.Read, users[0].Read), max(c.Floor, users[0].Floor)
			users = users[1:]
		}
	}
}

// ackForSync is ackAnywhere. If a nearly full disk refuses a partial Ack, only the items without a cursor fail, and the
// sync goes on. An Ack of its own fails as a whole, because devices take the failure of an item for a lasting one.
func (k *acker) ackForSync(ctx context.Context, a Ack, failed []*tidemark.TimelineError) (Acked, error) {
	acked, full := k.ackAnywhere(ctx, a, failed...)
	if !a.Partial || !errors.Is(full, tidemark.ErrDiskFull) || errors.Is(full, tidemark.ErrOutcomeUnknown) {
		return acked, full
	}
	items := a.Items
	a.Items = nil
	for _, item := range items {
		page, err := k.store.CursorsIn(a.Reader, []tidemark.TimelineID{item.Timeline})
		if err != nil {
			return Acked{}, err
		}
		if len(page.Cursors) == 0 || page.Cursors[0].UpdatedTime == tidemark.NoTime {
			failed = append(failed, &tidemark.TimelineError{Timeline: item.Timeline, Err: full})
		} else {
			a.Items = append(a.Items, item)
		}
	}
	return k.ackAnywhere(ctx, a, failed...)
}

// ackAnywhere is ack for a read that carries an acknowledgement: if another node leads, it is done
// there, and the read goes on here.
func (k *acker) ackAnywhere(ctx context.Context, a Ack, failed ...*tidemark.TimelineError) (Acked, error) {
	acked, err := k.ack(ctx, a, failed)
	elsewhere, ok := err.(*NotLeaderError)
	if !ok || k.remote == nil {
		return acked, err
	}
	if acked, err = k.remote.Ack(ctx, elsewhere.Leader, a); err != nil {
		return Acked{}, err
	}
	acked.Failed = append(failed, acked.Failed...)
	return acked, nil
}

// validateAcks validates the items, which are in the field of the request. Of a partial Ack it
// takes those that break a rule out, and returns them.
func validateAcks(field string, a *Ack) (failed []*tidemark.TimelineError, err error) {
	if err := AtMost(field, len(a.Items), tidemark.MaxAckItems, "items"); err != nil {
		return nil, err
	}
	valid := make([]fsm.AckItem, 0, len(a.Items))
	seen := map[tidemark.TimelineID]int{}
	for i, item := range a.Items {
		name := func() string { return fmt.Sprintf("%s[%d]", field, i) }
		if first, twice := seen[item.Timeline]; twice {
			return nil, tidemark.Invalid(name()+".timeline",
				"is that of %s[%d] too; a timeline may be acknowledged once in a call", field, first)
		}
		seen[item.Timeline] = i
		err := item.Timeline.Validate("timeline")
		if err == nil {
			err = validateMarks(&item, a.Rewind)
		}
		switch {
		case err == nil:
			valid = append(valid, item)
		case a.Partial:
			failed = append(failed, &tidemark.TimelineError{Timeline: item.Timeline, Err: Within(name(), err)})
		default:
			return nil, Within(name(), err)
		}
	}
	a.Items = valid
	return failed, nil
}

// validateMarks validates the marks of one item.
func validateMarks(item *fsm.AckItem, rewind bool) error {
	if item.Delivered == nil && item.Read == nil && item.Floor == nil && item.MainRead == 0 {
		return tidemark.Invalid("delivered_seq_id", "or read_seq_id or floor_seq_id must be given")
	}
	if item.MainRead != 0 && rewind {
		return tidemark.Invalid("main_read_seq_id", "must not be set in a rewind")
	}
	for _, mark := range [...]struct {
		field string
		seq   *tidemark.SeqID
	}{{"delivered_seq_id", item.Delivered}, {"read_seq_id", item.Read}, {"floor_seq_id", item.Floor}} {
		if mark.seq != nil && *mark.seq == 0 && !rewind {
			return tidemark.Invalid(mark.field,
				"must be at least 1, the SeqId of the first message, unless it is a rewind")
		}
	}
	return nil
}

// DeleteCursorsRequest asks to remove the cursors of a reader in some timelines.
type DeleteCursorsRequest struct {
	Reader tidemark.ReaderID
	// Timelines are 1 to tidemark.MaxDeleteCursors.
	Timelines []tidemark.TimelineID
}

// DeleteCursors removes cursors of one reader.
func (s *Service) DeleteCursors(
	ctx context.Context, r DeleteCursorsRequest,
) (w Written[fsm.DeleteCursorsResult], err error) {
	if err := r.Reader.Validate("reader"); err != nil {
		return w, err
	}
	if n := len(r.Timelines); n == 0 || n > tidemark.MaxDeleteCursors {
		return w, tidemark.Invalid("timelines", "has %d timelines; limit is 1 to %d timelines", n,
			tidemark.MaxDeleteCursors)
	}
	if err := validateTimelines("timelines", r.Timelines); err != nil {
		return w, err
	}
	if err := s.guard.authorize(ctx, r.allowed); err != nil {
		return w, err
	}
	command := fsm.DeleteCursors{IdleSince: tidemark.NoTime}
	for _, timeline := range r.Timelines {
		command.Cursors = append(command.Cursors, fsm.CursorName{Timeline: timeline, Reader: r.Reader})
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (Written[fsm.DeleteCursorsResult], error) {
		w, err := propose[fsm.DeleteCursorsResult](ctx, s.proposer, command.Encode())
		return w, cmp.Or(err, w.Result.Err)
	})
}

// validateTimelines validates a list of timelines in a field, each of which may be there once.
func validateTimelines(field string, timelines []tidemark.TimelineID) error {
	seen := make(map[tidemark.TimelineID]int, len(timelines))
	for i, timeline := range timelines {
		name := fmt.Sprintf("%s[%d]", field, i)
		if err := timeline.Validate(name); err != nil {
			return err
		}
		if first, twice := seen[timeline]; twice {
			return tidemark.Invalid(name, "is %s[%d] too", field, first)
		}
		seen[timeline] = i
	}
	return nil
}
