package raftnode

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/internal/raftlog/cluster"
	"tidemark/raftnode/internal/standby"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// The sleeps in this file pass virtual time.

var siteVoters = []string{"n1", "n2", "n3"}

// withStandby returns three voters and the standby far, which all of them know. Later starts of far lack the flag.
func withStandby(t *testing.T) (c *testCluster, far *testNode) {
	return withTunedStandby(t, func(*Config) {})
}

func withTunedStandby(t *testing.T, tune func(*Config)) (c *testCluster, far *testNode) {
	c = newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		cfg.Standby = cfg.NodeID == "far"
		tune(cfg)
	})
	far = c.join("far")
	c.tune = tune
	if err := c.leader().AddMember(testContext(t), far.id, far.address); err != nil {
		t.Fatal(err)
	}
	c.propose("a")
	c.agree()
	for _, id := range siteVoters {
		eventually(t, id+" knows the standby", func() bool { return c.nodes[id].standbys.Lags()["far"].Measured })
	}
	eventually(t, "the standby has caught up", far.standing.caughtUp.Load)
	return c, far
}

func (c *testCluster) standbyStatus() cluster.Member {
	members := c.leader().Status(testContext(c.t)).Members
	return members[slices.IndexFunc(members, func(m cluster.Member) bool { return m.ID == "far" })]
}

func (c *testCluster) planPromotion(node *testNode) Promotion {
	c.t.Helper()
	plan, err := PlanPromotion(testContext(c.t), c.config(node))
	if err != nil {
		c.t.Fatal(err)
	}
	return plan
}

func (c *testCluster) recoverAlone(node *testNode) {
	c.t.Helper()
	if err := Recover(c.config(node), []Peer{{ID: node.id, Address: node.address}}); err != nil {
		c.t.Fatal(err)
	}
}

func TestAStandbyGetsNoVoteEvenWithoutItsFlag(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, far := withStandby(t)
		c.stop("far")
		c.restart("far")
		eventually(t, "the standby is back", func() bool { return far.Ready() == nil && c.standbyStatus().Reachable })
		if err := c.leader().PromoteMember(testContext(t), "far"); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("promoting the standby: %v", err)
		}
		c.stop("n1")
		c.tune = func(cfg *Config) { cfg.Standby = true }
		if c.restart("n1").markedStandby {
			t.Error("the flag has made a standby of a voter")
		}
	})
}

func TestTheLagOfAStandbyGrowsWhileItIsDown(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, _ := withStandby(t)
		const absent = -1
		lag := func() float64 {
			registry := prometheus.NewRegistry()
			registry.MustRegister(c.leader().standbyWatch)
			if families := must.Get(registry.Gather()); len(families) > 0 {
				return families[0].GetMetric()[0].GetGauge().GetValue()
			}
			return absent
		}
		time.Sleep(10 * time.Second)
		if m := c.standbyStatus(); !m.Standby || m.StandbyLag > time.Second || lag() > 2 {
			t.Errorf("in an idle cluster, the metric is %v and the status %+v", lag(), m)
		}
		c.stop("far")
		time.Sleep(10 * time.Second)
		if m := c.standbyStatus(); !m.Standby || m.StandbyLag < 10*time.Second || lag() < 10 {
			t.Errorf("without the standby, the metric is %v and the status %+v", lag(), m)
		}
		for _, id := range siteVoters {
			c.stop(id)
			c.restart(id)
		}
		time.Sleep(10 * time.Second)
		if m := c.standbyStatus(); !m.Standby || m.StandbyLag != 0 || lag() < 10 {
			t.Errorf("after a restart of the voters, the metric is %v and the status %+v", lag(), m)
		}
		if err := c.leader().RemoveMember(testContext(t), "far"); err != nil {
			t.Fatal(err)
		}
		eventually(t, "the metric ends", func() bool { return lag() == absent })
	})
}

func TestStatusNamesAStandbyThatHoldsUpAnUpgrade(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, _ := withStandby(t)
		c.tune = func(cfg *Config) {
			machine := cfg.Machine.(*fakeMachine)
			cfg.Levels = Levels{Supported: 2, Raise: func(uint32) []byte { return []byte("raise") }}
			cfg.Levels.InForce = func() uint32 {
				if slices.Contains(machine.commands(), "raise") {
					return 2
				}
				return 1
			}
		}
		says := func(want string) {
			t.Helper()
			eventually(t, "the status says: "+want, func() bool {
				return c.leader().Status(testContext(t)).UpgradeHeld == want
			})
		}
		for _, id := range siteVoters {
			c.stop(id)
			c.restart(id)
		}
		says("the cluster stays at feature level 1 of 2: the standby far runs version test")
		c.stop("far")
		says("the cluster stays at feature level 1 of 2: the standby far does not answer")
		c.restart("far")
		says("")
	})
}

func TestAPromotionSaysWhoAnswersAndWhatMayBeLost(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, far := withStandby(t)
		time.Sleep(10 * time.Second) // the last entry is old, and yet nothing is missing
		c.network.isolate("far")
		cut := time.Now()
		time.Sleep(5 * time.Second)
		c.propose("lost")
		c.stop("far")
		far.machine.crash() // only the log has the members now
		c.stop("n2")
		plan := c.planPromotion(far)
		if len(plan.Answering) != 2 || len(plan.Silent) != 1 || plan.Silent[0].ID != "n2" || plan.Causes["n2"] == nil ||
			plan.Self != (Peer{ID: "far", Address: far.address}) {
			t.Errorf("with n1 and n3 up: %+v", plan)
		}
		for _, at := range []time.Time{plan.Complete, plan.Heard} {
			if at.After(cut.Add(10*time.Millisecond)) || at.Before(cut.Add(-time.Second)) {
				t.Errorf("the link was cut at %v: %+v", cut, plan)
			}
		}
		if _, err := PlanPromotion(testContext(t), c.config(c.nodes["n2"])); err == nil ||
			!strings.Contains(err.Error(), "no standby") {
			t.Errorf("planning for a voter: %v", err)
		}
		c.restart("far")
		if got := c.agree(); !far.IsStandby() || !slices.Contains(got, "lost") {
			t.Errorf("the plan has changed the standby, which has %v", got)
		}
	})
}

func TestAnOldSiteStopsWhenItFindsItsStandbyPromoted(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, far := withStandby(t)
		c.stop("far")
		c.propose("lost")
		for _, id := range siteVoters {
			c.stop(id)
		}
		c.recoverAlone(far)
		c.restart("far")
		c.propose("b")
		for _, id := range []string{"n1", "n2"} {
			old := c.restart(id)
			eventually(t, id+" ends", func() bool { return len(old.fatals) > 0 })
			if err := <-old.fatals; !errors.Is(err, ErrSuperseded) {
				t.Errorf("%s ends with %v", id, err)
			}
		}
		c.stop("n1")
		c.stop("n2")
		if got := c.agree(); far.IsStandby() || slices.Contains(got, "lost") || !slices.Contains(got, "b") {
			t.Errorf("the promoted standby has %v", got)
		}
		c.stop("far")
		cfg := c.config(c.nodes["n1"])
		cfg.RaftListen = cfg.RaftAdvertise
		if _, err := Open(cfg); !errors.Is(err, ErrSuperseded) {
			t.Errorf("another start, without the new site: %v", err)
		}
		c.recoverAlone(c.nodes["n3"])
		if ours, theirs := far.machine.Applied().History, c.nodes["n3"].machine.Applied().History; !ours.Follows(theirs) {
			t.Errorf("the standby has the history %v, and a voter that was recovered too has %v", ours, theirs)
		}
	})
}

func TestAPromotedCopyOfAStandbyLeavesItsOriginalAlone(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, far := withStandby(t)
		c.stop("far")
		listener := c.listen(anyPort)
		twin := &testNode{id: "far", dir: t.TempDir(), address: listener.Addr().String(), machine: newFakeMachine()}
		if err := os.CopyFS(twin.dir, os.DirFS(far.dir)); err != nil {
			t.Fatal(err)
		}
		c.restart("far")
		// At worst, the copy even dials a voter of the original.
		peers := []Peer{{ID: "far", Address: twin.address}, {ID: "n1", Address: c.nodes["n1"].address, NonVoter: true}}
		if err := Recover(c.config(twin), peers); err != nil {
			t.Fatal(err)
		}
		cfg := c.config(twin)
		cfg.Listener = listener
		copied, err := Open(cfg)
		if err != nil {
			t.Fatal(err)
		}
		eventually(t, "n1 refuses the copy", func() bool {
			return strings.Contains(strings.Join(copied.Unreached(), ""), "other_cluster")
		})
		if err := copied.Shutdown(testContext(t)); err != nil {
			t.Error(err)
		}
		c.propose("b")
		if got := c.agree(); len(c.nodes["n1"].fatals) > 0 || !slices.Contains(got, "b") {
			t.Errorf("n1 has ended, or the original lacks a write: %v", got)
		}
	})
}

// A standby that is stopped, or cut off, cannot keep the other one from being promoted too.
func TestTwoPromotedStandbysGetDifferentHistories(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, far := withStandby(t)
		c.tune = func(cfg *Config) { cfg.Standby = true }
		farther := c.join("farther")
		if err := c.leader().AddMember(testContext(t), farther.id, farther.address); err != nil {
			t.Fatal(err)
		}
		c.propose("b")
		c.agree()
		for _, id := range append([]string{"far", "farther"}, siteVoters...) {
			c.stop(id)
		}
		owners := map[tidemark.History]string{}
		for _, node := range []*testNode{far, farther, c.nodes["n1"]} {
			c.recoverAlone(node)
			history := node.machine.Applied().History
			if other, taken := owners[history]; taken {
				t.Errorf("%s and %s both have the history %v", other, node.id, history)
			}
			owners[history] = node.id
		}
	})
}

func TestAnInterruptedPromotionCanBeRepeated(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, far := withStandby(t)
		for _, id := range append([]string{"far"}, siteVoters...) {
			c.stop(id)
		}
		c.recoverAlone(far)
		if err := standby.Mark(far.dir, standby.Contact{}); err != nil { // its removal is the last step
			t.Fatal(err)
		}
		if plan := c.planPromotion(far); plan.Self != (Peer{ID: "far", Address: far.address}) {
			t.Errorf("the second plan is %+v", plan)
		}
		c.recoverAlone(far)
		c.restart("far")
		c.propose("b")
		if got := c.agree(); far.IsStandby() || !slices.Contains(got, "a") || !slices.Contains(got, "b") {
			t.Errorf("the promoted standby has %v", got)
		}
	})
}
