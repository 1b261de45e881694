package housekeeping

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/erasure"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/diskguard"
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

	// TakeTouched returns the timelines that were written to since the last call, and whether these are all.
	TakeTouched(prefixes []string) (numbers []uint64, complete bool)
	// NextDue returns when a policy may ask for something of a timeline that nobody writes to.
	NextDue(tidemark.TimelineID, *tidemark.Policy, tidemark.Time) (number uint64, due tidemark.Time, ok bool, err error)
	Head(tidemark.TimelineID) (tidemark.Head, error)
	TimelineOf(number uint64) (tidemark.TimelineID, error)

	// Remains lists what deletions have left.
	Remains() (query.Remains, error)
	RemainsAfter(number uint64) ([]uint64, error)
	// ReferencesTo returns the entries that inboxes got for those of a run.
	ReferencesTo(*query.RunContent) ([]query.Reference, error)
	// Search says whether all inboxes are to be searched for references whose messages are gone.
	Search() (query.Search, error)
	// DueIDs counts the lists of ids of removed messages whose time has passed.
	DueIDs(now tidemark.Time, limit int) (lists int, oldest tidemark.Time, err error)

	Expiries(after query.Expiry, now tidemark.Time, limit int) ([]query.Expiry, error)
	Expired(number uint64, now tidemark.Time) (query.Expired, error)
	DueTimers(after query.Expiry, now tidemark.Time, limit int) ([]query.Expiry, error)
	DueMessages(number uint64, now tidemark.Time, inboxes int) (query.DueMessages, error)
	Get(tidemark.TimelineID, tidemark.SeqID) (m tidemark.Message, applied uint64, err error)
	StartsTimer(d *tidemark.Draft, asParticipant bool) (bool, error)

	DialogChores() (query.DialogChores, error)
	CountEndedMutes(now tidemark.Time, limit int) (int, error)
	UserChores() (erasure.Chores, error)
	Erasure(tidemark.Principal) (job *erasure.Job, applied uint64, err error)
	RunningErasures(from []byte, limit int) (erasure.Page, error)
	CountErasures(limit int) (count int, oldest tidemark.Time, err error)
	CountEndedErasures(before tidemark.Time, limit int) (int, error)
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
	// late, an expired entry may be removed that late, and a new leader continues to erase users that soon.
	PollInterval time.Duration
	// Share is the part of the time, in percent from 1 to 100, that all jobs together work while clients ask
	// the node for anything; 0 is DefaultShare. Timers and lifetimes are a part of the clients' traffic.
	Share int
	// ChangesMaxAge and ChangesMaxEntries bound the change feed, by the age of changes and by the
	// number of log entries that it goes back; 0 for no bound.
	ChangesMaxAge     time.Duration
	ChangesMaxEntries uint64
	// Archive takes the entries that policies archive; nil leaves them in the store.
	Archive *archive.Archive
	// Full returns an error that wraps tidemark.ErrDiskFull while the disk is nearly full, and Weigh is
	// fsm.Machine.Weigh. Work that would grow the store then waits. Unless both are given, none does.
	Full  func() error
	Weigh func(command []byte) raftlog.Load
	// Asked counts everything that clients have asked the node for so far; nil if there are none.
	Asked func() uint64
	// Appended counts the messages that clients have appended so far. Archiving takes more than its Share where it
	// would otherwise fall behind them. May be nil.
	Appended func() uint64
	// EraseUser works on a job for a short time, records its progress, and calls rest between two pieces of work. Nil
	// leaves the jobs that erase users undone.
	EraseUser func(ctx context.Context, job erasure.Job, rest func(context.Context) error) error
	// OnCorrupt is called when a job meets damaged data: a node that cannot trust a file of its store
	// must not lead. May be nil.
	OnCorrupt func(error)
	// Logger receives why a job has failed; nil discards it.
	Logger *slog.Logger
}

// maxThaws is how many items of one job wait for the archive at a time.
const maxThaws = 16

// Keeper runs the jobs of one node. They work only while the node leads.
type Keeper struct {
	Options
	// disk is the guard that Node proposes through.
	disk *diskguard.Guard

	runner    *jobs.Runner
	erasures  *userEraser
	expiry    *jobs.Worker
	timers    *jobs.Worker
	search    *jobs.Worker
	cleaner   *cleaner
	retention *retention
	archived  *archivedTrimmer
	lag       timerLag
	// mover is nil without an archive.
	mover *mover
	// revisionsImported says that there may be revision entries older than those that the last round
	// has looked at.
	revisionsImported atomic.Bool
}

// New returns a Keeper that does nothing until Start.
func New(o Options) *Keeper {
	o.Interval = cmp.Or(o.Interval, DefaultInterval)
	o.Share = cmp.Or(o.Share, DefaultShare)
	if o.PollInterval <= 0 {
		o.PollInterval = time.Second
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
	k := &Keeper{Options: o}
	k.guardDisk()
	k.runner = jobs.New(jobs.Options{
		Node: o.Node, Level: func() uint32 { return k.Store.Level() }, Share: o.Share, Asked: o.Asked,
		OnFailure: k.onFailure, Logger: o.Logger,
	})
	k.addJobs()
	return k
}

// addJobs adds the jobs in the order in which the status shows them.
func (k *Keeper) addJobs() {
	k.erasures = k.addUserEraser()
	k.runner.Add(k.muteJob())
	k.expiry = k.addExpirer()
	k.timers = k.addTimerRunner()
	k.runner.Add(k.feedJob())
	k.cleaner = k.addCleaner()
	// Policies count the references that are not marked yet as messages, so retention follows the clean-up.
	k.retention = k.addRetention(k.cleaner.job)
	k.archived = k.addArchivedTrimmer(k.retention.job)
	if k.Archive != nil {
		k.mover = k.addMover(k.retention.job)
	}
	k.search = k.addSearcher(k.retention.job)
	k.runner.Add(k.keptIDJob())
	k.runner.Add(k.erasureRecordJob())
	k.runner.Add(k.dialogIndexJob())
	k.runner.Add(k.userIndexJob())
}

// RevisionsImported has the next round look at all revision entries again.
func (k *Keeper) RevisionsImported() { k.revisionsImported.Store(true) }

// Start runs the jobs until ctx ends. The channel is closed when nothing is in flight any more.
func (k *Keeper) Start(ctx context.Context) (ended <-chan struct{}) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		k.runner.Run(ctx)
	}()
	return done
}

// Jobs describes the jobs. Only the leader knows what is due. The result must not be changed.
func (k *Keeper) Jobs() []jobs.Status { return k.runner.Status() }

// onFailure leaves the log of an outage to the archive, and that of a full disk to the node.
func (k *Keeper) onFailure(err error) (log bool) {
	if k.OnCorrupt != nil && errors.Is(err, tidemark.ErrCorrupt) {
		k.OnCorrupt(err)
	}
	if errors.Is(err, tidemark.ErrDiskFull) && k.disk.Full() != nil {
		return false
	}
	return !archive.IsOutage(err) || errors.Is(err, archive.ErrNotConfigured)
}

// inTimeline names the timeline of an error, which may be nil.
func inTimeline(id tidemark.TimelineID, err error) error {
	if err == nil {
		return nil
	}
	return &tidemark.TimelineError{Timeline: id, Err: err}
}

// some returns the backlog of a job that knows only whether it has one.
func some(due bool) jobs.Backlog {
	if !due {
		return jobs.Backlog{}
	}
	return jobs.Backlog{Items: 1, More: true}
}

// progressLog logs the progress through older data once a minute, and its end.
type progressLog struct {
	logger      *slog.Logger
	doing, done string
	// logged is zero before the first line, and after the last one.
	logged time.Time
}

// continues reports whether timelines are left.
func (l *progressLog) continues(done, timelines uint64) bool {
	switch {
	case done < timelines && time.Since(l.logged) >= time.Minute:
		l.logger.Info(l.doing, "done", done, "timelines", timelines)
		l.logged = time.Now()
	case done >= timelines && !l.logged.IsZero():
		l.logger.Info(l.done)
		l.logged = time.Time{}
	}
	return done < timelines
}

func timeOf(t time.Time) tidemark.Time { return tidemark.Time(t.UnixNano()) }
