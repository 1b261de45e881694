package leak

import (
	"fmt"
	"math"
	"slices"
	"time"

	"tidemark/jepsen/checker"
	"tidemark/testbed/plot"
)

// Usage is what a node held at one time. A number that could not be measured is 0.
type Usage struct {
	At   time.Duration `json:"at_ns"`
	Node string        `json:"node"`
	// MemoryBytes is the resident set.
	MemoryBytes int `json:"memory_bytes"`
	Goroutines  int `json:"goroutines"`
	// OpenFiles leaves out the segments of the log, which LogBytes stands for.
	OpenFiles  int `json:"open_files"`
	LogBytes   int `json:"log_bytes"`
	StoreBytes int `json:"store_bytes"`
	// These explain MemoryBytes: the size at which the heap is collected, and two of its parts.
	HeapGoalBytes int `json:"heap_goal_bytes"`
	CacheBytes    int `json:"cache_bytes"`
	ReplyBytes    int `json:"reply_bytes"`
}

// resource is one number of a Usage, in the unit of its name.
type resource struct {
	name string
	of   func(Usage) float64
}

const mebibyte = 1 << 20

var resources = []resource{
	{"resident memory, MiB", func(u Usage) float64 { return float64(u.MemoryBytes) / mebibyte }},
	{"heap at a collection, MiB", func(u Usage) float64 { return float64(u.HeapGoalBytes) / mebibyte }},
	{"block cache and memtables, MiB", func(u Usage) float64 { return float64(u.CacheBytes) / mebibyte }},
	{"unsent replies, MiB", func(u Usage) float64 { return float64(u.ReplyBytes) / mebibyte }},
	{"goroutines", func(u Usage) float64 { return float64(u.Goroutines) }},
	{"open files", func(u Usage) float64 { return float64(u.OpenFiles) }},
	{"Raft log on disk, MiB", func(u Usage) float64 { return float64(u.LogBytes) / mebibyte }},
	{"store on disk, MiB", func(u Usage) float64 { return float64(u.StoreBytes) / mebibyte }},
}

// Bound says how much of one resource the nodes held in a run.
type Bound struct {
	Resource string `json:"resource"`
	// Limit is what no sample may exceed, or 0 for a resource that is only shown.
	Limit float64 `json:"limit,omitempty"`
	// Peak is the highest sample, which Node had at At.
	Peak float64       `json:"peak"`
	Node string        `json:"node"`
	At   time.Duration `json:"at_ns"`
	// Thirds has the median of all nodes in each third of the load.
	Thirds [3]float64 `json:"thirds"`
}

// Bounds compares each resource with its limit. Faults end a process too early for a slope, so a run with faults is
// judged by limits that do not depend on its length. load is when the load ended.
func Bounds(samples []Usage, limits Usage, load time.Duration) []Bound {
	var bounds []Bound
	for _, r := range resources {
		b := Bound{Resource: r.name, Limit: r.of(limits)}
		var thirds [3][]float64
		for _, s := range samples {
			value := r.of(s)
			if value > b.Peak {
				b.Peak, b.Node, b.At = value, s.Node, s.At
			}
			if value > 0 && s.At < load {
				third := 3 * s.At / load
				thirds[third] = append(thirds[third], value)
			}
		}
		for i, values := range thirds {
			if slices.Sort(values); len(values) > 0 {
				b.Thirds[i] = values[len(values)/2]
			}
		}
		bounds = append(bounds, b)
	}
	return bounds
}

// Unbounded returns an anomaly for each resource that exceeded its limit, or has no sample in a third of the load.
func Unbounded(bounds []Bound) []checker.Anomaly {
	var anomalies []checker.Anomaly
	for _, b := range bounds {
		switch {
		case b.Limit == 0:
		case b.Peak > b.Limit:
			anomalies = append(anomalies, checker.Anomaly{Checker: "unbounded", Summary: fmt.Sprintf(
				"%s: %s had %.0f after %s; the limit is %.0f",
				b.Resource, b.Node, b.Peak, plot.Seconds(b.At), b.Limit)})
		case slices.Contains(b.Thirds[:], 0):
			anomalies = append(anomalies, checker.Anomaly{
				Checker: "not-sampled", Summary: b.Resource + ": a third of the load has no sample",
			})
		}
	}
	return anomalies
}

// BoundsHead names the columns of BoundsRows.
var BoundsHead = []string{"of a node", "median, first third", "second", "last", "peak", "limit"}

// BoundsRows formats the bounds for a table.
func BoundsRows(bounds []Bound) [][]string {
	var rows [][]string
	for _, b := range bounds {
		row := []string{b.Resource}
		for _, value := range append(b.Thirds[:], b.Peak, b.Limit) {
			row = append(row, plot.Count(math.Round(value)))
		}
		if b.Limit == 0 {
			row[len(row)-1] = "none"
		}
		rows = append(rows, row)
	}
	return rows
}

// Charts returns a chart for each resource, with a line for each node. The samples are in the order of time.
func Charts(samples []Usage) []plot.Chart {
	var nodes []string
	var until time.Duration
	for _, s := range samples {
		until = s.At
		if !slices.Contains(nodes, s.Node) {
			nodes = append(nodes, s.Node)
		}
	}
	var charts []plot.Chart
	for _, r := range resources {
		chart := &plot.Lines{Title: r.name, X: plot.Time(until)}
		for i, node := range nodes {
			chart.Lines = append(chart.Lines, plot.Line{Name: node, Class: plot.Class(i)})
		}
		peak := 0.0
		for _, s := range samples {
			if value := r.of(s); value > 0 || s.Goroutines > 0 { // the node has answered
				line := &chart.Lines[slices.Index(nodes, s.Node)]
				line.Points = append(line.Points, plot.Point{X: float64(s.At), Y: value})
				peak = max(peak, value)
			}
		}
		chart.Y = plot.Linear(0, peak, plot.Count)
		charts = append(charts, chart)
	}
	return charts
}
