package device

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// A gateway takes 32 requests and 1 MiB of them. One operation may be larger than maxSendingBytes.
const maxSending, maxSendingBytes = 8, 128 << 10

// gaveUp is the Reason of an operation that has used up Config.MaxAttempts or MaxAge.
const gaveUp = "GAVE_UP"

// unsupported is the Reason of a Leave where nothing shows that the cluster knows participants.
const unsupported = "UNSUPPORTED"

// Outbox returns the operations in their order.
func (r *Replica) Outbox() []Operation {
	all := make([]Operation, len(r.outbox))
	for i, op := range r.outbox {
		all[i] = *op
	}
	return all
}

func (r *postbox) operation(timeline, id string) *Operation {
	for _, op := range r.outbox {
		if op.Timeline == timeline && op.ID == id {
			return op
		}
	}
	return nil
}

// Submit puts an operation into the outbox, in one step. It fails, and changes nothing, if the cluster would find it
// invalid or the outbox has its id already. A timeline that the device does not know is followed in the background.
// The replica keeps the payload and the attributes. It adds no salt: see tidemark.SaltAttribute.
func (r *Replica) Submit(now time.Time, op Operation) (Output, error) {
	return r.submit(now, op, false)
}

func (r *Replica) submit(now time.Time, op Operation, salted bool) (Output, error) {
	draft := tidemark.Draft{
		Timeline: tidemark.TimelineID(op.Timeline), ID: tidemark.MessageID(op.ID), Type: op.Type, Payload: op.Payload,
		Attributes: tidemark.AttributesFromMap(op.Attributes),
	}
	_, timeErr := time.Parse(time.RFC3339Nano, op.ClientTime)
	switch err := draft.Validate(""); {
	case err != nil:
		return Output{}, err
	case op.ClientTime != "" && timeErr != nil:
		return Output{}, tidemark.Invalid("client_time", "must be in RFC 3339")
	case !op.revises() && op.Kind != Append && op.Kind != Leave || op.revises() == (op.Target == 0):
		return Output{}, tidemark.Invalid("kind",
			"must be append or leave without a target, or edit or recall with one")
	case op.ExpectedRevision != nil && !op.revises():
		return Output{}, tidemark.Invalid("expected_revision", "goes with an edit or a recall only")
	case r.operation(op.Timeline, op.ID) != nil:
		return Output{}, fmt.Errorf("%w: the outbox has %q already", tidemark.ErrMessageIDConflict, op.ID)
	}
	return r.step(now, func() {
		if r.timelines[op.Timeline] == nil {
			r.create(op.Timeline, 0)
		}
		if op.Kind == Edit {
			r.prepareEdit(&op)
		}
		if salted {
			op.Attributes = r.addSalt(&op)
		}
		r.enqueue(op)
	})
}

func (op *Operation) revises() bool { return op.Kind == Edit || op.Kind == Recall }

// Retry sends an operation again that has a Reason, with the same id, in one step. After REVISION_CONFLICT it expects
// the revision that the device has now.
func (r *Replica) Retry(now time.Time, timeline, id string) (Output, error) {
	return r.step(now, func() {
		if op := r.operation(timeline, id); op != nil && op.Reason != "" {
			if op.Reason == conflict {
				op.ExpectedRevision = r.knownRevision(op)
			}
			op.Reason, op.Attempts, op.SinceMillis = "", 0, r.now.UnixMilli()
			op.Detail = ""
			r.requeue(op)
		}
	})
}

// Discard takes an operation out of the outbox in one step, unless it is Sending. One that is Sent or Unknown may
// still arrive.
func (r *Replica) Discard(now time.Time, timeline, id string) (Output, error) {
	return r.step(now, func() {
		if op := r.operation(timeline, id); op != nil && op.State != Sending {
			r.remove(op)
		}
	})
}

func (r *postbox) enqueue(given Operation) {
	op := &Operation{
		Kind: given.Kind, ID: given.ID, Timeline: given.Timeline, Target: given.Target, Type: given.Type,
		Payload: given.Payload, Attributes: given.Attributes, ClientTime: given.ClientTime,
		Order: 1, SinceMillis: r.now.UnixMilli(),
	}
	if given.ExpectedRevision != nil {
		op.ExpectedRevision = new(*given.ExpectedRevision)
	}
	if len(r.outbox) > 0 {
		op.Order = r.outbox[len(r.outbox)-1].Order + 1
	}
	r.outbox = append(r.outbox, op)
	r.setState(op, Queued)
}

func (r *postbox) setState(op *Operation, state State) {
	if op.State = state; state == Sent {
		r.rebase(op)
	}
	r.batch.Puts[outboxKey(op.Order)] = encode(op)
	r.emit(Event{Kind: Outbox, Timeline: op.Timeline, Operation: new(*op)})
}

func (r *postbox) requeue(op *Operation) {
	if op.Maybe {
		r.setState(op, Unknown)
	} else {
		r.setState(op, Queued)
	}
}

// end stops the sending of an operation. It is Rejected only if it was certainly not applied.
func (r *postbox) end(op *Operation, reason string) {
	if op.Reason = reason; op.Maybe {
		r.setState(op, Unknown)
	} else {
		r.setState(op, Rejected)
	}
}

func (r *postbox) remove(op *Operation) {
	r.outbox = slices.DeleteFunc(r.outbox, func(other *Operation) bool { return other == op })
	r.deleteKey(outboxKey(op.Order))
	r.emit(Event{Kind: Removed, Timeline: op.Timeline, Operation: new(*op)})
}

// echo takes the operation out that an entry stands for, in the transaction that stores the entry. If the entry may
// merely have the same id, the cluster's answer decides.
func (r *postbox) echo(t *timeline, m *pb.Message) {
	op := r.operation(t.ID, m.GetMessageId())
	if op != nil && op.State != Sent && (op.Maybe || op.State == Sending) && m.GetSender() == r.reader() &&
		op.Target == m.GetRevises().GetSeqId() && (op.Kind != Append || op.saysTheSame(m)) && !r.plantedDoubleEcho() {
		op.SeqID, op.Reason = m.GetSeqId(), ""
		op.Detail = ""
		r.setState(op, Sent)
	}
	r.forgetSent(t)
}

// saysTheSame compares by the hash of what was appended, which a later revision leaves alone.
func (op *Operation) saysTheSame(m *pb.Message) bool {
	return bytes.Equal(contentHash(m), contentHash(&pb.Message{
		Sender: m.GetSender(), Type: op.Type, Payload: op.Payload, Attributes: op.Attributes,
		ClientTime: op.clientTime(),
	}))
}

func (op *Operation) clientTime() *timestamppb.Timestamp {
	if at, err := time.Parse(time.RFC3339Nano, op.ClientTime); err == nil {
		return timestamppb.New(at)
	}
	return nil
}

// forgetSent removes the operations that the timeline has come past.
func (r *postbox) forgetSent(t *timeline) {
	for _, op := range slices.Clone(r.outbox) {
		if op.Timeline == t.ID && op.State == Sent && op.SeqID <= t.Complete {
			r.remove(op)
		}
	}
}

// resendSent follows a change of the history, which may lack what was acknowledged.
func (r *postbox) resendSent() {
	for _, op := range r.outbox {
		if op.State == Sent {
			op.SeqID, op.Maybe = 0, true
			r.setState(op, Unknown)
		}
	}
}

// rewindOutbox ends the operations about messages after equal, whose SeqIds are now those of others, and queues the
// lost messages before all that waits in their timeline: the cluster had acknowledged them, and takes nothing twice.
// With a reason, they wait for Retry.
func (r *postbox) rewindOutbox(t *timeline, equal uint64, lost []*pb.Message, reason string) {
	var later []*Operation
	for _, op := range slices.Clone(r.outbox) {
		switch {
		case op.Timeline != t.ID || op.Reason != "" || op.State == Sending:
		case op.State == Sent:
			r.remove(op)
		case op.Target > equal:
			r.end(op, "DIVERGED")
		case len(lost) > 0:
			later = append(later, op)
		}
	}
	for _, m := range lost {
		op := Operation{
			Kind: Append, ID: m.GetMessageId(), Timeline: t.ID, Type: m.GetType(), Payload: m.GetPayload(),
			Attributes: m.GetAttributes(),
		}
		if m.GetClientTime() != nil {
			op.ClientTime = m.GetClientTime().AsTime().Format(time.RFC3339Nano)
		}
		if r.operation(t.ID, op.ID) == nil {
			r.enqueue(op)
			again := r.outbox[len(r.outbox)-1]
			again.Maybe, again.Reason = true, reason
			r.requeue(again)
		}
	}
	for _, op := range later {
		last := r.outbox[len(r.outbox)-1].Order
		r.remove(op)
		op.Order, r.outbox = last+1, append(r.outbox, op)
		r.requeue(op)
	}
}

func (r *Replica) disconnect() {
	r.link = nil
	for _, op := range r.outbox {
		if op.State == Sending {
			op.Maybe = true
			r.requeue(op)
		}
	}
}

func (op *Operation) waits() bool {
	return op.Reason == "" && (op.State == Queued || op.State == Unknown)
}

// expire applies the policy of attempts and time.
func (r *postbox) expire() {
	for _, op := range r.outbox {
		until := time.UnixMilli(op.SinceMillis).Add(r.config.MaxAge)
		switch aged := r.config.MaxAge > 0; {
		case !op.waits():
		case r.config.MaxAttempts > 0 && op.Attempts >= r.config.MaxAttempts || aged && !r.now.Before(until):
			r.end(op, gaveUp)
		case aged:
			r.wakeAt(until)
		}
	}
}

// sendOutbox sends the first operation that waits in each timeline, unless one of that timeline is under way.
func (r *Replica) sendOutbox() {
	if until := r.link.outboxPausedUntil; r.now.Before(until) {
		r.wakeAt(until)
		return
	}
	sending, size, blocked := 0, 0, map[string]bool{}
	for _, op := range r.outbox {
		if op.State == Sending {
			sending, size, blocked[op.Timeline] = sending+1, size+len(op.Payload), true
		}
	}
	for _, op := range r.outbox {
		t := r.timelines[op.Timeline]
		if !op.waits() || blocked[t.ID] || t.Doubt != NoDoubt && !t.refused && !t.Left {
			continue
		}
		if op.Kind == Leave && !r.link.modern { // an older gateway would end each connection in JSON
			r.end(op, unsupported)
			continue
		}
		if sending >= maxSending || sending > 0 && size+len(op.Payload) > maxSendingBytes {
			return
		}
		sending, size, blocked[t.ID] = sending+1, size+len(op.Payload), true
		op.Attempts++
		r.setState(op, Sending)
		r.ask("", r.requestOf(op), func(f *pb.GatewayFrame) { r.answered(op, f) })
	}
}

func (r *ledger) requestOf(op *Operation) *pb.DeviceFrame {
	if op.Kind == Leave {
		request := &pb.SetParticipantsRequest{Timeline: op.Timeline, Remove: []string{r.config.User}}
		return &pb.DeviceFrame{Request: &pb.DeviceFrame_SetParticipants{SetParticipants: request}}
	}
	if op.Kind == Append {
		request := &pb.AppendRequest{
			Timeline: op.Timeline, MessageId: op.ID, Sender: r.reader(), Type: op.Type, Payload: op.Payload,
			Attributes: op.Attributes, ClientTime: op.clientTime(), FanOut: &pb.FanOut{Recipients: true},
		}
		return &pb.DeviceFrame{Request: &pb.DeviceFrame_Append{Append: request}}
	}
	request := &pb.ReviseRequest{
		Timeline: op.Timeline, SeqId: op.Target, MessageId: op.ID, Sender: r.reader(),
		Change: &pb.ReviseRequest_Redact{Redact: true}, ExpectedRevision: op.ExpectedRevision,
	}
	if op.Kind == Edit {
		content := &pb.RevisedContent{Type: op.Type, Payload: op.Payload, Attributes: op.Attributes}
		request.Change = &pb.ReviseRequest_Content{Content: content}
	}
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_Revise{Revise: request}}
}

func (r *Replica) answered(op *Operation, f *pb.GatewayFrame) {
	if op.State != Sending { // its echo came first
		return
	}
	seq, p := max(f.GetAppend().GetSeqId(), f.GetRevise().GetSeqId()), f.GetProblem()
	switch {
	case f.GetSetParticipants() != nil:
		r.setState(op, Sent)
		r.remove(op)
	case seq > 0:
		t := r.change(op.Timeline)
		op.SeqID, t.Announced = seq, max(t.Announced, seq)
		r.setState(op, Sent)
		r.forgetSent(t)
	case mayPass(p):
		// Of the failures that name a time, only this one may have changed something.
		op.Maybe = op.Maybe || p == nil || p.RetryAfterMillis == nil || p.GetTitle() == "OUTCOME_UNKNOWN"
		r.pauseOutbox(p)
		r.requeue(op)
	default:
		// The cluster looks an id up before it finds either, so no earlier attempt was applied.
		op.Maybe = op.Maybe && p.GetTitle() != "MESSAGE_ID_CONFLICT" && p.GetTitle() != conflict
		op.Detail = p.GetDetail()
		r.end(op, p.GetTitle())
	}
}
