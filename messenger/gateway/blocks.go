package gateway

import (
	"slices"
	"time"

	"tidemark/internal/api/blockset"
	pb "tidemark/rpc/tidemarkv1"
)

// A session holds up to maxHeldSignals until it knows its user's blocks. That is enough for the set-up of a call. After
// heldSignalLife they are stale.
const maxHeldSignals, heldSignalLife = 64, 2 * time.Second

// signalFilter keeps the signals of blocked users from a session. It belongs to the goroutine that hears the leader.
type signalFilter struct {
	blocked blockset.Set
	// stream is the one that has told the blocks. They may have changed before the next one.
	stream uint64
	held   []heldSignal
}

type heldSignal struct {
	sub   *subscription
	frame *frame
	since time.Time
}

// stream numbers the streams to leaders from 1.
func (a *attachment) stream() uint64 { return a.breaks.Load() + 1 }

// filterSignal offers a signal unless its sender is blocked, or holds it until that is known.
func (a *attachment) filterSignal(sub *subscription, f *frame) {
	filter := &sub.session.signals
	switch known := filter.stream == a.stream(); {
	case known && !filter.blocked.Has(f.content.GetSignal().GetSender()):
		sub.offerSignal(f)
	case !known && len(filter.held) < maxHeldSignals:
		filter.held = append(filter.held, heldSignal{sub, f, time.Now()})
	}
}

// takeBlocks gives sessions the blocks of their user, and judges the signals that they have held.
func (a *attachment) takeBlocks(told *pb.UserBlocks) {
	for _, s := range a.sessionsOf(told.GetUser()) {
		if !slices.Contains(told.GetSessions(), s.id) {
			continue
		}
		held := s.signals.held
		s.signals = signalFilter{blocked: told.GetHashes(), stream: a.stream()}
		s.mu.Lock()
		s.out.remove(func(f *frame) bool {
			return f.content.GetSignal() != nil && s.signals.blocked.Has(f.content.GetSignal().GetSender())
		})
		s.mu.Unlock()
		for _, h := range held {
			if time.Since(h.since) < heldSignalLife {
				a.filterSignal(h.sub, h.frame)
			}
		}
	}
}

// presence is what the leader has last said of a user. It never changes.
type presence struct {
	frame   *frame
	blocked blockset.Set
}

// presenceOf takes the blocks that came in the same response.
func presenceOf(told *pb.Presence, blocks []*pb.UserBlocks) *presence {
	p := &presence{frame: presenceFrame(told)}
	for _, b := range blocks {
		if b.GetUser() == told.GetUser() {
			p.blocked = b.GetHashes()
		}
	}
	return p
}

func presenceFrame(p *pb.Presence) *frame {
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Presence{Presence: p}})
}

func (p *presence) devicesFor(s *session) uint32 {
	if p.blocked.Has(s.user) {
		return 0
	}
	return p.frame.content.GetPresence().GetDevices()
}

// show offers a session what it may see, unless it has seen the same before, which may be nil. A frame that repeats
// "offline" would give a block away.
func (p *presence) show(s *session, before *presence) {
	switch told, devices := p.frame.content.GetPresence(), p.devicesFor(s); {
	case before != nil && before.devicesFor(s) == devices:
	case devices == told.GetDevices():
		s.offerPresence(p.frame)
	default:
		s.offerPresence(presenceFrame(&pb.Presence{User: told.GetUser()}))
	}
}
