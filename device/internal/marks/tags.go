package marks

import (
	"cmp"
	"slices"

	"tidemark"
	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// SendTagMarks sends the first unsent marks of a timeline's tags.
func (m *Marks) SendTagMarks(t *ledger.Timeline) {
	a, sent := t.Asked(), t.UnsentTags[:min(len(t.UnsentTags), tidemark.MaxTags)]
	update := &pb.DialogUpdate{Timeline: t.ID}
	for _, mark := range sent {
		update.ReadTags = append(update.ReadTags, &pb.TagMark{Tag: mark.Tag, ReadSeqId: uint64(mark.Read)})
	}
	request := &pb.UpdateDialogsRequest{
		User: m.ledger.Config.User, PartialSuccess: true, Updates: []*pb.DialogUpdate{update},
	}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_UpdateDialogs{UpdateDialogs: request}}
	m.link.Ask(link.AckingRead, frame, func(f *pb.GatewayFrame) {
		switch p := f.GetProblem(); {
		case link.LacksDialogs(p):
			m.link.TagsAt = m.ledger.Now.Add(link.DialogsRetry)
		case f.GetUpdateDialogs() == nil && link.MayPass(p):
			m.link.PauseOutbox(p)
		case a.Current():
			failed := link.ReasonsOf(f.GetUpdateDialogs().GetFailed())
			m.tagsMarked(m.ledger.Change(t.ID), sent, cmp.Or(p.GetTitle(), failed[t.ID]))
		}
	})
}

// tagsMarked takes the answer to marks. reason is empty if the cluster has applied them.
func (m *Marks) tagsMarked(t *ledger.Timeline, sent []tidemark.TagMark, reason string) {
	if reason != "" {
		m.ledger.Emit(record.Event{Kind: record.Refused, Timeline: t.ID, Reason: reason})
	}
	if reason == "PERMISSION_DENIED" {
		t.Unsettable = true
		return
	}
	if t.SentMarks == nil {
		t.SentMarks = map[string]tidemark.SeqID{}
	}
	for _, mark := range sent { // the counts keep the marks until the cluster has counted again
		t.SentMarks[mark.Tag] = mark.Read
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
	if read <= max(t.UnsentMark(tag), t.SentMarks[tag], t.Selection(ledger.Filter{Tag: tag}).Count.Read) {
		return
	}
	others := slices.DeleteFunc(slices.Clone(t.UnsentTags), func(m tidemark.TagMark) bool { return m.Tag == tag })
	m.ledger.Change(id).UnsentTags = append(others, tidemark.TagMark{Tag: tag, Read: read})
}
