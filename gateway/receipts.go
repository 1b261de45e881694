package gateway

import (
	"maps"
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// receiptTick is how long receipts are gathered for the sessions that have asked for that. In a group, each reader
	// would otherwise cost each watcher a frame or two for each message.
	receiptTick = 200 * time.Millisecond
	// frameReceipts keeps a frame well within the room of a session.
	frameReceipts = 256
)

// passReceipt is called with mu held.
func (g *Gateway) passReceipt(receipt *pb.Receipt) {
	single := receiptFrame(receipt)
	w := g.watched[receipt.GetTimeline()]
	if w == nil {
		w = &watched{}
	}
	for s := range w.sessions {
		s.sendIfRoom(single)
	}
	if len(w.merging) > 0 {
		g.gather(w, receipt)
	}
	for _, s := range g.users[tidemark.UserOf(receipt.GetReader())] {
		if !w.has(s) && s.wantsOwn(receipt) {
			s.sendIfRoom(single)
		}
	}
}

func receiptFrame(receipt *pb.Receipt) *frame {
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Receipt{Receipt: receipt}})
}

// wantsOwn reports whether a session gets a receipt of its user in a timeline that it does not watch. What others
// acknowledge for a user may be in a timeline that the user must not know of.
func (s *session) wantsOwn(receipt *pb.Receipt) bool {
	return !s.isReader(receipt.GetReader()) &&
		(receipt.GetByReader() || s.subscriptionTo(tidemark.TimelineID(receipt.GetTimeline())) != nil)
}

// gather keeps a receipt until the next tick, unless its reader has a newer one. The caller holds mu.
func (g *Gateway) gather(w *watched, receipt *pb.Receipt) {
	if w.gathered == nil {
		w.gathered = map[string]*pb.Receipt{}
		if g.gathering = append(g.gathering, w); len(g.gathering) == 1 {
			time.AfterFunc(receiptTick, g.sendGathered)
		}
	}
	if receipt.GetLogIndex() >= w.gathered[receipt.GetReader()].GetLogIndex() {
		w.gathered[receipt.GetReader()] = receipt
	}
}

// sendGathered ends a tick. All watchers of a timeline share its frames.
func (g *Gateway) sendGathered() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, w := range g.gathering {
		for receipts := range slices.Chunk(slices.Collect(maps.Values(w.gathered)), frameReceipts) {
			content := &pb.GatewayFrame_Receipts{Receipts: &pb.Receipts{Receipts: receipts}}
			f := newFrame(&pb.GatewayFrame{Content: content})
			for s := range w.merging {
				s.sendIfRoom(f)
			}
		}
		w.gathered = nil
	}
	g.gathering = nil
}

// sendOwnGathered is for a session that leaves before the tick. It must not miss the marks of its user's other devices.
func (w *watched) sendOwnGathered(s *session) {
	for reader, receipt := range w.gathered {
		if tidemark.UserOf(reader) == s.user && receipt.GetByReader() && !s.isReader(reader) {
			s.sendIfRoom(receiptFrame(receipt))
		}
	}
}
