package wire

// These names say which node a call is for and which one has answered. An address does not say that, because it may
// be that of a balancer.
const (
	// MemberKey is the metadata of a request that only one member may answer, with that member's id.
	MemberKey = "tidemark-member-bin"
	// AnsweredByKey is the metadata of the reply to such a request, with the id of the member that has answered.
	AnsweredByKey = "tidemark-answered-by-bin"
	// MovesItself is a word in the user agent of a client that leaves an unready node by itself. A node does not
	// send such a client away.
	MovesItself = "tidemark-moves-itself"
)

// HistoryKey is the metadata by which a caller binds a call to the history of a position.
const HistoryKey = "tidemark-if-history-of-bin"
