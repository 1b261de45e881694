package pebblestore

import (
	"tidemark"
	"tidemark/internal/query"
)

// interval is the SeqIDs from first to last. It is empty if first is after last.
type interval struct{ first, last tidemark.SeqID }

func (i interval) has(seq tidemark.SeqID) bool { return seq >= i.first && seq <= i.last }

// selection decides which entries a page has. Each index in turn names the next entry that it does not exclude, until
// all agree, so most other entries are neither visited nor fetched. The record has the last word, because no index
// knows the sender of a silent entry or the tags of a reference.
type selection struct {
	course
	query.Range
	options tidemark.TagOptions
	entries counter
	// sent has the series in which the entries of the Sender may be. It is nil if they may be anywhere.
	sent []*seriesWalk
	// revisions has the revision entries, if they are to be left out.
	revisions *seriesWalk
	// redacted has the redacted messages, if they are to be left out.
	redacted *seriesWalk
	// byClientTime is nil unless the range has ClientTimes.
	byClientTime *clientTimeWalk
	// passed counts the turns since the last candidate or leap.
	passed int
	selectionFeatures
}

// begin prepares a selection that has its course and its range.
func (s *selection) begin(page *query.Page) (err error) {
	v, r := s.view, &s.Range
	if r.Tags != nil {
		s.options = *r.Tags
	}
	if r.MessagesOnly {
		s.options.WithoutReactions = true
		s.options.WithoutExpired = true
	}
	if r.Sender != "" {
		// Where a page ends would tell a subscriber which reactions are that sender's.
		subscriber, err := v.subscriberIn(page.Head.Timeline, page.Head.Number)
		if err != nil {
			return err
		}
		s.options.WithoutReactions = s.options.WithoutReactions || (subscriber != "" && !subscriber.Owns(r.Sender))
	}
	if s.entries, err = v.counter(&page.Head); err != nil {
		return err
	}
	if user := tidemark.UserOf(r.Sender); user != "" {
		s.sent = []*seriesWalk{}
		s.addSent(user)
		s.addSent(silentUser)
	}
	switch {
	case s.entries.onlyMessages():
	case s.sent != nil && !r.MessagesOnly:
		s.sent = append(s.sent, s.walkKeyed(revisions))
	case s.sent == nil && r.MessagesOnly:
		s.revisions = s.walkKeyed(revisions)
	}
	if r.WithoutRedacted {
		key := appendMarkKey(nil, tableRedacted, page.Head.Number, everyone, markEntries, 0)
		s.redacted = &seriesWalk{course: &s.course, key: key}
	}
	if r.ClientTimes != nil {
		s.byClientTime = s.walkClientTimes(&s.entries, r.ClientTimes)
	}
	return s.onSelect(page)
}

func (s *selection) walkKeyed(user string) *seriesWalk {
	return &seriesWalk{course: &s.course, key: appendSenderKey(nil, s.entries.number, user, 0), decode: stretchOfSent}
}

// addSent adds the places that have entries of a user: keys, written spans, and the span in the head.
func (s *selection) addSent(user string) {
	summary, name := &s.entries.summary, keyOfUser(user)
	if last, known := summary.lastSent(name); known && last == 0 {
		return
	}
	if !summary.isLean(s.within.first) {
		s.sent = append(s.sent, s.walkKeyed(user))
	}
	if summary.isLean(s.within.last) {
		key := appendSpanKey(nil, s.entries.number, name, 0)
		s.sent = append(s.sent, &seriesWalk{course: &s.course, key: key, decode: stretchOfSpan},
			&seriesWalk{course: &s.course, at: summary.sender(name).stretch()})
	}
}

// hasGaps reports whether the selection may leave entries out.
func (s *selection) hasGaps() bool {
	return len(s.options.Tags) > 0 || s.needsClasses() || s.WithoutRedacted || s.ClientTimes != nil
}

func (s *selection) needsClasses() bool {
	return s.options.WithoutReactions || s.options.WithoutReplies || s.options.WithoutExpired || s.Sender != ""
}

// pass returns seq if no index excludes that entry. Otherwise it returns a further one, and all before it are excluded.
func (s *selection) pass(seq tidemark.SeqID) tidemark.SeqID {
	if s.byClientTime != nil {
		if first := s.byClientTime.pass(seq); first != seq {
			return first
		}
	}
	if s.sent != nil {
		if first, _ := s.nearest(s.sent, seq); first != seq {
			return first
		}
	}
	if s.revisions != nil && s.revisions.reach(seq) == seq {
		return s.leap(seq, s.lastRevision)
	}
	if s.redacted != nil && s.redacted.reach(seq) == seq {
		return s.after(s.lastRedacted(seq), 1)
	}
	return s.onPass(seq)
}

// lastRedacted returns the other end of the block that begins at seq if all its entries are redacted, or else seq.
func (s *selection) lastRedacted(seq tidemark.SeqID) tidemark.SeqID {
	const blockSeqs = 1 << markBlockBits
	block, last := uint64(seq)/blockSeqs, s.after(seq, blockSeqs-1)
	if uint64(last)/blockSeqs != block || !s.within.has(last) { // the count of a trimmed block may be wrong
		return seq
	}
	key := appendMarkKey(nil, tableRedacted, s.entries.number, everyone, markBlocks, block)
	value, found, err := s.view.find(key)
	var count uint64
	if found {
		count, err = decodeCount(key, value)
	}
	if s.fail(err); count != blockSeqs {
		return seq
	}
	return last
}

// leap returns the entry after a run of excluded ones that begins at seq. find returns some entry of that run, as far
// as it cheaply can. Most runs are short, so leap only calls it after several turns, and less often after each failure.
func (s *selection) leap(seq tidemark.SeqID, find func(tidemark.SeqID) tidemark.SeqID) tidemark.SeqID {
	const longestPause = 256
	s.passed++
	if n := s.passed; n >= seekSteps && (n&(n-1) == 0 || n%longestPause == 0) {
		if last := find(seq); last != seq {
			seq, s.passed = last, 0
		}
	}
	return s.after(seq, 1)
}

// lastRevision searches the end of a run of revision entries. Within one, SeqIDs and ordinals rise alike.
func (s *selection) lastRevision(seq tidemark.SeqID) tidemark.SeqID {
	v, others := s.view, uint64(s.revisions.at.last)-s.revisions.at.ordinal
	return s.gallop(seq, func(to tidemark.SeqID) (inRun bool) {
		v.key = appendSenderKey(v.key[:0], s.entries.number, revisions, to)
		s.fail(v.scanSeries(v.key, func(key, value []byte) (bool, error) {
			at, err := stretchOfSent(key, value)
			inRun = at.has(to) && uint64(at.last)-at.ordinal == others
			return false, err
		}))
		return inRun
	})
}

// wants judges a candidate by its record. refused says that its content has expired, and that the caller accepts no
// withheld message.
func (s *selection) wants(m *tidemark.Message, refused bool) bool {
	switch {
	case s.Sender != "" && m.Sender != s.Sender && tidemark.UserOf(m.Sender) != s.Sender:
		return false
	case s.ClientTimes != nil && !s.ClientTimes.Has(m.ClientTime):
		return false
	case s.WithoutRedacted && m.Revises == nil && m.Revision != nil && m.Revision.Redacted:
		return false
	case !s.MessagesOnly:
		return true
	case m.Revises != nil:
		return false
	case m.Silent && m.Revision != nil && m.Revision.Redacted: // it may have been a reaction
		return false
	case refused || m.Withheld != nil || m.Revision != nil && m.Revision.Expired:
		return m.Source == nil && s.featuresKeepExpired(m.SeqID)
	case m.Source != nil:
		tags, _ := m.Tags()
		return !m.Source.Gone && !tags.IsReaction()
	}
	return true
}
