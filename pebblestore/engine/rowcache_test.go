package engine

import (
	"fmt"
	"testing"
	"unsafe"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestModel compares the cached rows with a model. This is about what they spare, and about views that are older.
func TestCachedRows(t *testing.T) {
	db := open(t, testOptions(t, vfs.NewMem()))
	defer mustClose(t, db)
	key, absent := []byte{tableOrdered, 'a'}, []byte{tableOrdered, 'b'}
	flush := func(write func(*Batch)) *View {
		t.Helper()
		b, err := db.NewBatch()
		if err != nil {
			t.Fatal(err)
		}
		write(b)
		if err := b.Commit(0, make([]byte, 8)); err != nil {
			t.Fatal(err)
		}
		if err := db.Sync(); err != nil {
			t.Fatal(err)
		}
		v, err := db.View()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	expect := func(what string, v *View, key []byte, want string, seeks uint64) {
		t.Helper()
		it, before := v.Iterator(), db.Metrics().TableSeeks
		defer it.Close()
		value, err := it.Find(key)
		if made := db.Metrics().TableSeeks - before; err != nil || string(value) != want || made != seeks {
			t.Errorf("%s: %q, %v by %d seeks; want %q by %d", what, value, err, made, want, seeks)
		}
	}
	old := flush(func(b *Batch) { b.Set(key, []byte("old")) })
	defer old.Close()
	expect("what was flushed", old, key, "old", 0)
	expect("a missing key", old, absent, "", 1)
	expect("that key again", old, absent, "", 0)

	newer := flush(func(b *Batch) { b.Set(key, []byte("new")) })
	defer newer.Close()
	expect("an old view", old, key, "old", 1)
	expect("a new view after it", newer, key, "new", 0)
	expect("a key that the flush lacks", newer, absent, "", 0)

	large := string(make([]byte, rowBytes))
	grown := flush(func(b *Batch) { b.Set(key, []byte(large)) })
	defer grown.Close()
	expect("a value that has grown too large", grown, key, large, 1)

	flush(func(b *Batch) { b.Set(key, []byte("small")) }).Close()
	emptied := flush(func(b *Batch) { b.DeleteRange(Range{key, absent}) })
	defer emptied.Close()
	expect("a deleted range", emptied, key, "", 1)
}

func TestRowsTakeMemoryAsTheyCome(t *testing.T) {
	t.Parallel()
	const limit, few = 24 << 20, 1000
	c := newRowCache([]byte{'k'}, limit)
	key := func(i int) []byte { return fmt.Append(nil, "k", i) }
	sizeWith := func(rows int) (size int) {
		for i := range rows {
			c.add(key(i), key(-i), 0)
		}
		for i := range c.shards {
			size += len(c.shards[i].sets) * int(unsafe.Sizeof(rowSet{}))
		}
		return size
	}
	if size := sizeWith(few); size > limit/8 {
		t.Errorf("%d rows take %d bytes", few, size)
	}
	for i := range few {
		if value, _ := c.find(key(i), 0, new([]byte)); string(value) != string(key(-i)) {
			t.Fatalf("row %d has %q", i, value)
		}
	}
	if size := sizeWith(limit / rowBytes); size > limit || size < limit*9/10 {
		t.Errorf("a full cache has %d bytes of %d", size, limit)
	}
}

// Each doubling is work for a flush and for the garbage collector.
func TestManyRowsAreNotSparse(t *testing.T) {
	t.Parallel()
	const rows = 50_000
	c := newRowCache([]byte{'k'}, 256<<20)
	for i := range rows {
		c.add(fmt.Append(nil, "k", i), nil, 0)
	}
	places, kept := 0, 0
	for i := range c.shards {
		places += len(c.shards[i].sets) * rowWays
	}
	for i := range rows {
		if _, known := c.find(fmt.Append(nil, "k", i), 0, new([]byte)); known {
			kept++
		}
	}
	if places > 3*rows || kept < rows*9/10 {
		t.Errorf("%d places keep %d of %d rows", places, kept, rows)
	}
}
