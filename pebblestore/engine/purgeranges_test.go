package engine

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestNumberOfEditsStartsNoSweep(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		db := open(t, purgeOptions(t, vfs.NewMem()))
		defer mustClose(t, db)
		key := []byte(ordered("a streamed text"))
		commitOne(t, db, 1, func(b *Batch) {
			for range 1 << 19 {
				b.Purge(key)
			}
		})
		mustSync(t, db)
		time.Sleep(purgeDelay - time.Minute)
		if db.Metrics().PurgePendingSince.IsZero() {
			t.Error("the sweep has not waited for its time")
		}
		if size := len(contentOf(t, db.fs, db.purger.log.path)); size > 100 {
			t.Errorf("one key takes %d bytes", size)
		}
	})
}

// Far more ranges come than the file has room for, also beside a purge. All keep their deadline across a restart.
func TestCondensedRangesAreAllPurged(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const keys, limit = 240, 400
		o := purgeOptions(t, vfs.NewMem())
		db := open(t, o)
		defer func() { mustClose(t, db) }()
		db.purger.log.limit = limit
		key := func(i int) string { return ordered(fmt.Sprintf("%03d", i*7%keys)) }
		for i := range keys {
			db.commitPairs(t, 1, key(i), "<<old>>")
		}
		mustSync(t, db)
		early, _ := db.View() // holds the purge up
		replace(t, db, key(0), "<<new>>")
		purged := make(chan error)
		go func() { purged <- db.Purge(t.Context()) }()
		synctest.Wait()
		since := time.Now()
		for i := 1; i < keys; i++ {
			replace(t, db, key(i), "<<new>>")
			if i%40 == 0 {
				mustSync(t, db)
				time.Sleep(time.Second)
			}
		}
		early.Close()
		if err := <-purged; err != nil {
			t.Fatal(err)
		}
		mustClose(t, db)
		file := contentOf(t, o.FS, db.purger.log.path)
		sum, ranges, ok := parsePurges(file, 1)
		if !ok || sum.all || !sum.since.Equal(since) || len(file) > limit {
			t.Errorf("the file has %d bytes and says %+v, %v", len(file), sum, ok)
		}
		for i := 1; i < keys; i++ {
			covered := false
			for _, r := range ranges {
				covered = covered || string(r.Start) <= key(i) && key(i) < string(r.End)
			}
			if !covered {
				t.Errorf("no range has %q", key(i))
			}
		}
		db = open(t, o)
		time.Sleep(purgeDelay + time.Minute)
		if files := marked(t, o.FS, "store"); files["<<old>>"] || !files["<<new>>"] {
			t.Errorf("the files have %v", files)
		}
	})
}

func TestNarrowGapsAreClosedFirst(t *testing.T) {
	t.Parallel()
	var ranges []Range
	for _, key := range []string{"aa1", "aa2", "ab1", "ba1", "ba2"} {
		ranges = append(ranges, Range{[]byte(key), []byte(key + "!")})
	}
	if got := fmt.Sprintf("%s", widenRanges(ranges)); got != "[{aa1 aa2!} {ab1 ab1!} {ba1 ba2!}]" {
		t.Error(got)
	}
}
