package pebblestore_test

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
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

// The same work is given to a store, and to one with eight times the messages in the same timelines. A cost that is in
// proportion to the store's size would be eight times as high.
func TestCostsDoNotGrowWithTheStore(t *testing.T) {
	t.Parallel()
	var young, aged map[string]int64
	synctest.Test(t, func(t *testing.T) { young = costsAt(t, 8000) })
	synctest.Test(t, func(t *testing.T) { aged = costsAt(t, 64_000) })
	// A block or two come and go by chance.
	const slack = 32 << 10
	for work, cost := range aged {
		t.Logf("%s: %d and %d bytes", work, young[work], cost)
		if cost > young[work]*2+slack {
			t.Errorf("%s: %d bytes in the small store, and %d in the large one", work, young[work], cost)
		}
	}
}

func costsAt(t *testing.T, messages int) map[string]int64 {
	const timelines = 500
	fs := &countingFS{FS: vfs.NewMem()}
	options := storetest.Options(t, fs)
	options.FilterBytes, options.BlockCacheBytes, options.MemtableBytes = 0, 4<<20, 100*messages
	open := func() *pebblestore.Store {
		s, err := pebblestore.Open(storetest.Dir, options)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	s := open()
	defer func() { mustClose(t, s) }()
	raiseToSummaries(t, s)
	random, sent := rand.New(rand.NewPCG(1, 2)), 0
	name := func(i int) tidemark.TimelineID { return tidemark.TimelineID(fmt.Sprint("conv/", i)) }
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
	}
	costs := make(map[string]int64)
	measure := func(work string, do func()) {
		time.Sleep(time.Minute) // background work ends
		read, written := fs.read.Load(), fs.written.Load()
		do()
		time.Sleep(time.Minute)
		costs[work+", read"], costs[work+", written"] = fs.read.Load()-read, fs.written.Load()-written
	}
	mustClose(t, s)
	measure("a start", func() { s = open() })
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
	measure("an idle day", func() { time.Sleep(24 * time.Hour) })
	return costs
}
