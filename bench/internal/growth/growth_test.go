package growth

import (
	"io"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"tidemark/bench/internal/suite"
)

func TestOneDimensionGrowsAtATime(t *testing.T) {
	for dimension, want := range map[string][]size{
		"messages":  {{10_000, 1000, 10, 16, 0}, {1_000_000, 100_000, 10, 16, 0}, {10_000_000, 1_000_000, 10, 16, 0}},
		"timelines": {{1, 1, 1_000_000, 16, 0}, {1000, 1000, 1000, 16, 0}, {1_000_000, 1_000_000, 1, 16, 0}},
		"payloads": {
			{16, 100, 1000, 16, 0}, {256, 100, 1000, 256, 0}, {4096, 100, 163, 4096, 0}, {65536, 100, 10, 65536, 0},
		},
		"tails": {{0, 1000, 100, 16, 0}, {100_000, 1000, 100, 16, 100_000}},
	} {
		if got := (&config{scale: 1}).sizes(dimension); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", dimension, got, want)
		}
	}
}

// A step on real nodes fills each column of its tables with more than 0.
func TestAStepMeasuresEverything(t *testing.T) {
	dir := t.TempDir()
	build, err := suite.FindBuild(t.Context(), suite.Current, "", "../../..", dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, dimension := range []string{"payloads", "tails"} {
		e := (&config{scale: 0.001, round: time.Second}).experiment(dimension)
		e.Variants = e.Variants[1:2]
		r := &suite.Runner{
			Builds: []suite.Build{build}, Dir: dir, Page: filepath.Join(t.TempDir(), "page.md"),
			Out: io.Discard, Progress: t.Output(),
		}
		if err := r.Run(t.Context(), []suite.Experiment{e}); err != nil {
			t.Fatal(err)
		}
		page, err := os.ReadFile(r.Page)
		if err != nil {
			t.Fatal(err)
		}
		for _, table := range e.Tables {
			for _, want := range append(table.Calls, strings.Join(table.Figures, " | ")) {
				if !strings.Contains(string(page), "| "+want+" |") {
					t.Errorf("no %q in\n%s", want, page)
				}
			}
		}
		// The kernel counts CPU time in ticks, which the tiny batch may not reach.
		rows := regexp.MustCompile(`(?m)^\| `+inBatch+`.*$`).ReplaceAll(page, nil)
		if regexp.MustCompile(`\| 0( B|s)? \|`).Match(rows) {
			t.Errorf("a figure is 0 in\n%s", page)
		}
	}
}
