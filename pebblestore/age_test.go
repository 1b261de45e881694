package pebblestore_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
	"tidemark/testbed/depth"
)

// countingFS counts the bytes of all files.
type countingFS struct {
	vfs.FS
	read, written atomic.Int64
}

type countedFile struct {
	vfs.File
	fs *countingFS
}

func (c *countingFS) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	file, err := c.FS.Open(name, options...)
	return countedFile{file, c}, err
}

func (c *countingFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := c.FS.Create(name, category)
	return countedFile{file, c}, err
}

func (f countedFile) Read(p []byte) (int, error) {
	n, err := f.File.Read(p)
	f.fs.read.Add(int64(n))
	return n, err
}

func (f countedFile) ReadAt(p []byte, at int64) (int, error) {
	f.fs.read.Add(int64(len(p)))
	return f.File.ReadAt(p, at)
}

func (f countedFile) Write(p []byte) (int, error) {
	f.fs.written.Add(int64(len(p)))
	return f.File.Write(p)
}

// The same work is given to a store, and to one with eight times the messages. A cost that is in proportion to the
// store's size would be eight times as high.
func TestCostsDoNotGrowWithTheStore(t *testing.T) {
	depth.Only(t)
	t.Parallel()
	t.Run("fresh tables", func(t *testing.T) { compareCosts(t, growth{}) })
	t.Run("merged tables", func(t *testing.T) { compareCosts(t, growth{merged: true}) })
	t.Run("more timelines", func(t *testing.T) { compareCosts(t, growth{moreTimelines: true}) })
	t.Run("filters", func(t *testing.T) { compareCosts(t, growth{filterBytes: 256 << 10}) })
}

// growth says how both stores of a comparison are filled.
type growth struct {
	merged bool
	// moreTimelines has the number of timelines grow with the messages, instead of their length.
	moreTimelines bool
	filterBytes   int64
}

func compareCosts(t *testing.T, g growth) {
	var young, aged map[string]int64
	synctest.Test(t, func(t *testing.T) { young = costsAt(t, 8000, g) })
	synctest.Test(t, func(t *testing.T) { aged = costsAt(t, 64_000, g) })
	// A block or two come and go by chance.
	const slack = 32 << 10
	for work, cost := range aged {
		t.Logf("%s: %d and %d bytes", work, young[work], cost)
		limit := young[work]*2 + slack
		if strings.Contains(work, "an old") {
			// It rewrites the overlapping tables of each level, whose number is chance. The large store has about 140.
			limit = 50 * pebblestore.SmallTableBytes
		}
		if cost > limit {
			t.Errorf("%s: %d bytes in the small store, and %d in the large one", work, young[work], cost)
		}
	}
}

func costsAt(t *testing.T, messages int, g growth) map[string]int64 {
	const active = 500
	merged := g.merged
	timelines := active
	if g.moreTimelines {
		timelines = messages / 16
	}
	disk := vfs.NewCrashableMem()
	fs := &countingFS{FS: disk}
	options := storetest.Options(t, fs)
	options.FilterBytes, options.BlockCacheBytes, options.MemtableBytes = g.filterBytes, 4<<20, 100*messages
	options.MaxCompactions = 1 // two would shape the levels by chance
	open := func(merge bool) *pebblestore.Store {
		if merged {
			options = pebblestore.WithSmallTables(options, merge)
		}
		s, err := pebblestore.Open(storetest.Dir, options)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	s := open(merged)
	defer func() { mustClose(t, s) }()
	raiseTo(t, s, pebblestore.LeanLevel)
	commit(t, s, 2, draft("conv/old", "m1", secret), draft("conv/old", "m2", "text"), draft("conv/gone", "m1", secret))
	random, sent := rand.New(rand.NewPCG(1, 2)), 0
	name := func(i int) tidemark.TimelineID { return tidemark.TimelineID(fmt.Sprintf("conv/%04d", i)) }
	chat := func(n int) {
		drafts := make([]tidemark.Draft, n)
		for i := range drafts {
			sent++
			drafts[i] = draft(name(random.IntN(timelines)), fmt.Sprintf("%012d", sent), fmt.Sprint(random.Uint64()))
			drafts[i].Sender = []string{"ann", "bob"}[random.IntN(2)]
		}
		commit(t, s, s.Applied().Index+1, drafts...)
	}
	// Both stores get as many fresh tables, whose number is bounded, and has nothing to do with their size.
	for range 4 {
		chat(messages / 4)
		if err := s.Sync(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute) // merges end
	}
	timelines = active // the same neighbours get the same work in both stores
	costs := make(map[string]int64)
	measure := func(work string, do func()) {
		time.Sleep(time.Minute) // background work ends
		read, written := fs.read.Load(), fs.written.Load()
		do()
		time.Sleep(time.Minute)
		costs[work+", read"], costs[work+", written"] = fs.read.Load()-read, fs.written.Load()-written
	}
	mustClose(t, s)
	if g.filterBytes > 0 {
		// Only a store that is larger than its memtable saves its filters.
		options.MemtableBytes = 256 << 10
		s = open(false)
		time.Sleep(time.Minute) // the filters fill
		mustClose(t, s)
	}
	// A start reads a little of each table, which is a stated exception. Only the merged store has more of them.
	start := func(work string, do func()) {
		if measure(work, do); merged {
			delete(costs, work+", read")
		}
	}
	start("a start", func() { s = open(false) })
	measure("pages", func() {
		for _, start := range []query.Range{
			{Timeline: name(1), Start: query.StartNewest}, {Timeline: name(2), Start: query.StartSeq, Seq: 2},
		} {
			start.Limit, start.MaxBytes, start.Count = 5, 1<<20, true
			if page, err := s.Read(start); err != nil || len(page.Messages) != 5 {
				t.Fatal(page, err)
			}
		}
	})
	measure("cold appends", func() {
		chat(500)
		if err := s.Sync(); err != nil {
			t.Fatal(err)
		}
	})
	measure("the erasure of a recent message", func() {
		commit(t, s, s.Applied().Index+1, draft("conv/new", "m1", secret), draft("conv/new", "m2", "not a secret"))
		redactFirst(t, s, s.Applied().Index+1, "conv/new")
		if err := s.Erase(t.Context()); err != nil {
			t.Fatal(err)
		}
	})
	chat(500)
	left := disk.CrashClone(vfs.CrashCloneCfg{})
	mustClose(t, s)
	fs.FS = left
	start("a start after a crash, and as many appends as it has lost", func() {
		s = open(false)
		chat(500)
	})
	erase := func() {
		if err := s.Erase(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if merged { // the fresh tables of the larger store are larger, and would be rewritten
		erase()
		measure("the erasure of an old message", func() {
			redactFirst(t, s, s.Applied().Index+1, "conv/old")
			erase()
		})
		measure("the deletion and erasure of an old timeline", func() {
			b := s.NewBatch()
			remove(t, b, "conv/gone", nil, 0)
			b.SetApplied(raftlog.Applied{Index: s.Applied().Index + 1, Term: 1})
			if err := b.Commit(); err != nil {
				t.Fatal(err)
			}
			erase()
		})
	}
	measure("an idle day", func() { time.Sleep(24 * time.Hour) })
	return costs
}
