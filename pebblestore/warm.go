package pebblestore

import (
	"bytes"

	"tidemark/pebblestore/engine"
)

// After a start, each append or read looks its head up, and a million timelines stay slow for minutes.
// Reading heads in the order of their keys costs far less. So each lookup pays for reading some more that way. A node
// with few lookups reads nothing, and a start waits for nothing.

const (
	// lookupsBeforeWarming is the number of lookups that are accepted without it.
	lookupsBeforeWarming = 1024
	headsPerLookup       = 64
	// lookupsPerWarming is how many lookups of reads pay together, because each step begins with a seek.
	lookupsPerWarming = 16
	// maxWarmedHeads bounds what one batch waits for to a few milliseconds.
	maxWarmedHeads = 4096
)

// warming is how far the heads were read. The zero value is at their beginning.
type warming struct {
	// next is the key to continue at.
	next []byte
	// paid is the value of writer.lookups up to which lookups are used up.
	paid  uint64
	ended bool
}

// lookups counts the heads that batches and reads have not found in memory.
func (w *writer) lookups() uint64 { return w.coldHeads.Load() + w.coldReads.Load() }

// warm reads more heads into memory. iter must see the last commit, and no head may have changed since. Errors are left
// to the call that needs the head.
func (w *writer) warm(iter *engine.Iterator) {
	lookups := w.lookups() - w.warming.paid
	if w.warming.ended || lookups == 0 || w.warming.next == nil && lookups < lookupsBeforeWarming {
		return
	}
	rest := engine.Range{Start: w.warming.next, End: []byte{tableHead + 1}}
	if rest.Start == nil {
		rest.Start = []byte{tableHead}
	}
	w.warming = warming{paid: w.warming.paid + lookups, ended: true}
	// Heads that nobody has asked for must not push out those in use.
	full := func() bool { return w.heads.old.n > 0 || w.heads.young.size() > w.heads.limit/2 }
	if full() {
		return
	}
	left := lookups * headsPerLookup
	// The batches of a replay are few and large, and nobody waits for a single one.
	if !w.replaying.Load() {
		left = min(left, maxWarmedHeads)
	}
	_ = iter.EachFlushed(rest, func(key, record []byte) bool {
		if left == 0 {
			w.warming.next = bytes.Clone(key)
			w.warming.ended = false
			return false
		}
		left--
		h, summary, err := decodeSummarized(key, record)
		if err == nil && w.heads.peek(string(h.Timeline)) == nil {
			row := w.heads.add(string(h.Timeline))
			*row = headRow{summary: summary}
			row.set(&h)
		}
		return !full()
	})
}
