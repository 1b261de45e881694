package service

import (
	"cmp"
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/rpc/service/internal/check"
)

// ReadRequest asks for one page of a timeline.
type ReadRequest struct {
	// Range says which page. Its Limit and MaxBytes bound the whole answer, encoding included: 0
	// for the defaults, at most tidemark.MaxPageMessages and tidemark.MaxPageBytes.
	query.Range
	Consistency Consistency
	// ReuseMemory has the page share memory with earlier ones, until Page.Release.
	ReuseMemory bool
	// Ack, if not nil, acknowledges the page before for Range.Reader; its Timeline is not used.
	Ack *fsm.AckItem
	// WithoutContent withholds payloads, attributes of messages, and digests. See content.go.
	WithoutContent bool
}

// Page is the answer to a ReadRequest. Release must follow.
type Page struct {
	query.Page
	Shown
	lease
}

// lease is the room that a page takes while it is read and encoded. The zero value takes none.
type lease struct{ end func() }

// Release gives back the room, and the page's memory if it is reused. Call it once, after the page was
// encoded.
func (l lease) Release() {
	if l.end != nil {
		l.end()
	}
}

// Read returns one page. An acknowledgement comes first, and its failure is that of the read.
func (s *Service) Read(ctx context.Context, r *ReadRequest) (page Page, err error) {
	if err := r.validate(); err != nil {
		return page, err
	}
	if err := r.validateTagOptions(); err != nil {
		return page, err
	}
	held := s.guard.history.hold(archive.HoldOptions{})
	if r.Ack == nil {
		return s.pager.readPage(ctx, held, r)
	}
	p, err := s.guard.authorizeBeforeAck(ctx, &r.Consistency, r.allowed, r.Reader, r.Timeline)
	if err != nil {
		return page, err
	}
	if err := s.gate.refuseHistory(&r.Consistency); err != nil {
		return page, err
	}
	if r.NamesID() { // a wrong id must fail before the acknowledgement, or its error would ask for a retry
		var rehearsal Page
		rehearsal, err = s.pager.readPage(ctx, held, r)
		rehearsal.Release()
	} else {
		err = s.pager.rehearseRead(ctx, held, p, r)
	}
	if err != nil {
		return page, err
	}
	item := *r.Ack
	item.Timeline = r.Timeline
	if _, err := s.acker.ackAnywhere(ctx, Ack{Reader: r.Reader, Items: []fsm.AckItem{item}}); err != nil {
		return page, err
	}
	if page, err = s.pager.readPage(kept(ctx), held, r); err != nil {
		return page, afterAck(err)
	}
	return page, nil
}

func (r *ReadRequest) validate() error {
	if err := r.Timeline.Validate("timeline"); err != nil {
		return err
	}
	if err := setLimit("limit", &r.Limit, tidemark.DefaultPageMessages, tidemark.MaxPageMessages,
		"messages"); err != nil {
		return err
	}
	if err := setLimit("max_bytes", &r.MaxBytes, defaultPageBytes, tidemark.MaxPageBytes, "bytes"); err != nil {
		return err
	}
	if err := AtMost("sender", len(r.Sender), tidemark.MaxSenderBytes, "bytes"); err != nil {
		return err
	}
	if r.WithoutContent && r.MessagesOnly {
		return tidemark.Invalid("without_content", "does not go with messages_only, which tells of content")
	}
	r.MaxBytes, r.Count = roomFor(r.MaxBytes), true
	if r.Reader == "" && r.Ack == nil {
		return nil
	}
	if err := r.Reader.Validate("reader"); err != nil || r.Ack == nil {
		return err
	}
	return Within("ack", validateMarks(r.Ack, false))
}

// pager reads pages, as far as the caller may see them.
type pager struct {
	store     Store
	admission *admission
	gate      *readGate
	guard     *guard
}

// readPage reads one page at its consistency.
func (pg *pager) readPage(ctx context.Context, held holding, r *ReadRequest) (page Page, err error) {
	p, age, err := pg.guard.awaitAllowed(ctx, &r.Consistency, r.allowed)
	if err != nil {
		return page, err
	}
	if page, err = pg.pageOf(ctx, held, p, r); err != nil {
		return page, pg.guard.refusal(ctx, err)
	}
	if held.waited() && pg.guard.changed(ctx, p) { // the page may have messages from after a revocation
		page.Release()
		return pg.readPage(ctx, held, r)
	}
	page.Shown = pg.gate.shown(&r.Consistency, page.Page.Applied, age)
	return page, nil
}

// pageOf reads a page, with the runs that it needs.
func (pg *pager) pageOf(
	ctx context.Context, held holding, p *access.Permissions, r *ReadRequest,
) (page Page, err error) {
	if r.Tags != nil {
		r.Tags.User = userOfCounts(p, r.Reader, r.Timeline)
	}
	viewer := viewerOfMessages(p, r.Reader, r.WithoutContent && r.Reader == "")
	err = held.again(forEnvelopes(ctx, r.WithoutContent), viewer, func(sight query.Sight) (err error) {
		page, err = pg.tryPage(ctx, sight, r)
		return err
	})
	return page, err
}

// tryPage takes room for a page, and keeps it only if it can be read.
func (pg *pager) tryPage(ctx context.Context, sight query.Sight, r *ReadRequest) (page Page, err error) {
	release, err := pg.admission.waitPage(ctx, int64(r.MaxBytes))
	if err != nil {
		return page, err
	}
	page.lease.end = release
	done := false
	defer func() { // also after a panic
		if !done {
			page.Release()
			page = Page{}
		}
	}()
	if r.ReuseMemory {
		memory := query.TakePageMemory() // not before: those that wait must not hold any
		r.Memory = memory
		page.lease.end = func() {
			memory.Release()
			release()
		}
	}
	if page.Page, err = sight.Read(r.Range); err != nil {
		return page, err
	}
	if r.WithoutContent {
		page.Head, page.PreviousDigest = outlineOf(&page.Head), tidemark.Digest{}
		for i := range page.Messages {
			page.Messages[i] = envelopeOf(&page.Messages[i])
		}
	}
	done = true
	return page, nil
}

// GetRequest asks for one message, by its ID or else by its SeqID.
type GetRequest struct {
	Timeline tidemark.TimelineID
	ID       tidemark.MessageID
	SeqID    tidemark.SeqID
	// Reader gives the call the view of its user. It may be empty.
	Reader      tidemark.ReaderID
	Consistency Consistency
	// WithoutContent is as in ReadRequest.
	WithoutContent bool
}

// Message is the answer to a GetRequest.
type Message struct {
	tidemark.Message
	Shown
}

// Get returns one message.
func (s *Service) Get(ctx context.Context, r *GetRequest) (m Message, err error) {
	if err := r.Timeline.Validate("timeline"); err != nil {
		return m, err
	}
	if r.ID != "" {
		err = r.ID.Validate("message_id")
	} else {
		err = check.SeqID("seq_id", r.SeqID)
	}
	if err := cmp.Or(err, validateIfGiven("reader", r.Reader)); err != nil {
		return m, err
	}
	p, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, sees(r.Timeline, r.Reader, r.WithoutContent))
	if err != nil {
		return m, err
	}
	var applied uint64
	sight := s.guard.history.sight(forEnvelopes(ctx, r.WithoutContent), viewerOfMessages(p, r.Reader, r.WithoutContent))
	if r.ID != "" {
		m.Message, applied, err = sight.GetByID(r.Timeline, r.ID)
	} else {
		m.Message, applied, err = sight.Get(r.Timeline, r.SeqID)
	}
	if err != nil {
		return m, s.guard.refusal(ctx, err)
	}
	if r.WithoutContent {
		m.Message = envelopeOf(&m.Message)
	}
	m.Shown = s.gate.shown(&r.Consistency, applied, age)
	return m, nil
}
