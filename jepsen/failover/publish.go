package failover

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tidemark/testbed/plot"
	"tidemark/testbed/repo/gen/marked"
)

// Figures are the measurements of one run, with their origin.
type Figures struct {
	// Series names the measurements: "before", "after", or another word.
	Series  string    `json:"series"`
	Version string    `json:"version"`
	Command string    `json:"command"`
	Machine string    `json:"machine"`
	Started time.Time `json:"started"`
	Cases   []Case    `json:"cases"`
}

// Publish writes figures into a Markdown file, in place of those of the same series, and draws all
// series into one chart. It keeps the other text of the file. All figures and the chart are in the
// folder failover of a directory that has the file's name without .md.
func Publish(file string, figures Figures) error {
	dir := strings.TrimSuffix(file, ".md")
	if dir == file {
		return fmt.Errorf("%s does not end in .md", file)
	}
	dir = filepath.Join(dir, "failover")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	all, err := keep(filepath.Join(dir, "measured.json"), figures)
	if err != nil {
		return err
	}
	silences := plotOf(all)
	if err := os.WriteFile(filepath.Join(dir, "silences.svg"), plot.File(1, silences), 0o644); err != nil {
		return err
	}
	section := fmt.Sprintf("\n![%s](%s/failover/silences.svg)\n", silences.Title, filepath.Base(filepath.Dir(dir)))
	for i := range all {
		if len(all) > 1 {
			section += fmt.Sprintf("\n### %s\n", all[i].name(true))
		}
		section += all[i].section()
	}
	return marked.Write(file, "failover", "Failover", section+"\n")
}

// keep replaces the figures of the series in the file, and returns all figures, oldest first.
func keep(path string, figures Figures) ([]Figures, error) {
	var all []Figures
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &all)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	all = slices.DeleteFunc(all, func(f Figures) bool { return f.Series == figures.Series })
	all = append(all, figures)
	slices.SortFunc(all, func(a, b Figures) int { return a.Started.Compare(b.Started) })
	if text, err = json.MarshalIndent(all, "", " "); err != nil {
		return nil, err
	}
	return all, os.WriteFile(path, append(text, '\n'), 0o644)
}

// name returns the version, and the series too if there are several.
func (f *Figures) name(several bool) string {
	if !several {
		return f.Version
	}
	return f.Series + ": " + f.Version
}

// section returns the table of one series.
func (f *Figures) section() string {
	var b strings.Builder
	b.WriteByte('\n')
	rule := make([]string, len(Head))
	for i := range rule {
		if rule[i] = "--:"; i == 0 {
			rule[i] = "---"
		}
	}
	for _, row := range append([][]string{Head, rule}, Rows(f.Cases)...) {
		fmt.Fprintf(&b, "| %s |\n", strings.Join(row, " | "))
	}
	fmt.Fprintf(&b, "\n%s, commit %s; %s.\n\n    %s\n", f.Started.UTC().Format(time.DateOnly), f.Version, f.Machine,
		f.Command)
	return b.String()
}

// plotOf has a row for each series of a case, a dot for each trial, and a bar at the median.
func plotOf(all []Figures) *plot.Rows {
	p := &plot.Rows{
		Title:     "Longest time without an acknowledged append, a dot for each trial, a bar at the median",
		NameWidth: 130,
	}
	// 0 has no place on a logarithmic axis. A millisecond is short enough.
	least, most := time.Second, time.Second
	for _, name := range caseNames(all) {
		for s := range all {
			row := plot.Row{Name: name}
			if s > 0 {
				row.Name = ""
			}
			for _, c := range all[s].Cases {
				if c.Name != name || len(c.Trials) == 0 {
					continue
				}
				class := plot.Class(s)
				for _, trial := range c.Trials {
					least, most = min(least, max(trial.Silence, time.Millisecond)), max(most, trial.Silence)
					row.Marks = append(row.Marks, plot.Mark{
						Shape: plot.Dot, From: float64(trial.Silence), Class: class, Title: inSeconds(trial.Silence),
					})
				}
				row.Marks = append(row.Marks,
					plot.Mark{Shape: plot.Median, From: float64(c.Silence.Median), Class: class})
			}
			p.Rows = append(p.Rows, row)
		}
	}
	for s := range all {
		p.Marks = append(p.Marks, plot.Entry{Class: plot.Class(s), Name: all[s].name(len(all) > 1)})
	}
	p.X = plot.Log(float64(least), float64(most), plot.Duration)
	return p
}

// caseNames returns the name of each case once.
func caseNames(all []Figures) (names []string) {
	for i := range all {
		for _, c := range all[i].Cases {
			if !slices.Contains(names, c.Name) {
				names = append(names, c.Name)
			}
		}
	}
	return names
}
