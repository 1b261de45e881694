package rpc

import (
	"context"
	"slices"
	"sync/atomic"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/rpc/service"
)

// fakeStore holds one timeline, "t", of ten messages "m1" to "m10", and cursors of it.
type fakeStore struct {
	// The tests of tags, participants and dialogs use a real store.
	service.Store
	ranges atomic.Pointer[query.Range]
	pulls  atomic.Pointer[query.SyncQuery]
	// read answers Read; nil gives the ten messages' head and no message.
	read func(query.Range) (query.Page, error)
	// recipients is the size of each recipient set, missingLevels how much is missing to
	// the present feature level.
	recipients    uint64
	recipientsErr error
	missingLevels uint32
	history       tidemark.History
}

func (s *fakeStore) AlwaysFansOut(tidemark.TimelineID) (bool, error) { return false, s.recipientsErr }
func (*fakeStore) WatchDialogs(func([]query.DialogNews))             {}

func (*fakeStore) IsQuietReaction(*tidemark.Draft) (bool, error) { return false, nil }
func (*fakeStore) ThreadReach(tidemark.TimelineID, tidemark.SeqID, ...tidemark.SeqID) (r query.ThreadReach, _ error) {
	return r, nil
}
func (*fakeStore) Expiries(query.Expiry, tidemark.Time, int) ([]query.Expiry, error) { return nil, nil }
func (*fakeStore) DueTimers(query.Expiry, tidemark.Time, int) ([]query.Expiry, error) {
	return nil, nil
}

func (*fakeStore) ReceiptsFrom(tidemark.TimelineID, tidemark.Principal) (tidemark.SeqID, error) {
	return 0, nil
}

// No timeline of it has participants, so each viewer sees all of them.
func (s *fakeStore) SeenBy(query.Viewer) query.Sight { return s }
func (*fakeStore) Sees([]tidemark.TimelineID) error  { return nil }

var fakeHead = tidemark.Head{Timeline: "t", Number: 1, First: 1, Last: 10, Bytes: 100, CreatedTime: 1, LastTime: 10}

func (s *fakeStore) GetHead(id tidemark.TimelineID) (tidemark.Head, uint64, error) {
	if id != "t" {
		return tidemark.Head{}, 0, tidemark.ErrTimelineNotFound
	}
	return fakeHead, 20, nil
}
func (s *fakeStore) Read(r query.Range) (query.Page, error) {
	s.ranges.Store(&r)
	if r.Timeline != "t" {
		return query.Page{}, tidemark.ErrTimelineNotFound
	}
	if s.read != nil {
		return s.read(r)
	}
	return query.Page{Head: fakeHead, Applied: 20}, nil
}

// ReadSync finds a message in each timeline that is asked for.
func (s *fakeStore) ReadSync(p query.SyncQuery) (page query.SyncPage, err error) {
	s.pulls.Store(&p)
	for _, at := range p.Positions {
		page.Timelines = append(page.Timelines, query.SyncTimeline{
			Head: tidemark.Head{Timeline: at.Timeline, First: 4, Last: 9}, After: at.After, Class: at.Class, More: true,
			Messages: []tidemark.Message{
				{SeqID: 4, Draft: tidemark.Draft{Timeline: at.Timeline, ClientTime: tidemark.NoTime}},
			},
			Cursor: tidemark.Cursor{Timeline: at.Timeline, Reader: p.Reader, Delivered: 3},
		})
	}
	page.More, page.Applied = true, 20
	return page, nil
}

// Compare takes the SeqID for the first byte of a digest.
func (s *fakeStore) Compare(
	id tidemark.TimelineID, points []query.Point,
) (c query.Comparison, h tidemark.Head, applied uint64, err error) {
	if id != "t" {
		return c, h, 0, tidemark.ErrTimelineNotFound
	}
	for _, p := range points {
		if own := (tidemark.Digest{byte(p.SeqID)}); p.SeqID > 10 || p.Digest != own {
			if c.DiffersAt = p.SeqID; p.SeqID <= 10 {
				c.Digest = own
			}
			break
		}
		c.EqualTo = p.SeqID
	}
	return c, fakeHead, 20, nil
}
func (s *fakeStore) Get(id tidemark.TimelineID, seq tidemark.SeqID) (tidemark.Message, uint64, error) {
	if id != "t" || seq > 10 {
		return tidemark.Message{}, 0, tidemark.ErrMessageNotFound
	}
	return tidemark.Message{SeqID: seq, Draft: tidemark.Draft{Timeline: id, ClientTime: tidemark.NoTime}}, 20, nil
}
func (s *fakeStore) GetByID(id tidemark.TimelineID, message tidemark.MessageID) (tidemark.Message, uint64, error) {
	m, applied, err := s.Get(id, 3)
	m.ID = message
	return m, applied, err
}
func (s *fakeStore) CursorsByTimeline(
	id tidemark.TimelineID, _ tidemark.SeqID, after tidemark.ReaderID, limit int,
) (page query.CursorPage, err error) {
	for _, reader := range []tidemark.ReaderID{"a", "b", "c"} {
		if reader > after && len(page.Cursors) < limit {
			page.Cursors = append(page.Cursors, tidemark.Cursor{Timeline: id, Reader: reader, Read: 1, Delivered: 2})
			page.Heads = append(page.Heads, fakeHead)
		}
	}
	page.More = limit < 3 && after != "b" && after != "c" && !(after == "a" && limit == 2)
	page.Applied = 20
	return page, nil
}
func (s *fakeStore) CountCursors(tidemark.TimelineID, tidemark.SeqID) (uint64, uint64, error) {
	return 3, 20, nil
}
func (s *fakeStore) CursorsByReader(
	reader tidemark.ReaderID, after uint64, limit int,
) (page query.CursorPage, err error) {
	for number := after + 1; number <= 3 && len(page.Cursors) < limit; number++ {
		page.Cursors = append(page.Cursors, tidemark.Cursor{Timeline: "t", Reader: reader})
		page.Heads = append(page.Heads, tidemark.Head{Number: number})
	}
	page.More = int(after)+limit < 3
	return page, nil
}
func (s *fakeStore) Conversations(
	reader tidemark.ReaderID, after *query.Activity, limit int,
) (page query.CursorPage, err error) {
	numbers := []uint64{3, 1, 2}
	if after != nil {
		numbers = numbers[slices.Index(numbers, after.Number)+1:]
	}
	for _, number := range numbers[:min(limit, len(numbers))] {
		page.Cursors = append(page.Cursors, tidemark.Cursor{Timeline: "t", Reader: reader})
		page.Heads = append(page.Heads, tidemark.Head{Number: number})
		page.Unread = append(page.Unread, number)
	}
	page.More = limit < len(numbers)
	return page, nil
}
func (s *fakeStore) Recipients(id, after tidemark.TimelineID, limit int) (page query.RecipientPage, err error) {
	page.Version, page.Count = 7, 2
	for _, inbox := range []tidemark.TimelineID{"a", "b"} {
		if inbox > after && len(page.Inboxes) < limit {
			page.Inboxes = append(page.Inboxes, inbox)
		}
	}
	page.More = after == "" && limit < 2
	return page, nil
}
func (s *fakeStore) ArmPin(string, uint64) error { return nil }

func (s *fakeStore) PinnedPart(context.Context, string, []byte, int) (query.StatePart, error) {
	return query.StatePart{}, nil
}

func (s *fakeStore) Unpin(string) {}

func (s *fakeStore) Explain(
	timeline tidemark.TimelineID, seq tidemark.SeqID, id tidemark.MessageID, limit int,
) (query.Explained, error) {
	return query.Explained{
		Message: tidemark.Message{
			Draft: tidemark.Draft{Timeline: timeline, ID: id, ClientTime: tidemark.NoTime}, SeqID: seq,
		},
	}, nil
}

func (s *fakeStore) CountDeliveries(tidemark.TimelineID, tidemark.SeqID) (int, error) {
	return int(s.recipients), nil
}

func (s *fakeStore) CountRecipients(id tidemark.TimelineID) (uint64, error) {
	return s.recipients, s.recipientsErr
}
func (s *fakeStore) CountTimelines(string) (uint64, uint64, error) { return 2, 20, nil }
func (s *fakeStore) CursorsIn(
	reader tidemark.ReaderID, timelines []tidemark.TimelineID,
) (page query.CursorPage, err error) {
	for _, id := range timelines {
		if id == fakeHead.Timeline {
			page.Cursors, page.Heads, page.Unread = []tidemark.Cursor{{
				Timeline: id, Reader: reader,
			}}, []tidemark.Head{fakeHead}, []uint64{3}
		}
	}
	page.Applied = 20
	return page, nil
}
func (s *fakeStore) Describe(id tidemark.TimelineID) (query.TimelineInfo, uint64, error) {
	h, applied, err := s.GetHead(id)
	return query.TimelineInfo{Head: h, Attributes: tidemark.Attributes{{Key: "k", Value: "v"}}}, applied, err
}
func (s *fakeStore) Policies() ([]tidemark.Policy, uint64, error) {
	return []tidemark.Policy{{Prefix: "t", MaxMessages: 5}}, 20, nil
}
func (s *fakeStore) TrimPoint(tidemark.TimelineID, *tidemark.Policy, tidemark.Time) (query.TrimPoint, error) {
	return query.TrimPoint{Head: fakeHead, First: 6, Messages: 5}, nil
}
func (s *fakeStore) IdleCursors(tidemark.TimelineID, tidemark.Time, int) ([]tidemark.ReaderID, error) {
	return nil, nil
}
func (s *fakeStore) Superseded(
	_ tidemark.TimelineID, _ tidemark.SeqID, _, _ tidemark.Time,
) (first, last tidemark.SeqID, err error) {
	return 0, 0, nil
}
func (s *fakeStore) Unmarked(tidemark.TimelineID, tidemark.SeqID) (first, last, next tidemark.SeqID, err error) {
	return 0, 0, 0, nil
}
func (s *fakeStore) Changes(q query.ChangesQuery) (query.ChangesPage, error) {
	return query.ChangesPage{Next: tidemark.ChangePosition{Feed: 1, Index: 21}, Applied: 20}, nil
}
func (s *fakeStore) Feed(q query.ChangesQuery) (query.FeedPage, error) {
	page, err := s.Changes(q)
	return query.FeedPage{ChangesPage: page}, err
}
func (s *fakeStore) ChangesEnd() (tidemark.ChangePosition, error) {
	return tidemark.ChangePosition{Feed: 1, Index: 21}, nil
}
func (s *fakeStore) ChangesTrimPoint(uint64, tidemark.Time) (keep uint64, more bool, err error) {
	return 0, false, nil
}
func (s *fakeStore) Level() uint32 { return fsm.Level - s.missingLevels }
func (s *fakeStore) Heads(prefix string, after tidemark.TimelineID, limit int) (query.TimelinePage, error) {
	return s.Timelines(prefix, after, limit)
}
func (s *fakeStore) Timelines(_ string, after tidemark.TimelineID, limit int) (page query.TimelinePage, err error) {
	for _, id := range []tidemark.TimelineID{"t", "u"} {
		if id > after && len(page.Timelines) < limit {
			page.Timelines = append(page.Timelines, query.TimelineInfo{Head: tidemark.Head{Timeline: id, First: 1}})
		}
	}
	page.More = after == "" && limit < 2
	return page, nil
}
func (s *fakeStore) Applied() raftlog.Applied {
	return raftlog.Applied{Index: 20, History: s.history}
}
