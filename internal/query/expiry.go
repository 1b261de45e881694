package query

import "tidemark"

// Expiry says when the oldest entry of a timeline with a lifetime expires. The queue of expiries is ordered by Due, and
// then by Number. The zero value comes before all of them.
type Expiry struct {
	Due    tidemark.Time
	Number uint64
}

// Expired is what has expired of one timeline: the entries from From on, and before Kept.
type Expired struct {
	Timeline   tidemark.TimelineID
	From, Kept tidemark.SeqID
	// Step is how far one command can trim without a thaw. It is From if the oldest entry needs one.
	Step tidemark.SeqID
}
