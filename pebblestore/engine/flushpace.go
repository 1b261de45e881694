package engine

import (
	"math/rand/v2"
	"time"
)

const (
	// flushRestFactor is how long a flush rests while it is on schedule, as a multiple of how long it has worked.
	flushRestFactor = 7
	// A flush is to end before the next memtable has filled flushShare of its room.
	flushShare = 0.5
	// It is also to end before that memtable has flushLeadBytes more than replayRate allows for. Under full load rests
	// gain nothing, and a long flush costs memory, and a longer replay after a crash.
	flushLeadBytes = 16 << 20
	// Its rests shrink as it falls behind that schedule, and end at flushSlack of the whole flush.
	flushSlack = 0.25
	// stepsAtOnce is the number of steps between two looks at the clock. They take a part of workAtOnce.
	stepsAtOnce = 512
)

// flushPace is the pace of one flush.
type flushPace struct {
	worker
	// next is the memtable that has been filling since started.
	next    *memtable
	started time.Time
	// all is the size of the memtable that is flushed, done is how much of that was written, and rested
	// is what done was at the last rest.
	all, done, rested int
	steps             int
}

func (p *pace) flush(m, next *memtable) *flushPace {
	return &flushPace{worker: p.worker(), next: next, started: time.Now(), all: m.size()}
}

// wrote is called after each key.
func (p *flushPace) wrote(n int) {
	if p.done += n; p.done-p.rested >= blockBytes {
		p.rested = p.done
		p.rest(p.restFactor())
	}
}

// step is called after each small piece of work that writes nothing, such as a comparison.
func (p *flushPace) step() {
	if p.steps++; p.steps%stepsAtOnce == 0 {
		p.rest(p.restFactor())
	}
}

func (p *flushPace) restFactor() float64 {
	filled := float64(p.next.allocated.Load())
	excess := filled - time.Since(p.started).Seconds()*replayRate
	due := max(filled/(flushShare*float64(p.next.room)), excess/flushLeadBytes)
	if due >= 1 {
		return 0
	}
	behind := due - float64(p.done)/float64(p.all)
	return flushRestFactor * min(max(1-behind/flushSlack, 0), 1)
}

// memtableRoom returns the size at which the memtable with a number is flushed. It is random, so that replicas do not
// flush and merge at the same moment, when a majority of them would be slow. They may start together, so the first one
// differs most.
func memtableRoom(most int, number uint64) int {
	spread := most / 4
	if number == 1 {
		spread = most * 3 / 4
	}
	return most - rand.IntN(spread+1)
}
