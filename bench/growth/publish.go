package growth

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

	"tidemark/internal/repo/gen/marked"
	"tidemark/internal/testbed/measure"
	"tidemark/internal/testbed/plot"
)

// record is the latest measurement of a dimension.
type record struct {
	measure.Origin
	Dimension
}

// Publish writes tables and charts of the dimensions into the Markdown file. Other dimensions keep
// their last measurement. All measurements and the charts are in the folder growth of a directory
// that has the file's name without .md.
func Publish(file string, dimensions []Dimension, origin measure.Origin) error {
	dir := strings.TrimSuffix(file, ".md")
	if dir == file {
		return fmt.Errorf("%s does not end in .md", file)
	}
	dir = filepath.Join(dir, "growth")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	records, err := keep(filepath.Join(dir, "measured.json"), dimensions, origin)
	if err != nil {
		return err
	}
	for i := range records {
		r := &records[i]
		picture := r.Name + ".svg"
		if err := os.WriteFile(filepath.Join(dir, picture), plot.File(columns, r.charts()...), 0o644); err != nil {
			return err
		}
		text := section(r, filepath.Base(filepath.Dir(dir))+"/growth/"+picture)
		if err := marked.Write(file, r.Name, strings.ToUpper(r.Name[:1])+r.Name[1:], text); err != nil {
			return err
		}
	}
	return nil
}

// keep replaces the dimensions in the file of measurements, and returns all of them.
func keep(file string, dimensions []Dimension, origin measure.Origin) (records []record, err error) {
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &records)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	for _, d := range dimensions {
		records = slices.DeleteFunc(records, func(r record) bool { return r.Name == d.Name })
		records = append(records, record{origin, d})
	}
	order := Dimensions()
	slices.SortFunc(records, func(a, b record) int { return slices.Index(order, a.Name) - slices.Index(order, b.Name) })
	if len(dimensions) == 0 {
		return records, nil
	}
	if text, err = json.MarshalIndent(records, "", " "); err != nil {
		return nil, err
	}
	return records, os.WriteFile(file, append(text, '\n'), 0o644)
}

// section returns the text about a dimension.
func section(r *record, picture string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n![growing %s](%s)\n", r.Name, picture)
	for _, t := range r.Tables() {
		b.WriteByte('\n')
		row(&b, heads(t.Head))
		rule := make([]string, len(t.Head))
		for i := range rule {
			if rule[i] = "---"; i >= t.Numbers {
				rule[i] = "--:"
			}
		}
		row(&b, rule)
		for _, cells := range t.Rows {
			row(&b, cells)
		}
	}
	var settings []string
	for _, s := range r.Settings() {
		settings = append(settings, s.Name+": "+s.Value)
	}
	fmt.Fprintf(&b, "\n%s, commit %s; %s.\n\n    %s\n\n", r.Started.UTC().Format(time.DateOnly), r.Version,
		strings.Join(settings, "; "), r.Command)
	return b.String()
}

// heads returns the titles of columns in lower case.
func heads(shouted []string) []string {
	out := make([]string, len(shouted))
	for i, text := range shouted {
		out[i] = strings.ReplaceAll(strings.ToLower(text), "cpu", "CPU")
	}
	return out
}

func row(b *strings.Builder, cells []string) {
	fmt.Fprintf(b, "| %s |\n", strings.Join(cells, " | "))
}
