package growth

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/testbed/localcluster"
	"tidemark/internal/testbed/measure"
	"tidemark/rpc/tidemarkv1"
)

// Times are the times of operations on whole nodes.
type Times struct {
	// Snapshot and SnapshotMax are the median and the longest time that the leader took to make its
	// state durable, after some more messages each time.
	Snapshot    time.Duration `json:"snapshot_p50_ns"`
	SnapshotMax time.Duration `json:"snapshot_max_ns"`
	// Backup is the time to copy a follower's state, of BackupBytes bytes.
	Backup      time.Duration `json:"backup_ns"`
	BackupBytes int64         `json:"backup_bytes"`
	// Stop is the time that a follower took to stop in order, and Start the time from its start
	// until it was ready. Killed is the start time after SIGKILL, right after Burst messages.
	Stop   time.Duration `json:"stop_ns"`
	Start  time.Duration `json:"start_ns"`
	Killed time.Duration `json:"start_after_kill_ns"`
	// CatchUp is the time from the start of a follower that missed Burst messages until it had
	// applied them.
	Burst   int           `json:"burst_messages"`
	CatchUp time.Duration `json:"catch_up_ns"`
	// Join is the time from the start of a new node with an empty directory until it was ready and
	// had applied everything. BySnapshot says that the log no longer reached back far enough, so
	// the node received a snapshot.
	Join       time.Duration `json:"join_ns"`
	BySnapshot bool          `json:"join_by_snapshot"`
}

const (
	// snapshots is the number of snapshots, and beforeSnapshot the number of messages before each.
	snapshots, beforeSnapshot = 5, 1000
)

// times measures all of them, one after the other. Afterwards the cluster has the same members.
func (g *growing) times(ctx context.Context, s size) (*Times, error) {
	leader, follower, err := g.leader(ctx)
	if err != nil {
		return nil, err
	}
	t := &Times{Burst: min(g.Burst, max(burstBytes/s.payload, 1))}
	burst := func() error { return g.add(ctx, g.anyTimelines(t.Burst), s.payload) }
	for _, part := range []struct {
		name    string
		measure func() error
	}{
		{"snapshot", func() error { return g.snapshotTimes(ctx, t, leader, s) }},
		{"backup", func() error { return g.backup(ctx, t, follower) }},
		{"start", func() error { return g.restart(ctx, t, follower) }},
		{"catch up", func() error { return g.catchUp(ctx, t, leader, follower, burst) }},
		{"start after a kill", func() error { return g.kill(ctx, t, leader, follower, burst) }},
		{"join", func() error { return g.join(ctx, t, leader) }},
	} {
		if err := part.measure(); err != nil {
			return nil, fmt.Errorf("%s: %w", part.name, err)
		}
	}
	g.Say("  snapshot %v, backup %v; start %v, after a kill %v; catch-up %v, join %v",
		measure.Rounded(t.SnapshotMax), measure.Rounded(t.Backup),
		measure.Rounded(t.Start), measure.Rounded(t.Killed), measure.Rounded(t.CatchUp), measure.Rounded(t.Join))
	return t, nil
}

// snapshot has the node at the endpoint make its state durable, and returns the time that it took.
func (g *growing) snapshot(ctx context.Context, endpoint string) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, longTimeout)
	defer cancel()
	begin := time.Now()
	_, _, err := g.writer.Cluster().At(endpoint).TakeSnapshot(ctx)
	return time.Since(begin), err
}

func (g *growing) snapshotTimes(ctx context.Context, t *Times, leader measure.Node, s size) error {
	var took []time.Duration
	for range snapshots {
		if err := g.add(ctx, g.anyTimelines(beforeSnapshot), s.payload); err != nil {
			return err
		}
		one, err := g.snapshot(ctx, leader.Endpoint)
		if err != nil {
			return err
		}
		took = append(took, one)
	}
	slices.Sort(took)
	t.Snapshot, t.SnapshotMax = took[len(took)/2], took[len(took)-1]
	return nil
}

func (g *growing) backup(ctx context.Context, t *Times, node *localcluster.Node) (err error) {
	ctx, cancel := context.WithTimeout(ctx, longTimeout)
	defer cancel()
	begin := time.Now()
	t.BackupBytes, err = g.writer.Cluster().At(node.Listen).Backup(ctx, io.Discard)
	t.Backup = time.Since(begin)
	return err
}

// started starts the node, and returns the time until it was ready.
func (g *growing) started(ctx context.Context, node *localcluster.Node) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, longTimeout)
	defer cancel()
	begin := time.Now()
	if err := node.Start(); err != nil {
		return 0, err
	}
	err := node.WaitReady(ctx)
	return time.Since(begin), err
}

func (g *growing) stop(ctx context.Context, node *localcluster.Node) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	begin := time.Now()
	err := node.Stop(ctx)
	return time.Since(begin), err
}

func (g *growing) restart(ctx context.Context, t *Times, node *localcluster.Node) (err error) {
	if t.Stop, err = g.stop(ctx, node); err != nil {
		return err
	}
	t.Start, err = g.started(ctx, node)
	return err
}

// catchUp stops a follower during a burst.
func (g *growing) catchUp(
	ctx context.Context, t *Times, leader measure.Node, node *localcluster.Node, burst func() error,
) error {
	if _, err := g.stop(ctx, node); err != nil {
		return err
	}
	if err := burst(); err != nil {
		return err
	}
	begin := time.Now()
	if err := node.Start(); err != nil {
		return err
	}
	err := g.waitApplied(ctx, leader, node.HTTPListen)
	t.CatchUp = time.Since(begin)
	return errors.Join(err, node.WaitReady(ctx))
}

// kill kills a follower right after a burst, before it may have applied the end of it.
func (g *growing) kill(
	ctx context.Context, t *Times, leader measure.Node, node *localcluster.Node, burst func() error,
) error {
	if err := burst(); err != nil {
		return err
	}
	if err := node.Kill(); err != nil {
		return err
	}
	var err error
	if t.Killed, err = g.started(ctx, node); err != nil {
		return err
	}
	return g.waitApplied(ctx, leader, node.HTTPListen)
}

// join adds a node, and removes it again.
func (g *growing) join(ctx context.Context, t *Times, leader measure.Node) error {
	node, err := g.cluster.Join()
	if err != nil {
		return err
	}
	// The id of a removed member cannot join again.
	g.joined++
	node.ID = fmt.Sprintf("joined%d", g.joined)
	node.DataDir = filepath.Join(filepath.Dir(node.DataDir), node.ID)
	node.LogPath = node.DataDir + ".log"
	g.configure(node)
	begin := time.Now()
	if _, err := g.started(ctx, node); err != nil {
		return err
	}
	if err := g.waitApplied(ctx, leader, node.HTTPListen); err != nil {
		return err
	}
	t.Join = time.Since(begin)
	installed, err := g.number(ctx, node.HTTPListen, metricInstalled)
	if err != nil {
		return err
	}
	t.BySnapshot = installed > 0
	return g.remove(ctx, node)
}

// remove removes the last node once it is a voter: until then it asks to become one.
func (g *growing) remove(ctx context.Context, node *localcluster.Node) error {
	ctx, cancel := context.WithTimeout(ctx, longTimeout)
	defer cancel()
	if err := until(ctx, growthPoll, func(ctx context.Context) (bool, error) {
		status, err := g.writer.Cluster().Status(ctx)
		return slices.ContainsFunc(status.GetMembers(), func(m *tidemarkv1.Member) bool {
			return m.GetNodeId() == node.ID && m.GetRole() == tidemarkv1.MemberRole_MEMBER_ROLE_VOTER
		}), err
	}); err != nil {
		return err
	}
	// A retry may find that the member is gone.
	_, err := g.writer.Cluster().RemoveMember(ctx, node.ID)
	if err != nil && !errors.Is(err, tidemark.ErrMemberNotFound) {
		return err
	}
	if err := node.Kill(); err != nil {
		return err
	}
	g.cluster.Nodes = g.cluster.Nodes[:len(g.cluster.Nodes)-1]
	return os.RemoveAll(node.DataDir)
}
