package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/roundtrip"
	"tidemark/internal/socket"
)

// Mux owns the Raft port. It accepts and dials connections, performs the handshake, and passes each
// connection to the listener of its kind.
type Mux struct {
	cfg       Config
	listener  net.Listener
	advertise string
	queues    map[Kind]*queue
	conns     connSet
	pending   pendingSet
	refusals  refusalLog
	// roundTrips are those to the other nodes, by id.
	roundTrips roundtrip.Table

	// ctx ends when the Mux closes; wg counts its goroutines.
	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup
	once   sync.Once
	closed error
}

// Listen starts to accept connections. A connection that is accepted before anybody calls Accept of
// its listener waits for at most HandshakeTimeout.
func Listen(cfg Config) (*Mux, error) {
	cfg = cfg.withDefaults()
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	l := cfg.Listener
	if l == nil {
		var err error
		if l, err = listenTCP(cfg.Listen); err != nil {
			return nil, fmt.Errorf("listen for the other nodes on %s: %w", cfg.Listen, err)
		}
	}
	advertise, err := advertised(cfg.Advertise, l.Addr())
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	m := &Mux{cfg: cfg, listener: l, advertise: advertise}
	m.ctx, m.cancel = context.WithCancel(context.Background())
	m.queues = map[Kind]*queue{
		KindRaft:      newQueue(advertise),
		KindGRPC:      newQueue(advertise),
		KindAPI:       newQueue(advertise),
		KindQuestions: newQueue(advertise),
	}
	m.conns.init(cfg.MaxConns, cfg.MaxConnsPerPeer)
	m.pending.limit = cfg.MaxHandshakes
	m.refusals.logger = cfg.Logger
	if m.cfg.DialContext == nil {
		m.cfg.DialContext = dialTCP
	}
	m.wg.Go(m.acceptLoop)
	return m, nil
}

// advertised returns the address at which other nodes reach this one. It fails for an address that
// they cannot dial, such as 0.0.0.0, before that gets into the cluster's configuration.
func advertised(given string, listen net.Addr) (string, error) {
	address := given
	if address == "" {
		address = listen.String()
	}
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return "", fmt.Errorf("advertised Raft address %q: %w", address, err)
	}
	if ip := net.ParseIP(host); host == "" || (ip != nil && ip.IsUnspecified()) {
		return "", fmt.Errorf("advertised Raft address %q cannot be reached from other nodes: set one that can",
			address)
	}
	return address, nil
}

// Advertise returns the address at which other nodes reach this one.
func (m *Mux) Advertise() string { return m.advertise }

// StreamLayer returns the listener and dialer for Raft streams. Its Dial needs an address made by
// Target. Closing it refuses further Raft streams and leaves the Mux open.
func (m *Mux) StreamLayer() raft.StreamLayer { return streamLayer{m.queues[KindRaft], m} }

// GRPCListener returns the listener for connections of KindGRPC.
func (m *Mux) GRPCListener() net.Listener { return m.queues[KindGRPC] }

// APIListener returns the listener for connections of KindAPI.
func (m *Mux) APIListener() net.Listener { return m.queues[KindAPI] }

// Disconnect closes every connection with a node, in both directions. Call it after the node was
// removed from the configuration, when IsMember returns false for it.
func (m *Mux) Disconnect(id string) { m.conns.closeOf(id) }

// Dismiss is Disconnect for a member that was just removed. The connections on which it forwards calls stay open for
// the grace: one of those calls may be its own removal, which has yet to be answered.
func (m *Mux) Dismiss(id string, grace time.Duration) {
	forwards := func(c *Conn) bool { return c.inbound && c.kind == KindAPI }
	m.conns.closeWhere(func(c *Conn) bool { return c.peer == id && !forwards(c) }, false)
	for _, c := range m.conns.matching(func(c *Conn) bool { return c.peer == id }) {
		time.AfterFunc(grace, func() { c.Close() })
	}
}

// Conns returns the number of open connections by kind.
func (m *Mux) Conns() map[Kind]int { return m.conns.count() }

// Close stops listening, closes every connection, and waits for all goroutines of the Mux. Later
// calls return the same error.
func (m *Mux) Close() error {
	m.once.Do(func() {
		m.cancel()
		m.closed = m.listener.Close()
		m.pending.closeAll()
		for _, q := range m.queues {
			q.Close()
		}
		m.conns.closeAll()
		m.wg.Wait()
	})
	return m.closed
}

// acceptLoop accepts connections until the Mux closes. After an error, such as a shortage of file
// descriptors, it pauses and tries again.
func (m *Mux) acceptLoop() {
	const firstDelay, maxDelay = 5 * time.Millisecond, time.Second
	delay := firstDelay
	for {
		conn, err := m.listener.Accept()
		if err == nil {
			delay = firstDelay
			conn = socket.Wrap(conn)
			// Goroutines start in any order. If each added its own, older connections could evict a newer one.
			if m.pending.add(conn) {
				m.wg.Go(func() { m.accept(conn) })
			} else {
				conn.Close()
			}
			continue
		}
		if m.ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
			return
		}
		m.cfg.Logger.Error("cannot accept a connection on the Raft port", "error", err, "retry_in", delay)
		select {
		case <-time.After(delay):
		case <-m.ctx.Done():
			return
		}
		delay = min(2*delay, maxDelay)
	}
}

func (m *Mux) refused(r Refusal) {
	m.refusals.log(r)
	m.cfg.OnRefused(r)
}
