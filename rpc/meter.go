package rpc

import (
	"bufio"
	"context"
	"encoding/binary"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
)

const (
	// callBytes is about what a call takes before it has a request: a stream of gRPC, and a goroutine.
	callBytes = 8 << 10
	// messageBytes is about what a queued message takes beside its own bytes.
	messageBytes = 128
	// maxFrameBytes is the largest payload that gRPC accepts in a frame.
	maxFrameBytes = 16 << 10
	prefaceBytes  = 24
	// noStream is an id that no client can open. gRPC drops its data, and returns the connection's window.
	noStream = 1<<31 - 2
)

// meteredConn charges the messages of a connection to its account, by following the frames in both directions.
//
// gRPC (v1.85) offers no other means. It returns a connection's window on receipt, shows no request before that is
// whole, and reports no release of a small reply or of one that is queued on a dead connection.
//
// A request is charged whole when its length arrives. If it has no room, the rest of its stream is dropped. Not
// reading would stop all calls of the connection, also those that are about to free memory.
type meteredConn struct {
	net.Conn
	budget  *overload.Budget
	account *overload.Account
	opened  time.Time
	// asked says that goAway was called.
	asked atomic.Bool

	// writer is held during a write, and guards out.
	writer sync.Mutex
	out    framePosition

	// These belong to the reader. Read returns bytes of one frame at a time, and left is the rest of that frame. When
	// gRPC begins a call, headers is therefore the header of that call's first frame.
	in      *bufio.Reader
	left    int
	headers frameHeader

	mu    sync.Mutex // guards the fields below, and those of all calls
	calls map[uint32]*meteredCall
	// cancelled has the calls that the client has reset during a write. gRPC drops their replies only after it.
	cancelled []*meteredCall
	writing   bool
}

func newMeteredConn(conn net.Conn, budget *overload.Budget) *meteredConn {
	return &meteredConn{
		Conn: conn, budget: budget, account: budget.Open(func() { go conn.Close() }), opened: time.Now(),
		in: bufio.NewReaderSize(conn, 2*maxFrameBytes), left: prefaceBytes, calls: map[uint32]*meteredCall{},
	}
}

// meteredCall is one stream of a meteredConn.
type meteredCall struct {
	conn *meteredConn
	id   uint32
	// kind is what replies are charged as, and most bounds a request that is accepted.
	kind overload.Kind
	most int

	in, out messagePosition
	// unread and unsent have the charge of each message, the oldest first. taken is that of the request that the
	// handler has, and of the call itself until its first request is done.
	unread, unsent []int64
	taken          int64
	// first saves a unary call the allocation of both lists.
	first [2]int64
	// refused says that no request follows those in unread, and whole that the client has sent all.
	refused, whole bool
	// received says that the handler has had a request.
	received, ended bool
	// requested and sent wake the handler. Both are made on demand.
	requested, sent chan struct{}
}

// begin returns the call whose headers gRPC has just read. Only the reader may call it.
func (c *meteredConn) begin(kind overload.Kind, most int) *meteredCall {
	call := &meteredCall{conn: c, id: c.headers.stream(), kind: kind, most: most, whole: c.headers.endsStream()}
	call.unread, call.unsent = call.first[:0:1], call.first[1:1]
	call.taken = int64(callBytes + c.headers.length())
	if call.refused = !c.account.Take(overload.Unread, call.taken); call.refused {
		c.account.Add(overload.Unread, call.taken)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.calls[call.id] = call
	return call
}

// Read implements net.Conn.
func (c *meteredConn) Read(p []byte) (int, error) {
	if c.left == 0 {
		if err := c.nextFrame(); err != nil {
			return 0, err
		}
	}
	n, err := c.in.Read(p[:min(len(p), c.left)])
	c.left -= n
	return n, err
}

// nextFrame looks at a frame before gRPC gets it. A frame that breaks the protocol is left to gRPC.
func (c *meteredConn) nextFrame() error {
	frame, err := c.in.Peek(frameHeaderBytes)
	if err != nil {
		return err
	}
	h := frameHeader(frame)
	size := frameHeaderBytes + h.length()
	switch {
	case h.kind() == headersFrame:
		c.headers = h
	case h.kind() == resetFrame:
		c.reset(h.stream())
	case h.kind() == dataFrame && h.length() <= maxFrameBytes:
		if frame, err = c.in.Peek(size); err != nil {
			return err
		}
		if !c.receive(&h, frame[frameHeaderBytes:]) {
			binary.BigEndian.PutUint32(frame[frameStreamOffset:], noStream)
		}
	}
	c.left = size
	return nil
}

func (c *meteredConn) reset(id uint32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if call := c.calls[id]; call != nil && c.writing {
		delete(c.calls, id)
		c.cancelled = append(c.cancelled, call)
	} else if call != nil {
		call.end()
	}
}

// receive charges the requests that begin in a frame of data, and reports whether its call gets the frame.
func (c *meteredConn) receive(h *frameHeader, data []byte) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	call := c.calls[h.stream()]
	if call == nil {
		return h.stream() == 0 // gRPC closes the connection for that
	}
	if call.refused {
		return false
	}
	if h.flags()&paddedFlag != 0 && len(data) > 0 {
		data = data[1:max(1, len(data)-int(data[0]))]
	}
	for len(data) > 0 && !call.refused {
		var begun bool
		if data, begun, _ = call.in.advance(data); begun {
			call.announce(call.in.length(), len(data))
		}
	}
	call.whole = call.whole || h.endsStream()
	if len(call.unread) > 0 || call.refused || call.whole {
		signal(call.requested)
	}
	return true
}

// announce charges a request of a size, or refuses it. rest is how much of the present frame follows its length.
func (m *meteredCall) announce(size, rest int) {
	if size > requests.MaxBytes && m.most == requests.MaxBytes {
		size = streamWindow // gRPC refuses it in its own words, and takes no more
	}
	if charge := int64(size + messageBytes); size <= m.most && m.conn.account.Take(overload.Unread, charge) {
		m.unread = append(m.unread, charge)
		return
	}
	m.refused = true
	m.taken += int64(rest)
	m.conn.account.Add(overload.Unread, int64(rest))
}

// write is called with writer held.
func (c *meteredConn) write(p []byte) (int, error) {
	c.mu.Lock()
	c.writing = true
	c.follow(p)
	c.mu.Unlock()
	n, err := c.Conn.Write(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, call := range c.cancelled {
		call.end()
	}
	c.cancelled, c.writing = nil, false
	return n, err
}

// sawData releases the replies that end in a part of a frame. gRPC pads no frame.
func (c *meteredConn) sawData(stream uint32, data []byte) {
	for call := c.calls[stream]; call != nil && len(data) > 0; {
		var whole bool
		if data, _, whole = call.out.advance(data); whole && len(call.unsent) > 0 {
			c.account.Add(call.kind, -pop(&call.unsent))
			signal(call.sent)
		}
	}
}

// Close implements net.Conn.
func (c *meteredConn) Close() error {
	c.account.Close()
	return c.Conn.Close()
}

// end releases all that the call holds. The caller holds the connection's mu.
func (m *meteredCall) end() {
	for _, charge := range m.unread {
		m.taken += charge
	}
	m.conn.account.Add(overload.Unread, -m.taken)
	for _, charge := range m.unsent {
		m.conn.account.Add(m.kind, -charge)
	}
	m.unread, m.unsent, m.taken, m.ended = nil, nil, 0, true
	delete(m.conn.calls, m.id)
	signal(m.requested)
	signal(m.sent)
}

// awaitRequest waits until the next request has room or none will come, and reports false if it was refused. It
// releases the request before. If ctx ends, gRPC reports that when the handler receives.
func (m *meteredCall) awaitRequest(ctx context.Context) bool {
	m.conn.mu.Lock()
	defer m.conn.mu.Unlock()
	if m.received {
		m.release()
	}
	m.await(ctx, &m.requested, func() bool { return len(m.unread) > 0 || m.refused || m.whole })
	if len(m.unread) == 0 {
		return !m.refused
	}
	m.taken, m.received = m.taken+pop(&m.unread), true
	return true
}

// handOver releases the request of a unary call, which the service charges from here on.
func (m *meteredCall) handOver() {
	m.conn.mu.Lock()
	defer m.conn.mu.Unlock()
	m.release()
}

func (m *meteredCall) release() {
	m.conn.account.Add(overload.Unread, -m.taken)
	m.taken = 0
}

// queue charges a reply that takes so much memory, until its last byte is written. If it is dispensable and has no
// room, queue reports false.
func (m *meteredCall) queue(charge int64, dispensable bool) bool {
	m.conn.mu.Lock()
	defer m.conn.mu.Unlock()
	switch {
	case m.ended:
		return true
	case !dispensable:
		m.conn.account.Add(m.kind, charge)
	case !m.conn.account.Take(m.kind, charge):
		return false
	}
	m.unsent = append(m.unsent, charge)
	return true
}

// awaitSent returns when all replies are written, or when ctx ends.
func (m *meteredCall) awaitSent(ctx context.Context) {
	m.conn.mu.Lock()
	defer m.conn.mu.Unlock()
	m.await(ctx, &m.sent, func() bool { return len(m.unsent) == 0 })
}

// await gives up the connection's mu until done, or until the call or ctx ends.
func (m *meteredCall) await(ctx context.Context, wake *chan struct{}, done func() bool) {
	for !done() && !m.ended && ctx.Err() == nil {
		if *wake == nil {
			*wake = make(chan struct{}, 1)
		}
		woken := *wake
		m.conn.mu.Unlock()
		select {
		case <-woken:
		case <-ctx.Done():
		}
		m.conn.mu.Lock()
	}
}

func signal(wake chan struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// pop removes the first of a list. A list of one keeps its memory.
func pop(list *[]int64) int64 {
	first := (*list)[0]
	if len(*list) == 1 {
		*list = (*list)[:0]
	} else {
		*list = (*list)[1:]
	}
	return first
}

// messagePosition follows the messages of a stream. Each has a flag and its length in four bytes before it.
type messagePosition struct {
	prefix [5]byte
	// have is how much of the next prefix has come, and left how much of the present message is still to come.
	have, left int
}

func (m *messagePosition) length() int { return int(binary.BigEndian.Uint32(m.prefix[1:])) }

// advance moves to the end of a prefix or of a message, if data reaches there, and returns the rest of data.
func (m *messagePosition) advance(data []byte) (rest []byte, begun, whole bool) {
	if m.left > 0 {
		n := min(m.left, len(data))
		m.left -= n
		return data[n:], false, m.left == 0
	}
	n := copy(m.prefix[m.have:], data)
	if m.have += n; m.have < len(m.prefix) {
		return nil, false, false
	}
	m.have, m.left = 0, m.length()
	return data[n:], true, m.left == 0
}
