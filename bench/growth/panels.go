package growth

import (
	"fmt"
	"math"
	"slices"
	"time"

	"tidemark/internal/testbed/measure"
	"tidemark/internal/testbed/plot"
)

// The size of a chart in pixels, and the number of charts side by side.
const (
	columns                 = 3
	chartWidth, chartHeight = 330, 210
)

// charts returns the charts about calls, then space, then times.
func (d *Dimension) charts() []plot.Chart {
	charts := []plot.Chart{
		d.chart("Processor time of all nodes, each call", plot.Duration, append(
			d.callLines(func(r *measure.Run) time.Duration { return r.Servers.Processor }),
			d.line("in a batch", func(s *Step) float64 { return float64(s.Fill.Servers.Processor) }),
		)...),
		d.chart("Latency, p50", plot.Duration,
			d.callLines(func(r *measure.Run) time.Duration { return r.Latency.P50 })...),
		d.chart("Latency, p99", plot.Duration,
			d.callLines(func(r *measure.Run) time.Duration { return r.Latency.P99 })...),
		d.chart("Memory of the largest node", mebibyteCount,
			d.line("peak", func(s *Step) float64 { return float64(s.Space.Peak) / (1 << 20) }),
			d.line("resident", func(s *Step) float64 { return float64(s.Space.Resident) / (1 << 20) }),
			d.line("live", func(s *Step) float64 { return float64(s.Space.Live) / (1 << 20) }),
		),
		d.chart("Bytes of a message, each node", byteCount,
			d.line("store", (*Step).storePerMessage),
			d.line("Raft log", func(s *Step) float64 { return s.Fill.LogBytes }),
			d.line("all written", func(s *Step) float64 { return s.Fill.Written }),
		),
	}
	if times := d.chart("How long it takes", plot.Duration, d.timeLines()...); len(times.Lines) > 0 {
		charts = append(charts, times)
	}
	return charts
}

func byteCount(value float64) string     { return plot.Count(math.Round(value)) + " B" }
func mebibyteCount(value float64) string { return fmt.Sprintf("%.4g MiB", value) }

// chart draws the lines that have a value. The legend names the first one first.
func (d *Dimension) chart(title string, text func(float64) string, lines ...plot.Line) *plot.Lines {
	c := &plot.Lines{Title: title, Width: chartWidth, Height: chartHeight}
	var at, values []float64
	for i := range d.Steps {
		at = append(at, float64(d.At(&d.Steps[i])))
	}
	for i, l := range lines {
		measured := false
		for j := range l.Points {
			p := &l.Points[j]
			if p.Title = fmt.Sprintf("%s, %s %s: %s", l.Name, plot.Count(p.X), d.unit(), text(p.Y)); !math.IsNaN(p.Y) {
				values, measured = append(values, p.Y), true
			}
		}
		if measured {
			l.Class, l.Dots = plot.Class(i), true
			c.Lines = append(c.Lines, l)
		}
	}
	slices.Reverse(c.Lines)
	c.X, c.Y = plot.Steps(at, plot.Short), plot.Fit(values, text)
	c.X.Title = d.unit()
	return c
}

// unit is what At counts.
func (d *Dimension) unit() string {
	if d.Name == Payloads {
		return "bytes of a message"
	}
	return d.Name
}

// line has a point for each step. A value of 0 means that there is none.
func (d *Dimension) line(name string, value func(*Step) float64) plot.Line {
	l := plot.Line{Name: name}
	for i := range d.Steps {
		v := value(&d.Steps[i])
		if v == 0 {
			v = math.NaN()
		}
		l.Points = append(l.Points, plot.Point{X: float64(d.At(&d.Steps[i])), Y: v})
	}
	return l
}

// callLines has a line for each kind of call.
func (d *Dimension) callLines(value func(*measure.Run) time.Duration) (lines []plot.Line) {
	for _, kind := range Calls() {
		lines = append(lines, d.line(kind, func(s *Step) float64 {
			for i := range s.Calls {
				if s.Calls[i].Call == kind {
					return float64(value(&s.Calls[i].Run))
				}
			}
			return 0
		}))
	}
	return lines
}

func (d *Dimension) timeLines() (lines []plot.Line) {
	for _, one := range []struct {
		name  string
		value func(*Times) time.Duration
	}{
		{"start", func(t *Times) time.Duration { return t.Start }},
		{"after a kill", func(t *Times) time.Duration { return t.Killed }},
		{"catch-up", func(t *Times) time.Duration { return t.CatchUp }},
		{"join", func(t *Times) time.Duration { return t.Join }},
		{"backup", func(t *Times) time.Duration { return t.Backup }},
		{"snapshot", func(t *Times) time.Duration { return t.Snapshot }},
	} {
		lines = append(lines, d.line(one.name, func(s *Step) float64 {
			if s.Times == nil {
				return 0
			}
			return float64(one.value(s.Times))
		}))
	}
	return lines
}
