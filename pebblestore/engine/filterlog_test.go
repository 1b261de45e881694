package engine

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"tidemark/testbed/crashfs"
)

// flushedKeys is the number of keys, and of series, in each flush of these tests. The third brings a new image.
const flushedKeys = 8

func loggingOptions(t *testing.T, fs FS) Options {
	o := testOptions(t, fs)
	o.MemtableBytes = 256 // any table makes the store worth saving its filters
	o.FilterBytes = 4 << 10
	return o
}

// flushNext commits the keys of the next index, flushes them, and waits for the background work of its bubble.
func flushNext(t *testing.T, db *DB) {
	t.Helper()
	index := int(db.Index())
	commitSavedKeys(t, db, uint64(index+1), index*flushedKeys, (index+1)*flushedKeys)
	mustSync(t, db)
	synctest.Wait()
}

// reopen opens a store, whose filters must have the keys of all its indexes. saved says that none had to be filled.
func reopen(t *testing.T, o Options) (db *DB, saved bool) {
	t.Helper()
	db = open(t, o)
	synctest.Wait()
	keys := db.generation.filters.of(tableFilteredHashed)
	series := db.generation.filters.of(tableFilteredSeries)
	for i := range int(db.Index()) * flushedKeys {
		entry := []byte(savedEntry(i))
		if !keys.mayHave(filterHash([]byte(savedKey(i)))) || !series.mayHave(filterHash(entry[:len(entry)-numberBytes])) {
			t.Errorf("at index %d, a filter denies name %d", db.Index(), i)
			break
		}
	}
	return db, keys.misses.Load()+series.misses.Load() == 0
}

// Power fails at each write of a flush and of the image after it, and again after the next flush.
func TestFiltersOutlastEachCrash(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := crashfs.New()
		random := rand.New(rand.NewPCG(1, 1))
		var armed atomic.Bool
		var mu sync.Mutex
		var crashes []*crashfs.FS
		db := open(t, loggingOptions(t, errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if armed.Load() && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
				mu.Lock()
				defer mu.Unlock()
				how := vfs.CrashCloneCfg{UnsyncedDataPercent: 50 * random.IntN(3), RNG: random}
				crashes = append(crashes, fs.CrashClone(how))
			}
			return nil
		}))))
		defer mustClose(t, db)
		flushNext(t, db)
		db.generation.saveFilters(true)
		for i := range 3 {
			armed.Store(i == 2)
			flushNext(t, db)
			if n := db.generation.filterLog.saved.hashBytes(); (n == 0) != (i == 2) {
				t.Fatalf("after flush %d, the file has %d bytes of hashes", i, n)
			}
		}
		armed.Store(false)
		for i, left := range crashes {
			first, saved := reopen(t, loggingOptions(t, left))
			flushNext(t, first)
			second, savedAgain := reopen(t, loggingOptions(t, left.Copy()))
			if !saved || !savedAgain {
				t.Errorf("the filters outlast crash %d: %v, and the next one: %v", i, saved, savedAgain)
			}
			mustClose(t, first)
			mustClose(t, second)
		}
	})
}

// The disk refuses everything from some write of the filters on, and later has room again.
func TestFiltersOnAFullDisk(t *testing.T) {
	t.Parallel()
	for room, refused := int64(0), true; refused; room++ {
		synctest.Test(t, func(t *testing.T) {
			fs := crashfs.New()
			var left atomic.Int64
			left.Store(1000)
			db := open(t, loggingOptions(t, errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
				writes := op.Kind.ReadOrWrite() == errorfs.OpIsWrite && op.Kind != errorfs.OpRemove
				if writes && strings.HasSuffix(strings.ToUpper(op.Path), savedFiltersName) && left.Add(-1) < 0 {
					return syscall.ENOSPC
				}
				return nil
			}))))
			defer mustClose(t, db)
			flushNext(t, db)
			left.Store(room)
			flushNext(t, db)
			db.generation.saveFilters(true)
			if _, err := fs.Stat(fs.PathJoin(db.generation.dir, nextFiltersName)); err == nil {
				t.Errorf("with room for %d writes, a part of an image is left", room)
			}
			full, _ := reopen(t, loggingOptions(t, fs.Copy()))
			mustClose(t, full)
			refused = left.Swap(1000) < 0
			flushNext(t, db)
			later, saved := reopen(t, loggingOptions(t, fs.Copy()))
			mustClose(t, later)
			if !saved || room == 0 && !refused {
				t.Errorf("with room for %d writes: refused %v, saved later %v", room, refused, saved)
			}
		})
	}
}

// loggedStore returns a store whose file has an image at index 1 and two flushes, and the file at each index.
func loggedStore(t *testing.T, fs FS) (db *DB, files [][]byte) {
	db = open(t, loggingOptions(t, fs))
	for i := range 3 {
		flushNext(t, db)
		db.generation.saveFilters(i == 0)
		files = append(files, contentOf(t, fs, db.generation.filterLog.path()))
	}
	return db, files
}

func TestDamagedFiltersAreRefused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		db, files := loggedStore(t, vfs.NewMem())
		defer mustClose(t, db)
		taken := func(file []byte, index uint64) bool {
			_, err := newFilters(testLayout().Tables, 4<<10).read(bytes.NewReader(file), recordOf(index))
			return err == nil
		}
		whole := files[2]
		for index := range uint64(5) {
			if got := taken(whole, index); got != (index >= 1 && index <= 3) {
				t.Errorf("the file is taken at index %d: %v", index, got)
			}
		}
		if taken(slices.Concat(files[0], whole[len(files[1]):]), 3) {
			t.Error("a missing flush is not noticed")
		}
		for at := range whole {
			flipped := bytes.Clone(whole)
			flipped[at] ^= 1 << (at % 8)
			if taken(flipped, 3) || taken(whole[:at], 3) {
				t.Fatalf("damage at byte %d of %d is not noticed", at, len(whole))
			}
		}
	})
}

// A second commit at an index, a migration and a snapshot bring keys without a new record.
func TestFiltersOfAnotherStateWithTheSameRecord(t *testing.T) {
	t.Parallel()
	key := savedKey(1000)
	for name, change := range map[string]func(*testing.T, *DB, *Options){
		"commit": func(t *testing.T, db *DB, _ *Options) {
			db.commitPairs(t, db.Index(), key, "x")
			mustSync(t, db)
		},
		"migration": func(_ *testing.T, _ *DB, next *Options) {
			next.Layout.Format++
			next.Layout.Migrate = func(m *Migration, _ uint32) error { return m.Set([]byte(key), []byte("x")) }
		},
		"snapshot": func(t *testing.T, db *DB, _ *Options) {
			other, _ := loggedStore(t, vfs.NewMem())
			defer mustClose(t, other)
			other.commitPairs(t, db.Index(), key, "x")
			if err := receive(t, db, streamOf(t, other), 1<<20); err != nil {
				t.Fatal(err)
			}
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			fs := crashfs.New()
			db, _ := loggedStore(t, fs)
			defer mustClose(t, db)
			next := loggingOptions(t, nil)
			change(t, db, &next)
			synctest.Wait()
			next.FS = fs.Copy()
			crashed, _ := reopen(t, next)
			defer mustClose(t, crashed)
			if crashed.value(t, key) != "x" {
				t.Errorf("the key of the %s is denied", name)
			}
		})
	}
}

// The filters grow, get crowded and are given up while their hashes are logged. The first image stays.
func TestLoggedFiltersOutgrowTheirMemory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := crashfs.New()
		var images atomic.Int32
		o := loggingOptions(t, errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind == errorfs.OpCreate && strings.HasSuffix(op.Path, nextFiltersName) && images.Add(1) > 1 {
				return syscall.ENOSPC
			}
			return nil
		})))
		o.FilterBytes = 1 << 10
		db := open(t, o)
		synctest.Wait()
		defer mustClose(t, db)
		const step = 4
		for index := step; !db.generation.filters.of(tableFilteredHashed).off.Load(); index += step {
			commitSavedKeys(t, db, uint64(index), (index-step)*flushedKeys, index*flushedKeys)
			mustSync(t, db)
			synctest.Wait()
			o.FS = fs.Copy()
			crashed, _ := reopen(t, o)
			mustClose(t, crashed)
		}
		if images.Load() < 2 {
			t.Error("the hashes have not outgrown an image")
		}
	})
}

func TestPurgeErasesLoggedHashes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := vfs.NewMem()
		db, files := loggedStore(t, fs)
		defer mustClose(t, db)
		key := []byte(savedKey(flushedKeys))
		hash := native.AppendUint64(nil, filterHash(key))
		commitOne(t, db, 4, func(b *Batch) {
			b.Delete(key)
			b.Purge(key)
		})
		mustPurge(t, db)
		before := bytes.Contains(files[2], hash)
		if now := bytes.Contains(contentOf(t, fs, db.generation.filterLog.path()), hash); now || !before {
			t.Errorf("the file has the hash before the purge: %v, and after it: %v", before, now)
		}
	})
}
