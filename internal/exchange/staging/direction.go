package staging

import "tidemark"

// listing is the messages of one timeline in one file.
type listing struct {
	file     uint64
	timeline tidemark.TimelineID
}

type direction struct {
	last tidemark.Time
	// trend is how often the time rises from one message to the next, less how often it falls.
	trend int
	tied  bool
}

// directions finds the listings that run from new to old. The zero value is ready.
type directions struct {
	listings map[listing]direction
	// files has the sum of the trends in each file.
	files map[uint64]int
}

// note takes the next message of the input.
func (d *directions) note(e *Entry) {
	if e.Time == tidemark.NoTime {
		return
	}
	if d.listings == nil {
		d.listings, d.files = map[listing]direction{}, map[uint64]int{}
	}
	key := listing{e.file, e.Timeline}
	l, seen := d.listings[key]
	switch {
	case !seen:
	case e.Time > l.last:
		l.trend++
		d.files[e.file]++
	case e.Time < l.last:
		l.trend--
		d.files[e.file]--
	default:
		l.tied = true
	}
	l.last = e.Time
	d.listings[key] = l
}

// newestFirst goes by the rest of the file if the times of the listing do not tell.
func (d *directions) newestFirst(key listing) bool {
	l, seen := d.listings[key]
	return l.trend < 0 || (seen && l.trend == 0 && d.files[key.file] < 0)
}

// reversedTies counts the listings whose order depends on newestFirst.
func (d *directions) reversedTies() (n int) {
	for key, l := range d.listings {
		if l.tied && d.newestFirst(key) {
			n++
		}
	}
	return n
}
