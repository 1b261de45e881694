//go:build plantedbugs

package sim

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"tidemark/internal/planted"
	"tidemark/jepsen/checker"
	"tidemark/jepsen/internal/scenario"
)

// Bugs that a server can be built with are found here too. One process has one bug:
//
//	TIDEMARK_PLANTED_BUG=cursor-regress go test -tags plantedbugs ./jepsen/sim -run TestPlantedBuild -v
//
// Three are for runs of processes: RestoreWithoutRename needs a crash between two writes of a restore, which 30
// seeds did not meet; SnapshotBesideInstall needs an open beside an install, which both take no virtual time, and
// whoever waits for a mutex for ever stops the clock; HeartbeatFastPath needs the schedule of trap 1, which
// random faults did not meet in a minute of wall time.
func TestPlantedBuild(t *testing.T) {
	bug := planted.Bug(os.Getenv(planted.Variable))
	if bug == planted.HoldsNeverYield {
		withSmallDisks(t, *first, func(t *testing.T, c *smallCluster) {
			found := c.mix(t)
			if found == nil {
				t.Fatal("not found")
			}
			summary.add(fmt.Sprintf("build with %s: found by %s with seed %d", bug, found.Check, *first))
			t.Logf("found with seed %d: %v", *first, found)
		})
		return
	}
	o := Options{}
	checks, ok := map[planted.Bug][]string{
		planted.NoReadIndex:            {"stale-read"},
		planted.NoDedupe:               {"duplicate-message"},
		planted.CursorRegress:          {"cursor-regress"},
		planted.LeaderClock:            {"lost-append", "vanished-message"},
		planted.TrimOneTooFar:          {"retention"},
		planted.SessionForgets:         {"session-violation"},
		planted.TailSkip:               {"tail-continuity"},
		planted.UnreadByDevice:         {"unread-count"},
		planted.UnreadRedacted:         {"unread-count"},
		planted.ChangesSkip:            {"change-feed"},
		planted.FanOutInTwo:            {"fan-out"},
		planted.SnapshotWithoutCursors: {"cursor-regress", "replica-divergence"},
		planted.AppliedOutsideBatch:    {"lost-append", "vanished-message", "replica-divergence"},
		planted.SettleLate:             {CheckStarts},
		planted.HoldOneShort:           {CheckSnapshotsForEver},
		planted.RepeatRefused:          {CheckSnapshotsForEver},
		planted.FormsAlone:             {CheckIdentity, "lost-append", "vanished-message", "replica-divergence"},
		planted.RolledBackUnseen:       {CheckIdentity, "lost-append", "vanished-message", "replica-divergence", "log-mismatch"},
		planted.EarlyAck:               {CheckStarts, "lost-append", "vanished-message", "replica-divergence", "log-mismatch"},
		planted.CrashForgetsRemoval:    {scenario.TextReturned},
		planted.CommitOfOtherTerm:      {"replica-divergence", "seq-mismatch", "lost-append", "vanished-message"},
		planted.OldAnswer:              {"stale-read"},
		planted.ReadTrustsRaft:         {"stale-read"},
		planted.CutBeyondStore:         {CheckStarts},
	}[bug]
	o.LogStore = bug == planted.SettleLate || bug == planted.EarlyAck
	o.Identity = bug == planted.FormsAlone || bug == planted.RolledBackUnseen
	if bug == planted.SettleLate {
		o.FailingSyncs, o.Duration = true, 3*time.Minute
	}
	if bug == planted.EarlyAck {
		// It shows only when a majority loses power within a quarter of a second of an acknowledgement.
		o.Duration = 3 * time.Minute
	}
	if bug == planted.HoldOneShort {
		o.Transfers, o.Duration = true, 100*time.Second
	}
	if bug == planted.RepeatRefused {
		o.Installs = true
		o.Duration = oneInstall
	}
	if bug == planted.CrashForgetsRemoval {
		o = removalOptions(0)
	}
	if bug == planted.CommitOfOtherTerm || bug == planted.OldAnswer {
		o = deposalOptions(0)
	}
	if bug == planted.ReadTrustsRaft || bug == planted.CutBeyondStore {
		o = backlogOptions("slow-follower", 1)
		o.TrailingTime = transferTrailing // so that the nodes take snapshots
	}
	if !ok {
		t.Fatalf("%s=%q is no bug that the simulation looks for", planted.Variable, bug)
	}
	for seed := *first; seed < *first+30; seed++ {
		begun := time.Now()
		o.Seed = seed
		result, verdict := judge(t, o)
		if check, what := foundBy(checks, result, verdict); check != "" {
			summary.add(fmt.Sprintf("build with %s: found by %s with seed %d", bug, check, seed))
			t.Logf("found with seed %d, the last one in %v: %s: %s", seed, time.Since(begun).Round(time.Millisecond), check, what)
			return
		}
	}
	t.Error("not found")
}

// foundBy is the first of some checks that found something, and what; empty if none did.
func foundBy(checks []string, result *Result, verdict checker.Verdict) (check, what string) {
	for _, err := range result.Failures {
		if finding, ok := errors.AsType[*Finding](err); ok && slices.Contains(checks, finding.Check) {
			return finding.Check, finding.Err.Error()
		}
	}
	for _, a := range verdict.Anomalies {
		if slices.Contains(checks, a.Checker) {
			return a.Checker, a.Summary
		}
	}
	return "", ""
}
