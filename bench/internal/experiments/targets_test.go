package experiments

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/bench/internal/suite"
)

// The benchmark of the SDKs fails below its target. That must not keep a run of hours from writing its page.
func TestAnSDKBelowItsTargetIsMeasured(t *testing.T) {
	const (
		rates  = "    bench_test.go:40: go: SDK [19000] appends/s, unary stubs [10000]\n"
		missed = "    bench_test.go:57: go/unary is 1.90; the target is 2\n"
		broken = "    stage_test.go:60: n1 has exited\n"
	)
	for output, measured := range map[string]bool{rates + missed: true, rates + missed + broken: false, rates: false} {
		dir := t.TempDir()
		script := "#!/bin/sh\nprintf %s '" + output + "'\nexit 2\n"
		if err := os.WriteFile(filepath.Join(dir, "make"), []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PATH", dir)
		var table strings.Builder
		r := suite.Runner{
			Builds: []suite.Build{{Name: suite.Current}}, Repository: dir, Dir: dir, Out: &table, Progress: io.Discard,
		}
		err := r.Run(t.Context(), []suite.Experiment{sdks("go")})
		if (err == nil) != measured || strings.Contains(table.String(), "| 19,000 |") != measured {
			t.Errorf("after\n%sthe error is %v, and the table\n%s", output, err, &table)
		}
	}
}
