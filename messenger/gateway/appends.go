package gateway

import (
	"net/http"
	"slices"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// settled has the ids of a session's last appends that were applied or refused for good. Any other one may come again,
// so no append that names it may pass it. It belongs to the worker.
type settled []uint64

func (ids *settled) note(id uint64, final bool) {
	*ids = slices.DeleteFunc(*ids, func(other uint64) bool { return other == id })
	if len(*ids) == maxRequestsV2 {
		*ids = slices.Delete(*ids, 0, 1)
	}
	if final {
		*ids = append(*ids, id)
	}
}

// isFinal reports whether a device does not repeat a request after a problem, which is nil for a success.
func isFinal(p *pb.Problem) bool {
	return p == nil || p.RetryAfterMillis == nil && p.GetStatus() < http.StatusInternalServerError &&
		p.GetStatus() != http.StatusUnauthorized && p.GetTitle() != "HISTORY_CHANGED"
}

// append begins an append. If it reports true, the end of that append continues the worker's work. One at a time goes
// to the cluster, so the outcome of each is known before the next can apply.
func (s *session) append(r request) (inFlight bool) {
	g, answer := s.gateway, &pb.GatewayFrame{Id: r.GetId()}
	if s.holdsBack(r) {
		return false
	}
	var own *echo
	// An echo stands for the request's content, to which the cluster may add a salt.
	salt, salted := r.GetAppend().GetAttributes()[tidemark.SaltAttribute]
	if salted && !tidemark.IsClusterSalt(salt) && r.GetAcceptEcho() {
		s.mu.Lock()
		own = s.echoes.expect(r.GetAppend())
		s.mu.Unlock()
	}
	g.cluster.start(&batchedWrite{
		session: s, token: s.credentials.currentToken(), history: r.history, append: r.GetAppend(),
		done: func(reply proto.Message, err error) {
			if err == nil {
				answer.Content = &pb.GatewayFrame_Append{Append: reply.(*pb.AppendResponse)}
			}
			s.answerAppend(own, g.answerFrame(answer, err))
			if s.protocol == version2 {
				s.settled.note(r.GetId(), isFinal(answer.GetProblem()))
			}
			s.work(false)
		},
	})
	return true
}

// holdsBack refuses an append that would pass the one before it, and reports whether it has.
func (s *session) holdsBack(r request) bool {
	if after := r.GetAfter(); after == 0 || slices.Contains(s.settled, after) {
		return false
	}
	s.settled.note(r.GetId(), false)
	why := notAttempted("the append before it must be sent again first")
	s.answerAppend(nil, s.gateway.answerFrame(&pb.GatewayFrame{Id: r.GetId()}, why))
	return true
}

// refuse answers a request that could not be decoded. It may have been an append, which later ones name.
func (s *session) refuse(r request) {
	if !s.holdsBack(r) {
		s.settled.note(r.GetId(), true)
		s.answerAppend(nil, s.gateway.answerFrame(&pb.GatewayFrame{Id: r.GetId()}, r.fault()))
	}
}

// answerAppend sends an answer as the echo of its message, has it wait for that message, or sends it as it is. own is
// nil if the append gets no echo.
func (s *session) answerAppend(own *echo, answer *frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	appended := answer.content.GetAppend()
	switch {
	case own == nil || appended == nil || appended.GetDuplicate():
	case own.entry == nil && s.subscriptions.bring(own.timeline, appended):
		own.hold(answer)
		s.alarm.set(echoTime, s.ring)
		return
	case own.entry != nil && own.fits(appended) && s.out.replace(own.entry, own.merged(answer)):
		s.echoes.remove(own)
		s.flush()
		return
	}
	s.echoes.remove(own)
	s.answerAfterMarks(answer)
}
