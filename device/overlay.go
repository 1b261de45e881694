package device

import (
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/api/textstream"
	pb "tidemark/rpc/tidemarkv1"
)

// streams has the texts that are being streamed, also where no window looks: a gateway sends each byte once.
type streams struct{ texts textstream.Recent[string] }

// take returns the timeline in which an event has made a text longer, or "".
func (s *streams) take(e Event) string {
	switch e.Kind {
	case HistoryChanged:
		s.texts = nil
	case Diverged, Deleted, Left:
		s.texts.Delete(func(k textstream.Key) bool { return k.Timeline == e.Timeline })
	case Revised:
		s.texts.Delete(func(k textstream.Key) bool { return k.Timeline == e.Timeline && k.SeqID == e.New.GetSeqId() })
	}
	piece, valid := textstream.Parse(e.Frame.GetSignal())
	if !valid {
		return ""
	}
	text := s.texts.Get(piece.Key)
	if !piece.Extends(len(text)) {
		return ""
	}
	s.texts.Put(piece.Key, text+string(piece.Text[len(text)-piece.Offset:]))
	return piece.Timeline
}

// over returns Window.Streamed. Only a message's own sender overlays it, and only until its first revision.
func (s *streams) over(w *Window) (texts map[uint64]string) {
	for _, m := range w.Messages {
		key := textstream.Key{Timeline: w.Timeline.ID, User: tidemark.UserOf(m.GetSender()), SeqID: m.GetSeqId()}
		text := s.texts.Get(key)
		if text == "" || m.GetRevision() != nil || slices.Contains(w.Blocked, key.SeqID) {
			continue
		}
		if texts == nil {
			texts = map[uint64]string{}
		}
		texts[key.SeqID] = strings.ToValidUTF8(text, "") // the last character may be incomplete
	}
	return texts
}

// readBy returns Window.ReadBy for the counts of a conversation, which may be nil.
func readBy(counts *pb.ReceiptCounts, w *Window) map[uint64]uint64 {
	if counts == nil {
		return nil
	}
	users := map[uint64]uint64{}
	for _, m := range w.Messages {
		for _, count := range counts.GetRead() {
			if count.GetSeqId() <= m.GetSeqId() {
				users[m.GetSeqId()] = count.GetUsers()
			}
		}
		if m.GetSeqId() > counts.GetLastSeqId() {
			users[m.GetSeqId()] = 0
		}
	}
	return users
}
