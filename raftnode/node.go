// Package raftnode runs one node of the cluster. It replicates the commands that callers propose in
// one log, keeps that log on the disks of a majority, and applies it to a state machine. It
// guarantees that
//
//   - a proposal that succeeded is committed and applied, in the order in which it was proposed,
//     and the error of a failed one says whether it can still be applied;
//   - a read index covers every write that was acknowledged before the request;
//   - the state machine always holds a prefix of the committed log, even after a crash in the
//     middle of any operation, and a node with inconsistent data refuses to start;
//   - every wait is bounded.
//
// The package does not know what a command means, and it must not import fsm, pebblestore or rpc.
// No package above it imports hashicorp/raft. DESIGN.md lists that library's traps and the defence
// against each.
package raftnode

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/grpc"

	"tidemark"
	"tidemark/raftnode/internal/clock"
	"tidemark/raftnode/internal/commits"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/election"
	"tidemark/raftnode/internal/proposer"
	"tidemark/raftnode/internal/question"
	"tidemark/raftnode/internal/raftlogger"
	"tidemark/raftnode/internal/reads"
	"tidemark/raftnode/internal/standby"
	"tidemark/raftnode/peer"
)

// Node is one running member of the cluster. All methods are safe for concurrent use.
type Node struct {
	// The fields are grouped by the step of Open that sets them.
	*environment
	started    time.Time
	leaderView *leaderView
	elections  *election.Elections
	watchdog   *watchdog
	// reachability has the members that this node cannot reach, and replication what the members did with its log
	// while it led.
	reachability reachability
	replication  replication
	// kept and arrival belong to snapshots. The transport, which exists first, uses them too.
	kept    keptSnapshot
	arrival arrival
	learner *commits.Learner

	// openStores
	dir       *Directory
	ownsDir   bool
	retention *retention
	cluster   *datadir.Cluster
	logs      Logs
	clock     *clock.Clock
	registry  *peer.FileRegistry
	members   *memberView
	addresses *peerAddresses
	standing  *standing
	age       *datadir.Age
	replay    replayPlan
	// standbys are the other members that are standbys. markedStandby says that this data directory is of one.
	standbys      *standby.Roster
	markedStandby bool

	// listen
	fence     *Fence
	mux       *peer.Mux
	clients   *peer.Clients
	questions *question.Pool
	peers     *surveyor
	needs     *memberNeeds
	logBudget *logBudget
	admission *admission
	transport *peer.Transport

	// startRaft
	deliveries *deliveries
	formation  *formation
	tracker    *memberTracker
	snapshots  *snapshotStore
	fsm        *fsmAdapter
	raft       *raft.Raft
	brake      *brake
	proposer   *proposer.Proposer

	// buildParts
	leader       *leaderWatch
	clockSync    *clock.Sync
	leadership   *leadership
	reads        *reads.Reads
	announcer    *commits.Announcer
	watcher      *commits.Watcher
	commits      *commitWatch
	pace         *pace
	followers    *followerMonitor
	changes      *memberChanges
	addressWatch *addressWatch
	upgrader     *upgrader
	compactor    *compactor
	standbyWatch *standbyWatch

	// start
	server      *grpc.Server
	stopMetrics func()

	// SetDrained and Shutdown set these.
	drained  atomic.Bool
	stopOnce sync.Once
	stopErr  error
}

// Open starts a node. Before the node listens or votes, Open checks that the log and the state
// machine are consistent. After a crash it returns when the state is fit for clients; see Config.Removes.
// The error may wrap tidemark.ErrForeignData, tidemark.ErrNewerFormat,
// tidemark.ErrCorrupt, tidemark.ErrInvalid, ErrRecovering, ErrSuperseded or logstore.ErrOtherKind.
func Open(cfg Config) (*Node, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	n := &Node{
		environment: newEnvironment(cfg),
		started:     time.Now(),
		dir:         cfg.Directory,
		leaderView:  newLeaderView(),
		replication: replication{self: cfg.NodeID},
		learner:     commits.NewLearner(),
		stopMetrics: func() {},
	}
	n.plantedTrustRaft()
	n.reachability.logger = n.logger
	n.elections = newElections(n.environment)
	n.watchdog = newWatchdog(n.environment)
	if err := n.open(); err != nil {
		return nil, err
	}
	if err := n.awaitReplay(); err != nil {
		return nil, errors.Join(err, n.Shutdown(context.Background()))
	}
	return n, nil
}

// open starts the parts, or releases them all. Its deferred call must not move into Open. While a goroutine ends, Go
// 1.26 scans the first argument of the deferring function again, and crashes on what it has freed of a Config.
func (n *Node) open() (err error) {
	defer func() {
		// Not by err: Config.Fatal may end this goroutine and leave the process alive.
		if n.raft != nil {
			return
		}
		if n.transport != nil {
			err = errors.Join(err, n.closePeers())
		}
		n.cancel(err)
		err = errors.Join(err, n.closeStores())
	}()
	if err := n.openStores(); err != nil {
		return err
	}
	if err := n.listen(); err != nil {
		return err
	}
	if err := n.startRaft(); err != nil {
		return err
	}
	n.start()
	return nil
}

// openStores claims the directory, opens the log and checks both.
func (n *Node) openStores() error {
	if n.dir == nil {
		dir, err := Claim(n.cfg.DataDir, n.cfg.NodeID, n.cfg.LogStore)
		if err != nil {
			return err
		}
		n.dir, n.ownsDir = dir, true
	} else if id := datadir.IdentityOf(n.dir); id.NodeID != n.cfg.NodeID || id.LogStore != n.cfg.LogStore {
		return fmt.Errorf("%w: the claimed directory belongs to node %s and has log store %s",
			tidemark.ErrForeignData, id.NodeID, id.LogStore)
	}
	if err := prepareFiles(&n.cfg, n.dir.Path()); err != nil {
		return err
	}
	n.retention = newRetention(n.cfg.TrailingTime, n.cfg.TrailingBytes)
	n.retention.trail.slack = n.cfg.Budget.Slack()
	cluster, err := datadir.OpenCluster(n.dir.Path(), n.machine.Applied().History.Cluster)
	if err != nil {
		return err
	}
	if err := cluster.Prepare(datadir.Start{
		InitialCluster: n.cfg.InitialCluster,
		AwaitJoinOnly:  n.cfg.AwaitJoinOnly,
		HasData:        func() bool { return hasData(n.logs, n.machine) },
		Epoch:          func() uint32 { return n.machine.Applied().History.Epoch },
		Members:        func() raft.Configuration { return n.members.configuration() },
	}); err != nil {
		return err
	}
	n.cluster = cluster
	if err := n.openCheckedLog(); err != nil {
		return err
	}
	if err := n.openStandby(); err != nil {
		return err
	}
	if n.clock, err = clock.Open(clock.Config{
		NodeID:    n.cfg.NodeID,
		Dir:       n.dir.Path(),
		Wall:      n.cfg.Clock,
		Elapsed:   n.cfg.Elapsed,
		LastStamp: func() (tidemark.Time, error) { return lastStamp(&n.cfg, n.logs) },
	}); err != nil {
		return err
	}
	if n.registry, err = datadir.OpenRegistry(n.dir.Path()); err != nil {
		return err
	}
	if n.replay, err = planReplay(n.logs, n.machine.Applied()); err != nil {
		return err
	}
	if n.members, err = newMemberView(n.replay.replayed, n.replay.membership); err != nil {
		return err
	}
	if n.cluster.ShouldForm() {
		if err := n.cfg.checkInitial(cluster.Initial()); err != nil {
			return err
		}
	}
	if n.addresses, err = openPeerAddresses(n.dir.Path()); err != nil {
		return err
	}
	// Last, once nothing else can keep the node from starting.
	if n.age, err = datadir.OpenAge(n.dir.Path()); err != nil {
		return err
	}
	return n.forgetNonMembers()
}

// openCheckedLog opens the log, compares it with the state machine, and tells the retention what it holds.
func (n *Node) openCheckedLog() error {
	logs, err := openLog(&n.cfg, n.dir)
	if err != nil {
		return err
	}
	n.logs = logs
	if err := checkStart(n.logs, n.machine); err != nil {
		return err
	}
	n.retention.restart(max(n.logs.FirstIndex(), 1) - 1)
	if size, err := n.logs.DiskBytes(); err == nil { // without it the log only grows further
		applied := min(n.logs.LastIndex(), n.machine.Applied().Index)
		n.retention.estimate(n.logs.Log(), n.logs.FirstIndex(), applied, uint64(size))
	}
	return nil
}

func (n *Node) listen() error {
	var secured peer.TLS
	if n.cfg.TLS != nil {
		secured = n.cfg.TLS(n.members.addresses)
	}
	n.standing = n.newStanding()
	if err := n.openFence(secured); err != nil {
		return err
	}
	refusals := &refusalHandler{
		environment: n.environment, logs: n.logs, members: n.members, age: n.age, standbys: n.standbys, fence: n.fence,
	}
	if n.cfg.BeforeListen != nil {
		n.cfg.BeforeListen()
	}
	mux, err := peer.Listen(peer.Config{
		NodeID:      n.cfg.NodeID,
		Incarnation: datadir.IdentityOf(n.dir).Incarnation,
		Listen:      n.cfg.RaftListen,
		Advertise:   n.cfg.RaftAdvertise,
		Age:         n.age.Get,
		Cluster:     n.cluster,
		Registry:    n.cluster.Gate(n.registry),
		IsMember:    n.members.contains,
		Standing:    n.standing,
		OnRefused:   refusals.refused,
		OnAccepted: func(_ string, kind peer.Kind, _ bool) {
			n.metrics.connections.WithLabelValues(kind.String()).Inc()
		},
		OnAddress:   n.addresses.claimed,
		OnDialed:    n.reachability.onDialed,
		OnNotice:    n.fence.onNotice,
		Locate:      n.addresses.locate,
		TLS:         secured,
		Listener:    n.cfg.Listener,
		DialContext: n.cfg.DialContext,
		Logger:      n.logger,
	})
	if err != nil {
		return fmt.Errorf("listen on the raft address %s: %w", n.cfg.RaftListen, err)
	}
	n.mux = mux
	n.buildTransport()
	return nil
}

// buildTransport builds the parts that use the Raft port.
func (n *Node) buildTransport() {
	n.clients = peer.NewClients(n.mux)
	n.fence.link = fenceLink{mux: n.mux, clients: n.clients, addresses: n.addresses, consult: n.Consult}
	n.questions = n.newQuestions(0)
	n.peers = &surveyor{self: n.cfg.NodeID, clients: n.clients, timeout: n.cfg.PeerTimeout}
	n.buildDiskParts()
	resuming := &resumer{ctx: n.ctx, members: n.members, peers: n.peers, retention: n.retention}
	n.transport = peer.NewTransport(n.mux, peer.TransportConfig{
		AdmitSnapshot: n.admission.admit,
		// Raft's main loop waits for a snapshot. A leader that stalls while it sends one must be
		// given up long before this node's watchdog takes the wait for a standstill.
		StallTimeout:     n.cfg.StandstillLimit / 2,
		ReceivedSnapshot: n.watchdog.receive.Step,
		ResumeSnapshot:   resuming.resume,
		Committed:        n.logs.Synced,
		Rest:             n.cfg.restTime(),
		Follows:          n.members.follows,
		Sends:            n.members.sends,
		OnReplicated:     n.replication.record,
		BeforeAppend:     n.beforeAppend,
		OnStreamEnded:    func(string) { n.elections.Kick() },
		CandidateID:      n.members.candidateID,
		OnVoted:          n.elections.Voted,
		OnVoteRefused:    n.elections.VoteRefused,
		OnInvalid: func(id string, err error) {
			n.failures.Warn(n.logger, "message of "+id, "refused a message from a peer", "peer", id, "error", err)
		},
		Logger:     n.logger,
		RaftLogger: raftlogger.New(n.logger),
	})
}

func (n *Node) startRaft() error {
	n.formation = n.newFormation()
	n.tracker = n.newMemberTracker()
	n.deliveries = n.newDeliveries()
	n.buildStateParts()
	if err := n.formation.bootstrap(); err != nil {
		return err
	}
	var leads atomic.Pointer[raft.Raft]
	var log raft.LogStore = leaderLog{n.logs.Log(), n.logs, func() bool {
		r := leads.Load()
		return r != nil && r.State() == raft.Leader
	}}
	log = gaplessLog{announcingLog{log, n.logGrew}, n.machine}
	log = namingLog{retainingLog{log, n.retention, n.machine.DurableIndex}, n.cluster.ID}
	if n.cfg.wrapLog != nil {
		log = n.cfg.wrapLog(log)
	}
	notify := make(chan bool) // unbuffered: see leadership.follow
	r, err := raft.NewRaft(n.cfg.raftConfig(notify), n.fsm, log, n.logs.Stable(), n.snapshots, n.newSender())
	if err != nil {
		close(n.raftDone)
		return fmt.Errorf("start raft: %w", err)
	}
	n.raft = r
	leads.Store(r)
	n.commits = n.newCommitWatch()
	n.brake = &brake{environment: n.environment, members: n.members, peers: n.peers, replication: &n.replication}
	n.proposer = proposer.New(proposer.Config{
		Stalled:            n.commits.refusal,
		Share:              n.brake.share,
		Apply:              func(l raft.Log) raft.ApplyFuture { return r.ApplyLog(l, 0) },
		Now:                n.clock.Now,
		AppendEntry:        n.cfg.AppendEntry,
		Weigh:              n.cfg.Weigh,
		Rehearse:           n.cfg.Rehearse,
		Barrier:            n.awaitReadIndex,
		MaxInFlightEntries: n.cfg.MaxInFlightEntries,
		MaxQueuedBytes:     n.cfg.MaxQueuedBytes,
		MaxQueuedCommands:  n.cfg.MaxQueuedCommands,
		Metrics:            n.metrics.proposer,
	})
	n.members.follow(r)
	n.buildParts(notify)
	// Raft can report a leadership change before NewRaft returns. Its main loop waits for this goroutine.
	n.tasks.Go(n.leadership.follow)
	return nil
}

func (n *Node) logGrew(last *raft.Log) {
	n.transport.LogGrew(last.Index)
	n.learner.Stored(commits.Entry{Index: last.Index, Term: last.Term})
}

// start starts the goroutines that run next to Raft.
func (n *Node) start() {
	n.server = peer.NewServer(n.mux, peerService{n})
	n.stopMetrics = n.metrics.watch(n)
	context.AfterFunc(n.ctx, n.logBudget.register())
	n.tasks.Go(n.fsm.run)
	n.tasks.Go(func() { question.Serve(n.mux.QuestionListener(), peerService{n}.answer) })
	n.tasks.Go(func() { n.learner.Run(n.ctx, n.raft, n.transport) })
	n.tasks.Go(func() { n.watcher.Run(n.ctx) })
	n.tasks.Go(n.leader.run)
	n.tasks.Go(n.leader.learnClientAddress)
	n.tasks.Go(n.elections.Run)
	n.tasks.Go(n.clockSync.Run)
	n.tasks.Go(n.reads.Probe)
	n.tasks.Go(n.followers.watchFollowers)
	n.tasks.Go(func() { n.commits.run(n.proposer.RefuseQueued) })
	n.tasks.Go(n.pace.run)
	n.tasks.Go(func() { n.brake.run(n.raft) })
	n.tasks.Go(n.leadership.slow.run)
	n.tasks.Go(n.leadership.slow.watchApplying)
	n.tasks.Go(n.needs.run)
	n.tasks.Go(n.followers.watchHeartbeats)
	n.tasks.Go(n.watchdog.run)
	n.tasks.Go(n.watchdog.pingMainLoop)
	n.tasks.Go(func() { n.formation.run(n.raft) })
	n.tasks.Go(n.advanceAge)
	n.tasks.Go(n.addressWatch.followAddresses)
	n.tasks.Go(n.addressWatch.watchUnreachable)
	n.tasks.Go(n.upgrader.raiseLevels)
	n.tasks.Go(n.upgrader.nameCluster)
	n.tasks.Go(n.compactor.shortenLog)
	n.tasks.Go(n.compactor.eraseOldEntries)
	n.tasks.Go(n.tracker.learn)
	n.tasks.Go(n.standbyWatch.run)
	if n.IsStandby() {
		n.tasks.Go(n.watchContact)
	}
	n.tasks.Go(n.fence.judgeArrivals)
	n.tasks.Go(n.fence.judgeSightings)
	n.tasks.Go(n.fence.askStandbys)
	n.tasks.Go(n.fence.herald.run)
	n.tasks.Go(func() { n.standing.mark(n.reads.HasCaughtUp) })
	n.tasks.Go(func() { n.mux.Meet(n.ctx, n.members.peers) })
	a := n.machine.Applied()
	n.logger.Info("node started", "raft_address", n.cfg.RaftAdvertise, "log_store", n.cfg.LogStore,
		"first_log_index", n.logs.FirstIndex(), "last_log_index", n.logs.LastIndex(), "applied_index", a.Index)
}

// advanceAge increases the age of the data directory while the log grows.
func (n *Node) advanceAge() {
	n.age.Advance(n.ctx, n.logs.LastIndex, func(err error) {
		n.failures.Warn(n.logger, "age", "cannot update the age of the data directory; peers may miss a rollback",
			"error", err)
	})
}

// WaitApplied returns nil once this node's state machine has applied index. The index must come
// from ReadIndex, Proposal.Position or an Applied record, which only return indexes of commands and
// configurations. Raft's own no-op entries never reach a state machine; package reads explains why a
// read index is never one of theirs.
func (n *Node) WaitApplied(ctx context.Context, index uint64) error {
	return n.waitApplied(ctx, index)
}
