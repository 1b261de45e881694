package cli

import (
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/testbed/rpctest"
)

// A command that reports on the cluster never succeeds with the old state of one node.
func TestReportsOfANodeThatIsCutOff(t *testing.T) {
	t.Parallel()
	c := rpctest.Start(t, 3, rpctest.Options{Raft: rpctest.SteadyLeader})
	leader := &shell{t: t, endpoint: c.Leader().Address}
	leader.quiet("append c early")
	c.WaitApplied()
	cutOff := c.Followers()[0]
	cutOff.Isolate()
	leader.quiet("append c late")
	for _, line := range []string{
		"export", "verify c", "audit --state", "changes", "tail c --until-caught-up",
		"tail c --until-caught-up --notify-only", "sync c",
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			var out strings.Builder
			// A busy machine can only add failures, and this test wants them.
			args := append(strings.Fields(line), "--endpoints", cutOff.Address, "--timeout", "300ms", "-o", "json")
			status := Run(t.Context(), args, Streams{Out: &out, Err: &strings.Builder{}}, "test")
			upToDate := strings.Contains(out.String(), `"late"`) || strings.Contains(out.String(), `_seq_id":"2"`)
			if status == exit.OK && !upToDate {
				t.Errorf("it succeeds with:\n%s", &out)
			}
		})
	}
}

func TestTailOfNoTimelineGetsAWarning(t *testing.T) {
	t.Parallel()
	shellOfNode(t).want(exit.OK, "tail nosuch --until-caught-up", `"nosuch" does not exist`)
}
