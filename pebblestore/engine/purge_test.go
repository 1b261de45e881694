package engine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark/testbed/depth"
)

const purgeDelay = time.Hour

func purgeOptions(t *testing.T, fs FS) Options {
	o := testOptions(t, fs)
	o.PurgeDelay, o.Compression = purgeDelay, CompressionNone
	o.Layout.Purged = []byte{tableOrdered}
	return o
}

var markedValue = regexp.MustCompile(`<<[a-z0-9-]+>>`)

// marked returns the marked values in all files below a directory.
func marked(t *testing.T, fs FS, dir string) map[string]bool {
	t.Helper()
	found := make(map[string]bool)
	names, _ := fs.List(dir) // a directory or a file may be removed meanwhile
	for _, name := range names {
		path := fs.PathJoin(dir, name)
		if info, err := fs.Stat(path); err == nil && info.IsDir() {
			for value := range marked(t, fs, path) {
				found[value] = true
			}
		} else if file, err := fs.Open(path); err == nil {
			content, err := io.ReadAll(file)
			if err := errors.Join(err, file.Close()); err != nil {
				t.Fatal(err)
			}
			for _, value := range markedValue.FindAll(content, -1) {
				found[string(value)] = true
			}
		}
	}
	return found
}

func mustSync(t *testing.T, db *DB) {
	t.Helper()
	if err := db.Sync(); err != nil {
		t.Fatal(err)
	}
}

func mustPurge(t *testing.T, db *DB) {
	t.Helper()
	if err := db.Purge(t.Context()); err != nil {
		t.Fatal(err)
	}
	if since := db.Metrics().PurgePendingSince; !since.IsZero() {
		t.Errorf("after a purge, something of %v is pending", since)
	}
}

func replace(t *testing.T, db *DB, key, value string) {
	t.Helper()
	commitOne(t, db, db.Index()+1, func(b *Batch) {
		b.Set([]byte(key), []byte(value))
		b.Purge([]byte(key))
	})
}

// Random overwrites and deletions, with flushes, views, losses of power and installs in between. After the delay, the
// files have the present values and no others.
func TestPurgeLeavesOnlyPresentValues(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(6) {
		synctest.Test(t, func(t *testing.T) { purgeAtRandom(t, rand.New(rand.NewPCG(seed, 1))) })
	}
}

func purgeAtRandom(t *testing.T, random *rand.Rand) {
	fs := vfs.NewCrashableMem()
	db := open(t, purgeOptions(t, fs))
	defer func() { mustClose(t, db) }()
	key := func(i int) []byte { return fmt.Appendf(nil, "%c%03d", tableOrdered, i) }
	const keys = 40
	var view *View
	closeView := func() {
		if view != nil {
			view.Close()
			view = nil
		}
	}
	for step := range 150 {
		at := random.IntN(keys)
		switch choice := random.IntN(40); {
		case choice < 20:
			replace(t, db, string(key(at)), fmt.Sprintf("<<value-%d>>", step))
		case choice < 23:
			commitOne(t, db, db.Index()+1, func(b *Batch) {
				r := Range{key(at), key(at + 1 + random.IntN(5))}
				b.DeleteRange(r)
				b.PurgeRange(r, 0)
			})
		case choice < 35:
			mustSync(t, db)
		case choice < 38:
			closeView()
			view, _ = db.View()
		case choice < 39:
			closeView()
			left := fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: random})
			mustClose(t, db)
			fs = left
			db = open(t, purgeOptions(t, fs))
		default:
			closeView()
			if err := receive(t, db, streamOf(t, db), 1<<20); err != nil {
				t.Fatal(err)
			}
		}
	}
	closeView()
	time.Sleep(purgeDelay + purgeDelay/2)
	files := marked(t, fs, "store")
	for i := range keys {
		value := db.value(t, string(key(i)))
		if value != "none" && !files[value] {
			t.Errorf("%s is in no file", value)
		}
		delete(files, value)
	}
	if since := db.Metrics().PurgePendingSince; len(files) > 0 || !since.IsZero() {
		t.Errorf("the files still have %v; pending since %v", files, since)
	}
}

// A merge beside an old view keeps both values in one table of the last level, which no compaction rewrites.
func TestPurgeOfBothValuesInTheLastLevel(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := purgeOptions(t, vfs.NewMem())
		db := open(t, o)
		defer mustClose(t, db)
		db.commitPairs(t, 1, ordered("a"), "<<old>>")
		mustSync(t, db)
		early, _ := db.View()
		replace(t, db, ordered("a"), "<<new>>")
		mustSync(t, db)
		if err := db.generation.compact(t.Context(), Range{[]byte{0}, []byte{255}}); err != nil {
			t.Fatal(err)
		}
		waiting, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		err := db.Purge(waiting)
		if !errors.Is(err, context.DeadlineExceeded) || db.Metrics().PurgePendingSince.IsZero() {
			t.Errorf("a purge beside a view of the old value ends with %v", err)
		}
		early.Close()
		mustPurge(t, db)
		if files := marked(t, o.FS, "store"); files["<<old>>"] || !files["<<new>>"] {
			t.Errorf("the files have %v", files)
		}
	})
}

// What is committed during a purge is left to the next one, also across a restart.
func TestPurgeBesideACommit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := purgeOptions(t, vfs.NewMem())
		db := open(t, o)
		defer func() { mustClose(t, db) }()
		db.commitPairs(t, 1, ordered("a"), "<<old-a>>", ordered("b"), "<<old-b>>")
		mustSync(t, db)
		early, _ := db.View() // holds the purge up
		replace(t, db, ordered("a"), "<<new-a>>")
		purged := make(chan error)
		go func() { purged <- db.Purge(t.Context()) }()
		synctest.Wait()
		replace(t, db, ordered("b"), "<<new-b>>")
		mustSync(t, db)
		early.Close()
		if err := <-purged; err != nil {
			t.Fatal(err)
		}
		if db.Metrics().PurgePendingSince.IsZero() {
			t.Error("the later commit is not pending")
		}
		mustClose(t, db)
		db = open(t, o)
		if db.Metrics().PurgePendingSince.IsZero() {
			t.Error("after a restart, the later commit is not pending")
		}
		mustPurge(t, db)
		if files := marked(t, o.FS, "store"); len(files) != 2 || !files["<<new-a>>"] || !files["<<new-b>>"] {
			t.Errorf("the files have %v", files)
		}
	})
}

// A purge is not done while a snapshot that is being sent has the old value.
func TestPurgeWaitsForSnapshots(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := purgeOptions(t, vfs.NewMem())
		db := open(t, o)
		defer mustClose(t, db)
		db.commitPairs(t, 1, ordered("a"), "<<old>>")
		snapshot, err := db.OpenSnapshot()
		if err != nil {
			t.Fatal(err)
		}
		replace(t, db, ordered("a"), "<<new>>")
		time.Sleep(2 * purgeDelay)
		if age := time.Since(db.Metrics().PurgePendingSince); age != 2*purgeDelay {
			t.Errorf("beside the snapshot, the pending purge is %v old", age)
		}
		if err := snapshot.Close(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		if files := marked(t, o.FS, "store"); files["<<old>>"] || !db.Metrics().PurgePendingSince.IsZero() {
			t.Errorf("the files have %v", files)
		}
	})
}

// Restarts do not postpone a purge, and a PURGE that says nothing starts one at once.
func TestPurgeAfterAStart(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func([]byte) []byte{
		"whole":              func(b []byte) []byte { return b },
		"of a former format": func([]byte) []byte { return nil },
		"torn":               func(b []byte) []byte { return b[:len(b)-1] },
		"damaged":            func(b []byte) []byte { b[len(b)-2] ^= 1; return b },
	} {
		synctest.Test(t, func(t *testing.T) {
			o := purgeOptions(t, vfs.NewMem())
			db := open(t, o)
			db.commitPairs(t, 1, ordered("a"), "<<old>>")
			mustSync(t, db)
			replace(t, db, ordered("a"), "<<new>>")
			time.Sleep(purgeDelay - time.Minute)
			mustClose(t, db)
			content, err := db.purger.log.content()
			if err == nil {
				err = writeFileSync(o.FS, "store/"+purgeName, damage(content))
			}
			if err != nil {
				t.Fatal(err)
			}
			db = open(t, o)
			defer mustClose(t, db)
			time.Sleep(30 * time.Second)
			if left := marked(t, o.FS, "store")["<<old>>"]; left != (name == "whole") {
				t.Errorf("%s: before its time, the old value is there: %v", name, left)
			}
			time.Sleep(time.Minute)
			if marked(t, o.FS, "store")["<<old>>"] {
				t.Errorf("%s: the old value is still there", name)
			}
		})
	}
}

// A purge rewrites nothing for values that no table has, nor for a snapshot without old values, and a small part of the
// store for one that a table has.
func TestPurgeWritesLittle(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := purgeOptions(t, vfs.NewMem())
		o.Tune = smallTables
		db := open(t, o)
		defer mustClose(t, db)
		key := func(i int) string { return ordered(fmt.Sprintf("%05d", i)) }
		for i := range 2000 {
			db.commitPairs(t, uint64(i+1), key(i), string(bytes.Repeat([]byte{'x'}, 2000)))
		}
		mustSync(t, db)
		if err := db.generation.compact(t.Context(), Range{[]byte{0}, []byte{255}}); err != nil {
			t.Fatal(err)
		}
		rewritten := func() uint64 {
			before := db.Metrics().CompactedBytes
			mustPurge(t, db)
			return db.Metrics().CompactedBytes - before
		}
		for i := range 200 {
			db.commitPairs(t, db.Index()+1, key(10*i)+"-new", "<<soon-replaced>>")
			replace(t, db, key(10*i)+"-new", "replaced")
		}
		if n := rewritten(); n > 0 {
			t.Errorf("%d bytes were rewritten for values that were never flushed", n)
		}
		if err := receive(t, db, streamOf(t, db), 1<<20); err != nil {
			t.Fatal(err)
		}
		if mustPurge(t, db); db.Metrics().CompactedBytes > 0 {
			t.Errorf("%d bytes were rewritten after an install", db.Metrics().CompactedBytes)
		}
		if err := db.generation.compact(t.Context(), Range{[]byte{0}, []byte{255}}); err != nil {
			t.Fatal(err)
		}
		replace(t, db, key(1000), "replaced")
		if n, all := rewritten(), uint64(db.Metrics().TableBytes); n == 0 || n > all/8 {
			t.Errorf("%d of %d bytes were rewritten for one value", n, all)
		}
	})
}

// What frees much of the store does not wait for the delay.
func TestPurgeFreesSpaceEarly(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := purgeOptions(t, vfs.NewMem())
		db := open(t, o)
		defer mustClose(t, db)
		db.commitPairs(t, 1, ordered("a"), "<<large>>")
		mustSync(t, db)
		commitOne(t, db, 2, func(b *Batch) {
			b.Delete([]byte(ordered("a")))
			b.PurgeRange(Range{[]byte(ordered("a")), []byte(ordered("b"))}, leastSpace)
		})
		time.Sleep(2 * spaceDelay)
		if files := marked(t, o.FS, "store"); len(files) > 0 {
			t.Errorf("the files have %v", files)
		}
	})
}
