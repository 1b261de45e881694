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
	// fewReceipts are worth a frame of its own for a session that knows some of them.
	fewReceipts = 8
)

// passReceipt is called with mu held.
func (g *Gateway) passReceipt(receipt *pb.Receipt) {
	var single *frame
	send := func(s *session) {
		if single == nil {
			single = receiptFrame(receipt)
		}
		s.sendIfRoom(single)
	}
	w := g.watched[receipt.GetTimeline()]
	if w != nil {
		for s := range w.sessions {
			send(s)
		}
	}
	if g.attachment.watches.count(receipt.GetTimeline()) > 0 {
		g.gather(receipt)
	}
	for _, s := range g.users[tidemark.UserOf(receipt.GetReader())] {
		if s.wantsOwn(receipt) && !w.has(s) {
			send(s)
		}
	}
}

// passPrivate is passReceipt for one that shows a deletion only to its user. The caller holds mu.
func (g *Gateway) passPrivate(private *pb.PrivateReceipt) {
	own, shown := private.GetOwn(), private.GetShown()
	user, w := tidemark.UserOf(own.GetReader()), g.watched[own.GetTimeline()]
	for _, s := range g.users[user] {
		if s.wantsOwn(own) || w.has(s) {
			s.sendIfRoom(receiptFrame(own))
		}
	}
	if shown == nil {
		return
	}
	if g.gather(shown); w == nil {
		return
	}
	f := receiptFrame(shown)
	for s := range w.sessions {
		if s.user != user {
			s.sendIfRoom(f)
		}
	}
}

func receiptFrame(receipt *pb.Receipt) *frame {
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Receipt{Receipt: receipt}})
}

// wantsOwn reports whether a session gets a receipt of its user in a timeline that it does not watch. What others
// acknowledge for a user may be in a timeline that the user must not know of.
func (s *session) wantsOwn(receipt *pb.Receipt) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isReader(receipt.GetReader()) || receipt.GetReader() == s.user && s.marks.explains(receipt) {
		return false
	}
	return receipt.GetByReader() || s.subscriptions.find(tidemark.TimelineID(receipt.GetTimeline())) != nil
}

// gather keeps a receipt until the next tick, unless its reader has a newer one. The caller holds mu.
func (g *Gateway) gather(receipt *pb.Receipt) {
	if g.gathered == nil {
		g.gathered = map[string]map[string]*pb.Receipt{}
		time.AfterFunc(receiptTick, g.sendGathered)
	}
	byReader := g.gathered[receipt.GetTimeline()]
	if byReader == nil {
		byReader = map[string]*pb.Receipt{}
		g.gathered[receipt.GetTimeline()] = byReader
	}
	keepNewer(byReader, receipt)
}

// sendGathered ends a tick. The watchers of a timeline and the sessions that have it open share its frames.
func (g *Gateway) sendGathered() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for timeline, byReader := range g.gathered {
		for _, o := range g.openings[timeline] {
			for _, receipt := range byReader {
				keepNewer(o.byReader, receipt)
			}
		}
		g.audiences.hear(timeline, byReader)
		w, open := g.watched[timeline], g.screens.of(timeline)
		for receipts := range slices.Chunk(slices.Collect(maps.Values(byReader)), frameReceipts) {
			f := receiptsFrame(receipts)
			if w != nil {
				for s := range w.merging {
					s.sendIfRoom(f)
				}
			}
			for _, sub := range open {
				if !w.has(sub.session) {
					sub.offerReceipts(f)
				}
			}
		}
	}
	g.gathered = nil
}

func receiptsFrame(receipts []*pb.Receipt) *frame {
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Receipts{Receipts: &pb.Receipts{Receipts: receipts}}})
}

// offerReceipts is for an open conversation. Its session has had the receipts of its own user already.
func (sub *subscription) offerReceipts(f *frame) {
	s, receipts := sub.session, f.content.GetReceipts().GetReceipts()
	isKnown := func(receipt *pb.Receipt) bool {
		return tidemark.UserOf(receipt.GetReader()) == s.user || receipt.GetLogIndex() <= sub.screen.shown
	}
	if len(receipts) <= fewReceipts && slices.ContainsFunc(receipts, isKnown) {
		if receipts = slices.DeleteFunc(slices.Clone(receipts), isKnown); len(receipts) == 0 {
			return
		}
		f = receiptsFrame(receipts)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	wanted := sub.screen.receipts && sub.screen.counts == nil
	if wanted && s.subscriptions.find(sub.timeline) == sub && s.out.hasSpareRoom() {
		s.enqueue(f)
	}
}

// sendOwnGathered is for a session that leaves before the tick. It must not miss the marks of its user's other devices.
func (g *Gateway) sendOwnGathered(s *session, timeline string) {
	for reader, receipt := range g.gathered[timeline] {
		if tidemark.UserOf(reader) == s.user && receipt.GetByReader() && !s.isReader(reader) {
			s.sendIfRoom(receiptFrame(receipt))
		}
	}
}
