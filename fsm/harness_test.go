package fsm

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/testbed/crashfs"
)

const storeDir = "store"

// stopped is the value with which the Fatal of tests panics.
type stopped struct{ err error }

// bench is a machine for tests, on a store in memory.
type bench struct {
	t       testing.TB
	fs      *crashfs.FS
	store   *pebblestore.Store
	machine *Machine
	// roomy gives the store the memory for tens of thousands of keys, which would be slow in tiny tables.
	roomy bool
}

// newBench opens a machine on the file system, and checks the whole store when the test ends.
func newBench(t testing.TB, fs *crashfs.FS) *bench {
	b := &bench{t: t, fs: fs}
	b.open()
	t.Cleanup(func() {
		b.check()
		b.close()
	})
	return b
}

func (b *bench) open() {
	b.t.Helper()
	options := pebblestore.DefaultOptions()
	options.FS = b.fs
	// Pebble takes its memtables from this budget. With much less, each read decompresses its blocks again.
	options.BlockCacheBytes = 16 << 20
	options.MemtableBytes = 256 << 10
	if b.roomy {
		options.BlockCacheBytes = 64 << 20
		options.MemtableBytes = 16 << 20
	}
	options.Fatal = func(message string) { panic(stopped{fmt.Errorf("store: %s", message)}) }
	store, err := pebblestore.Open(storeDir, options)
	if err != nil {
		b.t.Fatal(err)
	}
	b.store = store
	b.machine = New(store, Options{Fatal: func(err error) { panic(stopped{err}) }})
}

func (b *bench) close() {
	b.t.Helper()
	if err := b.store.Close(); err != nil {
		b.t.Error(err)
	}
}

func (b *bench) reopen() {
	b.t.Helper()
	b.close()
	b.open()
}

// crash continues with the files that a loss of power would leave.
func (b *bench) crash(config vfs.CrashCloneCfg) {
	b.t.Helper()
	clone := b.fs.CrashClone(config)
	b.close()
	b.fs = clone
	b.open()
}

func (b *bench) check() {
	b.t.Helper()
	if _, err := b.store.Check(nil); err != nil {
		b.t.Errorf("the store is damaged: %v", err)
	}
}

// apply applies the entries. If the machine stops, it returns the error.
func (b *bench) apply(entries ...raftlog.Entry) (results [][]any, err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case stopped:
			err = r.err
		default:
			panic(r)
		}
	}()
	return b.machine.ApplyBatch(entries), nil
}

func (b *bench) mustApply(entries ...raftlog.Entry) [][]any {
	b.t.Helper()
	results, err := b.apply(entries...)
	if err != nil {
		b.t.Fatal(err)
	}
	return results
}

// next applies the commands in one entry, at the next index.
func (b *bench) next(commands ...[]byte) []any {
	b.t.Helper()
	return b.mustApply(entryOf(b.machine.Applied().Index+1, commands...))[0]
}

func (b *bench) heads() []tidemark.Head {
	b.t.Helper()
	page, err := b.store.Timelines("", "", tidemark.MaxListItems)
	if err != nil {
		b.t.Fatal(err)
	}
	if page.More {
		b.t.Fatal("too many timelines for one page")
	}
	var heads []tidemark.Head
	for _, described := range page.Timelines {
		heads = append(heads, described.Head)
	}
	return heads
}

// dump returns every key and value of the store as text. It closes the store, reads the database
// itself, so that it need not trust the store's answers, and opens the store again.
func (b *bench) dump() string {
	b.t.Helper()
	b.close()
	text := dumpDatabase(b.t, b.fs)
	b.open()
	return text
}

func dumpDatabase(t testing.TB, fs vfs.FS) string {
	t.Helper()
	db, err := pebble.Open(generationDir(t, fs), &pebble.Options{FS: fs, ReadOnly: true, Logger: discard{}})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	iterator, err := db.NewIter(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer iterator.Close()
	var text strings.Builder
	for iterator.First(); iterator.Valid(); iterator.Next() {
		fmt.Fprintf(&text, "%x = %x\n", iterator.Key(), iterator.Value())
	}
	if err := iterator.Error(); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// generationDir returns the directory of the current database.
func generationDir(t testing.TB, fs vfs.FS) string {
	t.Helper()
	file, err := fs.Open(fs.PathJoin(storeDir, "CURRENT"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	text, err := io.ReadAll(file)
	if err != nil {
		t.Fatal(err)
	}
	lines := bytes.Split(text, []byte("\n"))
	name, _, _ := bytes.Cut(lines[1], []byte(" "))
	return fs.PathJoin(storeDir, string(name))
}

type discard struct{}

func (discard) Infof(string, ...any)  {}
func (discard) Errorf(string, ...any) {}
func (discard) Fatalf(format string, args ...any) {
	panic(fmt.Sprintf(format, args...))
}

// entryOf returns a log entry of term 1. Its time is its index in seconds.
func entryOf(index uint64, commands ...[]byte) raftlog.Entry {
	at := tidemark.Time(index * 1e9).Go()
	return raftlog.Entry{Index: index, Term: 1, Kind: raftlog.EntryCommands, Data: AppendEntry(nil, at, commands)}
}

func draft(timeline, id, payload string) tidemark.Draft {
	return tidemark.Draft{
		Timeline: tidemark.TimelineID(timeline), ID: tidemark.MessageID(id),
		Payload: []byte(payload), ClientTime: tidemark.NoTime,
	}
}

func appendOf(timeline, id, payload string) []byte {
	return Append{Draft: draft(timeline, id, payload)}.Encode()
}

// spellingOf returns ids that mostly are UUIDs. Those of consecutive numbers differ only in case or hyphens.
func spellingOf(n int) string {
	id := fmt.Sprintf("00ab00ff-0000-7000-8000-%012x", n/3)
	switch n % 6 {
	case 1:
		return strings.ToUpper(id)
	case 2:
		return strings.ReplaceAll(id, "-", "")
	case 4, 5:
		return fmt.Sprintf("%08x%s", n, id[8:])
	}
	return id
}

// grows reports whether a command counts as one that adds to the store.
func (b *bench) grows(command []byte) bool { return b.machine.Weigh(command).Growth == raftlog.Adds }
