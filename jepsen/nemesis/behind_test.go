//go:build linux

package nemesis

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/jepsen/host"
)

// reporting is a node that says how it is by a function of the time since it came back.
type reporting struct {
	*node
	stats func(since time.Duration) host.Stats
	back  time.Time
}

func (r *reporting) Stats(context.Context) (host.Stats, error) {
	return r.stats(time.Since(r.back)), nil
}

// One that follows the log after one snapshot is well; one that takes another, or stays
// behind, is not. What the leader began before, and another leader, excuse a second one.
func TestWhatATransferMustComeTo(t *testing.T) {
	leads := func(opened uint64) func(time.Duration) host.Stats {
		return func(since time.Duration) host.Stats {
			s := host.Stats{Leads: true, Term: 2, AppliedIndex: 1000 + uint64(since/time.Millisecond), SnapshotsOpened: 5}
			if since > 0 {
				s.SnapshotsOpened += opened
			}
			return s
		}
	}
	follows := func(installed uint64, until time.Duration, last uint64) func(time.Duration) host.Stats {
		return func(since time.Duration) host.Stats {
			s := host.Stats{Term: 2, AppliedIndex: 100}
			if since > 3*time.Second {
				s.SnapshotsInstalled, s.AppliedIndex = 1, 2000
			}
			if since > until {
				s.SnapshotsInstalled, s.AppliedIndex = installed, last
			}
			return s
		}
	}
	deposed := func(since time.Duration) host.Stats {
		return host.Stats{Term: 2 + uint64(since/(4*time.Second)), AppliedIndex: 1000, SnapshotsOpened: uint64(since / time.Second)}
	}
	for name, c := range map[string]struct {
		leader, victim func(time.Duration) host.Stats
		want           string
	}{
		"one snapshot":               {leads(1), follows(1, 4*time.Second, 1<<40), ""},
		"two snapshots":              {leads(2), follows(2, 8*time.Second, 1<<40), "snapshots-for-ever"},
		"one was begun before":       {leads(1), follows(2, 8*time.Second, 1<<40), ""},
		"another one leads":          {deposed, follows(2, 8*time.Second, 1<<40), ""},
		"stands still":               {leads(1), follows(1, 4*time.Second, 2000), "standstill"},
		"the log was enough":         {leads(0), func(time.Duration) host.Stats { return host.Stats{AppliedIndex: 1 << 40} }, ""},
		"nothing comes at all of it": {leads(1), func(time.Duration) host.Stats { return host.Stats{AppliedIndex: 7} }, "standstill"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster := newCluster(3)
				leader := &reporting{cluster.nodes[0].(*node), c.leader, time.Now()}
				victim := &reporting{cluster.nodes[1].(*node), c.victim, time.Now()}
				before, err := standing(t.Context(), leader, victim)
				if err != nil {
					t.Fatal(err)
				}
				harm, err := absence{how: "away"}.watch(t.Context(), &World{Cluster: cluster}, leader, victim, before, Harm{})
				if err != nil {
					t.Fatal(err)
				}
				got := ""
				for _, v := range harm.Violations {
					got += v.Checker
				}
				if got != c.want {
					t.Errorf("it is judged as %v, want %q", harm.Violations, c.want)
				}
			})
		})
	}
}

func TestANodeStaysAwayUntilTheLogHasPassedIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var first uint64
		stats := func(time.Duration) host.Stats { return host.Stats{FirstLogIndex: first} }
		leader := &reporting{newCluster(3).nodes[0].(*node), stats, time.Now()}
		shorten := func() error {
			first = min(first+10, 200)
			return nil
		}
		if err := outrun(t.Context(), leader, 100, shorten); err != nil || first != 110 {
			t.Errorf("a node with 100 entries returns when the log begins at %d: %v", first, err)
		}
		if outrun(t.Context(), leader, 200, shorten) == nil {
			t.Error("a log that always reaches the node is not reported")
		}
	})
}
