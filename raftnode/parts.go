package raftnode

import (
	"time"

	"tidemark/raftnode/internal/clock"
	"tidemark/raftnode/internal/commits"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/election"
	"tidemark/raftnode/internal/question"
	"tidemark/raftnode/internal/reads"
	"tidemark/raftnode/internal/slowness"
)

// buildParts builds the parts that need Raft, each after those that it uses. It starts nothing.
func (n *Node) buildParts(notify <-chan bool) {
	n.leader = &leaderWatch{
		environment: n.environment,
		leaderView:  n.leaderView,
		raft:        n.raft,
		proposer:    n.proposer,
		peers:       n.peers,
	}
	n.clockSync = &clock.Sync{
		Context:     n.ctx,
		Clock:       n.clock,
		Clients:     n.clients,
		PeerTimeout: n.cfg.PeerTimeout,
		Logger:      n.logger,
		Members:     n.members.configuration,
		LeaderID: func() string {
			leader, _ := n.leader.known()
			return leader.ID
		},
		IsLeader: n.proposer.Accepts,
		Answered: n.reachability.heard,
	}
	n.watchdog.raft, n.watchdog.fsm = n.raft, n.fsm
	n.leadership = &leadership{
		environment: n.environment,
		raft:        n.raft,
		proposer:    n.proposer,
		clock:       n.clockSync,
		cluster:     n.cluster,
		leader:      n.leader,
		members:     n.members,
		peers:       n.peers,
		replication: &n.replication,
		fsm:         n.fsm,
		hasResigned: n.elections.HasResigned,
		notify:      notify,
	}
	n.leadership.slow = &slowLeader{environment: n.environment, leadership: n.leadership, resign: n.elections.Resign}
	n.attachElections()
	n.reads = n.newReads()
	n.buildAnnouncements()
	n.buildWatches()
	n.changes = n.newMemberChanges()
	n.addressWatch = n.newAddressWatch()
	n.upgrader = n.newUpgrader()
	n.compactor = &compactor{environment: n.environment, proposer: n.proposer, logs: n.logs, retention: n.retention}
}

// buildStateParts builds the parts by which Raft sees the state machine. The replay of the start is their backlog.
func (n *Node) buildStateParts() {
	n.snapshots = newSnapshotStore(&n.cfg, n.retention)
	n.snapshots.installed = func(index, term uint64) error { return fitLog(n.logs, index, term) }
	n.snapshots.missed = n.tracker.membershipMissed
	n.snapshots.receive = &n.watchdog.receive
	n.snapshots.kept = &n.kept
	n.snapshots.arrival = &n.arrival
	n.snapshots.replayed = n.replay.replayed
	n.fsm = newFSMAdapter(n.ctx, &n.cfg, n.snapshots, n.logs)
	n.fsm.onMembership = n.tracker.membershipCommitted
	n.fsm.onApplied = func(took time.Duration) { n.delays.Add(slowness.Apply, took) }
	n.fsm.removals = removals{n.logs.Stable(), n.cfg.Removes, n.replay.replayed.Index}
	n.fsm.due.Store(n.replay.replayed.Index)
	n.fsm.backlogBytes.Store(n.replay.bytes)
}

func newElections(env *environment) *election.Elections {
	return election.New(election.Config{
		NodeID:           env.cfg.NodeID,
		HeartbeatTimeout: env.cfg.HeartbeatTimeout,
		ElectionTimeout:  env.cfg.ElectionTimeout,
		PeerTimeout:      env.cfg.PeerTimeout,
		OnCampaign:       env.cfg.OnCampaign,
		Logger:           env.logger,
		Metrics:          env.metrics.election,
	})
}

func (n *Node) attachElections() {
	n.elections.Attach(election.Node{
		Context:    n.ctx,
		Go:         n.tasks.Go,
		Raft:       n.raft,
		Transport:  n.transport,
		Log:        n.logs,
		Leadership: n.leadership,
		Clients:    n.clients,
		Refused:    n.mux.Refused,
		Members:    n.members.configuration,
		Applied:    n.machine.Applied,
		TakesPart:  func() bool { return !n.stopping.Load() && n.cluster.Belongs() },
		Standstill: n.watchdog.standstill,
		Applying:   n.fsm.running,
	})
}

// newQuestions returns connections for questions whose answers the other node may hold back for a time.
func (n *Node) newQuestions(hold time.Duration) *question.Pool {
	patience := func() time.Duration { return n.clients.Patience(hold+n.cfg.PeerTimeout, reads.RoundTrips) }
	return question.NewPool(n.ctx, n.mux, patience)
}

func (n *Node) newReads() *reads.Reads {
	learn := func(index, term uint64) {
		n.learner.Learn(commits.Entry{Index: index, Term: term}, n.metrics.learnedFromReads)
	}
	return reads.New(reads.Config{
		NodeID:        n.cfg.NodeID,
		PeerTimeout:   n.cfg.PeerTimeout,
		ProbeInterval: n.cfg.ProbeInterval,
		Metrics:       n.metrics.reads,
		Context:       n.ctx,
		Stopping:      n.stopping.Load,
		Raft:          n.raft,
		Leadership:    n.leadership,
		Clients:       n.clients,
		Questions:     n.questions,
		Synced:        n.logs.Synced,
		Learn:         learn,
		Members:       n.members.configuration,
		LeaderChanged: n.leader.changes,
		History:       n.cluster.History,
		Incarnation:   datadir.IdentityOf(n.dir).Incarnation,
		Known:         n.registry.Known,
		Applied:       n.machine.Applied,
		WaitApplied:   n.environment.waitApplied,
		Progress:      n.fsm.progress,
	})
}

// buildAnnouncements builds both sides of the announcements of commits.
func (n *Node) buildAnnouncements() {
	n.announcer = &commits.Announcer{
		Leads:         n.leadership.Leads,
		LeaderChanged: n.leader.changes,
		LastIndex:     n.raft.LastIndex,
		Applied:       n.machine.Applied,
		Progress:      n.fsm.progress,
	}
	n.watcher = commits.NewWatcher(commits.WatcherConfig{
		NodeID:        n.cfg.NodeID,
		Raft:          n.raft,
		LeaderChanged: n.leader.changes,
		Questions:     n.newQuestions(commits.Hold),
		Learn:         func(committed commits.Entry) { n.learner.Learn(committed, n.metrics.learnedFromLeader) },
	})
}

func (n *Node) newFormation() *formation {
	return &formation{
		environment: n.environment,
		incarnation: datadir.IdentityOf(n.dir).Incarnation,
		cluster:     n.cluster,
		logs:        n.logs,
		registry:    n.registry,
		members:     n.members,
		clients:     n.clients,
		onFormed:    n.elections.Kick,
	}
}

func (n *Node) newMemberTracker() *memberTracker {
	return &memberTracker{
		environment:  n.environment,
		members:      n.members,
		registry:     n.registry,
		stable:       n.logs.Stable(),
		mux:          n.mux,
		clients:      n.clients,
		peers:        n.peers,
		reachability: &n.reachability,
		leader:       n.leaderView,
		notMember:    n.formation.notMember,
	}
}

// buildDiskParts builds the parts that decide what is kept on the disk. They exist before Raft.
func (n *Node) buildDiskParts() {
	n.needs = &memberNeeds{environment: n.environment, members: n.members, peers: n.peers, logs: n.logs}
	n.retention.needed = n.needs.needed
	n.logBudget = &logBudget{environment: n.environment, logs: n.logs, retention: n.retention, needs: n.needs}
	n.admission = &admission{environment: n.environment, kept: &n.kept, arrival: &n.arrival, needs: n.needs}
}

func (n *Node) newDeliveries() *deliveries {
	return &deliveries{
		environment: n.environment,
		transport:   n.transport,
		members:     n.members,
		peers:       n.peers,
		needs:       n.needs,
		log:         n.logBudget,
		replication: &n.replication,
	}
}

func (n *Node) newSender() *sender {
	return &sender{
		Transport:   n.transport,
		ctx:         n.ctx,
		members:     n.members,
		peers:       n.peers,
		logs:        n.logs,
		logger:      n.logger,
		replication: &n.replication,
		deliveries:  n.deliveries,
	}
}

func (n *Node) newCommitWatch() *commitWatch {
	return &commitWatch{
		environment: n.environment,
		raft:        n.raft,
		members:     n.members,
		peers:       n.peers,
		replication: &n.replication,
	}
}

// buildWatches builds the parts that observe replication.
func (n *Node) buildWatches() {
	n.pace = &pace{
		environment: n.environment,
		raft:        n.raft,
		reads:       n.reads,
		commits:     n.commits,
		arrival:     &n.arrival,
		admission:   n.admission,
		fsm:         n.fsm,
	}
	n.standbyWatch = &standbyWatch{
		environment: n.environment,
		roster:      n.standbys,
		members:     n.members,
		peers:       n.peers,
		leads:       n.proposer.Accepts,
	}
	n.followers = &followerMonitor{
		environment:   n.environment,
		raft:          n.raft,
		members:       n.members,
		peers:         n.peers,
		sendsSnapshot: n.snapshots.sending,
		waitsFor: func(id string) bool {
			member := n.replication.of(id, n.raft.CurrentTerm())
			return member.isFull() || n.deliveries.waitsFor(id)
		},
	}
}

func (n *Node) newMemberChanges() *memberChanges {
	return &memberChanges{
		environment:  n.environment,
		raft:         n.raft,
		proposer:     n.proposer,
		leadership:   n.leadership,
		members:      n.members,
		registry:     n.registry,
		mux:          n.mux,
		peers:        n.peers,
		reachability: &n.reachability,
		replication:  &n.replication,
		changing:     make(chan struct{}, 1),
	}
}

func (n *Node) newAddressWatch() *addressWatch {
	return &addressWatch{
		environment:  n.environment,
		addresses:    n.addresses,
		reachability: &n.reachability,
		raft:         n.raft,
		proposer:     n.proposer,
		leader:       n.leader,
		members:      n.members,
		changes:      n.changes,
		mux:          n.mux,
		peers:        n.peers,
		onMoved:      n.elections.Kick,
	}
}

func (n *Node) newUpgrader() *upgrader {
	return &upgrader{
		environment: n.environment,
		proposer:    n.proposer,
		cluster:     n.cluster,
		leader:      n.leaderView,
		members:     n.members,
		changes:     n.changes,
		peers:       n.peers,
	}
}
