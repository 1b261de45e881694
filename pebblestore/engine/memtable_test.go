package engine

import (
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark/testbed/depth"
)

// TestFlushIsWhole: the database has all of what was committed together, or nothing, whatever is committed
// meanwhile.
func TestFlushIsWhole(t *testing.T) {
	t.Parallel()
	o := testOptions(t, vfs.NewMem())
	o.MemtableBytes = 4 << 10
	db := open(t, o)
	defer mustClose(t, db)
	for i := range 400 {
		db.commitPairs(t, uint64(i+1), ordered(fmt.Sprintf("%05d", 2*i)), "x", ordered(fmt.Sprintf("%05d", 2*i+1)), "x")
		it, err := db.generation.db.NewIter(&pebble.IterOptions{LowerBound: []byte{tableOrdered}})
		if err != nil {
			t.Fatal(err)
		}
		n := 0
		for ok := it.First(); ok; ok = it.Next() {
			n++
		}
		if err := it.Close(); err != nil || n%2 != 0 || n > 2*i+2 {
			t.Fatalf("the database has %d keys of %d: %v", n, 2*i+2, err)
		}
	}
}

// TestOverwritesWithinABatch: a batch that overwrites a hashed key again and again takes no more memory, and
// nobody else sees what it does before the commit.
func TestOverwritesWithinABatch(t *testing.T) {
	t.Parallel()
	db := open(t, testOptions(t, vfs.NewMem()))
	defer mustClose(t, db)
	key := string(tableHashed) + "key"
	db.commitPairs(t, 1, key, "0000")
	b, err := db.NewBatch()
	if err != nil {
		t.Fatal(err)
	}
	b.Set([]byte(key), []byte("0001"))
	before := b.memtable.arena.size()
	for i := range 1000 {
		b.Set([]byte(key), fmt.Appendf(nil, "%04d", i))
	}
	if grown := b.memtable.arena.size() - before; grown != 0 {
		t.Errorf("1,000 overwrites take %d bytes", grown)
	}
	if value := db.value(t, key); value != "0000" {
		t.Errorf("before the commit the value is %s", value)
	}
	if err := b.Commit(2, recordOf(2)); err != nil {
		t.Fatal(err)
	}
	if value := db.value(t, key); value != "0999" {
		t.Errorf("after the commit the value is %s", value)
	}
}

// TestReadersBesideWriter: readers see each commit as a whole, in all sections, while memtables fill up and are
// flushed.
func TestReadersBesideWriter(t *testing.T) {
	commits := depth.Pick[uint64](400, 6000)
	o := testOptions(t, vfs.NewMem())
	o.MemtableBytes = 64 << 10
	db := open(t, o)
	defer mustClose(t, db)
	tables := []byte{tableOrdered, tableSeries, tableHashed, tableFilteredSeries, tableFilteredHashed}
	write := func(index uint64) {
		b, err := db.NewBatch()
		if err != nil {
			t.Fatal(err)
		}
		for _, table := range tables {
			b.Set(fmt.Appendf(nil, "%c%08d", table, index%97), recordOf(index))    // the same keys again
			b.Set(fmt.Appendf(nil, "%cs%08d", table, 1000+index), recordOf(index)) // the next entry
		}
		if err := b.Commit(index, recordOf(index)); err != nil {
			t.Fatal(err)
		}
	}
	for index := range uint64(97) {
		write(index + 1)
	}
	var stop atomic.Bool
	var readers sync.WaitGroup
	for range 3 {
		readers.Go(func() {
			for !stop.Load() {
				if err := readWhole(db, tables); err != nil {
					t.Error(err)
					return
				}
				runtime.Gosched()
			}
		})
	}
	for index := uint64(98); index < commits; index++ {
		write(index)
	}
	stop.Store(true)
	readers.Wait()
}

// readWhole checks that a view shows its last commit, and nothing of a later one.
func readWhole(db *DB, tables []byte) error {
	v, err := db.View()
	if err != nil {
		return err
	}
	defer v.Close()
	it := v.Iterator()
	defer it.Close()
	index := v.Index()
	for _, table := range tables {
		value, err := it.Find(fmt.Appendf(nil, "%c%08d", table, index%97))
		if err != nil || string(value) != string(recordOf(index)) {
			return fmt.Errorf("table %d: at %d the key has %x, %v", table, index, value, err)
		}
		last := fmt.Appendf(nil, "%cs%08d", table, 99999999)
		if !it.SeekLT(last, 2) || string(it.Key()) != fmt.Sprintf("%cs%08d", table, 1000+index) {
			return errors.Join(fmt.Errorf("table %d: the last entry is not that of %d", table, index), it.Err())
		}
		if before := index - index%50; before > 0 && (!it.Prev() || string(it.Key()) != fmt.Sprintf("%cs%08d", table, 999+index)) {
			return errors.Join(fmt.Errorf("table %d: the entry before that of %d is missing", table, index), it.Err())
		}
	}
	return nil
}

// commitOne commits a batch of its own.
func commitOne(t *testing.T, db *DB, index uint64, write func(*Batch)) {
	t.Helper()
	b, err := db.NewBatch()
	if err != nil {
		t.Fatal(err)
	}
	write(b)
	if err := b.Commit(index, binary.BigEndian.AppendUint64(nil, index)); err != nil {
		t.Fatal(err)
	}
}

// A key that a batch writes, deletes with a range, and writes again has the last value.
func TestWriteAfterRangeDeletion(t *testing.T) {
	t.Parallel()
	o := testOptions(t, vfs.NewMem())
	db := open(t, o)
	for _, table := range []byte{tableOrdered, tableHashed, tableFilteredHashed, tableUnknown} {
		key := []byte{table, 'k'}
		commitOne(t, db, uint64(table), func(b *Batch) {
			b.Set(key, []byte("old"))
			b.DeleteRange(Range{key, []byte{table, 'l'}})
			b.Set(key, []byte("new"))
			if value, err := b.Iterator().Find(key); string(value) != "new" || err != nil {
				t.Errorf("table %d: the batch finds %q, %v", table, value, err)
			}
		})
		for range 2 {
			view, err := db.View()
			if err != nil {
				t.Fatal(err)
			}
			it := view.Iterator()
			if value, err := it.Find(key); string(value) != "new" || err != nil {
				t.Errorf("table %d: a view finds %q, %v", table, value, err)
			}
			it.Close()
			view.Close()
			mustClose(t, db) // which flushes
			db = open(t, o)
		}
	}
	mustClose(t, db)
}

// Close ends although no compaction does, as on a full disk, and flushes would wait for one.
func TestCloseWithoutCompactions(t *testing.T) {
	t.Parallel()
	o := testOptions(t, vfs.NewMem())
	o.Tune = func(p *pebble.Options) { p.DisableAutomaticCompactions = true }
	db := open(t, o)
	index := uint64(1)
	for ; db.Metrics().L0Sublevels < l0StopThreshold; index++ {
		commitOne(t, db, index, func(b *Batch) { b.Set([]byte{tableOrdered, 'k'}, []byte{byte(index)}) })
		if err := db.Sync(); err != nil {
			t.Fatal(err)
		}
	}
	commitOne(t, db, index, func(b *Batch) { b.Set([]byte{tableOrdered, 'k'}, []byte("last")) })
	mustClose(t, db)
}
