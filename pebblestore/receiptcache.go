package pebblestore

import (
	"slices"
	"sync"

	"tidemark"
)

const (
	// maxTallies bounds the conversations in the cache. Each takes about a kilobyte.
	maxTallies = 1 << 14
	// maxPendingMoves bounds the moves that wait for all of them. One may always have leastPendingMoves.
	maxPendingMoves, leastPendingMoves = 1 << 18, 256
)

// cursorMove is a change of the marks of one cursor, or of the record of its user. One without a reader stands for the
// deletion of all cursors.
type cursorMove struct {
	number uint64
	reader tidemark.ReaderID
	// Views beyond the applied index after have the move.
	after uint64
	// before is the read mark before the move, or with ofParticipant the user's Cursor.From.
	before        tidemark.SeqID
	ofParticipant bool
}

// noteMove is called for each write of a cursor. One that does not exist has no marks.
func (b *Batch) noteMove(number uint64, before, now *tidemark.Cursor) {
	if before.Read != now.Read || before.Delivered < now.Delivered {
		b.moves = append(b.moves,
			cursorMove{number: number, reader: before.Reader, after: b.engine.Index(), before: before.Read})
	}
}

// receiptCache has the tallies of the conversations whose readers were counted lately. The writer only queues its
// moves, and the next count applies those that its view has. It is safe for concurrent use.
type receiptCache struct {
	mu      sync.Mutex
	entries map[uint64]*cachedTally
	// last has the moves of the last batch, which a new view may not have yet.
	last []cursorMove
	// pending counts the moves of all entries.
	pending int
}

type cachedTally struct {
	// mu guards tally. Its holder opens the view, so no tally is ahead of a view.
	mu    sync.Mutex
	tally *readerTally

	// receiptCache.mu guards these. With more than room moves, a scan of the cursors is cheaper.
	moves []cursorMove
	room  int
}

// committing takes the moves of a batch before any view has them.
func (c *receiptCache) committing(moves []cursorMove) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last = moves
	for _, move := range moves {
		e := c.entries[move.number]
		if e == nil {
			continue
		}
		e.moves = append(e.moves, move)
		if c.pending++; len(e.moves) > e.room {
			c.drop(move.number)
		}
	}
	c.evict()
}

// evict drops arbitrary entries until the cache is within its bounds.
func (c *receiptCache) evict() {
	for number := range c.entries {
		if len(c.entries) < maxTallies && c.pending <= maxPendingMoves {
			return
		}
		c.drop(number)
	}
}

func (c *receiptCache) drop(number uint64) {
	c.pending -= len(c.entries[number].moves)
	delete(c.entries, number)
}

// clear is for a change of the store that no moves describe.
func (c *receiptCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries = nil
	c.last = nil
	c.pending = 0
}

// entry returns that of a conversation. It gets every move that a view from now on may lack.
func (c *receiptCache) entry(number uint64, participants int) *cachedTally {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.entries[number]
	if e == nil {
		if c.evict(); c.entries == nil {
			c.entries = map[uint64]*cachedTally{}
		}
		e = &cachedTally{}
		for _, move := range c.last {
			if move.number == number {
				e.moves = append(e.moves, move)
			}
		}
		c.entries[number] = e
		c.pending += len(e.moves)
	}
	e.room = max(leastPendingMoves, 2*participants)
	return e
}

// take returns the moves of an entry up to an applied index, or false if it has missed some.
func (c *receiptCache) take(number uint64, e *cachedTally, index uint64) (moves []cursorMove, whole bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries[number] != e {
		return nil, false
	}
	moves, e.moves = e.moves, nil
	if later := slices.IndexFunc(moves, func(m cursorMove) bool { return m.after >= index }); later >= 0 {
		moves, e.moves = moves[:later], slices.Clone(moves[later:])
	}
	c.pending -= len(moves)
	return moves, !slices.ContainsFunc(moves, func(m cursorMove) bool { return m.reader == "" })
}
