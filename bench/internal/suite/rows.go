package suite

import (
	"cmp"
	"slices"
	"strings"

	"tidemark/testbed/plot"
)

// Table has a row for each variant and a column for each figure. It leaves out rows and columns that are empty.
type Table struct {
	// Variants is the title of the column that names them.
	Variants string
	Figures  []string
	// Calls, if not empty, gives each variant a row for each call. A cell then has the figure "CALL: FIGURE", or the
	// plain figure if all calls share it.
	Calls []string
	// RankBy, if not empty, is the figure that sorts the rows, the best first. For a time, less is better. Only this
	// figure shows its range, and a chart has it as bars.
	RankBy string
	// Ours are variants that each get a column: their figure RankBy divided by that of the row. The ratio is bold if
	// the row is better and is not one of Ours.
	Ours []string
}

// Chart has a line for each figure, over the variants in their order.
type Chart struct {
	Title   string
	Figures []string
}

func markdownRow(cells []string) string {
	return strings.ReplaceAll("| "+strings.Join(cells, " | ")+" |\n", "  ", " ")
}

// median returns a figure of a variant on the current build.
func (r report) median(variant, figure string) (spread, bool) {
	return r.series(contender{variant, Current}, figure).spread()
}

// lead is positive if the first variant is better than the second, and negative if it is worse. A variant that lacks
// the figure is the worst.
func (r report) lead(figure, first, second string) int {
	a, hasA := r.median(first, figure)
	b, hasB := r.median(second, figure)
	if hasA && hasB && r.unit(figure) == Nanoseconds {
		a, b = b, a
	}
	return cmp.Compare(a.median, b.median)
}

// ranked returns the names of the variants in the order of the rows.
func (r report) ranked(t Table) (names []string) {
	for _, v := range r.experiment.Variants {
		names = append(names, v.Name)
	}
	slices.SortStableFunc(names, func(a, b string) int { return r.lead(t.RankBy, b, a) })
	return names
}

func (r report) rows(t Table) string {
	head := slices.Concat([]string{"call", t.Variants}, t.Figures)
	for _, own := range t.Ours {
		if head = append(head, own+" ÷ it"); r.unit(t.RankBy) == Nanoseconds {
			head[len(head)-1] = t.RankBy + " of " + own + " ÷ it"
		}
	}
	calls := t.Calls
	if len(calls) == 0 {
		calls = []string{""}
	}
	var rows [][]string
	for _, call := range calls {
		for _, variant := range r.ranked(t) {
			if cells, filled := r.cells(t, call, variant); filled {
				rows = append(rows, slices.Concat(cells, r.ratios(t, variant)))
			}
		}
	}
	if len(rows) == 0 {
		return ""
	}
	lines := make([][]string, 1+len(rows))
	rule := "|"
	for i, title := range head {
		if !slices.ContainsFunc(rows, func(row []string) bool { return row[i] != "" }) {
			continue
		}
		lines[0] = append(lines[0], title)
		for n, row := range rows {
			lines[1+n] = append(lines[1+n], row[i])
		}
		if i < 2 { // the call and the variant
			rule += "---|"
		} else {
			rule += "--:|"
		}
	}
	text := markdownRow(lines[0]) + rule + "\n"
	for _, line := range lines[1:] {
		text += markdownRow(line)
	}
	return text + "\n"
}

// cells returns the call, the variant and its figures. filled is false if the row has no figure of its own.
func (r report) cells(t Table, call, variant string) (cells []string, filled bool) {
	cells = []string{call, variant}
	if slices.Contains(t.Ours, variant) {
		cells[1] = "**" + variant + "**"
	}
	for _, figure := range t.Figures {
		own := call + ": " + figure
		if r.unit(own) != "" {
			figure = own
		}
		s, ok := r.median(variant, figure)
		filled = filled || (ok && (call == "" || figure == own))
		switch {
		case !ok:
			cells = append(cells, "")
		case t.RankBy == "" || t.RankBy == figure:
			cells = append(cells, s.text(r.unit(figure)))
		default:
			cells = append(cells, r.unit(figure).text(s.median))
		}
	}
	return cells, filled
}

func (r report) ratios(t Table, variant string) (cells []string) {
	for _, own := range t.Ours {
		s, ok := r.value(column{of: contender{own, Current}, divisor: contender{variant, Current}}, t.RankBy)
		switch {
		case !ok || own == variant:
			cells = append(cells, "")
		case (s.median < 1) != (r.unit(t.RankBy) == Nanoseconds) && !slices.Contains(t.Ours, variant):
			cells = append(cells, "**"+s.text(Number)+"**")
		default:
			cells = append(cells, s.text(Number))
		}
	}
	return cells
}

// withoutMarkdown makes the name of a variant fit for a chart.
var withoutMarkdown = strings.NewReplacer("`", "", "*", "").Replace

// bars draws the figure that ranks the variants, with its range.
func (r report) bars(t Table) plot.Chart {
	unit, most := r.unit(t.RankBy), 0.0
	chart := &plot.Rows{Title: t.RankBy, Width: 900, NameWidth: 380, TextWidth: 200}
	for _, variant := range r.ranked(t) {
		class := plot.Class(2)
		if slices.Contains(t.Ours, variant) {
			class = plot.Class(0)
		}
		if s, ok := r.median(variant, t.RankBy); ok {
			most = max(most, s.most)
			marks := []plot.Mark{
				{Shape: plot.Bar, To: s.median, Class: class},
				{Shape: plot.Range, From: s.least, To: s.most, Class: "ink"},
			}
			chart.Rows = append(chart.Rows, plot.Row{Name: withoutMarkdown(variant), Text: s.text(unit), Marks: marks})
		}
	}
	chart.X = plot.Linear(0, most, unit.text)
	return chart
}

// lines draws the medians of some figures, which have one unit.
func (r report) lines(c Chart) plot.Chart {
	chart := &plot.Lines{Title: c.Title, Width: 330, Height: 210}
	variants := r.ranked(Table{})
	var values []float64
	for i, figure := range slices.Backward(c.Figures) { // the legend names the last line first
		line := plot.Line{Name: figure, Class: plot.Class(i), Dots: true}
		for x, variant := range variants {
			if s, ok := r.median(variant, figure); ok {
				line.Points = append(line.Points, plot.Point{X: float64(x), Y: s.median, Title: s.text(r.unit(figure))})
				values = append(values, s.median)
			}
		}
		chart.Lines = append(chart.Lines, line)
	}
	chart.X, chart.Y = plot.Steps(variants), plot.Fit(values, r.unit(c.Figures[0]).text)
	chart.X.Title = r.experiment.Tables[0].Variants
	return chart
}
