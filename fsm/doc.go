// Package fsm is the deterministic state machine of Tidemark. It turns committed log entries into
// results and stored timelines. Every replica that applies the same log holds the same bytes.
//
// The package defines what a command means: dense SeqIDs, server times that never go back within a
// timeline, the digest chain, exactly-once appends by message id, expected last SeqIDs, atomic
// batches, and cursors that only move forward. It writes a run of entries as one store batch
// together with the applied index. After a crash the store is therefore an exact prefix of the log.
//
// Apply is deterministic: it reads nothing but the entry and the store. It uses no clock, no random
// numbers, no floating point, no map order and no configurable limit. An entry that it cannot apply
// in full ends the process through Options.Fatal. It never skips an entry or applies half of it.
//
// The package must not import raftnode, rpc, hashicorp/raft or gRPC. *Machine satisfies
// raftnode.StateMachine by its methods.
//
// # Entries
//
// The data of a log entry is a protobuf message, tidemark.fsm.v1.Entry of fsmpb/command.proto. On
// the wire it is:
//
//	08 <varint>          version, always first
//	11 <8 bytes, LE>     leader's clock, nanoseconds since 1970, signed
//	1a <varint> <bytes>  a command; repeated, in order
//	22 10 <16 bytes>     the seed of its salts, from feature level 22 on
//
// A command is one field. Its number is the command's kind, and its value has the command's fields:
//
//	0a <varint> <Append>        12 <varint> <AppendBatch>
//	1a <varint> <Ack>           22 00 (Noop)
//
// Fields stand in ascending order of their numbers, and each stands once unless it is repeated. The
// decoder refuses anything else.
package fsm
