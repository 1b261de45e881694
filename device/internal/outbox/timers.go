package outbox

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// A message disappears as its user was promised when writing it, whatever the conversation's timer is by the time
// that the cluster gets it. A message without that promise gets the cluster's timer: a device cannot know that nobody
// has turned one on.

func validateTimer(op *record.Operation) error {
	switch {
	case op.TimerSeconds == nil:
		return nil
	case !takesTimer(op):
		return tidemark.Invalid("timer_seconds", "goes only with an append that is no reaction")
	}
	return tidemark.Timer{Given: true, Seconds: *op.TimerSeconds}.Validate("")
}

func takesTimer(op *record.Operation) bool {
	return op.Kind == record.Append && !record.OperationTags(op).IsReaction()
}

func isTimed(op *record.Operation) bool {
	return op.ExpiresAt != "" || op.TimerSeconds != nil && *op.TimerSeconds > 0
}

// giveTimer gives a new append the timer that the user sees. Without a dialog, nothing keeps that up to date.
func giveTimer(t *ledger.Timeline, op *record.Operation) {
	seen := t.TimerSeconds != nil && *t.TimerSeconds > 0 || plantedTimerOff()
	if op.TimerSeconds == nil && takesTimer(op) && t.Dialog.Exists && seen {
		op.TimerSeconds = t.TimerSeconds
	}
}

// addTimer puts the terms of an operation into its request.
func addTimer(request *pb.AppendRequest, op *record.Operation) {
	if op.ExpiresAt != "" {
		request.ExpiresAt = parseTime(op.ExpiresAt)
	} else {
		request.TimerSeconds = op.TimerSeconds
	}
}

// fixExpiry notes when the cluster has a message expire. at may be nil.
func fixExpiry(op *record.Operation, at *timestamppb.Timestamp) {
	if at != nil {
		op.ExpiresAt = at.AsTime().Format(time.RFC3339Nano)
		op.ExpiresMillis = record.Earlier(op.ExpiresMillis, record.MillisOf(at))
	}
}

// expiryIn returns the expiry that follows from the answer to an append, or nil.
func expiryIn(f *pb.GatewayFrame, op *record.Operation) *timestamppb.Timestamp {
	at := f.GetAppend().GetServerTime()
	if at == nil || op.ExpiresAt != "" || !isTimed(op) {
		return f.GetEcho().GetExpiresAt()
	}
	return &timestamppb.Timestamp{Seconds: at.GetSeconds() + int64(*op.TimerSeconds), Nanos: at.GetNanos()}
}

// keepTimer gives the append that repeats a lost message the terms of that message.
func keepTimer(t *ledger.Timeline, op *record.Operation, m *pb.Message) {
	switch timer := tidemark.TimerOf(t.Attributes); {
	case !takesTimer(op) || m.GetExpiresAt() != nil:
	case m.GetSeqId() > t.Termless && t.TimerSeconds != nil:
		op.TimerSeconds = new(uint32(0))
	case timer > 0: // it may have been timed, and must not last then
		op.TimerSeconds = new(uint32(timer.Seconds()))
	}
}
