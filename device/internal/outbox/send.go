package outbox

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// A gateway takes 32 requests and 1 MiB of them. One operation may be larger than maxSendingBytes.
const maxSending, maxSendingBytes = 8, 128 << 10

// Send sends the first operation that waits in each timeline, unless one of that timeline is under way.
func (o *Outbox) Send() {
	if until := o.link.OutboxPausedUntil; o.ledger.Now.Before(until) {
		o.ledger.WakeAt(until)
		return
	}
	sending, size, blocked := 0, 0, map[string]bool{}
	for _, op := range o.ops {
		if op.State == record.Sending {
			sending, size, blocked[op.Timeline] = sending+1, size+len(op.Payload), true
		}
	}
	for _, op := range o.ops {
		t := o.ledger.Timelines[op.Timeline]
		if !waits(op) || blocked[t.ID] || t.Doubt != record.NoDoubt && !t.Refused && !t.Left {
			continue
		}
		if op.Kind == record.Leave && !o.link.Modern { // an older gateway would end each connection in JSON
			o.end(op, Unsupported)
			continue
		}
		if !o.link.KnowsTags && record.OperationTags(op).IsReaction() { // an older cluster would never count it
			o.end(op, Unsupported)
			continue
		}
		if awaitsAudience(op) {
			if t.Left || t.Refused || !o.link.Modern { // nobody would list the participants
				o.end(op, ParticipantsChanged)
			} else {
				blocked[t.ID] = true
			}
			continue
		}
		if sending >= maxSending || sending > 0 && size+len(op.Payload) > maxSendingBytes {
			return
		}
		sending, size, blocked[t.ID] = sending+1, size+len(op.Payload), true
		op.Attempts++
		o.setState(op, record.Sending)
		o.send(t, op)
	}
}

func (o *Outbox) send(t *ledger.Timeline, op *record.Operation) {
	if record.Writes(op) {
		o.writing[t]++
	}
	o.link.Ask("", o.requestOf(op), func(f *pb.GatewayFrame) {
		if record.Writes(op) && o.ledger.Timelines[t.ID] == t { // unless it was forgotten
			o.writing[t]--
			o.ledger.Pending[t.ID] = t
			if f.GetProblem() == nil {
				o.wrote(t, f.GetAppend())
			}
		}
		o.answered(op, f)
	})
}

func (o *Outbox) requestOf(op *record.Operation) *pb.DeviceFrame {
	if op.Kind == record.Leave {
		request := &pb.SetParticipantsRequest{Timeline: op.Timeline, Remove: []string{o.ledger.Config.User}}
		return &pb.DeviceFrame{Request: &pb.DeviceFrame_SetParticipants{SetParticipants: request}}
	}
	if op.Kind == record.Append {
		request := &pb.AppendRequest{
			Timeline: op.Timeline, MessageId: op.ID, Sender: o.ledger.Reader(), Type: op.Type, Payload: op.Payload,
			Attributes: op.Attributes, ClientTime: clientTime(op), FanOut: &pb.FanOut{Recipients: true},
		}
		return &pb.DeviceFrame{Request: &pb.DeviceFrame_Append{Append: request}}
	}
	request := &pb.ReviseRequest{
		Timeline: op.Timeline, SeqId: op.Target, MessageId: op.ID, Sender: o.ledger.Reader(),
		Change: &pb.ReviseRequest_Redact{Redact: true}, ExpectedRevision: op.ExpectedRevision,
	}
	if op.Kind == record.Edit {
		content := &pb.RevisedContent{Type: op.Type, Payload: op.Payload, Attributes: op.Attributes}
		request.Change = &pb.ReviseRequest_Content{Content: content}
	}
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_Revise{Revise: request}}
}

func (o *Outbox) answered(op *record.Operation, f *pb.GatewayFrame) {
	if op.State != record.Sending { // its echo came first
		return
	}
	seq, p := max(f.GetAppend().GetSeqId(), f.GetRevise().GetSeqId()), f.GetProblem()
	switch {
	case f.GetSetParticipants() != nil:
		o.ledger.SetQuit(op.Timeline, true)
		o.setState(op, record.Sent)
		o.Remove(op)
	case isDone(op, p):
		o.Remove(op)
	case seq > 0:
		t := o.ledger.Change(op.Timeline)
		op.SeqID, t.Announced = seq, max(t.Announced, seq)
		o.setState(op, record.Sent)
		o.ForgetSent(t)
		// An upgrade would hold up the outbox for too long.
	case link.MayPass(p) && (!link.LacksDialogs(p) || record.OperationTags(op).None()):
		// Of the failures that name a time, only this one may have changed something.
		op.Maybe = op.Maybe || p == nil || p.RetryAfterMillis == nil || p.GetTitle() == "OUTCOME_UNKNOWN"
		o.link.PauseOutbox(p)
		o.requeue(op)
	default:
		// The cluster looks an id up before it finds either, so no earlier attempt was applied.
		op.Maybe = op.Maybe && p.GetTitle() != "MESSAGE_ID_CONFLICT" && p.GetTitle() != Conflict
		op.Detail = p.GetDetail()
		o.end(op, p.GetTitle())
	}
}

// Interrupt follows the end of a connection. The outcome of what was in flight is unknown.
func (o *Outbox) Interrupt() {
	clear(o.writing)
	for _, op := range o.ops {
		if op.State == record.Sending {
			op.Maybe = true
			o.requeue(op)
		}
	}
}
