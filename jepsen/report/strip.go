package report

import (
	"fmt"
	"slices"
	"time"

	"tidemark/jepsen/history"
	"tidemark/testbed/plot"
)

// namedRows is the largest number of nemeses that get a named row each.
const namedRows = 10

// faultStrip shows when each nemesis was active: in a row each, or in as few rows as possible if
// there are many.
func faultStrip(h *history.History, until time.Duration) over {
	sorted := h.Injected()
	slices.SortFunc(sorted, byStart)
	var names []string
	for _, f := range sorted {
		if !slices.Contains(names, f.Name) {
			names = append(names, f.Name)
		}
	}
	s := &plot.Rows{Title: "Nemeses", X: plot.Time(until), NamesAbove: len(names) <= namedRows}
	for _, f := range sorted {
		to := healed(f, until)
		b := plot.Mark{From: float64(f.From), To: float64(to), Class: plot.Fault,
			Title: fmt.Sprintf("%s %s, %s to %s: %s", f.Name, f.Target, plot.Seconds(f.From), plot.Seconds(to),
				f.Detail)}
		at := slices.IndexFunc(s.Rows, func(row plot.Row) bool {
			return s.NamesAbove && row.Name == f.Name || !s.NamesAbove && row.Marks[len(row.Marks)-1].To < b.From
		})
		if at < 0 {
			at = len(s.Rows)
			s.Rows = append(s.Rows, plot.Row{})
			if s.NamesAbove {
				s.Rows[at].Name = f.Name
			}
		}
		s.Rows[at].Marks = append(s.Rows[at].Marks, b)
	}
	note := "when each nemesis was at work, from harm to healing; whom it hit is in the table of faults below"
	if len(s.Rows) == 0 {
		note = "none"
	}
	return over{s.Title, note, s}
}

// leaders shows the leader that each node follows. A node that does not answer has no bar.
func leaders(h *history.History, until time.Duration) over {
	names := nodes(h)
	s := &plot.Rows{Title: "Leaders", X: plot.Time(until)}
	seen := make([]bool, len(names)+1)
	for _, node := range names {
		row := plot.Row{Name: node}
		for _, sample := range h.Samples {
			if sample.Node != node {
				continue
			}
			leader, at := slices.Index(names, sample.Leader), float64(sample.At)
			seen[leader+1] = true
			class, title := plot.Nobody, node+" knows no leader"
			if leader >= 0 {
				class, title = plot.Class(leader), node+" takes "+names[leader]+" for the leader"
			}
			// Extend the last bar to this sample unless there is a gap.
			if last := len(row.Marks) - 1; last >= 0 && at-row.Marks[last].To <= float64(gap) {
				row.Marks[last].To = at
				if row.Marks[last].Class == class {
					continue
				}
			}
			row.Marks = append(row.Marks, plot.Mark{From: at, To: at, Class: class, Title: title})
		}
		s.Rows = append(s.Rows, row)
	}
	for i, name := range names {
		if seen[i+1] {
			s.Marks = append(s.Marks, plot.Entry{Class: plot.Class(i), Name: name})
		}
	}
	if seen[0] {
		s.Marks = append(s.Marks, plot.Entry{Class: plot.Nobody, Name: "none"})
	}
	return over{s.Title, "whom each node takes for the leader; no bar while it does not answer", s}
}
