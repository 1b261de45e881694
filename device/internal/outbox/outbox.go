// Package outbox keeps what the user has done until the timeline has it, and repeats what a restore has lost.
package outbox

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Outbox owns the operations.
type Outbox struct {
	ledger *ledger.Ledger
	link   *link.Link

	// ops is by Order.
	ops []*record.Operation
	// found are those that the store was opened with, until the user retries them.
	found map[*record.Operation]bool
	// writing counts the appends and edits whose answers have yet to come.
	writing map[*ledger.Timeline]int
	// requests are the unanswered ones of operations.
	requests map[*record.Operation]*pb.DeviceFrame
	// listing is the timeline whose participants were last asked for, until a write in it is answered.
	listing *ledger.Timeline
	// These two are results that the replica has yet to pass on.
	echoed      *pb.Message
	muteChanged bool
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, c *link.Link) *Outbox {
	return &Outbox{
		ledger: l, link: c, writing: map[*ledger.Timeline]int{}, requests: map[*record.Operation]*pb.DeviceFrame{},
		found: map[*record.Operation]bool{},
	}
}

// Load reads the operations from the store.
func (o *Outbox) Load() error {
	return o.ledger.Scan(record.OutboxPrefix, func(_ string, value []byte) error {
		op := &record.Operation{}
		o.found[op] = true
		err := record.Decode(value, op)
		if o.ops = append(o.ops, op); op.State == record.Sending {
			op.State, op.Maybe = record.Unknown, true
		}
		return err
	})
}

// Copies returns copies of the operations in their order.
func (o *Outbox) Copies() []record.Operation {
	all := make([]record.Operation, len(o.ops))
	for i, op := range o.ops {
		all[i] = *op
	}
	return all
}

// Operations returns the operations in their order. The caller may remove them, and must not change them.
func (o *Outbox) Operations() []*record.Operation { return slices.Clone(o.ops) }

// ForApp is Outbox without the salts.
func (o *Outbox) ForApp() []record.Operation {
	all := o.Copies()
	for i := range all {
		all[i].Attributes = record.WithoutSalt(all[i].Attributes)
	}
	return all
}

// Validate fails if the cluster would find an operation invalid, or the outbox has its id.
func (o *Outbox) Validate(op *record.Operation) error {
	draft := tidemark.Draft{
		Timeline: tidemark.TimelineID(op.Timeline), ID: tidemark.MessageID(op.ID), Type: op.Type, Payload: op.Payload,
		Attributes: tidemark.AttributesFromMap(op.Attributes),
	}
	_, timeErr := time.Parse(time.RFC3339Nano, op.ClientTime)
	switch err := cmp.Or(draft.Validate(""), validateTags(op), validateTimer(op)); {
	case err != nil:
		return err
	case op.ClientTime != "" && timeErr != nil:
		return tidemark.Invalid("client_time", "must be in RFC 3339")
	case !revises(op) && op.Kind != record.Append && op.Kind != record.Leave,
		revises(op) == (op.Target == 0) && !isAmendment(op):
		return tidemark.Invalid("kind",
			"must be append or leave without a target, or edit or recall with one")
	case op.Merge && op.Kind != record.Edit:
		return tidemark.Invalid("merge", "goes with an edit only")
	case op.Replace && (op.Kind != record.Edit || op.Merge):
		return tidemark.Invalid("replace", "goes with an edit only, and not with merge")
	case op.ExpectedRevision != nil && !revises(op):
		return tidemark.Invalid("expected_revision", "goes with an edit or a recall only")
	case o.Operation(op.Timeline, op.ID) != nil:
		return fmt.Errorf("%w: the outbox has %q already", tidemark.ErrMessageIDConflict, op.ID)
	}
	return nil
}

func validateTags(op *record.Operation) error {
	tags, err := tidemark.ParseTags(op.Attributes[tidemark.TagsAttribute])
	_, silent := op.Attributes[tidemark.SilentAttribute]
	if tags.IsReaction() && (!silent || op.Kind != record.Append) {
		return tidemark.Invalid("tags", "has a reaction, which must be a silent append")
	}
	return err
}

// Submit queues an operation that Validate has accepted.
func (o *Outbox) Submit(op record.Operation, salted bool) {
	if o.ledger.Timelines[op.Timeline] == nil {
		o.ledger.Create(op.Timeline, 0)
	}
	amended, target := o.amended(&op), o.targetMessage(&op)
	op.ExpiresAt, op.ExpiresMillis, op.TargetID, op.Reason = "", 0, "", "" // the app may pass a copy of another
	o.keep(o.ledger.Timelines[op.Timeline], op.ID)
	o.nameTarget(o.ledger.Timelines[op.Timeline], &op)
	giveTimer(o.ledger.Timelines[op.Timeline], &op)
	if op.Kind == record.Edit {
		o.prepareEdit(&op, target)
	}
	if salted {
		op.Attributes = o.addSalt(&op)
	}
	if amended != nil {
		o.amend(amended, &op)
		return
	}
	// It replaces an earlier Mute.
	if t := o.ledger.MutedBy(op.Timeline, op.Type); t != nil && op.Kind == record.Append {
		o.ledger.Change(t.ID)
		t.Unsent.Muted, t.Unsent.MutedUntilMillis, t.Unsent.NotificationLevel = nil, 0, 0
	}
	o.enqueue(op)
}

// Retry queues an operation again if it has a Reason.
func (o *Outbox) Retry(timeline, id string) {
	op := o.Operation(timeline, id)
	if op == nil || op.Reason == "" {
		return
	}
	if op.Reason == Diverged {
		o.ledger.Refuse(timeline, Diverged)
		return
	}
	if op.Reason == Conflict {
		op.ExpectedRevision = o.knownRevision(op)
	}
	if t := o.ledger.Timelines[timeline]; slices.Contains(t.ClearedIDs, id) { // the user has seen it again
		o.ledger.Change(timeline).ClearedIDs = record.Without(t.ClearedIDs, id)
	}
	op.Restored = false
	delete(o.found, op)
	o.revive(op)
}

// revive takes the Reason from an operation.
func (o *Outbox) revive(op *record.Operation) {
	op.Reason, op.Attempts, op.SinceMillis = "", 0, o.ledger.Now.UnixMilli()
	op.Detail = ""
	o.requeue(op)
}

// Discard removes an operation. The answer to one in flight is then ignored.
func (o *Outbox) Discard(op *record.Operation) {
	if op.State == record.Sending {
		if plantedDiscardIgnored() {
			return
		}
		op.State = record.Unknown
	}
	o.Remove(op)
}

// gaveUp is the Reason of an operation that has used up Config.MaxAttempts or MaxAge.
const gaveUp = "GAVE_UP"

// Operation returns the operation with an id, or nil.
func (o *Outbox) Operation(timeline, id string) *record.Operation {
	for _, op := range o.ops {
		if op.Timeline == timeline && op.ID == id {
			return op
		}
	}
	return nil
}

func revises(op *record.Operation) bool { return op.Kind == record.Edit || op.Kind == record.Recall }

func (o *Outbox) enqueue(given record.Operation) *record.Operation {
	op := &record.Operation{
		Kind: given.Kind, ID: given.ID, Timeline: given.Timeline, Target: given.Target, Type: given.Type,
		Payload: given.Payload, Attributes: given.Attributes, ClientTime: given.ClientTime,
		ExpiresAt: given.ExpiresAt, ExpiresMillis: given.ExpiresMillis, TargetID: given.TargetID,
		Order: 1, SinceMillis: o.ledger.Now.UnixMilli(),
	}
	if op.Kind == record.Leave {
		op.JoinedMillis = o.ledger.Timelines[op.Timeline].Dialog.JoinedMillis
	}
	if given.TimerSeconds != nil {
		op.TimerSeconds = new(*given.TimerSeconds)
	}
	if given.ExpectedRevision != nil {
		op.ExpectedRevision = new(*given.ExpectedRevision)
	}
	if len(o.ops) > 0 {
		op.Order = o.ops[len(o.ops)-1].Order + 1
	}
	o.ops = append(o.ops, op)
	o.setState(op, record.Queued)
	return op
}

func (o *Outbox) storeOperation(op *record.Operation) {
	o.ledger.Batch.Puts[record.OutboxKey(op.Order)] = record.Encode(op)
}

func (o *Outbox) setState(op *record.Operation, state record.State) {
	if op.State = state; state == record.Sent {
		o.rebase(op)
		if record.Writes(op) {
			end := o.ledger.Timelines[op.Timeline].EndOf(o.ledger.ClusterMillis(o.ledger.Now))
			op.ExpiresMillis = record.Earlier(end, record.MillisOf(parseTime(op.ExpiresAt)))
		}
	}
	o.announce(op)
}

// announce stores a change of an operation, and tells the app.
func (o *Outbox) announce(op *record.Operation) {
	o.noteMute(op)
	o.storeOperation(op)
	o.ledger.Emit(record.Event{Kind: record.Outbox, Timeline: op.Timeline, Operation: new(*op)})
}

func (o *Outbox) requeue(op *record.Operation) {
	if op.Maybe {
		o.setState(op, record.Unknown)
	} else {
		o.setState(op, record.Queued)
	}
}

// end stops the sending of an operation. It is Rejected only if it was certainly not applied.
func (o *Outbox) end(op *record.Operation, reason string) {
	if op.Reason = reason; op.Maybe {
		o.setState(op, record.Unknown)
	} else {
		o.setState(op, record.Rejected)
	}
}

// Remove takes an operation out of the outbox.
func (o *Outbox) Remove(op *record.Operation) {
	o.ops = slices.DeleteFunc(o.ops, func(other *record.Operation) bool { return other == op })
	delete(o.found, op)
	if op.State != record.Sent {
		o.noteMute(op)
	}
	o.ledger.DeleteKey(record.OutboxKey(op.Order))
	o.ledger.Emit(record.Event{Kind: record.Removed, Timeline: op.Timeline, Operation: new(*op)})
}

// Echo takes the operation out that an entry stands for, in the transaction that stores the entry, by whichever way
// that has come. If the entry may merely have the same id, the cluster's answer decides.
func (o *Outbox) Echo(t *ledger.Timeline, m *pb.Message) {
	op := o.Operation(t.ID, m.GetMessageId())
	if op != nil && op.State != record.Sent && mayHaveArrived(op) && m.GetSender() == o.senderOf(op) &&
		op.Target == m.GetRevises().GetSeqId() && !plantedDoubleEcho() {
		o.takeAttempt(t, op, m)
	}
	if m.GetSender() == o.ledger.Reader() && m.GetSource() == nil {
		o.recallWithdrawn(t, m.GetMessageId(), m.GetSeqId())
	}
	o.ForgetSent(t)
	if op := o.Operation(t.ID, m.GetMessageId()); op != nil && op.SeqID == m.GetSeqId() {
		o.Remove(op) // the store does not take a withheld entry
	}
	o.anchor(t, m)
}

// takeAttempt makes an operation Sent if an entry with its id and sender has its content, or that before an amendment.
func (o *Outbox) takeAttempt(t *ledger.Timeline, op *record.Operation, m *pb.Message) {
	same := op.Kind != record.Append || saysTheSame(op, m)
	if !same && (op.EditID == "" || !proto.Equal(m.GetClientTime(), parseTime(op.ClientTime))) {
		return
	}
	op.SeqID, op.Reason, op.Detail = m.GetSeqId(), "", ""
	t.Audience.Outdated = t.Audience.Outdated || record.Writes(op)
	if o.setState(op, record.Sent); !same {
		o.editAfter(op)
	}
}

// saysTheSame compares by the hash of what was appended, which a later revision leaves alone. It leaves out a salt that
// the cluster has added. If that salt is gone, the cluster's answer decides.
func saysTheSame(op *record.Operation, m *pb.Message) bool {
	if _, salted := op.Attributes[tidemark.SaltAttribute]; !salted {
		m = record.MessageForApp(m)
	}
	return bytes.Equal(record.ContentHash(m), record.ContentHash(&pb.Message{
		Sender: m.GetSender(), Type: op.Type, Payload: op.Payload, Attributes: op.Attributes,
		ClientTime: parseTime(op.ClientTime),
	}))
}

func parseTime(text string) *timestamppb.Timestamp {
	if at, err := time.Parse(time.RFC3339Nano, text); err == nil {
		return timestamppb.New(at)
	}
	return nil
}

// maxAfterSent bounds the later entries that are fetched with a skipped message of the user. A window begins at the end
// of the timeline, and needs them to reach the message.
const maxAfterSent = 63

// ForgetSent removes the operations whose results the timeline has. It asks for an entry that the stream has passed:
// a window needs a message, and a restore also needs a reaction or an edit.
func (o *Outbox) ForgetSent(t *ledger.Timeline) {
	for _, op := range o.Operations() {
		switch {
		case op.Timeline != t.ID || op.State != record.Sent || op.SeqID > t.Complete:
		case !record.Writes(op) || op.SeqID < t.First() || t.Intervals.Has(op.SeqID) || plantedSentDropped():
			o.Remove(op)
		case isMessage(op):
			t.Want(record.Span(op.SeqID, op.SeqID+maxAfterSent))
		default:
			t.Want(record.Only(op.SeqID))
		}
	}
}

func isMessage(op *record.Operation) bool {
	return op.Kind == record.Append && !record.OperationTags(op).IsReaction()
}

// ResendSent follows a change of the history, which may lack what was acknowledged.
func (o *Outbox) ResendSent() {
	for _, op := range o.ops {
		if op.State == record.Sent {
			op.SeqID, op.Maybe = 0, true
			o.setState(op, record.Unknown)
		}
	}
}

func waits(op *record.Operation) bool {
	return op.Reason == "" && (op.State == record.Queued || op.State == record.Unknown)
}

// Expire applies the policy of attempts and time.
func (o *Outbox) Expire() {
	for _, op := range o.ops {
		until := time.UnixMilli(op.SinceMillis).Add(o.ledger.Config.MaxAge)
		switch aged := o.ledger.Config.MaxAge > 0; {
		case !waits(op):
		case o.ledger.Config.MaxAttempts > 0 && op.Attempts >= o.ledger.Config.MaxAttempts,
			aged && !o.ledger.Now.Before(until):
			o.end(op, gaveUp)
		case aged:
			o.ledger.WakeAt(until)
		}
	}
}

// Forget removes the operations of a timeline.
func (o *Outbox) Forget(id string) {
	for _, op := range slices.Clone(o.ops) {
		if op.Timeline == id {
			o.Discard(op)
		}
	}
}

// left is the Reason with which a sent message leaves the outbox if the device can no longer fetch it.
const left = "LEFT"

// DropSent removes the operations whose echoes will never come.
func (o *Outbox) DropSent(t *ledger.Timeline) {
	for _, op := range slices.Clone(o.ops) {
		if op.Timeline == t.ID && op.State == record.Sent {
			if isMessage(op) {
				op.Reason = left
			}
			o.Remove(op)
		}
	}
}

// AwaitsEcho reports whether the cluster has taken an operation that the timeline lacks.
func (o *Outbox) AwaitsEcho(t *ledger.Timeline) bool {
	return slices.ContainsFunc(o.ops, func(op *record.Operation) bool {
		return op.Timeline == t.ID && op.State == record.Sent
	})
}
