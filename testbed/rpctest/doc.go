// Package rpctest runs clusters of real nodes in one process, for tests: Raft over
// loopback, stores on the disk, the API on loopback ports. A node can be stopped,
// crashed, cut off from the others and started again. When the test ends every
// store is checked as a whole. The nodes are wired as those of the binary are, but have
// no disk reserve, and do not end at damaged data.
//
// The tests of this module can run a cluster in virtual time, with its network and its
// stores in memory: see testbed/bubble. All other tests get real ports and files.
//
// Only tests may import it.
package rpctest
