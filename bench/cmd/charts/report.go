package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"tidemark/internal/testbed/measure"
	"tidemark/internal/testbed/plot"
)

// report is what one file says. It does not depend on which benchmark wrote it: whatever has a
// latency is a run.
type report struct {
	// Name is that of the file, without its ending.
	Name string
	// Settings are the figures about the whole report.
	Settings []cell
	runs     []run
}

// cell is a figure with its name, as text.
type cell struct{ Name, Value string }

// run has the latencies at load.CurvePercentiles, and the calls of each second if there are any.
type run struct {
	name    string
	cells   []cell
	curve   []float64
	seconds []float64
	lasted  time.Duration
}

func readReport(path string) (*report, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	o, err := decode(file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	r := &report{Name: strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)), Settings: cells(o, "")}
	r.findRuns(o, get[float64](o, "repeats") > 1)
	if len(r.runs) == 0 {
		return nil, fmt.Errorf("%s: %w", path,
			errors.New("there is no run in it; tidemark bench writes it with -o json"))
	}
	return r, nil
}

// findRuns finds the runs in the arrays of an object, and in theirs.
func (r *report) findRuns(o object, repeated bool) {
	for _, m := range o {
		array, _ := m.value.([]any)
		for _, value := range array {
			if inner, ok := value.(object); ok {
				r.addRuns(inner, repeated)
				r.findRuns(inner, repeated)
			}
		}
	}
}

// addRuns adds a run for each latency that the object has. Tails have two: from the append and from
// its reply.
func (r *report) addRuns(o object, repeated bool) {
	name := nameOf(o, repeated)
	for _, m := range o {
		latency, ok := m.value.(object)
		if !ok || len(numbers(latency, "curve_ns")) == 0 {
			continue
		}
		one := run{name: name, curve: numbers(latency, "curve_ns"), cells: append(cells(o, ""), cells(latency, "")...)}
		if m.key != "latency" {
			one.name += ", " + words(m.key)
		}
		for _, key := range []string{"calls_by_second", "delivered_by_second"} {
			one.seconds = append(one.seconds, numbers(o, key)...)
		}
		one.lasted = time.Duration(get[float64](o, "lasted_ns"))
		r.runs = append(r.runs, one)
	}
}

// nameOf tells a run from the others of its report.
func nameOf(o object, repeated bool) string {
	var parts []string
	for _, m := range o {
		switch value := m.value.(type) {
		case string:
			parts = append(parts, value)
		case float64:
			if m.key == "inboxes" {
				parts = append(parts, plot.Count(value)+" inboxes")
			}
		}
	}
	name := strings.Join(parts, ", ")
	if name == "" {
		name = "all"
	}
	if repeat := get[float64](o, "repeat"); repeated && repeat > 0 {
		name += fmt.Sprintf(" #%.0f", repeat)
	}
	return name
}

// cells are the figures of an object, and those of the objects in it other than latencies.
func cells(o object, prefix string) (all []cell) {
	for _, m := range o {
		name := prefix + words(m.key)
		switch value := m.value.(type) {
		case string:
			all = append(all, cell{name, value})
		case bool:
			all = append(all, cell{name, fmt.Sprint(value)})
		case float64:
			all = append(all, cell{name, figure(m.key, value)})
		case object:
			if len(numbers(value, "curve_ns")) == 0 {
				all = append(all, cells(value, name+": ")...)
			}
		}
	}
	return all
}

// words is a key without its unit of time, which a duration has itself.
func words(key string) string { return strings.ReplaceAll(strings.TrimSuffix(key, "_ns"), "_", " ") }

func figure(key string, value float64) string {
	if strings.HasSuffix(key, "_ns") {
		return measure.Rounded(time.Duration(value))
	}
	if value >= 100 {
		value = float64(int64(value + 0.5))
	}
	return plot.Count(value)
}
