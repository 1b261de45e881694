package report

import (
	"bytes"
	"os"
	"time"

	"tidemark/jepsen/checker"
	"tidemark/testbed/plot"
)

// Index is the content of a page about several runs.
type Index struct {
	Title, Version string
	Started        time.Time
	// Wanted is the number of planned runs. Runs are those that have ended.
	Wanted, Passed int
	Runs           []IndexRun

	Operations, AcknowledgedAppends, MessagesReadBack, Faults int
	// Messages are those of all runs with a verdict.
	Messages checker.Messages
}

// IndexRun is one run. Link is the address of its report.
type IndexRun struct {
	Name, Link, Reason string
	Pass               bool
	Nodes              int
	Seed               uint64
	// Took is 0 for a run from an earlier invocation.
	Took time.Duration
	// Silence is the longest time without an append while a majority lived, as text.
	Silence string

	Operations, AcknowledgedAppends, Faults int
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
