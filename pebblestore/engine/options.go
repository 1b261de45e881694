package engine

import (
	"log/slog"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark/internal/failstop/ending"
)

// FS is a file system.
type FS = vfs.FS

// Options configure a DB. All numbers are the caller's to choose, except where zero has a meaning.
type Options struct {
	Layout Layout

	// FS is the file system of everything that the store keeps; nil is the disk, watched for slow
	// operations.
	FS FS
	// Logger receives what an operator should know; nil discards it.
	Logger *slog.Logger

	// BlockCacheBytes bounds the uncompressed blocks of tables that stay in memory, and the cached rows.
	BlockCacheBytes int64
	// MemtableBytes is the size at which a memtable is flushed. Up to as much again is being flushed
	// meanwhile. After a crash it is applied again from the caller's log.
	MemtableBytes int
	// FilterBytes bounds the memory of all filters that Table.Filter asks for; 0 means none. A key
	// takes 16 bits. The filter of a table is given up when it has far more keys than room.
	FilterBytes int64
	// BloomBitsPerKey sizes the filter of each table on the disk; 0 means no filter.
	BloomBitsPerKey int
	// MaxOpenFiles bounds the tables that are open at once.
	MaxOpenFiles int
	// MaxCompactions bounds the compactions that run at once.
	MaxCompactions int
	// DeferCompactions leaves the CPU to the replay of the caller's log after Open. Before StartCompactions the writer
	// is not slowed down, and no compaction begins unless fresh tables pile up or a purge would wait for one.
	DeferCompactions bool
	// TombstoneFlushDelay is how long range deletions may stay in memory if no other writes fill the
	// memtable; 0 means forever. The space of what they delete comes back by compactions, which see
	// only what was flushed.
	TombstoneFlushDelay time.Duration
	// PurgeDelay is how long after Batch.Purge the removal of the old values begins; 0 leaves that to
	// ordinary compactions and DB.Purge.
	PurgeDelay time.Duration
	// Compression is that of new tables. Old ones keep theirs until a compaction rewrites them.
	Compression Compression

	// Fatal is called when the store cannot continue: a flush failed, or an invariant of Pebble is
	// broken. It must not return. Nil logs the message and exits with status 1.
	Fatal func(message string)
	// OnBackgroundError, if not nil, is called when a compaction fails. It will be tried again; until
	// one succeeds, tables pile up, and at some number writes stop. It must not block.
	OnBackgroundError func(error)

	// Tune, if not nil, changes Pebble's options, for measurements.
	Tune func(*pebble.Options)
}

// Compression says how the blocks of tables are compressed.
type Compression uint8

const (
	// CompressionFast is for text and everything unknown: it costs little where it gains nothing.
	CompressionFast Compression = iota
	// CompressionNone is for values that are encrypted or compressed already.
	CompressionNone
	// CompressionBalanced compresses the lowest levels harder: less disk for more work.
	CompressionBalanced
)

const (
	// diskSlowAfter is when an operation counts as slow. On a healthy disk a write or a sync takes
	// milliseconds.
	diskSlowAfter = 2 * time.Second
	// syncBytes makes the kernel write tables out while they grow. Their sync then has little left to
	// do, and does not delay the syncs of the caller's log on the same disk.
	syncBytes = 128 << 10
	// freshTables is the number of overlapping fresh tables at which they are merged with the first
	// level. More of them cost lookups; fewer cost rewrites, because nearly all of that level is
	// rewritten each time.
	freshTables = 16
	// slowTables is the number of fresh tables from which the writer is slowed down; see pace.go.
	slowTables = 20
	// l0StopThreshold is the number of fresh tables at which flushes wait for a compaction; see isPiledUp.
	l0StopThreshold       = 40
	l0StopWhileCompacting = 2 * l0StopThreshold
	// baseMemtables is the size of the first level below the fresh tables, in memtables. Each merge of
	// fresh tables rewrites it, so it must not be much larger than they are.
	baseMemtables  = 13
	leastBaseBytes = 16 << 20
	// blockBytes is the unit of reads and writes. A page of messages is in two or three blocks.
	blockBytes = 16 << 10
	// firstFileBytes is the size of tables that are merged from fresh ones. Each level doubles it.
	firstFileBytes = 4 << 20
)

// pebbleFormat is the format of Pebble's files. Unlike Pebble's default, it distinguishes a torn end of the log from
// damage before it. Pebble raises each database that it opens to this format, and nodes with an older Pebble could not
// open its snapshots then. So it must not follow the library: DESIGN.md says how to raise it.
const pebbleFormat = pebble.FormatValueSeparation

func (o *Options) logger() *slog.Logger {
	if o.Logger == nil {
		return slog.New(slog.DiscardHandler)
	}
	return o.Logger
}

func (o *Options) fatal(message string) {
	if o.Fatal != nil {
		o.Fatal(message)
	}
	// A Fatal that returned did not mean to continue with a broken store.
	ending.Exit(1, func() { o.logger().Error("the store cannot continue", "error", message) })
}

// pebbleOptions returns the options that all generations share.
func (o *Options) pebbleOptions(fsys FS, e *events) *pebble.Options {
	options := &pebble.Options{
		FS:                         fsys,
		CacheSize:                  o.BlockCacheBytes - o.BlockCacheBytes/rowCacheShare,
		MaxOpenFiles:               o.MaxOpenFiles,
		CompactionConcurrencyRange: func() (int, int) { return 1, max(1, o.MaxCompactions) },
		L0CompactionThreshold:      2 * freshTables, // Pebble counts each run of fresh tables twice
		L0StopWritesThreshold:      l0StopWhileCompacting,
		LBaseMaxBytes:              max(leastBaseBytes, baseMemtables*int64(o.MemtableBytes)),
		BytesPerSync:               syncBytes,
		FormatMajorVersion:         pebbleFormat,
		Logger:                     &pebbleLogger{events: e},
		EventListener:              e.listener(),
		// Only create makes a generation; any other one must exist.
		ErrorIfNotExists: true,
	}
	// An ingested table has to be in the manifest, where inspect reads it, and not in Pebble's log,
	// where it would go while Pebble's memtable has some of its keys.
	options.Experimental.DisableIngestAsFlushable = func() bool { return true }
	options.Experimental.SpanPolicyFunc = o.Layout.spanPolicy
	options.TargetFileSizes[0] = firstFileBytes
	// The levels below the first one copy these.
	options.Levels[0].BlockSize = blockBytes
	// Tables that were written with a filter use it even if new ones have none.
	filter := bloom.FilterPolicy(max(1, o.BloomBitsPerKey))
	options.Filters = map[string]pebble.FilterPolicy{filter.Name(): filter}
	if o.BloomBitsPerKey > 0 {
		options.Levels[0].FilterPolicy = filter
	}
	options.ApplyCompressionSettings(func() pebble.DBCompressionSettings {
		switch o.Compression {
		case CompressionNone:
			return pebble.DBCompressionNone
		case CompressionBalanced:
			return pebble.DBCompressionBalanced
		default:
			return pebble.DBCompressionFastest
		}
	})
	if o.Tune != nil {
		o.Tune(options)
	}
	return options
}
