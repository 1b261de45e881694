package selftest

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"tidemark/testbed/plot"
)

//go:embed page.html
var pageText string

// page is parsed on demand, or every command of the binary would pay for that.
var page = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("page").Funcs(template.FuncMap{
		"count": count, "duration": duration, "clock": clock, "svg": plot.SVG, "join": strings.Join,
		"style": func() template.CSS { return plot.Style },
	}).Parse(pageText))
})

// figure is a number of the verdict.
type figure struct {
	Name, Value string
	Bad         bool
}

// WriteHTML writes the report as one page that needs no other file.
func (r *Report) WriteHTML(w io.Writer) error {
	figures := []figure{{Name: "acknowledged", Value: count(r.Acknowledged)}}
	for _, f := range []struct {
		name string
		n    int64
	}{
		{"lost", r.Lost}, {"doubled", r.Doubled}, {"reordered", r.Reordered}, {"stale reads", r.StaleReads},
		{"gaps in tails", r.TailGaps}, {"cursors moved back", r.CursorsMovedBack},
	} {
		value := count(f.n)
		if f.n == 0 && r.Verdict == NoVerdict {
			value = "?"
		}
		figures = append(figures, figure{f.name, value, f.n > 0})
	}
	figures = append(figures, figure{"longest pause", r.longestPause(), r.pausedTooLong()})
	return page().Execute(w, map[string]any{
		"R": r, "Verdict": strings.ToUpper(string(r.Verdict)), "Figures": figures,
		"Charts": []plot.Chart{r.rateChart(), r.latencyChart(), r.leaderChart(), r.silenceChart()},
	})
}

// steps returns a line that has one value for each sample.
func (r *Report) steps(name, class string, value func(*Sample) float64) plot.Line {
	line := plot.Line{Name: name, Class: class}
	for i := range r.Samples {
		s := &r.Samples[i]
		y := value(s)
		line.Points = append(line.Points,
			plot.Point{X: float64(s.At), Y: y}, plot.Point{X: float64(s.At + s.Length), Y: y})
	}
	return line
}

// chart shades the longest pause, unless that is only the latency of a call.
func (r *Report) chart(title string, y plot.Axis, lines ...plot.Line) *plot.Lines {
	chart := &plot.Lines{Title: title, X: plot.Time(r.Duration), Y: y, Lines: lines, BandsAre: "the longest pause"}
	if p := r.LongestPause; p.Length >= patience/2 || r.pausedTooLong() {
		chart.Bands = []plot.Band{{From: float64(p.At), To: float64(p.At + p.Length), Title: duration(p.Length)}}
	}
	return chart
}

func (r *Report) rateChart() plot.Chart {
	highest := 1.0
	line := r.steps("acknowledged", plot.Class(0), func(s *Sample) float64 {
		rate := float64(s.Acknowledged) / max(s.Length, time.Millisecond).Seconds()
		highest = max(highest, rate)
		return rate
	})
	return r.chart("Appends per second", plot.Linear(0, highest, plot.Short), line)
}

func (r *Report) latencyChart() plot.Chart {
	var all []float64
	line := func(name, class string, latency func(*Sample) time.Duration) plot.Line {
		return r.steps(name, class, func(s *Sample) float64 {
			if s.Acknowledged == 0 {
				return math.NaN()
			}
			all = append(all, float64(max(latency(s), leastLatency)))
			return all[len(all)-1]
		})
	}
	lines := []plot.Line{
		line("slowest", plot.Class(4)+plot.Strong+plot.Pale, func(s *Sample) time.Duration { return s.Max }),
		line("99th percentile", plot.Class(2), func(s *Sample) time.Duration { return s.P99 }),
		line("median", plot.Class(0), func(s *Sample) time.Duration { return s.P50 }),
	}
	return r.chart("Latency of an append, with its retries", plot.Fit(all, plot.Duration), lines...)
}

func (r *Report) leaderChart() plot.Chart {
	return r.nodeChart("Leader", plot.Entry{Class: plot.Class(1), Name: "is known to lead, and answers"},
		func(s *Sample) []string { return s.Leaders })
}

func (r *Report) silenceChart() plot.Chart {
	return r.nodeChart("Silent nodes", plot.Entry{Class: plot.Fault, Name: "answers no linearizable read"},
		func(s *Sample) []string { return s.Silent })
}

// nodeChart has a row for each node of the run, with a bar wherever a sample names it.
func (r *Report) nodeChart(title string, entry plot.Entry, named func(*Sample) []string) plot.Chart {
	var nodes []string
	for _, m := range r.Members {
		nodes = append(nodes, m.ID)
	}
	for _, s := range r.Samples {
		nodes = union(nodes, slices.Concat(s.Leaders, s.Silent))
	}
	chart := &plot.Rows{Title: title, X: plot.Time(r.Duration), Marks: []plot.Entry{entry}}
	for _, node := range nodes {
		const fitsLeft = 10
		chart.NamesAbove = chart.NamesAbove || len(node) > fitsLeft
		row := plot.Row{Name: node}
		for i := range r.Samples {
			s := &r.Samples[i]
			if !slices.Contains(named(s), node) {
				continue
			}
			if n := len(row.Marks); n == 0 || row.Marks[n-1].To != float64(s.At) {
				row.Marks = append(row.Marks, plot.Mark{From: float64(s.At), Class: entry.Class})
			}
			bar := &row.Marks[len(row.Marks)-1]
			bar.To = float64(s.At + s.Length)
			bar.Title = fmt.Sprintf("%s %s from %s to %s",
				node, entry.Name, clock(time.Duration(bar.From)), clock(s.At+s.Length))
		}
		chart.Rows = append(chart.Rows, row)
	}
	return chart
}
