//go:build race

package raftnode

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"tidemark/testbed/bubble"
)

// libraryRace matches a report in which hashicorp/raft replaces its record of a peer whose address has changed.
// Other goroutines read the peer's id from that record without the lock. The id stays the same, so that is harmless.
var libraryRace = regexp.MustCompile(`(?i)write at .*\n +github.com/hashicorp/raft.\(\*Raft\).startStopReplication\(`)

var (
	raceReport = regexp.MustCompile(`(?s)WARNING: DATA RACE.*?==================`)
	ownFailure = regexp.MustCompile(`(?m)^\s+\w+_test.go:\d+: |^panic: |^fatal error: `)
)

// withMovingMembers runs a test in which a member changes its address. The race detector has no list of known
// races, so the test runs in a child process, and fails for every report but the library's.
func withMovingMembers(t *testing.T, test func(*testing.T)) {
	const child = "RAFTNODE_MOVING_MEMBERS"
	if os.Getenv(child) != "" {
		bubble.Run(t, test)
		return
	}
	t.Parallel()
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=5m")
	cmd.Env = append(os.Environ(), child+"=1")
	out, err := cmd.CombinedOutput()
	if err == nil {
		return
	}
	reports := raceReport.FindAllString(string(out), -1)
	for _, report := range reports {
		if !libraryRace.MatchString(report) {
			t.Error(report)
		}
	}
	if len(reports) == 0 || ownFailure.Match(out) || !strings.Contains(string(out), "race detected") {
		t.Errorf("%v:\n%s", err, out)
	}
}
