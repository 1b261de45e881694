package suite

import (
	"os/exec"
	"testing"
)

// The version is part of the binary, and a run resumes only with the same binary.
func TestOnlyTheSourceOfServersChangesTheVersion(t *testing.T) {
	repository := t.TempDir()
	versionAfter := func(script string) string {
		t.Helper()
		const commit = `commit() {
			git add .
			git -c user.name=test -c user.email=test@example.com commit --no-gpg-sign -m change
		}
		`
		shell := exec.CommandContext(t.Context(), "sh", "-ec", commit+script)
		shell.Dir = repository
		if out, err := shell.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		version, err := TreeVersion(t.Context(), repository)
		if err != nil {
			t.Fatal(err)
		}
		return version
	}
	first := versionAfter("git init; mkdir -p docs fsm bench/internal; touch fsm/fsm.go; commit")
	for _, script := range []string{
		"touch docs/chart.svg README.md fsm/DESIGN.md", "commit",
		"touch bench/internal/load.go fsm/fsm_test.go", "commit",
	} {
		if got := versionAfter(script); got != first {
			t.Errorf("after %q the version is %s, want %s", script, got, first)
		}
	}
	if got := versionAfter("echo changed > fsm/fsm.go"); got != first+"-dirty" {
		t.Errorf("with a changed source the version is %s, want %s-dirty", got, first)
	}
	if got := versionAfter("commit"); got == first || got == first+"-dirty" {
		t.Errorf("after a commit of the source the version is still %s", got)
	}
}
