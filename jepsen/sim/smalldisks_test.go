package sim

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/failstop/pause"
	"tidemark/rpc/service"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
)

var smallDiskSeeds = flag.Int("sim.smalldisks", 1, "how many seeds to simulate of small disks with a slow standby")

const (
	// ownBytes is what the voters store for good. A slow link takes half a minute for it.
	ownBytes = 2 << 20
	// Users send timedBytes each timedPause. That fills a small disk's log in twenty seconds.
	timedBytes = 16 << 10
	timedPause = 30 * time.Millisecond
)

// smallCluster is three voters and a standby, which is no member yet. Their files fill their disks.
type smallCluster struct {
	*fillingCluster
	rng     *rand.Rand
	voters  []*Node
	standby *Node
	// acknowledged is the last SeqId of the timed messages.
	acknowledged tidemark.SeqID
}

func withSmallDisks(t *testing.T, seed uint64, test func(*testing.T, *smallCluster)) {
	dir := t.TempDir()
	bubble.RunBare(t, func(t *testing.T) {
		o := Options{Seed: seed, Nodes: 4, SnapshotInterval: 10 * time.Second, TrailingTime: time.Hour, smallDisks: true}
		c := &smallCluster{fillingCluster: &fillingCluster{trapCluster: startForTrap(t, o, dir), t: t}}
		defer c.stop(t)
		c.rng, c.voters, c.standby = rand.New(rand.NewPCG(seed, 11)), c.Nodes[:3], c.Nodes[3]
		c.await("the last feature level", func() bool { return c.leader(t).running().machine.Level() == fsm.Level })
		for range ownBytes / bulkPayload {
			c.until("filling the store", nil, func() error {
				_, err := c.send(tidemark.Draft{Timeline: "bulk", Payload: c.noise(bulkPayload)})
				return err
			})
		}
		test(t, c)
	})
}

func (c *smallCluster) noise(bytes int) []byte {
	payload := make([]byte, bytes)
	for i := range payload {
		payload[i] = byte(c.rng.Uint32())
	}
	return payload
}

// send appends a message through any voter.
func (c *smallCluster) send(d tidemark.Draft) (seq tidemark.SeqID, err error) {
	c.sent++
	d.ID, d.Sender, d.ClientTime = tidemark.MessageID(fmt.Sprint(c.sent)), "alice", tidemark.NoTime
	err = c.call(c.voters[c.rng.IntN(len(c.voters))], func(ctx context.Context, s *service.Service) error {
		appended, err := s.Append(ctx, &fsm.Append{Draft: d})
		seq = appended.Result.SeqID
		return err
	})
	return seq, err
}

// chat sends messages that expire after two seconds, so the log grows and the store hardly does.
func (c *smallCluster) chat(duration time.Duration) *Finding {
	for until := time.Now().Add(duration); time.Now().Before(until); time.Sleep(timedPause) {
		seq, err := c.send(tidemark.Draft{
			Timeline: filledTimeline, Payload: slices.Repeat(c.noise(64), timedBytes/64),
			Timer: tidemark.Timer{Given: true, Seconds: 2},
		})
		switch {
		case err == nil:
			c.acknowledged = seq
		case errors.Is(err, tidemark.ErrDiskFull):
			return c.noRoom(err)
		}
		if slices.ContainsFunc(c.voters, standsAside) {
			return c.noRoom(errors.New("a voter has stopped serving"))
		}
	}
	return nil
}

func (c *smallCluster) noRoom(cause error) *Finding {
	own := int64(0)
	for _, n := range c.voters {
		own = max(own, n.answering().store.Metrics().TableBytes)
	}
	// A disk is nearly full with three reserves left. The fourth is for the ballast and the newest log.
	if own+5*smallReserve > smallDisk {
		c.t.Fatalf("%v, but the store itself has %d bytes; the run shows nothing", cause, own)
	}
	return &Finding{CheckRoomForUsers, fmt.Errorf("%w, although a store has at most %d of %d bytes", cause, own, smallDisk)}
}

// backUpSlowly takes a full backup whose client pauses after each chunk. The result comes when it has ended.
func (c *smallCluster) backUpSlowly(ctx context.Context, n *Node, perChunk time.Duration) <-chan error {
	ended := make(chan error, 1)
	go func() {
		ended <- n.running().service.Backup(ctx, service.BackupOptions{}, func([]byte) error {
			pause.For(ctx, perChunk)
			return ctx.Err()
		})
	}()
	return ended
}

func gaveUp(n *Node, what string) bool {
	return strings.Contains(strings.Join(n.alive().owner.GivenUp(), "\n"), "gave up "+what)
}

// mix has users chat while a standby joins over a slow link and a slow backup runs. It returns what it finds against
// the promise that they yield first. Without a finding, the standby must catch up once the users rest.
func (c *smallCluster) mix(t *testing.T) *Finding {
	if found := c.chat(time.Duration(25+c.rng.IntN(10)) * time.Second); found != nil {
		return found
	}
	slow := usualLink
	slow.Rate = transferRate
	for _, n := range c.voters {
		c.Network.SetLink(n.ID, c.standby.ID, slow)
	}
	leader := c.leader(t)
	c.until("adding the standby", nil, func() error {
		return leader.running().raft.AddMember(t.Context(), c.standby.ID, c.standby.address)
	})
	ctx, cancel := context.WithCancel(t.Context())
	backup := c.backUpSlowly(ctx, c.voters[c.rng.IntN(len(c.voters))], 10*time.Second)
	found := c.chat(time.Minute)
	cancel()
	if err := <-backup; !errors.Is(err, context.Canceled) && !errors.Is(err, tidemark.ErrDiskFull) {
		t.Errorf("the slow backup ended with %v", err)
	}
	if found != nil {
		return found
	}
	if opened := leader.running().metric("tidemark_raft_snapshots_sent_total"); opened > 2 {
		t.Errorf("the leader has opened %v checkpoints for the standby", opened)
	}
	if !gaveUp(leader, "the snapshot for "+c.standby.ID) {
		t.Errorf("the leader says %q; the run shows nothing", leader.alive().owner.GivenUp())
	}
	time.Sleep(3 * time.Minute) // the leader measures for a minute that the users rest
	for _, n := range c.Nodes {
		c.await(n.ID+" has every acknowledged message", func() bool {
			head, err := n.running().store.Head(filledTimeline)
			return err == nil && c.acknowledged > 0 && head.Last >= c.acknowledged
		})
	}
	return nil
}

// Small disks, a slow standby, a slow backup and timers: while the voters' own data fits, no append is refused.
func TestSmallDisks(t *testing.T) {
	depth.Only(t)
	t.Parallel()
	for seed := *first; seed < *first+uint64(*smallDiskSeeds); seed++ {
		withSmallDisks(t, seed, func(t *testing.T, c *smallCluster) {
			if found := c.mix(t); found != nil {
				t.Errorf("seed %d: %v", seed, found)
			}
			t.Logf("seed %d: %d messages were sent; %q", seed, c.sent, c.leader(t).alive().owner.GivenUp())
		})
	}
}

// Another program takes so much that only the log is left to free. The node frees it, and serves on.
func TestTheLogGoesBeforeANodeStopsServing(t *testing.T) {
	t.Parallel()
	withSmallDisks(t, *first, func(t *testing.T, c *smallCluster) {
		if found := c.chat(6 * time.Second); found != nil {
			t.Fatal(found)
		}
		n := c.leader(t)
		free, _ := n.space.state()
		n.space.size.Store(smallDisk - free + smallReserve/2)
		c.await("freeing the log", func() bool { return gaveUp(n, "old log") })
		if found := c.chat(time.Second); found != nil {
			t.Error(found)
		}
	})
}

// A backup and a comparison keep the tables of a deleted timeline, until the disk needs their space.
func TestCopiesOfDeletedDataYield(t *testing.T) {
	t.Parallel()
	withSmallDisks(t, *first, func(t *testing.T, c *smallCluster) {
		n := c.leader(t)
		store := n.running().store
		backup := c.backUpSlowly(t.Context(), n, 20*time.Second)
		c.await("the backup's checkpoint", func() bool { return store.Metrics().OpenSnapshots == 1 })
		if err := store.ArmPin("comparison", store.Applied().Index+1); err != nil {
			t.Fatal(err)
		}
		c.leader(t) // one more entry
		c.until("a trim", nil, func() error {
			return c.call(n, func(ctx context.Context, s *service.Service) error {
				_, err := s.Trim(ctx, &service.TrimRequest{Timeline: "bulk", First: ownBytes / bulkPayload})
				return err
			})
		})
		if err := store.Reclaim(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second) // the node measures its disk
		free, _ := n.space.state()
		n.space.size.Store(smallDisk - free + 3*smallReserve)
		c.await("giving up both", func() bool { return gaveUp(n, "a full backup") && gaveUp(n, "a comparison") })
		c.await("their space", func() bool {
			free, _ := n.space.state()
			return free > 3*smallReserve+ownBytes/2
		})
		if err := <-backup; !errors.Is(err, tidemark.ErrDiskFull) {
			t.Errorf("the backup ended with %v", err)
		}
	})
}
