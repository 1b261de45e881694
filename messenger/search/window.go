package search

import (
	"context"
	"strconv"
	"time"

	bleveapi "github.com/blevesearch/bleve_index_api"
)

// A message leaves the answers at the moment at which it leaves the window. Its document stays a while longer, because
// a purge rewrites every segment with a removed document, and after a build each segment has messages of all ages.
// Removing documents as they age would have each purge rewrite the whole index. They are removed in expirySteps steps
// for each window instead, so a document is rewritten at most that often for them, however large the index is.

const (
	expirySteps = 16
	// clockSlack is how far the clock may go back between two starts without a build.
	clockSlack = time.Minute
	// firstTime and lastTime are before and after every term of fieldTime.
	firstTime, lastTime = "-", ":"
)

// windowStart returns the server time in nanoseconds at which the window begins now, or 0 if it has no beginning.
func (s *Server) windowStart() int64 {
	if s.options.Window == 0 {
		return 0
	}
	return max(0, s.now().UnixNano()-int64(s.options.Window))
}

// fillsWindow reports whether a stored index reaches back far enough, and logs it if not.
func (s *Server) fillsWindow(stored *progress) bool {
	if stored.Since <= s.windowStart()+int64(clockSlack) {
		return true
	}
	s.options.Logger.Warn("the window is wider than that of the index, which is therefore built again",
		"window", s.options.Window, "indexed_since", time.Unix(0, stored.Since).UTC())
	return false
}

// expiry is a walk through the terms of fieldTime, which removes the messages before a time. It reads no others.
type expiry struct {
	before int64
	// The terms from next through last are left; next is empty at the end.
	next, last string
}

// newExpiry returns the walk for an index that has no message before expired.
func newExpiry(expired, before int64) *expiry {
	e := &expiry{before: before, next: strconv.FormatInt(expired, 10), last: strconv.FormatInt(before, 10)}
	if len(e.next) != len(e.last) { // only numbers of one length sort as their terms do
		e.next = firstTime
		e.last = lastTime
	}
	return e
}

// expire removes the messages that have left the window, if a step is due. It returns after about Options.Interval, so
// that the feed does not wait, and continues with the next call.
func (s *Server) expire(ctx context.Context) error {
	at := *s.progress.Load()
	if s.expiry == nil {
		if at.Since-at.Expired <= int64(s.options.Window/expirySteps) {
			return nil
		}
		s.expiry = newExpiry(at.Expired, at.Since)
	}
	b := s.index.newBatch()
	for began := time.Now(); ; {
		e := *s.expiry
		if err := s.index.view(func(reader *snapshot) error { return e.collect(ctx, reader, b) }); err != nil {
			return err
		}
		if e.next == "" {
			at.Expired = e.before
		}
		if err := s.advance(b, at); err != nil {
			return err
		}
		if e.next == "" {
			s.expiry = nil
			return nil
		}
		if s.expiry = &e; time.Since(began) >= s.options.Interval {
			return nil
		}
	}
}

// collect puts the removals for the next terms into b.
func (e *expiry) collect(ctx context.Context, reader *snapshot, b *batch) error {
	terms, err := reader.FieldDictRange(fieldTime, []byte(e.next), []byte(e.last))
	if err != nil {
		return err
	}
	defer terms.Close()
	for n := 0; ; n++ {
		term, err := terms.Next()
		if term == nil || err != nil {
			e.next = ""
			return err
		}
		if n == batchDocuments || b.full() {
			e.next = term.Term
			return ctx.Err()
		}
		nanos, err := strconv.ParseInt(term.Term, 10, 64)
		if err == nil && nanos < e.before {
			err = b.removeAt(ctx, reader, term.Term)
		}
		if err != nil {
			return err
		}
	}
}

// removeAt removes the messages that have a term in fieldTime. The documents of timelines stay.
func (b *batch) removeAt(ctx context.Context, reader *snapshot, term string) error {
	documents, err := reader.TermFieldReader(ctx, []byte(term), fieldTime, false, false, false)
	if err != nil {
		return err
	}
	defer documents.Close()
	for {
		document, err := documents.Next(&bleveapi.TermFieldDoc{})
		if document == nil || err != nil {
			return err
		}
		id, err := reader.ExternalID(document.ID)
		if err != nil {
			return err
		}
		if !isOfTimeline(id) {
			b.hits[id] = nil
		}
	}
}
