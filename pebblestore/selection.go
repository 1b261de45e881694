package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// interval is the SeqIDs from first to last. It is empty if first is after last.
type interval struct{ first, last tidemark.SeqID }

func (i interval) has(seq tidemark.SeqID) bool { return seq >= i.first && seq <= i.last }

// maxRound bounds the entries that a selection considers at once.
const maxRound = 4096

// selection decides which entries a page has. The indexes choose first, so that most other entries are neither read
// nor fetched. The record has the last word, because no index knows the sender of a silent entry or the tags of a
// reference.
type selection struct {
	view *view
	query.Range
	options   tidemark.TagOptions
	entries   counter
	within    interval
	direction query.Direction
	// round is how many entries the next choice considers. It doubles, so a dense page wastes little, and a sparse one
	// needs few seeks.
	round int
	// leftOut counts the entries that the indexes have excluded.
	leftOut int
	selectionFeatures
}

func (v *view) newSelection(
	page *query.Page, within interval, direction query.Direction, r *query.Range,
) (s selection, err error) {
	s = selection{view: v, Range: *r, within: within, direction: direction, round: r.Limit + 1}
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
			return s, err
		}
		s.options.WithoutReactions = s.options.WithoutReactions || (subscriber != "" && !subscriber.Owns(r.Sender))
	}
	if s.entries, err = v.counter(&page.Head); err != nil {
		return s, err
	}
	err = s.onSelect(page)
	return s, err
}

// hasGaps reports whether the selection may leave entries out.
func (s *selection) hasGaps() bool { return len(s.options.Tags) > 0 || s.needsClasses() }

func (s *selection) needsClasses() bool {
	return s.options.WithoutReactions || s.options.WithoutReplies || s.options.WithoutExpired || s.Sender != ""
}

// following returns the SeqID after another one in the direction of the read.
func (s *selection) following(seq tidemark.SeqID) tidemark.SeqID {
	if s.direction == query.Backward {
		return seq - 1
	}
	return seq + 1
}

// choose returns the candidates from a SeqID on, in the direction of the read, and where the next choice starts. That
// is outside of the interval if there is none.
func (s *selection) choose(from tidemark.SeqID) (seqs []tidemark.SeqID, next tidemark.SeqID, err error) {
	round := min(s.round, maxRound)
	s.round = 2 * round
	if len(s.options.Tags) > 0 {
		return s.onChooseByTags(from, round)
	}
	return s.chooseOthers(from, tidemark.SeqID(round))
}

// chooseOthers returns those of the next count entries that no index excludes.
func (s *selection) chooseOthers(from, count tidemark.SeqID) (seqs []tidemark.SeqID, next tidemark.SeqID, err error) {
	part := interval{from, min(from+count-1, s.within.last)}
	if s.direction == query.Backward {
		part = interval{max(from+1-min(from, count), s.within.first), from}
	}
	kept, err := s.sift(part)
	if err != nil {
		return nil, 0, err
	}
	for next = from; part.has(next) && s.leftOut < maxLeftOut; next = s.following(next) {
		if kept[next-part.first] {
			seqs = append(seqs, next)
		} else {
			s.leftOut++
		}
	}
	return seqs, next, nil
}

// sift says for each entry of an interval whether it is a candidate.
func (s *selection) sift(part interval) ([]bool, error) {
	user := tidemark.UserOf(s.Sender)
	kept := slices.Repeat([]bool{user == ""}, int(part.last-part.first)+1)
	var err error
	set := func(name string, keep bool) {
		if err == nil {
			err = s.entries.eachSent(name, part, func(seq tidemark.SeqID) { kept[seq-part.first] = keep })
		}
	}
	if user != "" {
		set(user, true)
		set(silentUser, true)
	}
	if (user != "" || s.MessagesOnly) && !s.entries.onlyMessages() {
		set(revisions, !s.MessagesOnly)
	}
	if err != nil || !s.needsClasses() {
		return kept, err
	}
	return kept, s.onSift(part, kept)
}

// wants judges a candidate by its record. refused says that its content has expired, and that the caller accepts no
// withheld message.
func (s *selection) wants(m *tidemark.Message, refused bool) bool {
	switch {
	case s.Sender != "" && m.Sender != s.Sender && tidemark.UserOf(m.Sender) != s.Sender:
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
