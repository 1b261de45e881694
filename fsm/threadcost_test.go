//go:build !race

package fsm

import (
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"tidemark"
	"tidemark/internal/query"
)

// crowdedBench has ann mention bob in many replies that he does not read.
type crowdedBench struct {
	teamBench
	bob *dialogCopy
	// roots has the root of each of these replies. The first one is at the SeqID after the last root.
	roots []tidemark.SeqID
	first tidemark.SeqID
}

func newCrowdedBench(t testing.TB, threads, replies int) *crowdedBench {
	b := &crowdedBench{teamBench: newTeamBench(t), first: tidemark.SeqID(threads + 1)}
	var commands [][]byte
	for i := range threads + replies {
		var tags []string
		if i >= threads {
			b.roots = append(b.roots, tidemark.SeqID(1+i%threads))
			tags = []string{tidemark.ThreadTag(b.roots[i-threads]), "@bob"}
		}
		commands = append(commands, Append{Draft: teamDraft("ann", fmt.Sprint("m", i), tags...)}.Encode())
	}
	for some := range slices.Chunk(commands, 500) {
		b.do(some...)
	}
	b.bob = b.copyOf("bob")
	return b
}

// crowdedChanges each make the change number i.
var crowdedChanges = map[string]func(b *crowdedBench, i int){
	"message": func(b *crowdedBench, _ int) { b.say("cy") },
	"reply":   func(b *crowdedBench, i int) { b.say("cy", tidemark.ThreadTag(b.roots[i%len(b.roots)]), "@bob") },
	"recall": func(b *crowdedBench, i int) {
		recall := Revise{Draft: draft(team, fmt.Sprint("r", i), ""), SeqID: b.first + tidemark.SeqID(i), Redact: true}
		b.succeed(b.do(recall.Encode()).(ReviseResult).Err)
	},
	"mark": func(b *crowdedBench, i int) {
		b.succeed(b.update("bob", tidemark.DialogUpdate{ReadTags: threadMark(b.roots[i], b.first+tidemark.SeqID(i))}).Err)
	},
	"floor": func(b *crowdedBench, i int) {
		b.succeed(b.update("bob", tidemark.DialogUpdate{Floor: b.first + tidemark.SeqID(i)}).Err)
	},
}

// crowdedReads are what a change makes devices and hooks ask.
var crowdedReads = map[string]func(*crowdedBench){
	"sync":         func(b *crowdedBench) { b.bob.sync(b.bench) },
	"notification": func(b *crowdedBench) { b.unreadOf("bob", b.first) },
	"threads": func(b *crowdedBench) {
		_, err := b.store.Threads(&query.ThreadQuery{DialogQuery: *dialogsOf("bob", 1)})
		b.succeed(err)
	},
	"cursor": func(b *crowdedBench) {
		_, err := b.store.CursorsIn("bob", []tidemark.TimelineID{team})
		b.succeed(err)
	},
}

// allocations returns those of all reads after some changes. Each count of a thread allocates its keys.
// It runs in a bubble, since it counts for the whole process, and a recall starts a flush.
func (b *crowdedBench) allocations(change func(*crowdedBench, int), from int) (total uint64) {
	var before, after runtime.MemStats
	for i := range 4 {
		change(b, from+i)
		synctest.Wait()
		runtime.ReadMemStats(&before)
		for _, read := range crowdedReads {
			read(b)
		}
		runtime.ReadMemStats(&after)
		total += after.Mallocs - before.Mallocs
	}
	return total
}

func TestReadsDoNotCostByTheUnreadThreads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		few, many := newCrowdedBench(t, 40, 40), newCrowdedBench(t, 1200, 1200)
		for i, name := range []string{"message", "reply", "recall", "mark", "floor"} {
			least, most := few.allocations(crowdedChanges[name], 4*i), many.allocations(crowdedChanges[name], 4*i)
			if most > 2*least {
				t.Errorf("after a %s the reads allocate %d times with many threads, and %d with few", name, most, least)
			}
		}
	})
}

// A reader with a name of its own has no tally yet, so it counts everything.
func TestKeptCountsEqualFreshOnes(t *testing.T) {
	t.Parallel()
	for _, threads := range []int{1, 700} {
		b := newCrowdedBench(t, threads, 1400)
		for i, name := range slices.Repeat([]string{"message", "reply", "recall", "floor"}, 3) {
			crowdedChanges[name](b, 100*i) // a floor passes more threads than are moved one by one
			kept, err := b.store.CursorsIn("bob", []tidemark.TimelineID{team})
			b.succeed(err)
			device := tidemark.ReaderID(fmt.Sprint("bob#", i))
			b.do(Ack{Reader: device, Items: []AckItem{{Timeline: team, Floor: &kept.Cursors[0].Floor}}}.Encode())
			fresh, err := b.store.CursorsIn(device, []tidemark.TimelineID{team})
			b.succeed(err)
			if !reflect.DeepEqual(kept.Unread, fresh.Unread) || kept.Cursors[0].Mentions != fresh.Cursors[0].Mentions {
				t.Fatalf("%d threads, after a %s: %+v, want %+v", threads, name, kept, fresh)
			}
		}
	}
}

// Readers share a tally while their views differ in age. Bob has read nothing, so each view shows what it must count.
func TestConcurrentReadsCountTheirOwnViews(t *testing.T) {
	t.Parallel()
	const threads = 20
	b := newCrowdedBench(t, threads, threads)
	var readers sync.WaitGroup
	defer readers.Wait()
	var done atomic.Bool
	defer done.Store(true)
	for range 4 {
		readers.Go(func() {
			for !done.Load() {
				page, err := b.store.Dialogs(dialogsOf("bob", 1), nil, false)
				if err != nil {
					t.Error(err)
					return
				}
				d := page.Dialogs[0]
				if replies := uint64(d.Last - threads); d.Threads.Unread != replies || d.Mentions.Unread != replies {
					t.Errorf("of %d replies bob has %+v and %+v", replies, d.Threads, d.Mentions)
					return
				}
				runtime.Gosched()
			}
		})
	}
	for i := range 400 {
		crowdedChanges["reply"](b, i)
	}
}

func TestABlockedMentionMakesNoFollowerAndDoesNotCount(t *testing.T) {
	t.Parallel()
	for level, follows := range map[uint32]bool{LevelThreads: true, LevelMoves: false} {
		b := newTeamBenchAt(t, level)
		b.say("ann#phone", "@bob")
		b.say("ann", "@all")
		bob := b.copyOf("bob")
		want := func(mentions tidemark.Mentions, threads bool) {
			t.Helper()
			bob.agrees(b.bench)
			if d := bob.dialogs[team]; d.Mentions != mentions || d.Threads.Count > 0 != threads {
				t.Errorf("level %d: bob has %+v and %+v", level, d.Mentions, d.Threads)
			}
		}
		want(tidemark.Mentions{Unread: 2, Next: 1}, false)
		b.do(UpdateBlocks{"bob", tidemark.BlockChange{Block: []tidemark.Principal{"ann"}}}.Encode())
		want(tidemark.Mentions{}, false)
		b.say("cy", "thread/1")
		want(tidemark.Mentions{}, follows)
		b.say("ann", "thread/2", "@bob")
		want(tidemark.Mentions{}, follows)
		b.say("cy", "thread/2", "@bob")
		want(tidemark.Mentions{Unread: 1, Next: 5}, true)
		b.do(UpdateBlocks{"bob", tidemark.BlockChange{Unblock: []tidemark.Principal{"ann"}}}.Encode())
		want(tidemark.Mentions{Unread: map[bool]uint64{true: 4, false: 3}[follows], Next: 1}, true)
	}
}

// BenchmarkReadsWithUnreadThreads times one read after each change.
func BenchmarkReadsWithUnreadThreads(b *testing.B) {
	for _, threads := range []int{100, 10_000} {
		bench := newCrowdedBench(b, threads, threads)
		for _, change := range []string{"message", "reply"} {
			for _, read := range []string{"sync", "notification", "threads"} {
				b.Run(fmt.Sprintf("%s/%s/%d", change, read, threads), func(b *testing.B) {
					for i := 0; b.Loop(); i++ {
						b.StopTimer()
						crowdedChanges[change](bench, i)
						b.StartTimer()
						crowdedReads[read](bench)
					}
				})
			}
		}
	}
}
