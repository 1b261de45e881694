package pebblestore

import (
	"testing"

	"tidemark"
)

// tallyOf returns a tally of so many threads with one unread reply each.
func tallyOf(threads int) threadTally {
	t := threadTally{threads: map[tidemark.SeqID]*countedThread{}}
	for i := range threads {
		t.replace(&countedThread{}, &countedThread{root: tidemark.SeqID(i + 1), unread: 1})
	}
	return t
}

func keepTally(c *threadCache, reader tidemark.ReaderID, threads int, index uint64) *cachedThreads {
	keys := userThreads{1, keyOfUser(reader.User())}
	e := &cachedThreads{keys: keys, reader: reader, tally: tallyOf(threads), since: index}
	c.add(e)
	return e
}

// Nobody reads for an erased user again, so only the writer can take the name out of the memory.
func TestTalliesEndWithTheirUserOrTimeline(t *testing.T) {
	c := &threadCache{limit: 1 << 20}
	bob := keepTally(c, "bob", 10, 1).keys
	keepTally(c, "bob#phone", 10, 1)
	keepTally(c, "bob#laptop", 10, 1)
	ann := keepTally(c, "ann", 10, 1).keys
	c.committing([]threadNote{{userThreads: bob}}, 2)
	if len(c.byUser[bob]) != 0 || len(c.byUser[ann]) != 1 {
		t.Errorf("after his removal bob has %d tallies, and ann has %d", len(c.byUser[bob]), len(c.byUser[ann]))
	}
	c.committing([]threadNote{{userThreads: userThreads{number: 1}}}, 3)
	if len(c.byUser)+len(c.byTimeline) != 0 || c.bytes != 0 {
		t.Errorf("the deleted timeline keeps %d bytes", c.bytes)
	}
	if _, serves := c.take(keepTally(c, "ann", 10, 2), 2); serves {
		t.Error("a count from before the deletion serves again")
	}
}

// A map keeps its memory when its entries are deleted.
func TestATallyThatHasShrunkPaysForItsMap(t *testing.T) {
	const most, few, entryBytes = 10_000, 4, 16
	tally := tallyOf(most)
	for root := tidemark.SeqID(few + 1); root <= most; root++ {
		tally.replace(tally.threads[root], &countedThread{root: root})
	}
	if size := tally.size(); size < most*entryBytes {
		t.Errorf("it counts as %d bytes", size)
	}
}

func TestTalliesStayWithinTheLimit(t *testing.T) {
	c := &threadCache{limit: 100 << 10}
	for _, reader := range []tidemark.ReaderID{"a", "b", "c", "d", "e", "f", "g", "h"} {
		if e := keepTally(c, reader, 100, 1); e.dropped || c.bytes > c.limit {
			t.Fatalf("with %s the cache has %d bytes; dropped: %v", reader, c.bytes, e.dropped)
		}
	}
}
