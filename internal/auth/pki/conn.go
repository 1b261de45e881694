package pki

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/time/rate"
)

// Port describes how one port accepts connections.
type Port struct {
	// Protocols are offered by ALPN.
	Protocols []string
	// OnlyNodes refuses all certificates but those of nodes, and connections without one.
	OnlyNodes bool
	// Plaintext lets connections without TLS in, while a cluster moves to TLS.
	Plaintext bool
	// PlaintextAnswer is sent to a connection without TLS before it is refused.
	PlaintextAnswer string
	// Refused, if not nil, is called when a handshake fails, unless the peer has only hung up.
	Refused func(from net.Addr, err error)
}

// A handshake takes the processor for some tenths of a millisecond. These limits leave most of one core
// to the node's work, and let all clients come back within seconds after a restart.
const (
	handshakesPerSecond = 500
	// maxHandshakeWait is how long a handshake waits for its turn before it is refused.
	maxHandshakeWait = time.Second
)

// Acceptor performs the handshakes of one port.
type Acceptor struct {
	keeper     *Keeper
	port       Port
	handshakes *rate.Limiter
}

// Acceptor returns the acceptor of a port.
func (k *Keeper) Acceptor(p Port) *Acceptor {
	return &Acceptor{k, p, rate.NewLimiter(handshakesPerSecond, handshakesPerSecond)}
}

// Listener returns a listener whose connections are of the type *Conn. Accept waits for no handshake.
func (a *Acceptor) Listener(l net.Listener) net.Listener { return listener{l, a} }

type listener struct {
	net.Listener
	acceptor *Acceptor
}

func (l listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.acceptor.accept(conn), nil
}

func (a *Acceptor) accept(conn net.Conn) *Conn {
	c := &Conn{Conn: conn, keeper: a.keeper}
	c.handshake = sync.OnceValue(func() error { return a.handshake(c) })
	return c
}

// Conn is a connection whose first Read, Write or Handshake performs the handshake, under the deadlines
// that the connection has.
type Conn struct {
	// Conn is the connection below TLS.
	net.Conn
	keeper    *Keeper
	handshake func() error
	closed    atomic.Bool

	// The handshake sets these. peer is nil if the other side has shown no certificate.
	inner io.ReadWriter
	peer  *Identity
}

// NetConn returns the connection below TLS.
func (c *Conn) NetConn() net.Conn { return c.Conn }

// Handshake returns the holder of the other side's certificate, or nil if it has shown none.
func (c *Conn) Handshake() (*Identity, error) {
	if err := c.handshake(); err != nil {
		return nil, err
	}
	return c.peer, nil
}

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	if err := c.handshake(); err != nil {
		return 0, err
	}
	return c.inner.Read(p)
}

// Write implements net.Conn.
func (c *Conn) Write(p []byte) (int, error) {
	if err := c.handshake(); err != nil {
		return 0, err
	}
	return c.inner.Write(p)
}

// Close closes the connection without the closing alert of TLS, which could wait for a peer that does
// not read. All protocols here mark the ends of their messages themselves.
func (c *Conn) Close() error {
	c.closed.Store(true)
	c.keeper.forget(c)
	return c.Conn.Close()
}

// CloseWrite closes the sending side, if the connection below can.
func (c *Conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}

// recordHandshake is the first byte of every TLS connection (RFC 8446, section 5.1).
const recordHandshake = 22

func (a *Acceptor) handshake(c *Conn) (err error) {
	head := make([]byte, 4<<10) // all of a request without TLS, or closing would discard the answer
	n, err := io.ReadAtLeast(c.Conn, head, 1)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil && !hungUp(err) && a.port.Refused != nil {
			a.port.Refused(c.RemoteAddr(), err)
		}
	}()
	whole := &rewound{c.Conn, head[:n]}
	switch {
	case head[0] == recordHandshake:
	case a.port.Plaintext:
		c.inner = whole
		return nil
	default:
		_, _ = io.WriteString(c.Conn, a.port.PlaintextAnswer) // the refusal is the error
		return errors.New("the other side does not speak TLS")
	}
	if err := a.waitForTurn(); err != nil {
		return err
	}
	config := c.config(x509.ExtKeyUsageClientAuth, func(peer *Identity) error {
		if a.port.OnlyNodes && (peer == nil || !peer.Node) {
			return errors.New("the other side has shown no certificate of a node")
		}
		return nil
	})
	config.NextProtos, config.ClientAuth = a.port.Protocols, tls.RequestClientCert
	return c.secure(tls.Server(whole, config))
}

func hungUp(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

func (a *Acceptor) waitForTurn() error {
	turn := a.handshakes.Reserve()
	delay := turn.Delay()
	if delay > maxHandshakeWait {
		turn.Cancel()
		return fmt.Errorf("there are more than %d handshakes a second", handshakesPerSecond)
	}
	time.Sleep(delay)
	return nil
}

// config returns the configuration of one handshake. It verifies the other side's certificate, if there
// is one, for the usage, and then asks accept. The result is in c.peer, and counts if the handshake
// succeeds.
func (c *Conn) config(usage x509.ExtKeyUsage, accept func(*Identity) error) *tls.Config {
	m := c.keeper.current.Load()
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{m.own}, GetClientCertificate: always(&m.own),
		// Connections are long-lived: resuming one gains little, and neither do small first records.
		SessionTicketsDisabled: true, DynamicRecordSizingDisabled: true,
		// VerifyConnection does it instead, because nodes have ids and need no host names.
		InsecureSkipVerify: true,
		VerifyConnection: func(state tls.ConnectionState) error {
			if len(state.PeerCertificates) == 0 {
				return accept(nil)
			}
			chain, err := m.verify(state.PeerCertificates, usage)
			if err != nil {
				return err
			}
			peer, err := identify(chain[0], m.cluster, c.keeper.options.Members)
			if err != nil {
				return err
			}
			peer.ChainExpires = slices.MinFunc(chain, byExpiry).NotAfter
			c.peer = &peer
			return errors.Join(accept(&peer), c.keeper.track(c, chain))
		},
	}
}

func (c *Conn) secure(secured *tls.Conn) error {
	if err := secured.Handshake(); err != nil {
		c.keeper.forget(c)
		return err
	}
	c.inner = secured
	return nil
}

// rewound is a connection with the bytes that were already read from it.
type rewound struct {
	net.Conn
	head []byte
}

func (c *rewound) Read(p []byte) (int, error) {
	if c.head == nil {
		return c.Conn.Read(p)
	}
	n := copy(p, c.head)
	if c.head = c.head[n:]; len(c.head) == 0 {
		c.head = nil // frees the memory
	}
	return n, nil
}
