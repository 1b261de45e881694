// Package longstop gives tests a cluster that trusts no clock, as after a long stop.
package longstop

import (
	"sync/atomic"
	"time"

	"tidemark/raftnode"
	"tidemark/testbed/rpctest"
)

// Length is how long the cluster is down. It then deletes nothing by age for an hour.
const Length = 2 * time.Hour

// Clock is the wall clock of all nodes of a cluster. The zero value is right.
type Clock struct{ ahead atomic.Int64 }

// Options returns those of a cluster with the clock.
func (c *Clock) Options() rpctest.Options {
	return rpctest.Options{Raft: func(_ string, cfg *raftnode.Config) {
		cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(c.ahead.Load())) }
	}}
}

// Pass stops all nodes, moves the clock on by Length, and starts them again.
func (c *Clock) Pass(cluster *rpctest.Cluster) {
	for _, node := range cluster.Nodes() {
		node.Stop()
	}
	c.ahead.Add(int64(Length))
	for _, node := range cluster.Nodes() {
		node.Start()
	}
	cluster.WaitReady()
}
