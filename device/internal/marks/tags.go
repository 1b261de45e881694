package marks

import (
	"slices"

	"tidemark"
	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// SendTagMarks sends the first unsent marks of a timeline's tags.
func (m *Marks) SendTagMarks(t *ledger.Timeline) {
	sent := t.UnsentTags[:min(len(t.UnsentTags), tidemark.MaxTags)]
	update := &pb.DialogUpdate{}
	for _, mark := range sent {
		update.ReadTags = append(update.ReadTags, &pb.TagMark{Tag: mark.Tag, ReadSeqId: uint64(mark.Read)})
	}
	m.link.UpdateDialog(t, update, func(reason string) { m.tagsMarked(t, sent, reason) })
}

// tagsMarked takes the answer to marks. reason is empty if the cluster has applied them.
func (m *Marks) tagsMarked(t *ledger.Timeline, sent []tidemark.TagMark, reason string) {
	if reason == "PERMISSION_DENIED" {
		t.Unsettable = true
		return
	}
	if t.SentMarks == nil {
		t.SentMarks = map[string]tidemark.SeqID{}
	}
	for _, mark := range sent { // the counts keep the marks until the cluster has counted again
		t.SentMarks[mark.Tag] = mark.Read
		if reason == "" {
			t.ConfirmThreadMark(record.RootOf(mark.Tag), uint64(mark.Read))
		}
		m.index.ChangeSummary(t, record.RootOf(mark.Tag), func(s *index.Summary) {
			s.Replies = m.index.ShownCount(t, mark.Tag, s.Replies)
		})
		if s := t.Selection(ledger.Filter{Tag: mark.Tag}); s.Count.Count > 0 {
			s.Count = m.index.ShownCount(t, mark.Tag, s.Count)
			m.index.StoreSelection(t, s)
		}
	}
	t.UnsentTags = slices.DeleteFunc(slices.Clone(t.UnsentTags), func(m tidemark.TagMark) bool {
		return slices.Contains(sent, m)
	})
	t.OutdateMarks()
}

// MarkTagRead moves the user's read mark for a tag forward.
func (m *Marks) MarkTagRead(id, tag string, seq uint64) {
	t := m.ledger.Timelines[id]
	if t == nil || t.Left || !m.ledger.MayHaveDialog(id) {
		return
	}
	read := tidemark.SeqID(min(seq, t.Complete))
	known := max(t.UnsentMark(tag), t.SentMarks[tag])
	if record.RootOf(tag) == 0 { // a thread's count may have the mark of all replies, which a rewind takes back
		known = max(known, t.Selection(ledger.Filter{Tag: tag}).Count.Read)
	}
	if read <= known {
		return
	}
	others := slices.DeleteFunc(slices.Clone(t.UnsentTags), func(m tidemark.TagMark) bool { return m.Tag == tag })
	m.ledger.Change(id).UnsentTags = append(others, tidemark.TagMark{Tag: tag, Read: read})
}
