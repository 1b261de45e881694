package client_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"testing"

	"tidemark/client"
	"tidemark/raftnode"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// brittleConn breaks when it has carried limit bytes, unless that is 0.
type brittleConn struct {
	net.Conn
	written    int64
	limit, all *atomic.Int64
}

func (c *brittleConn) Write(p []byte) (int, error) {
	if limit := c.limit.Load(); limit > 0 && c.written >= limit {
		return 0, errors.Join(errors.New("the connection broke"), c.Close())
	}
	n, err := c.Conn.Write(p)
	c.written += int64(n)
	c.all.Add(int64(n))
	return n, err
}

// No connection carries a third of the snapshot. It arrives all the same, and about once.
func TestRealSnapshotResumes(t *testing.T) { bubble.Run(t, testRealSnapshotResumes) }
func testRealSnapshotResumes(t *testing.T) {
	const messages, payloadBytes = 100, 80 << 10
	var limit, sent atomic.Int64
	cluster := rpctest.Start(t, 3, rpctest.Options{Raft: func(_ string, cfg *raftnode.Config) {
		cfg.TrailingTime, cfg.TrailingBytes = 0, 0
		dial := cfg.DialContext
		cfg.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := dial(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return &brittleConn{Conn: conn, limit: &limit, all: &sent}, nil
		}
	}})
	ctx := testContext(t)
	leader, away := cluster.Leader(), cluster.Followers()[0]
	away.Stop()
	c := dialReal(t, []string{leader.Address})
	random, payload := rand.NewChaCha8([32]byte{}), make([]byte, payloadBytes)
	for range messages {
		_, _ = random.Read(payload)
		if _, err := c.Append(ctx, client.Draft{Timeline: "conv/1", Payload: payload}); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := c.Cluster().At(leader.Address).TakeSnapshot(ctx); err != nil {
		t.Fatal(err)
	}
	limit.Store(2 << 20)
	sent.Store(0)
	away.Start()
	cluster.WaitApplied()
	if size := int64(messages * payloadBytes); sent.Load() < size || sent.Load() > size+size/2 {
		t.Errorf("%d bytes were sent for a snapshot of %d", sent.Load(), size)
	}
	limit.Store(0)
	if audited, err := c.Cluster().Audit(ctx, nil); err != nil || audited.Difference != nil {
		t.Errorf("%+v, %v", audited, err)
	}
}
