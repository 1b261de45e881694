package raftnode

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

const (
	// A store of storeBytes takes 20 seconds at linkRate.
	storeBytes = 2_000_000
	linkRate   = 100_000
)

// joinSlowly adds a member behind a slow link to a cluster whose log is cut, and waits until its snapshot arrives.
func (c *slowCluster) joinSlowly() *testNode {
	c.store(10, storeBytes/10)
	c.awaitCut(12)
	joined := c.join("new")
	c.slowDown(joined, linkRate)
	if err := c.leader().AddMember(testContext(c.t), joined.id, joined.address); err != nil {
		c.t.Fatal(err)
	}
	c.awaitTransfer(joined, 1)
	return joined
}

func (c *slowCluster) awaitTransfer(node *testNode, bytes float64) {
	c.t.Helper()
	c.within(time.Minute, "a snapshot arrives", func() bool {
		return counterValue(c.t.(*testing.T), node.metrics.snapshotBytesReceived) >= bytes
	})
}

// Users write at four fifths of the rate of the new member's link.
func TestMemberThatGainsNeedsOneSnapshot(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		midway func(c *slowCluster, sender *testNode)
		ratio  float64
	}{
		"the leader changes": {func(c *slowCluster, sender *testNode) {
			if _, err := sender.TransferLeadership(testContext(c.t), ""); err != nil {
				c.t.Fatal(err)
			}
		}, 1.1},
		"the sender dies": {func(c *slowCluster, sender *testNode) { c.stop(sender.id) }, 1.5},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c := newSlowCluster(t, 3, nil)
			voters, sender := c.followers(nil), c.leader()
			joined := c.joinSlowly()
			stop := load(t, voters, linkRate*4/5/10, 100*time.Millisecond)
			c.awaitTransfer(joined, storeBytes/2)
			test.midway(c, sender)
			c.within(4*time.Minute, "the member keeps up", func() bool { return joined.Ready() == nil })
			ratio := float64(c.carried.Load()) / float64(storeBytes+stop())
			if installs := counterValue(t, joined.metrics.snapshotsInstalled); installs != 1 || ratio > test.ratio {
				t.Errorf("it has installed %v snapshots, and got %.2f times the store and the log", installs, ratio)
			}
		})
	}
}

// The entries are too large for the link to carry as many in one request as the library would send.
func TestVoterThatLacksLittleNeedsNoSnapshot(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newSlowCluster(t, 3, nil)
		first := c.leader()
		away, next := c.followers(first)[0], c.followers(first)[1]
		c.stop(away.id)
		c.store(10, 100_000)
		c.stop(next.id)
		c.restart(next.id) // it has never heard from the voter that is away
		time.Sleep(15 * time.Second)
		if _, err := c.leader().TransferLeadership(testContext(t), next.id); err != nil {
			t.Fatal(err)
		}
		c.slowDown(away, linkRate)
		c.restart(away.id)
		c.allKeepUp()
		if got := counterValue(t, away.metrics.snapshotBytesReceived); got != 0 {
			t.Errorf("it has received %v bytes of a snapshot", got)
		}
		c.awaitCut(12)
	})
}

func TestLogForAMemberEndsAtTheDeadlineForErasing(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newSlowCluster(t, 3, func(cfg *Config) { cfg.EraseAfter = 8 * time.Second })
		c.stop(c.followers(c.leader())[0].id)
		c.store(1, 100)
		c.awaitCut(12)
	})
}

// firstAt is a log of which only the first index is known.
type firstAt struct {
	Logs
	first uint64
}

func (l firstAt) FirstIndex() uint64 { return l.first }

func TestLogIsNotCutUnderAMemberThatGains(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		members := &memberView{logged: raft.Configuration{Servers: []raft.Server{{ID: "n1"}, {ID: "n2"}}}}
		needs := &memberNeeds{environment: &environment{cfg: Config{NodeID: "n1"}}, members: members, logs: firstAt{first: 1}}
		keep := newRetention(time.Second, 1)
		keep.needed = needs.needed
		keep.restart(0)
		report := func(has, applied uint64) (deletable uint64) {
			time.Sleep(holdTime * 2 / 3)
			keep.observe(applied-1, 100)
			keep.observe(applied, 100)
			needs.update(map[string]peer.Info{"n2": {AppliedIndex: has}}, applied)
			return keep.deletable(applied)
		}
		report(100, 1000)
		for step := uint64(1); step <= 5; step++ {
			if has := 100 + 200*step; report(has, 1000+100*step) != has-1 {
				t.Fatalf("the log is not kept from %d, although the member gains", has)
			}
		}
		report(1150, 1700)
		if got := report(1200, 1900); got != 1899 {
			t.Errorf("deletable up to %d of 1900, although the member loses and lacks more than may be kept", got)
		}
	})
}

func TestRestartsDoNotLetTheLogGrow(t *testing.T) {
	t.Parallel()
	log := raft.NewInmemStore()
	for index := uint64(1); index <= 320; index++ {
		if err := log.StoreLog(&raft.Log{Index: index, Data: make([]byte, 1000-entryOverhead)}); err != nil {
			t.Fatal(err)
		}
	}
	keep := newRetention(time.Hour, 100_000)
	keep.needed = func() (uint64, uint64) { return 0, 1000 }
	keep.restart(0)
	keep.estimate(log, 1, 320, 1<<30)
	if got := keep.deletable(1000); got != 210 {
		t.Errorf("deletable up to %d of 320 entries, of which 100 fit", got)
	}

	// The one large entry is a sample. All entries together are within the limit.
	if err := log.StoreLog(&raft.Log{Index: 160, Data: make([]byte, 50_000)}); err != nil {
		t.Fatal(err)
	}
	keep.keepBytes = 400_000
	keep.restart(0)
	keep.estimate(log, 1, 320, 370_000)
	if got := keep.deletable(1000); got != 0 {
		t.Errorf("deletable up to %d, although the whole log fits", got)
	}
}

func TestSnapshotWhoseAnswerIsLostIsNotRepeated(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newSlowCluster(t, 1, nil)
		leader := c.leader()
		c.store(1, 100)
		c.awaitCut(2)
		joined := c.join("new")
		var install gate
		joined.machine.afterInstall = install.pass
		install.close()
		defer install.open()
		if err := leader.AddMember(testContext(t), joined.id, joined.address); err != nil {
			t.Fatal(err)
		}
		eventually(t, "it installs a snapshot", func() bool { return install.waiting() > 0 })
		c.network.isolate(joined.id)
		c.network.heal(joined.id)
		c.propose("meanwhile")
		time.Sleep(2 * time.Second)
		install.open()
		c.agree()
		if got := counterValue(t, joined.metrics.snapshotsInstalled); got != 1 {
			t.Errorf("it has installed %v snapshots", got)
		}
	})
}

func TestStatusShowsATransfer(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newSlowCluster(t, 1, nil)
		leader, joined := c.leader(), c.joinSlowly()
		began := time.Now()
		c.awaitTransfer(joined, storeBytes/4)
		m := leader.Status(testContext(t)).Members[1]
		if got := m.Transfer; got.DoneBytes < storeBytes/4 || got.DoneBytes > storeBytes/2 ||
			got.TotalBytes < storeBytes || got.Started.Sub(began).Abs() > time.Second || m.Behind == "" {
			t.Errorf("after a quarter of the transfer: %+v", m)
		}
		c.rate.Store(1 << 30)
		c.allKeepUp()
		if m := leader.Status(testContext(t)).Members[1]; m.Transfer.TotalBytes != 0 || m.Behind != "" {
			t.Errorf("after the transfer: %+v", m)
		}
	})
}

// The manual tells operators to remove or to stop a node that says that it is no member.
func TestANewMemberSaysThatItCatchesUp(t *testing.T) {
	t.Parallel()
	bubble.Subtest(t, "by a snapshot", func(t *testing.T) {
		c := newSlowCluster(t, 1, nil)
		if err := c.joinSlowly().Ready(); !errors.Is(err, tidemark.ErrNotCaughtUp) {
			t.Errorf("it says: %v", err)
		}
		c.allKeepUp()
	})
	bubble.Subtest(t, "by the log", func(t *testing.T) {
		c := newSlowCluster(t, 1, func(cfg *Config) { cfg.TrailingTime = time.Hour })
		c.store(200, 4000)
		leader, joined := c.leader(), c.join("new")
		c.slowDown(joined, linkRate)
		if err := leader.AddMember(testContext(t), joined.id, joined.address); err != nil {
			t.Fatal(err)
		}
		c.within(time.Minute, "entries arrive", func() bool { return joined.logs.LastIndex() > 0 })
		if err := joined.Ready(); !errors.Is(err, tidemark.ErrNotCaughtUp) {
			t.Errorf("it says: %v", err)
		}
		c.allKeepUp()
	})
}

func TestTheReceiverOfAnotherLeadersSnapshotIsNotStalled(t *testing.T) {
	t.Parallel()
	var watch followerWatch
	var stalled map[string]bool
	for range stalledChecks + 1 {
		stalled = watch.look(100, map[string]peer.Info{"receives": {ReceivesSnapshot: true}, "stands": {}})
	}
	if stalled["receives"] || !stalled["stands"] {
		t.Errorf("stalled: %v", stalled)
	}
}

func TestInstallsInARowRaiseTheAlarmHoweverLongTheyTake(t *testing.T) {
	t.Parallel()
	f := testAdapter(newFakeMachine())
	now := time.Now()
	install := func() float64 {
		now = now.Add(2 * time.Hour)
		f.store.countInstall(now, f.store.arrival.installed())
		return counterValue(t, f.metrics.installAlarms)
	}
	install()
	f.store.arrival.keptUp()
	if got := install(); got != 0 {
		t.Errorf("%v alarms although the node has kept up in between", got)
	}
	if got := install(); got != 1 {
		t.Errorf("%v alarms for two installs in a row", got)
	}
}
