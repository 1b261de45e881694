package main

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tidemark/bench/internal/suite"
)

func TestMain(m *testing.M) {
	if os.Getenv(zonedExperiment) != "" {
		main()
		return
	}
	m.Run()
}

func parsed(line string) ([]suite.Experiment, error) {
	o := &options{Runner: suite.Runner{Out: io.Discard}}
	return o.parse(strings.Fields(line))
}

// An experiment has only the flags of its group, so a change of others does not make a resumed run measure it again.
func TestSelection(t *testing.T) {
	t.Chdir("../..") // where it is run
	for line, want := range map[string]string{
		"hooks -prefix=conv/":                        "hooks --prefix=conv/; hooks-backlog --prefix=conv/; ",
		"-messages=10000 archive-space participants": "archive-space --messages=10000; participants ; ",
		"age --duration 0 --serve-flags --a,b":       "age-long --serve-flags=--a,b --duration=0s; ",
		"peers-fanout growth-messages":               "growth-messages ; peers-fanout ; ",
	} {
		selected, err := parsed(line)
		got := ""
		for _, e := range selected {
			got += e.Name + " " + strings.Join(e.Flags, " ") + "; "
		}
		if err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", line, got, err, want)
		}
	}
	for line, want := range map[string]string{
		"": "name all", "hooks hoks": `"hoks" is no experiment`, "hooks --rounds -1": "rounds",
		"hooks --backlog 0": "backlog", "hooks --typo": "typo", "all --binary HEAD": "measures the working tree",
		"archive --conversation-length 0": "conversation-length", "peers --systems mysql": `"mysql" is not`,
		"peers --peers-scale NaN": "peers-scale", "growth --growth-scale 0": "growth-scale", "all --rewrite": "needs --page",
	} {
		if _, err := parsed(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v; want %q", line, err, want)
		}
	}
}

// The page has a place for each experiment and no other, and no table of figures outside these places.
func TestEveryTableOfThePageIsGenerated(t *testing.T) {
	t.Chdir("../..")
	page, err := os.ReadFile("../docs/reference/benchmarks.md")
	if err != nil {
		t.Fatal(err)
	}
	all, err := parsed("all")
	if err != nil {
		t.Fatal(err)
	}
	var want, got []string
	for _, e := range all {
		want = append(want, e.Name)
	}
	section := regexp.MustCompile(`(?s)<!-- measured: (\S+) -->\n.*?<!-- end of \S+ -->\n`)
	for _, found := range section.FindAllSubmatch(page, -1) {
		got = append(got, string(found[1]))
	}
	slices.Sort(want)
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("the page has places for %v; the experiments are %v", got, want)
	}
	figures := regexp.MustCompile(`(?m)^\|.*(\| [\d.,]+ |--:).*$`)
	if row := figures.Find(section.ReplaceAll(page, nil)); row != nil {
		t.Errorf("no experiment writes %s", row)
	}
}

// The tables and charts of the page are those of the results that are published beside it.
func TestThePageShowsItsResults(t *testing.T) {
	t.Chdir("../..")
	const docs = "../docs/reference"
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(docs)); err != nil {
		t.Fatal(err)
	}
	args := []string{"all", "--rewrite", "--page", filepath.Join(dir, "benchmarks.md")}
	if err := run(t.Context(), args, t.Output(), t.Output()); err != nil {
		t.Fatal(err)
	}
	charts, _ := fs.Glob(os.DirFS(dir), "benchmarks/*.svg") // the pattern is valid
	for _, name := range append(charts, "benchmarks.md") {
		got, err := os.ReadFile(filepath.Join(dir, name))
		if want, _ := os.ReadFile(filepath.Join(docs, name)); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s differs (%v); run the suite with all --rewrite --page %s/benchmarks.md", name, err, docs)
		}
	}
}

// Each experiment on the runner's own clusters runs once at a tiny size.
func TestExperimentsOnRealServers(t *testing.T) {
	if testing.Short() {
		t.Skip("starts twenty clusters")
	}
	t.Chdir("../..")
	dir := t.TempDir()
	if err := os.Chmod(filepath.Dir(dir), 0o755); err != nil { // PostgreSQL may run as another user
		t.Fatal(err)
	}
	page := filepath.Join(dir, "page.md")
	args := strings.Fields(`--rounds 1
		security gateway search --load 1s --devices 20 --search-messages 1000
		device --device-conversations 100
		hooks --round 1s --backlog 4000
		archive --messages 5000 --archive-backlog 200000 --conversation-length 200 --archive-round 3s
		participants --participations 10000
		tags --tags-round 1s --tags-messages 2000
		peers-append-1 peers-read --systems tidemark --peers-scale 0.1
		mix-loopback --mix-users 100 --mix-round 500ms
		age --conversations 100 --young 500 --aged 2000 --callers 4 --peers=false
			--duration 1s --warmup 1s --sustained 2000 --quiet 2s`)
	args = append(args, "rush", "--rush-flags",
		"--users 60 --online 50 --conversations 4 --largest-group 10 --modes plain --rates 20 --duration 1s --warmup 1s")
	sections := 20
	if os.Getuid() == 0 {
		args, sections = append(args, "mix-zones"), sections+1
	}
	if err := run(t.Context(), append(args, "--dir", dir, "--page", page), t.Output(), t.Output()); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Count(string(text), "<!-- measured: "); got != sections {
		t.Errorf("the page has %d sections:\n%s", got, text)
	}
	for pattern, want := range map[string]int{"stores/*.tmb": 5, "turns/*": 0} {
		if left, err := filepath.Glob(filepath.Join(dir, pattern)); err != nil || len(left) != want {
			t.Errorf("%s: %v, %v; want %d", pattern, left, err, want)
		}
	}
}
