package main

import (
	"bytes"
	_ "embed"
	"html/template"
	"slices"
	"time"

	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/plot"
)

//go:embed page.html
var source string

var page = template.Must(template.New("page").Funcs(template.FuncMap{
	"style": func() template.CSS { return plot.Style }, "svg": plot.SVG,
}).Parse(source))

// table has the runs with the same figures.
type table struct {
	Head []string
	Rows [][]string
}

func render(reports []*report) ([]byte, error) {
	var runs []run
	for _, r := range reports {
		for _, one := range r.runs {
			if len(reports) > 1 {
				one.name = r.Name + ": " + one.name
			}
			runs = append(runs, one)
		}
	}
	charts := []plot.Chart{latencies(runs)}
	if rates := throughput(runs); len(rates.Lines) > 0 {
		charts = append(charts, rates)
	}
	var b bytes.Buffer
	err := page.Execute(&b, map[string]any{"Reports": reports, "Charts": charts, "Tables": tables(runs)})
	return b.Bytes(), err
}

// tables has a row for each run. Runs with other figures than those before begin a new table.
func tables(runs []run) (all []table) {
	for _, one := range runs {
		head, row := []string{"run"}, []string{one.name}
		for _, c := range one.cells {
			head, row = append(head, c.Name), append(row, c.Value)
		}
		at := slices.IndexFunc(all, func(t table) bool { return slices.Equal(t.Head, head) })
		if at < 0 {
			at, all = len(all), append(all, table{Head: head})
		}
		all[at].Rows = append(all[at].Rows, row)
	}
	return all
}

// chartHeight is that of all charts, in pixels.
const chartHeight = 300

// latencies draws the latency at each percentile, both on axes that show the slowest calls.
func latencies(runs []run) *plot.Lines {
	c := &plot.Lines{Title: "Latency by percentile", Height: chartHeight, X: plot.Percentiles(4, true)}
	least, most := time.Hour, time.Microsecond
	for i, one := range runs {
		l := plot.Line{Name: one.name, Class: plot.Class(i)}
		for j, percentile := range load.CurvePercentiles()[:min(len(one.curve), len(load.CurvePercentiles()))] {
			d := max(time.Duration(one.curve[j]), time.Microsecond)
			least, most = min(least, d), max(most, d)
			l.Points = append(l.Points, plot.Point{X: percentile, Y: float64(d)})
		}
		c.Lines = append(c.Lines, l)
	}
	slices.Reverse(c.Lines) // the legend begins with the last line
	c.Y = plot.Log(float64(least), float64(max(least, most)), plot.Duration)
	c.X.Title, c.Y.Title = "percentile of the calls", "latency"
	return c
}

// throughput draws the calls of each second.
func throughput(runs []run) *plot.Lines {
	c, longest, most := &plot.Lines{Title: "Throughput over time", Height: chartHeight}, time.Duration(0), 0.0
	for i, one := range runs {
		rates := perSecond(one.seconds, one.lasted)
		if len(rates) == 0 {
			continue
		}
		l := plot.Line{Name: one.name, Class: plot.Class(i), Steps: true}
		for second, rate := range rates {
			l.Points = append(l.Points, plot.Point{X: float64(time.Duration(second) * time.Second), Y: rate})
			most = max(most, rate)
		}
		end := min(one.lasted, time.Duration(len(rates))*time.Second)
		l.Points = append(l.Points, plot.Point{X: float64(end), Y: rates[len(rates)-1]})
		longest, c.Lines = max(longest, end), append(c.Lines, l)
	}
	slices.Reverse(c.Lines)
	c.X, c.Y = plot.Time(longest), plot.Linear(0, most, plot.Count)
	c.Y.Title = "calls/s"
	return c
}

// shortestPart is how long the last part of a second must be to have a rate.
const shortestPart = 0.2

// perSecond are the rates in each second of a run, the last of which may be cut short.
func perSecond(seconds []float64, lasted time.Duration) (rates []float64) {
	for i, n := range seconds {
		part := min(lasted.Seconds()-float64(i), 1)
		if part < shortestPart && i > 0 {
			break
		}
		rates = append(rates, n/max(part, 1e-3))
	}
	return rates
}
