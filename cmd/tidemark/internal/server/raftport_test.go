package server

import (
	"context"
	"net"
	"testing"

	"tidemark"
	"tidemark/node"
	"tidemark/raftnode"
	"tidemark/testbed/must"
)

// A promotion takes a member for dead if its Raft port accepts no connection.
func TestTheRaftPortAnswersBeforeRaftRuns(t *testing.T) {
	t.Parallel()
	n := startLonely(t, lonelyReserve/8)
	s := n.server
	answers := func() bool {
		conn, err := net.Dial("tcp", s.cfg.RaftListen)
		if err == nil {
			conn.Close()
		}
		return err == nil
	}
	n.until("status", tidemark.ErrDiskFull, n.reason)
	if !answers() {
		t.Error("a node that waits for disk space looks dead")
	}
	n.end()
	if answers() {
		t.Error("a node that has ended holds its port")
	}

	// Raft replays its log between these two hooks.
	wiring := s.nodeConfig()
	wiring.BeforeRaft = func(p *node.Parts, cfg *raftnode.Config) error {
		err := s.beforeRaft(p, cfg)
		release := cfg.BeforeListen
		cfg.BeforeListen = func() {
			if !answers() {
				t.Error("a node that replays its log looks dead")
			}
			release()
		}
		return err
	}
	ctx, stop := context.WithCancel(t.Context())
	wiring.Started = func(*node.Parts) { stop() }
	s.node = node.New(wiring)
	must.Get(0, s.node.Run(ctx))
}
