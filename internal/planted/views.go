package planted

// These are bugs of the view that a frontend gets for its user (rpc/service).
const (
	// ReaderIgnored gives a frontend the whole conversation if its reader is a device.
	ReaderIgnored Bug = "reader-ignored"
	// SenderUnjudged lets a frontend revise any message, whatever rights the sender has.
	SenderUnjudged Bug = "sender-unjudged"
)

// OfViews returns the bugs that package rpc finds when it compares a frontend with its users.
func OfViews() []Bug { return []Bug{ReaderIgnored, SenderUnjudged} }
