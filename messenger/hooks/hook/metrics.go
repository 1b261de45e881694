package hook

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const prefix = "tidemark_hooks_"

// The outcomes of a request.
const (
	OutcomeTaken   = "taken"
	OutcomeRefused = "refused"
	OutcomeFailed  = "failed"
)

// The reasons of the metric archive_errors_total.
const (
	ArchiveUnavailable = "ARCHIVE_UNAVAILABLE"
	ArchiveDamaged     = "ARCHIVE_DAMAGED"
)

// Metrics are those of one server.
type Metrics struct {
	Events, Requests, ArchiveErrors                *prometheus.CounterVec
	RequestSeconds                                 prometheus.Histogram
	Refused, Gaps, Due, Stored, Unknown, Forgotten prometheus.Counter
	Notices, Workers, Posts                        prometheus.Gauge
}

// NewMetrics registers the metrics.
func NewMetrics(o *Options, active StateSource) *Metrics {
	ofHook := prometheus.Labels{"hook": o.Name}
	with := promauto.With(prometheus.WrapRegistererWith(ofHook, o.Registerer))
	counter := func(name, help string) prometheus.Counter {
		return with.NewCounter(prometheus.CounterOpts{Name: prefix + name, Help: help})
	}
	gauge := func(name, help string) prometheus.Gauge {
		return with.NewGauge(prometheus.GaugeOpts{Name: prefix + name, Help: help})
	}
	active.register(with)
	m := &Metrics{
		Events: with.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "events_total", Help: "Events that the endpoint has taken, with repeats.",
		}, []string{"type"}),
		Requests: with.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "requests_total", Help: "Requests to the endpoint: taken, refused or failed.",
		}, []string{"outcome"}),
		ArchiveErrors: with.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "archive_errors_total", Help: "Attempts to read that have failed because of the archive.",
		}, []string{"reason"}),
		RequestSeconds: with.NewHistogram(prometheus.HistogramOpts{
			Name: prefix + "request_seconds", Help: "Duration of requests to the endpoint.",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 15),
		}),
		Notices: gauge("notices", "Conversations of users with an undelivered event that can be withdrawn."),
		Workers: gauge("workers", "Workers of this server that have a share of the users to notify."),
		Posts:   gauge("channel_posts", "Posts that have not reached all members, summed over the workers."),
		Refused: counter("refused_total", "Events that the endpoint has refused for good."),
		Gaps:    counter("gaps_total", "Times that the change feed could not continue from the position."),
		Due:     counter("inbox_due_total", "Inbox entries that a device should have stored by --undelivered-after."),
		Stored:  counter("inbox_stored_total", "Those of the due inbox entries that a device had stored."),
		Unknown: counter("inbox_unknown_total", "Inbox entries that were not judged, because their inbox is denied."),
		Forgotten: counter("notices_forgotten_total",
			"Notices that newer ones have displaced; see --max-notices."),
	}
	for _, kind := range append(Selectable(), TypeWithdrawn, TypeBadge, TypePosted, TypeRetracted, TypeGap) {
		m.Events.WithLabelValues(kind)
	}
	for _, outcome := range []string{OutcomeTaken, OutcomeRefused, OutcomeFailed} {
		m.Requests.WithLabelValues(outcome)
	}
	for _, reason := range []string{ArchiveUnavailable, ArchiveDamaged} {
		m.ArchiveErrors.WithLabelValues(reason)
	}
	return m
}

func (m *Metrics) CountTaken(events []Event) {
	counts := map[string]float64{}
	for i := range events {
		counts[events[i].Type]++
	}
	for kind, n := range counts {
		m.Events.WithLabelValues(kind).Add(n)
	}
}

// StateSource returns the state of a server, or nil while it stands by.
type StateSource func() *State

func (source StateSource) register(with promauto.Factory) {
	gauge := func(name, help string, value func(State) float64) {
		with.NewGaugeFunc(prometheus.GaugeOpts{Name: prefix + name, Help: help}, source.gauge(value))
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
		}, source.gauge(func(state State) float64 { return state.Streams[stream].LagSeconds }))
	}
}

// gauge is 0 while the server stands by.
func (source StateSource) gauge(value func(State) float64) func() float64 {
	return func() float64 {
		if state := source(); state != nil {
			return value(*state)
		}
		return 0
	}
}
