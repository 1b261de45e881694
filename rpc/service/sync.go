package service

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/rpc/service/internal/check"
)

// SyncRequest asks for what is new in many timelines.
type SyncRequest struct {
	// SyncQuery says from where. Its MaxBytes bounds the whole answer, encoding included, and its
	// MaxMessages the messages of each timeline: 0 for the defaults, at most
	// tidemark.MaxPageBytes and tidemark.MaxPageMessages. Without Positions, it asks for the
	// timelines in which the Reader has a cursor.
	query.SyncQuery
	// PageToken continues a sync without Positions.
	PageToken   string
	Consistency Consistency
	// Acks has items if the call acknowledges; its Reader is that of the query.
	Acks Ack

	// after is the number of the timeline that the page before ended with.
	after uint64
	// rehearsal reads as if Acks were applied.
	rehearsal bool
}

// SyncPage is the answer to a SyncRequest. Release must follow.
type SyncPage struct {
	query.SyncPage
	// FailedAcks are the first acknowledgements that failed, and FailedAckCount counts all of them.
	FailedAcks     []*tidemark.TimelineError
	FailedAckCount int
	NextPageToken  string
	History        tidemark.History
	Shown
	lease
}

// Sync returns what is new. Acknowledgements come first, and their failure is that of the call.
func (s *Service) Sync(ctx context.Context, r *SyncRequest) (page SyncPage, err error) {
	failed, err := r.validate()
	if err != nil {
		return page, err
	}
	r.Turn = rand.Uint64()
	held := s.guard.history.hold(archive.HoldOptions{})
	if len(r.Acks.Items)+len(failed) == 0 {
		return s.pager.readSync(ctx, held, r)
	}
	timelines := make([]tidemark.TimelineID, len(r.Positions))
	for i := range r.Positions {
		timelines[i] = r.Positions[i].Timeline
	}
	p, err := s.guard.authorizeBeforeAck(ctx, &r.Consistency, r.allowed, r.Reader, timelines...)
	if err != nil {
		return page, err
	}
	if err := s.gate.refuseHistory(&r.Consistency); err != nil {
		return page, err
	}
	if failed, err = s.pager.failDiverged(ctx, p, r, failed); err != nil {
		return page, err
	}
	if err := s.pager.rehearseSync(ctx, held, p, r); err != nil {
		return page, err
	}
	acked, err := s.acker.ackForSync(ctx, r.Acks, failed)
	if err != nil {
		return page, err
	}
	named := fittingFailures(acked.Failed, &r.MaxBytes)
	r.Consistency.Position = r.Consistency.Position.Later(acked.Position) // a session shows its own acknowledgements
	if page, err = s.pager.readSync(kept(ctx), held, r); err != nil {
		return page, afterAck(err)
	}
	page.FailedAcks, page.FailedAckCount = named, len(acked.Failed)
	return page, nil
}

// fittingFailures returns the first failures that fit into half of the room, from which it takes
// them. The rest is for what is new.
func fittingFailures(failed []*tidemark.TimelineError, room *int) []*tidemark.TimelineError {
	// A failure names its timeline, and its text is there twice: as such, and by field and rule.
	const overhead = 160
	half := *room / 2
	for i, f := range failed {
		size := overhead + len(f.Timeline) + 2*len(f.Err.Error())
		if size > half {
			return failed[:i]
		}
		half -= size
		*room -= size
	}
	return failed
}

// failDiverged has acknowledgements fail whose timeline is not what the reader has read, as its
// digests tell: there, their SeqIds stand for messages that it has not seen. A timeline that only
// ends before them refuses them by itself. One also fails if only the archive could tell, and does not.
func (pg *pager) failDiverged(
	ctx context.Context, p *access.Permissions, r *SyncRequest, failed []*tidemark.TimelineError,
) ([]*tidemark.TimelineError, error) {
	read := map[tidemark.TimelineID][]query.Point{}
	for i := range r.Positions {
		if p := &r.Positions[i]; len(p.Digests) > 0 {
			read[p.Timeline] = p.Digests
		}
	}
	left := r.Acks.Items[:0]
	held := pg.guard.history.hold(archive.HoldOptions{Whole: true, Brief: true})
	viewer := viewerOf(p, tidemark.VerbRead, r.Reader)
	for _, item := range r.Acks.Items {
		held.forget()
		err := held.again(ctx, viewer, func(sight query.Sight) error {
			return divergedAt(sight, item.Timeline, read[item.Timeline])
		})
		switch {
		case err == nil:
			left = append(left, item)
		case errors.Is(err, tidemark.ErrDiverged) || archive.IsError(err):
			failed = append(failed, &tidemark.TimelineError{Timeline: item.Timeline, Err: err})
		default:
			return nil, err
		}
	}
	r.Acks.Items = left
	return failed, nil
}

// divergedAt returns a *tidemark.DivergedError if a timeline has another message than the points show.
func divergedAt(sight query.Sight, timeline tidemark.TimelineID, read []query.Point) error {
	if len(read) == 0 {
		return nil
	}
	c, h, _, err := sight.Compare(timeline, read)
	if neededRun(err) != nil { // a digest covers all before it, so the newest one mostly spares the archive
		if newest, _, _, failed := sight.Compare(timeline, read[len(read)-1:]); failed != nil || newest.DiffersAt == 0 {
			c, err = newest, failed
		}
	}
	if errors.Is(err, tidemark.ErrTimelineNotFound) || errors.Is(err, tidemark.ErrMessageNotFound) {
		return nil
	}
	if err != nil || c.Digest == (tidemark.Digest{}) {
		return err
	}
	return &tidemark.DivergedError{EqualTo: c.EqualTo, DiffersAt: c.DiffersAt, Last: h.Last}
}

// syncPositionBytes is about what a position takes while it is looked up: a head, a cursor, and
// their names, some of them twice.
const syncPositionBytes = 1 << 10

// readSync reads what is new.
func (pg *pager) readSync(ctx context.Context, held holding, r *SyncRequest) (page SyncPage, err error) {
	p, age, err := pg.guard.awaitAllowed(ctx, &r.Consistency, r.allowed)
	if err != nil {
		return page, err
	}
	if page, err = pg.syncPageOf(ctx, held, p, r); err != nil {
		return page, pg.guard.refusal(ctx, err)
	}
	if held.waited() && pg.guard.changed(ctx, p) { // as in readPage
		page.Release()
		return pg.readSync(ctx, held, r)
	}
	for i := range page.Timelines {
		t := &page.Timelines[i]
		if t.Diverged != nil && t.Diverged.DiffersAt > t.Diverged.Last && r.Consistency.Kind != Linearizable {
			t.Diverged = nil // this node may lag behind
		}
	}
	page.History = pg.store.Applied().History
	page.Shown = pg.gate.shown(&r.Consistency, page.SyncPage.Applied, age)
	return page, nil
}

// syncPageOf reads a page, with the runs that it needs.
func (pg *pager) syncPageOf(
	ctx context.Context, held holding, p *access.Permissions, r *SyncRequest,
) (page SyncPage, err error) {
	err = held.again(ctx, viewerOf(p, tidemark.VerbRead, r.Reader), func(sight query.Sight) (err error) {
		page, err = pg.trySync(ctx, sight, p, *r)
		return err
	})
	return page, err
}

// trySync takes room for a page, and keeps it only if it can be read.
func (pg *pager) trySync(
	ctx context.Context, sight query.Sight, p *access.Permissions, r SyncRequest,
) (page SyncPage, err error) {
	positions, ofReader := len(r.Positions), len(r.Positions) == 0
	if ofReader {
		positions = tidemark.MaxSyncPositions
	}
	release, err := pg.admission.waitPage(ctx, int64(r.MaxBytes)+int64(positions)*syncPositionBytes)
	if err != nil {
		return page, err
	}
	page.lease.end = release
	done := false
	defer func() { // also after a panic
		if !done {
			page.Release()
			page = SyncPage{}
		}
	}()
	if ofReader {
		if page.NextPageToken, err = pg.takePositions(ctx, sight, &r, p); err != nil {
			return page, err
		}
	}
	if r.rehearsal {
		if r.Positions, err = acknowledged(sight, &r); err != nil {
			return page, err
		}
	}
	r.SkipHidden = ofReader
	if page.SyncPage, err = sight.ReadSync(r.SyncQuery); err != nil {
		return page, err
	}
	done = true
	return page, nil
}

// takePositions fills in the timelines in which the reader has a cursor, and returns the token of
// those that are left.
func (pg *pager) takePositions(
	ctx context.Context, sight query.Sight, r *SyncRequest, p *access.Permissions,
) (next string, err error) {
	read := cursorsOf(sight, r.Reader, r.after)
	page, err := visibleCursors(ctx, p, r.Reader, tidemark.MaxSyncPositions, read)
	if err != nil {
		return "", err
	}
	if n := len(page.Heads); page.More && n > 0 {
		next = pg.gate.pageToken(r.name(), binary.BigEndian.AppendUint64(nil, page.Heads[n-1].Number))
	}
	r.Positions = make([]query.SyncPosition, len(page.Cursors))
	for i := range page.Cursors {
		r.Positions[i] = query.SyncPosition{Timeline: page.Cursors[i].Timeline, FromCursor: true}
	}
	return next, nil
}

// name is what page tokens are bound to.
func (r *SyncRequest) name() string { return "sync of reader " + string(r.Reader) }

// validate returns the acknowledgements that break a rule, if the others are to be done.
func (r *SyncRequest) validate() (failed []*tidemark.TimelineError, err error) {
	if err := validateIfGiven("reader", r.Reader); err != nil {
		return nil, err
	}
	if err := setLimit("max_bytes", &r.MaxBytes, defaultPageBytes, tidemark.MaxPageBytes, "bytes"); err != nil {
		return nil, err
	}
	r.MaxBytes = roomFor(r.MaxBytes)
	if err := setLimit("limit", &r.MaxMessages, tidemark.DefaultPageMessages, tidemark.MaxPageMessages,
		"messages"); err != nil {
		return nil, err
	}
	if err := r.validatePositions(); err != nil {
		return nil, err
	}
	if len(r.Acks.Items) > 0 && r.Reader == "" {
		return nil, tidemark.Invalid("reader", "must be given with acks")
	}
	r.Acks.Reader = r.Reader
	return validateAcks("acks", &r.Acks)
}

func (r *SyncRequest) validatePositions() error {
	if len(r.Positions) == 0 {
		return r.continuePage()
	}
	if r.PageToken != "" {
		return tidemark.Invalid("page_token", "must be empty with have, which has one page")
	}
	if err := AtMost("have", len(r.Positions), tidemark.MaxSyncPositions, "items"); err != nil {
		return err
	}
	seen, digests := make(map[tidemark.TimelineID]int, len(r.Positions)), 0
	for i := range r.Positions {
		at := &r.Positions[i]
		if err := at.Timeline.Validate("timeline"); err != nil {
			return Within(fmt.Sprintf("have[%d]", i), err)
		}
		if first, twice := seen[at.Timeline]; twice {
			return tidemark.Invalid(fmt.Sprintf("have[%d].timeline", i), "is that of have[%d] too", first)
		}
		seen[at.Timeline] = i
		if at.FromCursor && r.Reader == "" {
			return tidemark.Invalid("reader", "must be given with from_cursor")
		}
		if err := check.Digests(at.Digests, at.After); err != nil {
			return Within(fmt.Sprintf("have[%d]", i), err)
		}
		if digests += len(at.Digests); digests > tidemark.MaxSyncDigests {
			return tidemark.Invalid("have", "has more than %d digests", tidemark.MaxSyncDigests)
		}
	}
	return nil
}

func (r *SyncRequest) continuePage() error {
	if r.Reader == "" {
		return tidemark.Invalid("have", "or reader must be given")
	}
	after, err := parsePageToken(r.PageToken, r.name(), &r.Consistency)
	if err != nil || after == nil {
		return err
	}
	if len(after) != 8 {
		return errNoPageToken
	}
	r.after = binary.BigEndian.Uint64(after)
	return nil
}
