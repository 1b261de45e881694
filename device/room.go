package device

import (
	"maps"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/device/internal/ledger"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// The end has a type of its own, because apps that know only the first would take it for more typing.
	typingSignal, typingEndSignal = "typing", "typing.stop"
	// A device signals once in typingInterval while its user types, and the others show that for typingLife.
	typingInterval, typingLife = 2 * time.Second, 4 * time.Second
)

// Marks are the SeqIds up to which some device of a user has stored a conversation, and the user has read it.
type Marks struct {
	Delivered uint64 `json:"delivered"`
	Read      uint64 `json:"read"`
	// From is the first message that the marks cover, or 0 for all. Earlier messages were hidden from the user, or
	// marked as read by its join. A mark that covers no message is 0.
	From uint64 `json:"from,omitempty"`
}

// covering clears the marks that cover no message.
func (m Marks) covering() Marks {
	if m.Read < m.From {
		m.Read = 0
	}
	if m.Delivered < m.From {
		m.Delivered = 0
	}
	return m
}

// room is what goes on in a timeline on the screen.
type room struct {
	// typing has the time at which each user's typing ends.
	typing map[string]time.Time
	marks  map[string]Marks
	// readAt has the log index of the receipt that has brought each read mark, which may also fall.
	readAt map[string]uint64
	// listed says that the cursors were asked for since receipts could last be lost. Otherwise their list goes on at
	// nextPage.
	listed   bool
	nextPage string
	// counts is nil unless the conversation is large. marks then has only the highest ones.
	counts *pb.ReceiptCounts
	// oldCounts says that they are of an earlier connection.
	oldCounts bool
	// named says that the gateway sends the receipts of others, so counts would not be kept current.
	named bool
}

func newRoom() *room {
	return &room{typing: map[string]time.Time{}, marks: map[string]Marks{}, readAt: map[string]uint64{}}
}

// cursor is a receipt, or a cursor of a list.
type cursor interface {
	GetReader() string
	GetDeliveredSeqId() uint64
	GetReadSeqId() uint64
	GetFromSeqId() uint64
}

// mark reports whether a cursor has changed its user's marks. One of a list has the log index 0.
func (r *room) mark(c cursor, logIndex uint64) bool {
	user, device, _ := strings.Cut(c.GetReader(), "#")
	m := r.marks[user]
	if device == "" && logIndex >= r.readAt[user] {
		m.Read, r.readAt[user] = c.GetReadSeqId(), logIndex
	}
	m.From = max(m.From, c.GetFromSeqId())
	m.Delivered = max(m.Delivered, m.Read, c.GetDeliveredSeqId())
	if m = m.covering(); device == ledger.HiddenDevice || m == r.marks[user] {
		return false
	}
	r.marks[user] = m
	return true
}

// count takes the counts that stand for the cursors, or nil if there are none any more.
func (r *room) count(counts *pb.ReceiptCounts) {
	r.forgetMarks()
	if r.named = counts == nil; r.named {
		return
	}
	r.counts = counts
	r.listed = true
	for _, m := range counts.GetHighest() {
		r.marks[m.GetUser()] = Marks{
			Delivered: max(m.GetDeliveredSeqId(), m.GetReadSeqId()), Read: m.GetReadSeqId(), From: m.GetFromSeqId(),
		}
	}
}

// doubtMarks has the cursors listed again, and lets them overrule the receipts so far.
func (r *room) doubtMarks() {
	clear(r.readAt)
	r.listed, r.named, r.nextPage = false, false, ""
}

func (r *room) forgetMarks() {
	clear(r.marks)
	r.counts, r.oldCounts = nil, false
	r.doubtMarks()
}

// takeSignal reports whether a signal has changed who types, or for how long.
func (r *room) takeSignal(s *pb.SignalRequest, now time.Time) bool {
	if s.GetType() == typingSignal && s.GetSender() != "" {
		r.typing[tidemark.UserOf(s.GetSender())] = now.Add(typingLife)
		return true
	}
	return s.GetType() == typingEndSignal && r.endTyping(s.GetSender())
}

func (r *room) endTyping(sender string) (typed bool) {
	_, typed = r.typing[tidemark.UserOf(sender)]
	delete(r.typing, tidemark.UserOf(sender))
	return typed
}

// typists returns those who type in byte order, and when the first of them ends.
func (r *room) typists(now time.Time) (users []string, next time.Time) {
	maps.DeleteFunc(r.typing, func(_ string, end time.Time) bool { return !end.After(now) })
	if len(r.typing) > 0 {
		next = slices.MinFunc(slices.Collect(maps.Values(r.typing)), time.Time.Compare)
	}
	return slices.Sorted(maps.Keys(r.typing)), next
}

// keystrokes has the time at which the user's own typing was last signalled, by timeline.
type keystrokes map[string]time.Time

// signal returns the type of the signal that is due, if any.
func (k keystrokes) signal(timeline string, typing bool, now time.Time) string {
	maps.DeleteFunc(k, func(_ string, at time.Time) bool { return now.Sub(at) >= typingLife })
	switch at, shown := k[timeline]; {
	case typing && (!shown || now.Sub(at) >= typingInterval):
		k[timeline] = now
		return typingSignal
	case !typing && shown:
		delete(k, timeline)
		return typingEndSignal
	}
	return ""
}
