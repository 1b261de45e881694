package engine

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// A compaction that rests takes four times as long. It must not rest while a call waits for it.
func TestNoRestWhileACallWaits(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		// suffix ends the names of files that Pebble creates during the wait.
		suffix string
		call   func(*DB) error
	}{
		"purge":   {".sst", func(db *DB) error { return db.Purge(t.Context()) }},
		"reclaim": {".sst", func(db *DB) error { return db.Reclaim(t.Context()) }},
	} {
		var watched atomic.Pointer[pace]
		var hurried, resting atomic.Int32
		db := open(t, testOptions(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			switch p := watched.Load(); {
			case p == nil || op.Kind != errorfs.OpCreate || !strings.HasSuffix(op.Path, c.suffix):
			case p.waiting.Load() > 0:
				hurried.Add(1)
			default:
				resting.Add(1)
			}
			return nil
		}))))
		db.commitPairs(t, 1, ordered("a"), "kept", ordered("b"), "freed")
		if err := db.Sync(); err != nil {
			t.Fatal(err)
		}
		commitOne(t, db, 2, func(b *Batch) { b.Free(Range{[]byte(ordered("b")), []byte(ordered("c"))}) })
		watched.Store(&db.events.pace)
		if err := c.call(db); err != nil {
			t.Fatal(err)
		}
		if hurried.Load() == 0 || resting.Load() > 0 {
			t.Errorf("%s: %d files were created in a hurry, and %d with rests", name, hurried.Load(), resting.Load())
		}
		mustClose(t, db)
	}
}

// slowCompactions is a disk on which compactions write 2 MB a second.
type slowCompactions struct{ FS }

type slowFile struct{ vfs.File }

func (s slowCompactions) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := s.FS.Create(name, category)
	if category == compactionCategory {
		file = slowFile{file}
	}
	return file, err
}

func (f slowFile) Write(p []byte) (int, error) {
	time.Sleep(time.Duration(len(p)) * time.Second / 2e6)
	return f.File.Write(p)
}

// A writer that is faster than compactions is slowed down a little before each batch. It never waits for a whole one.
func TestWriterIsPacedNotStopped(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := testOptions(t, slowCompactions{vfs.NewMem()})
		o.MemtableBytes, o.Compression = 128<<10, CompressionNone
		db := open(t, o)
		defer mustClose(t, db)
		random, value := rand.New(rand.NewPCG(1, 2)), strings.Repeat("x", 1000)
		var slowest time.Duration
		for index := range uint64(2000) {
			var pairs []string
			for range 4 {
				pairs = append(pairs, ordered(fmt.Sprint(random.Uint64())), value)
			}
			began := time.Now()
			db.commitPairs(t, index+1, pairs...)
			slowest = max(slowest, time.Since(began))
			time.Sleep(200 * time.Microsecond) // 20 MB a second
		}
		if m := db.Metrics(); slowest > 200*time.Millisecond || m.WriteSlowed == 0 {
			t.Errorf("the slowest batch took %v; all were slowed by %v", slowest, m.WriteSlowed)
		}
	})
}

// A store that was closed with compactions left opens without waiting for one, and then makes up for them.
func TestOpenWaitsForNoCompaction(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := testOptions(t, slowCompactions{vfs.NewMem()})
		o.Tune = func(o *pebble.Options) { o.DisableAutomaticCompactions = true }
		db := open(t, o)
		for index := range uint64(freshTables + 2) {
			db.commitPairs(t, index+1, ordered("a"), "first", ordered(fmt.Sprint("b", index)), "last")
			mustSync(t, db)
		}
		mustClose(t, db)
		o.Tune = nil
		db = open(t, o)
		defer mustClose(t, db)
		if m := db.Metrics(); m.Compactions > 0 {
			t.Errorf("Open has waited for %d compactions", m.Compactions)
		}
		if time.Sleep(time.Minute); db.Metrics().L0Sublevels >= freshTables {
			t.Error("no compaction has followed")
		}
	})
}

// Close gives a compaction up, since a large one takes longer than a stop may. That is no failure, and loses nothing.
func TestCloseWaitsForNoCompaction(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := testOptions(t, slowCompactions{vfs.NewMem()})
		o.Compression = CompressionNone
		o.OnBackgroundError = func(err error) { t.Errorf("a failure is reported: %v", err) }
		db := open(t, o)
		value := strings.Repeat("v", 100<<10)
		key := func(index uint64) string { return ordered(fmt.Sprint("b", index)) }
		index := uint64(0)
		for db.Metrics().CompactionsRunning == 0 {
			index++
			db.commitPairs(t, index, ordered("a"), "first", key(index), value, ordered("c"), "last")
			mustSync(t, db)
			synctest.Wait()
		}
		mustClose(t, db)
		o.Tune = func(o *pebble.Options) { o.DisableAutomaticCompactions = true }
		db = open(t, o)
		defer mustClose(t, db)
		if db.Metrics().L0Sublevels < freshTables {
			t.Error("Close has waited for the compaction")
		}
		for ; index > 0; index-- {
			if db.value(t, key(index)) != value {
				t.Errorf("key %d is lost", index)
			}
		}
	})
}

// Tables that overlap only their neighbours pile up in many sublevels, and Pebble sees no reason to compact them. A
// writer that waited for that would wait for ever.
func TestAChainOfTablesDoesNotSlowTheWriter(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := testOptions(t, vfs.NewMem())
		o.MemtableBytes = 128 << 10
		o.Layout.Cuts = []byte{tableOrdered, tableOrdered + 1}
		db := open(t, o)
		defer mustClose(t, db)
		key := func(n uint64) string { return ordered(fmt.Sprintf("%03d", n)) }
		value := strings.Repeat("x", 40<<10)
		for index := uint64(1); index <= l0StopThreshold+5; index++ {
			db.commitPairs(t, index, key(index), value, key(index+1), value)
			if err := db.Sync(); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			if m := db.Metrics(); m.WriteSlowed > 0 {
				t.Fatalf("with %d sublevels and %d running compactions, the writer was slowed by %v",
					m.L0Sublevels, m.CompactionsRunning, m.WriteSlowed)
			}
		}
		if m := db.Metrics(); m.L0Sublevels < l0StopThreshold {
			t.Errorf("there are only %d sublevels; the test shows nothing", m.L0Sublevels)
		}
	})
}

// heldCompactions lets no compaction create a table until release is closed.
type heldCompactions struct {
	vfs.FS
	release chan struct{}
}

func (h heldCompactions) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if category == compactionCategory {
		<-h.release
	}
	return h.FS.Create(name, category)
}

// The tables of a long compaction count until it ends, and a busy machine can add as many again meanwhile.
func TestFlushesGoOnBesideALongCompaction(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := heldCompactions{vfs.NewMem(), make(chan struct{})}
		db := open(t, testOptions(t, fs))
		defer mustClose(t, db)
		var flushes atomic.Uint64
		var writer sync.WaitGroup
		writer.Go(func() {
			for index := range uint64(3 * l0StopThreshold) {
				db.commitPairs(t, index+1, ordered("a"), "first", ordered("c"), "last")
				if err := db.Sync(); err != nil {
					t.Error(err)
				}
				flushes.Add(1)
				time.Sleep(time.Second)
			}
		})
		time.Sleep(time.Hour)
		// One more table is left from the creation of the store.
		if got := flushes.Load(); got < l0StopWhileCompacting-1 || got > l0StopWhileCompacting {
			t.Errorf("%d flushes have ended beside the compaction", got)
		}
		close(fs.release)
		writer.Wait()
	})
}

// A crash ends the compaction that was to take the tables away. A paced replay would keep the node from serving.
func TestReplayIsNotPaced(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := heldCompactions{vfs.NewMem(), make(chan struct{})}
		o := testOptions(t, fs)
		o.DeferCompactions = true
		db := open(t, o)
		defer mustClose(t, db)
		defer close(fs.release)
		slowedAfter := func(flushes int) time.Duration {
			for range flushes {
				db.commitPairs(t, db.Index()+1, ordered("a"), "first", ordered("c"), "last")
				mustSync(t, db)
				synctest.Wait() // for the compaction to begin
			}
			return db.Metrics().WriteSlowed
		}
		if slowed := slowedAfter(l0StopThreshold + 5); slowed > 0 {
			t.Errorf("the replay was slowed by %v", slowed)
		}
		if db.StartCompactions(); slowedAfter(2) == 0 {
			t.Error("the writer is not slowed after the replay")
		}
	})
}
