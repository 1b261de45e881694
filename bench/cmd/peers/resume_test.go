package main

import (
	"os/exec"
	"testing"

	"tidemark/bench/result"
)

// The suite resumes after a change below docs, so the comparison that it runs must do so too.
func TestOnlyAChangeOfTheSourceStopsAResume(t *testing.T) {
	shell := func(script string) {
		t.Helper()
		if out, err := exec.CommandContext(t.Context(), "sh", "-ec", script).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	t.Chdir(t.TempDir())
	if m, _ := result.ThisMachine("."); m.FileSystem == "tmpfs" {
		t.Skip("the comparison refuses a directory in memory")
	}
	shell(`mkdir -p docs bench/servers; touch docs/page.md bench/servers/go.mod
		git init; git add .; git -c user.name=test -c user.email=test@example.com commit --no-gpg-sign -m first`)
	t.Chdir("bench")
	o := options{scale: 1, out: "../docs/page.md", json: "../docs/page/measured.json", resume: true}
	for range 2 { // the first run changes the page
		if err := measure(t.Context(), o, "peers"); err != nil {
			t.Fatal(err)
		}
	}
	shell("echo changed > servers/go.mod")
	if measure(t.Context(), o, "peers") == nil {
		t.Error("it has resumed with another source")
	}
}
