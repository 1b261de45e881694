package kit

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
	// OutputTable is for people: aligned columns, with control characters escaped.
	OutputTable = "table"
	// OutputJSON is one indented JSON value.
	OutputJSON = "json"
	// OutputJSONLines is one JSON object per line, one line for each item.
	OutputJSONLines = "jsonl"
)

// Output is standard output. It hides the cause of an error: otherwise exit.Status would take it
// for an error of the call, or of a node's disk.
type Output struct{ io.Writer }

// Write implements io.Writer.
func (o Output) Write(p []byte) (int, error) {
	n, err := o.Writer.Write(p)
	if err != nil {
		err = fmt.Errorf("output is incomplete: %v", err)
	}
	return n, err
}

// PrintOne prints one item.
func (a *App) PrintOne(value any, asTable func(*Table)) error {
	if a.Global.Output == OutputTable {
		return a.PrintTable(asTable)
	}
	return a.PrintJSON(value)
}

// PrintList prints several items. With --output json it prints whole, the document that contains
// them.
func PrintList[T any](a *App, whole any, items []T, asTable func(*Table)) error {
	switch a.Global.Output {
	case OutputTable:
		return a.PrintTable(asTable)
	case OutputJSON:
		return a.PrintJSON(whole)
	}
	for _, item := range items {
		if err := a.PrintJSON(item); err != nil {
			return err
		}
	}
	return nil
}

// PrintJSON prints a value: indented with --output json, and otherwise on one line.
func (a *App) PrintJSON(value any) error {
	if a.Global.Output != OutputJSON {
		return a.PrintJSONLine(value)
	}
	encoder := NewEncoder(a.Out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}

// PrintJSONLine prints one item of a stream that has no end.
func (a *App) PrintJSONLine(value any) error { return NewEncoder(a.Out).Encode(value) }

// NewEncoder returns an encoder whose JSON is safe to print on a terminal.
func NewEncoder(out io.Writer) *json.Encoder {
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

// PrintTable prints the rows that fill adds, whatever --output says.
func (a *App) PrintTable(fill func(*Table)) error {
	t := NewTable(a.Out)
	fill(t)
	return t.Flush()
}

// Table aligns columns.
type Table struct{ writer *tabwriter.Writer }

// NewTable returns a table that prints to out when it is flushed.
func NewTable(out io.Writer) *Table {
	return &Table{tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.DiscardEmptyColumns)}
}

// Flush prints the rows so far, and returns any error.
func (t *Table) Flush() error { return t.writer.Flush() }

// Row adds a row. It escapes unprintable characters: messages come from strangers, and a terminal
// obeys control characters.
func (t *Table) Row(cells ...any) {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		texts[i] = Printable(CellText(cell))
	}
	fmt.Fprintln(t.writer, strings.TrimRight(strings.Join(texts, "\t"), "\t"))
}

// RowsWith returns Row for a table whose last columns are left out unless show is true.
func (t *Table) RowsWith(columns int, show bool) func(cells ...any) {
	if show {
		return t.Row
	}
	return func(cells ...any) { t.Row(cells[:len(cells)-columns]...) }
}

// CellText renders a value as a table shows it, before unprintable characters are escaped.
func CellText(cell any) string {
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
		return CellText(*cell)
	}
	return fmt.Sprint(cell)
}

// Printable escapes every rune that unicode.IsPrint does not accept.
func Printable(text string) string {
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

// Counted returns "1 line" or "2 lines".
func Counted[N int | uint64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

func unprintable(r rune) bool { return !unicode.IsPrint(r) }

// ByteText renders a number of bytes for people.
func ByteText(n uint64) string {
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
