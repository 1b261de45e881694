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
	// These count what only version 2 of the device protocol has: open rooms that the inbox has filled, echoes, reads
	// of confirmed marks, and signals that have arrived.
	Opened, Echoes, Marks, Signals int
}

// Counts counts the record.
func (r *Record) Counts() Counts {
	c := Counts{Acknowledged: map[Kind]int{}, Signals: len(r.Signals)}
	for _, m := range r.Marks {
		if m.Confirmed > 0 {
			c.Marks++
		}
	}
	for i := range r.Writes {
		switch w := &r.Writes[i]; w.Outcome {
		case history.OK:
			if c.Acknowledged[w.Kind]++; w.Echoed {
				c.Echoes++
			}
		case history.Unknown:
			c.Unknown++
		}
	}
	for _, s := range r.Subscriptions {
		if s.ByInbox > 0 {
			c.Opened++
		}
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
	return min(a[Join], a[Remove], a[Append], a[Edit], a[Recall], c.Pushed, c.Read, c.Delivered,
		c.Opened, c.Echoes, c.Marks, c.Signals) == 0
}

func (c Counts) String() string {
	a := c.Acknowledged
	return fmt.Sprintf("%d joins, %d removals, %d appends, %d edits, %d recalls, %d unknown outcomes, "+
		"%d subscriptions cut, %d entries pushed, %d read, %d from inboxes, "+
		"%d open rooms, %d echoes, %d confirmed marks, %d signals",
		a[Join], a[Remove], a[Append], a[Edit], a[Recall], c.Unknown, c.Cut, c.Pushed, c.Read, c.Delivered,
		c.Opened, c.Echoes, c.Marks, c.Signals)
}
