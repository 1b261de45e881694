package raftnode

import (
	"fmt"

	"github.com/hashicorp/raft"

	"tidemark/internal/raftlog"
)

// beforeAppend implements peer.TransportConfig.BeforeAppend.
func (n *Node) beforeAppend(request *raft.AppendEntriesRequest) {
	first := n.logs.FirstIndex()
	inLog := first != 0 && first <= max(request.PrevLogEntry, 1)
	if !inLog && !plantedForgetsSnapshot() {
		skipApplied(request, n.machine.Applied())
	}
}

// skipApplied removes the entries that the state machine has applied from a request, and compares the last of them
// with the Applied record. If it matches, the request loses its previous index, so that Raft does not compare it again.
//
// The library compares with the log alone, unless the previous entry is its very last one. After an install at S the
// log begins at S+1. A follower that has stored S+1 would refuse every further request that follows S: the repetition
// after a lost answer, or a new leader's replacement of S+1. The leader would then send the snapshot at S again, and
// forever if it needs this follower to commit (hashicorp/raft #205).
//
// The shorter request is as safe as the whole one, however late Raft reads it. Applied entries are committed: this
// node keeps them, and each leader whose term Raft accepts has them too. The library still checks that term, and still
// compares the remaining entries with the log. A term that contradicts the record leaves the request unchanged.
func skipApplied(request *raft.AppendEntriesRequest, applied raftlog.Applied) {
	if applied.Index == 0 || request.PrevLogEntry > applied.Index {
		return
	}
	known := min(applied.Index-request.PrevLogEntry, uint64(len(request.Entries)))
	term := request.PrevLogTerm
	if known > 0 {
		term = request.Entries[known-1].Term
	}
	if term > applied.Term || term < applied.Term && request.PrevLogEntry+known == applied.Index {
		return
	}
	request.Entries = request.Entries[known:]
	request.PrevLogEntry = 0
	request.PrevLogTerm = 0
}

// gaplessLog keeps an empty log from beginning before the end of the state. The library does not compare a request
// without a previous index with its snapshot. One that an install has overtaken would leave a gap after its entries.
type gaplessLog struct {
	raft.LogStore
	machine StateMachine
}

// StoreLogs implements raft.LogStore. An error makes Raft refuse the request.
func (l gaplessLog) StoreLogs(entries []*raft.Log) error {
	first, err := l.FirstIndex()
	if err != nil {
		return err
	}
	if first == 0 && len(entries) > 0 {
		if applied := l.machine.Applied().Index; entries[0].Index <= applied {
			return fmt.Errorf("entry %d arrived after a snapshot at %d", entries[0].Index, applied)
		}
	}
	return l.LogStore.StoreLogs(entries)
}
