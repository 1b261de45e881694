package gateway

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxMarkTurns bounds the acknowledgements and reports of a session that are in flight.
	maxMarkTurns = 8
	// maxReportMarks bounds one report, and the receipts that a session expects.
	maxReportMarks = 256
	// rideTime is how long a frame that nobody waits for may wait for another one to leave with. After ten
	// seconds a device would ask for its confirmation.
	rideTime = 8 * time.Second
)

// marks are the acknowledgements and reports of a session that have begun. The worker goes on meanwhile, and this keeps
// the answers in the order of the requests. session.mu guards it.
type marks struct {
	turns []*markTurn
	// expected are the read marks that the device has reported, until their receipts have come.
	expected []*pb.AckItem
}

// markTurn has the answer to a request, or else the outcome of a report, once no call is in flight.
type markTurn struct {
	inFlight int
	answer   *frame
	outcome  *pb.ReportFailed
}

func (m *marks) empty() bool { return len(m.turns) == 0 }
func (m *marks) full() bool  { return len(m.turns) >= maxMarkTurns }

// takeEnded returns the first turn if it has ended, or else nil.
func (m *marks) takeEnded() *markTurn {
	if m.empty() || m.turns[0].inFlight > 0 {
		return nil
	}
	first := m.turns[0]
	m.turns = slices.Delete(m.turns, 0, 1)
	return first
}

func (m *marks) expect(read []*pb.AckItem) {
	m.expected = append(m.expected[max(0, len(m.expected)+len(read)-maxReportMarks):], read...)
}

// explains reports whether a receipt of the user's cursor only repeats what the device has reported.
func (m *marks) explains(receipt *pb.Receipt) (repeats bool) {
	m.expected = slices.DeleteFunc(m.expected, func(item *pb.AckItem) bool {
		reached := item.GetTimeline() == receipt.GetTimeline() && readMarkOf(item) <= receipt.GetReadSeqId()
		repeats = repeats || reached && readMarkOf(item) == receipt.GetReadSeqId()
		return reached
	})
	return repeats
}

// ack begins an acknowledgement that only raises marks.
func (s *session) ack(r request) {
	turn := &markTurn{inFlight: 1}
	s.mu.Lock()
	s.marks.turns = append(s.marks.turns, turn)
	s.mu.Unlock()
	s.raise(r, r.GetAck(), turn, func(answer *pb.GatewayFrame) { turn.answer = newFrame(answer) })
}

// report begins the two acknowledgements that a report stands for, so readers of any version see the same cursors.
func (s *session) report(r request) {
	outcome := &pb.ReportFailed{Number: r.GetReport().GetNumber()}
	stored, read, err := itemsOf(r.GetReport(), outcome)
	if err != nil {
		outcome.Problem = s.gateway.door.Problem(err)
	}
	turn := &markTurn{inFlight: min(len(stored), 1) + min(len(read), 1), outcome: outcome}
	s.mu.Lock()
	s.marks.turns = append(s.marks.turns, turn)
	s.marks.expect(read)
	s.answerMarks()
	s.mu.Unlock()
	raise := func(reader string, items []*pb.AckItem, failed *[]*pb.TimelineError) {
		if len(items) == 0 {
			return
		}
		s.raise(r, &pb.AckRequest{Reader: reader, Items: items, PartialSuccess: true}, turn, func(f *pb.GatewayFrame) {
			*failed = append(*failed, f.GetAck().GetFailed()...)
			if f.GetProblem() != nil {
				outcome.Problem = f.GetProblem()
			}
		})
	}
	raise(s.user, read, &outcome.Read)
	raise(s.user+"#"+s.device, stored, &outcome.Stored)
}

// itemsOf returns the valid marks of a report, and adds the others to its outcome. A node would refuse all for one.
func itemsOf(report *pb.Report, outcome *pb.ReportFailed) (stored, read []*pb.AckItem, _ error) {
	all := report.GetMarks()
	if len(all) == 0 || len(all) > maxReportMarks {
		return nil, nil, tidemark.Invalid("report.marks", "has %d marks; limit is 1 to %d", len(all), maxReportMarks)
	}
	for i, mark := range all {
		if err := checkMark(mark, all[:i]); err != nil {
			failed := &pb.TimelineError{Timeline: mark.GetTimeline(), Error: itemError(err)}
			if readMarkOf(mark) > 0 {
				outcome.Read = append(outcome.Read, failed)
			}
			if mark.GetStoredSeqId() > 0 || readMarkOf(mark) == 0 {
				outcome.Stored = append(outcome.Stored, failed)
			}
			continue
		}
		if mark.GetStoredSeqId() > 0 {
			stored = append(stored, &pb.AckItem{Timeline: mark.GetTimeline(), DeliveredSeqId: &mark.StoredSeqId})
		}
		if readMarkOf(mark) > 0 {
			read = append(read, readItemOf(mark))
		}
	}
	return stored, read, nil
}

// readItemOf copies the numbers: marks.expected keeps the item, which must not keep the mark's unknown fields.
func readItemOf(mark *pb.Mark) *pb.AckItem {
	item := &pb.AckItem{Timeline: mark.GetTimeline()}
	if mark.GetReadSeqId() > 0 {
		item.ReadSeqId = new(mark.GetReadSeqId())
	}
	if mark.GetMainReadSeqId() > mark.GetReadSeqId() {
		item.MainReadSeqId = mark.GetMainReadSeqId()
	}
	return item
}

func checkMark(mark *pb.Mark, earlier []*pb.Mark) error {
	switch {
	case mark.GetStoredSeqId() == 0 && readMarkOf(mark) == 0:
		return tidemark.Invalid("mark", "must have a stored_seq_id, a read_seq_id or a main_read_seq_id")
	case slices.ContainsFunc(earlier, func(other *pb.Mark) bool { return other.GetTimeline() == mark.GetTimeline() }):
		return tidemark.Invalid("timeline", "is that of an earlier mark of the report")
	}
	return tidemark.TimelineID(mark.GetTimeline()).Validate("timeline")
}

// raise begins one call of a turn. take gets its answer with mu held.
func (s *session) raise(r request, ack *pb.AckRequest, turn *markTurn, take func(*pb.GatewayFrame)) {
	writes := s.beginCall(&pb.DeviceFrame{Request: &pb.DeviceFrame_Ack{Ack: ack}})
	s.gateway.cluster.start(&batchedWrite{
		session: s, token: s.credentials.currentToken(), history: r.history, ack: ack, lean: turn.outcome != nil,
		done: func(reply proto.Message, err error) {
			answer := &pb.GatewayFrame{Id: r.GetId()}
			if err != nil {
				answer.Content = &pb.GatewayFrame_Problem{Problem: s.gateway.door.Problem(err)}
			} else {
				answer.Content = &pb.GatewayFrame_Ack{Ack: reply.(*pb.AckResponse)}
			}
			if writes {
				s.endWrite(answer)
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			take(answer)
			turn.inFlight--
			s.answerMarks()
			s.startWorker()
		},
	})
}

// answerMarks queues the frames of the turns that have ended. The caller holds mu.
func (s *session) answerMarks() {
	for turn := s.marks.takeEnded(); turn != nil; turn = s.marks.takeEnded() {
		outcome := turn.outcome
		if outcome == nil {
			s.enqueue(turn.answer)
			continue
		}
		if outcome.GetProblem() != nil || len(outcome.GetStored())+len(outcome.GetRead()) > 0 {
			s.enqueue(newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_ReportFailed{ReportFailed: outcome}}))
		}
		confirmed := &pb.GatewayFrame_Confirmed{Confirmed: outcome.GetNumber()}
		s.enqueueWithin(rideTime, newFrame(&pb.GatewayFrame{Content: confirmed}))
	}
}

// answerAfterMarks queues an answer behind those of earlier acknowledgements. Reports have none, so it passes them.
// The caller holds mu.
func (s *session) answerAfterMarks(answer *frame) {
	if !slices.ContainsFunc(s.marks.turns, func(turn *markTurn) bool { return turn.outcome == nil }) {
		s.enqueue(answer)
		return
	}
	s.marks.turns = append(s.marks.turns, &markTurn{answer: answer})
	s.gateway.cluster.crowd.marks.MoveUp(&s.inCrowd.marks)
	s.gateway.cluster.hurry()
}
