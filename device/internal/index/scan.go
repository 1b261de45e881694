package index

import (
	"slices"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Finding is the result of ReadBack and ReadForward.
type Finding struct {
	Messages []*pb.Message
	// Next is the SeqId at which it has stopped, and Lacks how many messages it has not found. Passed counts the other
	// entries that it has read, and Uncounted those of them that match the filter.
	Next, Lacks, Passed, Uncounted uint64
	// Void are the entries that it has passed over because of an expiry, by the committed summaries.
	Void record.Intervals
	// Reactions are those among the passed entries.
	Reactions record.Intervals
}

// ReadBack returns the last count messages of an interval that match a filter. It stops at an entry that the device
// knows nothing of, or when it has passed patience others.
func (x *Index) ReadBack(t *ledger.Timeline, f ledger.Filter, within record.Interval, count, patience uint64) Finding {
	s := scan{Finding: Finding{Next: within.Last, Lacks: count}, index: x, timeline: t, filter: f}
	s.run(within, patience)
	slices.Reverse(s.Messages)
	return s.Finding
}

// ReadForward is ReadBack for the first count messages. It then goes on up to the next message, so that Next is past
// the interval if only reactions and revisions follow.
func (x *Index) ReadForward(
	t *ledger.Timeline, f ledger.Filter, within record.Interval, count, patience uint64,
) Finding {
	s := scan{Finding: Finding{Next: within.First, Lacks: count}, index: x, timeline: t, filter: f, forward: true}
	s.run(within, patience)
	return s.Finding
}

// scan walks over the stored entries of a view in one direction.
type scan struct {
	Finding
	index    *Index
	timeline *ledger.Timeline
	filter   ledger.Filter
	forward  bool

	entries   map[uint64]*pb.Message
	summaries map[uint64]Summary
	// sinceGap counts the entries since the last gap, and voided those of Void.
	sinceGap, voided uint64
}

func (s *scan) run(within record.Interval, patience uint64) {
	t := s.timeline
	skipped := []record.Intervals{t.Selection(s.filter).Gaps, t.Selection(ledger.Filter{}).Gaps, t.Void}
	s.entries, s.summaries = map[uint64]*pb.Message{}, map[uint64]Summary{}
	for within.First <= s.Next && s.Next <= within.Last && s.index.ledger.Failed == nil {
		if gap, skips := findIn(skipped, s.Next); skips {
			s.pass(gap)
			s.sinceGap = 0
			continue
		}
		if s.Lacks == 0 && !s.forward || !t.Intervals.Has(s.Next) {
			return
		}
		if s.sinceGap++; s.entries[s.Next] == nil {
			s.read()
		}
		if !s.take(s.entries[s.Next], patience) {
			return
		}
		s.pass(record.Only(s.Next))
	}
}

// pass moves Next beyond an interval.
func (s *scan) pass(i record.Interval) {
	if s.forward {
		s.Next = i.Last + 1
	} else {
		s.Next = i.First - 1
	}
}

// take counts the entry at Next, or reports false if the scan ends before it.
func (s *scan) take(m *pb.Message, patience uint64) bool {
	if isVoid(m, s.summaries) {
		s.Void = s.Void.With(record.Only(s.Next))
		s.voided++
		return true
	}
	tags := record.TagsOf(m)
	matches := s.filter.Matches(tags)
	shown := matches && m.GetRevises() == nil && !s.index.ledger.IsParticipation(m)
	counts := matches && (record.IsAloud(m) || s.filter.Tag != "")
	if !matches && s.Passed >= patience || s.Lacks == 0 && (shown || counts) {
		return false
	}
	if shown {
		s.Messages = append(s.Messages, m)
	}
	if tags.IsReaction() {
		s.Reactions = s.Reactions.With(record.Only(s.Next))
	}
	switch {
	case counts:
		s.Lacks--
	case matches:
		s.Passed++
		s.Uncounted++
	default:
		s.Passed++
	}
	return true
}

// read reads entries from Next on, and their summaries if any of them has expired. It goes at least as far again as the
// entries that did not count, so a long run of edits takes few reads.
func (s *scan) read() {
	t, n := s.timeline, max(1, s.Lacks, s.Passed, s.voided)
	if s.filter.Tag != "" { // the next gap may be near, and full of stored messages
		n = s.sinceGap
	}
	part := record.Only(s.Next)
	if s.forward {
		part.Last = ahead(t.Intervals, s.Next, n)
	} else {
		part.First = record.Back(t.Intervals, s.Next, n)
	}
	entries := s.index.ledger.Read(t, part)
	for _, m := range entries {
		s.entries[m.GetSeqId()] = m
	}
	if slices.ContainsFunc(entries, record.IsExpired) {
		s.index.ReadSummaries(t, part, s.summaries)
	}
}

// ahead returns the last of the first n SeqIds from first on, or the highest one if there are fewer.
func ahead(s record.Intervals, first, n uint64) uint64 {
	for _, i := range s {
		if from := max(i.First, first); from <= i.Last {
			if i.Last+1-from >= n {
				return from + n - 1
			}
			n -= i.Last + 1 - from
		}
	}
	return record.Everything.Last
}

func findIn(sets []record.Intervals, seq uint64) (record.Interval, bool) {
	for _, set := range sets {
		if i, found := set.Find(seq); found {
			return i, true
		}
	}
	return record.Interval{}, false
}
