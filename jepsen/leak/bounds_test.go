package leak

import (
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark/testbed/plot"
)

// steadyUsage has a sample of two nodes in each of 90 minutes. Their stores grow.
func steadyUsage() []Usage {
	var samples []Usage
	for minute := range 90 {
		for _, node := range []string{"n1", "n2"} {
			samples = append(samples, Usage{
				At: time.Duration(minute) * time.Minute, Node: node,
				MemoryBytes: 500 << 20, Goroutines: 400, OpenFiles: 50, LogBytes: 100 << 20, StoreBytes: (minute + 1) << 30,
			})
		}
	}
	return samples
}

func TestUnbounded(t *testing.T) {
	limits := Usage{MemoryBytes: 1 << 30, Goroutines: 400, OpenFiles: 100, LogBytes: 1 << 30}
	for _, c := range []struct {
		want   string
		change func([]Usage)
	}{
		{"", func([]Usage) {}},
		{"", func(s []Usage) { s[7].Goroutines = 0 }},
		{"unbounded: resident memory, MiB: n2 had 2048 after 3m0s; the limit is 1024",
			func(s []Usage) { s[7].MemoryBytes = 2 << 30 }},
		{"unbounded: goroutines: n1 had 401 after 4m0s; the limit is 400", func(s []Usage) { s[8].Goroutines++ }},
		{"unbounded: open files: n1 had 101 after 4m0s; the limit is 100", func(s []Usage) { s[8].OpenFiles = 101 }},
		{"unbounded: Raft log on disk, MiB: n2 had 3072 after 1h29m0s; the limit is 1024",
			func(s []Usage) { s[179].LogBytes = 3 << 30 }},
		{"not-sampled: Raft log on disk, MiB: a third of the load has no sample", func(s []Usage) {
			for i := 100; i < len(s); i++ {
				s[i].LogBytes = 0
			}
		}},
	} {
		samples := steadyUsage()
		c.change(samples)
		var found []string
		// The last samples are those of the final check.
		for _, a := range Unbounded(Bounds(samples, limits, 85*time.Minute)) {
			found = append(found, a.Checker+": "+a.Summary)
		}
		if got := strings.Join(found, "\n"); got != c.want {
			t.Errorf("found %q, want %q", got, c.want)
		}
	}
}

func TestBoundsShowGrowth(t *testing.T) {
	rows := BoundsRows(Bounds(steadyUsage(), Usage{}, 90*time.Minute))
	want := []string{"store on disk, MiB", "16,384", "47,104", "77,824", "92,160", "none"}
	if got := rows[len(rows)-1]; !slices.Equal(got, want) {
		t.Errorf("the row is %q, want %q", got, want)
	}
}

// A run that is aborted at once has no samples.
func TestPlot(t *testing.T) {
	for _, samples := range [][]Usage{steadyUsage(), nil} {
		svg := string(plot.File(1, Charts(samples)...))
		for _, r := range resources {
			if !strings.Contains(svg, r.name) {
				t.Errorf("the plot of %d samples lacks %q", len(samples), r.name)
			}
		}
		if strings.Contains(svg, "NaN") || strings.Contains(svg, ">n2<") != (samples != nil) {
			t.Errorf("the plot of %d samples is %s", len(samples), svg)
		}
	}
}
