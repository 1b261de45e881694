// Package jepsen is the evidence for the project's guarantees. It forms clusters of real processes,
// puts load on them through the SDK, injects faults, heals them, reads everything back from every
// node, and judges the whole history. Its packages are, in the order in which a run uses them:
//
//	host, disk   run the nodes, and inject faults into their network and disks
//	workload     what clients do
//	nemesis      which faults occur, and when
//	history      every operation with its answer
//	checker      what must hold in a history
//	internal/participation
//	             the same for users who join and leave conversations, with a record of its own
//	internal/archived
//	             the same for the bucket of the archive
//	failover     how long appends were impossible after the leader was lost
//	report       the report for people
//	run          one run, from forming the cluster to the verdict
//	hunt         runs of servers with a planted bug, which must fail
//	sim          the same workloads and checkers in virtual time
//
// # Imports
//
// The packages see the database as a client does. They must never import fsm, pebblestore, raftnode
// or rpc: a judge that shares code with the accused shares its errors. They may use what a client
// has, that is, the generated API, the root package and the SDK. The one exception is sim, which
// runs the server's packages in one process.
package jepsen
