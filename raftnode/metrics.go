package raftnode

import (
	"github.com/prometheus/client_golang/prometheus"

	"tidemark/raftnode/internal/election"
	"tidemark/raftnode/internal/proposer"
	"tidemark/raftnode/internal/reads"
	"tidemark/raftnode/peer"
)

// Metrics holds the Prometheus metrics of one node.
type Metrics struct {
	proposer proposer.Metrics
	election election.Metrics
	reads    reads.Metrics

	learnedFromReads, learnedFromLeader prometheus.Counter

	voidEntries  prometheus.Counter
	applySeconds prometheus.Histogram

	snapshotsTaken, snapshotsSent, snapshotsInstalled prometheus.Counter
	snapshotBytesSent, snapshotBytesReceived          prometheus.Counter
	installAlarms                                     prometheus.Counter

	leadershipChanges prometheus.Counter
	slowTransfers     prometheus.Counter
	stalledFollowers  *prometheus.GaugeVec
	standstill        *prometheus.GaugeVec
	logAppendSeconds  prometheus.Histogram
	logAppendBytes    prometheus.Counter
	voteSeconds       prometheus.Histogram
	refusals          *prometheus.CounterVec
	connections       *prometheus.CounterVec

	register prometheus.Registerer
}

const metricsPrefix = "tidemark_raft_"

// latencyBuckets range from a tenth of a millisecond, which is less than an fsync, to thirteen
// seconds, which is longer than the node tolerates.
var latencyBuckets = prometheus.ExponentialBuckets(0.0001, 2, 18)

// NewMetrics registers the metrics of one node with r, or with nothing if r is nil. It panics if r
// already has them.
func NewMetrics(r prometheus.Registerer) *Metrics {
	m := &Metrics{register: r}
	counter := func(name, help string) prometheus.Counter {
		return registered(r, prometheus.NewCounter(prometheus.CounterOpts{Name: metricsPrefix + name, Help: help}))
	}
	gauges := func(name, help, label string) *prometheus.GaugeVec {
		opts := prometheus.GaugeOpts{Name: metricsPrefix + name, Help: help}
		return registered(r, prometheus.NewGaugeVec(opts, []string{label}))
	}
	counters := func(name, help, label string) *prometheus.CounterVec {
		opts := prometheus.CounterOpts{Name: metricsPrefix + name, Help: help}
		return registered(r, prometheus.NewCounterVec(opts, []string{label}))
	}
	histogram := func(name, help string, buckets []float64) prometheus.Histogram {
		opts := prometheus.HistogramOpts{Name: metricsPrefix + name, Help: help, Buckets: buckets}
		return registered(r, prometheus.NewHistogram(opts))
	}
	m.proposer.Proposals = counters("proposals_total",
		"Commands proposed by this node, by outcome: applied, not_applied or unknown.", "outcome")
	m.proposer.Seconds = histogram("commit_seconds",
		"Time from passing an entry to Raft until it is applied on this node.",
		latencyBuckets)
	m.proposer.EntryBytes = histogram("entry_bytes", "Size of the entries that this node proposed.",
		prometheus.ExponentialBuckets(64, 2, 14))
	m.proposer.EntryCommands = histogram("entry_commands", "Commands per entry that this node proposed.",
		prometheus.ExponentialBuckets(1, 2, 11))
	m.proposer.Overloads = counter("overloads_total", "Commands refused because the queue was full.")
	m.voidEntries = counter("void_entries_total",
		"Entries applied without effect because leadership changed while they were proposed.")
	m.applySeconds = histogram("apply_seconds", "Time to apply one batch of committed entries.", latencyBuckets)
	m.reads.Seconds = histogram("read_index_seconds", "Duration of a read index round.", latencyBuckets)
	m.countReads()
	m.snapshotsTaken = counter("snapshots_taken_total",
		"Local snapshots: the state was made durable to shorten the log.")
	m.snapshotsSent = counter("snapshots_sent_total", "Snapshots opened for a follower.")
	m.snapshotsInstalled = counter("snapshots_installed_total", "Snapshots received and installed.")
	m.snapshotBytesSent = counter("snapshot_sent_bytes_total", "Bytes of snapshots sent.")
	m.snapshotBytesReceived = counter("snapshot_received_bytes_total", "Bytes of snapshots received.")
	m.installAlarms = counter("install_alarms_total",
		"Snapshots installed in excess of three a minute, or without catching up since the last one.")
	m.leadershipChanges = counter("leader_changes_total",
		"Leader changes that this node saw, including the loss of a leader.")
	m.slowTransfers = counter("slow_disk_transfers_total",
		"Times that this node gave up leadership because its disk, CPU or network stayed far slower than a majority's.")
	m.election.Campaigns = counters("campaigns_total", "Elections that this node started early, "+
		"by why the leader was gone: dead, resigned, silent or leaderless.", "cause")
	m.election.Canvasses = counters("canvasses_total",
		"Times that this node asked the voters to support an election, "+
			"by whether a majority agreed: true or false.", "agreed")
	m.election.Resignations = counter("resignations_total",
		"Times that this node, as the leader, asked the voters to elect another one.")
	m.stalledFollowers = gauges("stalled_follower",
		"1 for a member that answers while its log does not grow.", "node_id")
	m.standstill = gauges("standstill_seconds",
		"How long work has been waiting without any progress; 0 while it makes progress.", "what")
	m.logAppendSeconds = histogram("log_append_seconds", "Time to append to the log, with its fsync.", latencyBuckets)
	m.logAppendBytes = counter("log_append_bytes_total", "Bytes of data appended to the log.")
	m.voteSeconds = histogram("stable_write_seconds", "Time to write the term or the vote, with its fsync.",
		latencyBuckets)
	m.refusals = counters("peer_refusals_total", "Connections refused between nodes, by reason.", "reason")
	m.connections = counters("peer_connections_total", "Connections established between nodes, by kind.", "kind")
	m.addSeries()
	return m
}

// addSeries exports rare events at 0 from the start. Prometheus sees no increase in the first sample of a series.
func (m *Metrics) addSeries() {
	for _, cause := range []string{
		election.CauseDead, election.CauseResigned, election.CauseSilent, election.CauseLeaderless,
	} {
		m.election.Campaigns.WithLabelValues(cause)
	}
	for _, agreed := range []string{"true", "false"} {
		m.election.Canvasses.WithLabelValues(agreed)
	}
	for _, reason := range peer.Reasons() {
		m.refusals.WithLabelValues(reason.String())
	}
}

// countReads creates the counters of read indexes and of the commits that followers learn.
func (m *Metrics) countReads() {
	counters := func(name, help, label string) *prometheus.CounterVec {
		opts := prometheus.CounterOpts{Name: metricsPrefix + name, Help: help}
		return registered(m.register, prometheus.NewCounterVec(opts, []string{label}))
	}
	m.reads.Rounds = counters("read_index_rounds_total",
		"Read index rounds, by who answered: leader or follower, and failed ones.", "role")
	questions := counters("read_index_questions_total", "Questions that read index rounds sent to other nodes, "+
		"by format: small, or grpc for a node that is older or not connected.", "format")
	m.reads.SmallQuestions = questions.WithLabelValues("small")
	m.reads.GRPCQuestions = questions.WithLabelValues("grpc")
	learned := counters("commits_learned_total", "Commits that this follower applied without waiting for the "+
		"leader's next request, by source: read_index, or announcement while it serves tails or the change feed.",
		"source")
	m.learnedFromLeader = learned.WithLabelValues("announcement")
	m.learnedFromReads = learned.WithLabelValues("read_index")
}

func registered[C prometheus.Collector](r prometheus.Registerer, c C) C {
	if r != nil {
		r.MustRegister(c)
	}
	return c
}

// watch registers gauges that read the node's own state. The returned function unregisters them.
func (m *Metrics) watch(n *Node) (stop func()) {
	if m.register == nil {
		return func() {}
	}
	var all []prometheus.Collector
	gauge := func(name, help string, value func() float64) {
		g := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: metricsPrefix + name, Help: help}, value)
		m.register.MustRegister(g)
		all = append(all, g)
	}
	gauge("term", "Current term.", func() float64 { return float64(n.raft.CurrentTerm()) })
	gauge("is_leader", "1 if this node takes proposals.", func() float64 {
		if n.IsLeader() {
			return 1
		}
		return 0
	})
	gauge("commit_index", "Last index known to be committed.", func() float64 { return float64(n.raft.CommitIndex()) })
	gauge("applied_index", "Last index that the state machine has applied.",
		func() float64 { return float64(n.machine.Applied().Index) })
	gauge("durable_index", "Last applied index that a crash cannot take back.",
		func() float64 { return float64(n.machine.DurableIndex()) })
	gauge("backlog_bytes", "Size of the committed entries that wait to be applied.",
		func() float64 { return float64(n.fsm.backlog()) })
	gauge("write_share", "The part of the time in which this node may write: below 1 while a member must catch up.",
		n.brake.share)
	gauge("last_log_index", "Last index of the log.", func() float64 { return float64(n.raft.LastIndex()) })
	gauge("first_log_index", "First index of the log.", func() float64 { return float64(n.logs.FirstIndex()) })
	gauge("log_disk_bytes", "Size of the log on the disk.", func() float64 {
		size, err := n.logs.DiskBytes()
		if err != nil {
			return -1
		}
		return float64(size)
	})
	gauge("staleness_seconds", "How old a local read may be. It is above 9e9 until the node has caught up once.",
		func() float64 { return n.Staleness().Seconds() })
	gauge("installs_since_caught_up", "Snapshots installed since this node last kept up.",
		func() float64 { return float64(n.arrival.installsSinceKeptUp()) })
	gauge("snapshot_blocked", "1 while this node needs a snapshot and cannot get one. Its status says why.",
		func() float64 {
			if n.admission.obstacle() != "" {
				return 1
			}
			return 0
		})
	collectors := []prometheus.Collector{
		clockCollector{n.clock, n.members},
		reachabilityCollector{&n.reachability, n.members},
		n.standbyWatch,
	}
	for _, c := range collectors {
		m.register.MustRegister(c)
		all = append(all, c)
	}
	return func() {
		for _, c := range all {
			m.register.Unregister(c)
		}
	}
}
