package age

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"tidemark/internal/testbed/plot"
)

// figure is a row of the table.
type figure struct {
	name  string
	value func(*Trial) float64
	text  func(float64) string
}

func (r *Report) figures() []figure {
	return []figure{
		{"appends/s", func(t *Trial) float64 { return t.Appends.PerSecond }, whole},
		{"p99 of an append", func(t *Trial) float64 { return float64(t.Appends.Latency.P99) }, plot.Duration},
		{"bytes written for a message", func(t *Trial) float64 { return t.Appends.Written }, whole},
		{"the same with recalls ÷ without", func(t *Trial) float64 {
			return t.Recalls.Written / t.Appends.Written
		}, ratio},
		{"newest pages/s", func(t *Trial) float64 { return t.Pages }, whole},
		{"start", func(t *Trial) float64 { return float64(t.Start) }, plot.Duration},
		{"start ÷ an empty cluster's", func(t *Trial) float64 {
			return t.Start.Seconds() / r.EmptyStart.Seconds()
		}, ratio},
		{"start after a kill", func(t *Trial) float64 { return float64(t.Killed) }, plot.Duration},
		{"appends/s after a start ÷ warm", func(t *Trial) float64 { return t.Restarted / t.Appends.PerSecond }, ratio},
		{"peak memory of a node, MiB", func(t *Trial) float64 { return float64(t.Peak) / (1 << 20) }, whole},
	}
}

func whole(value float64) string { return plot.Count(math.Round(value)) }
func ratio(value float64) string { return fmt.Sprintf("%.2f", value) }

// writeTrials writes a table for each kind of id.
func (r *Report) writeTrials(b *strings.Builder) {
	for _, ids := range idKinds {
		fmt.Fprintf(b, "| %s ids | young | aged | starved | aged ÷ young | starved ÷ young |\n", ids)
		b.WriteString("|---|--:|--:|--:|--:|--:|\n")
		for _, f := range r.figures() {
			young := f.value(r.Trial(Young, ids))
			aged := f.value(r.Trial(Aged, ids))
			starved := f.value(r.Trial(Starved, ids))
			fmt.Fprintf(b, "| %s | %s | %s | %s | %s | %s |\n",
				f.name, f.text(young), f.text(aged), f.text(starved), ratio(aged/young), ratio(starved/young))
		}
		b.WriteByte('\n')
	}
}

// Markdown returns the tables of the report.
func (r *Report) Markdown() string {
	var b strings.Builder
	if len(r.Trials) > 0 {
		r.writeTrials(&b)
	}
	b.WriteString("| | |\n|---|--:|\n")
	row := func(name, value string) { fmt.Fprintf(&b, "| %s | %s |\n", name, value) }
	row("start of an empty cluster", plot.Duration(float64(r.EmptyStart)))
	if r.Quiet > 0 {
		row("aged, one message a second: bytes written ÷ those of the Raft log", ratio(r.Quiet))
	}
	if j := r.Join; j != nil {
		row("aged: a fourth node joins under full load", plot.Duration(float64(j.Took)))
		row("appends/s meanwhile, and the slowest", whole(j.PerSecond)+", "+plot.Duration(float64(j.Slowest)))
		limit := "no limit"
		if r.PageCache > 0 {
			limit = whole(float64(r.PageCache>>20)) + " MiB"
		}
		row("starved: memory of a node with its page cache", limit)
	}
	if s := r.Sustained; s != nil {
		slowest := float64(slices.Max(s.Slowest))
		p99 := float64(s.Latency.P99)
		row(fmt.Sprintf("full load for %v: appends/s", s.Lasted), whole(s.PerSecond))
		row("the same in its last sixth", whole(s.EndRate()))
		row("slowest append ÷ p99",
			fmt.Sprintf("%s ÷ %s = %s", plot.Duration(slowest), plot.Duration(p99), ratio(slowest/p99)))
		row("write stalls of all nodes", whole(float64(s.Stalls)))
	}
	day := r.Started.UTC().Format(time.DateOnly)
	fmt.Fprintf(&b, "\n%s, commit %s; %s.\n\n    %s\n", day, r.Version, r.Machine, r.Command)
	return b.String()
}

// Trial returns the trial of a store with a kind of id.
func (r *Report) Trial(store string, ids IDs) *Trial {
	return &r.Trials[slices.IndexFunc(r.Trials, func(t Trial) bool { return t.Store == store && t.IDs == ids })]
}

// SVG draws the rate and the slowest append of each second.
func (s *Sustained) SVG() []byte {
	rates := make([]float64, len(s.Slowest))
	slowest := make([]float64, len(s.Slowest))
	for i := range s.Slowest {
		rates[i] = float64(s.Seconds[i])
		slowest[i] = float64(s.Slowest[i])
		if slowest[i] == 0 {
			slowest[i] = math.NaN()
		}
	}
	return plot.File(1,
		overTime("Appends in each second", rates, plot.Linear(0, slices.Max(rates), plot.Short)),
		overTime("Slowest append in each second", slowest, plot.Fit(slowest, plot.Duration)))
}

func overTime(title string, values []float64, y plot.Axis) *plot.Lines {
	line := plot.Line{Class: plot.Class(0)}
	for i, value := range values {
		line.Points = append(line.Points, plot.Point{X: float64(time.Duration(i+1) * time.Second), Y: value})
	}
	x := plot.Time(time.Duration(len(values)) * time.Second)
	return &plot.Lines{Title: title, X: x, Y: y, Lines: []plot.Line{line}}
}
