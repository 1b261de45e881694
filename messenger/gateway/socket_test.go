package gateway

import (
	"bufio"
	"encoding/binary"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// The first byte of a frame.
const (
	fin, compressed           = 0x80, 0x40
	continued, text, binaryOp = 0x0, 0x1, 0x2
	closing, ping, pong       = 0x8, 0x9, 0xa
)

// raw returns a frame of up to 125 bytes, masked with zeros.
func raw(first byte, payload string) string {
	return string([]byte{first, 0x80 | byte(len(payload)), 0, 0, 0, 0}) + payload
}

// announced returns the header of a frame with a length of 64 bits.
func announced(length uint64) string {
	return string(binary.BigEndian.AppendUint64([]byte{fin | text, 0x80 | 127}, length)) + "\x00\x00\x00\x00"
}

const handshake = "GET /v1/connect HTTP/1.1\r\nHost: h\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n" +
	"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n" +
	"Sec-WebSocket-Extensions: permessage-deflate\r\n\r\n"

// exchange sends bytes right behind a handshake. It returns the pongs and the code of the close frame.
func (s *site) exchange(sent string) (pongs string, code int) {
	conn := s.dialTCP()
	defer conn.Close()
	must.Get(0, conn.SetDeadline(time.Now().Add(patience)))
	must.Get(io.WriteString(conn, handshake+sent))
	in := bufio.NewReader(conn)
	response := must.Get(http.ReadResponse(in, nil))
	if agreed := response.Header.Get("Sec-WebSocket-Extensions") != ""; agreed != s.options.Compress {
		s.t.Errorf("the handshake has %v", response.Header)
	}
	for {
		first, length := must.Get(in.ReadByte()), int(must.Get(in.ReadByte()))
		if length == 126 {
			length = int(must.Get(in.ReadByte()))<<8 | int(must.Get(in.ReadByte()))
		}
		payload := make([]byte, length)
		switch must.Get(io.ReadFull(in, payload)); first {
		case fin | pong:
			pongs += string(payload)
		case fin | closing:
			if rest, err := io.ReadAll(in); len(rest) > 0 || err != nil {
				s.t.Errorf("after the close frame come %q and %v", rest, err)
			}
			return pongs, int(binary.BigEndian.Uint16(payload))
		}
	}
}

// The numbers are the sections of the Autobahn test suite that describe the case.
func TestFramesOfEveryWrongKind(t *testing.T) { bubble.Run(t, testFramesOfEveryWrongKind) }
func testFramesOfEveryWrongKind(t *testing.T) {
	s := newWorld(t, 1, rpctest.Options{}).gateway(nil)
	const hello = `{"hello": {"user": "é", "device": "d"}}`
	split := strings.Index(hello, "é") + 1
	bye := raw(fin|closing, "\x03\xe8")
	for _, c := range []struct {
		name, sent, pongs string
		code              int
	}{
		{"2 pings and an unasked pong", raw(fin|ping, "a") + raw(fin|pong, "x") + raw(fin|ping, "b") + bye, "ab", 1000},
		{"2 long ping", "\x89\xfe\x00\x7e\x00\x00\x00\x00", "", 1002},
		{"3 reserved bit, as of a compressed bomb", raw(fin|compressed|text, hello), "", 1002},
		{"4 reserved opcode", raw(fin|3, ""), "", 1002},
		{"4 reserved control opcode", raw(fin|0xb, ""), "", 1002},
		{"5 fragmented ping", raw(ping, ""), "", 1002},
		{"5 continuation of nothing", raw(fin|continued, hello), "", 1002},
		{"5 message within a message", raw(text, "{") + raw(fin|text, hello), "", 1002},
		{"5, 6 a ping within a character",
			raw(text, hello[:split]) + raw(fin|ping, "a") + raw(fin|continued, hello[split:]) + bye, "a", 1000},
		{"6 invalid UTF-8", raw(fin|text, "\xed\xa0\x80"), "", 1007},
		{"7 close without a code", raw(fin|closing, "") + raw(fin|ping, "a"), "", 1000},
		{"7 close with half a code", raw(fin|closing, "\x03"), "", 1002},
		{"7 close with a reserved code", raw(fin|closing, "\x03\xed"), "", 1002},
		{"7 close with invalid UTF-8", raw(fin|closing, "\x03\xe8\xff"), "", 1002},
		{"unmasked", "\x81\x00", "", 1002},
		{"2^63 bytes", announced(1 << 63), "", 1002},
		{"2^63-1 bytes", announced(1<<63 - 1), "", 1009},
		{"much from a stranger", announced(maxHelloBytes + 1), "", 1009},
		{"fragments for ever", raw(text, "") + strings.Repeat(raw(continued, ""), 5000), "", 1008},
		{"a burst of control frames", strings.Repeat(raw(fin|ping, ""), 5000), "", 1008},
		{"binary for JSON", raw(fin|binaryOp, hello), "", 1003},
		{"no JSON", raw(fin|text, "{"), "", 1007},
		{"no hello", raw(fin|text, `{"ping": {}}`), "", 1008},
		{"no device", raw(fin|text, `{"hello": {"user": "a"}}`), "", 1008},
	} {
		if pongs, code := s.exchange(c.sent); pongs != c.pongs || code != c.code {
			t.Errorf("%s: got pongs %q and code %d, want %q and %d", c.name, pongs, code, c.pongs, c.code)
		}
	}
}

func TestAsksAreBounded(t *testing.T) { bubble.Run(t, testAsksAreBounded) }
func testAsksAreBounded(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(nil)
	w.append("a", 1, 200<<10)
	d := s.connect(`"user": "a", "device": "d"`)
	var many []string
	for i := range maxSubscriptions {
		many = append(many, `{"timeline": "`+strings.Repeat("t", 1+i/4)+string(rune('a'+i%4))+`"}`)
	}
	all := strings.Join(many, ",")
	if f := d.ask(`"subscribe": {"timelines": [%s, {"timeline": "x"}]}`, all); f.GetProblem() == nil {
		t.Errorf("too many at once give %v", f)
	}
	// The broadcasts count as one.
	for d.ask(`"subscribe": {"timelines": [%s]}`, all); d.next().GetEnded() == nil; {
	}
	// Answers that nobody reads stop the requests, and those the session.
	for range 1000 {
		d.send(`"read": {"timeline": "a"}`)
	}
	eventually(t, "the session is closed", func() bool { return len(s.allSessions()) == 0 && s.feeds() == 0 })
}

func TestCompressionIsAskedForAndBounded(t *testing.T) {
	bubble.Run(t, testCompressionIsAskedForAndBounded)
}

func testCompressionIsAskedForAndBounded(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(func(o *Options) { o.Compress = true })
	squeezed := func(text string) string { return string(deflate([]byte(text))) }
	bomb := squeezed(`{"hello": {}}` + strings.Repeat(" ", maxHelloBytes))
	for _, c := range []struct {
		name, sent string
		code       int
	}{
		{"a bomb", raw(compressed|text, bomb[:len(bomb)/2]) + raw(fin|continued, bomb[len(bomb)/2:]), 1009},
		{"no deflate", raw(fin|compressed|text, "\xff\xff"), 1007},
		{"invalid UTF-8 within", raw(fin|compressed|text, squeezed("\xff")), 1007},
		{"a compressed ping", raw(fin|compressed|ping, ""), 1002},
		{"a compressed continuation", raw(text, "{") + raw(fin|compressed|continued, "}"), 1002},
		{"another reserved bit", raw(fin|compressed>>1|text, "{}"), 1002},
	} {
		if _, code := s.exchange(c.sent); code != c.code {
			t.Errorf("%s: got the code %d, want %d", c.name, code, c.code)
		}
	}
	conn, _, err := websocket.Dial(within(t), s.server.URL+connectPath,
		&websocket.DialOptions{HTTPClient: s.server.Client(), CompressionMode: websocket.CompressionContextTakeover})
	asking, plain := &device{t: t, conn: must.Get(conn, err)}, s.dial(JSONProtocol)
	defer conn.CloseNow()
	conn.SetReadLimit(-1)
	const size = 100_000
	for i, d := range []*device{asking, plain} {
		d.ask(`"hello": {"user": "a", "device": "%d", "subscribe": [{"timeline": "a"}]}`, i)
	}
	asking.ask(`"append": {"timeline": "a", "message_id": "m", "payload": %q}`, strings.Repeat("A", size))
	asking.receive(0, 1)
	plain.receive(0, 1)
	eventually(t, "one device got it whole, and one compressed", func() bool {
		return valueOf(s.metrics.sent) > size && valueOf(s.metrics.sent) < size*1.1
	})
}
