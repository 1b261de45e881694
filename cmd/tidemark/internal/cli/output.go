package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"tidemark"
	"tidemark/internal/exchange"
)

// The values of --output.
const (
	// outputTable is for people: aligned columns, with control characters escaped.
	outputTable = "table"
	// outputJSON is one indented JSON value.
	outputJSON = "json"
	// outputJSONLines is one JSON object per line, one line for each item.
	outputJSONLines = "jsonl"
)

// output is standard output. It hides the cause of an error: otherwise exit.Status would take it
// for an error of the call, or of a node's disk.
type output struct{ io.Writer }

func (o output) Write(p []byte) (int, error) {
	n, err := o.Writer.Write(p)
	if err != nil {
		err = fmt.Errorf("output is incomplete: %v", err)
	}
	return n, err
}

// printOne prints one item.
func (a *app) printOne(value any, asTable func(*table)) error {
	if a.global.output == outputTable {
		return a.printTable(asTable)
	}
	return a.printJSON(value)
}

// printList prints several items. With --output json it prints whole, the document that contains
// them.
func printList[T any](a *app, whole any, items []T, asTable func(*table)) error {
	switch a.global.output {
	case outputTable:
		return a.printTable(asTable)
	case outputJSON:
		return a.printJSON(whole)
	}
	for _, item := range items {
		if err := a.printJSON(item); err != nil {
			return err
		}
	}
	return nil
}

func (a *app) printJSON(value any) error {
	if a.global.output != outputJSON {
		return a.printJSONLine(value)
	}
	encoder := newEncoder(a.Out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}

// printJSONLine prints one item of a stream that has no end.
func (a *app) printJSONLine(value any) error { return newEncoder(a.Out).Encode(value) }

func newEncoder(out io.Writer) *json.Encoder {
	encoder := json.NewEncoder(escapingWriter{out})
	encoder.SetEscapeHTML(false)
	return encoder
}

// escapingWriter escapes the characters that a terminal would obey. A json.Encoder writes each value in one call.
type escapingWriter struct{ io.Writer }

func (w escapingWriter) Write(value []byte) (int, error) {
	if _, err := w.Writer.Write(exchange.EscapeControls(value)); err != nil {
		return 0, err
	}
	return len(value), nil
}

func (a *app) printTable(fill func(*table)) error {
	t := newTable(a.Out)
	fill(t)
	return t.writer.Flush()
}

// table aligns columns. Flushing its writer returns any error.
type table struct{ writer *tabwriter.Writer }

func newTable(out io.Writer) *table {
	return &table{tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.DiscardEmptyColumns)}
}

// row adds a row. It escapes unprintable characters: messages come from strangers, and a terminal
// obeys control characters.
func (t *table) row(cells ...any) {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		texts[i] = printable(cellText(cell))
	}
	fmt.Fprintln(t.writer, strings.TrimRight(strings.Join(texts, "\t"), "\t"))
}

// rowsWith returns row for a table whose last columns are left out unless show is true.
func (t *table) rowsWith(columns int, show bool) func(cells ...any) {
	if show {
		return t.row
	}
	return func(cells ...any) { t.row(cells[:len(cells)-columns]...) }
}

func cellText(cell any) string {
	switch cell := cell.(type) {
	case tidemark.TimelineID:
		// Trailing spaces belong to the id, but would be invisible.
		if bare := strings.TrimRight(string(cell), " "); len(bare) < len(cell) {
			return bare + strings.Repeat(`\x20`, len(cell)-len(bare))
		}
	case time.Time:
		if cell.IsZero() {
			return "-"
		}
		return cell.UTC().Format("2006-01-02T15:04:05.000Z")
	case *time.Time:
		if cell == nil {
			return "-"
		}
		return cellText(*cell)
	}
	return fmt.Sprint(cell)
}

// printable escapes every rune that unicode.IsPrint does not accept.
func printable(text string) string {
	if strings.IndexFunc(text, unprintable) < 0 {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if unprintable(r) {
			quoted := strconv.QuoteRune(r)
			b.WriteString(quoted[1 : len(quoted)-1])
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// printableLines is printable for a text of several lines.
func printableLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = printable(line)
	}
	return strings.Join(lines, "\n")
}

// counted returns "1 line" or "2 lines".
func counted[N int | uint64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

func unprintable(r rune) bool { return !unicode.IsPrint(r) }

// byteText renders a number of bytes for people.
func byteText(n uint64) string {
	const unit = 1024
	if n < unit {
		return fmt.Sprintf("%d B", n)
	}
	value, suffix := float64(n), -1
	for value >= unit && suffix < len("KMGTPE")-1 {
		value /= unit
		suffix++
	}
	return fmt.Sprintf("%.1f %ciB", value, "KMGTPE"[suffix])
}
