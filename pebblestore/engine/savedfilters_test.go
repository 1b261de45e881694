package engine

import (
	"fmt"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

const savedKeys = 2000

func savedKey(i int) string { return fmt.Sprintf("%ckey%06d", tableFilteredHashed, i) }

func savedEntry(i int) string { return fmt.Sprintf("%cseries%06d%08d", tableFilteredSeries, i, 1) }

func commitSavedKeys(t *testing.T, db *DB, index uint64, first, end int) {
	t.Helper()
	var pairs []string
	for i := first; i < end; i++ {
		pairs = append(pairs, savedKey(i), "x", savedEntry(i), "x")
	}
	db.commitPairs(t, index, pairs...)
}

// largeStore returns the options of a closed store whose start fills no filter, and the path of its saved ones.
func largeStore(t *testing.T) (o Options, saved string) {
	o = testOptions(t, vfs.NewMem())
	o.Compression, o.FilterBytes = CompressionNone, 16<<10
	db := open(t, o)
	db.generation.loading.Wait()
	db.commitPairs(t, 1, ordered("large"), string(make([]byte, smallStoreBytes)))
	commitSavedKeys(t, db, 2, 0, savedKeys)
	mustClose(t, db)
	return o, o.FS.PathJoin(db.generation.dir, savedFiltersName)
}

// expectSavedKeys opens a store, which must have so many complete filters and keys.
func expectSavedKeys(t *testing.T, o Options, filters uint32, keys int) *DB {
	t.Helper()
	db := open(t, o)
	<-db.generation.filtersRead
	if got := db.generation.filters.completed.Load(); got != filters {
		t.Errorf("%d filters are complete, and not %d", got, filters)
	}
	v, err := db.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	it := v.Iterator()
	defer it.Close()
	for i := range keys + 100 {
		if got := db.value(t, savedKey(i)) == "x"; got != (i < keys) {
			t.Fatalf("key %d of %d is found: %v", i, keys, got)
		}
		if got := it.SeekGE([]byte(savedEntry(i)), SameSeries); got != (i < keys) {
			t.Fatalf("series %d of %d is found: %v", i, keys, got)
		}
	}
	return db
}

func contentOf(t *testing.T, fsys FS, path string) []byte {
	t.Helper()
	file, err := fsys.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	content, err := io.ReadAll(file)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func TestFiltersOutlastAStop(t *testing.T) {
	t.Parallel()
	o, _ := largeStore(t)
	db := expectSavedKeys(t, o, 2, savedKeys)
	commitSavedKeys(t, db, 3, savedKeys, savedKeys+200)
	mustClose(t, db)
	db = expectSavedKeys(t, o, 2, savedKeys+200)
	mustClose(t, db)

	o.FilterBytes /= 4
	mustClose(t, expectSavedKeys(t, o, 0, savedKeys+200))
}

// As when a file is copied back, or a release that does not know it has run in between.
func TestFiltersOfAnEarlierStateAreNotUsed(t *testing.T) {
	t.Parallel()
	o, saved := largeStore(t)
	earlier := contentOf(t, o.FS, saved)
	db := open(t, o)
	commitSavedKeys(t, db, 3, savedKeys, savedKeys+200)
	mustClose(t, db)
	if err := writeFileSync(o.FS, saved, earlier); err != nil {
		t.Fatal(err)
	}
	mustClose(t, expectSavedKeys(t, o, 0, savedKeys+200))
	mustClose(t, expectSavedKeys(t, o, 0, savedKeys+200)) // nor are filters saved that lack keys
}

// Damage shows only when the filters have taken their memory.
func TestRefusedFiltersBeginAnew(t *testing.T) {
	t.Parallel()
	o, saved := largeStore(t)
	content := contentOf(t, o.FS, saved)
	content[len(content)-1]++
	if err := writeFileSync(o.FS, saved, content); err != nil {
		t.Fatal(err)
	}
	db := expectSavedKeys(t, o, 0, savedKeys)
	defer mustClose(t, db)
	g := db.generation
	if got, want := g.filters.free.Load(), newFilters(o.Layout.Tables, o.FilterBytes).free.Load(); got != want {
		t.Errorf("%d bytes are free, want %d", got, want)
	}
	g.loadFilter(tableFilteredHashed)
	g.loading.Wait()
	commitOne(t, db, 3, func(b *Batch) {
		denied := 0
		for i := range savedKeys {
			if !b.MayHave([]byte(savedKey(i))) {
				t.Fatalf("key %d is denied", i)
			}
			if !b.MayHave([]byte(savedKey(i) + "-")) {
				denied++
			}
		}
		if denied < savedKeys*9/10 {
			t.Errorf("only %d of %d absent keys are denied", denied, savedKeys)
		}
	})
}

// Saved filters would deny keys that exist if other bits stood for them.
func TestSavedVersionPinsTheBits(t *testing.T) {
	t.Parallel()
	f := filterOf(8 * 2 * filterBlockBytes)
	f.add(filterHash([]byte("a key")))
	var words []uint64
	for _, part := range *f.parts.Load() {
		for i := range part {
			for j := range part[i] {
				words = append(words, part[i][j].Load())
			}
		}
	}
	const want = "1 [1000000 a000000000000 80000004 0 100000000000000 0 0 0 0 0 0 0 0 0 0 0]"
	if got := fmt.Sprintf("%d %x", savedVersion, words); got != want {
		t.Errorf("raise savedVersion, and expect %s", got)
	}
}

// While a filter is filled, the writer uses it for the keys that it has passed. Other views may see deleted keys.
func TestWriterUsesTheFilledPartOfAFilter(t *testing.T) {
	t.Parallel()
	o, saved := largeStore(t)
	if err := o.FS.Remove(saved); err != nil {
		t.Fatal(err)
	}
	o.FilterBytes = 1 << 20
	db := open(t, o)
	defer mustClose(t, db)
	g := db.generation
	worker := g.events.pace.worker()
	if _, err := g.loadSome([]byte{tableFilteredHashed}, savedKeys/2, &worker); err != nil {
		t.Fatal(err)
	}
	v, err := db.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	commitOne(t, db, 3, func(b *Batch) {
		denied := 0
		for i := range savedKeys {
			absent := []byte(savedKey(i) + "-")
			if !b.MayHave([]byte(savedKey(i))) || !v.mayHave(absent) {
				t.Fatalf("key %d is denied", i)
			}
			if !b.MayHave(absent) {
				denied++
			}
		}
		if denied < savedKeys*45/100 || denied > savedKeys/2 {
			t.Errorf("%d of %d absent keys are denied by half a filter", denied, savedKeys)
		}
	})
}

// A node that has opened its store votes and copies the log. Only its batches need the filters, which may be large.
func TestOpenDoesNotWaitForSavedFilters(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o, saved := largeStore(t)
		o.FS = errorfs.Wrap(o.FS, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Path == saved && op.Kind == errorfs.OpFileRead {
				time.Sleep(time.Minute)
			}
			return nil
		}))
		began := time.Now()
		db := open(t, o)
		defer mustClose(t, db)
		for i := range savedKeys + 2*missesBeforeLoad {
			if got := db.value(t, savedKey(i)) == "x"; got != (i < savedKeys) {
				t.Fatalf("key %d is found: %v", i, got)
			}
		}
		if took := time.Since(began); took > 0 || db.Metrics().FiltersLoading != 1 {
			t.Errorf("opening and reading took %v; %d filters are loading", took, db.Metrics().FiltersLoading)
		}
		steps := db.Steps()
		b, err := db.NewBatch()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Discard()
		if b.view.filtered != 2 || db.Steps() == steps {
			t.Errorf("the first batch has %d filters, after %d steps", b.view.filtered, db.Steps()-steps)
		}
	})
}
