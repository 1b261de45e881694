package raftnode

import (
	"context"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tidemark/raftnode/logstore"
)

// slowCluster has the default timeouts, and one member behind a slow link.
type slowCluster struct {
	*testCluster
	// slow is the address of that member, rate the bytes a second of its link, and carried what was sent to it.
	slow          atomic.Pointer[string]
	rate, carried atomic.Int64
}

func newSlowCluster(t *testing.T, nodes int, tune func(*Config)) *slowCluster {
	c := &slowCluster{}
	c.slow.Store(new(string))
	c.testCluster = newCluster(t, logstore.WAL, nodes, func(cfg *Config) {
		usual := DefaultConfig()
		cfg.HeartbeatTimeout, cfg.ElectionTimeout = usual.HeartbeatTimeout, usual.ElectionTimeout
		cfg.LeaderLeaseTimeout, cfg.PeerTimeout = usual.LeaderLeaseTimeout, usual.PeerTimeout
		cfg.ProbeInterval, cfg.CommitTimeout = usual.ProbeInterval, 50*time.Millisecond
		cfg.TrailingTime, cfg.SnapshotInterval = time.Second, time.Second
		dial := cfg.DialContext
		cfg.DialContext = func(ctx context.Context, network, to string) (net.Conn, error) {
			conn, err := dial(ctx, network, to)
			if err != nil {
				return nil, err
			}
			return slowConn{conn, c, to}, nil
		}
		if tune != nil {
			tune(cfg)
		}
	})
	c.propose("first")
	c.allKeepUp()
	return c
}

// slowConn delays large writes only. Small ones may be those of gRPC, whose locks would stop the bubble's clock.
type slowConn struct {
	net.Conn
	cluster *slowCluster
	to      string
}

func (c slowConn) Write(b []byte) (written int, err error) {
	if len(b) < 2<<10 || c.to != *c.cluster.slow.Load() {
		return c.Conn.Write(b)
	}
	for written < len(b) && err == nil {
		part := b[written:min(written+32<<10, len(b))]
		time.Sleep(time.Duration(len(part)) * time.Second / time.Duration(c.cluster.rate.Load()))
		var n int
		n, err = c.Conn.Write(part)
		written += n
		c.cluster.carried.Add(int64(n))
	}
	return written, err
}

func (c *slowCluster) slowDown(node *testNode, rate int64) {
	c.rate.Store(rate)
	c.slow.Store(&node.address)
}

// within is eventually for what takes minutes of virtual time.
func (c *slowCluster) within(limit time.Duration, what string, ok func() bool) {
	c.t.Helper()
	for until := time.Now().Add(limit); !ok(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(until) {
			c.t.Fatalf("not within %s: %s", limit, what)
		}
	}
}

func (c *slowCluster) allKeepUp() {
	c.t.Helper()
	for _, node := range c.followers(nil) {
		c.within(5*time.Minute, node.id+" is ready", func() bool { return node.Ready() == nil })
	}
}

// store commits entries of a size, and then enough small ones for the log to be cut after them.
func (c *slowCluster) store(entries, size int) {
	c.t.Helper()
	for range entries {
		c.propose(strings.Repeat("x", size))
	}
	time.Sleep(100 * time.Millisecond) // retention tells entries apart by their time
	for range trailingEntries + 1 {
		c.propose("small")
	}
}

// awaitCut waits until no running node has the entry at index in its log.
func (c *slowCluster) awaitCut(index uint64) {
	c.t.Helper()
	for _, node := range c.followers(nil) {
		c.within(time.Minute, node.id+" cuts its log", func() bool { return node.logs.FirstIndex() > index })
	}
}

// load proposes a command of a size at each interval, at whichever of the nodes leads, until stop is called. stop
// returns the bytes that were committed.
func load(t *testing.T, nodes []*testNode, size int, interval time.Duration) (stop func() int64) {
	ctx, cancel := context.WithCancel(t.Context())
	var committed atomic.Int64
	var wg sync.WaitGroup
	for _, node := range nodes {
		process := node.Node
		wg.Go(func() {
			for ctx.Err() == nil {
				time.Sleep(interval)
				if _, err := process.Propose(ctx, make([]byte, size)); err == nil {
					committed.Add(int64(size))
				}
			}
		})
	}
	stop = func() int64 {
		cancel()
		wg.Wait()
		return committed.Load()
	}
	t.Cleanup(func() { stop() })
	return stop
}
