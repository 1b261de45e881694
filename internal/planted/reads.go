package planted

// These are bugs of the reads that a client confirms itself (internal/api/multiplex).
const (
	// EarlierQuestion counts the answer of a voter for a read that began after its question left.
	EarlierQuestion Bug = "earlier-question"
	// WitnessTwice counts a node twice if the client knows it by two addresses.
	WitnessTwice Bug = "witness-twice"
	// BareTerm counts the term of a node that has not heard the leader, as after its disk was rolled back.
	BareTerm Bug = "bare-term"
	// ErrorUnconfirmed hands out the leader's error although no majority has confirmed it.
	ErrorUnconfirmed Bug = "error-unconfirmed"
)

// OfReads returns the bugs that package client finds with a deposed leader.
func OfReads() []Bug { return []Bug{EarlierQuestion, WitnessTwice, BareTerm, ErrorUnconfirmed} }
