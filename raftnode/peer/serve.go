package peer

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
)

// readBuffer is the size of a connection's read buffer.
const readBuffer = 256 << 10

// keepMessageBuffer is the largest message buffer that a connection reuses for the next message.
const keepMessageBuffer = 1 << 20

// decodeHandle lets the decoder allocate all bytes of an entry at once. That is safe because
// readMessage has read as many bytes as the lengths claim.
var decodeHandle = func() *codec.MsgpackHandle {
	h := &codec.MsgpackHandle{}
	h.MaxInitLen = 1 << 20
	return h
}()

func (t *Transport) listen() {
	for {
		conn, err := t.streams.Accept()
		if err != nil {
			return
		}
		c := conn.(*Conn)
		t.mu.Lock()
		t.inbound[c] = struct{}{}
		t.mu.Unlock()
		t.heard.opened(c.Peer())
		t.wg.Go(func() {
			t.serve(c)
			t.mu.Lock()
			delete(t.inbound, c)
			t.mu.Unlock()
			t.heard.ended(c.Peer())
			t.cfg.OnStreamEnded(c.Peer())
		})
		// Close may have closed the connections in the set just before this one was added.
		select {
		case <-t.done:
			c.Close()
		default:
		}
	}
}

// session serves one inbound Raft stream. The other end is a raft.NetworkTransport without
// pipelining: it sends one request at a time and waits for the response.
type session struct {
	t    *Transport
	conn *Conn
	r    *bufio.Reader
	w    *bufio.Writer
	enc  *codec.Encoder
	buf  []byte
}

func (t *Transport) serve(conn *Conn) {
	defer conn.Close()
	w := bufio.NewWriter(conn)
	s := &session{
		t: t, conn: conn, w: w,
		r:   bufio.NewReaderSize(conn, readBuffer),
		enc: codec.NewEncoder(w, &codec.MsgpackHandle{}),
	}
	for {
		err := s.next()
		if err == nil {
			continue
		}
		var invalid *invalidRPCError
		switch {
		case errors.As(err, &invalid):
			s.reportInvalid(err)
		case !isIOError(err) && !errors.Is(err, raft.ErrTransportShutdown):
			t.failures.Warn(t.cfg.Logger, "stream of "+conn.Peer(),
				"a Raft stream broke", "peer", conn.Peer(), "error", err)
		}
		return
	}
}

func (s *session) reportInvalid(err error) {
	s.t.failures.Warn(s.t.cfg.Logger, "message of "+s.conn.Peer(),
		"a Raft message was refused", "peer", s.conn.Peer(), "error", err)
	s.t.cfg.OnInvalid(s.conn.Peer(), err)
}

// next serves one request. Any error ends the stream: after a message that does not decode, the
// start of the next one is unknown.
func (s *session) next() error {
	// A stream may be idle between messages for any time. TCP keepalive ends dead connections, and
	// MaxConnsPerPeer bounds them until then.
	s.conn.SetReadDeadline(time.Time{})
	kind, err := s.r.ReadByte()
	if err != nil {
		return err
	}
	command, err := s.readCommand(kind)
	if err != nil {
		return err
	}
	snapshot, isSnapshot := command.(*raft.InstallSnapshotRequest)
	if err := s.admit(command); err != nil {
		err = invalidRPC("%w", err)
		s.reportInvalid(err)
		if err := s.respond(raft.RPCResponse{Error: err}); err != nil || !isSnapshot {
			return err
		}
		// The peer is sending the body of the refused snapshot. Closing the stream ends that.
		return io.EOF
	}
	respCh := make(chan raft.RPCResponse, 1)
	rpc := raft.RPC{Command: command, RespChan: respCh}
	if isSnapshot {
		body := &snapshotBody{s: s, left: snapshot.Size}
		defer body.end()
		rpc.Reader = body
	}
	switch command.(type) {
	case *raft.AppendEntriesRequest:
		defer s.t.heard.begin(s.conn.Peer())()
	case *raft.RequestVoteRequest:
		defer s.t.heard.voting()()
	}
	asked := time.Now()
	if err := s.t.dispatch(s.conn.Peer(), rpc); err != nil {
		return err
	}
	select {
	case resp := <-respCh:
		if vote, ok := resp.Response.(*raft.RequestVoteResponse); ok && resp.Error == nil {
			s.t.cfg.OnVoted(s.conn.Peer(), command.(*raft.RequestVoteRequest).Term, vote.Granted, time.Since(asked))
		}
		if err := s.respond(resp); err != nil {
			return err
		}
	case <-s.t.done:
		return raft.ErrTransportShutdown
	}
	if isSnapshot {
		// The sender does not reuse the connection.
		return io.EOF
	}
	return nil
}

// dispatch passes a request of a peer to Raft's main loop. If the main loop stays busy for
// HeartbeatPatience, it answers a heartbeat itself where answerHeartbeat allows that.
func (t *Transport) dispatch(peer string, rpc raft.RPC) error {
	if t.planted.handle(rpc) {
		return nil
	}
	var busy <-chan time.Time
	if t.cfg.Follows != nil && isHeartbeat(rpc.Command) {
		busy = time.After(t.cfg.HeartbeatPatience)
	}
	for {
		select {
		case t.rpcs <- rpc:
			return nil
		case <-busy:
			if t.answerHeartbeat(peer, rpc) {
				return nil
			}
			busy = nil
		case <-t.done:
			return raft.ErrTransportShutdown
		}
	}
}

// answerHeartbeat answers a heartbeat instead of Raft's main loop if this node follows its sender,
// and reports whether it did. The answer only says that this node's term was that of the heartbeat
// at one moment. Unlike the library's own fast path, it changes no state: that path can raise the
// term while the main loop uses it (hashicorp/raft #695).
func (t *Transport) answerHeartbeat(peer string, rpc raft.RPC) bool {
	request := rpc.Command.(*raft.AppendEntriesRequest)
	lastLog, ok := t.cfg.Follows(peer, request.Term)
	if ok {
		rpc.Respond(&raft.AppendEntriesResponse{
			RPCHeader: t.header(), Term: request.Term, LastLog: lastLog, Success: true,
		}, nil)
	}
	return ok
}

// isHeartbeat recognizes a heartbeat by the same fields as raft.NetworkTransport.
func isHeartbeat(command any) bool {
	a, ok := command.(*raft.AppendEntriesRequest)
	return ok && a.Term != 0 && a.PrevLogEntry == 0 && a.PrevLogTerm == 0 &&
		len(a.Entries) == 0 && a.LeaderCommitIndex == 0
}

// readCommand reads and decodes the message after the byte that holds its type.
func (s *session) readCommand(kind byte) (any, error) {
	command := newCommand(kind)
	if command == nil {
		return nil, invalidRPC("unknown type %d", kind)
	}
	if cap(s.buf) > keepMessageBuffer {
		s.buf = nil
	}
	var err error
	s.buf, err = readMessage(stallReader{s.r, s}, s.buf[:0], s.t.cfg.MaxMessageBytes)
	if err != nil {
		return nil, err
	}
	if err := codec.NewDecoderBytes(s.buf, decodeHandle).Decode(command); err != nil {
		return nil, invalidRPC("%T does not decode: %v", command, err)
	}
	return command, nil
}

// admit decides whether a decoded message may reach Raft. The sender receives the error.
func (s *session) admit(command any) error {
	if err := validate(command, s.conn.Peer()); err != nil {
		return err
	}
	switch c := command.(type) {
	case *raft.AppendEntriesRequest:
		c.LeaderCommitIndex = provenCommit(c)
		if !isHeartbeat(c) {
			s.t.cfg.BeforeAppend(c)
		}
	case *raft.RequestVoteRequest:
		c.ID = []byte(s.t.cfg.CandidateID(string(c.ID)))
	case *raft.RequestPreVoteRequest:
		c.ID = []byte(s.t.cfg.CandidateID(string(c.ID)))
	case *raft.InstallSnapshotRequest:
		if err := s.t.cfg.AdmitSnapshot(c.Size); err != nil {
			return fmt.Errorf("snapshot of %d bytes: %w", c.Size, err)
		}
	}
	return nil
}

// provenCommit returns the commit index of a request, but at most the last entry that the request proves
// to be in the receiver's log, as Figure 2 of the Raft paper has it. The library's receiver goes up to the
// end of its own log, where entries of a former leader can stand that were never committed. It would apply
// them if the leader committed others in their places after it had prepared the request.
func provenCommit(a *raft.AppendEntriesRequest) uint64 {
	return min(a.LeaderCommitIndex, a.PrevLogEntry+uint64(len(a.Entries)))
}

// respond writes the error, then the response, as raft.NetworkTransport reads them.
func (s *session) respond(resp raft.RPCResponse) error {
	s.conn.SetWriteDeadline(time.Now().Add(s.t.cfg.StallTimeout))
	message := ""
	if resp.Error != nil {
		message = resp.Error.Error()
	}
	if err := s.enc.Encode(message); err != nil {
		return err
	}
	if err := s.enc.Encode(resp.Response); err != nil {
		return err
	}
	return s.w.Flush()
}

// snapshotBody reads the body of a snapshot. Each read must end within StallTimeout. After the last
// byte, the peer waits for this node's answer, and hearing notes that.
type snapshotBody struct {
	s        *session
	left     int64
	answered func()
	// broken is the first error. The library continues to read after an error, and would wait for
	// the peer again.
	broken error
}

func (b *snapshotBody) Read(p []byte) (int, error) {
	if b.broken != nil {
		return 0, b.broken
	}
	if b.left <= 0 {
		return 0, io.EOF
	}
	b.s.conn.SetReadDeadline(time.Now().Add(b.s.t.cfg.StallTimeout))
	n, err := b.s.r.Read(p[:min(int64(len(p)), b.left)])
	b.left, b.broken = b.left-int64(n), err
	if n > 0 {
		b.s.t.heard.came(b.s.conn.Peer())
		b.s.t.cfg.ReceivedSnapshot()
	}
	if b.left == 0 {
		b.answered = b.s.t.heard.begin(b.s.conn.Peer())
	}
	return n, err
}

// end is called when the peer has its answer, or will get none.
func (b *snapshotBody) end() {
	if b.answered != nil {
		b.answered()
	}
}

// stallReader reads a message. Whenever it has to wait for bytes, they must arrive within
// StallTimeout.
type stallReader struct {
	*bufio.Reader
	s *session
}

func (r stallReader) wait() {
	if r.Buffered() == 0 {
		r.s.conn.SetReadDeadline(time.Now().Add(r.s.t.cfg.StallTimeout))
	}
}

func (r stallReader) ReadByte() (byte, error) {
	r.wait()
	return r.Reader.ReadByte()
}

func (r stallReader) Read(p []byte) (int, error) {
	r.wait()
	return r.Reader.Read(p)
}
