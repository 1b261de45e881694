package growth

import (
	"fmt"
	"slices"
	"strings"

	"tidemark/internal/testbed/measure"
	"tidemark/internal/testbed/plot"
)

// Table has a row of cells for each line below its head. Columns from Numbers on hold numbers.
type Table struct {
	Title   string
	Head    []string
	Numbers int
	Rows    [][]string
}

// Setting is a condition of the measurement.
type Setting struct{ Name, Value string }

// Settings returns the conditions of the measurement.
func (d *Dimension) Settings() []Setting {
	settings := []Setting{{"machine of nodes and load", d.Machine}, {"nodes", count(d.Nodes)}}
	if len(d.ServeFlags) > 0 {
		settings = append(settings, Setting{"flags of a node", strings.Join(d.ServeFlags, " ")})
	}
	return append(settings,
		Setting{"callers, each of which waits for its reply", count(d.Callers)},
		Setting{"each call measured for", fmt.Sprintf("%v after %v", d.Duration, d.Warmup)},
		Setting{"messages of a page", count(d.PageSize)},
	)
}

// At is the value that grows, at a step.
func (d *Dimension) At(s *Step) int {
	switch d.Name {
	case Timelines:
		return s.Timelines
	case Payloads:
		return s.Payload
	case Tails:
		return s.Tails
	default:
		return int(s.Messages)
	}
}

// head and place are the columns that identify a step.
func (d *Dimension) head() []string {
	switch d.Name {
	case Payloads:
		return []string{"PAYLOAD", "MESSAGES"}
	case Tails:
		return []string{"TAILS", "MESSAGES"}
	case Timelines:
		return []string{"TIMELINES", "MESSAGES"}
	default:
		return []string{"MESSAGES", "TIMELINES"}
	}
}

func (d *Dimension) place(s *Step) []string {
	if d.Name == Messages {
		return []string{count(int(s.Messages)), count(s.Timelines)}
	}
	return []string{count(d.At(s)), count(int(s.Messages))}
}

// Tables returns the calls, the space and the times of all steps.
func (d *Dimension) Tables() []Table {
	tables := []Table{d.calls(), d.space()}
	if times := d.times(); len(times.Rows) > 0 {
		tables = append(tables, times)
	}
	return tables
}

// add adds a row: the cells that identify a step, and others.
func (t *Table) add(place []string, cells ...string) {
	t.Rows = append(t.Rows, slices.Concat(place, cells))
}

// calls lists the steps of each kind of call together.
func (d *Dimension) calls() Table {
	t := Table{Title: "Growing " + d.Name + ": calls", Numbers: 1}
	t.Head = slices.Concat([]string{"CALL"}, d.head(), []string{"CALLS/S", "P50", "P99", "CPU EACH"})
	place := func(kind string, s *Step) []string { return append([]string{kind}, d.place(s)...) }
	for _, kind := range Calls() {
		for i := range d.Steps {
			for _, call := range d.Steps[i].Calls {
				if call.Call == kind {
					t.add(place(kind, &d.Steps[i]), count(int(call.PerSecond)), measure.Rounded(call.Latency.P50),
						measure.Rounded(call.Latency.P99), measure.Rounded(call.Servers.Processor))
				}
			}
		}
	}
	for i := range d.Steps {
		if fill := &d.Steps[i].Fill; fill.Messages > 0 {
			t.add(place("message in a batch", &d.Steps[i]), count(int(fill.PerSecond)), "", "",
				measure.Rounded(fill.Servers.Processor))
		}
	}
	return t
}

func (d *Dimension) space() Table {
	t := Table{Title: "Growing " + d.Name + ": space", Head: append(d.head(),
		"STORE/MESSAGE", "LOG/MESSAGE", "WRITTEN/MESSAGE", "WRITTEN/PAYLOAD", "RESIDENT", "PEAK", "LIVE")}
	for i := range d.Steps {
		s := &d.Steps[i]
		store, log, written, amplification := "", "", "", ""
		if s.Fill.Messages > 0 {
			store = byteText(s.storePerMessage())
			log, written = byteText(s.Fill.LogBytes), byteText(s.Fill.Written)
			amplification = fmt.Sprintf("%.3g", s.Fill.Amplification)
		}
		t.add(d.place(s), store, log, written, amplification,
			mebibytes(s.Space.Resident), mebibytes(s.Space.Peak), mebibytes(s.Space.Live))
	}
	return t
}

func byteText(n float64) string { return fmt.Sprintf("%.0f bytes", n) }
func mebibytes(n int64) string  { return fmt.Sprintf("%d MiB", n>>20) }

func (d *Dimension) times() Table {
	t := Table{Title: "Growing " + d.Name + ": times", Head: append(d.head(),
		"START", "AFTER A KILL", "SNAPSHOT", "AT WORST", "BACKUP", "OF", "CATCH-UP", "WITH", "JOIN", "BY")}
	for i := range d.Steps {
		times := d.Steps[i].Times
		if times == nil {
			continue
		}
		by := "log"
		if times.BySnapshot {
			by = "snapshot"
		}
		t.add(d.place(&d.Steps[i]),
			measure.Rounded(times.Start), measure.Rounded(times.Killed),
			measure.Rounded(times.Snapshot), measure.Rounded(times.SnapshotMax),
			measure.Rounded(times.Backup), mebibytes(times.BackupBytes),
			measure.Rounded(times.CatchUp), count(times.Burst), measure.Rounded(times.Join), by)
	}
	return t
}

func count(n int) string { return plot.Count(float64(n)) }
