package engine

import (
	"bytes"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// Layout describes what a caller keeps in the store. The engine knows keys and values as bytes only.
type Layout struct {
	// Tables describes the tables by their first byte. Keys whose first byte is not among them are
	// Ordered.
	Tables []Table
	// Format is the version of the keys and values. It is kept under FormatKey as a big-endian
	// uint32, and in the file CURRENT. Open refuses a higher one.
	Format    uint32
	FormatKey []byte
	// CommitKey is where each flush keeps the record of the last commit that it holds. Its table has
	// no other key.
	CommitKey []byte
	// Index returns the log index in such a record. Its errors wrap tidemark.ErrCorrupt or
	// ErrNewerFormat.
	Index func(record []byte) (uint64, error)
	// Create returns the first commit record of a new store, and its other keys and values.
	Create func() (record []byte, pairs [][2][]byte)
	// Migrate brings a store of an older format to Format. It may be interrupted by a crash, and
	// starts anew then.
	Migrate func(m *Migration, from uint32) error
	// Installed returns the record that replaces the present one when a received snapshot is
	// installed. announced is the record that the stream began with. Installed refuses a snapshot
	// whose two records do not belong together.
	Installed func(present, announced []byte) ([]byte, error)
	// Time, if not nil, returns when the writes of a commit record were first made, or zero. Options.PurgeDelay
	// counts from then, also if the caller's log is applied again.
	Time func(record []byte) time.Time
	// Purged are the tables that a purge searches if it does not know the keys, as in an installed snapshot. nil
	// means all.
	Purged []byte
	// Cuts are tables, in rising order, whose keys never share a file with lower ones. Compactions then take the
	// parts one by one, and the filter of a file has one kind of key.
	Cuts []byte
	// Cached are the tables whose lookups on the disk are remembered, as far as a key and its value are small.
	Cached []byte
}

// timeOf returns the time of a commit record, or the present one if that is earlier.
func (l *Layout) timeOf(record []byte) time.Time {
	now := time.Now()
	if l.Time == nil {
		return now
	}
	if t := l.Time(record); !t.IsZero() && t.Before(now) {
		return t
	}
	return now
}

// purged returns the keys of Purged.
func (l *Layout) purged() (ranges []Range) {
	if l.Purged == nil {
		return []Range{{[]byte{0}, bytes.Repeat([]byte{0xff}, 1<<10)}}
	}
	for _, table := range l.Purged {
		ranges = append(ranges, Range{[]byte{table}, []byte{table + 1}})
	}
	return ranges
}

// spanPolicy makes compactions end their tables at Cuts.
func (l *Layout) spanPolicy(start []byte) (policy pebble.SpanPolicy, end []byte, err error) {
	for _, cut := range l.Cuts {
		if len(start) == 0 || start[0] < cut {
			return policy, []byte{cut}, nil
		}
	}
	return policy, nil, nil
}

// Table describes a table.
type Table struct {
	Shape Shape
	// Filter keeps the keys of a Hashed table, or the prefixes of a table of Series, in a filter in
	// memory, which answers lookups of those that do not exist.
	Filter bool
}

func (l *Layout) table(first byte) Table {
	if int(first) < len(l.Tables) {
		return l.Tables[first]
	}
	return Table{}
}

// Migration changes a store before anybody else uses it. Writes are committed in pieces.
type Migration struct {
	db     *pebble.DB
	events *events
	out    *pebble.Batch
}

// migrationBytes bounds one piece.
const migrationBytes = 1 << 20

// Each calls visit with each key that begins with prefix, in order, as of the call.
func (m *Migration) Each(prefix []byte, visit func(key, value []byte) error) error {
	end := append([]byte{}, prefix...)
	end[len(end)-1]++
	iter, err := m.db.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: end})
	if err != nil {
		return err
	}
	defer func() { _ = iter.Close() }() // its error is that of the last positioning
	for ok := iter.First(); ok; ok = iter.Next() {
		value, err := iter.ValueAndErr()
		if err == nil {
			err = visit(iter.Key(), value)
		}
		if err != nil {
			return err
		}
	}
	return iter.Error()
}

// Set sets a key.
func (m *Migration) Set(key, value []byte) error {
	if err := m.out.Set(key, value, nil); err != nil || m.out.Len() < migrationBytes {
		return err
	}
	return m.commit(pebble.NoSync)
}

// DeleteRange deletes a range of keys.
func (m *Migration) DeleteRange(r Range) error { return m.out.DeleteRange(r.Start, r.End, nil) }

func (m *Migration) commit(how *pebble.WriteOptions) error {
	err := m.events.guard("migrate", func() error { return m.out.Commit(how) })
	if closeErr := m.out.Close(); err == nil {
		err = closeErr
	}
	m.out = m.db.NewBatch()
	return err
}
