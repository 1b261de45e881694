package engine

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// pacedFlush plays the flush of 160 MiB that takes 1.6 s of work, while the next memtable fills at a rate. It returns
// the size of that at the end, and the most milliseconds of work within any 100.
func pacedFlush(p *pace, bytesPerSecond float64) (filled float64, busiest int) {
	const room, milliseconds = 160 << 20, 1600
	next := &memtable{room: room}
	f := &flushPace{worker: p.worker(), next: next, started: time.Now(), all: room}
	work := map[time.Duration]int{}
	for range milliseconds {
		window := time.Since(f.started).Truncate(100 * time.Millisecond)
		work[window]++
		busiest = max(busiest, work[window])
		time.Sleep(time.Millisecond)
		next.allocated.Store(uint64(time.Since(f.started).Seconds() * bytesPerSecond))
		f.wrote(room / milliseconds)
	}
	return float64(next.allocated.Load()), busiest
}

func TestFlushIsSpreadUnlessTheLoadIsFull(t *testing.T) {
	t.Parallel()
	const mib = 1 << 20
	for name, c := range map[string]struct {
		rate, mostFilled          float64
		awaited                   bool
		leastBusiest, mostBusiest int
	}{
		"idle":      {leastBusiest: 12, mostBusiest: 13},
		"steady":    {rate: 6 * mib, mostFilled: 80 * mib, leastBusiest: 12, mostBusiest: 14},
		"full load": {rate: 25 * mib, mostFilled: 50 * mib, leastBusiest: 100, mostBusiest: 100},
		"awaited":   {rate: mib, mostFilled: 2 * mib, awaited: true, leastBusiest: 100, mostBusiest: 100},
	} {
		synctest.Test(t, func(t *testing.T) {
			var p pace
			if c.awaited {
				defer p.hurry()()
			}
			filled, busiest := pacedFlush(&p, c.rate)
			if filled > c.mostFilled || busiest < c.leastBusiest || busiest > c.mostBusiest {
				t.Errorf("%s: the flush ends at %.0f MiB, and works up to %d %% of the time", name, filled/mib, busiest)
			}
		})
	}
}

// Sorting is a large part of a flush. It must rest too, and hold up no reader meanwhile.
func TestFlushSortsInSteps(t *testing.T) {
	t.Parallel()
	const keys = 1000
	db := open(t, testOptions(t, vfs.NewMem()))
	defer mustClose(t, db)
	commitOne(t, db, 1, func(b *Batch) {
		for i := range keys {
			b.Set(fmt.Append([]byte{tableHashed}, i), nil)
		}
	})
	g := db.present()
	m := g.state.active
	f := g.events.pace.flush(m, m)
	if _, err := g.writeTables(m, m.last.Load(), f); err != nil || f.steps < 2*keys {
		t.Errorf("%d steps for %d keys: %v", f.steps, keys, err)
	}

	var o order
	key := func(number uint32) []byte { return fmt.Append(nil, keys-number) }
	var read []orderedItem
	o.prepare(keys, key, func() { read = o.sorted(keys/2, key) })
	if len(read) != keys/2 || !slices.Equal(o.items, new(order).sorted(keys, key)) {
		t.Errorf("a reader has got %d keys, and the order has %d", len(read), len(o.items))
	}
}

func TestFirstFlushesAreSpreadOverTheMemtable(t *testing.T) {
	t.Parallel()
	const most = 1000
	var first, later []int
	for range 1000 {
		first, later = append(first, memtableRoom(most, 1)), append(later, memtableRoom(most, 2))
	}
	if least := slices.Min(first); least < most/4 || least > most/3 || slices.Max(first) > most {
		t.Errorf("first memtables have %d to %d bytes", least, slices.Max(first))
	}
	if least := slices.Min(later); least < most*3/4 || slices.Max(later) > most {
		t.Errorf("later memtables have %d to %d bytes", least, slices.Max(later))
	}
}
