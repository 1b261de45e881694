package raftnode

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/standby"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func damageFile(node *testNode, name string) {
	must.Get(0, os.WriteFile(filepath.Join(node.dir, name), make([]byte, 40), 0o600))
}

// The names are spelled out, so that the test notices a file that the table loses.
var damageableFiles = []string{
	"CLUSTER", "AGE", "PEERS", "ADDRESSES", "CAUGHTUP", "RECOVERING", "UNSETTLED", "STANDBY", "STANDBYS", "PROMOTED",
	"NOTICES",
}

func TestADamagedSmallFileDoesNotBlockAPromotion(t *testing.T) {
	for _, name := range damageableFiles {
		bubble.Subtest(t, name, func(t *testing.T) {
			c, far := withStandby(t)
			for id := range c.nodes {
				c.stop(id)
			}
			for _, entry := range must.Get(os.ReadDir(far.dir)) {
				known := append([]string{"LOCK", "NODE", "raft"}, damageableFiles...)
				if !slices.Contains(known, entry.Name()) {
					t.Errorf("CheckFiles does not know the file %s", entry.Name())
				}
			}
			far.machine.crash() // only the log has the cluster and its members now
			damageFile(far, name)
			plan := c.planPromotion(far)
			if d := plan.Damage; len(d) != 1 || !errors.Is(d[0], tidemark.ErrCorrupt) || !strings.Contains(d[0].Error(), name) ||
				len(plan.Silent) != len(siteVoters) {
				t.Errorf("the plan is %+v", plan)
			}
			c.recoverAlone(far)
			c.restart("far")
			c.propose("b")
			if got := c.agree(); !slices.Equal(got, []string{"a", "b"}) {
				t.Errorf("the promoted standby has %v", got)
			}
			if _, notice := far.Fence().Notice(); notice == nil {
				t.Error("the promoted standby has no notice")
			}
		})
	}
}

func TestAStartDoesWithoutMostSmallFiles(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, far := withStandby(t)
		c.stop("far")
		refusals := map[string]error{
			datadir.AgeFile: ErrDamagedFile, datadir.RegistryFile: ErrDamagedFile, datadir.RecoveringFile: ErrRecovering,
			standby.SupersededFile: ErrSuperseded,
		}
		for name, want := range refusals {
			path := filepath.Join(far.dir, name)
			sound, absent := os.ReadFile(path)
			damageFile(far, name)
			cfg := c.config(far)
			cfg.RaftListen = far.address
			if _, err := Open(cfg); !errors.Is(err, want) || len(CheckFiles(far.dir)) != 1 {
				t.Fatalf("a start with a damaged %s: %v", name, err)
			}
			must.Get(0, os.Remove(path))
			if absent == nil {
				must.Get(0, os.WriteFile(path, sound, 0o600))
			}
		}
		for _, name := range damageableFiles {
			if refusals[name] == nil {
				damageFile(far, name)
			}
		}
		c.stop("n1")
		damageFile(c.nodes["n1"], standby.RosterFile)
		n1 := c.restart("n1")
		eventually(t, "n1 takes the silent non-voter for a standby", func() bool { return n1.standbys.Lags()["far"].Silent })
		c.restart("far")
		c.propose("b")
		if got := c.agree(); !far.IsStandby() || !slices.Contains(got, "b") {
			t.Errorf("the standby has %v", got)
		}
		eventually(t, "only UNSETTLED stays damaged", func() bool {
			left := slices.Concat(CheckFiles(far.dir), CheckFiles(n1.dir))
			return len(left) == 1 && strings.Contains(left[0].Error(), "UNSETTLED")
		})
	})
}
