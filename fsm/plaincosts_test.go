//go:build !race

package fsm

import (
	"fmt"
	"math"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
	"tidemark/testbed/must"
)

// A caller who uses no feature of the messenger pays for none, also while other timelines use them. One more allocation
// or look-up fails this test. Change a count only on purpose, and lower it after an improvement.
func TestPlainCallsPayForNoFeature(t *testing.T) { synctest.Test(t, checkPlainCosts) }

func checkPlainCosts(t *testing.T) {
	p := newPlainCalls(t)
	for _, c := range []struct {
		call                 string
		got                  plainCost
		allocations, lookups int
	}{
		{"an append", p.appendCost(), 2, 1},
		{"an ack", p.ackCost(), 12, 4},
		{"a page of the newest 20", p.pageCost(), 12, 1},
	} {
		t.Logf("%s: %+v", c.call, c.got)
		if got := int(math.Round(c.got.allocations)); got != c.allocations {
			t.Errorf("%s makes %d allocations; recorded are %d", c.call, got, c.allocations)
		}
		if got := int(math.Round(c.got.lookups)); got != c.lookups {
			t.Errorf("%s makes %d look-ups; recorded are %d", c.call, got, c.lookups)
		}
	}
}

// The store remembers that a timeline had plain appends. That must end when its appends begin to fan out.
func TestAnAppendIsWeighedAnewWhenItsTimelineBeginsToFanOut(t *testing.T) {
	p := newPlainCalls(t)
	plain := Append{Draft: draft("conv/later", "m1", "hello")}.Encode()
	p.apply(p.entry(plain))
	if load := p.machine.Weigh(plain); load.Weight != 1 {
		t.Errorf("a plain append weighs %d", load.Weight)
	}
	must.Get(0, p.apply(p.entry(groupOfTwo("conv/later")))[0].(SetParticipantsResult).Err)
	if load := p.machine.Weigh(plain); load.Weight != 3 {
		t.Errorf("an append to two inboxes weighs %d", load.Weight)
	}
}

func groupOfTwo(id tidemark.TimelineID) []byte {
	group := SetParticipants{Timeline: id}
	group.Change.Messenger = true
	group.Change.Add = []tidemark.Join{{User: "carol", Role: tidemark.Writer}, {User: "dave", Role: tidemark.Writer}}
	return group.Encode()
}

type plainCost struct{ allocations, lookups float64 }

// plainCalls has one timeline for each command of an entry, so the entry's own costs hardly count.
type plainCalls struct {
	store   *pebblestore.Store
	machine *Machine
	index   uint64
}

const plainTimelines, plainRuns = 256, 24

func plainTimeline(n int) tidemark.TimelineID { return tidemark.TimelineID(fmt.Sprint("conv/", n)) }

func newPlainCalls(t *testing.T) *plainCalls {
	options := storetest.Options(t, vfs.NewMem())
	options.MemtableBytes = 64 << 20 // a flush would allocate in the background
	p := &plainCalls{store: must.Get(pebblestore.Open(storetest.Dir, options))}
	t.Cleanup(func() { p.store.Close() })
	p.machine = New(p.store, Options{Fatal: func(err error) { panic(err) }})
	timed := Append{Draft: draft("conv/group", "timed", "soon gone"), Participant: true}
	timed.Draft.Sender = "carol#phone"
	timed.Draft.Timer.Seconds = 3600
	p.apply(p.entry(RaiseLevel{Level: Level}.Encode()))
	results := p.apply(p.entry(groupOfTwo("conv/group"), timed.Encode()))
	must.Get(0, results[0].(SetParticipantsResult).Err)
	must.Get(0, results[1].(AppendResult).Err)
	return p
}

func (p *plainCalls) entry(commands ...[]byte) []raftlog.Entry {
	p.index++
	return []raftlog.Entry{entryOf(p.index, commands...)}
}

func (p *plainCalls) apply(entry []raftlog.Entry) []any { return p.machine.ApplyBatch(entry)[0] }

// commandCost weighs and applies commands, as a leader does. The first run, which creates records, does not count.
func (p *plainCalls) commandCost(command func(timeline tidemark.TimelineID, run int) []byte, check func(any)) plainCost {
	commands, entries := make([][][]byte, plainRuns+2), make([][]raftlog.Entry, plainRuns+2)
	for run := range commands {
		for n := range plainTimelines {
			commands[run] = append(commands[run], command(plainTimeline(n), run))
		}
		entries[run] = p.entry(commands[run]...)
	}
	run := 0
	next := func() {
		for _, c := range commands[run] {
			p.machine.Weigh(c)
		}
		for _, result := range p.apply(entries[run]) {
			check(result)
		}
		run++
	}
	next()
	before := p.store.Metrics().BatchLookups
	allocations := testing.AllocsPerRun(plainRuns, next) // it adds a run to warm up
	lookups := float64(p.store.Metrics().BatchLookups-before) / (plainRuns + 1)
	return plainCost{allocations / plainTimelines, lookups / plainTimelines}
}

func (p *plainCalls) appendCost() plainCost {
	return p.commandCost(func(timeline tidemark.TimelineID, run int) []byte {
		return Append{Draft: draft(string(timeline), fmt.Sprintf("m%04d", run), "hello")}.Encode()
	}, func(result any) { must.Get(0, result.(AppendResult).Err) })
}

func (p *plainCalls) ackCost() plainCost {
	return p.commandCost(func(timeline tidemark.TimelineID, run int) []byte {
		return Ack{Reader: "bob", Items: []AckItem{{Timeline: timeline, Read: new(tidemark.SeqID(run + 1))}}}.Encode()
	}, func(result any) { must.Get(0, result.(AckResult).Err) })
}

// pageCost reads from the tables on the disk, where each look-up is counted.
func (p *plainCalls) pageCost() plainCost {
	must.Get(0, p.store.Sync())
	synctest.Wait() // after a flush the store saves its filters in the background, which allocates
	r := query.Range{Start: query.StartNewest, Direction: query.Backward, Limit: 20, MaxBytes: 1 << 20}
	r.Timeline = plainTimeline(7)
	before := p.store.Metrics().TableSeeks
	allocations := testing.AllocsPerRun(plainRuns, func() {
		if page := must.Get(p.store.Read(r)); len(page.Messages) != r.Limit {
			panic(fmt.Sprint("the page has ", len(page.Messages), " messages"))
		}
	})
	return plainCost{allocations, float64(p.store.Metrics().TableSeeks-before) / (plainRuns + 1)}
}
