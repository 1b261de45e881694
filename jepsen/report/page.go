package report

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"tidemark/jepsen/checker"
	"tidemark/jepsen/history"
	"tidemark/testbed/plot"
)

// Page is the content of a report.
type Page struct {
	History *history.History
	Verdict checker.Verdict
	// Reason says in one line why the run passed or failed.
	Reason string
	// Setting says where the nodes ran, and which faults were possible there.
	Setting string
	// Parameters are those of the run. Nemeses describes each nemesis that was chosen.
	Parameters, Nemeses []Parameter
	// Tables are further results of the run.
	Tables []Table
	// Links are related pages.
	Links []Parameter
}

// Parameter is a name and its value.
type Parameter struct{ Name, Value string }

// Table has a row of cells for each line below its head.
type Table struct {
	Title string
	Head  []string
	Rows  [][]string
}

// The templates of the pages, and their common style.
var (
	//go:embed page.html
	pageSource string
	//go:embed index.html
	indexSource string
	//go:embed style.css
	style template.CSS

	functions = template.FuncMap{
		"style":     func() template.CSS { return plot.Style + style },
		"thousands": thousands,
		"headline":  Headline,
	}
	page  = template.Must(template.New("page").Funcs(functions).Parse(pageSource))
	index = template.Must(template.New("index").Funcs(functions).Parse(indexSource))
)

// WriteFile writes a report. An existing file is replaced.
func WriteFile(path string, p Page) error {
	var b bytes.Buffer
	if err := Write(&b, p); err != nil {
		return err
	}
	return os.WriteFile(path, b.Bytes(), 0o644)
}

// Write writes a report.
func Write(w io.Writer, p Page) error {
	until := ends(p.History)
	v := view{
		Page: p, Meta: p.History.Meta, Pass: p.Verdict.OK(), Paused: FailureOf(&p.Verdict) == FailedPause,
		Charts: []over{
			faultStrip(p.History, until), throughput(p.History, until), latency(p.History, until),
			leaders(p.History, until),
			terms(p.History, until), applied(p.History, until), memory(p.History, until),
		},
		Figures:   figures(p),
		Faults:    faults(p.History),
		Missed:    missed(p.History),
		Outcomes:  outcomes(p.History),
		Anomalies: anomalies(p),
	}
	v.Ran, v.Idle = splitNemeses(p)
	if meaning := meaningOf(&v.Meta, &p.Verdict); meaning != "" {
		v.Meaning = strings.ToUpper(meaning[:1]) + meaning[1:] + "."
	}
	return page.Execute(w, v)
}

// view is the data of the template.
type view struct {
	Page
	Meta         history.Meta
	Pass, Paused bool
	// Meaning explains a failure that the headline does not show.
	Meaning string
	// Ran are the nemeses that have injected a fault, and Idle names the others.
	Ran       []Parameter
	Idle      string
	Missed    []string
	Charts    []over
	Figures   []Parameter
	Faults    []faultRow
	Outcomes  []outcomeRow
	Anomalies []anomalyView
}

// Brief summarizes the parameters in one line.
func (p Page) Brief() string {
	var parts []string
	for _, name := range []string{"nodes", "mix", "duration", "seed"} {
		for _, parameter := range p.Parameters {
			if parameter.Name == name {
				parts = append(parts, parameter.Name+" "+parameter.Value)
			}
		}
	}
	return strings.Join(parts, " · ")
}

// figures returns the numbers that show how much evidence the verdict has.
func figures(p Page) []Parameter {
	c := p.Verdict.Counts
	return []Parameter{
		{"appends acknowledged", thousands(c.AcknowledgedAppends)},
		{"retries among them", thousands(c.Duplicates)},
		{"appends with unknown outcome", thousands(c.UnknownAppends)},
		{"appends refused", thousands(c.FailedAppends)},
		{"reads", thousands(c.LinearizableReads + c.SessionReads + c.LocalReads)},
		{"cursor acknowledgements", thousands(c.Acks)},
		{"copies read back from the nodes", thousands(c.MessagesReadBack)},
		{"log entries compared", thousands(c.LogEntries)},
		{"timelines", thousands(c.Timelines)},
		{"processes", thousands(c.Processes)},
		{"faults injected", thousands(c.InjectedFaults)},
		{"longest silence", longestSilence(answered(p.History), 0, math.MaxInt64)},
		{"longest silence while a majority lived", p.Verdict.Silence.String()},
	}
}

func thousands(n int) string {
	text := strconv.Itoa(n)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// answered returns the times at which appends were acknowledged, in order.
func answered(h *history.History) []time.Duration {
	var times []time.Duration
	for i := range h.Operations {
		op := &h.Operations[i]
		if len(op.Items) > 0 && op.Outcome == history.OK && op.Completed != history.NeverEnded {
			times = append(times, op.Completed)
		}
	}
	slices.Sort(times)
	return times
}

// longestSilence returns the longest time between two acknowledged appends that overlaps the time
// between from and to.
func longestSilence(times []time.Duration, from, to time.Duration) string {
	var longest time.Duration
	for i := 1; i < len(times); i++ {
		if times[i] >= from && times[i-1] <= to {
			longest = max(longest, times[i]-times[i-1])
		}
	}
	return longest.Round(time.Millisecond).String()
}

// outcomeRow counts operations of one kind.
type outcomeRow struct {
	Kind              string
	OK, Fail, Unknown int
	// Errors are the most frequent ones.
	Errors string
}

func outcomes(h *history.History) []outcomeRow {
	type tally struct {
		outcomeRow
		errors map[string]int
	}
	var order []string
	tallies := map[string]*tally{}
	for i := range h.Operations {
		op := &h.Operations[i]
		kind := string(op.Kind)
		if op.Via != "" {
			kind += ", " + op.Via
		} else if op.Level != "" && !op.Kind.Final() {
			kind += ", " + op.Level
		}
		t := tallies[kind]
		if t == nil {
			t = &tally{outcomeRow: outcomeRow{Kind: kind}, errors: map[string]int{}}
			tallies[kind] = t
			order = append(order, kind)
		}
		switch op.Outcome {
		case history.OK:
			t.OK++
		case history.Fail:
			t.Fail++
		default:
			t.Unknown++
		}
		if op.Error != "" {
			t.errors[op.Error]++
		}
	}
	slices.Sort(order)
	var rows []outcomeRow
	for _, kind := range order {
		t := tallies[kind]
		t.Errors = mostFrequent(t.errors, 4)
		rows = append(rows, t.outcomeRow)
	}
	return rows
}

func mostFrequent(counts map[string]int, n int) string {
	var names []string
	for name := range counts {
		names = append(names, name)
	}
	slices.SortFunc(names, func(a, b string) int {
		if counts[a] != counts[b] {
			return counts[b] - counts[a]
		}
		return strings.Compare(a, b)
	})
	var parts []string
	for _, name := range names[:min(n, len(names))] {
		short := name
		if len(short) > 80 {
			short = short[:80] + "…"
		}
		parts = append(parts, fmt.Sprintf("%s × %d", short, counts[name]))
	}
	return strings.Join(parts, ", ")
}
