package gateway

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// The devices of these tests use coder/websocket, which shares no code with the gateway.

// patience bounds each wait of a test.
const patience = time.Minute

func within(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx
}

func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	wait.Until(t, patience, what, condition)
}

// world is a cluster, and a client that may do everything.
type world struct {
	*rpctest.Cluster
	t           *testing.T
	credentials signin.Credentials
	sdk         *client.Client
}

func newWorld(t *testing.T, nodes int, o rpctest.Options) *world {
	w := &world{Cluster: rpctest.Start(t, nodes, o), t: t}
	network := client.WithDialOptions(bubble.DialOption(t))
	if o.Secure {
		must.Get(w.Certificates.FirstKey(within(t), w.Addresses(), network))
		w.credentials = w.Certificates.AsAdmin
	}
	w.sdk = must.Get(w.credentials.Client(w.Addresses(), network))
	t.Cleanup(func() { w.sdk.Close() })
	return w
}

// append appends messages with payloads of a size.
func (w *world) append(id tidemark.TimelineID, messages, size int) (last *client.AppendResult) {
	ctx, pending := within(w.t), make([]*client.Pending, messages)
	for i := range pending {
		pending[i] = must.Get(w.sdk.AppendAsync(ctx, client.Draft{Timeline: id, Payload: make([]byte, size)}))
	}
	for _, p := range pending {
		last = must.Get(p.Wait(ctx))
	}
	return last
}

// site is a gateway behind a real HTTP server.
type site struct {
	*Gateway
	t      *testing.T
	server *httptest.Server
}

// options are those of a gateway of this cluster.
func (w *world) options() Options {
	o := DefaultOptions()
	o.Endpoints = w.Addresses()
	o.Credentials = w.credentials
	o.Heartbeat = time.Hour
	o.DialOptions = append(o.DialOptions, bubble.DialOption(w.t))
	return o
}

// gateway starts one. change may be nil.
func (w *world) gateway(change func(*Options)) *site {
	o := w.options()
	if change != nil {
		change(&o)
	}
	s := &site{Gateway: must.Get(New(within(w.t), o)), t: w.t}
	s.server = bubble.StartHTTP(w.t, s, func(h *httptest.Server) { h.Listener = s.Listener(h.Listener) })
	w.t.Cleanup(func() {
		s.Close()
		s.server.Close()
		if n, feeds := len(s.allSessions()), s.feeds(); n+len(s.users) > 0 {
			w.t.Errorf("%d sessions of %d users and %d feeds are left", n, len(s.users), feeds)
		}
	})
	return s
}

// feeds counts the gateway's subscriptions in the cluster.
func (s *site) feeds() (n int) {
	for i := range s.hub.shards {
		shard := &s.hub.shards[i]
		shard.mu.Lock()
		n += len(shard.feeds)
		shard.mu.Unlock()
	}
	return n
}

// request sends a request such as "POST /v1/push" with headers such as "Accept: text/plain".
func (s *site) request(line, body string, headers ...string) *http.Response {
	method, path, _ := strings.Cut(line, " ")
	request := must.Get(http.NewRequestWithContext(within(s.t), method, s.server.URL+path, strings.NewReader(body)))
	request.Header = headerOf(append(headers, "Content-Type: application/json"))
	return must.Get(s.server.Client().Do(request))
}

func (s *site) want(status int, line, body string, headers ...string) string {
	s.t.Helper()
	response := s.request(line, body, headers...)
	defer response.Body.Close()
	text := string(must.Get(io.ReadAll(response.Body)))
	if response.StatusCode != status {
		s.t.Errorf("%s %s: got %s %s, want %d", line, body, response.Status, text, status)
	}
	return text
}

func headerOf(lines []string) http.Header {
	header := http.Header{}
	for _, line := range lines {
		name, value, _ := strings.Cut(line, ": ")
		header.Add(name, value)
	}
	return header
}

// device is one WebSocket.
type device struct {
	t    *testing.T
	conn *websocket.Conn
	// news came while the device waited for an answer.
	news []*pb.GatewayFrame
	// parts are the rest of an envelope. frames counts the messages of the WebSocket that were read.
	parts  []*pb.GatewayFrame
	frames int
	// bytes is the size of those messages.
	bytes int
}

func (s *site) dial(protocol string, headers ...string) *device {
	d := &device{t: s.t}
	conn, _, err := websocket.Dial(within(d.t), s.server.URL+connectPath, &websocket.DialOptions{
		HTTPClient: s.server.Client(), Subprotocols: []string{protocol}, HTTPHeader: headerOf(headers),
	})
	if err != nil {
		s.t.Fatal(err)
	}
	d.conn = conn
	conn.SetReadLimit(-1)
	s.t.Cleanup(func() { conn.CloseNow() })
	return d
}

// dialTCP opens a bare connection. It ends with the test.
func (s *site) dialTCP() net.Conn {
	conn := must.Get(bubble.Dial(s.t, s.server.Listener.Addr().String()))
	s.t.Cleanup(func() { conn.Close() })
	return conn
}

// connect says hello with the fields of a JSON object, and waits for the welcome.
func (s *site) connect(hello string, args ...any) *device {
	s.t.Helper()
	d := s.dial(ProtobufProtocol)
	if answer := d.ask(`"hello": {`+hello+`}`, args...); answer.GetWelcome() == nil {
		s.t.Fatalf("the answer to a hello is %v", answer)
	}
	return d
}

// send sends a frame with the fields of a JSON object.
func (d *device) send(fields string, args ...any) {
	d.write(`"id": 7, `+fields, args...)
}

// write is send without an id.
func (d *device) write(fields string, args ...any) {
	encoded, kind := []byte("{"+fmt.Sprintf(fields, args...)+"}"), websocket.MessageText
	if strings.HasSuffix(d.conn.Subprotocol(), ".proto") {
		request := &pb.DeviceFrame{}
		must.Get(0, protojson.Unmarshal(encoded, request))
		encoded, kind = must.Get(proto.Marshal(request)), websocket.MessageBinary
	}
	_ = d.conn.Write(within(d.t), kind, encoded) // the next read says more
}

// read returns the next frame, or the next part of an envelope.
func (d *device) read() (f *pb.GatewayFrame) {
	d.t.Helper()
	if len(d.parts) == 0 {
		if f = d.readMessage(); len(f.GetFrames()) == 0 || !strings.Contains(d.conn.Subprotocol(), ".v2.") {
			return f
		}
		d.parts = f.GetFrames()
	}
	f, d.parts = d.parts[0], d.parts[1:]
	return f
}

func (d *device) readMessage() *pb.GatewayFrame {
	d.t.Helper()
	d.frames++
	kind, encoded, err := d.conn.Read(within(d.t))
	if err != nil {
		d.t.Fatal(err)
	}
	d.bytes += len(encoded)
	f, unmarshal := &pb.GatewayFrame{}, proto.Unmarshal
	if kind == websocket.MessageText {
		unmarshal = protojson.Unmarshal
	}
	return must.Get(f, unmarshal(encoded, f))
}

// ask returns the answer to a request, or a goodbye.
func (d *device) ask(fields string, args ...any) *pb.GatewayFrame {
	d.t.Helper()
	for d.send(fields, args...); ; {
		f := d.read()
		if f.GetId() == 7 || f.GetGoodbye() != nil {
			return f
		}
		d.news = append(d.news, f)
	}
}

// next returns the next news, but for the beginning of the broadcasts.
func (d *device) next() (f *pb.GatewayFrame) {
	d.t.Helper()
	for f == nil || f.GetCaughtUp().GetTimeline() == broadcastTimeline {
		if len(d.news) > 0 {
			f, d.news = d.news[0], d.news[1:]
		} else {
			f = d.read()
		}
	}
	return f
}

// receive reads the messages of one timeline between two SeqIds. Each must come once, and in order.
func (d *device) receive(after, last uint64) {
	d.t.Helper()
	for after < last {
		f := d.next()
		if f.GetMessages() == nil && f.GetCaughtUp().GetSeqId() != after || f.GetEnded() != nil {
			d.t.Fatalf("after message %d comes %v", after, f)
		}
		for _, m := range f.GetMessages().GetMessages() {
			if after++; m.GetSeqId() != after {
				d.t.Fatalf("got message %d, want %d", m.GetSeqId(), after)
			}
		}
	}
}

// goodbye reads to the end of the session.
func (d *device) goodbye(reason string, code int) (p *pb.Problem) {
	d.t.Helper()
	for p == nil {
		p = d.next().GetGoodbye()
	}
	_, _, err := d.conn.Read(within(d.t))
	if p.GetTitle() != reason || int(websocket.CloseStatus(err)) != code || !strings.Contains(err.Error(), reason) {
		d.t.Errorf("the session ends with %v and %v, want %s and %d", p, err, reason, code)
	}
	return p
}
