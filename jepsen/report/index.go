package report

import (
	"bytes"
	"os"
	"strings"
	"time"

	"tidemark/jepsen/checker"
	"tidemark/testbed/plot"
)

// Index is the content of a page about several runs. As JSON it is suite.json.
type Index struct {
	Title   string    `json:"title"`
	Version string    `json:"version"`
	Started time.Time `json:"started"`
	// Wanted is the number of planned runs. Runs are those that have ended.
	Wanted int        `json:"wanted"`
	Passed int        `json:"passed"`
	Runs   []IndexRun `json:"runs"`
	Totals
}

// IndexRun is a run that has ended.
type IndexRun struct {
	Name string `json:"name"`
	// Folder is relative to that of the index.
	Folder string   `json:"folder"`
	Nodes  int      `json:"nodes"`
	Mix    []string `json:"mix"`
	Seed   uint64   `json:"seed"`
	Pass   bool     `json:"pass"`
	Reason string   `json:"reason"`
	// Took is 0 for a run from an earlier invocation.
	Took time.Duration `json:"took_ns,omitempty"`
	// Failure and Summary are empty for a run without a verdict.
	Failure Failure `json:"failure,omitempty"`
	Summary string  `json:"summary,omitempty"`
	// Earlier says that it was done before, and not again.
	Earlier bool `json:"earlier,omitempty"`
	// Silence is the longest time without an append while a majority lived.
	Silence checker.Silence `json:"silence"`
	Totals
}

// Totals count what one run has done, or all runs with a verdict.
type Totals struct {
	Operations          int `json:"operations"`
	AcknowledgedAppends int `json:"acknowledged_appends"`
	MessagesReadBack    int `json:"messages_read_back"`
	// Faults are all attempts of nemeses, and InjectedFaults those that did harm.
	Faults         int              `json:"faults"`
	InjectedFaults int              `json:"injected_faults"`
	Messages       checker.Messages `json:"messages"`
}

// TotalsOf returns the totals of one run.
func TotalsOf(v *checker.Verdict) Totals {
	c := v.Counts
	return Totals{c.Operations, c.AcknowledgedAppends, c.MessagesReadBack, c.Faults, c.InjectedFaults, v.Messages}
}

// Add adds the totals of another run.
func (t *Totals) Add(other Totals) {
	t.Operations += other.Operations
	t.AcknowledgedAppends += other.AcknowledgedAppends
	t.MessagesReadBack += other.MessagesReadBack
	t.Faults += other.Faults
	t.InjectedFaults += other.InjectedFaults
	t.Messages.Add(other.Messages)
}

// WriteIndex writes the page. An existing file is replaced.
func WriteIndex(path string, i Index) error {
	var b bytes.Buffer
	if err := index.Execute(&b, i); err != nil {
		return err
	}
	return os.WriteFile(path, b.Bytes(), 0o644)
}

// Missing is the number of runs that have not ended.
func (i Index) Missing() int { return i.Wanted - len(i.Runs) }

// Verdict is PASS if all planned runs passed, FAIL if one failed, and "not complete" otherwise.
func (i Index) Verdict() string {
	switch {
	case i.Passed < len(i.Runs):
		return "FAIL"
	case i.Missing() > 0:
		return "not complete"
	default:
		return "PASS"
	}
}

// Duration is the time that the run took, in seconds.
func (r IndexRun) Duration() string {
	if r.Took == 0 {
		return "earlier"
	}
	return plot.Seconds(r.Took)
}

// Why returns the summary, if there is one, and the reason.
func (r IndexRun) Why() string { return strings.TrimPrefix(r.Summary+"; "+r.Reason, "; ") }
