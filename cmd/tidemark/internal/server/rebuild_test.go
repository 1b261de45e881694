package server

import (
	"context"
	"errors"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/rpc"
	"tidemark/testbed/rpctest"
)

// A node that waits to be added does not know whether the damaged node is still a member.
func TestRebuildThroughANodeWithoutACluster(t *testing.T) {
	cluster := rpctest.Start(t, 1, rpctest.Options{Server: func(id string, o *rpc.Options) {
		if id == "n2" {
			o.Limits.LeaderWait = time.Millisecond
		}
	}})
	address := cluster.Join("n2").Address
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	// The caller gives up between two attempts, once it was refused. A fixed time may be over before that.
	var refused atomic.Int64
	giveUp := client.WithObserver(func(a client.Attempt) {
		if errors.Is(a.Err, tidemark.ErrNoLeader) && refused.Add(1) == 2 {
			cancel()
		}
	})
	c, err := client.New([]string{address}, giveUp, client.WithStallTimeout(30*time.Second))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	dir := t.TempDir()
	if moved, err := Rebuild(ctx, dir, "n1", c, time.Now()); !errors.Is(err, tidemark.ErrNoLeader) {
		t.Errorf("moved to %q, %v", moved, err)
	}
	if _, err := os.Stat(dir); err != nil {
		t.Error(err)
	}
}
