package device

import (
	"bytes"
	"cmp"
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

// unsupported is the Reason of a Leave or a reaction where nothing shows that the cluster knows it.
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
	switch err := cmp.Or(draft.Validate(""), op.validateTags()); {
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
		if t := r.mutedBy(op.Timeline, op.Type); t != nil && op.Kind == Append { // it replaces an earlier Mute
			r.change(t.ID)
			t.Unsent.Muted, t.Unsent.MutedUntilMillis = nil, 0
		}
		r.enqueue(op)
	})
}

func (op *Operation) revises() bool { return op.Kind == Edit || op.Kind == Recall }

// Retry sends an operation again that has a Reason, with the same id, in one step. After REVISION_CONFLICT it expects
// the revision that the device has now. After DIVERGED it does nothing: the target is no longer the same message.
func (r *Replica) Retry(now time.Time, timeline, id string) (Output, error) {
	return r.step(now, func() {
		if op := r.operation(timeline, id); op != nil && op.Reason != "" && op.Reason != diverged {
			if op.Reason == conflict {
				op.ExpectedRevision = r.knownRevision(op)
			}
			op.Reason, op.Attempts, op.SinceMillis = "", 0, r.now.UnixMilli()
			op.Detail = ""
			op.Restored = false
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

func (r *postbox) enqueue(given Operation) *Operation {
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
	return op
}

func (r *postbox) storeOperation(op *Operation) { r.batch.Puts[outboxKey(op.Order)] = encode(op) }

func (r *postbox) setState(op *Operation, state State) {
	if op.State = state; state == Sent {
		r.rebase(op)
		if op.writes() {
			op.ExpiresMillis = r.timelines[op.Timeline].endOf(r.clusterMillis(r.now))
		}
	}
	r.noteMute(op)
	r.storeOperation(op)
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
	if op.State != Sent {
		r.noteMute(op)
	}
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
		t.Audience.Outdated = t.Audience.Outdated || op.writes()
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

func (r *Replica) disconnect() {
	r.link = nil
	for _, t := range r.timelines {
		t.writing = 0
	}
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
		if !r.link.knowsTags && op.tags().IsReaction() { // an older cluster would never count it
			r.end(op, unsupported)
			continue
		}
		if op.awaitsAudience() {
			if t.Left || t.refused || !r.link.modern { // nobody would list the participants
				r.end(op, participantsChanged)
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
		r.setState(op, Sending)
		r.send(t, op)
	}
}

func (r *Replica) send(t *timeline, op *Operation) {
	if op.writes() {
		t.writing++
	}
	r.ask("", r.requestOf(op), func(f *pb.GatewayFrame) {
		if op.writes() && r.timelines[t.ID] == t { // unless it was forgotten
			t.writing--
			r.pending[t.ID] = t
			if f.GetProblem() == nil {
				r.wrote(t, f.GetAppend())
			}
		}
		r.answered(op, f)
	})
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
		r.setQuit(op.Timeline, true)
		r.setState(op, Sent)
		r.remove(op)
	case op.isDone(p):
		r.remove(op)
	case seq > 0:
		t := r.change(op.Timeline)
		op.SeqID, t.Announced = seq, max(t.Announced, seq)
		r.setState(op, Sent)
		r.forgetSent(t)
	case mayPass(p) && (!lacksDialogs(p) || op.tags().None()): // an upgrade would hold up the outbox for too long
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
