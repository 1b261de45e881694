package proposer

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
)

// Metrics are what a proposer measures.
type Metrics struct {
	// Proposals counts commands by their outcome, and Overloads those that did not fit into the queue.
	Proposals *prometheus.CounterVec
	Overloads prometheus.Counter
	// Seconds is the time from passing an entry to Raft until it is applied.
	Seconds prometheus.Histogram
	// EntryBytes and EntryCommands are the sizes of the entries.
	EntryBytes, EntryCommands prometheus.Histogram
}

func (m *Metrics) observeProposal(commands int, took time.Duration, err error) {
	label := "applied"
	switch {
	case errors.Is(err, tidemark.ErrOutcomeUnknown):
		label = "unknown"
	case err != nil:
		label = "not_applied"
	default:
		m.Seconds.Observe(took.Seconds())
	}
	m.Proposals.WithLabelValues(label).Add(float64(commands))
}
