package device

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// flushTime bounds the wait for the confirmation of marks before a connection is given up.
const flushTime = time.Second

// Signal sends a signal such as "typing", and does not wait. It may be lost or refused without notice: Call tells the
// outcome. The sender is the user by default. Signal fails with ErrOffline unless there is a connection.
func (d *Device) Signal(signal *pb.SignalRequest) error {
	s, offline := d.connection()
	own := &pb.SignalRequest{Sender: d.options.User}
	proto.Merge(own, signal)
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_Signal{Signal: own}}
	switch err := validateSignal(own); {
	case err != nil:
		return err
	case offline != nil:
		return offline
	case s.version2:
		d.sendWithMarks(s, frame)
	default:
		select {
		case s.calls <- struct{}{}:
			s.start(frame, s.calls)
		default: // it would come too late
		}
	}
	return nil
}

// validateSignal fails if the cluster would find a signal invalid. No answer would say so, and a frame that cannot be
// sent costs the connection.
func validateSignal(signal *pb.SignalRequest) error {
	if n := len(signal.GetTimelines()); n == 0 || n > tidemark.MaxSignalTimelines {
		return tidemark.Invalid("timelines", "has %d timelines; limit is 1 to %d", n, tidemark.MaxSignalTimelines)
	}
	if len(signal.GetPayload()) > tidemark.MaxSignalBytes {
		return tidemark.Invalid("payload", "must have at most %d bytes", tidemark.MaxSignalBytes)
	}
	like := tidemark.Draft{ID: "signal", Sender: signal.GetSender(), Type: signal.GetType()}
	for _, id := range signal.GetTimelines() {
		like.Timeline = tidemark.TimelineID(id)
		if err := like.Validate(""); err != nil {
			return err
		}
	}
	return nil
}

// sendWithMarks sends frames of the session's own, and lets the pending marks ride on them.
func (d *Device) sendWithMarks(s *session, frames ...*pb.DeviceFrame) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !s.version2 || d.session != s {
		s.send(frames...)
		return
	}
	_ = d.doLocked(func(r *Replica, now time.Time) (Output, error) { // the status has the error
		out, err := r.Flush(now, false)
		out.Frames = append(out.Frames, frames...)
		return out, err
	})
}

// flush sends the pending marks, and waits for their confirmation.
func (d *Device) flush() {
	ctx, cancel := context.WithTimeout(d.ctx, flushTime)
	defer cancel()
	_ = d.do(func(r *Replica, now time.Time) (Output, error) { return r.Flush(now, true) }) // the status has the error
	query := func() bool { return d.refusal() == nil && d.replica.marks.AwaitsConfirmation() }
	for awaits := range observe(ctx, d, topic{reports: true, status: true}, query) {
		if !awaits {
			return
		}
	}
}
