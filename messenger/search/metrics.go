package search

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"tidemark"
	"tidemark/internal/api/reasons"
)

type metrics struct {
	written, builds, failures, unreadable prometheus.Counter
	archiveErrors                         *prometheus.CounterVec
	queries                               *prometheus.HistogramVec
}

func newMetrics(s *Server) *metrics {
	const prefix = "tidemark_search_"
	with := promauto.With(s.options.Registerer)
	gauge := func(name, help string, value func() float64) {
		with.NewGaugeFunc(prometheus.GaugeOpts{Name: prefix + name, Help: help}, value)
	}
	counter := func(name, help string) prometheus.Counter {
		return with.NewCounter(prometheus.CounterOpts{Name: prefix + name, Help: help})
	}
	gauge("lag_seconds", "Age of the oldest change that the index may lack; +Inf while it is built.", s.lagSeconds)
	gauge("documents", "Messages and timelines in the index.", func() float64 { return float64(s.documents()) })
	gauge("unerased_seconds", "Text that was removed longer ago than this is in no file of the index.",
		s.erasure.unerasedSeconds)
	gauge("index_failing", "1 if the last write, merge or purge of the index has failed, as on a full disk.",
		func() float64 {
			if s.index.failure() != nil {
				return 1
			}
			return 0
		})
	m := &metrics{
		written:  counter("written_documents_total", "Documents that were added, replaced or removed."),
		builds:   counter("builds_total", "Times that the index was begun from scratch."),
		failures: counter("failures_total", "Attempts to update the index that have failed."),
		unreadable: counter("unreadable_entries_total",
			"Entries that the index has left out, because their object in the archive is lost or damaged."),
		archiveErrors: with.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "archive_errors_total", Help: "Attempts to read that have failed because of the archive.",
		}, []string{"reason"}),
		queries: with.NewHistogramVec(prometheus.HistogramOpts{
			Name: prefix + "query_seconds", Help: "Duration of queries, by the code of gRPC.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 15),
		}, []string{"code"}),
	}
	for _, err := range []error{tidemark.ErrArchiveUnavailable, tidemark.ErrArchiveDamaged} {
		m.archiveErrors.WithLabelValues(reasons.NameOf(err))
	}
	return m
}

func (m *metrics) count(err error, took time.Duration) {
	m.queries.WithLabelValues(reasons.StatusOf(err, nil).Code().String()).Observe(took.Seconds())
}
