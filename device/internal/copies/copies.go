// Package copies finds out whether a store is a copy, as from a phone's backup. The original may have sent or undone
// what such a store has yet to send.
package copies

import (
	"maps"
	"slices"
	"strings"

	"tidemark/device/internal/blocks"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Copies knows how far the store had come when it was opened.
type Copies struct {
	ledger *ledger.Ledger
	link   *link.Link
	blocks *blocks.Blocks
	outbox *outbox.Outbox

	// unsure says that the cluster has yet to be asked. reached is the last SeqId of the inbox that this store can have
	// acknowledged in its history.
	unsure  bool
	history string
	reached uint64
}

// New returns the part on top of those that it calls. They must have read the store.
func New(l *ledger.Ledger, c *link.Link, b *blocks.Blocks, o *outbox.Outbox) *Copies {
	cs := &Copies{ledger: l, link: c, blocks: b, outbox: o, history: l.Account.History}
	found := b.HasFound() || o.HasFound()
	for _, t := range l.Timelines {
		t.Found = t.UnsentChanges()
		found = found || !t.Found.IsZero()
	}
	// A new or wiped store has no place in the inbox yet, and after a restore its place is in another history.
	if inbox := l.Timelines[l.Inbox()]; inbox != nil && !inbox.FromNow && inbox.Doubt != record.Restored {
		cs.unsure = found
		cs.reached = max(inbox.Complete, l.Account.InboxReached)
	}
	return cs
}

// Adopt gives a store of another device to this one. It returns the timeline of that device's pushes, or "".
func (cs *Copies) Adopt() (pushes string) {
	former := cs.ledger.Account.Reader
	if former == cs.ledger.Reader() {
		return ""
	}
	cs.inherit()
	cs.unsure = false
	cs.ledger.Account.Reader = cs.ledger.Reader()
	cs.ledger.Account.Former = record.Remember(cs.ledger.Account.Former, former)
	cs.ledger.StoreAccount()
	return "inbox/" + strings.Replace(former, "#", "/", 1)
}

// Unsure reports whether the store may be an old copy. The device must neither send nor acknowledge anything then.
func (cs *Copies) Unsure() bool { return cs.unsure }

// Ask asks for the device's cursor in the inbox, if that is due. A device acknowledges only what it has stored, so a
// cursor beyond this store is the work of a later one.
func (cs *Copies) Ask() {
	if !cs.unsure || cs.link.Busy[link.Identifying] {
		return
	}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_ListCursors{ListCursors: &pb.ListCursorsRequest{
		By: &pb.ListCursorsRequest_Reader{Reader: cs.ledger.Reader()}, Timelines: []string{cs.ledger.Inbox()},
	}}}
	cs.link.Ask(link.Identifying, frame, func(f *pb.GatewayFrame) {
		page := f.GetListCursors()
		if page == nil && link.MayPass(f.GetProblem()) {
			cs.link.Pause(f.GetProblem())
			return
		}
		cs.unsure = false
		for _, c := range page.GetCursors() {
			if c.GetDeliveredSeqId() > cs.reached && record.FormatHistory(page.GetHistory()) == cs.history {
				cs.inherit()
				cs.ledger.ReachInbox(c.GetDeliveredSeqId())
			}
		}
	})
}

func (cs *Copies) inherit() {
	cs.outbox.Inherit(cs.ledger.Account.Reader)
	cs.blocks.DropFound(outbox.Inherited)
	for _, id := range slices.Sorted(maps.Keys(cs.ledger.Timelines)) {
		if t := cs.ledger.Timelines[id]; !t.Found.IsZero() {
			cs.ledger.Abandon(t, t.Found, outbox.Inherited)
		}
	}
}
