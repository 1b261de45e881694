// Package multiplex carries the unary calls of all users of a gateway over one stream to each node. A gRPC call of its
// own costs both sides several times what most requests do: headers with the token, a stream, and system calls.
//
// [Client] is the gateway's end. It is an interceptor below the SDK, which still chooses nodes and retries. [Serve] is
// the node's end. The stream is only a shortcut: without one, calls go the usual way.
//
// The node proposes the appends and acknowledgements of a frame as one group, and answers them in one frame.
// [Client.Start] sends them without a goroutine for each. [ReadsMethod] makes one call of several reads of one user.
package multiplex

const (
	// maxSessions and maxTokenBytes bound what a node remembers for a stream. A gateway that reaches one of them
	// introduces its sessions anew.
	maxSessions   = 1 << 15
	maxTokenBytes = 16 << 20
	// maxCalls are in flight on a stream, as many as on a connection. Beyond that the node does not read it.
	maxCalls = 4096
	// A frame is sent once it has frameCalls or frameBytes, so that no call waits long behind others.
	frameCalls = 256
	frameBytes = 128 << 10
)

// signal wakes the one that waits on a channel with room for one, now or later.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
