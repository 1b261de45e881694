package rpctest

import (
	"context"
	"math/rand/v2"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark/client"
	"tidemark/raftnode"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/simnet"
	"tidemark/testbed/wait"
)

// distantCluster is a secure cluster of three with the default timeouts, on links that delay.
type distantCluster struct {
	*Cluster
	t       *testing.T
	network *simnet.Network
	hosts   []string
}

func startDistant(t *testing.T, roundTrip time.Duration) *distantCluster {
	d := &distantCluster{t: t, network: simnet.NewNetwork(rand.New(rand.NewPCG(1, 2)))}
	d.Cluster = Start(t, 3, Options{Secure: true, Raft: func(id string, cfg *raftnode.Config) {
		if d.hosts == nil {
			for host, address := range cfg.InitialCluster {
				d.hosts = append(d.hosts, host)
				d.network.AddHost(host, address)
			}
			d.setRoundTrip(roundTrip)
		}
		must.Get(0, cfg.Listener.Close())
		cfg.Listener, cfg.DialContext = d.network.Boot(id)
		usual := raftnode.DefaultConfig()
		cfg.HeartbeatTimeout, cfg.ElectionTimeout = usual.HeartbeatTimeout, usual.ElectionTimeout
		cfg.LeaderLeaseTimeout, cfg.PeerTimeout = usual.LeaderLeaseTimeout, usual.PeerTimeout
	}})
	return d
}

func (d *distantCluster) setRoundTrip(roundTrip time.Duration) {
	for _, from := range d.hosts {
		for _, to := range d.hosts {
			if from != to {
				d.network.SetLink(from, to, simnet.Link{Delay: roundTrip / 2})
			}
		}
	}
}

// serves fails the test unless a node answers a write and a linearizable read, by itself or through the leader.
func (d *distantCluster) serves(n *Node, within time.Duration, dial grpc.DialOption) {
	d.t.Helper()
	ctx, cancel := context.WithTimeout(d.t.Context(), within)
	defer cancel()
	sdk := must.Get(d.Certificates.AsAdmin.Client([]string{n.Address}, client.WithoutDiscovery(),
		client.WithDialOptions(dial)))
	defer sdk.Close()
	if _, err := sdk.Append(ctx, client.Draft{Timeline: "conv/a"}); err != nil {
		d.t.Fatalf("append at %s: %v", n.ID, err)
	}
	if _, err := sdk.Read(ctx, "conv/a"); err != nil {
		d.t.Fatalf("read at %s: %v", n.ID, err)
	}
}

func TestDistantNodesServe(t *testing.T) {
	for _, roundTrip := range []time.Duration{350 * time.Millisecond, 600 * time.Millisecond} {
		bubble.Subtest(t, roundTrip.String(), func(t *testing.T) {
			d, near := startDistant(t, roundTrip), bubble.DialOption(t)
			leader, followers := d.Leader(), d.Followers()
			must.Get(d.Certificates.FirstKey(t.Context(), d.Addresses(), client.WithDialOptions(near)))
			term := leader.Raft.Status(t.Context()).Term

			followers[0].Stop()
			followers[0].Start()
			d.serves(followers[0], time.Second+24*roundTrip, near)
			if now := leader.Raft.Status(t.Context()).Term; now != term {
				t.Errorf("the term has risen from %d to %d", term, now)
			}

			for _, m := range leader.Raft.Status(t.Context()).Members {
				if !m.Reachable {
					t.Errorf("%s counts as unreachable: %s", m.ID, m.Unreachable)
				}
			}

			must.Get(leader.Raft.TransferLeadership(t.Context(), followers[1].ID))
			d.serves(leader, time.Second+12*roundTrip, near)

			d.network.Down(followers[1].ID, true)
			followers[1].Crash()
			// Silence, a poll, a canvass, a vote on a new connection, and the first entry.
			wait.Until(t, 2*time.Second+10*roundTrip, "another node leads", func() bool {
				return leader.Raft.IsLeader() || followers[0].Raft.IsLeader()
			})
			d.serves(leader, time.Second+12*roundTrip, near)
		})
	}
}

// lateConn returns the first bytes after each write a round trip late.
type lateConn struct {
	net.Conn
	roundTrip time.Duration
	asked     chan struct{}
}

func (c lateConn) Write(p []byte) (int, error) {
	select {
	case c.asked <- struct{}{}:
	default:
	}
	return c.Conn.Write(p)
}

func (c lateConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	select {
	case <-c.asked:
		time.Sleep(c.roundTrip)
	default:
	}
	return n, err
}

// The three round trips of a connection take longer than a call waits for one.
func TestDistantClientConnects(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const roundTrip = 750 * time.Millisecond
		d := &distantCluster{Cluster: Start(t, 1, Options{Secure: true}), t: t}
		must.Get(d.Certificates.FirstKey(t.Context(), d.Addresses(), client.WithDialOptions(bubble.DialOption(t))))
		dial := func(ctx context.Context, address string) (net.Conn, error) {
			time.Sleep(roundTrip)
			conn, err := bubble.Dialer(t)(ctx, "tcp", address)
			return lateConn{conn, roundTrip, make(chan struct{}, 1)}, err
		}
		d.serves(d.Leader(), 16*roundTrip, grpc.WithContextDialer(dial))
	})
}
