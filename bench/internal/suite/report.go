package suite

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"tidemark/testbed/plot"
	"tidemark/testbed/repo/gen/marked"
)

// The folder of an experiment looks like docs: a page, and beside it a directory with charts and results.
const (
	pageFile  = "benchmarks.md"
	chartsDir = "benchmarks"
)

// report shows the results of an experiment.
type report struct {
	experiment *Experiment
	*results
}

// column has the figures of a contender, or their ratios to those of a divisor.
type column struct {
	title       string
	of, divisor contender
}

func (r report) value(c column, figure string) (spread, bool) {
	if c.divisor == (contender{}) {
		return r.series(c.of, figure).spread()
	}
	return r.series(c.of, figure).over(r.series(c.divisor, figure))
}

// tables returns the tables of the variants, and one that compares the builds if there are two.
func (r report) tables() string {
	var figures, ratios, builds []column
	reference := contender{r.experiment.Reference, Current}
	for _, v := range r.experiment.Variants {
		current := contender{v.Name, Current}
		figures = append(figures, column{title: v.Name, of: current})
		if reference.Variant != "" && current != reference {
			ratios = append(ratios, column{v.Name + " ÷ " + reference.Variant, current, reference})
		}
		if baseline := (contender{v.Name, Baseline}); len(r.Builds) > 1 && !v.Standalone {
			builds = append(builds, column{title: v.Name + ", baseline", of: baseline},
				column{v.Name + " ÷ baseline", current, baseline})
		}
	}
	text := ""
	if len(r.experiment.Tables) == 0 {
		text = r.table(append(figures, ratios...))
	}
	for _, t := range r.experiment.Tables {
		text += r.rows(t)
	}
	text += r.table(builds)
	for _, m := range r.Turns {
		if m.Missing && m.Round == 1 {
			text += m.Variant + " is not installed.\n\n"
		}
	}
	return text
}

// table has the figures in the order in which they were first recorded. It leaves out empty rows.
func (r report) table(columns []column) string {
	if len(columns) == 0 {
		return ""
	}
	head := "| |"
	for _, c := range columns {
		head += " " + c.title + " |"
	}
	lines := []string{head, "|---|" + strings.Repeat("--:|", len(columns))}
	shown := map[string]bool{}
	for _, m := range r.Turns {
		for _, f := range m.Figures {
			if row, ok := r.row(f, columns); ok && !shown[f.Name] {
				shown[f.Name] = true
				lines = append(lines, row)
			}
		}
	}
	return strings.Join(lines, "\n") + "\n\n"
}

func (r report) row(f Figure, columns []column) (row string, filled bool) {
	row = "| " + f.Name + " |"
	for _, c := range columns {
		unit := f.Unit
		if c.divisor != (contender{}) {
			unit = Number
		}
		if s, ok := r.value(c, f.Name); ok {
			row += " " + s.text(unit)
			filled = true
		}
		row += " |"
	}
	return row, filled
}

func (r report) goals() (text string) {
	for _, g := range r.experiment.Goals {
		c := column{title: g.Variant, of: contender{g.Variant, Current}}
		if g.Over != "" {
			c.title += " ÷ " + g.Over
			c.divisor = contender{g.Over, Current}
		}
		if g.Over == Baseline {
			c.divisor = contender{g.Variant, Baseline}
		}
		s, ok := r.value(c, g.Figure)
		bound := fmt.Sprint("at least ", g.AtLeast)
		if g.AtMost != 0 {
			bound = fmt.Sprint("at most ", g.AtMost)
		}
		verdict := s.text(Number) + ", reached"
		if !ok {
			verdict = "not measured"
		} else if s.median < g.AtLeast || g.AtMost != 0 && s.median > g.AtMost {
			verdict = s.text(Number) + ", MISSED"
		}
		text += fmt.Sprintf("goal: %s, %s, %s: %s\n", g.Figure, c.title, bound, verdict)
	}
	return text
}

// origin says what has measured, where, and how to do it again.
func (r report) origin() string {
	rounds := 0
	var others []string
	for _, m := range r.Turns {
		rounds = max(rounds, m.Round)
		if m.Version != "" && !slices.Contains(others, ", "+m.Version) {
			others = append(others, ", "+m.Version)
		}
	}
	text := "One round."
	if rounds > 1 {
		text = fmt.Sprintf("Medians of %d rounds.", rounds)
	}
	text += fmt.Sprintf(" %s, commit %s", r.Started.Format(time.DateOnly), r.Builds[0].Version)
	if len(r.Builds) > 1 {
		text += ", baseline " + r.Builds[1].Version
	}
	text += strings.Join(others, "")
	m := r.Machine
	return fmt.Sprintf("%s; %s, %d cores, %.0f GiB, data on %s.\n\n    go run -C bench ./cmd/suite %s\n\n", text,
		m.Processor, m.Cores, float64(m.Memory)/(1<<30), m.FileSystem,
		strings.Join(append([]string{r.Experiment}, r.Flags...), " "))
}

// charts draws the medians of the tables and of percentiles, and other curves as in the first round.
func (r report) charts() (charts []plot.Chart) {
	for _, t := range r.experiment.Tables {
		if t.RankBy != "" && len(r.experiment.Variants) > 1 {
			charts = append(charts, r.bars(t))
		}
	}
	for _, c := range r.experiment.Charts {
		charts = append(charts, r.lines(c))
	}
	var titles []string
	for _, m := range r.Turns {
		for _, c := range m.Curves {
			if m.Round == 1 && !slices.Contains(titles, c.Title) {
				titles = append(titles, c.Title)
				charts = append(charts, r.chart(c))
			}
		}
	}
	return charts
}

func (r report) chart(like Curve) plot.Chart {
	chart := &plot.Lines{Title: like.Title}
	var lastX float64
	var ys []float64
	for i, m := range r.Turns {
		at := slices.IndexFunc(m.Curves, func(c Curve) bool { return c.Title == like.Title })
		if m.Round != 1 || at < 0 {
			continue
		}
		line := plot.Line{Name: withoutMarkdown(m.Variant), Class: plot.Class(i)}
		if m.Build == Baseline {
			line.Name += ", baseline"
		}
		for n, p := range m.Curves[at].Points {
			if like.X == Percentile { // each round has the same ones
				p[1] = r.medianPoint(m.contender, like.Title, n)
			}
			line.Points = append(line.Points, plot.Point{X: p[0], Y: p[1]})
			lastX = max(lastX, p[0])
			ys = append(ys, p[1])
		}
		chart.Lines = append(chart.Lines, line)
	}
	chart.X = plot.Linear(0, lastX, like.X.text)
	chart.Y = plot.Fit(ys, like.Y.text)
	if like.X == Nanoseconds && lastX > float64(time.Minute) {
		chart.X = plot.Time(time.Duration(lastX))
	}
	if like.X == Percentile {
		chart.X, chart.Width, chart.Height = plot.Percentiles(), 900, 400
	}
	return chart
}

// medianPoint returns the median over the rounds of the Y of a curve's n-th point.
func (r report) medianPoint(c contender, title string, n int) float64 {
	s := series{}
	for _, m := range r.Turns {
		for _, curve := range m.Curves {
			if m.contender == c && curve.Title == title {
				s[m.Round] = curve.Points[n][1]
			}
		}
	}
	all, _ := s.spread()
	return all.median
}

// write writes the section of the experiment into a page, and its chart beside it.
func (r report) write(page string) error {
	text := "\n" + r.Method + "\n\n" + r.tables()
	if charts := r.charts(); len(charts) > 0 {
		picture := chartsDir + "/" + r.Experiment + ".svg"
		columns, caption := 1, "The first round"
		if len(r.experiment.Tables) > 0 {
			caption = "The figures as charts"
		}
		if len(r.experiment.Charts) > 0 {
			columns = 3
		}
		file := filepath.Join(filepath.Dir(page), picture)
		if err := os.WriteFile(file, plot.File(columns, charts...), 0o644); err != nil {
			return err
		}
		text += fmt.Sprintf("![%s](%s)\n\n", caption, picture)
	}
	return marked.Write(page, r.Experiment, r.Experiment, text+r.origin())
}

var section = regexp.MustCompile(`(?s)<!-- measured: (\S+) -->\n(.*?)<!-- end of \S+ -->\n`)

// publish copies the marked sections of each folder into the page, and its charts and results beside it.
func publish(folders []string, page string) error {
	for _, folder := range folders {
		text, err := os.ReadFile(filepath.Join(folder, pageFile))
		if err != nil {
			return err
		}
		if err := copyOver(filepath.Join(folder, chartsDir), filepath.Join(filepath.Dir(page), chartsDir)); err != nil {
			return err
		}
		for _, found := range section.FindAllStringSubmatch(string(text), -1) {
			if err := marked.Write(page, found[1], found[1], found[2]); err != nil {
				return err
			}
		}
	}
	return nil
}

// copyOver is os.CopyFS, but replaces the files that exist.
func copyOver(from, to string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			return os.MkdirAll(filepath.Join(to, name), 0o755)
		}
		content, err := os.ReadFile(filepath.Join(from, name))
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(to, name), content, 0o644)
	})
}
