package service

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"

	"tidemark"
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
	if len(r.Acks.Items)+len(failed) == 0 {
		return s.pager.readSync(ctx, r)
	}
	timelines := make([]tidemark.TimelineID, len(r.Positions))
	for i := range r.Positions {
		timelines[i] = r.Positions[i].Timeline
	}
	sight, err := s.guard.authorizeBeforeAck(ctx, &r.Consistency, r.allowed, timelines...)
	if err != nil {
		return page, err
	}
	if err := s.gate.refuseHistory(&r.Consistency); err != nil {
		return page, err
	}
	if failed, err = failDiverged(sight, r, failed); err != nil {
		return page, err
	}
	acked, err := s.acker.ackAnywhere(ctx, r.Acks, failed...)
	if err != nil {
		return page, err
	}
	named := fittingFailures(acked.Failed, &r.MaxBytes)
	r.Consistency.Position = r.Consistency.Position.Later(acked.Position) // a session shows its own acknowledgements
	if page, err = s.pager.readSync(kept(ctx), r); err != nil {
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
// ends before them refuses them by itself.
func failDiverged(
	sight query.Sight, r *SyncRequest, failed []*tidemark.TimelineError,
) ([]*tidemark.TimelineError, error) {
	read := map[tidemark.TimelineID][]query.Point{}
	for i := range r.Positions {
		if p := &r.Positions[i]; len(p.Digests) > 0 {
			read[p.Timeline] = p.Digests
		}
	}
	left := r.Acks.Items[:0]
	for _, item := range r.Acks.Items {
		diverged, err := divergedAt(sight, item.Timeline, read[item.Timeline])
		if err != nil {
			return nil, err
		}
		if diverged != nil {
			failed = append(failed, &tidemark.TimelineError{Timeline: item.Timeline, Err: diverged})
			continue
		}
		left = append(left, item)
	}
	r.Acks.Items = left
	return failed, nil
}

// divergedAt says where a timeline has another message than the points show; nil if nowhere.
func divergedAt(sight query.Sight, timeline tidemark.TimelineID, read []query.Point) (*tidemark.DivergedError, error) {
	if len(read) == 0 {
		return nil, nil
	}
	c, h, _, err := sight.Compare(timeline, read)
	if errors.Is(err, tidemark.ErrTimelineNotFound) || errors.Is(err, tidemark.ErrMessageNotFound) {
		return nil, nil
	}
	if err != nil || c.Digest == (tidemark.Digest{}) {
		return nil, err
	}
	return &tidemark.DivergedError{EqualTo: c.EqualTo, DiffersAt: c.DiffersAt, Last: h.Last}, nil
}

// syncPositionBytes is about what a position takes while it is looked up: a head, a cursor, and
// their names, some of them twice.
const syncPositionBytes = 1 << 10

// readSync reads what is new.
func (pg *pager) readSync(ctx context.Context, r *SyncRequest) (page SyncPage, err error) {
	p, age, err := pg.guard.awaitAllowed(ctx, &r.Consistency, r.allowed)
	if err != nil {
		return page, err
	}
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
		if page.NextPageToken, err = pg.takePositions(ctx, r, p); err != nil {
			return page, err
		}
	}
	r.Turn = rand.Uint64()
	r.SkipHidden = ofReader
	if page.SyncPage, err = pg.guard.sight(ctx, p, tidemark.VerbRead).ReadSync(r.SyncQuery); err != nil {
		return page, pg.guard.refusal(ctx, err)
	}
	for i := range page.Timelines {
		t := &page.Timelines[i]
		if t.Diverged != nil && t.Diverged.DiffersAt > t.Diverged.Last && r.Consistency.Kind != Linearizable {
			t.Diverged = nil // this node may lag behind
		}
	}
	page.History = pg.store.Applied().History
	page.Shown = pg.gate.shown(&r.Consistency, page.SyncPage.Applied, age)
	done = true
	return page, nil
}

// takePositions fills in the timelines in which the reader has a cursor, and returns the token of
// those that are left.
func (pg *pager) takePositions(ctx context.Context, r *SyncRequest, p *access.Permissions) (next string, err error) {
	read := cursorsOf(pg.guard.sight(ctx, p, tidemark.VerbRead), r.Reader, r.after)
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
	if r.Reader != "" {
		if err := r.Reader.Validate("reader"); err != nil {
			return nil, err
		}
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
