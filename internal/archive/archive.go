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
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/archive/bucket"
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
	// CacheBytes bounds the contents of runs that stay in memory; 0 is DefaultCacheBytes.
	CacheBytes int64
}

// Archive is the archive as one node uses it. All methods are safe for concurrent use.
type Archive struct {
	Config
	store   *pebblestore.Store
	node    Node
	logger  *slog.Logger
	objects *objects
	fetcher *fetcher
	// found says that the bucket was seen to be that of this cluster.
	found atomic.Bool
	// tending is held by the one who sweeps and collects. claiming guards checked, which says that the bucket does not
	// keep deleted objects.
	tending, claiming chan struct{}
	checked           bool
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
	a := &Archive{Config: cfg, store: store, node: node, logger: logger}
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

func (a *Archive) history() tidemark.History { return a.store.Applied().History }
