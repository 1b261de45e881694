package pebblestore

import (
	"encoding/binary"
	"fmt"

	"tidemark"
	"tidemark/pebblestore/engine"
)

// Client times come in any order, so no search finds one. A key for each would cost an append a third more, and would
// not give the order of SeqIDs. The index therefore has a timeSet for each block of SeqIDs, in several tiers of growing
// blocks. A read skips the blocks whose sets miss its interval. DESIGN.md has more.

// ClientTimeLevel is the feature level from which client times are indexed.
const ClientTimeLevel uint32 = 22

// tier is a size of blocks. Those of tier 0 have 64 SeqIDs, and each other block has 16 of the tier below.
type tier byte

// tiers decides what is stored, as the sizes of blocks do. A block of the highest tier has 67 million SeqIDs.
const tiers tier = 6

// blockOf returns the block that has a SeqID.
func (t tier) blockOf(seq tidemark.SeqID) interval {
	mask := tidemark.SeqID(64)<<(4*t) - 1
	return interval{seq &^ mask, seq | mask}
}

// clientTimes is the part of the index that a head has.
type clientTimes struct {
	// from is the first entry that was added at ClientTimeLevel, or 0. The index knows nothing of earlier ones.
	from tidemark.SeqID
	// newest is the last entry with a client time, or 0. In each tier, its block is open and has no record yet. Blocks
	// before it are closed, and have a record unless they have no client time. open is the set of the one in tier 0.
	newest tidemark.SeqID
	open   timeSet
}

func (c *clientTimes) knows(seq tidemark.SeqID) bool { return c.from != 0 && seq >= c.from }

func (c *clientTimes) isClosed(block interval) bool { return block.last < c.newest }

func (c *clientTimes) append(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(c.from)), uint64(c.newest))
	if c.newest == 0 {
		return b
	}
	return c.open.append(b)
}

func (d *decoder) clientTimes() (c clientTimes) {
	c.from, c.newest = tidemark.SeqID(d.uvarint()), tidemark.SeqID(d.uvarint())
	if c.newest != 0 {
		c.open = d.timeSet()
		d.bad = d.bad || c.newest < c.from || c.open.empty()
	}
	d.bad = d.bad || c.from == 0
	return c
}

// appendClientTimesKey takes the last SeqID of a block.
func appendClientTimesKey(b []byte, number uint64, t tier, last tidemark.SeqID) []byte {
	return binary.BigEndian.AppendUint64(append(appendNumberPrefix(b, tableClientTimes, number), byte(t)), uint64(last))
}

func splitClientTimesKey(key []byte) (number uint64, t tier, last tidemark.SeqID, ok bool) {
	number, rest, ok := splitNumber(key)
	if !ok || len(rest) != 1+8 || tier(rest[0]) >= tiers {
		return 0, 0, 0, false
	}
	return number, tier(rest[0]), seqOfKey(key), true
}

func describeClientTimesKey(key []byte) string {
	number, t, last, ok := splitClientTimesKey(key)
	if !ok {
		return ""
	}
	return fmt.Sprintf("client times of entries %d to %d of timeline number %d", t.blockOf(last).first, last, number)
}

func decodeClientTimes(key, record []byte) (timeSet, error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return timeSet{}, err
	}
	s := d.timeSet()
	d.bad = d.bad || s.empty()
	return s, d.finish(key)
}

// indexClientTime adds the time of a new entry to the index whose head has c.
func (b *stage) indexClientTime(number uint64, c *clientTimes, seq tidemark.SeqID, t tidemark.Time) {
	if t == tidemark.NoTime || c.from == 0 {
		return
	}
	if c.newest != 0 && seq > tier(0).blockOf(c.newest).last {
		b.fail(b.closeBlocks(number, c, seq))
		c.open = timeSet{}
	}
	c.newest = seq
	c.open.add(ticksOf(t, t))
}

// closeBlocks writes the open blocks that end before a SeqID. A higher one gets what its parts have.
func (b *stage) closeBlocks(number uint64, c *clientTimes, seq tidemark.SeqID) error {
	for t := tier(0); t < tiers && t.blockOf(c.newest).last < seq; t++ {
		block, set := t.blockOf(c.newest), c.open
		if t > 0 {
			var err error
			if set, err = b.view.joinClientTimes(number, t-1, block.first); err != nil {
				return err
			}
		}
		b.key = appendClientTimesKey(b.key[:0], number, t, block.last)
		b.value = set.append(append(b.value[:0], recordVersion))
		b.engine.Set(b.key, b.value)
	}
	return nil
}

// joinClientTimes returns one set for the blocks of a tier from a SeqID on.
func (v *view) joinClientTimes(number uint64, t tier, from tidemark.SeqID) (all timeSet, err error) {
	err = v.scanSeries(appendClientTimesKey(nil, number, t, from), func(key, record []byte) (bool, error) {
		part, err := decodeClientTimes(key, record)
		for _, r := range part.ranges() {
			all.add(r)
		}
		return true, err
	})
	return all, err
}

// trimClientTimes deletes the blocks that a trim of the entries from a SeqID on, up to before another one, leaves
// without entries. Other sets stay as they are, since a set may cover too much.
func (b *stage) trimClientTimes(number uint64, c *clientTimes, from, to tidemark.SeqID) {
	for t := tier(0); t < tiers && t.blockOf(from).last < min(to, c.newest); t++ {
		b.engine.DeleteRange(engine.Range{
			Start: appendClientTimesKey(nil, number, t, from), End: appendClientTimesKey(nil, number, t, to),
		})
	}
	if to > c.newest { // no later trim would delete the records of the open blocks
		*c = clientTimes{from: c.from}
	}
}
