//go:build linux

package nemesis

import (
	"context"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/jepsen/host"
)

// stalling is a node that commits nothing for a time after each of its starts, and then an entry every millisecond.
type stalling struct {
	*node
	idle    time.Duration
	started time.Time
}

func (s *stalling) Start() error {
	s.started = time.Now()
	return s.node.Start()
}

func (s *stalling) Stats(context.Context) (host.Stats, error) {
	index := 100 + uint64(max(0, time.Since(s.started)-s.idle)/time.Millisecond)
	return host.Stats{Term: 2, LastLogIndex: index, CommitIndex: index}, nil
}

// withStalling is a cluster of such nodes.
type withStalling struct {
	*cluster
	stalling []host.Node
}

func (c withStalling) Nodes() []host.Node { return append([]host.Node(nil), c.stalling...) }

// Both acts of a script last until entries are committed, and the harm tells of an act in which none were.
func TestScriptsWaitForCommits(t *testing.T) {
	const slow = 10 * time.Second
	for name, script := range map[string]func(context.Context, *World) (Harm, error){
		"part-kill": partKill, "pause-kill": pauseKill,
	} {
		for idle, idleActs := range map[time.Duration]int{slow: 0, time.Hour: 2} {
			synctest.Test(t, func(t *testing.T) {
				begun := time.Now()
				c := withStalling{cluster: newCluster(3)}
				for _, n := range c.nodes {
					c.stalling = append(c.stalling, &stalling{node: n.(*node), idle: idle, started: begun})
				}
				harm, err := script(t.Context(), &World{Cluster: c, Rand: rand.New(rand.NewPCG(1, 1))})
				if err != nil {
					t.Fatal(err)
				}
				took := time.Since(begun)
				if took < 2*slow || strings.Count(harm.Detail, "too little was committed") != idleActs {
					t.Errorf("%s with nodes that are idle for %v ended after %v: %s", name, idle, took, harm.Detail)
				}
			})
		}
	}
}
