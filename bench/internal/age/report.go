package age

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"tidemark/bench/result"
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
		{"the same ÷ an empty cluster's", func(t *Trial) float64 {
			return t.Killed.Seconds() / r.EmptyStart.Seconds()
		}, ratio},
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
	row("start of an empty cluster", duration(r.EmptyStart))
	if len(r.Trials) > 0 {
		r.agedRows(row)
	}
	if r.Sustained != nil {
		r.sustainedRows(row)
	}
	day := r.Started.UTC().Format(time.DateOnly)
	fmt.Fprintf(&b, "\n%s, commit %s; %s.\n\n    %s\n", day, r.Version, r.Machine, r.Command)
	return b.String()
}

func duration(d time.Duration) string { return plot.Duration(float64(d)) }

// quotient shows a ratio with its two parts.
func quotient(a, b float64, text func(float64) string) string {
	return fmt.Sprintf("%s ÷ %s = %s", text(a), text(b), ratio(a/b))
}

// failure is the cell of a peer without figures.
func failure(peer *result.Run) string {
	reason, _, _ := strings.Cut(peer.Failed, "\n")
	return strings.ReplaceAll(reason, "|", `\|`)
}

// written returns the mean bytes for a message of a store's trials. One load has too few large compactions for that.
func (r *Report) written(store string) (plain, recalling float64) {
	for _, ids := range idKinds {
		plain += r.Trial(store, ids).Appends.Written / float64(len(idKinds))
		recalling += r.Trial(store, ids).Recalls.Written / float64(len(idKinds))
	}
	return plain, recalling
}

func (r *Report) agedRows(row func(name, value string)) {
	young, youngRecalling := r.written(Young)
	aged, agedRecalling := r.written(Aged)
	row("bytes written for a message in all four loads, aged ÷ young",
		quotient((aged+agedRecalling)/2, (young+youngRecalling)/2, whole))
	row("the same with recalls ÷ without, young and aged",
		quotient((youngRecalling+agedRecalling)/2, (young+aged)/2, whole))
	if r.Quiet > 0 {
		row("aged, one message a second: bytes written ÷ those of the Raft log", ratio(r.Quiet))
	}
	if d := r.Day; d != nil && d.Postgres.Failed != "" {
		row("aged, a messenger's day: operations/s", whole(d.PerSecond))
		row("PostgreSQL", failure(&d.Postgres))
	} else if d != nil {
		row("aged, a messenger's day: operations/s ÷ PostgreSQL's", quotient(d.PerSecond, d.Postgres.Rate, whole))
		row("its p99 ÷ PostgreSQL's", quotient(float64(d.Latency.P99), float64(d.Postgres.Latency.P99), plot.Duration))
	}
	if j := r.Join; j != nil {
		row("aged: a fourth node joins under full load", duration(j.Took))
		row("appends/s meanwhile, and the slowest", whole(j.PerSecond)+", "+duration(j.Slowest))
	}
	limit := "no limit"
	if r.PageCache > 0 {
		limit = whole(float64(r.PageCache>>20)) + " MiB"
	}
	row("starved: memory of a node with its page cache", limit)
}

func (r *Report) sustainedRows(row func(name, value string)) {
	s := r.Sustained
	row(fmt.Sprintf("full load for %v: appends/s", s.Lasted), whole(s.PerSecond))
	row("the same in its last sixth", whole(s.EndRate()))
	if r.NATS != nil && r.NATS.Failed != "" {
		row("NATS", failure(r.NATS))
	} else if r.NATS != nil {
		row("that ÷ NATS's", quotient(s.EndRate(), r.NATS.Rate, whole))
	}
	row("slowest append ÷ p99", quotient(float64(slices.Max(s.Slowest)), float64(s.Latency.P99), plot.Duration))
	var written []string
	for _, bytes := range s.WrittenEach() {
		written = append(written, whole(bytes))
	}
	row("bytes written for a message in each sixth", strings.Join(written, "; "))
	row("write stalls of all nodes", whole(float64(s.Stalls)))
	row("then a start after a kill, and one after a stop", duration(s.Killed)+", "+duration(s.Start))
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
