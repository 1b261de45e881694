package workload

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"tidemark"
	"tidemark/device"
	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/participation"
	pb "tidemark/rpc/tidemarkv1"
)

// guestBurst is the most appends that a user sends in one frame.
const guestBurst = 3

// guestSocket is a connection of version 2, through which a user also writes. The mutex of its device guards it.
type guestSocket struct {
	device.Conn
	began time.Duration
	// welcomed says that the hello has left, so other frames may.
	welcomed           bool
	lastID, lastReport uint64
	// appends has the unanswered ones by their requests, and reports the inbox's mark in each unconfirmed report.
	appends map[uint64]participation.Write
	reports map[uint64]uint64
}

func newGuestSocket(conn device.Conn, now time.Duration) *guestSocket {
	return &guestSocket{Conn: conn, began: now, appends: map[uint64]participation.Write{}, reports: map[uint64]uint64{}}
}

func (s *guestSocket) nextID() uint64 {
	s.lastID++
	return s.lastID
}

// chat sends one frame with a report, a signal and some appends. It returns false without a connection of version 2.
func (d *guestDevice) chat(ctx context.Context, room string) bool {
	conn, frame := d.compose(room)
	if frame == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, partyPatience)
	defer cancel()
	_ = conn.Send(ctx, frame) // a failure ends the connection
	return true
}

func (d *guestDevice) compose(room string) (device.Conn, *pb.DeviceFrame) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s, c := d.socket, d.of
	if s == nil || !s.welcomed || len(s.appends) > 4*guestBurst {
		return nil, nil
	}
	sent, _ := json.Marshal(participation.Call{Room: room, User: c.user, Began: s.began}) // it cannot fail
	signal := &pb.SignalRequest{Timelines: []string{room}, Sender: c.user, Type: "typing", Payload: sent}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_Signal{Signal: signal}, History: d.history}
	if at := d.at[c.inbox()]; at > 0 {
		s.lastReport++
		s.reports[s.lastReport] = at
		d.reported = at
		frame.Report = &pb.Report{Number: s.lastReport, Marks: []*pb.Mark{{Timeline: c.inbox(), StoredSeqId: at}}}
		if at := d.at[room]; at > 0 { // it is refused after a removal, which must not harm the other mark
			frame.Report.Marks = append(frame.Report.Marks, &pb.Mark{Timeline: room, StoredSeqId: at, ReadSeqId: at})
		}
	}
	var after uint64
	for range 1 + c.rand.IntN(guestBurst) {
		w := c.begin(room, participation.Write{Kind: participation.Append, After: s.appends[after].ID})
		message := messageOf(&w)
		message.Attributes = map[string]string{tidemark.SaltAttribute: w.ID} // only a salted append gets an echo
		request := &pb.DeviceFrame{
			Id: s.nextID(), Request: &pb.DeviceFrame_Append{Append: message}, After: after, AcceptEcho: true,
		}
		after = request.GetId()
		s.appends[after] = w
		frame.Frames = append(frame.Frames, request)
	}
	return s.Conn, frame
}

// takeOutcome takes what a frame says of the socket's own requests. It returns false if an open has failed.
func (d *guestDevice) takeOutcome(frame *pb.GatewayFrame) bool {
	s := d.socket
	s.welcomed = true
	if w, waits := s.appends[frame.GetId()]; waits {
		delete(s.appends, frame.GetId())
		d.takeAnswer(w, frame)
		return true
	}
	isInbox := func(e *pb.TimelineError) bool { return e.GetTimeline() == d.of.inbox() }
	if f := frame.GetReportFailed(); f.GetProblem() != nil || slices.ContainsFunc(f.GetStored(), isInbox) {
		delete(s.reports, f.GetNumber())
	}
	for number, mark := range s.reports {
		if number <= frame.GetConfirmed() {
			d.confirmed = max(d.confirmed, mark)
			delete(s.reports, number)
		}
	}
	return frame.GetProblem() == nil
}

func (d *guestDevice) takeAnswer(w participation.Write, frame *pb.GatewayFrame) {
	w.Seq = frame.GetAppend().GetSeqId()
	switch w.Reason = frame.GetProblem().GetTitle(); {
	case w.Reason == "":
		w.Outcome = history.OK
	case !maybeDone[w.Reason]:
		w.Outcome = history.Fail
	}
	if w.Echoed = frame.GetEcho() != nil; w.Echoed {
		m := &pb.Message{Timeline: w.Room, SeqId: w.Seq, Payload: messageOf(&w).GetPayload()}
		if seq := frame.GetEcho().GetInboxSeqId(); seq > 0 {
			m.Source = &pb.Source{Timeline: w.Room, SeqId: w.Seq}
			m.Timeline = d.of.inbox()
			m.SeqId = seq
		}
		d.takeMessages([]*pb.Message{m})
	}
	d.of.end(w)
}

// takeSignal records a signal that has come to a session, which has begun at a time.
func (d *guestDevice) takeSignal(signal *pb.SignalRequest, since time.Duration) {
	for _, room := range signal.GetTimelines() {
		s := participation.Signal{Got: participation.Call{Room: room, User: d.of.user, Began: since, Ended: d.of.now()}}
		_ = json.Unmarshal(signal.GetPayload(), &s.Sent) // the checker finds one that nobody has sent
		d.of.party.locked(func() { d.of.party.record.Signals = append(d.of.party.record.Signals, s) })
	}
}

// dropSocket records the appends whose outcome stays unknown.
func (d *guestDevice) dropSocket() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.socket != nil {
		for _, w := range d.socket.appends {
			d.of.end(w)
		}
	}
	d.socket = nil
}

// readMark asks by HTTP what has become of the device's reports.
func (d *guestDevice) readMark(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, partyPatience)
	defer cancel()
	c := d.of
	d.mu.Lock()
	mark := participation.Mark{User: c.user, Confirmed: d.confirmed, Reported: d.reported}
	d.mu.Unlock()
	page, err := c.gateways.api(c.rand).ListCursors(ctx, &pb.ListCursorsRequest{
		By: &pb.ListCursorsRequest_Reader{Reader: c.user + "#" + guestDeviceName}, Timelines: []string{c.inbox()},
	})
	if err != nil || len(page.GetFailed()) > 0 {
		return
	}
	d.history = page.GetHistory()
	for _, cursor := range page.GetCursors() {
		mark.Stored = cursor.GetDeliveredSeqId()
	}
	c.party.locked(func() { c.party.record.Marks = append(c.party.record.Marks, mark) })
}
