package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"tidemark/jepsen/history"
	"tidemark/testbed/plot"
)

// faultRow is a fault, and the longest time without an append while it was in force.
type faultRow struct{ Name, Target, Detail, From, For, Silence string }

func byStart(a, b history.Fault) int { return cmp.Compare(a.From, b.From) }

// faults returns the faults that have happened, in order.
func faults(h *history.History) []faultRow {
	injected, times := h.Injected(), answered(h)
	slices.SortFunc(injected, byStart)
	var rows []faultRow
	for _, f := range injected {
		row := faultRow{Name: f.Name, Target: f.Target, Detail: f.Detail, From: plot.Seconds(f.From), For: "not healed"}
		to := time.Duration(math.MaxInt64)
		if f.To != history.NeverHealed {
			row.For, to = plot.Seconds(f.To-f.From), f.To
		}
		row.Silence = longestSilence(times, f.From, to)
		rows = append(rows, row)
	}
	return rows
}

// missed returns a line for each attempt that did no harm.
func missed(h *history.History) []string {
	var lines []string
	for _, f := range slices.SortedFunc(slices.Values(h.Faults), byStart) {
		if f.Missed {
			lines = append(lines, fmt.Sprintf("%s at %s: %s", f.Name, plot.Seconds(f.From), f.Detail))
		}
	}
	return lines
}

// splitNemeses returns the chosen nemeses that have injected a fault, each with its count, and the names of the others.
func splitNemeses(p Page) (ran []Parameter, idle string) {
	counts := map[string]int{}
	for _, f := range p.History.Injected() {
		counts[f.Name]++
	}
	var others []string
	for _, n := range p.Nemeses {
		if count := counts[n.Name]; count > 0 {
			ran = append(ran, Parameter{fmt.Sprintf("%s × %d", n.Name, count), n.Value})
		} else {
			others = append(others, n.Name)
		}
	}
	return ran, strings.Join(others, ", ")
}
