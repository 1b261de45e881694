package raftnode

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/logstore"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

// A new leader whose two followers are silent for a moment must not propose a level at which both may stop.
func TestASilentMajorityIsNotTakenToSupportALevel(t *testing.T) {
	levels := Levels{Supported: 3, Base: 2}
	c := raft.Configuration{Servers: []raft.Server{
		{ID: "n1"}, {ID: "n2"}, {ID: "n3"}, {ID: "far", Suffrage: raft.Nonvoter},
	}}
	for answering, want := range map[string]uint32{"n1": 0, "n1 far": 0, "n1 n2": 2, "n1 n2 n3": 2, "n1 n2 n3 far": 3} {
		infos := map[string]peer.Info{}
		for id := range strings.FieldsSeq(answering) {
			infos[id] = peer.Info{Level: 3}
		}
		if got := levels.common(c, infos); got != want {
			t.Errorf("with answers of %s the level is %d, want %d", answering, got, want)
		}
	}
}

// A cluster is raised to a feature level when the last of its members supports it and answers, and
// not before, except that a silent member does not keep it below the base level.
// A member that does not support it cannot become a voter.
func TestLevelIsRaisedWhenAllMembersSupportIt(t *testing.T) {
	bubble.Run(t, testLevelIsRaisedWhenAllMembersSupportIt)
}

func testLevelIsRaisedWhenAllMembersSupportIt(t *testing.T) {
	supported := map[string]*atomic.Uint32{"n1": {}, "n2": {}, "n3": {}, "n4": {}}
	for id, level := range map[string]uint32{"n1": 3, "n2": 3, "n3": 1, "n4": 2} {
		supported[id].Store(level)
	}
	inForce := func(machine *fakeMachine) uint32 {
		level := uint32(1)
		for _, command := range machine.commands() {
			if strings.HasPrefix(command, "level ") {
				level = uint32(command[len("level ")] - '0')
			}
		}
		return level
	}
	c := newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		machine := cfg.Machine.(*fakeMachine)
		cfg.Levels = Levels{
			Supported: supported[cfg.NodeID].Load(), Base: 2, InForce: func() uint32 { return inForce(machine) },
			Raise: func(level uint32) []byte { return []byte("level " + string(rune('0'+level))) },
		}
	})
	raised := func(id string) uint32 { return inForce(c.nodes[id].machine) }
	leader := c.leader()
	if level := leader.upgrader.commonLevel(); level != 1 {
		t.Errorf("with a member of level 1 the common level is %d", level)
	}
	eventually(t, "the status names the member", func() bool {
		s := c.nodes["n1"].Status(testContext(t))
		return strings.Contains(s.UpgradeHeld, "too old") && strings.Contains(fmt.Sprint(s.NotServing), "n3 runs")
	})
	c.stop("n3")
	eventually(t, "two of three have the base level", func() bool { return raised("n1") == 2 && raised("n2") == 2 })
	if level := c.leader().upgrader.commonLevel(); level != 2 {
		t.Errorf("with a member that does not answer the common level is %d", level)
	}
	supported["n3"].Store(3)
	c.restart("n3")
	eventually(t, "the level is raised on all nodes", func() bool { return raised("n1") == 3 && raised("n2") == 3 && raised("n3") == 3 })

	joined := c.join("n4")
	leader = c.leader()
	if err := leader.AddMember(testContext(t), "n4", joined.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "n4 answers", func() bool {
		_, ok := leader.peers.survey(testContext(t), leader.members.configuration())["n4"]
		return ok
	})
	if err := leader.PromoteMember(testContext(t), "n4"); !errors.Is(err, tidemark.ErrMemberNotReady) || !strings.Contains(err.Error(), "feature level 3") {
		t.Errorf("promoting a member of level 2: %v", err)
	}
}
