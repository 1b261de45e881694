package report

import (
	"strings"
	"time"

	"tidemark/bench/result"
	"tidemark/bench/system"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/plot"
)

// plotsOf draws all charts for which there are measurements.
func plotsOf(r *result.Report) []picture {
	var appends, reads []field
	var pictures []picture
	measured := fields(r)
	for _, f := range measured {
		switch f.work.Kind {
		case system.Append, system.Pipelined:
			appends = append(appends, f)
		case system.Read, system.Tail:
			reads = append(reads, f)
		}
	}
	if len(appends) > 0 {
		pictures = append(pictures, picture{"appends.svg", bars(appends)})
	}
	if len(reads) > 0 {
		pictures = append(pictures, picture{"reads.svg", bars(reads)})
	}
	for _, f := range measured {
		if f.work.Kind != system.Steady && (f.work.Kind != system.Append || f.work.Callers == 1) {
			continue
		}
		if svg := curves(f); svg != nil {
			pictures = append(pictures, picture{"latency-" + f.work.Name + ".svg", svg})
		}
	}
	return pictures
}

// plotWidth is that of all plots, in pixels.
const plotWidth = 900

// bars draws a chart for each work: the median rate of each contender, and its spread.
func bars(fields []field) []byte {
	var charts []plot.Chart
	for _, f := range fields {
		largest := 0.0
		for _, c := range f.contenders {
			rates, _ := c.over(perSecond)
			largest = max(largest, rates.max)
		}
		chart := &plot.Rows{
			Title: f.work.Title + ": messages/s", Width: plotWidth, NameWidth: 330, TextWidth: 180,
			X: plot.Linear(0, largest, plot.Count),
		}
		for _, c := range f.contenders {
			if len(c.runs) > 0 {
				chart.Rows = append(chart.Rows, barOf(c, f.work.Kind))
			}
		}
		charts = append(charts, chart)
	}
	return plot.File(1, charts...)
}

func barOf(c *contender, kind system.Kind) plot.Row {
	name, class := plain(c.name(kind)), c.class(kind, plot.Class(2))
	if c.system.NotDurable {
		name, class = name+" (not durable)", class+plot.Hollow
	}
	rates, _ := c.over(perSecond)
	return plot.Row{Name: name, Text: rates.text(rate), Marks: []plot.Mark{
		{Shape: plot.Bar, To: rates.median, Class: class},
		{Shape: plot.Range, From: rates.min, To: rates.max, Class: "ink"},
	}}
}

// class returns the class of the marks. Tidemark has a colour of its own, paler for all but its
// first way, and so has its ceiling. All others get the class peer.
func (c *contender) class(kind system.Kind, peer string) string {
	switch {
	case c.system.Ours && c.way == c.system.Ways[kind][0]:
		return plot.Class(0)
	case c.system.Ours:
		return plot.Class(0) + plot.Pale
	case c.system.Ceiling:
		return plot.Class(6)
	default:
		return peer
	}
}

// peerClasses are the classes of peers in a chart of lines: all but those of Tidemark and its
// ceiling.
var peerClasses = []int{1, 2, 3, 4, 5, 8, 9, 10, 11, 12}

// curves draws the latency of each contender over the percentiles, or returns nil if there is none.
func curves(f field) []byte {
	var lines []plot.Line
	var least, most float64
	peers := 0
	for _, c := range f.contenders {
		points := c.curve()
		if len(points) == 0 {
			continue
		}
		class := c.class(f.work.Kind, plot.Class(peerClasses[peers%len(peerClasses)]))
		if c.system.Ours {
			class += plot.Strong
		} else if !c.system.Ceiling {
			peers++
		}
		lines = append(lines, plot.Line{Name: plain(c.name(f.work.Kind)), Class: class, Points: points})
		if first := points[0].Y; least == 0 || first < least {
			least = first
		}
		most = max(most, points[len(points)-1].Y)
	}
	if len(lines) == 0 {
		return nil
	}
	return plot.File(1, &plot.Lines{
		Title: f.work.Title + ": latency of a call", Width: plotWidth, Height: 440, LabelsAtEnd: true, Lines: lines,
		X: plot.Percentiles(4, false), Y: plot.Log(least, most, plot.Duration),
	})
}

// curve returns the median over the runs of the latency at each percentile. It leaves out the last
// one, 100, which is the latency of a single call.
func (c *contender) curve() []plot.Point {
	var points []plot.Point
	for i, percentile := range load.CurvePercentiles() {
		if percentile >= 100 {
			continue
		}
		s, _ := c.over(latency("curve", func(l *load.Latency) time.Duration { return l.Curve[i] }))
		if s.median > 0 { // which a logarithmic axis needs
			points = append(points, plot.Point{X: percentile, Y: s.median})
		}
	}
	return points
}

// plain removes the Markdown of a label.
func plain(label string) string { return strings.ReplaceAll(label, "`", "") }
