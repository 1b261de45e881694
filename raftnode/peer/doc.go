// Package peer carries all traffic between the nodes of a cluster over one TCP port per node: the
// streams of hashicorp/raft, a small gRPC service for what Raft's messages lack (terms, read
// indexes, node status), and client calls that a node forwards to the leader.
//
// It guarantees that a connection joins the two nodes that its ends expect. Both sides refuse a
// node that has the right id but another data directory, a node that is not a member, a node of
// another cluster, and a node whose data directory was rolled back to an earlier state. [Standing]
// is for a node whose own knowledge of the members and their directories is out of date. No bytes
// that arrive on the port can panic the process or make it allocate without bound. Heartbeats never
// bypass Raft's main loop.
//
// The package must not import fsm, pebblestore, rpc or the log stores, and does not know raftnode,
// which is the layer above it.
//
// # The preface
//
// The dialer speaks first, before anything else, and inside TLS if there is any. Numbers are
// big-endian. A string is one length byte and that many bytes.
//
//	hello, from the dialer
//	offset  size  field
//	0       4     magic "TMRP"
//	4       1     version of the preface, 1
//	5       1     kind: 1 Raft stream, 2 peer gRPC, 3 forwarded client calls, 4 questions
//	6       2     length of the body that follows, at most 1024
//	8       1+n   id of the dialer, 1 to 128 bytes
//	        1+n   incarnation of the dialer, 1 to 64 bytes
//	        1+n   id of the node that the dialer wants to reach, 1 to 128 bytes
//	        1+n   incarnation that it expects there; empty on first contact
//	        1+n   age u64 and process u64 of the dialer; see DirectoryState
//	        1+n   id of its cluster, 16 bytes, and the epoch u32 of its data; 0 if it has none
//	        1+n   members of its cluster as text, cut off at 255 bytes
//	        1+n   HOST:PORT at which it is reached
//	        1+n   term u64 and index u64 of the end of its log, if it is a voter; see Standing
//
//	answer, from the acceptor
//	offset  size  field
//	0       4     magic "TMRP"
//	4       1     version of the preface that the acceptor speaks, 1
//	5       1     0 accepted, else the Reason of the refusal
//	6       2     length of the body that follows, at most 1024
//	8       1+n   id of the acceptor
//	        1+n   incarnation of the acceptor; empty in a refusal
//	        1+n   in a refusal the reason as text, else empty
//	        1+n   age and process of the acceptor; if it refuses a dialer that was rolled
//	              back, the last ones that it knows of the dialer
//	        1+n   id of its cluster, and the epoch
//	        1+n   members of its cluster as text
//	        1+n   features; bit 0 of the first byte says that it takes questions
//
// A hello needs its first four fields, and an answer its first three. Each later field is empty if it has no value, and
// may be left out at the end. Bytes of the body after the last field belong to later versions and are skipped. After an
// accepted answer the connection carries Raft's messages, HTTP/2 or questions.
//
// # Notices
//
// A dialer may send a notice in place of TLS and the preface; see [Mux.Notify]. The acceptor replies
// with the same frame, and closes the connection.
//
//	offset  size  field
//	0       4     magic "NOTE"
//	4       1     version, 1
//	5       2     length of the body that follows
package peer
