package pebblestore

import "tidemark"

// LeanLevel is the feature level from which entries are stored in their lean forms: UUIDs as bytes (uuid.go), dedupe
// entries without a hash (dedupe.go), and senders in spans (spans.go). Older entries keep their forms, so the head of a
// timeline says at which SeqID the lean ones begin.
const LeanLevel uint32 = 17

// isLean reports whether the entry with a SeqID is indexed in the lean forms.
func (s *summary) isLean(seq tidemark.SeqID) bool { return s.leanFrom != 0 && seq >= s.leanFrom }

// extend is called before an entry is added to a timeline, and returns the summary that the entry must change. Below
// SummaryLevel that one is not kept.
func (b *Batch) extend(number uint64, seq tidemark.SeqID) (*summary, error) {
	if b.err != nil {
		return nil, b.err
	}
	if err := b.onExtend(number, seq); err != nil {
		return nil, err
	}
	row, err := b.summarized(number)
	if row == nil {
		return &b.unkept, err
	}
	s := &row.summary
	s.quiet = 0
	if s.times.from == 0 && b.Level() >= ClientTimeLevel {
		s.times.from = seq
	}
	if s.leanFrom == 0 && b.Level() >= LeanLevel {
		s.leanFrom = seq
		if seq > row.first {
			s.nonMessages, err = b.view.countNonMessages(number, row.first)
		}
	}
	return s, err
}

// addNonMessages changes the count in the head, if that has one.
func (s *summary) addNonMessages(n int) {
	if s.leanFrom != 0 {
		s.nonMessages += uint64(n)
	}
}

// countGone is called when an entry of an inbox is marked as gone, or with the sign -1 when it loses that mark.
func (b *Batch) countGone(number uint64, sign int) error {
	if b.Level() < LeanLevel {
		return nil
	}
	row, err := b.summarized(number)
	if err == nil {
		row.summary.addNonMessages(sign)
	}
	return err
}
