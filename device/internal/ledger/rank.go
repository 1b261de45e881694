package ledger

import "tidemark"

// Rank is the priority that the backend has given a timeline. Priority is the one that the app has given it.
type Rank int

// The ranks, in rising order.
const (
	Low Rank = iota
	Normal
	High
)

// Rank returns the one in the timeline's attributes.
func (t *Timeline) Rank() Rank {
	switch tidemark.Priority(t.Attributes[tidemark.PriorityAttribute]) {
	case tidemark.LowPriority:
		return Low
	case tidemark.HighPriority:
		return High
	}
	return Normal
}
