//go:build linux

package ci

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tidemark/testbed/must"
)

const root = "../../.."

// fakeMake notes its targets, and fails if FAILING names one of them.
const fakeMake = `#!/bin/sh
shift
echo "$*" >>"$MADE"
for target; do [ "$target" != "$FAILING" ] || exit 1; done
`

// fakeInstall installs nothing, and gives each tier one folder of its name as its input.
const fakeInstall = `
for name in has has_browser install_programs require_programs install_buf install_helm install_promtool; do
	eval "$name() { :; }"
done
machine() { echo "${MACHINE:-}"; }
common_inputs=Makefile
for name in "${!inputs[@]}"; do inputs[$name]=$name; done
`

// project is a repository with the real scripts, whose make does nothing.
type project struct {
	t *testing.T
	// outside has the cache and the fake programs.
	dir, outside string
}

func newProject(t *testing.T) *project {
	p := &project{t: t, dir: t.TempDir(), outside: t.TempDir()}
	for _, script := range []string{".ci/run", ".ci/steps", ".ci/tiers"} {
		p.write(script, read(script))
	}
	p.write(".ci/install", fakeInstall)
	p.write("Makefile", "")
	p.write("fsm/append.go", "")
	for _, tier := range tiers() {
		p.write(tier+"/input", "")
	}
	must.Get(0, os.WriteFile(filepath.Join(p.outside, "make"), []byte(fakeMake), 0o755))
	commit := exec.Command("sh", "-ec", `git init -q; git add .
		git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm first`)
	commit.Dir = p.dir
	if out, err := commit.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return p
}

func read(path string) string { return string(must.Get(os.ReadFile(filepath.Join(root, path)))) }

// tiers returns the targets that .ci/run runs as tiers, sorted.
func tiers() (names []string) {
	for _, call := range regexp.MustCompile(`(?m)^\s+\w+ tier (\S+)$`).FindAllStringSubmatch(read(".ci/run"), -1) {
		names = append(names, call[1])
	}
	return slices.Sorted(slices.Values(names))
}

func (p *project) write(path, content string) {
	path = filepath.Join(p.dir, path)
	must.Get(0, os.MkdirAll(filepath.Dir(path), 0o755))
	must.Get(0, os.WriteFile(path, []byte(content), 0o644))
}

// outcome is what one run of .ci/run has done.
type outcome struct {
	made   []string
	output string
	passed bool
}

func (p *project) run(env ...string) outcome {
	made := filepath.Join(p.t.TempDir(), "made")
	cmd := exec.Command("bash", ".ci/run")
	cmd.Dir = p.dir
	cmd.Env = append([]string{
		"PATH=" + p.outside + ":" + os.Getenv("PATH"), "TIDEMARK_CACHE=" + p.outside, "MADE=" + made,
	}, env...)
	output, err := cmd.CombinedOutput()
	targets, _ := os.ReadFile(made) // the caller compares them
	return outcome{strings.Fields(string(targets)), string(output), err == nil}
}

// wantTiers runs CI, which must pass, and compares the tiers that it has run.
func (p *project) wantTiers(when string, want []string, env ...string) {
	p.t.Helper()
	ran := p.run(env...)
	got := slices.DeleteFunc(tiers(), func(tier string) bool { return !slices.Contains(ran.made, tier) })
	if !ran.passed || !slices.Equal(got, want) {
		p.t.Fatalf("%s, CI has run the tiers %v, want %v:\n%s", when, got, want, ran.output)
	}
	for _, always := range []string{"demo", "test", "test-e2e", "test-harnesses", "jepsen-smoke", "test-race-rush"} {
		if !slices.Contains(ran.made, always) {
			p.t.Errorf("%s, CI has left out make %s", when, always)
		}
	}
}

func TestATierRunsWhenItsOwnInputsChange(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.wantTiers("on a new machine", tiers())
	p.write("fsm/append.go", "changed")
	p.wantTiers("after a change to no input", nil)
	p.write("test-web/input", "changed")
	p.write("test-sdks/added", "")
	must.Get(0, os.Remove(filepath.Join(p.dir, "test-archive/input")))
	p.wantTiers("after changes to inputs", []string{"test-archive", "test-sdks", "test-web"})
	p.wantTiers("with CI_ALL", tiers(), "CI_ALL=1")
	p.wantTiers("with other programs", tiers(), "MACHINE=upgraded")
	p.write("Makefile", "changed")
	p.wantTiers("after a change to the Makefile", tiers())
}

func TestAFailedTierRunsAgain(t *testing.T) {
	t.Parallel()
	// CI runs one of them in the background.
	for _, tier := range []string{"test-web", "test-deploy"} {
		p := newProject(t)
		if ran := p.run("FAILING=" + tier); ran.passed || !strings.HasSuffix(ran.output, "FAILED: make "+tier+"\n") {
			t.Fatalf("the run does not end with the failure of %s:\n%s", tier, ran.output)
		}
		p.wantTiers("after a failure", []string{tier})
	}
}

func TestAFailedCheckEndsTheRunBeforeAnyTest(t *testing.T) {
	t.Parallel()
	for _, check := range []string{
		"verify-format", "verify-bundles", "verify-staticcheck", "verify-vet", "verify-generated", "verify-repository",
		"GATES=GoAPI", "verify-web", "verify-sdks",
	} {
		ran := newProject(t).run("FAILING=" + check)
		isTest := func(target string) bool { return strings.HasPrefix(target, "test") }
		if ran.passed || ran.made[len(ran.made)-1] != check || slices.ContainsFunc(ran.made, isTest) {
			t.Errorf("with a failure of %s, CI has made %v, and passed is %v", check, ran.made, ran.passed)
		}
	}
}

func TestEveryStepRunsAfterAFailedTest(t *testing.T) {
	t.Parallel()
	for _, failing := range []string{"test", "test-e2e", "test-race-rush"} {
		ran := newProject(t).run("FAILING=" + failing)
		if ran.passed || !slices.Contains(ran.made, "test-sdks") {
			t.Errorf("with a failure of %s, CI has made %v, and passed is %v", failing, ran.made, ran.passed)
		}
	}
}

func TestAnInputThatMatchesNothingFails(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.write(".ci/install", fakeInstall+"inputs[test-web]+=' moved'\n")
	if ran := p.run(); ran.passed || !strings.Contains(ran.output, "correct the inputs of test-web") {
		t.Errorf("passed is %v:\n%s", ran.passed, ran.output)
	}
}

// A change to a server does not repeat the tiers of the last stage, so a release depends on make test-long for them.
func TestTheLongRunHasWhatCIMayLeaveOut(t *testing.T) {
	t.Parallel()
	_, recipe, _ := strings.Cut(read("Makefile"), "\ntest-long:")
	recipe, _, _ = strings.Cut(recipe, "\n\n")
	_, lastStage, _ := strings.Cut(read(".ci/run"), "\ncompiling_tiers()")
	wanted := slices.DeleteFunc(tiers(), func(tier string) bool { return !strings.Contains(lastStage, "tier "+tier+"\n") })
	if len(wanted) == 0 {
		t.Fatal("the last stage has no tiers")
	}
	for _, target := range append(wanted, "test-race", "test-sizes") {
		if !slices.Contains(strings.Fields(recipe), target) {
			t.Errorf("make test-long does not run %s", target)
		}
	}
}
