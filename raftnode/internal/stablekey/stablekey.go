// Package stablekey names what a node keeps in its stable store beside Raft's term and vote.
package stablekey

// LastRemoval is the index of the last committed entry that removes text or access.
const LastRemoval = "tidemark.LastRemoval"

// LastDeparture is the index of the last change of the members whose leavers the node has forgotten.
const LastDeparture = "tidemark.LastDeparture"
