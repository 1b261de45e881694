package gateway

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
)

// stage is how far a message has come. docs/reference/gateway.md says which ratios of them to watch.
type stage uint8

const (
	stageSent stage = iota
	stageAcknowledged
	stagePushed
	// stageBroadcast is stagePushed for broadcasts, which few devices acknowledge.
	stageBroadcast
	stageDelivered
	stageRead
	stages
)

var stageNames = [stages]string{"sent", "acknowledged", "pushed", "broadcast", "delivered", "read"}

const (
	// maxVersions bounds the values of the label app_version. Devices choose them.
	maxVersions = 32
	// unknownVersion is that of devices that name none, and otherVersion that of those beyond maxVersions.
	unknownVersion, otherVersion = "unknown", "other"
)

// maxVersionBytes bounds one value of the label app_version.
const maxVersionBytes = 32

// versionLabel returns the label for the version that a device names. No version is a reason to refuse a session.
func versionLabel(version string) string {
	version = strings.ToValidUTF8(version[:min(len(version), maxVersionBytes)], "")
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return '_'
	}, strings.Clone(version)) // the label outlives the request
}

// deliveryBuckets are in seconds.
var deliveryBuckets = []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 10, 60, 600, 3600}

// delivery counts the stages of messages by the version of the app.
type delivery struct {
	messages *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	unknown  *version

	mu       sync.Mutex
	versions map[string]*version
}

type version struct {
	name     string
	messages [stages]prometheus.Counter
	// seconds has none for stageSent.
	seconds [stages]prometheus.Observer
	// sessions is guarded by delivery.mu.
	sessions int
}

func newDelivery() *delivery {
	labels := []string{"stage", "app_version"}
	d := &delivery{
		messages: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "tidemark_gateway_delivery_total",
			Help: "Messages that have reached a stage, counted for each session.",
		}, labels),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "tidemark_gateway_delivery_seconds",
			Help:    "Time from the append of a message until it has reached a stage.",
			Buckets: deliveryBuckets,
		}, labels),
		versions: map[string]*version{},
	}
	d.unknown = d.enter(unknownVersion)
	return d
}

// enter returns the counters for a session. leave must follow. A version without sessions makes room for a new one.
func (d *delivery) enter(name string) *version {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.versions[name] == nil && len(d.versions) >= maxVersions && !d.forgetOne() {
		name = otherVersion
	}
	v := d.versions[name]
	if v == nil {
		v = &version{name: name}
		for at, stageName := range stageNames {
			if v.messages[at] = d.messages.WithLabelValues(stageName, name); stage(at) != stageSent {
				v.seconds[at] = d.seconds.WithLabelValues(stageName, name)
			}
		}
		d.versions[name] = v
	}
	v.sessions++
	return v
}

func (d *delivery) forgetOne() bool {
	for name, v := range d.versions {
		if v.sessions == 0 && name != otherVersion {
			delete(d.versions, name)
			d.messages.DeletePartialMatch(prometheus.Labels{"app_version": name})
			d.seconds.DeletePartialMatch(prometheus.Labels{"app_version": name})
			return true
		}
	}
	return false
}

func (d *delivery) leave(v *version) {
	d.mu.Lock()
	defer d.mu.Unlock()
	v.sessions--
}

// written counts the messages of a frame that was written. Only a live one has a latency.
func (v *version) written(f *frame) {
	for _, part := range f.parts {
		v.written(part)
	}
	p := cmp.Or(f.page, f.echoed)
	if p == nil {
		return
	}
	at := stagePushed
	if p.timeline == broadcastTimeline {
		at = stageBroadcast
	}
	if v.messages[at].Add(float64(p.last - p.first + 1)); p.live {
		v.seconds[at].Observe(secondsSince(p.appended))
	}
}

func secondsSince(t tidemark.Time) float64 { return time.Since(time.Unix(0, int64(t))).Seconds() }

// progress is what a subscription has been pushed, and what its device has confirmed of that. session.mu guards it.
type progress struct {
	// The messages after after and up to last were queued, without a gap.
	after, last     tidemark.SeqID
	delivered, read confirmation
}

type confirmation struct {
	counted tidemark.SeqID
	// sample is the oldest message that is not confirmed and whose server time is known, or 0.
	sample   tidemark.SeqID
	appended tidemark.Time
}

func (p *progress) queued(f *frame) {
	if f.page == nil {
		return
	}
	first := f.page.first
	if first != p.last+1 {
		p.after = first - 1
	}
	p.last = f.page.last
	for _, c := range [...]*confirmation{&p.delivered, &p.read} {
		if c.sample == 0 {
			c.sample, c.appended = first, f.page.appended
		}
	}
}

// passed is queued for a message that came by the inbox. It counts as delivered there, and as read here.
func (p *progress) passed(m *client.Message) {
	if m.SeqID != p.last+1 {
		p.after = m.SeqID - 1
	}
	p.last = m.SeqID
	p.delivered.counted = min(max(p.delivered.counted, p.after)+1, p.last)
	if p.read.sample == 0 {
		p.read.sample = m.SeqID
		p.read.appended = tidemark.Time(m.ServerTime.UnixNano())
	}
}

func (p *progress) confirm(c *confirmation, upTo tidemark.SeqID, v *version, at stage) {
	if from, to := max(c.counted, p.after), min(upTo, p.last); to > from {
		v.messages[at].Add(float64(to - from))
		c.counted = to
	}
	if c.sample != 0 && upTo >= c.sample {
		v.seconds[at].Observe(secondsSince(c.appended))
		c.sample = 0
	}
}

func (s *session) confirm(acks []*pb.AckItem) {
	for _, ack := range acks {
		if sub := s.subscriptionTo(tidemark.TimelineID(ack.GetTimeline())); sub != nil {
			read := tidemark.SeqID(readMarkOf(ack))
			s.mu.Lock()
			p, v := &sub.progress, s.version.Load()
			p.confirm(&p.delivered, max(read, tidemark.SeqID(ack.GetDeliveredSeqId())), v, stageDelivered)
			p.confirm(&p.read, read, v, stageRead)
			s.mu.Unlock()
		}
	}
}

type sessionKey struct{}

// forwarded counts a call that was passed on to the cluster. One that came by POST belongs to no session, but its
// acknowledgements count for that of their reader.
func (g *Gateway) forwarded(ctx context.Context, request proto.Message, err error, took time.Duration) {
	s, _ := ctx.Value(sessionKey{}).(*session)
	var reader string
	var acks []*pb.AckItem
	switch request := request.(type) {
	case *pb.AppendRequest:
		v := g.metrics.delivery.unknown
		if s != nil {
			v = s.version.Load()
		}
		if v.messages[stageSent].Inc(); err == nil {
			v.messages[stageAcknowledged].Inc()
			v.seconds[stageAcknowledged].Observe(took.Seconds())
		}
	case *pb.AckRequest:
		reader, acks = request.GetReader(), request.GetItems()
	case *pb.SyncRequest:
		reader, acks = request.GetReader(), request.GetAcks()
	}
	switch {
	case err != nil || len(acks) == 0:
	case s != nil:
		s.confirm(acks)
	default:
		for _, s := range g.sessionsOf(tidemark.UserOf(reader)) {
			if s.isReader(reader) {
				s.confirm(acks)
			}
		}
	}
}
