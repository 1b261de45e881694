package gateway

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// slowNetwork carries large writes at 300 bytes a second, and small ones at once.
type slowNetwork struct {
	net.Listener
	// quiet counts the connections whose keep-alive was turned off.
	quiet atomic.Int32
}

func (n *slowNetwork) Accept() (net.Conn, error) {
	conn, err := n.Listener.Accept()
	return &slowConn{Conn: conn, network: n}, err
}

type slowConn struct {
	net.Conn
	network *slowNetwork
	writing atomic.Bool
}

func (c *slowConn) Write(p []byte) (int, error) {
	if len(p) < 4000 {
		return c.Conn.Write(p)
	}
	c.writing.Store(true)
	defer c.writing.Store(false)
	for packet := range slices.Chunk(p, 300) {
		time.Sleep(999*time.Millisecond + time.Nanosecond) // no deadline falls on the instant between two writes
		if _, err := c.Conn.Write(packet); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (c *slowConn) Sending() (time.Duration, bool) { return 0, c.writing.Load() }

func (c *slowConn) SetKeepAlive(on bool) error {
	if !on {
		c.network.quiet.Add(1)
	}
	return nil
}

// slowSite is a gateway on a slowNetwork, with TLS and the timeouts of the real server.
func (w *world) slowSite() (*site, *slowNetwork) {
	o, network := w.options(), &slowNetwork{Listener: bubble.Listen(w.t)}
	o.Heartbeat = 10 * time.Second
	s := &site{Gateway: must.Get(New(within(w.t), o)), t: w.t}
	s.server = &httptest.Server{
		Listener: s.Listener(network),
		Config:   &http.Server{Handler: s, ReadTimeout: 10 * time.Second, WriteTimeout: time.Minute},
	}
	s.server.StartTLS()
	transport := s.server.Client().Transport.(*http.Transport)
	transport.TLSClientConfig.ServerName = "example.com"
	transport.DialContext = func(_ context.Context, _, address string) (net.Conn, error) {
		conn, err := bubble.Dial(w.t, address)
		return &slowConn{Conn: conn}, err
	}
	w.t.Cleanup(s.server.Close)
	w.t.Cleanup(s.Close)
	return s, network
}

// On a slowNetwork, largePayload takes longer than a stream lasts.
var (
	largePayload = strings.Repeat("A", 240_000)
	largeAppend  = `{"id": 2, "append": {"timeline": "a", "message_id": "m", "payload": "` + largePayload + `"}}`
)

const followingHello = `"hello": {"user": "u", "device": "d", "announce_large": true, "subscribe": [{"timeline": "a"}]}`

// awaitLarge reads frames of JSON until largePayload has come, right after its announcement. It returns the time
// between the two.
func awaitLarge(t *testing.T, next func() []byte) time.Duration {
	t.Helper()
	before, came := "", time.Now()
	for {
		frame := string(next())
		if strings.Contains(frame, largePayload) {
			if !strings.Contains(before, fmt.Sprintf(`"coming_bytes":%d,`, len(frame))) {
				t.Errorf("%d bytes come after %s", len(frame), before)
			}
			return time.Since(came)
		}
		if strings.Contains(before, "coming_bytes") {
			t.Errorf("%s was announced", frame)
		}
		before, came = frame, time.Now()
	}
}

// readBytes waits for a message however long that takes.
func (d *device) readBytes() []byte {
	_, message, err := d.conn.Read(d.t.Context())
	if err != nil {
		d.t.Fatal(err)
	}
	return message
}

func TestASlowSocketCarriesALargeMessageBothWays(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, network := newWorld(t, 1, rpctest.Options{}).slowSite()
		d := s.dial(JSONProtocolV2)
		if d.ask(followingHello); network.quiet.Load() != 1 {
			t.Error("the connection has TCP keep-alive")
		}
		must.Get(0, d.conn.Write(t.Context(), websocket.MessageText, []byte(largeAppend)))
		if took := awaitLarge(t, d.readBytes); took < maxStreamAge {
			t.Errorf("the announcement came only %v before its frame", took)
		}
		d.goodbye("SILENT", 4003)
	})
}

func TestASlowStreamCarriesALargeMessageBothWays(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, _ := newWorld(t, 1, rpctest.Options{}).slowSite()
		post := func(path, body string) *http.Response {
			response := must.Get(s.server.Client().Post(s.server.URL+path, "application/json", strings.NewReader(body)))
			t.Cleanup(func() { response.Body.Close() })
			return response
		}
		d := &streamDevice{t: t, lines: bufio.NewScanner(post(streamPathV2, "{"+followingHello+"}").Body)}
		d.lines.Buffer(nil, maxMessageBytes)
		var first struct{ ID string }
		must.Get(0, json.Unmarshal(d.data(), &first))
		if response := post(framesPath+"?stream="+first.ID, largeAppend); response.StatusCode != http.StatusNoContent {
			t.Fatalf("the upload gets %s", response.Status)
		}
		awaitLarge(t, d.data)
		if p := d.goodbye(); p.GetTitle() != "RENEWAL" {
			t.Errorf("the stream ends with %v", p)
		}
		page, err := io.ReadAll(post(pb.TimelineService_Read_FullMethodName, `{"timeline": "a"}`).Body)
		if !strings.Contains(string(page), largePayload) {
			t.Errorf("a call gets %d bytes, and %v", len(page), err)
		}
	})
}

func TestAnnouncementsAreAskedForAndIgnoreCompression(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.Compress = true })
		other := s.connect(`"user": "other", "device": "d", "subscribe": [{"timeline": "a"}]`)
		conn, _, err := websocket.Dial(within(t), s.server.URL+connectPath, &websocket.DialOptions{
			HTTPClient: s.server.Client(), CompressionMode: websocket.CompressionNoContextTakeover,
			Subprotocols: []string{JSONProtocolV2},
		})
		d := &device{t: t, conn: must.Get(conn, err)}
		defer conn.CloseNow()
		conn.SetReadLimit(-1)
		d.ask(followingHello)
		must.Get(0, conn.Write(t.Context(), websocket.MessageText, []byte(largeAppend)))
		awaitLarge(t, d.readBytes)
		for f := other.next(); f.GetMessages() == nil; f = other.next() {
			if f.GetComingBytes() != 0 {
				t.Errorf("a device that has not asked gets %v", f)
			}
		}
	})
}
