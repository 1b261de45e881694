//go:build e2e && long

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	tm "tidemark"
	"tidemark/client"
	"tidemark/testbed/localcluster"
)

// takeSnapshots makes the node take five snapshots. It returns how long they took and how much the
// files in the data directory grew, including concurrent compactions.
func takeSnapshots(t *testing.T, c *testCluster, cl *client.Client, node *localcluster.Node) string {
	t.Helper()
	var figures []string
	for range 5 {
		before, err := c.status(cl, node)
		if err != nil {
			t.Fatal(err)
		}
		begin := time.Now()
		if _, _, err := cl.Cluster().At(node.Listen).TakeSnapshot(testContext(t, patience)); err != nil {
			t.Fatal(err)
		}
		took := time.Since(begin)
		after, err := c.status(cl, node)
		if err != nil {
			t.Fatal(err)
		}
		grew := int64(after.GetDiskUsedBytes()) - int64(before.GetDiskUsedBytes())
		figures = append(figures, fmt.Sprintf("%v %+d bytes", took.Round(10*time.Microsecond), grew))
	}
	return strings.Join(figures, ", ")
}

// waitApplied waits until the node has applied the position, and returns how long that took.
func (c *testCluster) waitApplied(cl *client.Client, node *localcluster.Node, position tm.Position, limit time.Duration) time.Duration {
	c.t.Helper()
	begin := time.Now()
	eventually(c.t, limit, func() error {
		status, err := c.status(cl, node)
		if err == nil && status.GetAppliedIndex() < position.Index {
			err = fmt.Errorf("applied %d of %d", status.GetAppliedIndex(), position.Index)
		}
		return err
	})
	return time.Since(begin)
}

// A follower that was down while the log was truncated receives a snapshot of more than 1 GiB while
// appends continue. The test prints the cost of taking snapshots at 10 MiB and at 1 GiB, and the
// longest pause of appends.
func TestSnapshotStream(t *testing.T) {
	const (
		messageSize = 16 << 10
		timelines   = 50
	)
	c := start(t, 3, "--trailing-time", "1s", "--trailing-bytes", "16MiB", "--snapshot-interval", "2s")
	cl := c.client()
	bulk(t, c, "small", timelines, (10<<20)/messageSize, messageSize)
	leader := c.leader(cl)
	t.Logf("snapshots at 10 MiB: %s", takeSnapshots(t, c, cl, leader))

	away := c.follower(cl)
	atDeath, err := c.status(cl, away)
	if err != nil {
		t.Fatal(err)
	}
	if err := away.Kill(); err != nil {
		t.Fatal(err)
	}
	begin := time.Now()
	const messages = (1<<30 + 1<<26) / messageSize
	bulk(t, c, "large", timelines, messages, messageSize)
	t.Logf("appended %d messages of %d bytes in %v", messages, messageSize, time.Since(begin).Round(time.Millisecond))
	leader = c.leader(cl)
	t.Logf("snapshots at 1 GiB: %s", takeSnapshots(t, c, cl, leader))
	eventually(t, patience, func() error {
		status, err := c.status(cl, leader)
		if err == nil && status.GetFirstLogIndex() <= atDeath.GetLastLogIndex() {
			err = fmt.Errorf("the log of the leader still begins at %d", status.GetFirstLogIndex())
		}
		return err
	})

	l := startLoad(c, 16)
	l.waitFor(1000)
	t.Logf("longest pause of appends before: %v", l.longestPause().Round(time.Millisecond))
	begin = time.Now()
	if err := away.Start(); err != nil {
		t.Fatal(err)
	}
	c.waitApplied(cl, away, tm.Position{Index: l.position.Load()}, 5*time.Minute)
	t.Logf("the follower caught up in %v; longest pause of appends meanwhile: %v",
		time.Since(begin).Round(time.Millisecond), l.longestPause().Round(time.Millisecond))
	l.waitFor(500)
	l.end()
	if log := away.Log(); !strings.Contains(log, "snapshot") {
		t.Errorf("its log does not speak of a snapshot:\n%s", log)
	}
	l.verify(c, c.Nodes...)
	verifyBulk(t, c, "large", timelines, messages)
	c.stopAll()
	checkStopped(t, away)
}

// A node with 5 million messages has all of them after a stop and after a kill. The test prints how long the node
// takes from its start until it serves.
func TestRestart(t *testing.T) {
	const messages, timelines = 5_000_000, 1000
	c := start(t, 3)
	cl := c.client()
	begin := time.Now()
	position := bulk(t, c, "chat", timelines, messages, 64)
	t.Logf("appended %d messages in %v (%.0f messages/s)", messages, time.Since(begin).Round(time.Millisecond), messages/time.Since(begin).Seconds())
	node := c.follower(cl)
	c.waitApplied(cl, node, position, patience)
	for _, name := range []string{"SIGKILL", "SIGTERM"} { // the kill first, while the store has something to replay
		stop := node.Kill
		if name == "SIGTERM" {
			stop = func() error { return node.Stop(testContext(t, patience)) }
		}
		if err := stop(); err != nil {
			t.Fatal(err)
		}
		begin := time.Now()
		if err := node.Start(); err != nil {
			t.Fatal(err)
		}
		if err := node.WaitReady(testContext(t, patience)); err != nil {
			t.Fatal(err)
		}
		ready := time.Since(begin)
		reader := c.only(node)
		if _, err := reader.Read(testContext(t, patience), "chat/0", client.SessionAt(position), client.Limit(1)); err != nil {
			t.Fatal(err)
		}
		t.Logf("after %s: ready %v after the start, first read of the newest position after %v",
			name, ready.Round(time.Millisecond), time.Since(begin).Round(time.Millisecond))
	}
	verifyBulk(t, c, "chat", timelines, messages)
}
