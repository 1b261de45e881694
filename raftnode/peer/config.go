package peer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"tidemark/internal/raftlog/cluster"
)

// Limits of the names in a preface.
const (
	// MaxNodeIDBytes bounds a node id.
	MaxNodeIDBytes = cluster.MaxNodeIDBytes
	// MaxIncarnationBytes bounds an incarnation; a UUID has 36.
	MaxIncarnationBytes = 64
)

// Config describes this node and the nodes that it may talk to. NodeID, Incarnation, Registry,
// IsMember and one of Listen and Listener are required. The zero value of every other field means
// its default.
//
// The functions are called concurrently and, except for DialContext, must not block. The functions
// On… must not close the Mux. Connections of strangers call them too, so they must be cheap.
type Config struct {
	// NodeID is this node's id, 1 to MaxNodeIDBytes bytes.
	NodeID string
	// Incarnation identifies this node's data directory, in 1 to MaxIncarnationBytes bytes. It is
	// chosen at random when the directory is created, and never changes.
	Incarnation string
	// Age returns the age of the data directory and the number of this process; see DirectoryState. Nil means
	// that the age is not counted.
	Age func() (age, process uint64)
	// Cluster says to which cluster the node belongs; nil accepts any.
	Cluster Cluster
	// Listen is the address to listen on, HOST:PORT.
	Listen string
	// Advertise is the address at which other nodes reach this one, HOST:PORT. Empty means the
	// address that it listens on.
	Advertise string
	// Registry remembers the incarnations of the peers.
	Registry Registry
	// IsMember decides whether a node may connect. raftnode accepts the members of the latest
	// configuration, and every node while there is none.
	IsMember func(id string) bool
	// Standing admits voters that IsMember and Registry would refuse; nil admits none.
	Standing Standing
	// OnRefused is called for every refusal, by either side.
	OnRefused func(Refusal)
	// OnAccepted is called for every connection that is established.
	OnAccepted func(peer string, kind Kind, inbound bool)
	// OnAddress is called each time a member connects, with the address at which it says it is
	// reached.
	OnAddress func(peer, address string)
	// OnDialed is called after each dial to a member. The error is nil if the member was reached.
	OnDialed func(peer, address string, err error)
	// Locate returns the current address of a member that is configured at the given one. Nil means
	// that the configured address is right.
	Locate func(peer, address string) string
	// OnNotice returns the reply to what a dialer has sent with Notify. The dialer has proved nothing.
	OnNotice func(notice []byte) (reply []byte)
	// TLS secures the connections; nil means plain TCP.
	TLS TLS
	// Listener, if not nil, is used instead of listening on Listen. The Mux closes it.
	Listener net.Listener
	// DialContext, if not nil, is used instead of a net.Dialer.
	DialContext func(ctx context.Context, network, address string) (net.Conn, error)
	// HandshakeTimeout bounds the TLS handshake and the preface together, beside their measured round trips.
	// Default 3 s.
	HandshakeTimeout time.Duration
	// DialTimeout bounds each step of a dial (TCP, TLS and the preface), beside its measured round trips.
	// Default 2 s: a heartbeat to a host that does not answer can soon be retried.
	DialTimeout time.Duration
	// MaxConns bounds the inbound connections after the preface. Default 256.
	MaxConns int
	// MaxConnsPerPeer bounds those of one peer. Raft uses about five, gRPC one and questions two, and
	// twice as many right after a restart. Default 32.
	MaxConnsPerPeer int
	// MaxHandshakes bounds the inbound connections that have not finished the preface. A new one
	// evicts the oldest. The preface of a member takes milliseconds, so strangers that hold
	// connections open cannot keep members out. Default 64.
	MaxHandshakes int
	// Logger receives refusals and errors; nil discards them.
	Logger *slog.Logger
}

// TLS adds mutual TLS to the connections. Both methods perform the whole handshake under the
// deadline that conn already has, and do not close conn if they fail.
type TLS interface {
	// Client secures a dialed connection. It must fail unless the other side proves that it is the
	// node with this id.
	Client(conn net.Conn, id string) (net.Conn, error)
	// Server secures an accepted connection and returns the node id that the other side has proved.
	// The Mux refuses the connection if the preface names another id. The id is empty for a connection
	// that is let in without TLS, while a cluster moves to TLS.
	Server(conn net.Conn) (secured net.Conn, id string, err error)
}

// Kind says what a connection carries. The values are part of the preface: never renumber them.
type Kind uint8

const (
	// KindRaft carries the messages of hashicorp/raft.
	KindRaft Kind = 1
	// KindGRPC carries the peer service.
	KindGRPC Kind = 2
	// KindAPI carries client calls that a node forwards.
	KindAPI Kind = 3
	// KindQuestions carries the small questions that reads wait for.
	KindQuestions Kind = 4
)

func (k Kind) valid() bool { return k >= KindRaft && k <= KindQuestions }

// String returns a stable lower-case name, for use as a metric label.
func (k Kind) String() string {
	switch k {
	case KindRaft:
		return "raft"
	case KindGRPC:
		return "grpc"
	case KindAPI:
		return "api"
	case KindQuestions:
		return "questions"
	}
	return fmt.Sprintf("kind_%d", uint8(k))
}

func (c Config) withDefaults() Config {
	c.HandshakeTimeout = cmp.Or(c.HandshakeTimeout, 3*time.Second)
	c.DialTimeout = cmp.Or(c.DialTimeout, 2*time.Second)
	c.MaxConns = cmp.Or(c.MaxConns, 256)
	c.MaxConnsPerPeer = cmp.Or(c.MaxConnsPerPeer, 32)
	c.MaxHandshakes = cmp.Or(c.MaxHandshakes, 64)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Age == nil {
		c.Age = func() (uint64, uint64) { return 0, 0 }
	}
	if c.Cluster == nil {
		c.Cluster = anyCluster{}
	}
	if c.Standing == nil {
		c.Standing = noStanding{}
	}
	if c.OnRefused == nil {
		c.OnRefused = func(Refusal) {}
	}
	if c.OnAddress == nil {
		c.OnAddress = func(string, string) {}
	}
	if c.OnNotice == nil {
		c.OnNotice = func([]byte) []byte { return nil }
	}
	if c.OnDialed == nil {
		c.OnDialed = func(string, string, error) {}
	}
	if c.Locate == nil {
		c.Locate = func(_, address string) string { return address }
	}
	if c.OnAccepted == nil {
		c.OnAccepted = func(string, Kind, bool) {}
	}
	return c
}

func (c Config) validate() error {
	if err := validateName("NodeID", c.NodeID, MaxNodeIDBytes); err != nil {
		return err
	}
	if err := validateName("Incarnation", c.Incarnation, MaxIncarnationBytes); err != nil {
		return err
	}
	switch {
	case c.Registry == nil:
		return errors.New("peer: Registry must be set")
	case c.IsMember == nil:
		return errors.New("peer: IsMember must be set")
	case c.Listener == nil && c.Listen == "":
		return errors.New("peer: Listen must be set")
	case c.HandshakeTimeout < 0 || c.DialTimeout < 0:
		return errors.New("peer: HandshakeTimeout and DialTimeout must not be negative")
	case c.MaxConns < 0 || c.MaxConnsPerPeer < 0 || c.MaxHandshakes < 0:
		return errors.New("peer: MaxConns, MaxConnsPerPeer and MaxHandshakes must not be negative")
	}
	return nil
}

func validateName(field, name string, limit int) error {
	if name == "" || len(name) > limit {
		return fmt.Errorf("peer: %s has %d bytes; limit is 1 to %d bytes", field, len(name), limit)
	}
	return nil
}
