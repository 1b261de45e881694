// Package multiplex carries the unary calls of the Go SDK over one stream to each node. A gRPC call of its own costs
// both sides several times what most requests do: headers with the token, a stream, and system calls.
//
// [Client] is the client's end. It is an interceptor below the SDK, which still chooses nodes and retries. [Node] is
// the other end. The stream is only a shortcut: without one, calls go the usual way. On a stream, the client confirms
// a linearizable read itself, which saves a round trip; see confirm.go.
//
// The calls of the SDK leave at once. A gateway gathers those of its users into frames, and the node proposes the
// appends and acknowledgements of such a frame as one group. [Client.Start] sends them without a goroutine for each.
// [ReadsMethod] makes one call of several reads of one user.
package multiplex

const (
	// maxCalls are in flight on a stream, as many as on a connection. Beyond that the node does not read it.
	maxCalls = 4096
	// A frame is sent once it has frameCalls or frameBytes, so that no call waits long behind others.
	frameCalls = 256
	frameBytes = 128 << 10
	// A larger request, or a larger response to a read of the SDK, would hold up the calls behind it.
	maxRequestBytes  = 64 << 10
	maxResponseBytes = 256 << 10
)

// signal wakes the one that waits on a channel with room for one, now or later.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
