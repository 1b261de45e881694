package backup

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Backup is what a stream holds.
type Backup struct {
	// Index is the log index that all of it is as of.
	Index uint64
	// Time is the cluster clock at that index.
	Time      time.Time
	Timelines []Timeline
	// Runs are those of all timelines.
	Runs []Run
}

// Timeline is one that has messages, in byte order of the names.
type Timeline struct {
	Name string
	// First and Last are the SeqIDs that it holds, all of them: as messages, or in runs.
	First, Last uint64
	// Digest is that of the message Last, in hexadecimal digits.
	Digest string
}

// Tables of the database, the first byte of a key.
const (
	tableApplied = 0x01
	tableHead    = 0x03
	tableMessage = 0x04
	tableRun     = 0x19
)

// digestAt is where a message record has its digest.
const (
	digestAt    = 10
	digestBytes = 16
)

// Parse reads a whole stream. Every error is ErrDamaged.
func Parse(stream []byte) (*Backup, error) {
	applied, files, err := parse(stream)
	if err != nil {
		return nil, err
	}
	b, err := open(applied, files)
	if err != nil && !errors.Is(err, ErrDamaged) {
		err = fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return b, err
}

// dir is where the database is in its file system.
const dir = "backup"

// unpack puts the files into memory.
func unpack(files []file) (*vfs.MemFS, error) {
	fs := vfs.NewMem()
	if err := fs.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	for _, f := range files {
		w, err := fs.Create(fs.PathJoin(dir, f.name), vfs.WriteCategoryUnspecified)
		if err != nil {
			return nil, err
		}
		// A file may change what it is given to write.
		_, err = w.Write(slices.Clone(f.content))
		if err = errors.Join(err, w.Close()); err != nil {
			return nil, err
		}
	}
	return fs, nil
}

// open opens the files as a database in memory.
func open(applied []byte, files []file) (b *Backup, err error) {
	fs, err := unpack(files)
	if err != nil {
		return nil, err
	}
	db, err := pebble.Open(dir, &pebble.Options{
		FS: fs, ReadOnly: true, ErrorIfNotExists: true, FormatMajorVersion: pebble.FormatNewest, Logger: silent{},
		// Without this, the logger would be told that a damaged block is fatal.
		EventListener: &pebble.EventListener{DataCorruption: func(pebble.DataCorruptionInfo) {}},
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	return read(db, applied)
}

// silent is a logger for a database whose errors are returned.
type silent struct{}

func (silent) Infof(string, ...any)              {}
func (silent) Errorf(string, ...any)             {}
func (silent) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }

// read reads what all timelines hold.
func read(db *pebble.DB, applied []byte) (b *Backup, err error) {
	held, closer, err := db.Get([]byte{tableApplied})
	if err != nil {
		return nil, fmt.Errorf("applied record: %w", err)
	}
	same := bytes.Equal(held, applied)
	if err := closer.Close(); err != nil {
		return nil, err
	}
	if !same || len(applied) < 9 {
		return nil, damaged("its header and its database do not name the same applied index")
	}
	b = &Backup{Index: binary.BigEndian.Uint64(applied[1:]), Time: timeOf(applied)}
	heads, err := db.NewIter(&pebble.IterOptions{LowerBound: []byte{tableHead}, UpperBound: []byte{tableHead + 1}})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, heads.Close()) }()
	for heads.First(); heads.Valid(); heads.Next() {
		record, err := heads.ValueAndErr()
		if err != nil {
			return nil, err
		}
		t, runs, err := readTimeline(db, string(heads.Key()[1:]), record)
		if err != nil {
			return nil, err
		}
		b.Runs = append(b.Runs, runs...)
		if t.First <= t.Last {
			b.Timelines = append(b.Timelines, t)
		}
	}
	return b, heads.Error()
}

// readTimeline reads the head of a timeline and its runs, and whether its messages are as those say.
func readTimeline(db *pebble.DB, name string, record []byte) (t Timeline, runs []Run, err error) {
	p := parser{rest: record}
	p.take(1) // version
	number := p.uvarint()
	t = Timeline{Name: name, First: p.uvarint(), Last: p.uvarint()}
	p.uvarint() // bytes
	p.take(8 + 8)
	digest := p.take(digestBytes)
	if p.bad {
		return t, nil, damaged("the head of timeline %q is too short", name)
	}
	t.Digest = hex.EncodeToString(digest)
	if runs, err = readRuns(db, name, number); err != nil {
		return t, nil, err
	}
	return t, runs, checkMessages(db, &t, number, digest, runs)
}

// checkMessages checks that each SeqID of a timeline is a message or in a run, and not both. The last is a message.
func checkMessages(db *pebble.DB, t *Timeline, number uint64, digest []byte, runs []Run) (err error) {
	messages, err := db.NewIter(bounds(tableMessage, number))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, messages.Close()) }()
	next := t.First
	for messages.First(); messages.Valid(); messages.Next() {
		for ; len(runs) > 0 && runs[0].First == next; runs = runs[1:] {
			next = runs[0].Last + 1
		}
		if key := messages.Key(); seqOf(key) != next {
			return damaged("timeline %q holds the key %x, where message %d is expected", t.Name, key, next)
		}
		if next == t.Last {
			message, err := messages.ValueAndErr()
			if err != nil {
				return err
			}
			if len(message) < digestAt+digestBytes || !bytes.Equal(message[digestAt:digestAt+digestBytes], digest) {
				return damaged("the digest of timeline %q is not that of its last message, %d", t.Name, t.Last)
			}
		}
		next++
	}
	switch {
	case messages.Error() != nil:
		return messages.Error()
	case len(runs) > 0:
		return damaged("timeline %q has a run of %d to %d, where none fits", t.Name, runs[0].First, runs[0].Last)
	case next != t.Last+1:
		return damaged("timeline %q holds messages up to %d, and its head says %d", t.Name, next-1, t.Last)
	}
	return nil
}
