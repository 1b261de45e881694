package service

import (
	"context"
	"encoding/binary"
	"fmt"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/internal/query"
)

// ListCursorsRequest asks for cursors of a Reader, or else of a Timeline.
type ListCursorsRequest struct {
	Timeline tidemark.TimelineID
	// ReadAtLeast leaves out readers who have read less.
	ReadAtLeast tidemark.SeqID
	CountOnly   bool
	// CountsAbove, if set, asks for ReceiptCounts in place of cursors if there are more participants than this.
	CountsAbove *uint32

	Reader tidemark.ReaderID
	// ByActivity lists the timelines with the newest messages first.
	ByActivity bool
	// Timelines are those that the reader's cursors are asked for; nil for all of them.
	Timelines []tidemark.TimelineID
	// WithPreviews adds a preview to each cursor of the Reader. MaxBytes then bounds the answer: 0 for the default, at
	// most tidemark.MaxPageBytes.
	WithPreviews bool
	MaxBytes     int

	Listing
}

// CursorList is the answer to a ListCursorsRequest.
type CursorList struct {
	query.CursorPage
	// Previews are parallel to the cursors, if they were asked for.
	Previews []query.Preview
	// Count is the answer to CountOnly.
	Count uint64
	// ReceiptCounts is nil unless it stands for the cursors.
	ReceiptCounts *query.ReceiptCounts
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
	p, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, r.allowed)
	if err != nil {
		return list, err
	}
	viewer := viewerOfMessages(p, r.Reader, r.Reader == "")
	if viewer != nil && r.ByActivity {
		viewer.Rights = p.Fingerprint(tidemark.VerbRead, "")
	}
	page, sight := &list.CursorPage, s.guard.history.sight(ctx, viewer)
	if r.CountsAbove != nil {
		list.ReceiptCounts, err = s.guard.history.stored(viewer).ReceiptCounts(r.Timeline, uint64(*r.CountsAbove))
	}
	switch {
	case err != nil:
	case list.ReceiptCounts != nil:
		page.Applied = list.ReceiptCounts.Applied
	case r.CountOnly:
		list.Count, page.Applied, err = sight.CountCursors(r.Timeline, r.ReadAtLeast)
	case r.Timelines != nil:
		*page, err = sight.CursorsIn(r.Reader, r.Timelines)
		hideCursors(page, p, r.Reader)
		list.Missing = missing(r.Timelines, page.Heads)
	case r.ByActivity:
		*page, err = visibleCursors(ctx, p, r.Reader, r.PageSize, conversations(sight, r.Reader, after.activity))
	case r.Reader != "":
		*page, err = visibleCursors(ctx, p, r.Reader, r.PageSize, cursorsOf(sight, r.Reader, after.number))
	default:
		*page, err = sight.CursorsByTimeline(r.Timeline, r.ReadAtLeast, after.reader, r.PageSize)
	}
	if err == nil && r.WithPreviews {
		held := s.guard.history.hold(archive.HoldOptions{Whole: r.Timelines != nil}) // those have one page
		err = held.again(ctx, viewerOf(p, tidemark.VerbRead, r.Reader), func(sight query.Sight) error {
			return list.addPreviews(sight, r)
		})
	}
	if err != nil {
		return list, s.guard.refusal(ctx, err)
	}
	if n := len(page.Cursors); page.More && n > 0 {
		list.NextPageToken = s.gate.pageToken(r.name(), r.endOf(&page.Cursors[n-1], &page.Heads[n-1]))
	}
	list.Shown = s.gate.shown(&r.Consistency, page.Applied, age)
	return list, nil
}

// addPreviews adds the previews, and ends the page where they fill it.
func (list *CursorList) addPreviews(sight query.Sight, r *ListCursorsRequest) (err error) {
	list.Previews, err = sight.Previews(&list.CursorPage, roomFor(r.MaxBytes))
	n := len(list.Previews)
	switch {
	case err != nil || n == len(list.Cursors):
		return err
	case r.Timelines != nil:
		return tidemark.Invalid("timelines", "has %d timelines, and max_bytes has room for %d previews",
			len(list.Cursors), n)
	}
	list.Cursors = list.Cursors[:n]
	list.Heads = list.Heads[:n]
	list.Unread = list.Unread[:n]
	list.More = true
	return nil
}

// cursorReader returns up to limit cursors that follow a timeline, or the first ones of a listing for nil.
type cursorReader func(after *tidemark.Head, limit int) (query.CursorPage, error)

// cursorsOf reads the cursors of a reader in the timelines after the one with a number.
func cursorsOf(sight query.Sight, reader tidemark.ReaderID, number uint64) cursorReader {
	return func(after *tidemark.Head, limit int) (query.CursorPage, error) {
		if after != nil {
			number = after.Number
		}
		return sight.CursorsByReader(reader, number, limit)
	}
}

// conversations reads the cursors of a reader by activity, after a place in that order.
func conversations(sight query.Sight, reader tidemark.ReaderID, place *query.Activity) cursorReader {
	return func(after *tidemark.Head, limit int) (query.CursorPage, error) {
		if after != nil {
			place = &query.Activity{Time: after.LastTime, Number: after.Number}
		}
		return sight.Conversations(reader, place, limit)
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
	case r.Reader == "" && r.WithPreviews:
		return after, tidemark.Invalid("with_previews", "goes with reader only")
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
	case r.CountsAbove != nil && (r.Reader != "" || r.CountOnly || r.ReadAtLeast != 0 || r.PageToken != ""):
		return after, tidemark.Invalid("counts_above",
			"goes with timeline only, and without count_only, read_at_least and page_token")
	case r.CountOnly && r.PageToken != "":
		return after, tidemark.Invalid("page_token", "must be empty with count_only, which has one page")
	}
	if err := validateTimelines("timelines", r.Timelines); err != nil {
		return after, err
	}
	if err := setLimit("max_bytes", &r.MaxBytes, defaultPageBytes, tidemark.MaxPageBytes, "bytes"); err != nil {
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
