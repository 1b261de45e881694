package housekeeping

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/archive"
	"tidemark/internal/erasure"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// Node is the Raft node. All methods are safe for concurrent use.
type Node interface {
	raftlog.Proposer
	IsLeader() bool
	// AgreedTime returns the cluster clock, or why nothing may be deleted by age now.
	AgreedTime() (time.Time, error)
}

// Store says what there is to do; a *pebblestore.Store is one. All methods are safe for concurrent
// use.
type Store interface {
	query.TimelineLister
	// Policies returns all retention policies, in byte order of their prefixes.
	Policies() (policies []tidemark.Policy, applied uint64, err error)
	// TrimPoint says what a policy lets go of a timeline, or returns tidemark.ErrTimelineNotFound.
	TrimPoint(tidemark.TimelineID, *tidemark.Policy, tidemark.Time) (query.TrimPoint, error)
	// IdleCursors returns the first readers, up to limit, who have acknowledged nothing since before
	// a time although there was a message for them.
	IdleCursors(timeline tidemark.TimelineID, before tidemark.Time, limit int) ([]tidemark.ReaderID, error)
	// Superseded and Unmarked return which entries of a timeline, from first to last, a fsm.Tidy has
	// to go over; 0 for none. Unmarked continues from next, which is 0 at the end.
	Superseded(timeline tidemark.TimelineID, from tidemark.SeqID, since,
		before tidemark.Time) (first, last tidemark.SeqID, err error)
	Unmarked(timeline tidemark.TimelineID, from tidemark.SeqID) (first, last, next tidemark.SeqID, err error)
	// ChangesTrimPoint returns the first log entry whose changes are to be kept, or 0 if none are to
	// be trimmed; more says that there may be more to trim afterwards.
	ChangesTrimPoint(maxEntries uint64, oldest tidemark.Time) (keep uint64, more bool, err error)
	// Level returns the feature level of the cluster, as far as this node has applied.
	Level() uint32
}

const (
	// DefaultInterval is the time between two rounds.
	DefaultInterval = time.Minute
	// DefaultShare is the part of the time, in percent, that housekeeping takes while the node is in use.
	DefaultShare = 20
)

// Options are what a Keeper is made of. Node and Store are required.
type Options struct {
	Node  Node
	Store Store
	// Interval is the time between two rounds; 0 is DefaultInterval.
	Interval time.Duration
	// PollInterval is the time between two looks for the work that users wait for; 0 is a second. A mute may end that
	// late, an expired entry may be trimmed that late, and a new leader continues to erase users that soon.
	PollInterval time.Duration
	// Share is the part of the time, in percent from 1 to 100, that a round works while clients ask
	// the node for anything; 0 is DefaultShare.
	Share int
	// ChangesMaxAge and ChangesMaxEntries bound the change feed, by the age of changes and by the
	// number of log entries that it goes back; 0 for no bound.
	ChangesMaxAge     time.Duration
	ChangesMaxEntries uint64
	// Archive takes the entries that policies archive; nil leaves them in the store. It needs a *pebblestore.Store.
	Archive *archive.Archive
	// Asked counts everything that clients have asked the node for so far; nil if there are none.
	Asked func() uint64
	// Appended counts the messages that clients have appended so far. Archiving takes more than its Share where it
	// would otherwise fall behind them. May be nil.
	Appended func() uint64
	// EraseUser works on a job for a short time, records its progress, and calls rest between two pieces of work. Nil
	// leaves the jobs that erase users undone.
	EraseUser func(ctx context.Context, job erasure.Job, rest func(context.Context) error) error
	// OnCorrupt is called when a round meets damaged data: a node that cannot trust a file of its store
	// must not lead. May be nil.
	OnCorrupt func(error)
	// Logger receives why a round was given up; nil discards it.
	Logger *slog.Logger
}

// Keeper does the rounds of one node. It works only while the node leads.
type Keeper struct {
	Options
	// referencesLeft says that a deletion may have left references in inboxes that still count.
	referencesLeft atomic.Bool
	// revisionsImported says that there may be revision entries older than those that the last round
	// has looked at.
	revisionsImported atomic.Bool
	erasureStarted    chan struct{}
	trims             trims
	mover             *mover
	fetch             func(context.Context, *query.Run) (*query.RunContent, error)
}

// New returns a Keeper that does nothing until Start.
func New(o Options) *Keeper {
	if o.Interval == 0 {
		o.Interval = DefaultInterval
	}
	if o.PollInterval <= 0 {
		o.PollInterval = time.Second
	}
	if o.Share == 0 {
		o.Share = DefaultShare
	}
	if o.Asked == nil {
		o.Asked = func() uint64 { return 0 }
	}
	if o.Appended == nil {
		o.Appended = func() uint64 { return 0 }
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	k := &Keeper{Options: o, erasureStarted: make(chan struct{}, 1)}
	k.trims.keeper, k.mover = k, newMover(k)
	k.fetch = k.fetchFromArchive
	return k
}

// ReferencesLeft has the next round look through all inboxes for references to messages that are gone. From
// fsm.LevelSettle on the state says what is left, and the call has no effect.
func (k *Keeper) ReferencesLeft() { k.referencesLeft.Store(true) }

// RevisionsImported has the next round look at all revision entries again.
func (k *Keeper) RevisionsImported() { k.revisionsImported.Store(true) }

// memory is what a leader remembers from one round to the next.
type memory struct {
	// policies are those of the last round that was finished, and begun is when it began; zero if
	// there was none. Revision entries that were old enough then were looked at.
	policies []tidemark.Policy
	begun    time.Time
	// schedule has the timelines that the next round has to look at; nil means all.
	schedule *schedule
	// inboxes says that all inboxes were looked through.
	inboxes bool
	// failedFetches counts the rounds in a row that could not read a dropped run.
	failedFetches int
	// held says that the clocks keep it from deleting what is old.
	held bool
}

// Start does a round at each Interval until ctx ends. The channel is closed when nothing is under way any
// more.
func (k *Keeper) Start(ctx context.Context) (ended <-chan struct{}) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		var moving sync.WaitGroup
		if k.Archive != nil {
			moving.Go(func() { k.mover.run(ctx) })
		}
		moving.Go(func() { k.tendDialogs(ctx) })
		moving.Go(func() { k.tendUsers(ctx) })
		if store, ok := k.Store.(expiryStore); ok {
			moving.Go(func() { newExpirer(k, store).run(ctx) })
		}
		k.run(ctx)
		moving.Wait()
	}()
	return done
}

func (k *Keeper) run(ctx context.Context) {
	var last memory
	for ; pause.For(ctx, k.Interval); k.mover.signal() {
		if !k.Node.IsLeader() || k.Store.Level() < fsm.LevelPolicies {
			last = memory{held: last.held}
			k.mover.forget()
			if store, ok := k.Store.(scheduler); ok {
				store.TakeTouched(nil)
			}
			continue
		}
		k.round(ctx, &last)
	}
}

// round does everything once. What fails is tried again in the next round.
func (k *Keeper) round(ctx context.Context, last *memory) {
	last.held = k.reportClocks(last.held)
	k.trims.begin()
	k.report(ctx, "trimming the change feed was given up for now", k.trimChanges(ctx))
	// This comes first, because policies count the references that are not marked yet as messages.
	k.report(ctx, "cleaning up after deletions was given up for now", k.cleanUp(ctx, last))
	k.report(ctx, "trimming by the retention policies was given up for now", k.retain(ctx, last))
	k.trims.begin() // what a round left that was given up must not come later
	k.report(ctx, "looking for references to what is gone was given up for now", k.settle(ctx, last))
}

func (k *Keeper) report(ctx context.Context, message string, err error) {
	if k.OnCorrupt != nil && errors.Is(err, tidemark.ErrCorrupt) {
		k.OnCorrupt(err)
	}
	if err != nil && ctx.Err() == nil {
		k.Logger.Warn(message, "error", err)
	}
}

// reportClocks logs when the clocks begin to keep from deleting what is old, and when they no longer do.
func (k *Keeper) reportClocks(was bool) (held bool) {
	_, err := k.Node.AgreedTime()
	held = err != nil
	switch {
	case held && !was:
		k.Logger.Warn("retention by age is held back until the clocks agree", "reason", err)
	case was && !held:
		k.Logger.Info("the clocks agree; retention by age continues")
	}
	return held
}

// proposeTimeout bounds one command.
const proposeTimeout = 10 * time.Second

// propose proposes one command, and rests when it is time to. It ignores the command's result: what the
// command asks for may have become needless meanwhile.
func (k *Keeper) propose(ctx context.Context, command []byte) error {
	if _, err := k.proposeOnce(ctx, command); err != nil {
		return err
	}
	if err := k.trims.rest(ctx); err != nil {
		return err
	}
	return ctx.Err()
}

func (k *Keeper) proposeOnce(ctx context.Context, command []byte) (result any, err error) {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	proposal, err := k.Node.Propose(ctx, command)
	return proposal.Result(), err
}

func timeOf(t time.Time) tidemark.Time { return tidemark.Time(t.UnixNano()) }
