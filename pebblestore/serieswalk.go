package pebblestore

import (
	"encoding/binary"
	"math"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// seekSteps is about how many steps of an iterator cost as much as one seek.
const seekSteps = 8

// course is what the walks of one page share.
type course struct {
	view      *view
	within    interval
	direction query.Direction
	// work counts steps, and seekSteps for each seek.
	work int
	// err is the first error. The results of walks mean nothing after it.
	err error
	// iterators are closed with the course.
	iterators []*engine.Iterator
}

func (c *course) close() {
	for _, iter := range c.iterators {
		iter.Close()
	}
}

func (c *course) fail(err error) {
	if c.err == nil {
		c.err = err
	}
}

// after returns the SeqID that is n entries further in the direction of the read.
func (c *course) after(seq, n tidemark.SeqID) tidemark.SeqID {
	if c.direction == query.Backward {
		return seq - n
	}
	return seq + n
}

// end returns a SeqID that is further than all entries.
func (c *course) end() tidemark.SeqID {
	if c.direction == query.Backward {
		return 0
	}
	return math.MaxUint64
}

// nearest returns the first entry from a SeqID on that one of some series has, and its walk; or the end and nil.
func (c *course) nearest(walks []*seriesWalk, seq tidemark.SeqID) (first tidemark.SeqID, in *seriesWalk) {
	first = c.end()
	for _, w := range walks {
		if at := w.reach(seq); at != first && (at > first) == (c.direction == query.Backward) {
			first, in = at, w
		}
	}
	return first, in
}

// gallop returns the furthest entry for which holds is true, or one at most seekSteps before it. holds must be true
// from seq up to some entry, and false after that. It is called about twice for each doubling of the distance.
func (c *course) gallop(seq tidemark.SeqID, holds func(tidemark.SeqID) bool) tidemark.SeqID {
	for stride, growing := tidemark.SeqID(seekSteps), true; stride >= seekSteps; {
		c.work += seekSteps
		if to := c.after(seq, stride); c.within.has(to) && holds(to) {
			seq = to
		} else {
			growing = false
		}
		if growing {
			stride *= 2
		} else {
			stride /= 2
		}
	}
	return seq
}

// stretch has the entries for which one key of a series stands. It has both ends of its interval.
type stretch struct {
	interval
	// Bit i of holes is set if the stretch lacks the SeqID last-i.
	holes uint64
	// ordinal is that of the last entry, in the index of senders.
	ordinal uint64
}

func (s span) stretch() stretch {
	return stretch{interval: interval{s.first(), s.last}, holes: ^s.entries}
}

func stretchOfSpan(key, value []byte) (stretch, error) {
	s, err := decodeSpan(key, value)
	return s.stretch(), err
}

func stretchOfSent(key, value []byte) (stretch, error) {
	ordinal, run, err := decodeSent(key, value)
	last := seqOfKey(key)
	return stretch{interval: interval{last + 1 - tidemark.SeqID(run), last}, ordinal: ordinal}, err
}

// seriesWalk follows a series whose keys end in a SeqID. It has an iterator of its own, so several walks take turns
// without a seek for each turn.
type seriesWalk struct {
	course *course
	// key is any key of the series. It is nil if the series has only the stretch that the walk begins with.
	key []byte
	// decode is nil if each key stands for one entry.
	decode func(key, value []byte) (stretch, error)
	iter   *engine.Iterator
	// at is the stretch of the present key, or zero before the first seek.
	at    stretch
	ended bool
}

// reach returns the first entry of the series from a SeqID on, or the end of the course. No call may ask for an earlier
// SeqID than the call before.
func (w *seriesWalk) reach(seq tidemark.SeqID) tidemark.SeqID {
	c := w.course
	backward := c.direction == query.Backward
	for steps := 0; !w.ended; steps++ {
		if w.at.last != 0 && ((backward && w.at.first <= seq) || (!backward && seq <= w.at.last)) {
			seq = min(max(seq, w.at.first), w.at.last)
			for w.at.holes>>(w.at.last-seq)&1 != 0 {
				seq = c.after(seq, 1)
			}
			return seq
		}
		switch c.work++; {
		case w.key == nil:
			w.ended = true
		case w.iter == nil || steps == seekSteps:
			w.seek(seq)
		case backward:
			w.load(w.iter.Prev())
		default:
			w.load(w.iter.Next())
		}
	}
	return c.end()
}

func (w *seriesWalk) seek(seq tidemark.SeqID) {
	c := w.course
	if c.work += seekSteps; w.iter == nil {
		w.iter = c.view.iter.Clone()
		c.iterators = append(c.iterators, w.iter)
	}
	number := w.key[len(w.key)-8:]
	// A stretch has the key of its last entry, so one that has seq may have a later key.
	if c.direction == query.Forward || w.decode != nil {
		binary.BigEndian.PutUint64(number, uint64(seq))
		w.load(w.iter.SeekGE(w.key, engine.SameSeries))
		if c.direction == query.Forward || (!w.ended && w.at.first <= seq) {
			return
		}
	}
	binary.BigEndian.PutUint64(number, uint64(seq)+1)
	w.load(w.iter.SeekLT(w.key, engine.SameSeries))
}

// load takes over the iterator's position.
func (w *seriesWalk) load(positioned bool) {
	if w.ended = !positioned; w.ended {
		if err := w.iter.Err(); err != nil {
			w.course.fail(wrap(w.key, err))
		}
		return
	}
	if w.decode == nil {
		seq := seqOfKey(w.iter.Key())
		w.at = stretch{interval: interval{seq, seq}}
		return
	}
	var err error
	if w.at, err = w.decode(w.iter.Key(), w.value()); err != nil {
		w.course.fail(err)
		w.ended = true
	}
}

// value returns that of the present key.
func (w *seriesWalk) value() []byte {
	value, err := w.iter.Value()
	if err != nil {
		w.course.fail(wrap(w.iter.Key(), err))
	}
	return value
}
