package gateway

import (
	"context"
	"strings"
	"time"

	"tidemark/internal/api/relay"
	"tidemark/messenger/gateway/internal/turns"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// The marks and the syncs at the cluster are these parts of the limit on calls in flight: at most 512 and 256. A
	// message therefore has little before it at the node, and less when the cluster cannot keep up.
	markShare, syncShare = 6, 12
	// leastWindow still fills an entry of the log with more marks than the entry itself costs.
	leastWindow = 32
	// slowSync is how long a sync keeps its place. One that waits for a bucket that hangs must not stop all others.
	slowSync = time.Second
)

// crowdQueues have the calls that one post causes on all devices at once: their marks, and their syncs. A refusal would
// cost more than such a call, bring it back, and pause the device's messages. So they are not admitted as other calls
// are. They wait for places of their own, which no message needs.
type crowdQueues struct{ marks, syncs *turns.Queue }

// crowdMember is a session in the queues of the crowd. It waits with up to two calls for each of its maxMarkTurns, and
// with one sync.
type crowdMember struct{ marks, syncs turns.Party }

func newCrowdQueues(c calls) crowdQueues {
	queue := func(share int) *turns.Queue {
		return turns.New(func() int { return max(int(c.underWay.Size())/share, leastWindow) }, callTimeout)
	}
	return crowdQueues{marks: queue(markShare), syncs: queue(syncShare)}
}

// leave follows the end of a session. Its marks still wait for a while: they prevent notifications.
func (c crowdQueues) leave(m *crowdMember) {
	c.marks.EndParty(&m.marks)
	c.syncs.EndParty(&m.syncs)
}

// laneOf returns the first conversation that a call names. The calls about other conversations pass its crowd.
func laneOf[Item interface{ GetTimeline() string }](items []Item) string {
	for _, item := range items {
		if !strings.HasPrefix(item.GetTimeline(), inboxPrefix) {
			return item.GetTimeline()
		}
	}
	return inboxPrefix
}

// isRoutine reports whether a device sends the request by itself. A user may be waiting for any other.
func (r request) isRoutine() bool {
	return r.GetRequest() == nil || r.raisesMarks() || r.GetSyncDialogs() != nil // the first asks for a confirmation
}

// isSync reports whether an act is all that a device asks to learn of a post: the changed dialogs, or a pull. One that
// names a consistency might hold its place while the node waits for a position.
func (a *act) isSync() bool {
	if a.greets || len(a.steps) > 1 {
		return false
	}
	r := a.steps[0].request
	if pull := r.GetSync(); pull != nil {
		return pull.GetConsistency() == nil
	}
	return r.GetSyncDialogs() != nil && r.GetSyncDialogs().GetConsistency() == nil && !r.showsHistory
}

// sync does an act that isSync. If it reports true, the act waits, and its end continues the worker's work.
func (c crowdQueues) sync(a *act) (waits bool) {
	s, r := a.session, a.steps[0].DeviceFrame
	if turn, ok := c.syncs.Try(); ok {
		syncInTurn(s, r, turn)
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	lane := ""
	if pull := r.GetSync(); pull != nil {
		lane = laneOf(pull.GetHave())
	} else if s.notices.told {
		lane = "\x00told" // no timeline has this name
	}
	c.syncs.Wait(&s.inCrowd.syncs, lane, func(turn turns.Turn, err error) { resumeSync(s, r, turn, err) })
	if s.in.isAwaited() {
		c.syncs.MoveUp(&s.inCrowd.syncs)
	}
	return true
}

// resumeSync takes the outcome of a wait. It does not block.
func resumeSync(s *session, r *pb.DeviceFrame, turn turns.Turn, err error) {
	s.mu.Lock()
	closed := s.closed
	s.mu.Unlock()
	switch {
	case err != nil:
		s.send(s.gateway.answerFrame(&pb.GatewayFrame{Id: r.GetId()}, relay.ErrUnreachable))
		s.work(false)
	case closed:
		turn.End(false)
	default:
		go func() {
			syncInTurn(s, r, turn)
			s.work(true)
		}()
	}
}

type turnKey struct{}

// hasTurn reports whether a call has a place of the crowd, and needs no other.
func hasTurn(ctx context.Context) bool { return ctx.Value(turnKey{}) != nil }

func syncInTurn(s *session, r *pb.DeviceFrame, turn turns.Turn) {
	ctx, cancel := context.WithDeadline(context.WithValue(s.callContext(), turnKey{}, true), turn.Deadline)
	defer cancel()
	slow := time.AfterFunc(slowSync, func() { turn.End(false) })
	answer := s.answer(ctx, r)
	if slow.Stop() {
		turn.End(answer.content.GetProblem() == nil)
	}
	s.send(answer)
	s.permits.dropUsed()
}
