package pebblestore

import (
	"tidemark"
	"tidemark/internal/query"
)

// walkTags prepares the walks of the tags, and those of the redacted replies of threads.
func (s *selection) walkTags() {
	walk := func(kind byte, name tagName) *seriesWalk {
		return &seriesWalk{course: &s.course, key: tagSeries{s.tags.number, kind, name}.appendKey(nil, 0)}
	}
	for _, tag := range s.options.Tags {
		s.tagged = append(s.tagged, walk(seriesTag, nameOfTag(tag)))
		if parsed, _ := tidemark.ParseTags(tag); parsed.Thread != 0 {
			s.tagged = append(s.tagged, walk(seriesTag, recalledIn(parsed.Thread)))
		}
	}
	if s.tagged == nil && s.needsClasses() {
		s.classes = walk(seriesTagged, tagName{})
	}
}

// passByClass is selection.pass for the index of tags.
func (s *selection) passByClass(seq tidemark.SeqID) tidemark.SeqID {
	w := s.classes
	if s.tagged != nil {
		var first tidemark.SeqID
		if first, w = s.nearest(s.tagged, seq); first != seq {
			return first
		}
	} else if w == nil || w.reach(seq) != seq {
		return seq
	}
	d := decoder{rest: w.value()}
	c := d.tagClass()
	switch {
	case d.bad:
		s.fail(d.finish(w.iter.Key()))
	case s.options.WithoutReactions && c.flags&classReaction != 0:
		return s.leap(seq, s.lastReaction)
	case s.options.WithoutReplies && c.isAloudReply():
		return s.after(s.lastReply(seq), 1)
	case s.excludes(c),
		s.options.WithoutExpired && c.flags&classExpired != 0 && (s.tagged != nil || !s.hasReplies(seq)):
		return s.after(seq, 1)
	}
	return seq
}

// lastReaction searches the end of a run of quiet reactions. The gap of each one says where the run begins.
func (s *selection) lastReaction(seq tidemark.SeqID) (last tidemark.SeqID) {
	if s.direction == query.Backward {
		last = s.reactionsBefore(seq)
	} else if last = s.gallop(seq, func(to tidemark.SeqID) bool { return s.reactionsBefore(to) <= seq }); last > seq {
		last-- // it has the gap, and may be no reaction itself
	}
	if last == seq || s.MessagesOnly {
		return last
	}
	// A redacted reaction stays in its gap, but only a page of messages leaves it out.
	from := appendMarkKey(nil, tableRedacted, s.tags.number, everyone, markEntries, uint64(min(seq, last)))
	s.fail(s.view.scanSeries(from, func(key, _ []byte) (bool, error) {
		if seqOfKey(key) <= max(seq, last) {
			last = seq
		}
		return false, nil
	}))
	return last
}

// reactionsBefore returns the first entry in the gap of an entry. It returns seq if that has none, or is archived.
func (s *selection) reactionsBefore(seq tidemark.SeqID) tidemark.SeqID {
	record, err := s.view.storedRecord(s.tags.number, seq)
	var m tidemark.Message
	if record != nil {
		m, _, err = decodeRecord("", s.view.key, record)
	}
	if s.fail(err); m.Gap == nil {
		return seq
	}
	return m.Gap.After + 1
}

// lastReply returns the other end of the block that a reply begins, if the block has only replies; and otherwise seq.
func (s *selection) lastReply(seq tidemark.SeqID) tidemark.SeqID {
	last := s.after(seq, tagBlockSeqs-1)
	if tagBlockOf(last) != tagBlockOf(seq) {
		return seq
	}
	counts, err := s.view.numberList(tagSeries{s.tags.number, seriesBlocks, allReplies}, tagBlockOf(seq))
	s.fail(err)
	var replies uint64
	for _, count := range counts {
		if d := (decoder{rest: []byte(count.text)}); d.tagClass().isAloudReply() {
			replies += count.number
		}
	}
	if replies != tagBlockSeqs {
		return seq
	}
	return last
}

// excludes reports whether a class shows that its entry is not wanted, apart from its expiry.
func (s *selection) excludes(c tagClass) bool {
	unwanted := flagIf(s.options.WithoutReactions, classReaction) | flagIf(s.options.WithoutReplies, classReply)
	return c.flags&unwanted != 0 ||
		s.Sender != "" && c.flags&classHasSender != 0 && c.sender != keyOfUser(tidemark.UserOf(s.Sender))
}

// hasReplies reports true after an error: the entry stays, and reading it or its summary reports the error.
func (s *selection) hasReplies(seq tidemark.SeqID) bool {
	first, err := s.view.firstIn(repliesTo(s.tags.number, seq), seq)
	return err != nil || first != 0
}
