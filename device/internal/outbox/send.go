package outbox

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// A gateway takes 32 requests, or 64 in version 2, and 1 MiB of them. One operation may be larger than
	// maxSendingBytes.
	maxSending, maxSendingV2, maxSendingBytes = 8, 16, 128 << 10
	// maxHelloBytes bounds the content that goes with a hello, whose frame may have 64 KiB also in JSON.
	maxHelloBytes = 8 << 10
)

// flight is what is Sending. last has the operation with the highest Order in each timeline.
type flight struct {
	count, bytes int
	last         map[string]*record.Operation
}

func (f *flight) add(op *record.Operation) {
	f.count++
	f.bytes += len(op.Payload)
	f.last[op.Timeline] = op
}

func (o *Outbox) hasRoom(f flight, op *record.Operation) bool {
	if f.count > 0 && f.bytes+len(op.Payload) > maxSendingBytes {
		return false
	}
	return f.count < maxSending || o.link.V2 && f.count < maxSendingV2
}

// mayFollow reports whether an operation may be sent while another of its timeline is in flight. last may be nil.
func (o *Outbox) mayFollow(op, last *record.Operation) bool {
	return last == nil || o.link.V2 && op.Kind == record.Append && last.Kind == record.Append && last.Order < op.Order
}

// Send sends the operations whose turn it is.
func (o *Outbox) Send() {
	if !o.ledger.IsDue(o.link.OutboxPausedUntil) {
		return
	}
	o.sendReady(func(t *ledger.Timeline, _ *record.Operation) bool {
		return t.Doubt == record.NoDoubt || t.Refused || t.Left
	})
}

// SendWithHello sends the first small appends before the history is confirmed. The link's fence protects them.
func (o *Outbox) SendWithHello() {
	if record.ParseHistory(o.ledger.Account.History) == nil {
		return
	}
	room := maxHelloBytes
	o.sendReady(func(t *ledger.Timeline, op *record.Operation) bool {
		size := len(op.Payload) + len(op.Type)
		for key, value := range op.Attributes {
			size += len(key) + len(value)
		}
		if op.Kind != record.Append || op.Restored || t.Doubt != record.NoDoubt || size > room {
			return false
		}
		room -= size
		return true
	})
}

// sendReady sends the waiting operations of each timeline in order, up to the first that is not ready.
func (o *Outbox) sendReady(ready func(*ledger.Timeline, *record.Operation) bool) {
	f, blocked := flight{last: map[string]*record.Operation{}}, map[string]bool{}
	for _, op := range o.ops {
		if op.State == record.Sending {
			f.add(op)
		}
	}
	for _, op := range o.ops {
		switch t := o.ledger.Timelines[op.Timeline]; {
		case !waits(op) || blocked[t.ID]:
		case !o.mayFollow(op, f.last[t.ID]) || !ready(t, op):
			blocked[t.ID] = true
		case awaitsAudience(op) && (t.Left || t.Refused): // nobody would list the participants
			o.end(op, ParticipantsChanged)
		case awaitsAudience(op), op.Adrift && o.awaitsTarget(op), o.awaitsParticipation(op):
			blocked[t.ID] = true
		case op.Adrift:
			o.end(op, Diverged)
		case !o.hasRoom(f, op):
			return
		default:
			o.send(t, op, f.last[t.ID])
			f.add(op)
		}
	}
}

// send sends an operation. after is nil, or the append in flight that it must not overtake.
func (o *Outbox) send(t *ledger.Timeline, op, after *record.Operation) {
	op.Attempts++
	o.setState(op, record.Sending)
	if record.Writes(op) {
		o.writing[t]++
	}
	request, editID := o.requestOf(op), op.EditID
	request.After = o.requests[after].GetId()
	request.AcceptEcho = o.link.V2 && op.Kind == record.Append
	o.requests[op] = request
	o.link.Ask("", request, func(f *pb.GatewayFrame) {
		if o.requests[op] == request {
			delete(o.requests, op)
		}
		if f.GetEcho() != nil && request.GetAcceptEcho() {
			o.echoed = entryOf(o.ledger.Inbox(), request.GetAppend(), f)
		}
		if record.Writes(op) && o.ledger.Timelines[t.ID] == t { // unless it was forgotten
			o.writing[t]--
			o.ledger.Pending[t.ID] = t
			if f.GetProblem() == nil {
				o.wrote(t, f)
			}
		}
		if seq := f.GetAppend().GetSeqId(); seq > 0 && o.ledger.Timelines[t.ID] == t {
			o.recallWithdrawn(t, op.ID, seq)
		}
		o.answered(op, f, op.EditID != editID)
	})
}

func (o *Outbox) requestOf(op *record.Operation) *pb.DeviceFrame {
	if op.Kind == record.Leave {
		request := &pb.SetParticipantsRequest{Timeline: op.Timeline, Remove: []string{o.ledger.Config.User}}
		return &pb.DeviceFrame{Request: &pb.DeviceFrame_SetParticipants{SetParticipants: request}}
	}
	if op.Kind == record.Append {
		request := &pb.AppendRequest{
			Timeline: op.Timeline, MessageId: op.ID, Sender: o.senderOf(op), Type: op.Type, Payload: op.Payload,
			Attributes: op.Attributes, ClientTime: parseTime(op.ClientTime), FanOut: &pb.FanOut{Recipients: true},
		}
		addTimer(request, op)
		return &pb.DeviceFrame{Request: &pb.DeviceFrame_Append{Append: request}}
	}
	request := &pb.ReviseRequest{
		Timeline: op.Timeline, SeqId: op.Target, MessageId: op.ID, Sender: o.senderOf(op),
		Change: &pb.ReviseRequest_Redact{Redact: true}, ExpectedRevision: op.ExpectedRevision,
	}
	if op.Kind == record.Edit {
		content := &pb.RevisedContent{Attributes: op.Attributes} // whole: what it lacks is removed
		if op.Type != "" {
			content.Type = new(op.Type)
		}
		if len(op.Payload) > 0 {
			content.Payload = op.Payload
		}
		request.Change = &pb.ReviseRequest_Content{Content: content}
	}
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_Revise{Revise: request}}
}

// answered takes the answer to an operation. With amended, the request had an earlier content.
func (o *Outbox) answered(op *record.Operation, f *pb.GatewayFrame, amended bool) {
	if op.State != record.Sending { // its echo came first
		return
	}
	seq, p := max(f.GetAppend().GetSeqId(), f.GetRevise().GetSeqId()), f.GetProblem()
	if earlier := earlierAttempt(op, p); earlier > 0 {
		seq, amended = earlier, true
	}
	switch {
	case f.GetSetParticipants() != nil:
		o.ledger.SetQuit(op.Timeline, true)
		o.finish(op)
	case o.isDone(op, p.GetTitle()):
		o.finish(op)
	case op.Kind == record.Append && op.ExpiresAt != "" && p.GetTitle() == "REDACTED": // its timer has ended
		o.Remove(op)
	case seq > 0:
		t := o.ledger.Change(op.Timeline)
		op.SeqID, t.Announced = seq, max(t.Announced, seq)
		fixExpiry(op, expiryIn(f, op))
		if o.setState(op, record.Sent); amended {
			o.editAfter(op)
		}
		o.ForgetSent(t)
	case o.link.WasHeldBack(p):
		op.Attempts--
		o.link.Recover(p)
		o.requeue(op)
	case link.MayPass(p):
		op.Maybe = op.Maybe || p == nil || link.MayHaveApplied(p)
		if op.Kind == record.Leave {
			o.link.DoubtOutcome(p)
		}
		o.link.PauseOutbox(p)
		o.requeue(op)
	case amended:
		o.requeue(op)
	default:
		if p.GetTitle() == Conflict {
			o.ledger.Change(op.Timeline) // for FinishEdits
		}
		// The cluster looks an id up before it finds either, so no earlier attempt was applied.
		op.Maybe = op.Maybe && p.GetTitle() != "MESSAGE_ID_CONFLICT" && p.GetTitle() != Conflict
		op.Detail = p.GetDetail()
		o.end(op, p.GetTitle())
	}
}

// Interrupt follows the end of a connection. The outcome of what was in flight is unknown.
func (o *Outbox) Interrupt() {
	clear(o.writing)
	clear(o.requests)
	for _, op := range o.ops {
		if op.State == record.Sending {
			op.Maybe = true
			o.requeue(op)
		}
	}
	for _, op := range o.Operations() {
		if op.State == record.Sent { // what a timeline wants is not stored
			o.ForgetSent(o.ledger.Timelines[op.Timeline])
		}
	}
}
