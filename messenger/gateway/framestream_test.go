package gateway

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// streamDevice is one frame stream.
type streamDevice struct {
	t     *testing.T
	lines *bufio.Scanner
	// frames is the request line for later frames.
	frames string
}

func (s *site) openStream(body string, headers ...string) *streamDevice {
	s.t.Helper()
	response := s.request("POST "+streamPath, body, headers...)
	s.t.Cleanup(func() { response.Body.Close() })
	d := &streamDevice{t: s.t, lines: bufio.NewScanner(response.Body)}
	var first struct{ ID string }
	must.Get(0, json.Unmarshal(d.data(), &first))
	d.frames = "POST " + framesPath + "?stream=" + first.ID
	return d
}

func (d *streamDevice) data() []byte {
	d.t.Helper()
	for d.lines.Scan() {
		if data, ok := strings.CutPrefix(d.lines.Text(), "data: "); ok {
			return []byte(data)
		}
	}
	d.t.Fatalf("the stream has ended: %v", d.lines.Err())
	return nil
}

// until returns the next frame that meets a condition.
func (d *streamDevice) until(met func(*pb.GatewayFrame) bool) *pb.GatewayFrame {
	d.t.Helper()
	for {
		f := &pb.GatewayFrame{}
		must.Get(0, protojson.Unmarshal(d.data(), f))
		if met(f) {
			return f
		}
	}
}

func (d *streamDevice) answer(id uint64) *pb.GatewayFrame {
	d.t.Helper()
	return d.until(func(f *pb.GatewayFrame) bool { return f.GetId() == id })
}

// nextTimeline returns the timeline of the next message.
func (d *streamDevice) nextTimeline() string {
	d.t.Helper()
	f := d.until(func(f *pb.GatewayFrame) bool { return f.GetMessages() != nil })
	return f.GetMessages().GetMessages()[0].GetTimeline()
}

func (d *streamDevice) goodbye() *pb.Problem {
	d.t.Helper()
	return d.until(func(f *pb.GatewayFrame) bool { return f.GetGoodbye() != nil }).GetGoodbye()
}

func TestFrameStreamHasTheLimitsOfASocket(t *testing.T) {
	bubble.Run(t, testFrameStreamHasTheLimitsOfASocket)
}

func testFrameStreamHasTheLimitsOfASocket(t *testing.T) {
	w := newWorld(t, 1, settlesSoon)
	s := w.attached("a", nil)
	hello := &pb.Hello{User: "alice", Device: "d"}
	for i := range maxSubscriptions {
		hello.Subscribe = append(hello.Subscribe, &pb.Follow{Timeline: fmt.Sprintf("conv/%036d", i)})
	}
	wish := &pb.Watch{}
	for i := range tidemark.MaxPresenceUsers {
		wish.Presence = append(wish.Presence, fmt.Sprintf("%036d", i))
	}
	d := s.openStream(fmt.Sprintf("{\"hello\": %s}\n{\"id\": 2, \"watch\": %s}",
		must.Get(protojson.Marshal(hello)), must.Get(protojson.Marshal(wish))))
	if f := d.answer(2); f.GetDone() == nil {
		t.Fatalf("the answer to the watch is %v", f)
	}
	s.connect(`"user": %q, "device": "d"`, wish.Presence[len(wish.Presence)-1])
	d.until(func(f *pb.GatewayFrame) bool { return f.GetPresence().GetDevices() == 1 })
	last := hello.Subscribe[maxSubscriptions-1].Timeline
	w.append(tidemark.TimelineID(last), 1, 1)
	// While the presence of so many waits for the device, it is told only the head.
	f := d.until(func(f *pb.GatewayFrame) bool { return f.GetMessages() != nil || f.GetHead() != nil })
	got := f.GetHead().GetTimeline()
	if messages := f.GetMessages().GetMessages(); len(messages) > 0 {
		got = messages[0].GetTimeline()
	}
	if got != last {
		t.Errorf("got news of %s, want some of %s", got, last)
	}
	w.awaitDevices("alice", 1)
}

func TestOnlyItsTokenActsOnAFrameStream(t *testing.T) {
	bubble.Run(t, testOnlyItsTokenActsOnAFrameStream)
}

func testOnlyItsTokenActsOnAFrameStream(t *testing.T) {
	w := secureWorld(t, 1)
	s := w.gateway(nil)
	renewed := w.key("renewed", "alice", 0)
	const bearer = "Authorization: Bearer "
	alice := bearer + w.key("a", "alice", 0)
	bob := bearer + w.key("b", "bob", 0)
	const hello = `{"id": 1, "hello": {"user": "alice", "device": "d"}}`
	s.want(http.StatusUnauthorized, "POST "+streamPath, hello)
	if p := s.openStream(hello, bob).goodbye(); p.GetTitle() != "PERMISSION_DENIED" {
		t.Errorf("with another user's token: %v", p)
	}

	d := s.openStream(hello, alice)
	d.answer(1)
	const refused = `{"subscribe": {"timelines": [{"timeline": "conv/refused"}]}}`
	s.want(http.StatusUnauthorized, d.frames, refused)
	s.want(http.StatusBadRequest, d.frames, refused, bob)
	s.want(http.StatusBadRequest, d.frames+"x", refused, alice)
	s.want(http.StatusBadRequest, d.frames, refused+"\n{", alice)
	w.gateway(nil).want(http.StatusBadRequest, d.frames, refused, alice)
	s.want(http.StatusNoContent, d.frames, fmt.Sprintf(`{"id": 2, "renew": %q}`, renewed), alice)
	d.answer(2)
	s.want(http.StatusBadRequest, d.frames, refused, alice)

	const taken = `{"id": 3, "subscribe": {"timelines": [{"timeline": "conv/taken"}]}}`
	s.want(http.StatusNoContent, d.frames, taken, bearer+renewed)
	d.answer(3)
	if followed := s.allSessions()[0].subscriptionTo("conv/refused"); followed != nil {
		t.Error("a frame that was refused has subscribed")
	}
	w.append("conv/taken", 1, 1)
	if got := d.nextTimeline(); got != "conv/taken" {
		t.Errorf("got a message of %s", got)
	}
}

func TestFrameStreamsRefuseBadBodies(t *testing.T) { bubble.Run(t, testFrameStreamsRefuseBadBodies) }
func testFrameStreamsRefuseBadBodies(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(nil)
	const hello = `{"hello": {"user": "a", "device": "d"}}` + "\n"
	for _, body := range []string{
		"", "\n", `{"ping": {}}`, hello + "[]", hello + strings.Repeat(`{"ping": {}}`+"\n", maxRequests),
		hello + strings.Repeat(" ", maxMessageBytes) + "{}", hello + strings.Repeat(" ", maxAskedBytes) + "{}",
	} {
		s.want(http.StatusBadRequest, "POST "+streamPath, body)
	}
	if n := len(s.allSessions()); n != 0 {
		t.Errorf("%d sessions have begun", n)
	}
}

// The door counts a body as in flight until it is closed, and has room for only so many.
func TestOpenFrameStreamsLeaveRoomForBodies(t *testing.T) {
	bubble.Run(t, testOpenFrameStreamsLeaveRoomForBodies)
}

func testOpenFrameStreamsLeaveRoomForBodies(t *testing.T) {
	streams := &frameStreams{gateway: newWorld(t, 1, rpctest.Options{}).gateway(nil).Gateway}
	body, sender := io.Pipe()
	server := bubble.StartHTTP(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = r.Clone(r.Context())
		r.Body = body
		must.Get(0, streams.serveStream(w, r, []byte(`{"id": 1, "hello": {"user": "a", "device": "d"}}`)))
	}), nil)
	(&site{t: t, server: server}).openStream("").answer(1)
	defer time.AfterFunc(patience, func() { body.CloseWithError(errors.New("it is still open")) }).Stop()
	if _, err := sender.Write(nil); err != io.ErrClosedPipe {
		t.Errorf("the body of an open stream: %v", err)
	}
}

// A frame stream cannot hear that its device is gone.
func TestFrameStreamEndsAtItsAge(t *testing.T) { bubble.Run(t, testFrameStreamEndsAtItsAge) }
func testFrameStreamEndsAtItsAge(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(nil)
	const hello = `{"hello": {"user": "a", "device": "d"}}`
	began := time.Now()
	response := must.Get(s.server.Client().Post(s.server.URL+streamPath, "application/json", strings.NewReader(hello)))
	defer response.Body.Close()
	d := &streamDevice{t: t, lines: bufio.NewScanner(response.Body)}
	d.data()
	if p := d.goodbye(); p.GetTitle() != "RENEWAL" || time.Since(began) > maxStreamAge {
		t.Errorf("after %v: %v", time.Since(began), p)
	}
}
