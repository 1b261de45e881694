package pebblestore

import (
	"log/slog"
	"time"

	"tidemark/pebblestore/engine"
)

// Options configure a Store. Start from DefaultOptions: zero is not a default, except where it says so.
type Options struct {
	// FS is the file system of everything that the store keeps; nil is the disk, watched for slow operations.
	FS engine.FS
	// Logger receives what an operator should know; nil discards it.
	Logger *slog.Logger

	// BlockCacheBytes bounds the uncompressed blocks of tables that stay in memory.
	BlockCacheBytes int64
	// MemtableBytes is the size at which the memtable is flushed. Up to as much again is being flushed
	// meanwhile. After a crash it is applied again from the Raft log.
	MemtableBytes int
	// ResidentBytes bounds the memory for what the writer remembers: heads, recipient sets, and how many
	// messages each user has sent in them. If twice as much as is in use fits into it, appends read no table.
	// A twentieth of it is for the unread totals of users, and the order of their lists. The counts of
	// readers with many unread threads may take as much again.
	ResidentBytes int64
	// FilterBytes bounds the memory of the filters that spare appends the lookup of new names: message ids,
	// timelines, and users in a timeline. A name takes 16 bits, and one kind of name gets at most three quarters.
	// Ids that rise with time need no filter. 0 means none.
	FilterBytes int64
	// BloomBitsPerKey sizes the filter of each table on the disk; 0 means no filter.
	BloomBitsPerKey int
	// MaxOpenFiles bounds the tables that are open at once.
	MaxOpenFiles int
	// MaxCompactions bounds the compactions that run at once.
	MaxCompactions int
	// DeferCompactions leaves the CPU to the replay of the Raft log after Open. Before StartCompactions the writer is
	// not slowed down, and no compaction begins unless fresh tables pile up or a purge would wait for one.
	DeferCompactions bool
	// TrimFlushDelay is how long a trim may stay in memory if no other writes fill the memtable; 0 means forever.
	// The space of what was trimmed comes back by compactions, which see only what was flushed.
	TrimFlushDelay time.Duration
	// PurgeDelay is how long after a redaction, an edit, a trim or a deletion the store begins to remove the old
	// text from its files; 0 leaves that to ordinary compactions and Erase.
	PurgeDelay time.Duration
	// Compression is that of new tables. Old ones keep theirs until a compaction rewrites them.
	Compression engine.Compression

	// Fatal is called when the store cannot continue. It must not return. Nil logs the message and exits with
	// status 1.
	Fatal func(message string)
	// OnBackgroundError, if not nil, is called when a compaction fails. It will be tried again; until one succeeds,
	// tables pile up, and at some number writes stop. It must not block.
	OnBackgroundError func(error)

	// tune, if not nil, changes the options of the engine, for measurements.
	tune func(*engine.Options)
}

// DefaultOptions returns options for a node with some gigabytes of memory that it shares with its log and its
// clients.
func DefaultOptions() Options {
	return Options{
		// Reads mostly want what was appended last, which is small. The rest of the cache holds the index and
		// filter blocks that lookups need.
		BlockCacheBytes: 256 << 20,
		// A larger memtable makes fewer and larger tables, so less is rewritten, but it takes twice as much memory.
		// This one is applied again from the log in a second or two.
		MemtableBytes: 20 << 20,
		// Enough for some 600,000 timelines with two senders each. It is only taken when it is needed.
		ResidentBytes: 512 << 20,
		// Enough for some 12 million random ids. It is only taken when it is needed.
		FilterBytes: 32 << 20,
		// 10 bits a key answer 99 of 100 lookups of missing keys without reading a block.
		BloomBitsPerKey: 10,
		// A table has 4 to 128 MiB, so all tables of some 100 GiB are open.
		MaxOpenFiles: 4096,
		// One more than the flush, which leaves two cores to the clients. Pebble starts it only when compactions
		// fall behind.
		MaxCompactions: 2,
		// Sixteen flushes start a merge of the first level, however small they are. A large trim does not wait for
		// this: it starts a purge.
		TrimFlushDelay: 12 * time.Hour,
		// Half of a day's deadline. The longer the delay, the more old values ordinary compactions have dropped.
		PurgeDelay:  12 * time.Hour,
		Compression: engine.CompressionFast,
	}
}

func (o *Options) engine() engine.Options {
	options := engine.Options{
		Layout: layout(), FS: o.FS, Logger: o.Logger,
		BlockCacheBytes: o.BlockCacheBytes, MemtableBytes: o.MemtableBytes, FilterBytes: o.FilterBytes,
		BloomBitsPerKey: o.BloomBitsPerKey, MaxOpenFiles: o.MaxOpenFiles, MaxCompactions: o.MaxCompactions,
		TombstoneFlushDelay: o.TrimFlushDelay, PurgeDelay: o.PurgeDelay, Compression: o.Compression,
		Fatal: o.Fatal, OnBackgroundError: o.OnBackgroundError,
		DeferCompactions: o.DeferCompactions,
	}
	if o.tune != nil {
		o.tune(&options)
	}
	return options
}
