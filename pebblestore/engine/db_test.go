package engine

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/testbed/depth"
)

// The tables of the tests.
const (
	tableFormat byte = iota
	tableCommit
	tableOrdered
	tableSeries
	tableHashed
	tableFilteredSeries
	tableFilteredHashed
	tables
	tableUnknown = 200 // not in the layout
)

// testLayout keeps the log index as the record of a commit.
func testLayout() Layout {
	return Layout{
		Tables: []Table{
			tableOrdered: {}, tableSeries: {Shape: Series}, tableHashed: {Shape: Hashed},
			tableFilteredSeries: {Series, true}, tableFilteredHashed: {Hashed, true},
		},
		Format: 3, FormatKey: []byte{tableFormat}, CommitKey: []byte{tableCommit},
		Index: func(record []byte) (uint64, error) {
			if len(record) != 8 {
				return 0, fmt.Errorf("%w: record %x", tidemark.ErrCorrupt, record)
			}
			return binary.BigEndian.Uint64(record), nil
		},
		Create:    func() ([]byte, [][2][]byte) { return make([]byte, 8), nil },
		Installed: func(present, _ []byte) ([]byte, error) { return present, nil },
		Cuts:      []byte{tableSeries, tableFilteredSeries},
		Cached:    []byte{tableOrdered, tableHashed, tableFilteredSeries},
	}
}

func testOptions(t testing.TB, fs FS) Options {
	return Options{
		Layout: testLayout(), FS: fs, BlockCacheBytes: 1 << 20, MemtableBytes: 1 << 20, FilterBytes: 1 << 20,
		BloomBitsPerKey: 10, MaxOpenFiles: 100, MaxCompactions: 1,
		Fatal: func(message string) {
			t.Errorf("store cannot continue: %s", message)
			panic(message)
		},
	}
}

func open(t testing.TB, o Options) *DB {
	t.Helper()
	db, err := Open("store", o)
	if err != nil {
		t.Fatal(err)
	}
	return db
}

func mustClose(t testing.TB, db *DB) {
	t.Helper()
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
}

// model is what a store should hold.
type model map[string]string

func (m model) sorted() []string { return slices.Sorted(maps.Keys(m)) }

// chance makes random keys of few values, so that they meet often.
type chance struct{ *rand.Rand }

func (c chance) table() byte {
	return []byte{
		tableOrdered, tableSeries, tableHashed, tableFilteredSeries, tableFilteredHashed, tableUnknown,
	}[c.IntN(6)]
}

func (c chance) key() []byte {
	table := c.table()
	key := []byte{table}
	switch table {
	case tableSeries, tableFilteredSeries:
		key = append(key, strings.Repeat("p", 3)...) // prefixes of one length: none begins with another
		key[len(key)-1] = byte('a' + c.IntN(4))
		return binary.BigEndian.AppendUint64(key, uint64(c.IntN(30)))
	default:
		key = fmt.Appendf(key, "key %02d of the table", c.IntN(40))
		return append(key[:5+c.IntN(len(key)-4)], make([]byte, c.IntN(3))...)
	}
}

// write makes random writes to a batch and the model.
func (c chance) write(b *Batch, m model) {
	for range 1 + c.IntN(8) {
		key := c.key()
		b.PlanPrefetch(nil, key)
		if c.IntN(3) == 0 {
			b.Prefetch()
		}
		switch c.IntN(8) {
		case 0:
			b.Delete(key)
			delete(m, string(key))
		case 1:
			end := c.key()
			if end[0] = key[0]; c.IntN(4) == 0 {
				end = end[:1+c.IntN(len(end)-1)]
			}
			if bytes.Compare(key, end) >= 0 {
				continue
			}
			b.DeleteRange(Range{key, end})
			maps.DeleteFunc(m, func(k, _ string) bool { return k >= string(key) && k < string(end) })
		case 2, 3: // the next entries of a series
			for n := range 1 + c.IntN(12) {
				next := binary.BigEndian.AppendUint64([]byte{tableSeries, 'p', 'p', 'a'}, uint64(c.IntN(3)*20+n))
				b.Set(next, []byte("next"))
				m[string(next)] = "next"
			}
		default:
			value := fmt.Sprint(c.IntN(1000))[:c.IntN(2)]
			b.Set(key, []byte(value))
			m[string(key)] = value
		}
	}
}

// TestModel makes random writes to a store and to a map, with flushes, discarded batches and new starts
// in between, and reads both in all ways. Views stay as they were.
func TestModel(t *testing.T) {
	for seed := range depth.Seeds(40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			c := chance{rand.New(rand.NewPCG(seed, 77))}
			o := testOptions(t, vfs.NewMem())
			db := open(t, o)
			held := model{}
			type kept struct {
				view *View
				m    model
			}
			var views []kept
			release := func() {
				for _, k := range views {
					k.m.same(t, c, k.view)
					k.view.Close()
				}
				views = nil
			}
			for index := uint64(1); index <= 80; index++ {
				next := maps.Clone(held)
				b, err := db.NewBatch()
				if err != nil {
					t.Fatal(err)
				}
				c.write(b, next)
				next.reads(t, c, b.Iterator())
				if c.IntN(8) == 0 {
					b.Discard()
				} else if err := b.Commit(index, binary.BigEndian.AppendUint64(nil, index)); err != nil {
					t.Fatal(err)
				} else {
					held = next
				}
				switch c.IntN(12) {
				case 0:
					if err := db.Sync(); err != nil {
						t.Fatal(err)
					}
				case 1:
					release()
					mustClose(t, db)
					db = open(t, o)
				case 2:
					v, err := db.View()
					if err != nil {
						t.Fatal(err)
					}
					views = append(views, kept{v, maps.Clone(held)})
				}
				v, err := db.View()
				if err != nil {
					t.Fatal(err)
				}
				held.same(t, c, v)
				v.Close()
			}
			release()
			mustClose(t, db)
		})
	}
}

func (m model) same(t *testing.T, c chance, v *View) {
	t.Helper()
	it := v.Iterator()
	defer it.Close()
	m.reads(t, c, it)
}

// reads compares what an iterator shows with the model.
func (m model) reads(t *testing.T, c chance, it *Iterator) {
	t.Helper()
	all := m.sorted()
	var walked []string
	for table := range 256 {
		if table < int(tableOrdered) {
			continue
		}
		for ok := it.SeekGE([]byte{byte(table)}, 1); ok; ok = it.Next() {
			value, err := it.Value()
			if want := m[string(it.Key())]; err != nil || string(value) != want {
				t.Fatalf("value of %q: %q, %v; want %q", it.Key(), value, err, want)
			}
			walked = append(walked, string(it.Key()))
		}
	}
	if err := it.Err(); err != nil || !slices.Equal(walked, all) {
		t.Fatalf("walked %q, %v; want %q", walked, err, all)
	}
	for range 10 {
		key := c.key()
		value, err := it.Find(key)
		if want, exists := m[string(key)]; err != nil || (value != nil) != exists || string(value) != want {
			t.Fatalf("%q: found %q, %v; want %q, %v", key, value, err, want, exists)
		}
		scope := 1 + c.IntN(len(key)-1)
		if key[0] == tableSeries || key[0] == tableFilteredSeries {
			if scope = SameSeries; c.IntN(2) == 0 {
				scope = 1
				key = key[:1+c.IntN(len(key))]
			}
		}
		wander(t, c, it, all, key, scope)
	}
}

// wander goes to and fro from a key, within a scope.
func wander(t *testing.T, c chance, it *Iterator, all []string, key []byte, scope int) {
	t.Helper()
	prefix := string(key[:max(scope, 0)])
	if scope == SameSeries {
		prefix = string(key[:len(key)-numberBytes])
	}
	all = slices.DeleteFunc(slices.Clone(all), func(k string) bool { return !strings.HasPrefix(k, prefix) })
	at, _ := slices.BinarySearch(all, string(key))
	ok := false
	if c.IntN(2) == 0 {
		ok = it.SeekGE(key, scope)
	} else {
		at--
		ok = it.SeekLT(key, scope)
	}
	for range 12 {
		if want := at >= 0 && at < len(all); ok != want || ok && string(it.Key()) != all[at] {
			t.Fatalf("from %q in %q: at %d of %q: stands %v", key, prefix, at, all, ok)
		}
		if !ok {
			return
		}
		if c.IntN(3) == 0 {
			at--
			ok = it.Prev()
		} else {
			at++
			ok = it.Next()
		}
	}
}
