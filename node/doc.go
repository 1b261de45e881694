// Package node opens and closes a whole node: its data directory, store, state machine, Raft,
// housekeeping and API, in that order and in reverse. The binary, the clusters of testbed/rpctest and the
// simulation all run it, and state in a Config only what differs. It decides when a node serves, never
// what it answers.
//
// A node that runs out of disk space goes through two steps. While its disk is nearly full, it
// stays a member, frees what it can, and leaves leadership to others. If no majority has space,
// leaders accept only writes that free some. Before the disk is full, a node that the others do not
// need steps aside: it takes part in nothing, answers its clients from the data that it has,
// reports the reason, and serves again in the same process when there is space.
package node
