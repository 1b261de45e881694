package pebblestore

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// minPullShare is the smallest part of the byte budget that justifies another lookup.
const minPullShare = 1 << 10

// manyNews is the number of timelines with news from which room for all others costs less than growing the list.
const manyNews = 32

// Pull returns the new messages of many timelines, all from one view. Lower classes are served first. Within a
// class, timelines get equal shares of the byte budget, and what one does not need goes to the others. Pull needs
// one or two lookups for each position, and decodes only the messages that it returns.
func (s sight) ReadSync(p query.SyncQuery) (page query.SyncPage, err error) {
	v, err := s.view()
	if err != nil {
		return page, err
	}
	defer v.close()
	page.Applied = v.index
	serving := pulling{view: v, pull: &p, left: p.MaxBytes}
	news, err := serving.news()
	if err != nil {
		return page, err
	}
	for _, class := range classesOf(news, p.Turn) {
		if serving.full {
			serving.more = true
			break
		}
		if err := serving.share(class); err != nil {
			return page, err
		}
	}
	if serving.archived != nil && !serving.advances() {
		return page, serving.archived // or the reader would ask again at once, for ever
	}
	page.Timelines, page.More = serving.served, serving.more || serving.archived != nil
	return page, nil
}

// news returns the timelines that do not end at the reader's position, or whose messages differ from those that the
// reader has.
func (p *pulling) news() ([]query.SyncTimeline, error) {
	v, q := p.view, p.pull
	var news []query.SyncTimeline
	for i := range q.Positions {
		at := &q.Positions[i]
		head, found, err := v.anyHead(at.Timeline)
		if err != nil {
			return nil, err
		}
		switch err := v.narrow(at.Timeline, &head, found && !head.Deleted); {
		case q.SkipHidden && errors.Is(err, tidemark.ErrPermissionDenied):
			continue
		case err != nil:
			return nil, err
		case !found:
			head = emptyHead(at.Timeline)
		}
		diverged, err := v.diverged(&head, at)
		if p.passes(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if head.Deleted {
			head, found = emptyHead(at.Timeline), false
		}
		if lacksNothing(at, &head) && diverged == nil {
			continue
		}
		pulled := query.SyncTimeline{
			Head: head, Diverged: diverged, After: at.After, Class: at.Class, CatchUp: at.CatchUp,
		}
		if found && q.Reader != "" {
			if pulled.Cursor, err = v.cursorOrNone(&head, q.Reader); err != nil {
				return nil, err
			}
		}
		if at.FromCursor {
			pulled.After = pulled.Cursor.Delivered
		}
		if pulled.After == head.Last && diverged == nil {
			continue
		}
		if found && q.Reader != "" {
			if pulled.Unread, err = v.onCountUnread(&head, &pulled.Cursor); err != nil {
				return nil, err
			}
		}
		if err := v.countOthers(&pulled.Head); err != nil {
			return nil, err
		}
		if diverged != nil || pulled.After > head.Last || max(head.First, pulled.Cursor.Floor) > head.Last {
			pulled.Class = withoutMessages
		}
		if len(news) == manyNews {
			news = slices.Grow(news, len(q.Positions)-i)
		}
		news = append(news, pulled)
	}
	return news, nil
}

// lacksNothing reports whether a position is at the end of its timeline, or of the interval that it asks for.
func lacksNothing(at *query.SyncPosition, h *tidemark.Head) bool {
	if c := at.CatchUp; c != nil && c.Last != 0 && at.After < h.Last {
		return c.Last <= at.After
	}
	return !at.FromCursor && at.After == h.Last
}

// emptyHead is the head of a timeline that does not exist.
func emptyHead(id tidemark.TimelineID) tidemark.Head {
	return tidemark.Head{
		Timeline: id, First: 1, CreatedTime: tidemark.NoTime, LastTime: tidemark.NoTime,
		Digest: tidemark.InitialDigest(id),
	}
}

// withoutMessages is the class of timelines with news but without messages to send: the reader is ahead or has
// another history, or everything new is hidden or gone. They are served last, because a first message may be larger
// than the budget, and must then be the only one.
const withoutMessages = math.MaxUint8

// cursorOrNone returns the marks that hold for a reader, who need not have a cursor.
func (v *view) cursorOrNone(h *tidemark.Head, reader tidemark.ReaderID) (tidemark.Cursor, error) {
	c, found, err := v.cursor(h.Number, reader)
	if !found {
		c = tidemark.Cursor{Reader: reader, UpdatedTime: tidemark.NoTime}
	}
	if c.Timeline = h.Timeline; err != nil {
		return c, err
	}
	return c, v.addUserMarks(h, &c)
}

// classesOf groups timelines by class, lowest first, and rotates each class by turn.
func classesOf(news []query.SyncTimeline, turn uint64) [][]query.SyncTimeline {
	slices.SortStableFunc(news, func(a, b query.SyncTimeline) int { return int(a.Class) - int(b.Class) })
	var classes [][]query.SyncTimeline
	for len(news) > 0 {
		n := 1
		for n < len(news) && news[n].Class == news[0].Class {
			n++
		}
		first := int(turn % uint64(n))
		classes = append(classes, slices.Concat(news[first:n], news[:first]))
		news = news[n:]
	}
	return classes
}

// pulling is the state of a Pull.
type pulling struct {
	view   *view
	pull   *query.SyncQuery
	left   int // bytes
	served []query.SyncTimeline
	// refused has the cost of the message that did not fit, for each timeline in served, or 0. Such a timeline is
	// skipped until there is room for the message.
	refused []int
	// messages counts the messages in served.
	messages int
	// more reports that news was left out, and full that the byte budget was the reason.
	more, full bool
	// archived is the first error for which a timeline was passed over or cut short.
	archived error
	pullFeatures
}

// advances reports whether the answer takes the reader further in some timeline.
func (p *pulling) advances() bool {
	return p.messages > 0 ||
		slices.ContainsFunc(p.served, func(t query.SyncTimeline) bool { return t.CaughtUp.SeqID != 0 })
}

// passes reports whether the answer goes on without the run that an error asks for.
func (p *pulling) passes(err error) bool {
	if err == nil || !p.view.shortens(err) {
		return false
	}
	p.archived = cmp.Or(p.archived, err)
	return true
}

// never is the cost of a message that no budget has room for.
const never = math.MaxInt

// share serves the timelines of one class in rounds. In each round, every timeline that has more messages gets an
// equal part of the remaining budget.
func (p *pulling) share(class []query.SyncTimeline) error {
	first := len(p.served)
	p.served = slices.Grow(p.served, len(class))
	part := max(p.left/len(class), minPullShare)
	for i := range class {
		head := p.pull.ReplyBytes(class[i].Head.Timeline)
		if class[i].CatchUp != nil {
			head += query.CaughtUpBytes
		}
		if p.left < head && len(p.served) > 0 {
			p.more, p.full = true, true
			break
		}
		p.left -= head
		p.served, p.refused = append(p.served, class[i]), append(p.refused, 0)
		if err := p.extend(len(p.served)-1, part); err != nil {
			return err
		}
	}
	for {
		before := p.left
		if err := p.round(first); err != nil {
			return err
		}
		if p.left == before {
			break
		}
	}
	for i := first; i < len(p.served); i++ {
		p.more = p.more || p.served[i].More
		p.full = p.full || p.wants(i)
	}
	return nil
}

// round gives an equal part of the remaining budget to all timelines from first on that have more messages and can
// use it, if the part is large enough.
func (p *pulling) round(first int) error {
	waiting := 0
	for i := first; i < len(p.served); i++ {
		if p.wants(i) && p.refused[i] <= p.left {
			waiting++
		}
	}
	part := p.left / max(waiting, 1)
	if part < minPullShare {
		return nil
	}
	for i := first; i < len(p.served); i++ {
		if !p.wants(i) || p.refused[i] > part {
			continue
		}
		if err := p.extend(i, part); err != nil {
			return err
		}
	}
	return nil
}

// wants reports whether a timeline has more that it may get.
func (p *pulling) wants(i int) bool {
	return p.served[i].More && len(p.served[i].Messages) < p.pull.MaxMessages && p.refused[i] != never
}

// extend adds messages of at most part bytes to a timeline. A timeline without messages gets at least one, if the
// message fits into the remaining budget or if nothing was served yet.
func (p *pulling) extend(i, part int) error {
	err := p.read(i, part)
	if p.passes(err) {
		p.served[i].More, p.refused[i] = true, never
		return nil
	}
	return err
}

func (p *pulling) fits(t *query.SyncTimeline, cost, part int) bool {
	return cost <= part || len(t.Messages) == 0 && (cost <= p.left || p.messages == 0)
}

func (p *pulling) read(i, part int) (err error) {
	v, t := p.view, &p.served[i]
	h := &t.Head
	if t.Diverged != nil || t.After >= h.Last {
		return nil // After+1 may be no SeqID
	}
	part = min(part, p.left)
	if t.CatchUp != nil {
		return p.onCatchUp(i, part)
	}
	next := max(t.After+1, h.First, t.Cursor.Floor)
	if n := len(t.Messages); n > 0 {
		next = t.Messages[n-1].SeqID + 1
	}
	seq := next
	if len(t.Messages) == 0 {
		if next > h.First {
			seq-- // is passed on the way, for its digest
		} else {
			t.PreviousDigest = h.FirstDigest()
		}
	}
	v.ahead = int(min(uint64(h.Last-next)+1, uint64(p.pull.MaxMessages-len(t.Messages))))
	// Lookups find entries that were just applied in the memtable, while a seek would visit each table on the disk.
	v.key = appendMessageKey(v.key[:0], h.Number, next)
	walks := !v.iter.Buffered(v.key)
	v.key = appendMessageKey(v.key[:0], h.Number, seq)
	ok := walks && v.iter.SeekGE(v.key, engine.SameSeries)
	for ; seq <= h.Last && len(t.Messages) < p.pull.MaxMessages; ok = walks && v.toNext(seq) {
		if seq < next {
			if t.PreviousDigest, err = v.digestHere(ok, h.Number, seq); err != nil {
				return err
			}
			seq++
			continue
		}
		var record []byte
		if walks {
			record, err = v.recordHere(ok, h.Number, seq)
		} else {
			record, err = v.record(h.Number, seq)
		}
		if err != nil {
			return err
		}
		// The size of a record is about the size of its message, so a message that is far too large is not decoded.
		// The record of a reference does not tell the size.
		if cost := len(record); !hasOther(record) && !p.fits(t, cost, part) {
			p.refused[i] = cost
			break
		}
		m, err := v.decode(h.Timeline, v.key, record)
		if err != nil {
			return err
		}
		cost := m.ReplyBytes()
		if !p.fits(t, cost, part) {
			p.refused[i] = cost
			break
		}
		if t.Messages == nil {
			t.Messages = make([]tidemark.Message, 0, min(h.Last-seq+1, 4))
		}
		t.Messages = append(t.Messages, m)
		part, p.left, p.messages = part-cost, p.left-cost, p.messages+1
		seq++
	}
	t.More = seq <= h.Last
	return nil
}
