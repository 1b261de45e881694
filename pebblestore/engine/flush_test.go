package engine

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Slow batches are flushed long before the memtable is full. Idle time does not count, nor that of writing much.
func TestReplayIsBounded(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		busy, idle time.Duration
		bytes      int
		flushes    int64
	}{
		"slow":  {busy: 2 * time.Second, flushes: 3},
		"idle":  {idle: time.Hour},
		"large": {busy: 600 * time.Millisecond, bytes: 1 << 20},
	} {
		synctest.Test(t, func(t *testing.T) {
			o := testOptions(t, vfs.NewMem())
			o.MemtableBytes = 160 << 20
			db := open(t, o)
			defer mustClose(t, db)
			before := db.Metrics().Flushes
			for index := range uint64(10) {
				commitOne(t, db, index+1, func(b *Batch) {
					b.Set([]byte(ordered("a")), make([]byte, c.bytes))
					time.Sleep(c.busy)
				})
				time.Sleep(c.idle)
			}
			if m := db.Metrics(); m.Flushes-before != c.flushes || m.WriteStalls > 0 {
				t.Errorf("%s: %d flushes and %d stalls", name, m.Flushes-before, m.WriteStalls)
			}
		})
	}
}

func TestEarlyFlushOfALargeMemtableIsCut(t *testing.T) {
	t.Parallel()
	o := testOptions(t, vfs.NewMem())
	o.MemtableBytes = 160 << 20
	db := open(t, o)
	defer mustClose(t, db)
	before := db.Metrics().Tables
	db.commitPairs(t, 1, ordered("a"), string(make([]byte, cutBytes)), savedKey(1), "x")
	mustSync(t, db)
	if n := db.Metrics().Tables - before; n != 2 {
		t.Errorf("the flush has %d tables", n)
	}
}

func TestDeferredCompactions(t *testing.T) {
	t.Parallel()
	pile := func(t *testing.T, db *DB, tables int) {
		for range tables {
			db.commitPairs(t, db.Index()+1, ordered("a"), fmt.Sprint(db.Index()))
			mustSync(t, db)
		}
	}
	for name, start := range map[string]func(*testing.T, *DB){
		"the call":    func(_ *testing.T, db *DB) { db.StartCompactions() },
		"a purge":     mustPurge,
		"more tables": func(t *testing.T, db *DB) { pile(t, db, 2) },
	} {
		synctest.Test(t, func(t *testing.T) {
			o := testOptions(t, vfs.NewMem())
			o.DeferCompactions = true
			db := open(t, o)
			defer mustClose(t, db)
			pile(t, db, l0StopThreshold-2)
			time.Sleep(time.Minute)
			if n := db.Metrics().Compactions; n > 0 {
				t.Errorf("%d compactions before %s", n, name)
			}
			start(t, db)
			time.Sleep(time.Minute)
			if db.Metrics().Compactions == 0 {
				t.Errorf("no compaction after %s", name)
			}
		})
	}
}

// A busy machine makes all batches slow. Early flushes would then add tables faster than a compaction takes them away.
func TestNoEarlyFlushWhileACompactionIsDue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := heldCompactions{vfs.NewMem(), make(chan struct{})}
		o := testOptions(t, fs)
		o.MemtableBytes = 160 << 20
		db := open(t, o)
		defer mustClose(t, db)
		flushesOf := func(batches int) int64 {
			before := db.Metrics().Flushes
			for range batches {
				commitOne(t, db, db.Index()+1, func(b *Batch) {
					b.Set([]byte(ordered("a")), nil)
					time.Sleep(2 * replayTime)
				})
			}
			return db.Metrics().Flushes - before
		}
		if n := flushesOf(l0StopThreshold); n < freshTables || n > freshTables+1 {
			t.Errorf("%d flushes of %d slow batches", n, l0StopThreshold)
		}
		close(fs.release)
		time.Sleep(time.Minute)
		if n := flushesOf(3); n != 3 {
			t.Errorf("%d flushes of 3 slow batches after the compaction", n)
		}
	})
}
