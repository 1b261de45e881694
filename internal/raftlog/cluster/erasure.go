package cluster

// Erasure says how far a node is with erasing what was removed before a log index.
type Erasure struct {
	Done bool
	// DoneBytes of the TotalBytes of the store's tables were searched.
	DoneBytes, TotalBytes uint64
	// Waits says what keeps the node from finishing; empty while it works.
	Waits string
}
