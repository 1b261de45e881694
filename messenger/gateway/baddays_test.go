package gateway

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"tidemark/internal/api/gatewayname"
	"tidemark/rpc"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// trickle sends a beginning, and then a space every 97 ms. It returns the answer's head, and all that follows it.
// No space is due at the instant of a timeout: the reset that it causes could then overtake the reader of the answer.
func trickle(t *testing.T, address net.Addr, beginning string) (*http.Response, string) {
	conn := must.Get(bubble.Dial(t, address.String()))
	defer conn.Close()
	must.Get(0, conn.SetDeadline(time.Now().Add(patience)))
	go func() {
		for _, err := io.WriteString(conn, beginning); err == nil; _, err = io.WriteString(conn, " ") {
			time.Sleep(97 * time.Millisecond)
		}
	}()
	in := bufio.NewReader(conn)
	response := must.Get(http.ReadResponse(in, nil))
	rest, _ := io.ReadAll(in) // the spaces may reset the connection
	return response, string(rest)
}

// Bytes that keep coming do not extend the time for a frame or a body (Slowloris).
func TestSlowSendersAreDropped(t *testing.T) { bubble.Run(t, testSlowSendersAreDropped) }
func testSlowSendersAreDropped(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.Heartbeat = time.Second })
	hello := raw(fin|text, `{"hello": {"user": "a", "device": "d"}}`)
	for name, first := range map[string]string{"a hello": "", "a request": hello} {
		_, frames := trickle(t, s.server.Listener.Addr(), handshake+first+announced(60_000))
		if !strings.Contains(frames, "SILENT") {
			t.Errorf("%s that never ends gets %q", name, frames)
		}
	}
	impatient := bubble.StartHTTP(t, s, func(h *httptest.Server) { h.Config.ReadTimeout = time.Second })
	const push = "POST /v1/push HTTP/1.1\r\nHost: h\r\nContent-Length: 9999\r\n\r\n"
	response, _ := trickle(t, impatient.Listener.Addr(), push)
	if response.StatusCode != http.StatusRequestTimeout {
		t.Errorf("a body that never ends gets %s", response.Status)
	}
}

// The clock of a device changes neither order nor server time, and a pong tells it the right time.
func TestDeviceClockFarOff(t *testing.T) { bubble.Run(t, testDeviceClockFarOff) }
func testDeviceClockFarOff(t *testing.T) {
	d := newWorld(t, 1, rpctest.Options{}).gateway(nil).connect(`"user": "a", "device": "d"`)
	for i, year := range []int{2200, 1971} {
		f := d.ask(`"append": {"timeline": "a", "message_id": "%d", "client_time": "%[1]d-01-01T00:00:00Z"}`, year)
		if r := f.GetAppend(); int(r.GetSeqId()) != i+1 || time.Since(r.GetServerTime().AsTime()).Abs() > patience {
			t.Errorf("in the year %d: %v", year, f)
		}
	}
	if pong := d.ask(`"ping": {}`).GetPong(); time.Since(time.UnixMilli(pong.GetClockMillis())).Abs() > patience {
		t.Errorf("got %v", pong)
	}
}

// A node takes a million subscriptions. The one beyond its limit is told when to come again, and harms no other.
func TestSubscriptionBeyondTheLimitOfANode(t *testing.T) {
	bubble.Run(t, testSubscriptionBeyondTheLimitOfANode)
}

func testSubscriptionBeyondTheLimitOfANode(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{Server: func(_ string, o *rpc.Options) { o.Limits.MaxTailSubscriptions = 2 }})
	s := w.gateway(nil)
	d := s.connect(`"user": "a", "device": "d"`)
	for d.read().GetCaughtUp() == nil { // the broadcasts
	}
	d.ask(`"subscribe": {"timelines": [{"timeline": "a"}]}`)
	w.append("a", 1, 1)
	d.receive(0, 1)
	d.ask(`"subscribe": {"timelines": [{"timeline": "b"}]}`)
	f := d.next()
	for f.GetEnded() == nil {
		f = d.next()
	}
	p := f.GetEnded()
	if p.GetTitle() != "OVERLOADED" || p.GetRetryAfterMillis() == 0 || p.GetMetadata()["timeline"] != "b" {
		t.Errorf("got %v", p)
	}
	w.append("a", 1, 1)
	d.receive(1, 2)
}

func TestElsewhereIsChecked(t *testing.T) {
	t.Parallel()
	for _, bad := range []string{"", "b", "ftp://b", "https://", "https://b/", "https://b?x", "https://u@b"} {
		if gatewayname.Check("a", []string{"https://b:8443/chat", bad}) == nil {
			t.Errorf("%q is taken", bad)
		}
	}
}
