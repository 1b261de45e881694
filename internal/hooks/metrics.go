package hooks

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// The outcomes of a request.
const (
	outcomeTaken   = "taken"
	outcomeRefused = "refused"
	outcomeFailed  = "failed"
)

type metrics struct {
	events, requests, archiveErrors                *prometheus.CounterVec
	requestSeconds                                 prometheus.Histogram
	refused, gaps, due, stored, unknown, forgotten prometheus.Counter
	notices                                        prometheus.Gauge
}

func newMetrics(s *Server) *metrics {
	const prefix = "tidemark_hooks_"
	ofHook := prometheus.Labels{"hook": s.options.Name}
	with := promauto.With(prometheus.WrapRegistererWith(ofHook, s.options.Registerer))
	counter := func(name, help string) prometheus.Counter {
		return with.NewCounter(prometheus.CounterOpts{Name: prefix + name, Help: help})
	}
	gauge := func(name, help string, value func(State) float64) {
		with.NewGaugeFunc(prometheus.GaugeOpts{Name: prefix + name, Help: help}, s.ofState(value))
	}
	gauge("active", "1 while this server sends the events, and 0 while it stands by.", func(State) float64 { return 1 })
	gauge("failing", "1 while the last attempt of a stream has failed.", func(state State) float64 {
		if state.Failing {
			return 1
		}
		return 0
	})
	gauge("refused_events", "Events that the endpoint has refused, and that are kept now.",
		func(state State) float64 { return float64(state.Refused) })
	gauge("blocked_events", "Events on which the endpoint keeps failing.",
		func(state State) float64 { return float64(len(state.Blocked)) })
	gauge("held_timelines", "Timelines whose events wait behind a bad one, while the others go on.",
		func(state State) float64 { return float64(state.Held) })
	for _, stream := range []string{StreamChanges, StreamUndelivered} {
		with.NewGaugeFunc(prometheus.GaugeOpts{
			Name: prefix + "lag_seconds", Help: "How long the oldest event that is not sent yet may have been due.",
			ConstLabels: prometheus.Labels{"stream": stream},
		}, s.ofState(func(state State) float64 { return state.Streams[stream].LagSeconds }))
	}
	m := &metrics{
		events: with.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "events_total", Help: "Events that the endpoint has taken, with repeats.",
		}, []string{"type"}),
		requests: with.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "requests_total", Help: "Requests to the endpoint: taken, refused or failed.",
		}, []string{"outcome"}),
		archiveErrors: with.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "archive_errors_total", Help: "Attempts to read that have failed because of the archive.",
		}, []string{"reason"}),
		requestSeconds: with.NewHistogram(prometheus.HistogramOpts{
			Name: prefix + "request_seconds", Help: "Duration of requests to the endpoint.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 15),
		}),
		notices: with.NewGauge(prometheus.GaugeOpts{
			Name: prefix + "notices", Help: "Conversations of users with an undelivered event that can be withdrawn.",
		}),
		refused: counter("refused_total", "Events that the endpoint has refused for good."),
		gaps:    counter("gaps_total", "Times that the change feed could not continue from the position."),
		due:     counter("inbox_due_total", "Inbox entries that a device should have stored by --undelivered-after."),
		stored:  counter("inbox_stored_total", "Those of the due inbox entries that a device had stored."),
		unknown: counter("inbox_unknown_total", "Inbox entries that were not judged, because their inbox is denied."),
		forgotten: counter("notices_forgotten_total",
			"Notices that newer ones have displaced; see --max-notices."),
	}
	for _, kind := range append(Selectable(), TypeWithdrawn, TypeBadge, TypeGap) {
		m.events.WithLabelValues(kind)
	}
	for _, outcome := range []string{outcomeTaken, outcomeRefused, outcomeFailed} {
		m.requests.WithLabelValues(outcome)
	}
	for _, reason := range []string{archiveUnavailable, archiveDamaged} {
		m.archiveErrors.WithLabelValues(reason)
	}
	return m
}

// ofState returns a gauge of the active server's state. It is 0 while the server stands by.
func (s *Server) ofState(value func(State) float64) func() float64 {
	return func() float64 {
		if t := s.active.Load(); t != nil {
			return value(t.currentState())
		}
		return 0
	}
}

func (m *metrics) countTaken(events []Event) {
	counts := map[string]float64{}
	for i := range events {
		counts[events[i].Type]++
	}
	for kind, n := range counts {
		m.events.WithLabelValues(kind).Add(n)
	}
}
