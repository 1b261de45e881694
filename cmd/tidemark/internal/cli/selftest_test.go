package cli

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/selftest"
	"tidemark/testbed/must"
)

var selftestRanges = []commandRange{
	{"selftest", "duration", durations, "", ""},
	{"selftest", "max-pause", durations, "", ""},
	{"selftest", "rate", ends{"-1", "0", "10000000", "10000001"}, "", ""},
	{"selftest", "wait", ends{"999ms", "1s", longestDuration, beyondDurations}, "", ""},
}

// interruptedSelftest presses Ctrl-C at the first line that has a text.
func interruptedSelftest(t *testing.T, text, line string, more ...string) outcome {
	ctx, interrupt := context.WithTimeout(t.Context(), hangTimeout)
	defer interrupt()
	var out lockedBuffer
	errs := &awaitingWriter{text: text, seen: interrupt}
	status := Run(ctx, append(strings.Fields(line), more...), Streams{Out: &out, Err: errs}, "test")
	return outcome{status, out.String(), errs.String()}
}

func TestSelftestAtBothEndsOfEachRange(t *testing.T) {
	t.Parallel()
	node := []string{"--report=", "--timeout=1m", "--endpoints", shellOfNode(t).endpoint}
	for _, r := range selftestRanges {
		for _, value := range []string{r.least, r.most} {
			got := interruptedSelftest(t, "writing below", r.line+" --"+r.flag+"="+value, node...)
			if got.status != exit.NoVerdict || !strings.HasPrefix(got.out, "NO VERDICT: ") {
				t.Errorf("--%s=%s, interrupted before the first append: %+v", r.flag, value, got)
			}
		}
		refuses(t, t.Context(), r.line, r.flag, r.below, node...)
		refuses(t, t.Context(), r.line, r.flag, r.above, node...)
	}
}

func TestSelftestExitStatuses(t *testing.T) {
	t.Parallel()
	s, dir := shellOfNode(t), filepath.Join(t.TempDir(), "new")
	node := []string{"--report", dir, "--timeout=1m", "--endpoints", s.endpoint}

	got := interruptedSelftest(t, "acknowledged", "selftest -o json", node...)
	var report selftest.Report
	if err := json.Unmarshal([]byte(got.out), &report); err != nil || got.status != exit.OK || !report.Deleted {
		t.Fatalf("%v: %+v", err, got)
	}
	base := filepath.Join(dir, "selftest-"+report.Name)
	if files := must.Get(os.ReadDir(dir)); len(files) != 2 || string(must.Get(os.ReadFile(base+".json"))) != got.out ||
		!strings.Contains(string(must.Get(os.ReadFile(base+".html"))), "<h1>PASS</h1>") {
		t.Errorf("the files %v are not the report", files)
	}

	got = interruptedSelftest(t, "acknowledged", "selftest --max-pause 1ns", node...)
	if got.status != exit.Failed || !strings.HasPrefix(got.out, "FAIL: ") || strings.Count(got.out, "\n") != 1 ||
		!strings.Contains(got.err, "tidemark: no append was acknowledged for") || !strings.Contains(got.err, "are kept") {
		t.Errorf("with a limit on the pause: %+v", got)
	}

	got = runLine(t.Context(), "selftest --report= --timeout 100ms --endpoints "+hangingUp(t))
	if got.status != exit.NoVerdict || !strings.Contains(got.err, "no verdict: the run cannot begin") {
		t.Errorf("without a cluster: %+v", got)
	}
}

func TestSelftestRefusesBadInput(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.want(exit.Usage, "selftest --prefix conv", "--prefix must end with a slash")
	s.want(exit.Usage, "selftest --prefix=", "--prefix must end with a slash")
	s.want(exit.Usage, "selftest --prefix _audit/", "--prefix must not begin")
	s.want(exit.Usage, "selftest --prefix "+strings.Repeat("x", 300)+"/", "--prefix with the name of a run")
	s.want(exit.Usage, "selftest --report "+s.file(""), "--report: ")
	s.quiet("timelines --count", "0")
}
