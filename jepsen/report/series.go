package report

import (
	"fmt"
	"html/template"
	"math"
	"slices"
	"time"

	"tidemark/jepsen/history"
	"tidemark/testbed/plot"
)

// buckets is the largest number of intervals that time is divided into. No interval is shorter than
// bucketMin.
const (
	buckets   = 240
	bucketMin = 250 * time.Millisecond
)

// over is one chart of a page.
type over struct {
	Title, Note string
	Chart       plot.Chart
}

// SVG draws the chart.
func (o over) SVG() template.HTML { return plot.SVG(o.Chart) }

// overTime returns a chart over the time of a history, with its faults shaded.
func overTime(h *history.History, until time.Duration, title string) *plot.Lines {
	c := &plot.Lines{Title: title, X: plot.Time(until), BandsAre: "a fault is in force"}
	for _, f := range h.Injected() {
		to := healed(f, until)
		c.Bands = append(c.Bands, plot.Band{From: float64(f.From), To: float64(to),
			Title: fmt.Sprintf("%s %s, %s to %s", f.Name, f.Target, plot.Seconds(f.From), plot.Seconds(to))})
	}
	return c
}

// healed returns the end of a fault, or of the history if the fault did not end.
func healed(f history.Fault, until time.Duration) time.Duration {
	if f.To == history.NeverHealed {
		return until
	}
	return f.To
}

// ends returns the time of the last event in a history.
func ends(h *history.History) time.Duration {
	var last time.Duration
	for i := range h.Operations {
		last = max(last, h.Operations[i].Completed, h.Operations[i].Invoked)
	}
	for _, s := range h.Samples {
		last = max(last, s.At)
	}
	return last
}

func bucketOf(until time.Duration) time.Duration { return max(until/buckets, bucketMin) }

// throughput counts the messages that were acknowledged, and the operations that
// ended otherwise.
func throughput(h *history.History, until time.Duration) over {
	width := bucketOf(until)
	n := int(until/width) + 1
	counts := map[history.Outcome][]float64{}
	for _, o := range []history.Outcome{history.OK, history.Fail, history.Unknown} {
		counts[o] = make([]float64, n)
	}
	reads := make([]float64, n)
	perSecond := 1 / width.Seconds()
	for i := range h.Operations {
		op := &h.Operations[i]
		if op.Completed == history.NeverEnded || op.Kind.Final() {
			continue
		}
		at := int(op.Completed / width)
		if len(op.Items) == 0 {
			if op.Outcome == history.OK {
				reads[at] += perSecond
			}
			continue
		}
		for j := range op.Items {
			counts[op.ItemOutcome(&op.Items[j])][at] += perSecond
		}
	}
	c, most := overTime(h, until, "Throughput"), 0.0
	add := func(name string, colour int, values []float64) {
		l := plot.Line{Name: name, Class: plot.Class(colour)}
		for i, v := range values {
			l.Points = append(l.Points, plot.Point{X: float64(middle(i, width)), Y: v})
			most = max(most, v)
		}
		c.Lines = append(c.Lines, l)
	}
	add("reads and acknowledgements answered", 1, reads)
	add("appends refused", 3, counts[history.Fail])
	add("appends with unknown outcome", 2, counts[history.Unknown])
	add("appends acknowledged", 0, counts[history.OK])
	c.Y = plot.Linear(0, most, plot.Count)
	return over{c.Title, "per second, by the time of the answer", c}
}

// middle is the middle of the i-th interval.
func middle(i int, width time.Duration) time.Duration { return time.Duration(i)*width + width/2 }

// latency shows how long acknowledged appends and linearizable reads took.
func latency(h *history.History, until time.Duration) over {
	width := bucketOf(until)
	n := int(until/width) + 1
	appends, reads := make([][]float64, n), make([][]float64, n)
	for i := range h.Operations {
		op := &h.Operations[i]
		if op.Outcome != history.OK || op.Completed == history.NeverEnded {
			continue
		}
		took := float64(op.Completed - op.Invoked)
		at := int(op.Completed / width)
		switch {
		case len(op.Items) > 0:
			appends[at] = append(appends[at], took)
		case op.Kind == history.KindRead && op.Level == history.Linearizable:
			reads[at] = append(reads[at], took)
		}
	}
	c := overTime(h, until, "Latency")
	c.Y = plot.Log(float64(time.Millisecond), float64(10*time.Second), plot.Duration)
	c.Lines = []plot.Line{
		quantiles("reads, median", 1, reads, width, 0.5),
		quantiles("appends, 99 of 100 below", 3, appends, width, 0.99),
		quantiles("appends, median", 0, appends, width, 0.5),
	}
	return over{c.Title, "of appends that were acknowledged and of linearizable reads, by the time of the answer", c}
}

func quantiles(name string, colour int, values [][]float64, width time.Duration, q float64) plot.Line {
	l := plot.Line{Name: name, Class: plot.Class(colour)}
	for i, bucket := range values {
		value := math.NaN()
		if len(bucket) > 0 {
			slices.Sort(bucket)
			value = bucket[int(q*float64(len(bucket)-1))]
		}
		l.Points = append(l.Points, plot.Point{X: float64(middle(i, width)), Y: value})
	}
	return l
}

// nodes returns the names of all sampled nodes, in order.
func nodes(h *history.History) []string {
	var names []string
	for _, s := range h.Samples {
		if !slices.Contains(names, s.Node) {
			names = append(names, s.Node)
		}
	}
	slices.SortFunc(names, func(a, b string) int {
		if len(a) != len(b) {
			return len(a) - len(b)
		}
		return slices.Compare([]byte(a), []byte(b))
	})
	return names
}

// gap is the time without a sample that interrupts a line.
const gap = 2500 * time.Millisecond

// bySample draws one line for each node, and returns the least and the largest value.
func bySample(
	h *history.History, until time.Duration, title string, steps bool, of func(history.Sample) float64,
) (c *plot.Lines, low, high float64) {
	c, low = overTime(h, until, title), math.Inf(1)
	for i, node := range nodes(h) {
		l := plot.Line{Name: node, Class: plot.Class(i), Steps: steps}
		last := time.Duration(-1)
		for _, s := range h.Samples {
			if s.Node != node {
				continue
			}
			if last >= 0 && s.At-last > gap {
				l.Points = append(l.Points, plot.Point{X: float64(last), Y: math.NaN()})
			}
			v := of(s)
			low, high = min(low, v), max(high, v)
			l.Points = append(l.Points, plot.Point{X: float64(s.At), Y: v})
			last = s.At
		}
		c.Lines = append(c.Lines, l)
	}
	return c, min(low, high), high
}

func applied(h *history.History, until time.Duration) over {
	c, low, high := bySample(h, until, "Applied index", false,
		func(s history.Sample) float64 { return float64(s.AppliedIndex) })
	c.Y = plot.Linear(low, high, plot.Count)
	return over{c.Title, "of each node; a line breaks off while the node does not answer", c}
}

func memory(h *history.History, until time.Duration) over {
	c, _, high := bySample(h, until, "Memory", false,
		func(s history.Sample) float64 { return float64(s.MemoryBytes) / (1 << 20) })
	c.Y = plot.Linear(0, high, plot.Count)
	return over{c.Title, "resident, MiB, of each node", c}
}

func terms(h *history.History, until time.Duration) over {
	c, low, high := bySample(h, until, "Terms", true, func(s history.Sample) float64 { return float64(s.Term) })
	c.Y = plot.Linear(low, high, plot.Count)
	return over{c.Title, "of each node; every election begins a new one", c}
}
