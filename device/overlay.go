package device

import (
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/internal/api/textstream"
	pb "tidemark/rpc/tidemarkv1"
)

// streams has the texts that are being streamed, also where no window looks: a gateway sends each byte once. For the
// same reason it keeps a text that has ended, which shows again if its writer goes on.
type streams struct {
	texts textstream.Recent[streamedText]
}

type streamedText struct {
	text string
	// at is when its last piece came.
	at time.Time
}

// take returns the timeline in which an event has changed a text or put off its end, or "".
func (s *streams) take(e Event, now time.Time) string {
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
	known := s.texts.Get(piece.Key)
	if piece.Restarts(now.Sub(known.at)) {
		known.text = ""
	}
	if piece.Offset > len(known.text) || piece.End() == 0 {
		return ""
	}
	s.texts.Put(piece.Key, streamedText{known.text + string(piece.After(len(known.text))), now})
	return piece.Timeline
}

// end forgets all texts, and returns their timelines. The next connection brings those that still run from their start.
func (s *streams) end() []string {
	ids := s.texts.Timelines()
	s.texts = nil
	return ids
}

// over returns Window.Streamed, and when the first of its texts ends. Only a message's own sender overlays it, and only
// until its first revision.
func (s *streams) over(w *Window, now time.Time) (texts map[uint64]string, next time.Time) {
	for _, m := range w.Messages {
		key := textstream.Key{Timeline: w.Timeline.ID, User: tidemark.UserOf(m.GetSender()), SeqID: m.GetSeqId()}
		known := s.texts.Get(key)
		end := known.at.Add(textstream.Life)
		if !end.After(now) || m.GetRevision() != nil || slices.Contains(w.Blocked, key.SeqID) {
			continue
		}
		if texts == nil {
			texts = map[uint64]string{}
		}
		texts[key.SeqID] = strings.ToValidUTF8(known.text, "") // the last character may be incomplete
		if next.IsZero() || end.Before(next) {
			next = end
		}
	}
	return texts, next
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
