package participation

import (
	"fmt"

	"tidemark/jepsen/history"
)

// Counts say how much a record can show.
type Counts struct {
	// Acknowledged counts writes by their kind, and Unknown those with an unknown outcome.
	Acknowledged map[Kind]int
	Unknown      int
	// Pushed, Read and Delivered count the entries that have come by subscriptions, by reads and by inboxes.
	Pushed, Read, Delivered int
	// Cut counts the subscriptions that were denied after they had brought something.
	Cut int
}

// Counts counts the record.
func (r *Record) Counts() Counts {
	c := Counts{Acknowledged: map[Kind]int{}}
	for i := range r.Writes {
		switch w := &r.Writes[i]; w.Outcome {
		case history.OK:
			c.Acknowledged[w.Kind]++
		case history.Unknown:
			c.Unknown++
		}
	}
	for _, s := range r.Subscriptions {
		if c.Pushed += len(s.Entries); s.Denied && len(s.Entries) > 0 {
			c.Cut++
		}
	}
	for _, read := range r.Reads {
		c.Read += len(read.Entries)
	}
	for _, inbox := range r.Inboxes {
		c.Delivered += len(inbox.Entries)
	}
	return c
}

// Idle reports whether a kind of write or a way of receiving is absent, so that a pass would say nothing about it.
func (c Counts) Idle() bool {
	a := c.Acknowledged
	return min(a[Join], a[Remove], a[Append], a[Edit], a[Recall], c.Pushed, c.Read, c.Delivered) == 0
}

func (c Counts) String() string {
	a := c.Acknowledged
	return fmt.Sprintf("%d joins, %d removals, %d appends, %d edits, %d recalls, %d unknown outcomes, "+
		"%d subscriptions cut, %d entries pushed, %d read, %d from inboxes",
		a[Join], a[Remove], a[Append], a[Edit], a[Recall], c.Unknown, c.Cut, c.Pushed, c.Read, c.Delivered)
}
