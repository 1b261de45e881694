package switchboard

import (
	"slices"
	"strings"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Ack is how a cursor was moved.
type Ack struct {
	LogIndex uint64
	// OfUser says that it concerns the other devices of the reader's user, and ByReader that the user has moved it.
	OfUser, ByReader bool
}

// receipt is for the watchers of its timeline, and with ofUser for the devices of its user. All lines share it.
type receipt struct {
	*pb.Receipt
	ofUser bool
	// shown is what other users get: the same, another one, or nil.
	shown *pb.Receipt
}

// numberBytes is about what a receipt takes beside its names.
const numberBytes = 24

// Acked passes a cursor to the gateways that watch its timeline, and to those of its user if it concerns them.
func (b *Board) Acked(c *tidemark.Cursor, how Ack) {
	r := receiptOf(c, how)
	b.pass(receipt{Receipt: r, shown: r, ofUser: how.OfUser})
}

// AckedInPrivate is Acked for a cursor that only its user may see as it is. Others get shown, unless that is nil.
func (b *Board) AckedInPrivate(own, shown *tidemark.Cursor, how Ack) {
	r := receipt{Receipt: receiptOf(own, how), ofUser: how.OfUser}
	if shown != nil {
		r.shown = receiptOf(shown, how)
	}
	b.pass(r)
}

// receiptOf copies the names, which would keep their whole log entry in memory.
func receiptOf(c *tidemark.Cursor, how Ack) *pb.Receipt {
	return &pb.Receipt{
		Timeline: strings.Clone(string(c.Timeline)), Reader: strings.Clone(string(c.Reader)),
		DeliveredSeqId: uint64(c.Delivered), ReadSeqId: uint64(c.Read), FloorSeqId: uint64(c.Floor),
		FromSeqId: uint64(c.From), LogIndex: how.LogIndex, ByReader: how.ByReader,
	}
}

func (b *Board) pass(r receipt) {
	size := len(r.GetTimeline()) + len(r.GetReader()) + numberBytes
	if r.shown != r.Receipt {
		size *= 2
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	k := b.receipts.add(r, size, b.clock())
	own := b.users[tidemark.UserOf(r.GetReader())]
	for l := range b.lines {
		if _, watched := l.watches[r.GetTimeline()]; watched || r.ofUser && slices.ContainsFunc(own, l.holds) {
			l.addReceipt(k)
		}
	}
}

func (l *line) holds(s session) bool { return s.line == l }

func (l *line) addReceipt(k *kept[receipt]) {
	r := k.item
	switch _, watched := l.watches[r.GetTimeline()]; {
	case !k.goesTo(l):
	case r.shown != r.Receipt && l.keepsPrivacy:
		l.next.PrivateReceipts = append(l.next.PrivateReceipts, &pb.PrivateReceipt{Own: r.Receipt, Shown: r.shown})
	case !watched: // only the user's own devices get it
		l.next.Receipts = append(l.next.Receipts, r.Receipt)
	case r.shown != nil:
		l.next.Receipts = append(l.next.Receipts, r.shown)
	}
}
