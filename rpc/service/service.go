package service

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"

	"go.opentelemetry.io/otel/trace"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/lookout"
	"tidemark/internal/auth/authn"
	"tidemark/internal/overload"
	"tidemark/internal/overload/busiest"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service/tail"
)

// Options are what a Service is made of. Node and NodeID are required.
type Options struct {
	// NodeID is this node's own id.
	NodeID string
	Node   Node
	// Store is nil while the node cannot open it: every call but Status then fails with what
	// Node.Ready says.
	Store Store
	// Archive has the entries that Store has archived; nil fails the calls that need them.
	Archive *archive.Archive
	// Remote acknowledges on the leader; nil fails a read on another node that carries an
	// acknowledgement with a *NotLeaderError.
	Remote Remote
	// Auth turns authorization and the audit trail on. Doors authenticate each call with it, and put the
	// caller into the call's context (authn.WithCaller). Nil lets everybody do everything.
	Auth *authn.Authenticator
	// RecordAt does on the leader what Record does; nil has acts wait until this node leads.
	RecordAt func(context.Context, cluster.Leader, *fsm.Act) error
	// Tracer records a span for each call, and for the steps of a write; nil records none.
	Tracer trace.Tracer
	// Tails watches the store's commits; nil refuses Tail.
	Tails *tail.Tails
	// OpenSnapshot opens a consistent copy of the state for Backup; nil refuses full backups.
	OpenSnapshot func() (raftlog.SnapshotReader, error)
	// Full returns an error that wraps tidemark.ErrDiskFull while the disk is nearly full. This
	// node, if it leads, then takes only commands that add nothing to what is stored. Nil never does.
	Full func() error
	// Weigh is fsm.Machine.WeighGrowth, which says which commands those are. It is required with Full.
	Weigh func(command []byte) raftlog.Load
	// Standby reports whether the node is a standby, which answers only operators; nil for never.
	Standby func() bool
	// OnCorrupt is called when a call meets damaged data, before the call is answered: a node
	// that cannot trust a file of its store must neither lead nor count for a majority with it.
	// May be nil.
	OnCorrupt func(error)
	// OnAck is told of each acknowledgement that this node has had applied; may be nil. It must not wait.
	OnAck func(context.Context, *Ack, *Acked)
	// Eraser erases on request; nil refuses Erase.
	Eraser Eraser
	// Housekeeper is told what its next round has to look at; may be nil.
	Housekeeper Housekeeper
	// Lookout takes the reports of backups and servers; nil discards them.
	Lookout *lookout.Lookout
	// Limits bound what is in flight; a zero field takes its value from DefaultLimits.
	Limits Limits
	// Meter counts; may be nil.
	Meter Meter
	// Logger receives what operators should know; nil discards it.
	Logger *slog.Logger
	// Recovered turns the panic of a goroutine that serves a call into the call's error; nil
	// lets the process end by it.
	Recovered func(method string, fault any) error
}

// Service is the door's logic for one node. All methods are safe for concurrent use.
type Service struct {
	// Archive has the operator's calls about the archive. Its Close must come before the store is closed.
	Archive *ArchiveOperator

	nodeID    string
	node      Node
	store     Store
	options   Options
	limits    Limits
	admission *admission
	meter     Meter
	load      *busiest.Counter
	logger    *slog.Logger

	// The parts own all state. See makeParts.
	followers followers
	faults    *faults
	gate      *readGate
	guard     *guard
	thawer    *thawer
	erasures  *erasures
	leader    *leaderWatch
	levels    *levelGate
	proposer  *proposer
	trail     *auditTrail
	backups   *backups
	drainage  *drainage
	appender  *appender
	acker     *acker
	pager     *pager
	trimmer   *trimmer
	tails     *tail.Server

	stopOnce sync.Once
	stopping chan struct{}
}

// New returns a service that takes calls until Stop.
func New(o Options) (*Service, error) {
	if o.Node == nil || o.NodeID == "" {
		return nil, errors.New("service: Options.Node and NodeID are required")
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Meter == nil {
		o.Meter = noMeter{}
	}
	if o.Housekeeper == nil {
		o.Housekeeper = noHousekeeper{}
	}
	s := &Service{
		nodeID: o.NodeID, node: o.Node, store: o.Store, options: o, limits: o.Limits.withDefaults(),
		meter: o.Meter, load: busiest.NewCounter(), logger: o.Logger, stopping: make(chan struct{}),
	}
	if o.Full != nil {
		s.node = newSavingNode(&o)
	}
	s.makeParts()
	s.leader.note()
	go s.leader.watch()
	go s.guard.history.expiry.run(s.stopping)
	if o.Tails != nil {
		go s.tails.Run(s.stopping)
	}
	if o.Auth != nil {
		s.trail.acts = make(chan queuedAct, maxQueuedActs)
		go s.trail.keep()
		go s.trail.recordWithdrawnKeys()
	}
	return s, nil
}

// makeParts makes each part from those before it.
func (s *Service) makeParts() {
	o := &s.options
	s.admission = newAdmission(s.limits, s.meter)
	s.faults = &faults{onCorrupt: o.OnCorrupt, asError: o.Recovered}
	s.gate = &readGate{
		node: s.node, commits: seekerOf(o.Node), store: s.store, admission: s.admission,
		sessionWait: s.limits.SessionWait,
	}
	s.levels = &levelGate{node: s.node, store: s.store}
	history := wholeHistory{s.store, o.Archive, newExpiryWatch(s.node, s.store)}
	s.guard = &guard{auth: o.Auth, store: s.store, history: history, gate: s.gate}
	s.erasures = newErasures(s)
	s.thawer = &thawer{archive: o.Archive, node: s.node, maxBytes: s.limits.MaxBytes / 4}
	s.leader = &leaderWatch{
		nodeID: s.nodeID, node: s.node, thawer: s.thawer, wait: s.limits.LeaderWait, stopping: s.stopping,
	}
	s.proposer = &proposer{node: s.node, admission: s.admission, tracer: o.Tracer}
	s.trail = &auditTrail{
		nodeID: s.nodeID, auth: o.Auth, recordAt: o.RecordAt, store: s.store,
		leader: s.leader, levels: s.levels, proposer: s.proposer, logger: s.logger, stopping: s.stopping,
	}
	s.backups = &backups{
		nodeID: s.nodeID, node: s.node, store: s.store, openSnapshot: o.OpenSnapshot, limits: &s.limits,
		gate: s.gate, guard: s.guard, trail: s.trail, faults: s.faults, meter: s.meter, logger: s.logger,
		lookout: o.Lookout,
	}
	s.drainage = &drainage{
		nodeID: s.nodeID, node: s.node, followers: &s.followers, logger: s.logger, stopping: s.stopping,
		standby: o.Standby,
	}
	s.appender = &appender{
		node: s.node, store: s.store, admission: s.admission, leader: s.leader,
		guard: s.guard, proposer: s.proposer, faults: s.faults, meter: s.meter,
	}
	s.acker = &acker{
		store: s.store, guard: s.guard, leader: s.leader, proposer: s.proposer, remote: o.Remote, onAck: o.OnAck,
	}
	s.pager = &pager{store: s.store, admission: s.admission, gate: s.gate, guard: s.guard}
	s.trimmer = &trimmer{
		clock: s.node, store: s.store, history: s.guard.history, faults: s.faults,
		thawer: &thawer{archive: o.Archive, node: o.Node, maxBytes: s.thawer.maxBytes},
	}
	s.Archive = &ArchiveOperator{
		nodeID: s.nodeID, node: s.node, store: s.store, archive: o.Archive,
		gate: s.gate, guard: s.guard, leader: s.leader, proposer: s.proposer, trail: s.trail,
		collections: &collections{archive: o.Archive, trail: s.trail, faults: s.faults},
	}
	s.tails = &tail.Server{
		Tails: o.Tails, Node: s.node, Store: s.store, Guard: tailGuard{s.guard}, Admission: tailAdmission{s.admission},
		Archive:   newTailArchive(s.guard.history),
		Heartbeat: s.limits.TailHeartbeat, MaxSubscriptions: s.limits.MaxTailSubscriptions, Recovered: o.Recovered,
	}
}

// Stop refuses new calls and has streams end after they have answered what they proposed. It
// does not wait for them.
func (s *Service) Stop() { s.stopOnce.Do(func() { close(s.stopping) }) }

// Stopping is closed by Stop.
func (s *Service) Stopping() <-chan struct{} { return s.stopping }

func (s *Service) isStopping() bool {
	select {
	case <-s.stopping:
		return true
	default:
		return false
	}
}

// Call is what a door knows of a call before it knows what is asked.
type Call struct {
	// Bytes is the size of the request.
	Bytes int64
	// Always has the call answered even if the node cannot open its store.
	Always bool
	// Operating has the call answered even if the node is drained.
	Operating bool
	// AnyLevel has the call answered below fsm.BaseLevel too. Such calls form and repair the cluster.
	AnyLevel bool
	// Shared says that a stream only carries unary calls, which are admitted one by one.
	Shared bool
	// IfHistoryOf, if it is not zero, binds the call to the history of a position: a SeqId that
	// the caller has from there may be that of another message in another history.
	IfHistoryOf tidemark.Position
}

// Begin admits a unary call, and bounds it by Limits.CallTimeout if ctx has no deadline. After
// a success the call runs with the returned context, and end must follow with its error,
// before the caller gets the answer.
func (s *Service) Begin(ctx context.Context, c Call) (_ context.Context, end func(error), err error) {
	if err := s.admit(ctx, c); err != nil {
		return nil, nil, err
	}
	cancel := context.CancelFunc(func() {})
	if _, bounded := ctx.Deadline(); !bounded {
		ctx, cancel = context.WithTimeout(ctx, s.limits.CallTimeout)
	}
	end = func(err error) {
		s.faults.checkCorrupt(err)
		cancel()
		s.admission.leaveCall(ctx, c.Bytes)
	}
	if err = s.awaitState(ctx, c); err == nil && clientOf(ctx).Class > overload.Write {
		// A read with acknowledgements can no longer be refused when it comes to its page.
		err = s.admission.reserve(ctx, overload.AccountOf(ctx), 0)
	}
	if err != nil {
		end(err)
		return nil, nil, err
	}
	return withRequestBytes(ctx, c.Bytes), end, nil
}

// awaitState refuses an admitted call if the cluster's level or history does not suit it.
func (s *Service) awaitState(ctx context.Context, c Call) error {
	if err := s.levels.admit(ctx, c); err != nil {
		return err
	}
	return s.gate.refuseOtherHistory(ctx, c.IfHistoryOf)
}

// admit lets a unary call in, without waiting. admission.leaveCall must follow a success.
func (s *Service) admit(ctx context.Context, c Call) error {
	if err := s.guard.authorize(ctx, anybody); err != nil {
		return err
	}
	if s.store == nil && !c.Always {
		return cmp.Or(s.node.Ready(), tidemark.ErrNotCaughtUp)
	}
	if s.isStopping() {
		return tidemark.ErrStopping
	}
	if err := s.drainage.turnAway(c); err != nil {
		return err
	}
	return s.admission.enterCall(ctx, c.Bytes)
}

// BeginStream is Begin for a stream, which has no deadline but its client's.
func (s *Service) BeginStream(ctx context.Context, c Call) (end func(error), err error) {
	if err := s.guard.authorize(ctx, anybody); err != nil {
		return nil, err
	}
	if err := s.node.Ready(); errors.Is(err, tidemark.ErrDiskFull) {
		return nil, err // the stream would never hear of anything new
	}
	if s.isStopping() {
		return nil, tidemark.ErrStopping
	}
	if err := s.drainage.turnAway(c); err != nil {
		return nil, err
	}
	if c.Shared {
		return func(error) {}, nil
	}
	if err := s.admission.enterStream(ctx); err != nil {
		return nil, err
	}
	end = func(err error) {
		s.faults.checkCorrupt(err)
		s.admission.streams.release(ctx, 1)
	}
	if err := s.awaitState(ctx, c); err != nil {
		end(err)
		return nil, err
	}
	return end, nil
}

// InFlight returns how many unary calls, streams and bytes of requests are in flight.
func (s *Service) InFlight() (calls, streams, bytes int64) {
	return s.admission.calls.Used(), s.admission.streams.Used(), s.admission.bytes.Used()
}

// Memory returns the budget in which doors open the accounts of their connections.
func (s *Service) Memory() *overload.Budget { return s.admission.memory }

// RefuseMemory counts a message for which the account of its connection has no room, and returns its error.
func (s *Service) RefuseMemory() error { return s.admission.refuseMemory() }

// Asked counts everything that clients have asked for so far.
func (s *Service) Asked() uint64 { return s.admission.asked.Load() }
