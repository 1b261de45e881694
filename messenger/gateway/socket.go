package gateway

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/gobwas/httphead"
	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsflate"

	"tidemark"
	"tidemark/internal/overload"
	"tidemark/messenger/gateway/internal/salvage"
	pb "tidemark/rpc/tidemarkv1"
)

// The subprotocols of a WebSocket. The first known one in a device's offer holds. Without one, that is JSONProtocol.
const (
	ProtobufProtocol   = "tidemark.v1.proto"
	JSONProtocol       = "tidemark.v1.json"
	ProtobufProtocolV2 = "tidemark.v2.proto"
	JSONProtocolV2     = "tidemark.v2.json"
)

var subprotocols = map[string]struct {
	protocol
	encoding
}{
	ProtobufProtocol: {version1, asProtobuf}, JSONProtocol: {version1, asJSON},
	ProtobufProtocolV2: {version2, asProtobuf}, JSONProtocolV2: {version2, asJSON},
}

const (
	connectPath = "/v1/connect"
	// helloTime and maxHelloBytes bound what a stranger gets.
	helloTime     = 10 * time.Second
	maxHelloBytes = 64 << 10
	// maxMessageBytes has room for the largest append as JSON.
	maxMessageBytes = 512 << 10
	// maxFragments bounds the fragments of a message, and the control frames before and between them.
	maxFragments = 256
)

// socket is the link of a WebSocket (RFC 6455). It keeps no buffer while it is idle.
type socket struct {
	conn     net.Conn
	encoding encoding
	session  *session
	life     life
	// early was read and not taken yet. It belongs to the reader.
	early []byte
	// done waits for the reader.
	done sync.WaitGroup
}

func (g *Gateway) serveSocket(w http.ResponseWriter, r *http.Request, _ []byte) error {
	if r.Header.Get("Upgrade") == "" {
		return tidemark.Invalid("Upgrade", "must be websocket; /v1/events needs none")
	}
	upgrader := ws.HTTPUpgrader{
		Timeout: helloTime,
		Protocol: func(name string) bool {
			_, known := subprotocols[name]
			return known
		},
	}
	compression := wsflate.Extension{Parameters: wsflate.DefaultParameters}
	if g.options.Compress {
		upgrader.Negotiate = func(offer httphead.Option) (httphead.Option, error) {
			accepted, err := compression.Negotiate(offer)
			if err != nil { // RFC 7692, section 7: such an offer is declined, and the next one may do
				return httphead.Option{}, nil
			}
			return accepted, nil
		}
	}
	conn, buffers, handshake, err := upgrader.Upgrade(r, w)
	if err != nil { // the library has answered
		if conn != nil {
			conn.Close()
		}
		return nil
	}
	spoken := subprotocols[cmp.Or(handshake.Protocol, JSONProtocol)]
	c := &socket{conn: conn, encoding: spoken.encoding}
	if _, agreed := compression.Accepted(); agreed {
		c.encoding += asDeflatedProtobuf
	}
	if early, _ := buffers.Peek(buffers.Reader.Buffered()); len(early) > 0 {
		c.early = bytes.Clone(early)
	}
	s := g.newSession(c, tokenOf(r.Context()))
	s.protocol = spoken.protocol
	if offersCredit(r) {
		s.useCredit()
	}
	c.session = s
	c.done.Add(1)
	// A browser does not show a page the status of a handshake, so a refusal is a goodbye too.
	if err := g.admit(s, r); err != nil {
		s.close(g.goodbyeOf(err))
	}
	c.listen(s, true)
	return nil
}

// listen has a new goroutine take the next message. Decoding makes a stack grow, which an idle session would keep.
func (c *socket) listen(s *session, first bool) {
	patience := 2 * s.gateway.options.Heartbeat
	if first {
		patience = helloTime
	}
	idle := idleConnOf(c.conn)
	if idle != nil && len(c.early) == 0 { // TLS may have some of the next message already
		next := make([]byte, 1)
		idle.hasty = true
		if n, _ := c.conn.Read(next); n > 0 {
			c.early = next
		}
		idle.hasty = false
	}
	if idle != nil {
		idle.takeReceived() // the handshake earns no time
	}
	c.life = life{patience: patience}
	if !c.allow(patience) {
		go c.drain()
		return
	}
	go func() {
		// This is where an idle session waits. It calls little, so the smallest stack is enough.
		if idle != nil && len(c.early) == 0 {
			idle.await()
		}
		c.read(s, first)
	}()
}

// allow gives the reader a time from now on, unless the session is closed: hurry must not be undone.
func (c *socket) allow(patience time.Duration) bool {
	s := c.session
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		_ = c.conn.SetReadDeadline(time.Now().Add(patience)) // fails only if the next read does
	}
	return !s.closed
}

func (c *socket) read(s *session, first bool) {
	text, message, err := c.readMessage(s)
	if err == nil {
		err = c.take(s, text, message, first)
		s.settleRequests(len(message))
	}
	s.account.Set(overload.Unread, 0)
	if err == nil {
		c.listen(s, false)
		return
	}
	s.close(s.gateway.goodbyeOfReader(err))
	s.gateway.markOffline(s)
	c.drain()
}

// markOffline ends the presence of a closed session. Its release may take goodbyeTime more, and does if the device
// has vanished.
func (g *Gateway) markOffline(s *session) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.unregister(s)
}

// drain ends the reader. To close with unread data would reset the connection, and the device might lose the goodbye.
func (c *socket) drain() {
	_, _ = io.Copy(io.Discard, c.conn)
	c.done.Done()
}

func (c *socket) take(s *session, text bool, message []byte, first bool) error {
	format := salvage.Protobuf
	switch {
	case text && !utf8.Valid(message):
		return violation{ws.StatusInvalidFramePayloadData, tidemark.Invalid("frame", "must be UTF-8")}
	case text != c.encoding.isText():
		return violation{ws.StatusUnsupportedData, tidemark.Invalid("frame", "must be text for JSON, and else binary")}
	case text:
		format = salvage.JSON
	}
	r, err := decodeRequest(format, message)
	if first {
		err = cmp.Or(err, r.fault())
	}
	if err != nil {
		return violation{ws.StatusInvalidFramePayloadData, err}
	}
	if first && r.GetHello() == nil {
		return violation{ws.StatusPolicyViolation, tidemark.Invalid("frame", "must be a hello first")}
	}
	s.gateway.metrics.received.Add(float64(len(message)))
	if err := s.ask(r); err != nil {
		return violation{ws.StatusPolicyViolation, err}
	}
	return nil
}

// violation is what a device has done wrong, with its close code.
type violation struct {
	code ws.StatusCode
	error
}

// errClosed says that the device has sent a close frame.
var errClosed = errors.New("closed by the device")

func (g *Gateway) goodbyeOfReader(err error) *goodbye {
	if v, ok := errors.AsType[violation](err); ok {
		return &goodbye{v.code, g.door.Problem(v.error)}
	}
	if broken, ok := errors.AsType[ws.ProtocolError](err); ok {
		err := tidemark.Invalid("frame", "breaks RFC 6455: %v", broken)
		return &goodbye{ws.StatusProtocolError, g.door.Problem(err)}
	}
	switch {
	case errors.Is(err, errClosed):
		return &goodbye{code: ws.StatusNormalClosure}
	case errors.Is(err, os.ErrDeadlineExceeded):
		return g.silent()
	}
	return nil
}

// Read implements io.Reader. It goes on beyond the deadline while the connection makes progress.
func (c *socket) Read(p []byte) (int, error) {
	for len(c.early) == 0 {
		n, err := c.conn.Read(p)
		c.life.countReceived(c.conn, n)
		if n > 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
			return n, err
		}
		if more := c.life.more(c.conn); more <= 0 || !c.allow(more) {
			return 0, err
		}
	}
	n := copy(p, c.early)
	if c.early = c.early[n:]; len(c.early) == 0 {
		c.early = nil
	}
	return n, nil
}

// messageLimit returns the most bytes that a message may have now.
func (s *session) messageLimit() int {
	if s.credentials.signedIn() {
		return maxMessageBytes
	}
	return maxHelloBytes
}

// readMessage returns the next message, and answers the control frames on the way. It takes
// memory as bytes arrive, not as they are announced.
func (c *socket) readMessage(s *session) (text bool, _ []byte, _ error) {
	var message []byte
	state, deflated := ws.StateServerSide, false
	for range maxFragments {
		header, compressed, err := c.readHeader(state)
		deflated = deflated || compressed
		switch limit := s.messageLimit(); {
		case err != nil:
		case header.OpCode.IsControl():
			err = c.control(s, header)
		case header.Length > int64(limit-len(message)):
			err = tooBig(limit)
		default:
			before := len(message)
			message, err = c.readMore(message, int(header.Length))
			ws.Cipher(message[before:], header.Mask, 0)
			text = text || header.OpCode == ws.OpText
			if header.Fin && deflated && err == nil {
				inflated, err := inflate(message, limit)
				return text, inflated, err
			} else if header.Fin {
				return text, message, err
			}
			state = state.Set(ws.StateFragmented)
		}
		if err != nil {
			return false, nil, err
		}
	}
	return false, nil, violation{ws.StatusPolicyViolation,
		tidemark.Invalid("frame", "must come within %d fragments and control frames", maxFragments)}
}

// readMore appends n bytes to a message, in steps that at most double it.
func (c *socket) readMore(message []byte, n int) (_ []byte, err error) {
	const firstStep = 512
	for end := len(message) + n; len(message) < end && err == nil; {
		from := len(message)
		step := min(end-from, max(from, firstStep))
		if from+step > chargeStep && !c.session.account.Take(overload.Unread, int64(step)) {
			return nil, violation{closeTryLater, errNoMemory}
		}
		message = append(message, make([]byte, step)...)
		_, err = io.ReadFull(c, message[from:])
	}
	return message, err
}

func (c *socket) readHeader(state ws.State) (header ws.Header, compressed bool, err error) {
	header, err = ws.ReadHeader(c)
	if errors.Is(err, ws.ErrHeaderLengthMSB) {
		err = ws.ProtocolError(err.Error())
	}
	if err == nil && c.encoding.isDeflated() {
		header, compressed, err = wsflate.UnsetBit(header)
	}
	if err == nil {
		err = ws.CheckHeader(header, state)
	}
	return header, compressed, err
}

func tooBig(limit int) error {
	return violation{ws.StatusMessageTooBig, tidemark.Invalid("frame", "must be at most %d bytes", limit)}
}

func (c *socket) control(s *session, header ws.Header) error {
	payload := make([]byte, header.Length)
	if _, err := io.ReadFull(c, payload); err != nil {
		return err
	}
	ws.Cipher(payload, header.Mask, 0)
	switch {
	case header.OpCode == ws.OpPing:
		s.sendIfRoom(controlFrame(ws.OpPong, payload))
		return nil
	case header.OpCode == ws.OpPong:
		return nil
	case len(payload) > 0: // one byte gives the code 0, which is refused
		code, reason := ws.ParseCloseFrameData(payload)
		if code >= closeRestart && code <= closeBadGateway { // the library knows only the codes of RFC 6455
			code = ws.StatusNormalClosure
		}
		if err := ws.CheckCloseFrameData(code, reason); err != nil {
			return err
		}
	}
	return errClosed
}

func (c *socket) name() string { return "websocket" }

// write sends all frames by one system call.
func (c *socket) write(frames []*frame) (int, error) {
	parts, err := frames[0].encoded(c.encoding)
	if err != nil {
		return 0, err
	}
	if len(frames) == 1 {
		return c.conn.Write(parts[0])
	}
	joined := joinBuffers.Get().(*bytes.Buffer)
	defer joinBuffers.Put(joined)
	joined.Reset()
	for _, f := range frames {
		if parts, err = f.encoded(c.encoding); err != nil {
			return 0, err
		}
		joined.Write(parts[0])
	}
	return c.conn.Write(joined.Bytes())
}

var joinBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

func (c *socket) hurry() { _ = c.conn.SetDeadline(time.Now().Add(goodbyeTime)) }

func (c *socket) finish(bye *goodbye) {
	if bye != nil {
		frames := []*frame{bye.closeFrame()}
		if bye.problem != nil {
			last := newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Goodbye{Goodbye: bye.problem}})
			frames = []*frame{last, frames[0]}
		}
		_, err := c.write(frames)
		if half, ok := c.conn.(interface{ CloseWrite() error }); err == nil && ok && half.CloseWrite() == nil {
			c.done.Wait()
		}
	}
	c.conn.Close()
}
