package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// chooseTagged returns up to count messages with one of the tags.
func (s *selection) chooseTagged(
	from tidemark.SeqID, count int,
) (seqs []tidemark.SeqID, next tidemark.SeqID, err error) {
	var stops []tidemark.SeqID
	for _, name := range s.names() {
		series, enough, leftOut := tagSeries{s.tags.number, seriesTag, name}, len(seqs)+count, 0
		err := s.view.walkClasses(series, from, s.direction, func(seq tidemark.SeqID, c tagClass) bool {
			switch {
			case !s.within.has(seq):
				return false
			case len(seqs) == enough || leftOut == maxLeftOut:
				stops = append(stops, seq)
				return false
			case s.excludes(c) || s.options.WithoutExpired && c.flags&classExpired != 0:
				leftOut++
			default:
				seqs = append(seqs, seq)
			}
			return true
		})
		if err != nil {
			return nil, 0, err
		}
		s.leftOut += leftOut
	}
	seqs = append(seqs, stops...)
	slices.Sort(seqs)
	if s.direction == query.Backward {
		slices.Reverse(seqs)
	}
	// Only the entries before the first stop are complete.
	if i := slices.IndexFunc(seqs, func(seq tidemark.SeqID) bool { return slices.Contains(stops, seq) }); i >= 0 {
		seqs, next = seqs[:i], seqs[i]
	}
	return slices.Compact(seqs), next, nil
}

// names returns the series of the tags, and those of the redacted replies of threads.
func (s *selection) names() (names []tagName) {
	for _, tag := range s.options.Tags {
		names = append(names, nameOfTag(tag))
		if parsed, _ := tidemark.ParseTags(tag); parsed.Thread != 0 {
			names = append(names, recalledIn(parsed.Thread))
		}
	}
	return names
}

// siftByClass leaves out the candidates of an interval that the index of tags excludes.
func (s *selection) siftByClass(part interval, kept []bool) error {
	all := tagSeries{number: s.tags.number}
	return s.view.walkClasses(all, part.first, query.Forward, func(seq tidemark.SeqID, c tagClass) bool {
		if seq <= part.last && kept[seq-part.first] {
			expired := s.options.WithoutExpired && c.flags&classExpired != 0
			kept[seq-part.first] = !s.excludes(c) && (!expired || s.hasReplies(seq))
		}
		return seq < part.last
	})
}

// excludes reports whether a class shows that its entry is not wanted, apart from its expiry.
func (s *selection) excludes(c tagClass) bool {
	unwanted := flagIf(s.options.WithoutReactions, classReaction) | flagIf(s.options.WithoutReplies, classReply)
	return c.flags&unwanted != 0 ||
		s.Sender != "" && c.flags&classHasSender != 0 && c.sender != keyOfUser(tidemark.UserOf(s.Sender))
}

// hasReplies may be called during a walk. After an error it reports true: the entry stays, and reading it or its
// summary reports the error.
func (s *selection) hasReplies(seq tidemark.SeqID) bool {
	first, err := s.view.openSources().view.firstIn(repliesTo(s.tags.number, seq), seq)
	return err != nil || first != 0
}
