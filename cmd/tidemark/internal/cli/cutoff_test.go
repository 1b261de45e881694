package cli

import (
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/rpc/rpctest"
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

func TestBacklogOfATail(t *testing.T) {
	t.Parallel()
	for name, last := range map[string]client.TailEvent{
		"messages":     {Messages: []client.Message{{SeqID: 4}, {SeqID: 5}}},
		"a notice":     {Notified: 5},
		"a deletion":   {Trimmed: 6},
		"another node": {CaughtUp: true, Last: 5},
	} {
		b := backlog{end: 5}
		if b.endsWith(&client.TailEvent{CaughtUp: true, Last: 3}) || !b.endsWith(&last) {
			t.Errorf("with %s, the backlog is %+v", name, b)
		}
	}
}

func TestTailOfNoTimelineGetsAWarning(t *testing.T) {
	t.Parallel()
	shellOfNode(t).want(exit.OK, "tail nosuch --until-caught-up", `"nosuch" does not exist`)
}

func TestChangesWarnOfDeniedTimelines(t *testing.T) {
	t.Parallel()
	var errs strings.Builder
	p := feedPrinter{app: &app{Streams: Streams{Out: &strings.Builder{}, Err: &errs}}}
	for i, step := range []struct{ exceptions, says string }{
		{"a", "leaves out"}, {"a", ""}, {"b", "has changed"}, {"", "has changed"}, {"", ""},
	} {
		errs.Reset()
		batch := client.ChangeBatch{Exceptions: []byte(step.exceptions), Position: tidemark.ChangePosition{Index: 1}}
		_, err := p.print(&batch)
		if err != nil || !strings.Contains(errs.String(), step.says) || step.says == "" && errs.Len() > 0 {
			t.Errorf("batch %d: %v: %s", i, err, &errs)
		}
	}
}
