package gateway

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// The values of the label "limit".
const (
	refusedConnections = "connections"
	refusedAddress     = "address"
	refusedRate        = "rate"
	refusedDraining    = "draining"
)

// metrics are what a gateway counts. docs/gateway.md lists them.
type metrics struct {
	connections                     prometheus.Gauge
	sessions                        *prometheus.GaugeVec
	refused, goodbyes, sends, acks  *prometheus.CounterVec
	received, sent, frames, resumes prometheus.Counter
	pushed, heads                   prometheus.Counter
	pushSeconds                     prometheus.Histogram
}

func newMetrics(g *Gateway) (*metrics, error) {
	var all []prometheus.Collector
	opts := func(name, help string) prometheus.Opts {
		return prometheus.Opts{Name: "tidemark_gateway_" + name, Help: help}
	}
	labelled := func(name, help string, labels ...string) *prometheus.CounterVec {
		c := prometheus.NewCounterVec(prometheus.CounterOpts(opts(name+"_total", help)), labels)
		all = append(all, c)
		return c
	}
	counter := func(name, help string) prometheus.Counter { return labelled(name, help).WithLabelValues() }
	m := &metrics{
		connections: prometheus.NewGauge(prometheus.GaugeOpts(opts("connections", "Open connections of devices."))),
		sessions: prometheus.NewGaugeVec(prometheus.GaugeOpts(opts("sessions", "Open sessions, by transport.")),
			[]string{"transport"}),
		refused:  labelled("refused", "Connections and sessions that were refused, by limit.", "limit"),
		goodbyes: labelled("closed", "Sessions that were closed, by reason.", "reason"),
		sends:    labelled("sends", "Appends and pushes, by outcome: acknowledged, failed or unknown.", "outcome"),
		acks:     labelled("acks", "Marks that devices have set, by mark: delivered or read.", "mark"),
		received: counter("received_bytes", "Bytes of the requests on WebSockets."),
		sent:     counter("sent_bytes", "Bytes that were written to sessions."),
		frames:   counter("sent_frames", "Frames that were written to sessions."),
		resumes:  counter("resumes", "Subscriptions that began after a SeqId."),
		pushed:   counter("pushed_messages", "Messages that were written to sessions, counted for each."),
		heads:    counter("heads", "Times that a slow device was told the head of a timeline in place of messages."),
		pushSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "tidemark_gateway_push_seconds",
			Help:    "Time from the server time of a live message until it was written to a session.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 10},
		}),
	}
	g.cluster.count = m.forwarded
	for _, limit := range []string{refusedConnections, refusedAddress, refusedRate, refusedDraining} {
		m.refused.WithLabelValues(limit) // Prometheus sees no increase in the first sample of a series
	}
	users := prometheus.NewGaugeFunc(prometheus.GaugeOpts(opts("users", "Users with a session.")), func() float64 {
		g.mu.Lock()
		defer g.mu.Unlock()
		return float64(len(g.users))
	})
	if g.options.Registerer == nil {
		return m, nil
	}
	var errs []error
	for _, c := range append(all, m.connections, m.sessions, m.pushSeconds, users) {
		errs = append(errs, g.options.Registerer.Register(c))
	}
	return m, errors.Join(errs...)
}

func (m *metrics) written(frames []*frame, bytes int) {
	if bytes == 0 {
		return
	}
	m.sent.Add(float64(bytes))
	m.frames.Add(float64(len(frames)))
	for _, f := range frames {
		m.pushed.Add(float64(len(f.content.GetMessages().GetMessages())))
		if !f.appended.IsZero() {
			m.pushSeconds.Observe(time.Since(f.appended).Seconds())
		}
	}
}

func (m *metrics) closed(bye *goodbye) {
	reason := "BY_DEVICE"
	if bye != nil && bye.problem != nil {
		reason = bye.problem.GetTitle()
	}
	m.goodbyes.WithLabelValues(reason).Inc()
}

// forwarded counts a call that was passed on to the cluster.
func (m *metrics) forwarded(request proto.Message, err error) {
	var acks []*pb.AckItem
	switch request := request.(type) {
	case *pb.AppendRequest:
		outcome := "acknowledged"
		if errors.Is(err, tidemark.ErrOutcomeUnknown) {
			outcome = "unknown"
		} else if err != nil {
			outcome = "failed"
		}
		m.sends.WithLabelValues(outcome).Inc()
	case *pb.AckRequest:
		acks = request.GetItems()
	case *pb.SyncRequest:
		acks = request.GetAcks()
	}
	for _, ack := range acks {
		if err == nil && ack.ReadSeqId != nil {
			m.acks.WithLabelValues("read").Inc()
		} else if err == nil && ack.DeliveredSeqId != nil {
			m.acks.WithLabelValues("delivered").Inc()
		}
	}
}
