package service

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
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
}

// Ack moves cursors.
func (s *Service) Ack(ctx context.Context, a Ack) (Acked, error) {
	if err := a.Reader.Validate("reader"); err != nil {
		return Acked{}, err
	}
	if len(a.Items) == 0 {
		return Acked{}, tidemark.Invalid("items", "must not be empty; limit is 1 to %d items", tidemark.MaxAckItems)
	}
	failed, err := validateAcks("items", &a)
	if err != nil {
		return Acked{}, err
	}
	return s.ack(ctx, a, failed)
}

// PartialAcks reports whether all members know acknowledgements that may fail in part. Before that,
// such an acknowledgement does everything or nothing.
func (s *Service) PartialAcks() bool { return s.store.Level() >= fsm.LevelPartialAcks }

// ack moves cursors by items that are valid. failed are the others.
func (s *Service) ack(ctx context.Context, a Ack, failed []*tidemark.TimelineError) (Acked, error) {
	a.Partial = a.Partial && s.PartialAcks()
	if len(failed) > 0 && !a.Partial {
		return Acked{}, failed[0].Err
	}
	denied, err := s.authorizeAcks(ctx, &a)
	if err != nil {
		return Acked{}, err
	}
	failed = slices.Concat(failed, denied)
	if len(a.Items) == 0 {
		return Acked{Failed: failed}, nil
	}
	needsLevel := a.Rewind
	for i := range a.Items {
		needsLevel = needsLevel || a.Items[i].Floor != nil
	}
	if needsLevel {
		if err := s.needLevel(ctx, fsm.LevelCursorFloors); err != nil {
			return Acked{}, err
		}
	}
	return onLeader(ctx, s, func(ctx context.Context) (Acked, error) {
		w, err := propose[fsm.AckResult](ctx, s, a.Encode())
		if err == nil {
			err = w.Result.Err
		}
		if err != nil {
			return Acked{}, err
		}
		acked := Acked{
			Cursors: w.Result.Cursors, Heads: w.Result.Heads, Failed: append(failed, w.Result.Failed...),
			Position: w.Position,
		}
		if s.options.OnAck != nil {
			s.options.OnAck(ctx, &a, &acked)
		}
		return acked, nil
	})
}

// ackAnywhere is ack for a read that carries an acknowledgement: if another node leads, it is done
// there, and the read goes on here.
func (s *Service) ackAnywhere(ctx context.Context, a Ack, failed ...*tidemark.TimelineError) (Acked, error) {
	a.Partial = a.Partial && s.PartialAcks() // an older leader does not know it
	acked, err := s.ack(ctx, a, failed)
	elsewhere, ok := err.(*NotLeaderError)
	if !ok || s.options.Remote == nil {
		return acked, err
	}
	if acked, err = s.options.Remote.Ack(ctx, elsewhere.Leader, a); err != nil {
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
	seen := make(map[tidemark.TimelineID]int, len(a.Items))
	for i, item := range a.Items {
		name := fmt.Sprintf("%s[%d]", field, i)
		if first, twice := seen[item.Timeline]; twice {
			return nil, tidemark.Invalid(name+".timeline",
				"is that of %s[%d] too; a timeline may be acknowledged once in a call", field, first)
		}
		seen[item.Timeline] = i
		err := item.Timeline.Validate("timeline")
		if err == nil {
			err = validateMarks(&item, a.Rewind)
		}
		switch err = Within(name, err); {
		case err == nil:
			valid = append(valid, item)
		case a.Partial:
			failed = append(failed, &tidemark.TimelineError{Timeline: item.Timeline, Err: err})
		default:
			return nil, err
		}
	}
	a.Items = valid
	return failed, nil
}

// validateMarks validates the marks of one item.
func validateMarks(item *fsm.AckItem, rewind bool) error {
	if item.Delivered == nil && item.Read == nil && item.Floor == nil {
		return tidemark.Invalid("delivered_seq_id", "or read_seq_id or floor_seq_id must be given")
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
	if err := s.authorize(ctx, r.allowed); err != nil {
		return w, err
	}
	if err := s.needLevel(ctx, fsm.LevelIdleCursors); err != nil {
		return w, err
	}
	command := fsm.DeleteCursors{IdleSince: tidemark.NoTime}
	for _, timeline := range r.Timelines {
		command.Cursors = append(command.Cursors, fsm.CursorName{Timeline: timeline, Reader: r.Reader})
	}
	return onLeader(ctx, s, func(ctx context.Context) (Written[fsm.DeleteCursorsResult], error) {
		w, err := propose[fsm.DeleteCursorsResult](ctx, s, command.Encode())
		if err == nil {
			err = w.Result.Err
		}
		return w, err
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

// ListCursorsRequest asks for cursors of a Reader, or else of a Timeline.
type ListCursorsRequest struct {
	Timeline tidemark.TimelineID
	// ReadAtLeast leaves out readers who have read less.
	ReadAtLeast tidemark.SeqID
	CountOnly   bool

	Reader tidemark.ReaderID
	// ByActivity lists the timelines with the newest messages first.
	ByActivity bool
	// Timelines are those that the reader's cursors are asked for; nil for all of them.
	Timelines []tidemark.TimelineID

	Listing
}

// CursorList is the answer to a ListCursorsRequest.
type CursorList struct {
	query.CursorPage
	// Count is the answer to CountOnly.
	Count uint64
	// Missing are the asked-for Timelines that do not exist, or that the caller may not read.
	Missing       []tidemark.TimelineID
	NextPageToken string
	Shown
}

// ListCursors returns one page of cursors.
func (s *Service) ListCursors(ctx context.Context, r *ListCursorsRequest) (list CursorList, err error) {
	after, err := r.validate()
	if err != nil {
		return list, err
	}
	p, age, err := s.awaitAllowed(ctx, &r.Consistency, r.allowed)
	if err != nil {
		return list, err
	}
	page := &list.CursorPage
	switch {
	case r.CountOnly:
		list.Count, page.Applied, err = s.store.CountCursors(r.Timeline, r.ReadAtLeast)
	case r.Timelines != nil:
		*page, err = s.store.CursorsIn(r.Reader, r.Timelines)
		hideCursors(page, p, r.Reader)
		list.Missing = missing(r.Timelines, page.Heads)
	case r.ByActivity:
		*page, err = visibleCursors(ctx, p, r.Reader, r.PageSize, s.conversations(r.Reader, after.activity))
	case r.Reader != "":
		*page, err = visibleCursors(ctx, p, r.Reader, r.PageSize, s.cursorsOf(r.Reader, after.number))
	default:
		*page, err = s.store.CursorsByTimeline(r.Timeline, r.ReadAtLeast, after.reader, r.PageSize)
	}
	if err != nil {
		return list, err
	}
	if n := len(page.Cursors); page.More && n > 0 {
		list.NextPageToken = s.pageToken(r.name(), r.endOf(&page.Cursors[n-1], &page.Heads[n-1]))
	}
	list.Shown = s.shown(&r.Consistency, page.Applied, age)
	return list, nil
}

// cursorReader returns up to limit cursors that follow a timeline, or the first ones of a listing for nil.
type cursorReader func(after *tidemark.Head, limit int) (query.CursorPage, error)

// cursorsOf reads the cursors of a reader in the timelines after the one with a number.
func (s *Service) cursorsOf(reader tidemark.ReaderID, number uint64) cursorReader {
	return func(after *tidemark.Head, limit int) (query.CursorPage, error) {
		if after != nil {
			number = after.Number
		}
		return s.store.CursorsByReader(reader, number, limit)
	}
}

// conversations reads the cursors of a reader by activity, after a place in that order.
func (s *Service) conversations(reader tidemark.ReaderID, place *query.Activity) cursorReader {
	return func(after *tidemark.Head, limit int) (query.CursorPage, error) {
		if after != nil {
			place = &query.Activity{Time: after.LastTime, Number: after.Number}
		}
		return s.store.Conversations(reader, place, limit)
	}
}

// missing returns the timelines without a head. Both are in the same order.
func missing(timelines []tidemark.TimelineID, heads []tidemark.Head) (missing []tidemark.TimelineID) {
	for _, id := range timelines {
		if len(heads) > 0 && heads[0].Timeline == id {
			heads = heads[1:]
			continue
		}
		missing = append(missing, id)
	}
	return missing
}

// name is what page tokens of the listing are bound to.
func (r *ListCursorsRequest) name() string {
	switch {
	case r.ByActivity:
		return "conversations of reader " + string(r.Reader)
	case r.Reader != "":
		return "cursors of reader " + string(r.Reader)
	}
	return fmt.Sprintf("cursors of timeline %s from %d", r.Timeline, r.ReadAtLeast)
}

// endOf is what the token says of a page that ends with the cursor.
func (r *ListCursorsRequest) endOf(c *tidemark.Cursor, h *tidemark.Head) []byte {
	switch {
	case r.Reader == "":
		return []byte(c.Reader)
	case r.ByActivity:
		return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(h.LastTime)), h.Number)
	default:
		return binary.BigEndian.AppendUint64(nil, h.Number)
	}
}

// cursorEnd is where the page before ended: by its reader, number or activity.
type cursorEnd struct {
	reader   tidemark.ReaderID
	number   uint64
	activity *query.Activity
}

func (r *ListCursorsRequest) validate() (after cursorEnd, err error) {
	if r.Reader != "" {
		err = r.Reader.Validate("reader")
	} else {
		err = r.Timeline.Validate("timeline")
	}
	switch {
	case err != nil:
		return after, err
	case r.Reader == "" && r.ByActivity:
		return after, tidemark.Invalid("order", "by activity goes with reader only")
	case r.Reader != "" && r.ReadAtLeast != 0:
		return after, tidemark.Invalid("read_at_least", "goes with timeline only")
	case r.Reader != "" && r.CountOnly:
		return after, tidemark.Invalid("count_only", "goes with timeline only")
	case len(r.Timelines) > 0 && (r.Reader == "" || r.ByActivity || r.PageToken != "" || r.PageSize != 0):
		return after, tidemark.Invalid("timelines",
			"goes with reader only, and without order, page_size and page_token")
	case len(r.Timelines) > tidemark.MaxListItems:
		return after, tidemark.Invalid("timelines", "has %d items; limit is %d items", len(r.Timelines),
			tidemark.MaxListItems)
	case r.CountOnly && r.PageToken != "":
		return after, tidemark.Invalid("page_token", "must be empty with count_only, which has one page")
	}
	if err := validateTimelines("timelines", r.Timelines); err != nil {
		return after, err
	}
	end, err := r.prepare(r.name(), "cursors")
	if err != nil || end == nil {
		return after, err
	}
	switch {
	case r.Reader == "":
		after.reader = tidemark.ReaderID(end)
		return after, after.reader.Validate("page_token")
	case r.ByActivity && len(end) == 16:
		after.activity = &query.Activity{
			Time: tidemark.Time(binary.BigEndian.Uint64(end)), Number: binary.BigEndian.Uint64(end[8:]),
		}
	case !r.ByActivity && len(end) == 8:
		after.number = binary.BigEndian.Uint64(end)
	default:
		return after, errNoPageToken
	}
	return after, nil
}
