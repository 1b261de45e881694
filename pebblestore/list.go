package pebblestore

import (
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

// Cursor returns the cursor of a reader, or false if the reader has never acknowledged anything in the timeline. It
// returns ErrTimelineNotFound if the timeline does not exist.
func (s *Store) Cursor(id tidemark.TimelineID, reader tidemark.ReaderID) (tidemark.Cursor, bool, error) {
	v, err := s.view()
	if err != nil {
		return tidemark.Cursor{}, false, err
	}
	defer v.close()
	h, err := v.mustHead(id)
	if err != nil {
		return tidemark.Cursor{}, false, err
	}
	c, found, err := v.cursor(h.Number, reader)
	c.Timeline = h.Timeline
	return c, found, err
}

// CursorsByTimeline lists the cursors of a timeline whose Read is at least readAtLeast (0 for all), in byte order
// of their readers. The page starts after a given reader ("" for the first page). Cursors that it skips cost a step
// each.
func (s sight) CursorsByTimeline(
	id tidemark.TimelineID, readAtLeast tidemark.SeqID, after tidemark.ReaderID, limit int,
) (page query.CursorPage, err error) {
	if err := validateLimit(limit); err != nil {
		return page, err
	}
	err = s.eachCursor(id, readAtLeast, after, &page.Applied, func(h *tidemark.Head, c tidemark.Cursor) bool {
		if len(page.Cursors) == limit {
			page.More = true
			return false
		}
		page.Cursors = append(page.Cursors, c)
		page.Heads = append(page.Heads, *h)
		return true
	})
	return page, err
}

// CountCursors counts what CursorsByTimeline lists.
func (s sight) CountCursors(id tidemark.TimelineID, readAtLeast tidemark.SeqID) (count, applied uint64, err error) {
	err = s.eachCursor(id, readAtLeast, "", &applied, func(*tidemark.Head, tidemark.Cursor) bool {
		count++
		return true
	})
	return count, applied, err
}

// eachCursor visits the cursors of a timeline until visit returns false.
func (s sight) eachCursor(
	id tidemark.TimelineID, readAtLeast tidemark.SeqID, after tidemark.ReaderID, applied *uint64,
	visit func(*tidemark.Head, tidemark.Cursor) bool,
) error {
	v, err := s.view()
	if err != nil {
		return err
	}
	defer v.close()
	h, err := v.mustHead(id)
	if err != nil {
		return err
	}
	*applied = v.index
	return v.scanCursors(&h, after, readAtLeast, func(c *tidemark.Cursor) bool { return visit(&h, *c) })
}

// CursorsByReader lists the cursors of a reader in the order of their timelines' numbers, with unread counts. The
// page starts after a given number (0 for the first page). The page of a reader without cursors is empty.
func (s sight) CursorsByReader(reader tidemark.ReaderID, after uint64, limit int) (page query.CursorPage, err error) {
	if err := validateLimit(limit); err != nil {
		return page, err
	}
	v, err := s.view()
	if err != nil {
		return page, err
	}
	defer v.close()
	page.Applied = v.index
	if after+1 == 0 {
		return page, nil
	}
	numbers, err := v.timelinesOf(reader, after+1, limit+1)
	if err != nil {
		return page, err
	}
	if page.More = len(numbers) > limit; page.More {
		numbers = numbers[:limit]
	}
	for _, number := range numbers {
		if err := v.addReaderCursor(&page, reader, number); err != nil {
			return query.CursorPage{}, err
		}
	}
	return page, nil
}

// CursorsIn returns the cursors of a reader in the given timelines, in the same order, with unread counts. A
// timeline where the reader has no cursor gets one without marks. Timelines that do not exist are left out.
func (s sight) CursorsIn(
	reader tidemark.ReaderID, timelines []tidemark.TimelineID,
) (page query.CursorPage, err error) {
	v, err := s.view()
	if err != nil {
		return page, err
	}
	defer v.close()
	page.Applied = v.index
	for _, id := range timelines {
		h, found, err := v.head(id)
		if err != nil {
			return query.CursorPage{}, err
		}
		if !found {
			continue
		}
		c, err := v.cursorOrNone(&h, reader)
		if err != nil {
			return query.CursorPage{}, err
		}
		if err := v.addCursor(&page, &h, &c); err != nil {
			return query.CursorPage{}, err
		}
	}
	return page, nil
}

func (v *view) addReaderCursor(page *query.CursorPage, reader tidemark.ReaderID, number uint64) error {
	c, found, err := v.cursor(number, reader)
	if err == nil && !found {
		err = damaged(v.key, "record is missing")
	}
	if err != nil {
		return err
	}
	if c.Timeline, err = v.timelineID(number); err != nil {
		return err
	}
	h, err := v.listedHead(c.Timeline)
	if err == nil {
		err = v.addUserMarks(&h, &c)
	}
	if err != nil {
		return err
	}
	return v.addCursor(page, &h, &c)
}

// listedHead returns the head of a timeline that a reader's index names.
func (v *view) listedHead(id tidemark.TimelineID) (tidemark.Head, error) {
	h, found, err := v.head(id)
	if err == nil && !found {
		err = damaged(appendHeadKey(nil, id), "record is missing")
	}
	return h, err
}

// addCursor adds a cursor to the page, with its unread count.
func (v *view) addCursor(page *query.CursorPage, h *tidemark.Head, c *tidemark.Cursor) error {
	hidden, err := v.narrowListed(h)
	if err != nil {
		return err
	}
	if v.viewer != nil {
		page.Hidden = append(page.Hidden, hidden)
	}
	unread, err := v.onCountUnread(h, c)
	if err != nil {
		return err
	}
	if err := v.onListHead(h); err != nil {
		return err
	}
	page.Cursors = append(page.Cursors, *c)
	page.Heads = append(page.Heads, *h)
	page.Unread = append(page.Unread, unread)
	return nil
}

// Timelines lists the timelines whose ids start with prefix, in byte order. The page starts after a given id (""
// for the first page).
func (s *Store) Timelines(prefix string, after tidemark.TimelineID, limit int) (query.TimelinePage, error) {
	return s.timelines(prefix, after, limit, (*view).describe)
}

// Heads is Timelines with bare heads. All else costs look-ups for each timeline.
func (s *Store) Heads(prefix string, after tidemark.TimelineID, limit int) (query.TimelinePage, error) {
	return s.timelines(prefix, after, limit, func(*view, *query.TimelineInfo) error { return nil })
}

func (s *Store) timelines(
	prefix string, after tidemark.TimelineID, limit int, describe func(*view, *query.TimelineInfo) error,
) (page query.TimelinePage, err error) {
	if err := validateLimit(limit); err != nil {
		return page, err
	}
	v, err := s.view()
	if err != nil {
		return page, err
	}
	defer v.close()
	page.Applied = v.index
	from := prefix
	if after != "" && strings.Compare(string(after)+"\x00", prefix) > 0 {
		from = string(after) + "\x00"
	}
	if !strings.HasPrefix(from, prefix) {
		return page, nil // all of them come before it
	}
	first, next := appendHeadKey(nil, tidemark.TimelineID(prefix)), appendHeadKey(nil, tidemark.TimelineID(from))
	var summaries []summary
	err = v.scan(first, next, func(key, record []byte) (bool, error) {
		h, summary, err := decodeSummarized(key, record)
		if err != nil || h.Deleted {
			return true, err
		}
		if len(page.Timelines) == limit {
			page.More = true
			return false, nil
		}
		page.Timelines = append(page.Timelines, query.TimelineInfo{Head: h})
		summaries = append(summaries, summary)
		return true, nil
	})
	for i := range page.Timelines {
		if err != nil {
			break
		}
		v.remember(&page.Timelines[i].Head, &summaries[i])
		err = describe(v, &page.Timelines[i])
	}
	return page, err
}

// CountTimelines counts what Timelines lists. Each timeline costs a step.
func (s *Store) CountTimelines(prefix string) (count, applied uint64, err error) {
	v, err := s.view()
	if err != nil {
		return 0, 0, err
	}
	defer v.close()
	key := appendHeadKey(nil, tidemark.TimelineID(prefix))
	err = v.scan(key, key, func(key, record []byte) (bool, error) {
		h, err := decodeHead(key, record)
		if !h.Deleted {
			count++
		}
		return true, err
	})
	return count, v.index, err
}

// Describe returns a timeline with its attributes, and an applied index that covers it, or
// ErrTimelineNotFound.
func (s sight) Describe(id tidemark.TimelineID) (d query.TimelineInfo, applied uint64, err error) {
	v, err := s.view()
	if err != nil {
		return d, 0, err
	}
	defer v.close()
	if d.Head, err = v.mustHead(id); err != nil {
		return d, 0, err
	}
	return d, v.index, v.describe(&d)
}

// describe adds to the head of a timeline what other tables have about it.
func (v *view) describe(d *query.TimelineInfo) (err error) {
	if err = v.countOthers(&d.Head); err != nil {
		return err
	}
	if d.ActiveTime, err = v.activeTime(&d.Head); err != nil {
		return err
	}
	if d.Attributes, err = v.attributes(d.Head.Number); err != nil {
		return err
	}
	c, err := v.conversation(d.Head.Number)
	d.Participants = c.Count
	return err
}

func validateLimit(limit int) error {
	if limit <= 0 {
		return tidemark.Invalid("limit", "is %d; must be positive", limit)
	}
	return nil
}
