package gateway

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
)

// The values of the label "limit".
const (
	refusedConnections = "connections"
	refusedAddress     = "address"
	refusedBacklog     = "backlog"
	refusedRate        = "rate"
	refusedDraining    = "draining"
)

// closedByDevice is the usual value of the label "reason". The others are the titles of problems.
const closedByDevice = "BY_DEVICE"

// The values of the label "outcome".
const (
	checkAllowed = "allowed"
	checkRefused = "refused"
	checkFailed  = "failed"
	checkSkipped = "unchecked"
)

// metrics are what a gateway counts. docs/reference/metrics.md lists them.
type metrics struct {
	attached                               prometheus.Gauge
	sessions                               *prometheus.GaugeVec
	refused, goodbyes                      *prometheus.CounterVec
	received, sent, frames, resumes, heads prometheus.Counter
	delivery                               *delivery
	checks                                 *prometheus.CounterVec
	checkSeconds                           prometheus.Histogram
	rateLimited, signalsLimited            prometheus.Counter
}

func metricOpts(name, help string) prometheus.Opts {
	return prometheus.Opts{Name: "tidemark_gateway_" + name, Help: help}
}

func newMetrics(g *Gateway) (*metrics, error) {
	var all []prometheus.Collector
	labelled := func(name, help string, labels ...string) *prometheus.CounterVec {
		c := prometheus.NewCounterVec(prometheus.CounterOpts(metricOpts(name+"_total", help)), labels)
		all = append(all, c)
		return c
	}
	counter := func(name, help string) prometheus.Counter { return labelled(name, help).WithLabelValues() }
	m := &metrics{
		attached: prometheus.NewGauge(prometheus.GaugeOpts(metricOpts("attached", "1 while attached to the leader."))),
		sessions: prometheus.NewGaugeVec(prometheus.GaugeOpts(metricOpts("sessions", "Open sessions, by transport.")),
			[]string{"transport"}),
		refused:  labelled("refused", "Connections and sessions that were refused, by limit.", "limit"),
		goodbyes: labelled("closed", "Sessions that were closed, by reason.", "reason"),
		received: counter("received_bytes", "Bytes of the requests on WebSockets."),
		sent:     counter("sent_bytes", "Bytes that were written to sessions."),
		frames:   counter("sent_frames", "Frames that were written to sessions."),
		resumes:  counter("resumes", "Subscriptions that began after a SeqId."),
		heads:    counter("heads", "Times that a slow device was told the head of a timeline in place of messages."),
		delivery: newDelivery(),

		rateLimited:    counter("rate_limited", "Writes that were beyond the rate of their user."),
		signalsLimited: counter("signals_limited", "Signals that were beyond the rate of their user."),
		checks:         labelled("before_append", "Questions to the backend about appends and edits.", "outcome"),
		checkSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "tidemark_gateway_before_append_seconds", Help: "Time until the backend has answered or failed.",
		}),
	}
	for _, outcome := range []string{checkAllowed, checkRefused, checkFailed, checkSkipped} {
		m.checks.WithLabelValues(outcome)
	}
	m.goodbyes.WithLabelValues(closedByDevice)
	g.cluster.count = g.forwarded
	for _, limit := range []string{refusedConnections, refusedAddress, refusedBacklog, refusedRate, refusedDraining} {
		m.refused.WithLabelValues(limit) // Prometheus sees no increase in the first sample of a series
	}
	all = append(all, g.gauges()...)
	if g.options.Registerer == nil {
		return m, nil
	}
	var errs []error
	for _, c := range append(all, m.attached, m.sessions, m.delivery.messages, m.delivery.seconds, m.checkSeconds) {
		errs = append(errs, g.options.Registerer.Register(c))
	}
	return m, errors.Join(errs...)
}

// gauges read the state of the gateway at each scrape.
func (g *Gateway) gauges() (all []prometheus.Collector) {
	gauge := func(name, help string, value func() int) {
		opts := prometheus.GaugeOpts(metricOpts(name, help))
		all = append(all, prometheus.NewGaugeFunc(opts, func() float64 { return float64(value()) }))
	}
	gauge("connections", "Open connections of devices.", func() int { return int(g.connections.Used()) })
	gauge("call_limit", "Calls that may be in flight to the nodes. It falls when they cannot keep up.", func() int {
		return int(g.cluster.calls.underWay.Size())
	})
	gauge("waiting_marks", "Acknowledgements of devices that wait for their turn.", g.cluster.crowd.marks.Waiting)
	gauge("waiting_syncs", "Syncs of devices that wait for their turn.", g.cluster.crowd.syncs.Waiting)
	gauge("waiting_connections", "Connections that wait for their handshake.", func() int {
		connections, _ := g.waiting()
		return connections
	})
	gauge("memory_limit_bytes", "The budget of memory for calls.", func() int { return int(g.memory.Size()) })
	gauge("memory_bytes", "Memory of requests and of waiting frames.", func() int { return int(g.memory.Charged()) })
	gauge("users", "Users with a session.", func() int {
		g.mu.Lock()
		defer g.mu.Unlock()
		return len(g.users)
	})
	gauge("slow_sessions", "Sessions that get heads in place of messages now.", func() int {
		_, slow := g.countSessions()
		return slow
	})
	return all
}

// written counts frames. The version may be nil if they have no messages.
func (m *metrics) written(v *version, frames []*frame, bytes int) {
	if bytes == 0 {
		return
	}
	m.sent.Add(float64(bytes))
	m.frames.Add(float64(len(frames)))
	for _, f := range frames {
		v.written(f)
	}
}

func (m *metrics) closed(bye *goodbye) {
	reason := closedByDevice
	if bye != nil && bye.problem != nil {
		reason = bye.problem.GetTitle()
	}
	m.goodbyes.WithLabelValues(reason).Inc()
}
