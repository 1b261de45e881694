package pebblestore

import (
	"cmp"
	"math"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// firstIn returns the first SeqID of a series from one on, or 0.
func (v *rows) firstIn(s tagSeries, from tidemark.SeqID) (tidemark.SeqID, error) {
	v.key = s.appendKey(v.key[:0], from)
	if !v.iter.SeekGE(v.key, engine.SameSeries) {
		return 0, v.err(v.key)
	}
	return seqOfKey(v.iter.Key()), nil
}

// walkClasses visits the messages of a seriesTag or seriesTagged from a SeqID on, until visit returns false.
func (v *rows) walkClasses(
	s tagSeries, from tidemark.SeqID, direction query.Direction, visit func(tidemark.SeqID, tagClass) bool,
) error {
	seek, step := v.iter.SeekGE, v.iter.Next
	if direction == query.Backward {
		seek, step = v.iter.SeekLT, v.iter.Prev
		from++
	}
	v.key = s.appendKey(v.key[:0], from)
	for ok := seek(v.key, engine.SameSeries); ok; ok = step() {
		value, err := v.value()
		if err != nil {
			return err
		}
		d := decoder{rest: value}
		class := d.tagClass()
		if d.bad {
			return d.finish(v.iter.Key())
		}
		if !visit(seqOfKey(v.iter.Key()), class) {
			return nil
		}
	}
	return v.err(v.key)
}

// tagTally counts those messages of one tag whose class matches.
type tagTally struct {
	view    *view
	series  tagSeries
	matches func(tagClass) bool
	count   uint64
	// first is the oldest of them.
	first tidemark.SeqID
}

const afterAll = ^tidemark.SeqID(0)

// countTag counts from a SeqID on. A few messages take one seek. Among many, each dense block takes one step.
func (v *view) countTag(s tagSeries, from tidemark.SeqID, matches func(tagClass) bool) (t tagTally, err error) {
	t = tagTally{view: v, series: s, matches: matches}
	if from, err = t.addEntries(from, afterAll, denseTag); err != nil || from == afterAll {
		return t, err
	}
	blocks, err := t.blocksFrom(from)
	if err != nil {
		return t, err
	}
	for _, block := range blocks {
		if from, err = t.addEntries(from, block.start, math.MaxInt); err != nil {
			return t, err
		}
		if t.first != 0 || block.count == 0 { // otherwise only its entries say which one is the first
			t.count += block.count
			from += tagBlockSeqs
		}
	}
	_, err = t.addEntries(from, afterAll, math.MaxInt)
	return t, err
}

// addEntries looks at up to limit entries before a SeqID. It returns where to continue.
func (t *tagTally) addEntries(from, to tidemark.SeqID, limit int) (next tidemark.SeqID, err error) {
	if next = to; from >= to {
		return next, nil
	}
	err = t.view.walkClasses(t.series, from, query.Forward, func(seq tidemark.SeqID, class tagClass) bool {
		if seq >= to || limit == 0 {
			next = min(seq, to)
			return false
		}
		if limit--; t.matches(class) {
			t.count++
			t.first = cmp.Or(t.first, seq)
		}
		return true
	})
	return next, err
}

type countedBlock struct {
	start tidemark.SeqID
	count uint64
}

// blocksFrom returns the blocks with counts that begin at a SeqID or later.
func (t *tagTally) blocksFrom(from tidemark.SeqID) (blocks []countedBlock, err error) {
	s := tagSeries{t.series.number, seriesBlocks, t.series.name}
	err = t.view.scanSeries(s.appendKey(nil, from), func(key, value []byte) (bool, error) {
		block, d := countedBlock{start: seqOfKey(key)}, decoder{rest: value}
		for len(d.rest) > 0 && !d.bad {
			class, err := decodeTagClass(key, d.text())
			if err != nil {
				return false, err
			}
			if count := d.uvarint(); t.matches(class) {
				block.count += count
			}
		}
		blocks = append(blocks, block)
		return true, d.finish(key)
	})
	return blocks, err
}

func (c tagClass) isUnreadTo(user userKey) bool { return c.flags&classSilent == 0 && c.sender != user }

// tagReader answers for one user, who may be zero, in the part of a timeline from first to last.
type tagReader struct {
	view        *view
	number      uint64
	first, last tidemark.SeqID
	user        userKey
	// collapsed and repliesRead are set by withThreads.
	collapsed   bool
	repliesRead tidemark.SeqID
}

func (v *view) tagReader(h *tidemark.Head, floor tidemark.SeqID, user tidemark.Principal) tagReader {
	return tagReader{view: v, number: h.Number, first: max(h.First, floor), last: h.Last, user: keyOfUser(string(user))}
}

// count leaves the Tag of its result empty.
func (r tagReader) count(tag string) (c tidemark.TagCount, err error) {
	s := tagSeries{r.number, seriesTag, nameOfTag(tag)}
	all, err := r.view.countTag(s, r.first, func(tagClass) bool { return true })
	if c.Count = all.count; err != nil || c.Count == 0 {
		return c, err
	}
	err = r.view.walkClasses(s, r.last, query.Backward, func(seq tidemark.SeqID, _ tagClass) bool {
		c.Last = seq
		return false
	})
	if err != nil || r.user == (userKey{}) {
		return c, err
	}
	if c.Read, err = r.view.tagMark(r.number, r.user, s.name, all.first); err != nil {
		return c, err
	}
	parsed, _ := tidemark.ParseTags(tag)
	_, covered, err := r.threadState(parsed.Thread)
	if c.Read = max(c.Read, covered); err != nil || c.Read >= c.Last {
		return c, err
	}
	unread, err := r.view.countTag(s, max(r.first, c.Read+1), func(c tagClass) bool { return c.isUnreadTo(r.user) })
	c.Unread = unread.count
	c.FirstUnread = unread.first
	return c, err
}

// summary is empty for a message that the reader cannot see. One who can, can see all that refers to it.
func (r tagReader) summary(seq tidemark.SeqID) (s tidemark.MessageSummary, err error) {
	if s.SeqID = seq; seq < r.first || seq > r.last {
		return s, nil
	}
	if s.Following, _, err = r.threadState(seq); err != nil || seq == r.last {
		return s, err
	}
	if s.Replies, err = r.count(tidemark.ThreadTag(seq)); err != nil {
		return s, err
	}
	counts, own, err := r.view.reactionLists(r.number, seq, r.user)
	if err != nil || len(counts) == 0 {
		return s, err
	}
	if redacted, err := r.view.isMarked(tableRedacted, r.number, seq); redacted || err != nil {
		return s, err
	}
	for _, c := range counts {
		s.Reactions = append(s.Reactions, tidemark.ReactionCount{Key: c.text, Count: c.number, Own: own.of(c.text) > 0})
	}
	return s, nil
}

// CountTags implements query.TagSight.
func (s sight) CountTags(q *query.TagQuery) (answer query.TagCounts, err error) {
	v, err := s.view()
	if err != nil {
		return answer, err
	}
	defer v.close()
	h, err := v.mustHead(q.Timeline)
	var cursor tidemark.Cursor
	if err == nil && q.Reader != "" {
		cursor, err = v.cursorOrNone(&h, q.Reader)
	}
	if err != nil {
		return answer, err
	}
	r := v.tagReader(&h, cursor.Floor, q.User)
	if err := r.withThreads(&h, q.User); err != nil {
		return answer, err
	}
	answer = query.TagCounts{Last: h.Last, Applied: v.index}
	for _, tag := range q.Tags {
		count, err := r.count(tag)
		if err != nil {
			return answer, err
		}
		count.Tag = tag
		answer.Counts = append(answer.Counts, count)
	}
	for _, seq := range q.SeqIDs {
		summary, err := r.summary(seq)
		if err != nil {
			return answer, err
		}
		if !summary.Empty() {
			answer.Summaries = append(answer.Summaries, summary)
		}
	}
	return answer, nil
}
