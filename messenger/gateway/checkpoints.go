package gateway

import (
	"net/http"
	"strings"
	"time"

	"tidemark"
	"tidemark/messenger/gateway/internal/credit"
	pb "tidemark/rpc/tidemarkv1"
)

// A device asks for credit before its hello. It offers creditProtocol beside its subprotocols, or has
// creditParameter in the address of its frame stream.
const creditProtocol, creditParameter = "tidemark.credit", "credit"

const (
	// Credit counts bytes of protobuf. Messages in JSON are nearly three times as large.
	firstCredit, firstTextCredit = 32 << 10, 12 << 10
	// screenCredits is how many times the first credit an open conversation may send without any.
	screenCredits = 2
	// pullBytes is the least room for each timeline of a pull. Otherwise the request outweighs its answer.
	pullBytes = 96
)

var errCheckpoint = tidemark.Invalid("checkpoint", "must be one that the gateway has sent, in a frame without an id")

func offersCredit(r *http.Request) bool {
	for offer := range strings.SplitSeq(strings.Join(r.Header.Values("Sec-WebSocket-Protocol"), ","), ",") {
		if strings.TrimSpace(offer) == creditProtocol {
			return true
		}
	}
	return false
}

// useCredit has the backlogs of a session that has not begun flow by credit, if it speaks version 2.
func (s *session) useCredit() {
	switch {
	case s.protocol == version1:
	case s.speaksProtobuf():
		s.out.credit = credit.New(firstCredit)
	default:
		s.out.credit = credit.New(firstTextCredit)
	}
}

// pieceFor returns how many bytes a backlog may queue now, or 0.
func (q *sendQueue) pieceFor(sub *subscription, now time.Time) int {
	if q.credit == nil {
		return anySize
	}
	switch free := screenCredits*q.credit.Least() - sub.lead; {
	case q.backlog >= maxBacklogBytes:
		return 0
	case sub.urgency() == ofScreen && free > 0:
		return max(free, q.credit.Piece())
	case q.credit.Room(now) > 0:
		return q.credit.Piece()
	}
	return 0
}

// addOnCredit queues a frame of a backlog, between the checkpoints that it needs.
func (q *sendQueue) addOnCredit(f *frame) {
	if q.credit == nil {
		q.frames = append(q.frames, f)
		return
	}
	size, now := f.size-frameOverhead, time.Now()
	q.addCheckpoint(q.credit.Begin(size, now))
	q.frames = append(q.frames, f)
	q.addCheckpoint(q.credit.Spend(size, now))
}

func (q *sendQueue) addCheckpoint(number uint64) {
	if number != 0 {
		q.add(newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Checkpoint{Checkpoint: number}}))
		q.due = true
	}
}

// boundPull has the answer to a pull fit the credit. It is a backlog too, and no frame can pass it. It gets half
// as much again, because the link is idle between two pulls. pull may be nil.
func (q *sendQueue) boundPull(pull *pb.SyncRequest) {
	if q.credit == nil || len(pull.GetHave()) == 0 || len(pull.GetAcks()) > 0 {
		return
	}
	room := q.credit.Piece() + max(q.credit.Room(time.Now())*3/2, pullBytes*len(pull.GetHave()))
	if pull.MaxBytes == 0 || int64(pull.MaxBytes) > int64(room) {
		pull.MaxBytes = uint32(room)
	}
}

// confirmCheckpoint takes the device's word that it has read up to a checkpoint, and reports whether there was one.
func (s *session) confirmCheckpoint(number uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.out.credit == nil || !s.out.credit.HasSent(number) {
		return false
	}
	s.out.addCheckpoint(s.out.credit.Confirm(number, time.Now()))
	s.startWriter()
	return true
}
