// Package archive keeps runs of old entries in a bucket, and brings them back for reads and commands.
//
// The index of runs is replicated state. An object gets a new name, is read back before it counts, and is never
// changed. Nothing here is called while a command is applied or a view is open, so a bucket that fails holds up only
// those who need it. DESIGN.md has the protocol and its failures.
package archive

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

const (
	// DefaultGrace is as long as backups are usually kept.
	DefaultGrace = 14 * 24 * time.Hour
	// DefaultCacheBytes holds some hundred full runs of chat.
	DefaultCacheBytes = 64 << 20
)

// Node is the Raft node. All methods are safe for concurrent use.
type Node interface {
	raftlog.Proposer
	IsLeader() bool
	// AgreedTime returns the cluster clock, or why nothing may be deleted by age now.
	AgreedTime() (time.Time, error)
	ReadIndex(ctx context.Context) (uint64, error)
	WaitApplied(ctx context.Context, index uint64) error
}

// Config is what an operator chooses.
type Config struct {
	// Bucket is nil for a node without an archive. It then serves all that is in its store.
	Bucket bucket.Bucket
	// Grace is how long an object stays after its run is gone, for the backups that have the run; 0 is DefaultGrace.
	Grace time.Duration
	// KeptFor, if it is not nil, lengthens Grace to the longest time for which backups are kept. It also reports
	// whether any schedule has named such a time.
	KeptFor func() (longest time.Duration, known bool)
	// CacheBytes bounds the contents of runs that stay in memory; 0 is DefaultCacheBytes.
	CacheBytes int64

	// Voters are asked whether they see the same bucket. It is nil for a node that is alone.
	Voters Voters
	// Fence makes the archive a channel of the fence. It may be nil.
	Fence Fence
	// Home identifies the node's data directory, as ID/PLACE. It is empty if that is not known. A copy of the
	// directory has the same ID. On another volume it may also have the same PLACE, and then only Born differs.
	Home string
	// Born is when the directory was made or copied, or 0 if that is not known.
	Born int64
}

// Archive is the archive as one node uses it. All methods are safe for concurrent use.
type Archive struct {
	Config
	store   *pebblestore.Store
	node    Node
	logger  *slog.Logger
	objects *objects
	fetcher *fetcher
	opened  time.Time
	// found is the generation in which Watch last saw that the bucket is that of this cluster.
	found atomic.Uint64
	// tending is held by the one who sweeps and collects.
	tending chan struct{}
	// claiming is held to change the name or the marker. It guards cleared, when the leader last found that it may
	// write.
	claiming chan struct{}
	cleared  time.Time
	// beside says that the location has objects of an ancestor, although the state knows of none.
	beside atomic.Bool
	// neighbors are the owners in the location, as the leader has last listed them, or nil.
	neighbors atomic.Pointer[census]
	// silentAt is when the bucket last failed to serve a marker, in nanoseconds since 1970.
	silentAt atomic.Int64
	// thawing is held by the one who proposes a thaw.
	thawing chan struct{}
	// These are for Status.
	moved, thawed, damages atomic.Uint64
	waiting                atomic.Int64
	failures               failures
}

// New returns the archive of a node. It makes no request. Close must follow.
func New(cfg Config, store *pebblestore.Store, node Node, logger *slog.Logger) *Archive {
	cfg.Grace = cmp.Or(cfg.Grace, DefaultGrace)
	cfg.CacheBytes = cmp.Or(cfg.CacheBytes, DefaultCacheBytes)
	a := &Archive{Config: cfg, store: store, node: node, logger: logger, opened: time.Now()}
	a.tending, a.claiming = make(chan struct{}, 1), make(chan struct{}, 1)
	a.thawing = make(chan struct{}, 1)
	a.failures.logger = logger
	a.objects = newObjects(cfg.Bucket)
	a.fetcher = newFetcher(cfg.CacheBytes, a.load)
	return a
}

// Close ends the requests for runs. It does not wait for them: one to a directory may hang with its volume.
func (a *Archive) Close() { a.fetcher.cancel() }

// Configured reports whether the node has a bucket.
func (a *Archive) Configured() bool { return a.Bucket != nil }

// PresentGrace returns how long an object stays after its run is gone.
func (a *Archive) PresentGrace() time.Duration {
	if a.KeptFor == nil {
		return a.Grace
	}
	longest, known := a.KeptFor()
	if !known || a.servesFormerBackups() { // A new node has heard of no schedule yet, and a restored one not of all.
		longest = max(longest, a.store.Applied().ArchiveGrace)
	}
	return max(a.Grace, longest)
}

// servesFormerBackups reports whether backups of a former cluster may still be kept. They end with its adoption.
func (a *Archive) servesFormerBackups() bool {
	applied := a.store.Applied()
	state, err := a.state()
	return err != nil || slices.ContainsFunc(state.Owners, func(o query.ArchiveOwner) bool {
		former := !o.Foreign && o.History != state.Own(applied.History)
		return former && (o.Adopted == 0 || applied.Time.Go().Sub(o.Adopted.Go()) < applied.ArchiveGrace)
	})
}

func (a *Archive) history() tidemark.History { return a.store.Applied().History }

// state returns the state of the archive, with only those adoptions that hold for this cluster.
func (a *Archive) state() (query.ArchiveState, error) {
	applied := a.store.Applied()
	state, err := a.store.Archive().State()
	state.DropInheritedAdoptions(&applied)
	return state, err
}

// own returns the name under which this cluster writes, if it may.
func (a *Archive) own(state *query.ArchiveState) tidemark.History { return state.Own(a.history()) }

// record has the cluster apply a TendArchive.
func (a *Archive) record(ctx context.Context, command fsm.TendArchive) error {
	_, err := propose(ctx, a.node, command.Encode())
	return err
}
