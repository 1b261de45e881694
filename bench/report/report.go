package report

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"tidemark/bench/result"
	"tidemark/internal/repo/gen/marked"
)

// measured is the file of the measurements, among the charts.
const measured = "measured.json"

// directory is that of the charts of a report.
func directory(path string) string { return strings.TrimSuffix(path, filepath.Ext(path)) }

// Write writes the report into a Markdown file, between its marks, and keeps the other text of the file. Charts and
// measurements go into a directory that has the file's name without its ending.
func Write(r *result.Report, path string) error {
	dir := directory(path)
	if err := r.Save(filepath.Join(dir, measured)); err != nil {
		return err
	}
	pictures := plotsOf(r)
	for _, p := range pictures {
		if err := os.WriteFile(filepath.Join(dir, p.name), p.svg, 0o644); err != nil {
			return err
		}
	}
	return marked.Write(path, "peers", "Compared with other systems", markdown(r, filepath.Base(dir), pictures))
}

// Rewrite writes a report again from its measurements.
func Rewrite(path string) error {
	source := filepath.Join(directory(path), measured)
	r, err := result.Load(source)
	if err != nil {
		return err
	}
	if r == nil {
		return fmt.Errorf("%s does not exist: the report must be measured first", source)
	}
	return Write(r, path)
}
