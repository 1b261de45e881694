package logstore

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"tidemark/internal/planted"
)

// backend is the log store of a library, with three methods that this package needs.
type backend interface {
	raft.LogStore
	io.Closer
	// fileOf returns the path of the file that holds an entry, for error texts.
	fileOf(index uint64) string
	// deleteStep returns how many entries a prefix deletion removes in one call.
	deleteStep() uint64
	// cutPrefix is DeleteRange for the oldest entries. It leaves the files that are now unused to its
	// caller, and returns their paths.
	cutPrefix(from, to uint64) (unused []string, err error)
}

// walBackend is a log in segment files of a fixed size (hashicorp/raft-wal).
type walBackend struct {
	*wal.WAL
	dir   string
	files *walFiles
}

// openWAL opens a log that scanWAL has checked.
func openWAL(o Options, t walTail, stop *failStop) (*walBackend, error) {
	dir := o.logPath()
	if err := t.clearTorn(o.Disk); err != nil {
		return nil, err
	}
	b := &walBackend{dir: dir, files: newWALFiles(o.Disk, stop.progress)}
	if planted.Is(planted.EarlyAck) {
		b.files.deferSyncs.Store(true)
	}
	var err error
	b.WAL, err = wal.Open(dir,
		wal.WithSegmentSize(o.SegmentBytes),
		wal.WithSegmentFiler(segment.NewFiler(dir, b.files)),
		wal.WithMetaStore(&walMeta{tail: t, files: b.files}),
		wal.WithLogger(walLogger(o.Logger, func(err error) {
			_ = stop.fail(fmt.Errorf("raft log: %s: %w", dir, err))
		})))
	if err != nil {
		return nil, err
	}
	return b, nil
}

func (b *walBackend) deleteStep() uint64 { return 1 << 62 }

// cutPrefix keeps the library from removing segments. It would hold its lock for writes meanwhile, and
// sync the directory after each.
func (b *walBackend) cutPrefix(from, to uint64) (unused []string, err error) {
	b.files.deferDeletions()
	err = b.DeleteRange(from, to)
	return b.files.takeDeletions(), err
}

func (b *walBackend) fileOf(index uint64) string {
	files, err := os.ReadDir(b.dir)
	if err != nil {
		return b.dir
	}
	// Names start with the segment's first index in 20 digits, so they sort by it.
	names := []string{}
	for _, f := range files {
		if strings.HasSuffix(f.Name(), ".wal") {
			names = append(names, f.Name())
		}
	}
	i, _ := slices.BinarySearch(names, fmt.Sprintf("%020d.", index))
	if i == 0 {
		return b.dir
	}
	return filepath.Join(b.dir, names[i-1])
}

// walMeta is the library's metadata store. Load completes a rotation that a crash interrupted after
// a segment was sealed and before the metadata said so. The library would otherwise continue with
// the sealed segment, and refuse every append with ErrSealed.
type walMeta struct {
	metadb.BoltMetaDB
	tail  walTail
	files *walFiles
}

// CommitState syncs the segments before it writes metadata that calls them sealed.
func (m *walMeta) CommitState(state types.PersistentState) error {
	if err := m.files.flush(); err != nil {
		return err
	}
	return m.BoltMetaDB.CommitState(state)
}

func (m *walMeta) Load(dir string) (types.PersistentState, error) {
	state, err := m.BoltMetaDB.Load(dir)
	n := len(state.Segments)
	if err != nil || m.tail.index == 0 || n == 0 {
		return state, err
	}
	last := &state.Segments[n-1]
	if last.ID != m.tail.info.ID || !last.SealTime.IsZero() {
		return state, fmt.Errorf("segment %d is not the last one any more", m.tail.info.ID)
	}
	now := time.Now()
	last.SealTime, last.MaxIndex, last.IndexStart = now, m.tail.last, m.tail.index
	state.Segments = append(state.Segments, types.SegmentInfo{
		ID:         state.NextSegmentID,
		BaseIndex:  m.tail.last + 1,
		MinIndex:   m.tail.last + 1,
		Codec:      last.Codec,
		CreateTime: now,
		SizeLimit:  last.SizeLimit,
	})
	state.NextSegmentID++
	return state, m.CommitState(state)
}

// walLogger passes on the library's warnings, and calls failed for those that are failures. The
// library reports a failed rotation only in its log, on a goroutine of its own, and continues.
func walLogger(logger *slog.Logger, failed func(error)) hclog.Logger {
	l := hclog.NewInterceptLogger(&hclog.LoggerOptions{Output: io.Discard, Level: hclog.Off})
	l.RegisterSink(&walSink{logger, failed})
	return l
}

type walSink struct {
	logger *slog.Logger
	failed func(error)
}

func (s *walSink) Accept(_ string, level hclog.Level, msg string, args ...any) {
	switch {
	case level < hclog.Warn:
	case msg == "rotate error":
		s.failed(fmt.Errorf("making the next segment: %w", errorOf(msg, args)))
	case msg == "error closing old segment file":
		s.failed(fmt.Errorf("closing a segment that was cut off: %w", errorOf(msg, args)))
	default:
		s.logger.Warn("raft-wal: "+msg, args...)
	}
}

// errorOf returns the error among the arguments of a log line.
func errorOf(msg string, args []any) error {
	for _, a := range args {
		if err, ok := a.(error); ok {
			return err
		}
	}
	return errors.New(msg)
}
