package archive

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// maxPageRuns is how many runs a page has before it ends early. It bounds the memory and the requests of a call.
const maxPageRuns = 16

// Holding has the contents of the runs that one call needs, whatever the cache drops meanwhile. It is not safe for
// concurrent use.
type Holding struct {
	archive  *Archive
	contents []*query.RunContent
	short    bool
}

// Hold returns an empty Holding.
func (a *Archive) Hold() *Holding { return &Holding{archive: a} }

// Content implements query.Held.
func (h *Holding) Content(run *query.Run) *query.RunContent {
	for _, content := range h.contents {
		if content.Run.Object == run.Object {
			return content
		}
	}
	content := h.archive.fetcher.peek(run.Object)
	if content != nil {
		h.contents = append(h.contents, content)
	}
	return content
}

// Short implements query.Held.
func (h *Holding) Short() bool { return h.short }

// Reads returns the store as a viewer sees it, or with nil as it is. They never wait: a read that needs a run which is
// neither held nor cached returns a *query.ArchivedError, or a shorter page if short is set.
func (h *Holding) Reads(viewer *query.Viewer, short bool) query.Reads {
	h.short = short
	return h.archive.store.Archive().Reads(viewer, h)
}

// Fetch adds a run, unless it is gone.
func (h *Holding) Fetch(ctx context.Context, run *query.Run) error {
	return h.fetch(ctx, run, giveUpAt(ctx))
}

func (h *Holding) fetch(ctx context.Context, run *query.Run, until time.Time) error {
	content, err := h.archive.fetch(ctx, run, until)
	if content != nil {
		h.contents = append(h.contents, content)
	}
	return err
}

// Reads returns the store as a viewer sees it, or with nil as it is. Its reads fetch the runs that they need. If that
// fails or takes long, a page that has something ends early, and says that more follows.
func (a *Archive) Reads(ctx context.Context, viewer *query.Viewer) query.Reads {
	return &fetching{Reads: a.store.Archive().Reads(viewer, nil), ctx: ctx, archive: a, viewer: viewer}
}

// fetching has a method for each read that can meet a run.
type fetching struct {
	query.Reads
	ctx     context.Context
	archive *Archive
	viewer  *query.Viewer
}

// again calls read until it has all runs that it needs. Each call has a new view, which decides what is still there.
func (f *fetching) again(read func(query.Reads) error) error {
	held := f.archive.Hold()
	var failure error
	var impatient, until time.Time
	for short := false; ; {
		err := read(held.Reads(f.viewer, short))
		needed, ok := errors.AsType[*query.ArchivedError](err)
		if !ok {
			return err
		}
		if until.IsZero() {
			until = giveUpAt(f.ctx)
			impatient = time.Now().Add(min(shortPatience, time.Until(until)/2))
		}
		switch {
		case !short:
			failure = held.fetch(f.ctx, &needed.Run, impatient)
			short = failure != nil || len(held.contents) >= maxPageRuns
		case failure != nil && !errors.Is(failure, errSlow):
			return failure
		default: // there is no shorter answer
			if err := held.fetch(f.ctx, &needed.Run, until); err != nil {
				return err
			}
		}
	}
}

func fetched[T any](f *fetching, read func(query.Reads) (T, error)) (result T, err error) {
	err = f.again(func(r query.Reads) (err error) {
		result, err = read(r)
		return err
	})
	return result, err
}

func (f *fetching) Read(q query.Range) (query.Page, error) {
	return fetched(f, func(r query.Reads) (query.Page, error) { return r.Read(q) })
}

func (f *fetching) ReadSync(q query.SyncQuery) (query.SyncPage, error) {
	return fetched(f, func(r query.Reads) (query.SyncPage, error) { return r.ReadSync(q) })
}

func (f *fetching) Compare(
	id tidemark.TimelineID, points []query.Point,
) (c query.Comparison, h tidemark.Head, applied uint64, err error) {
	err = f.again(func(r query.Reads) (err error) {
		c, h, applied, err = r.Compare(id, points)
		return err
	})
	return c, h, applied, err
}

func (f *fetching) Get(id tidemark.TimelineID, seq tidemark.SeqID) (m tidemark.Message, applied uint64, err error) {
	err = f.again(func(r query.Reads) (err error) {
		m, applied, err = r.Get(id, seq)
		return err
	})
	return m, applied, err
}

func (f *fetching) GetByID(
	id tidemark.TimelineID, message tidemark.MessageID,
) (m tidemark.Message, applied uint64, err error) {
	err = f.again(func(r query.Reads) (err error) {
		m, applied, err = r.GetByID(id, message)
		return err
	})
	return m, applied, err
}

func (f *fetching) Explain(
	id tidemark.TimelineID, seq tidemark.SeqID, message tidemark.MessageID, limit int,
) (query.Explained, error) {
	return fetched(f, func(r query.Reads) (query.Explained, error) { return r.Explain(id, seq, message, limit) })
}

func (f *fetching) CursorsByReader(reader tidemark.ReaderID, after uint64, limit int) (query.CursorPage, error) {
	return fetched(f, func(r query.Reads) (query.CursorPage, error) { return r.CursorsByReader(reader, after, limit) })
}

func (f *fetching) CursorsIn(reader tidemark.ReaderID, timelines []tidemark.TimelineID) (query.CursorPage, error) {
	return fetched(f, func(r query.Reads) (query.CursorPage, error) { return r.CursorsIn(reader, timelines) })
}

func (f *fetching) Conversations(reader tidemark.ReaderID, after *query.Activity, limit int) (query.CursorPage, error) {
	return fetched(f, func(r query.Reads) (query.CursorPage, error) { return r.Conversations(reader, after, limit) })
}

func (f *fetching) Previews(page *query.CursorPage, maxBytes int) ([]query.Preview, error) {
	return fetched(f, func(r query.Reads) ([]query.Preview, error) { return r.Previews(page, maxBytes) })
}

func (f *fetching) Feed(q query.ChangesQuery) (query.FeedPage, error) {
	return fetched(f, func(r query.Reads) (query.FeedPage, error) { return r.Feed(q) })
}

func (f *fetching) Traces(user tidemark.Principal, from query.TracePosition) (query.TracePage, error) {
	return fetched(f, func(r query.Reads) (query.TracePage, error) { return r.Traces(user, from) })
}

func (f *fetching) TrimPoint(id tidemark.TimelineID, p *tidemark.Policy, now tidemark.Time) (query.TrimPoint, error) {
	return fetched(f, func(r query.Reads) (query.TrimPoint, error) { return r.TrimPoint(id, p, now) })
}

func (f *fetching) ListedInboxes(id tidemark.TimelineID, seq tidemark.SeqID) ([]tidemark.TimelineID, error) {
	return fetched(f, func(r query.Reads) ([]tidemark.TimelineID, error) { return r.ListedInboxes(id, seq) })
}
