package archive

import (
	"context"
	"errors"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// maxPageRuns is how many runs a page has before it ends early. It bounds the memory and the requests of a call.
const maxPageRuns = 16

// HoldOptions say how Holding.Again waits. The zero value suits a page.
type HoldOptions struct {
	// Whole is for an answer that cannot end early.
	Whole bool
	// Brief is for an answer that the call can do without. It waits as long as a page that could end early.
	Brief bool
}

// Holding has the contents of the runs that one call needs, whatever the cache drops meanwhile. It is not safe for
// concurrent use.
type Holding struct {
	archive  *Archive
	options  HoldOptions
	contents []*query.RunContent
	short    bool
	// After impatient a page ends early, and at until the call fails. Both are set by the first wait.
	impatient, until time.Time
	// failure is why the object failed could not be fetched.
	failed  query.Object
	failure error
}

// Hold returns an empty Holding.
func (a *Archive) Hold(o HoldOptions) *Holding { return &Holding{archive: a, options: o} }

// HasRuns reports whether anything is archived.
func (a *Archive) HasRuns() bool {
	state, err := a.store.Archive().State()
	return err == nil && state.Runs > 0
}

// Waited reports whether Again has had to fetch.
func (h *Holding) Waited() bool { return !h.until.IsZero() }

// Forget drops the contents. The time that the call has waited still counts.
func (h *Holding) Forget() { h.contents = nil }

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

// Again calls read until it has all runs that it needs. Each call has a new view, which decides what is still there. If
// a fetch fails or takes long, a page that has something ends early. All calls of Again share one time limit.
func (h *Holding) Again(ctx context.Context, viewer *query.Viewer, read func(query.Reads) error) error {
	for {
		err := read(h.Reads(viewer, h.short))
		needed, ok := errors.AsType[*query.ArchivedError](err)
		if !ok {
			return err
		}
		if h.until.IsZero() {
			h.until = giveUpAt(ctx)
			h.impatient = time.Now().Add(min(shortPatience, time.Until(h.until)/2))
			if h.options.Brief {
				h.until = h.impatient
			}
		}
		switch run := &needed.Run; {
		case !h.short && !h.options.Whole:
			h.failed, h.failure = run.Object, h.fetch(ctx, run, h.impatient)
			h.short = h.failure != nil || len(h.contents) >= maxPageRuns
		case h.failure != nil && h.failed == run.Object && !errors.Is(h.failure, errSlow):
			return h.failure
		default: // there is no shorter answer
			if err := h.fetch(ctx, run, h.until); err != nil {
				return err
			}
		}
	}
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

func (f *fetching) again(read func(query.Reads) error) error {
	return f.archive.Hold(HoldOptions{}).Again(f.ctx, f.viewer, read)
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

// Compare takes archived points a few at a time, since each may be in another run.
func (f *fetching) Compare(
	id tidemark.TimelineID, points []query.Point,
) (c query.Comparison, h tidemark.Head, applied uint64, err error) {
	c, h, applied, err = f.Reads.Compare(id, points)
	if _, archived := errors.AsType[*query.ArchivedError](err); !archived {
		return c, h, applied, err
	}
	held, equalTo := f.archive.Hold(HoldOptions{Whole: true}), tidemark.SeqID(0)
	for some := range slices.Chunk(points, maxPageRuns) {
		held.Forget()
		err = held.Again(f.ctx, f.viewer, func(r query.Reads) (err error) {
			c, h, applied, err = r.Compare(id, some)
			return err
		})
		equalTo = max(equalTo, c.EqualTo)
		if c.DiffersAt != 0 || err != nil && !errors.Is(err, tidemark.ErrMessageNotFound) {
			break
		}
	}
	c.EqualTo = equalTo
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

func (f *fetching) Dialogs(q *query.DialogQuery, after *query.DialogPlace, withHidden bool) (query.DialogPage, error) {
	return fetched(f, func(r query.Reads) (query.DialogPage, error) { return r.Dialogs(q, after, withHidden) })
}

func (f *fetching) SyncDialogs(q *query.DialogQuery, has query.DialogSync) (query.DialogPage, error) {
	return fetched(f, func(r query.Reads) (query.DialogPage, error) { return r.SyncDialogs(q, has) })
}

func (f *fetching) Threads(q *query.ThreadQuery) (query.ThreadPage, error) {
	return fetched(f, func(r query.Reads) (query.ThreadPage, error) { return r.Threads(q) })
}

func (f *fetching) KeptDeletions(id tidemark.TimelineID, from uint64, limit int) (query.DeletionPage, error) {
	return fetched(f, func(r query.Reads) (query.DeletionPage, error) {
		return query.KeptDeletions(r, id, from, limit)
	})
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
