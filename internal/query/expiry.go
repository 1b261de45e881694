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

// Withholding has reads leave out the content that has expired.
type Withholding struct {
	// Now is the cluster clock.
	Now tidemark.Time
	// Accepted says that the reader gets such a message with tidemark.Message.Withheld. Otherwise a page ends before
	// it, and a read that would have nothing else returns tidemark.ErrWithheld. A preview never has one.
	Accepted bool
}

// Timed is a message that expires by its timer.
type Timed struct {
	Due   tidemark.Time
	SeqID tidemark.SeqID
}

// DueMessages are the first messages of a timeline whose timers have run out.
type DueMessages struct {
	Timeline tidemark.TimelineID
	Messages []Timed
	// Reach is about how many timelines get an entry for each. More says that further ones may be due.
	Reach int
	More  bool
}
