package sim

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service"
	"tidemark/testbed/bubble"
)

var fullDisks = flag.Int("sim.fulldisks", 1, "how many seeds to simulate of disks that fill up")

// fillingCluster is three nodes whose disks a test fills.
type fillingCluster struct {
	trapCluster
	t *testing.T
	// sent numbers the messages.
	sent int
}

const filledTimeline tidemark.TimelineID = "conv/1"

// withDisks hands the test a cluster in which each node has one message and its ballast.
func withDisks(t *testing.T, test func(*testing.T, *fillingCluster)) {
	t.Parallel()
	dir := t.TempDir()
	bubble.RunBare(t, func(t *testing.T) {
		o := Options{Seed: *first, Nodes: 3, SnapshotInterval: time.Second, TrailingTime: time.Minute}
		c := &fillingCluster{trapCluster: startForTrap(t, o, dir), t: t}
		defer c.stop(t)
		c.until("the first append", nil, func() error { return c.append(c.Nodes[0]) })
		for _, n := range c.Nodes {
			c.until("the first read", nil, func() error { return c.read(n, service.Linearizable) })
			c.await("a ballast", func() bool { return hasBallast(n) })
		}
		test(t, c)
	})
}

func hasBallast(n *Node) bool {
	_, ballast := n.space.state()
	return ballast > 0
}

func standsAside(n *Node) bool {
	i := n.answering()
	return i != nil && i.aside
}

// until repeats a call until it ends as wanted, for up to a minute.
func (c *fillingCluster) until(what string, want error, call func() error) {
	c.t.Helper()
	deadline := time.Now().Add(time.Minute)
	for err := call(); !errors.Is(err, want); err = call() {
		if time.Now().After(deadline) {
			c.t.Fatalf("%s: %v, want %v", what, err, want)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func (c *fillingCluster) await(what string, condition func() bool) {
	c.t.Helper()
	c.until(what, nil, func() error {
		if !condition() {
			return errors.New("it does not happen")
		}
		return nil
	})
}

// call has a node answer, or the leader that it names.
func (c *fillingCluster) call(n *Node, do func(context.Context, *service.Service) error) error {
	i := n.answering()
	if i == nil {
		return errDown
	}
	ctx, cancel := context.WithTimeout(i.ctx, callTimeout)
	defer cancel()
	ctx, end, err := i.service.Begin(ctx, service.Call{})
	if err != nil {
		return err
	}
	_, err = onLeader(ctx, i, func(ctx context.Context, s *service.Service) (any, error) { return nil, do(ctx, s) })
	end(err)
	return err
}

func (c *fillingCluster) append(n *Node) error {
	c.sent++
	id := tidemark.MessageID(fmt.Sprint(c.sent))
	return c.call(n, func(ctx context.Context, s *service.Service) error {
		draft := tidemark.Draft{Timeline: filledTimeline, ID: id, ClientTime: tidemark.NoTime}
		_, err := s.Append(ctx, &fsm.Append{Draft: draft})
		return err
	})
}

func (c *fillingCluster) read(n *Node, kind service.Kind) error {
	return c.call(n, func(ctx context.Context, s *service.Service) error {
		_, err := s.GetTimeline(ctx,
			service.GetTimelineRequest{Timeline: filledTimeline, Consistency: service.Consistency{Kind: kind}})
		return err
	})
}

func (c *fillingCluster) trim(n *Node) error {
	return c.call(n, func(ctx context.Context, s *service.Service) error {
		_, err := s.Trim(ctx, &service.TrimRequest{Timeline: filledTimeline, First: 2})
		return err
	})
}

// A leader whose disk fills up first hands over, then steps aside, and serves again in the same process.
func TestFullDiskOfOneNode(t *testing.T) {
	withDisks(t, func(t *testing.T, c *fillingCluster) {
		full := c.leader(t)
		full.space.leave(tightDisk)
		c.await("another leader", func() bool { return c.leader(t) != full })
		c.until("an append through the node with little room", nil, func() error { return c.append(full) })

		full.space.leave(lowDisk)
		c.await("stepping aside", func() bool { return standsAside(full) })
		c.until("an append at the others", nil, func() error { return c.append(c.leader(t)) })
		if err := c.read(full, service.Local); err != nil {
			t.Errorf("a local read without room: %v", err)
		}
		for _, err := range []error{c.read(full, service.Linearizable), c.append(full)} {
			if !errors.Is(err, tidemark.ErrDiskFull) {
				t.Errorf("a call that needs the cluster, without room: %v", err)
			}
		}

		full.space.leave(roomyDisk)
		c.until("a read with room again", nil, func() error { return c.read(full, service.Linearizable) })
		if full.starts != 1 || !hasBallast(full) {
			t.Errorf("it took %d processes, and the ballast is kept: %v", full.starts, hasBallast(full))
		}
	})
}

// Nodes that need each other stay. They refuse appends, and delete their ballasts to take writes that free space.
func TestFullDisksOfAllNodes(t *testing.T) {
	withDisks(t, func(t *testing.T, c *fillingCluster) {
		leave := func(free uint64) {
			for _, n := range c.Nodes {
				n.space.leave(free)
			}
		}
		leave(tightDisk)
		c.until("an append with little room", tidemark.ErrDiskFull, func() error { return c.append(c.leader(t)) })

		leave(lastOfDisk)
		c.await("deleting the ballasts", func() bool { return !slices.ContainsFunc(c.Nodes, hasBallast) })
		c.until("a trim", nil, func() error { return c.trim(c.leader(t)) })
		if err := c.append(c.leader(t)); !errors.Is(err, tidemark.ErrDiskFull) {
			t.Errorf("an append without room: %v", err)
		}
		if asides := c.asides.Load(); asides > 0 {
			t.Errorf("%d nodes stepped aside although the others need them", asides)
		}

		leave(roomyDisk)
		c.until("an append with room again", nil, func() error { return c.append(c.leader(t)) })
	})
}

// A disk that is filled between two checks ends the process. The next one waits for room, and does not end again.
func TestFullDiskWithoutWarning(t *testing.T) {
	withDisks(t, func(t *testing.T, c *fillingCluster) {
		full := c.leader(t)
		full.space.leave(0)
		if err := c.append(full); err == nil || full.alive() != nil {
			t.Fatalf("an append to a full disk: %v; the process lives: %v", err, full.alive() != nil)
		}
		if err := full.start(); err != nil {
			t.Fatal(err)
		}
		c.await("stepping aside without a ballast", func() bool { return standsAside(full) && !hasBallast(full) })

		full.alive().die(true)
		full.space.leave(0)
		if err := full.start(); err != nil {
			t.Fatal(err)
		}
		if err := c.read(full, service.Local); !errors.Is(err, tidemark.ErrDiskFull) {
			t.Errorf("a read at a node that started without room: %v", err)
		}
		starts := full.starts
		c.until("an append at the others", nil, func() error { return c.append(c.leader(t)) })
		full.space.leave(roomyDisk)
		c.until("a read with room again", nil, func() error { return c.read(full, service.Linearizable) })
		if c.restarts != 1 || full.starts != starts {
			t.Errorf("%d processes ended themselves, and %d began after the wait", c.restarts, full.starts-starts)
		}
	})
}

// Full disks, among crashes, lose nothing that was acknowledged, and a node that stands aside answers nothing wrong.
func TestFullDisksAmongCrashes(t *testing.T) {
	t.Parallel()
	total := &totals{campaigns: map[string]int{}}
	for i := 0; i < *fullDisks || total.asides == 0 && i < *fullDisks+spareSeeds; i++ {
		seed := *first + uint64(i)
		simulate(t, Options{Seed: seed, LogStore: seed%2 == 0, fullDisks: true, Duration: 40 * time.Second}, total)
	}
	if total.asides == 0 {
		t.Error("no node stepped aside; the runs show nothing")
	}
}
