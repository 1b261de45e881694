package peer

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"tidemark/internal/overload/ratelog"
)

// TransportConfig configures a Transport. The zero value of each field means its default. The
// functions are called concurrently and must not block.
type TransportConfig struct {
	// Timeout bounds one outbound Raft call; for a snapshot, each 256 KiB of it. A follower answers
	// after its fsync, so the timeout must be longer than a tolerable disk stall. Default 5 s.
	Timeout time.Duration
	// MaxPool is the number of idle connections kept per peer. Default 3: Raft replicates, sends
	// heartbeats and asks for votes concurrently.
	MaxPool int
	// MaxMessageBytes bounds one inbound Raft message, without the body of a snapshot. It must be
	// enough for MaxAppendEntries entries of the largest size. Default 64 MiB.
	MaxMessageBytes int
	// StallTimeout is how long the other side of an inbound connection may pause within a message
	// or a snapshot, and how long it may leave a response unread. Raft's main loop waits for the
	// bytes of a snapshot: without the timeout, a paused leader would block its follower for ever.
	// Default 30 s.
	StallTimeout time.Duration
	// AdmitSnapshot, if not nil, is called before an InstallSnapshot with a body of size bytes
	// reaches Raft's main loop. An error refuses the snapshot.
	AdmitSnapshot func(size int64) error
	// ReceivedSnapshot, if not nil, is called for each part of an InstallSnapshot's body. Raft's
	// main loop reads the body to its end, even if it refuses the snapshot.
	ReceivedSnapshot func()
	// ResumeSnapshot, if not nil, is called when sending data to a member has failed. If it returns
	// true, the InstallSnapshot is repeated with the body rest of size bytes. It may block while Sends
	// holds.
	ResumeSnapshot func(id, address string, term uint64, data io.Reader) (rest io.Reader, size int64, ok bool)
	// Committed, if not nil, returns the commit index to send to followers, given Raft's commit
	// index.
	Committed func(index uint64) uint64
	// Follows, if not nil, reports whether this node currently follows that leader in that term,
	// and returns the last index of its log. A heartbeat of this leader changes nothing. If Raft's
	// main loop is busy for HeartbeatPatience, for example in a slow fsync, the Transport therefore
	// answers the heartbeat itself. Otherwise a leader whose followers are slow at the same time
	// would assume that it is cut off.
	Follows func(leader string, term uint64) (lastLog uint64, ok bool)
	// Sends, if not nil, reports whether this node still replicates its log to the member at that
	// address, as the leader of that term. While it does, calls that fail are retried.
	Sends func(id, address string, term uint64) bool
	// OnReplicated, if not nil, is called after each attempt to send the log to a member, and before
	// a snapshot is sent. err is nil if the member has accepted an AppendEntries. Otherwise its text
	// continues a sentence that begins with the member's id. Heartbeats do not count.
	OnReplicated func(id string, term uint64, err error)
	// BeforeAppend, if not nil, is called before a valid AppendEntries reaches Raft's main loop, and
	// may change it. Heartbeats do not pass it.
	BeforeAppend func(request *raft.AppendEntriesRequest)
	// CandidateID, if not nil, returns the id under which Raft sees a request for a vote or a pre-vote.
	// Raft only looks the id up in its configuration; it gives the vote to the sender's address.
	CandidateID func(id string) string
	// Rest is how long a member that has the whole log, and knows that it is committed, gets no further request but
	// heartbeats. Default 0. With more, the node must call LogGrew.
	Rest time.Duration
	// HeartbeatPatience is how long a heartbeat waits for Raft's main loop. Default 100 ms.
	HeartbeatPatience time.Duration
	// OnStreamEnded, if not nil, is called after an inbound Raft connection has ended.
	OnStreamEnded func(peer string)
	// OnVoted, if not nil, is called after this node has granted or refused its vote to a peer,
	// with the time that it took. OnVoteRefused, if not nil, is called after a peer has refused its
	// vote to this node. Pre-votes do not count.
	OnVoted       func(candidate string, term uint64, granted bool, took time.Duration)
	OnVoteRefused func(voter string, term uint64)
	// OnInvalid, if not nil, is called for each inbound message that was refused.
	OnInvalid func(peer string, err error)
	// Logger receives errors of streams and refused messages; nil discards them.
	Logger *slog.Logger
	// RaftLogger is the logger of raft's own transport, which makes the outbound calls; nil
	// discards.
	RaftLogger hclog.Logger
}

func (c TransportConfig) withDefaults() TransportConfig {
	c.Timeout = cmp.Or(c.Timeout, 5*time.Second)
	c.MaxPool = cmp.Or(c.MaxPool, 3)
	c.MaxMessageBytes = cmp.Or(c.MaxMessageBytes, 64<<20)
	c.StallTimeout = cmp.Or(c.StallTimeout, 30*time.Second)
	if c.AdmitSnapshot == nil {
		c.AdmitSnapshot = func(int64) error { return nil }
	}
	if c.ReceivedSnapshot == nil {
		c.ReceivedSnapshot = func() {}
	}
	if c.Committed == nil {
		c.Committed = func(index uint64) uint64 { return index }
	}
	if c.Sends == nil {
		c.Sends = func(string, string, uint64) bool { return false }
	}
	if c.OnReplicated == nil {
		c.OnReplicated = func(string, uint64, error) {}
	}
	if c.BeforeAppend == nil {
		c.BeforeAppend = func(*raft.AppendEntriesRequest) {}
	}
	if c.CandidateID == nil {
		c.CandidateID = func(id string) string { return id }
	}
	c.HeartbeatPatience = cmp.Or(c.HeartbeatPatience, 100*time.Millisecond)
	if c.OnStreamEnded == nil {
		c.OnStreamEnded = func(string) {}
	}
	if c.OnVoted == nil {
		c.OnVoted = func(string, uint64, bool, time.Duration) {}
	}
	if c.OnVoteRefused == nil {
		c.OnVoteRefused = func(string, uint64) {}
	}
	if c.OnInvalid == nil {
		c.OnInvalid = func(string, error) {}
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.RaftLogger == nil {
		c.RaftLogger = hclog.NewNullLogger()
	}
	return c
}

// Transport is the raft.Transport of a node. It makes outbound calls with a raft.NetworkTransport,
// and embeds it because Raft checks the method set to see whether pre-votes are possible. It
// decodes and validates inbound messages itself, and passes all of them to Raft's main loop,
// including heartbeats (but see TransportConfig.Follows).
type Transport struct {
	*raft.NetworkTransport
	cfg     TransportConfig
	id      string
	local   raft.ServerAddress
	streams raft.StreamLayer
	rpcs    chan raft.RPC
	done    chan struct{}
	once    sync.Once
	wg      sync.WaitGroup
	heard   hearing
	resting resting
	// failures limits log lines about broken streams and refused messages, by kind and peer.
	failures ratelog.Lines[string]

	mu      sync.Mutex
	inbound map[*Conn]struct{}

	planted plantedHeartbeats
}

// NewTransport starts a Transport on the Raft streams of m. Closing it, as raft.Raft does when it
// shuts down, refuses further Raft streams and leaves m open.
func NewTransport(m *Mux, cfg TransportConfig) *Transport {
	cfg = cfg.withDefaults()
	layer := streamLayer{m.queues[KindRaft], m}
	t := &Transport{
		NetworkTransport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Logger:  cfg.RaftLogger,
			Stream:  dialOnly{layer, newQueue(m.advertise)},
			MaxPool: cfg.MaxPool,
			// With 1, AppendEntriesPipeline returns ErrPipelineReplicationNotSupported, and Raft
			// makes one call at a time. Its pipelined replication can hang for ever after a disk
			// stall of a follower.
			MaxRPCsInFlight: 1,
			Timeout:         cfg.Timeout,
		}),
		cfg:     cfg,
		id:      m.cfg.NodeID,
		local:   raft.ServerAddress(m.advertise),
		streams: layer,
		rpcs:    make(chan raft.RPC),
		done:    make(chan struct{}),
		inbound: map[*Conn]struct{}{},
	}
	t.wg.Go(t.listen)
	return t
}

// Consumer implements raft.Transport. Each call in the channel is valid by itself. Raft decides
// whether it matches the node's state.
func (t *Transport) Consumer() <-chan raft.RPC { return t.rpcs }

// LocalAddr implements raft.Transport.
func (t *Transport) LocalAddr() raft.ServerAddress { return t.local }

// SetHeartbeatHandler implements raft.Transport. It ignores the handler, which would change Raft's
// term and state in the goroutine of a connection, while a leader's main loop is about to write
// them into an entry.
func (t *Transport) SetHeartbeatHandler(handler func(raft.RPC)) {
	t.planted.setHandler(handler)
}

// AppendEntriesPipeline implements raft.Transport. It always returns
// raft.ErrPipelineReplicationNotSupported.
func (t *Transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	return t.NetworkTransport.AppendEntriesPipeline(id, Target(id, target))
}

// retryStale repeats a call that failed on a stale connection: after a restart of the peer, each
// pooled connection breaks at its first use. The library would treat that as the peer's answer, and
// a candidate would wait for seconds. The call must be idempotent.
func (t *Transport) retryStale(call func() error) error {
	err := call()
	for range t.cfg.MaxPool {
		if !errors.Is(err, io.EOF) && !errors.Is(err, syscall.ECONNRESET) && !errors.Is(err, syscall.EPIPE) {
			break
		}
		err = call()
	}
	return err
}

// RequestVote implements raft.Transport.
func (t *Transport) RequestVote(id raft.ServerID, target raft.ServerAddress,
	args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	err := t.retryStale(func() error {
		return t.NetworkTransport.RequestVote(id, Target(id, target), args, resp)
	})
	if err == nil && !resp.Granted {
		t.cfg.OnVoteRefused(string(id), args.Term)
	}
	return err
}

// RequestPreVote implements raft.WithPreVote.
func (t *Transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress,
	args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.retryStale(func() error {
		return t.NetworkTransport.RequestPreVote(id, Target(id, target), args, resp)
	})
}

// TimeoutNow implements raft.Transport.
func (t *Transport) TimeoutNow(id raft.ServerID, target raft.ServerAddress,
	args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return t.retryStale(func() error {
		return t.NetworkTransport.TimeoutNow(id, Target(id, target), args, resp)
	})
}

// Campaign makes this node's Raft stand for election now, as if the leader had transferred
// leadership to it: without a pre-vote, and voters grant their votes although they know a leader.
// Raft's safety does not depend on when elections start, but the caller must have asked a quorum
// whether it wants this one. Campaign returns when Raft's main loop has accepted the request.
//
// It closes pooled connections first, so that votes are requested on new ones. After a partition a
// pooled connection may be dead without an error, and the library would wait for it.
func (t *Transport) Campaign(ctx context.Context) error {
	t.NetworkTransport.CloseStreams()
	answer := make(chan raft.RPCResponse, 1)
	select {
	case t.rpcs <- raft.RPC{Command: &raft.TimeoutNowRequest{RPCHeader: t.header()}, RespChan: answer}:
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-t.done:
		return raft.ErrTransportShutdown
	}
	select {
	case r := <-answer:
		return r.Error
	case <-t.done:
		return raft.ErrTransportShutdown
	}
}

// StepDown turns this node's Raft into a follower without a leader, if it is asking for pre-votes
// in that term. It passes an AppendEntries without a sender and without entries to Raft. That
// changes neither the term nor the log, and in a later term it has no effect.
func (t *Transport) StepDown(ctx context.Context, term uint64) {
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	request := &raft.AppendEntriesRequest{RPCHeader: header, Term: term}
	select {
	case t.rpcs <- raft.RPC{Command: request, RespChan: make(chan raft.RPCResponse, 1)}:
	case <-ctx.Done():
	case <-t.done:
	}
}

// Inject passes a request to this node's own Raft, and reports whether Raft has accepted it. Nothing validates the
// request: it must be one that the leader of its term could have sent.
func (t *Transport) Inject(ctx context.Context, request *raft.AppendEntriesRequest) (accepted bool) {
	answer := make(chan raft.RPCResponse, 1)
	select {
	case t.rpcs <- raft.RPC{Command: request, RespChan: answer}:
	case <-ctx.Done():
		return false
	case <-t.done:
		return false
	}
	select {
	case r := <-answer:
		response, _ := r.Response.(*raft.AppendEntriesResponse)
		return r.Error == nil && response != nil && response.Success
	case <-ctx.Done():
	case <-t.done:
	}
	return false
}

func (t *Transport) header() raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(t.id), Addr: []byte(t.local)}
}

// Disconnect closes the Raft connections that a peer has opened. Raft's main loop reads a snapshot to its
// end. If the leader that sends it has failed, this node could not vote for another one until then.
func (t *Transport) Disconnect(peer string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for c := range t.inbound {
		if c.Peer() == peer {
			// Closing a TLS connection can take five seconds if the other end does not read.
			go c.Close()
		}
	}
}

// CloseStreams closes all current connections. New ones are still possible.
func (t *Transport) CloseStreams() {
	t.NetworkTransport.CloseStreams()
	t.closeInbound()
}

// Close implements raft.WithClose. It waits for all goroutines that serve inbound streams.
func (t *Transport) Close() error {
	var err error
	t.once.Do(func() {
		close(t.done)
		err = t.streams.Close()
		t.NetworkTransport.CloseStreams()
		if e := t.NetworkTransport.Close(); err == nil {
			err = e
		}
		t.closeInbound()
		t.wg.Wait()
	})
	return err
}

func (t *Transport) closeInbound() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for c := range t.inbound {
		c.Close()
	}
}
