package logstore

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"tidemark/internal/failstop/ending"
)

// Defaults of Options.
const (
	// DefaultSlowCall is how long a call of a store may take. A disk that needs longer counts as
	// dead: a leader that waits for it would stay leader for ever.
	DefaultSlowCall = 10 * time.Second
	// DefaultSegmentBytes is the size of a WAL segment. In favour of small segments: deleting a
	// prefix frees whole segments only, and the library reads the last one when it opens the log.
	// In favour of large ones: the append after a rotation waits some milliseconds. At 20 MB/s
	// there is a rotation every three seconds.
	DefaultSegmentBytes = 64 << 20
	// DefaultCacheEntries is how many of the newest entries stay in memory. A follower reads each
	// entry again when it is committed, a leader when it sends it.
	DefaultCacheEntries = 512
	// DefaultCacheBytes bounds the size of these entries. One entry may have 512 KiB.
	DefaultCacheBytes = 4 << 20
	// DefaultMarkInterval is how long after an append the mark file is synced. A loss of power can
	// hide damage to entries that are younger; see DESIGN.md.
	DefaultMarkInterval = 100 * time.Millisecond
)

// Options says where and how a node keeps its log. Kind, Dir and Durable are required. The zero
// value of every other field means its default.
type Options struct {
	Kind Kind
	// Dir is the directory of the store. Open creates it if it does not exist.
	Dir string
	// MustExist makes Open fail if there is no store. Set it when the node is known to have had
	// one, for example because its state machine has applied entries: a node that forgot its log
	// and its votes must not take part again.
	MustExist bool
	Logger    *slog.Logger
	// Durable returns the index up to which the state machine survives a crash. No later entry is
	// ever deleted from the front of the log.
	Durable func() uint64
	// Fatal is called once, when the store can no longer be trusted. It must not return. The
	// default logs the error and exits with status 1. It may be called from any goroutine, even
	// while a call of the store hangs.
	Fatal func(error)
	// SlowCall is how long a call of a store may take without progress. A call that deletes many
	// files makes progress with each of them.
	SlowCall time.Duration
	// SegmentBytes is the size of a WAL segment, 4 KiB to 1 GiB.
	SegmentBytes int
	// CacheEntries and CacheBytes bound the number and size of the entries kept in memory.
	CacheEntries int
	CacheBytes   int
	// MarkInterval is how long after an append the mark file is synced.
	MarkInterval time.Duration
	// OnAppend, if not nil, is called after each successful append, with the number of entries,
	// their bytes of data, and the time until they were durable.
	OnAppend func(entries, bytes int, took time.Duration)
	// OnStableWrite, if not nil, is called after each write of a term or vote, with the time that
	// it took.
	OnStableWrite func(took time.Duration)
	// Disk, if not nil, observes the writes and syncs of the log and the mark.
	Disk Disk

	// checkedAtOnce is the size of applied segments up to which Open checks them. Tests lower it.
	checkedAtOnce int
	// sync syncs a file or directory. Tests replace it.
	sync func(path string) error
}

func (o Options) withDefaults() (Options, error) {
	if _, err := ParseKind(string(o.Kind)); err != nil {
		return o, err
	}
	if o.Dir == "" {
		return o, errors.New("logstore: Options.Dir is empty")
	}
	if o.Durable == nil {
		return o, errors.New("logstore: Options.Durable is nil")
	}
	if o.SegmentBytes == 0 {
		o.SegmentBytes = DefaultSegmentBytes
	}
	if o.SegmentBytes < 4<<10 || o.SegmentBytes > 1<<30 {
		return o, fmt.Errorf("logstore: Options.SegmentBytes is %d, must be 4 KiB to 1 GiB", o.SegmentBytes)
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Fatal == nil {
		logger := o.Logger
		o.Fatal = func(err error) {
			ending.Exit(1, func() { logger.Error("the raft log can no longer be trusted", "error", err) })
		}
	}
	if o.Disk == nil {
		o.Disk = realDisk{}
	}
	if o.sync == nil {
		o.sync = syncFile
	}
	setDefault(&o.checkedAtOnce, DefaultSegmentBytes)
	setDefault(&o.SlowCall, DefaultSlowCall)
	setDefault(&o.CacheEntries, DefaultCacheEntries)
	setDefault(&o.CacheBytes, DefaultCacheBytes)
	setDefault(&o.MarkInterval, DefaultMarkInterval)
	return o, nil
}

// logPath returns the path of the log, a file or a directory.
func (o Options) logPath() string { return filepath.Join(o.Dir, logName(o.Kind)) }

func logName(k Kind) string { return "log." + string(k) }

func setDefault[T int | time.Duration](v *T, d T) {
	if *v <= 0 {
		*v = d
	}
}
