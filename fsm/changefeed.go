package fsm

import (
	"crypto/sha256"
	"encoding/binary"

	"tidemark"
	"tidemark/internal/raftlog"
)

// TrimChanges removes the changes of log entries before First from the change feed. The leader
// proposes it to enforce the feed's retention. Changes that are already gone are no error. It needs
// LevelChangeFeed. Its result is a TrimChangesResult.
type TrimChanges struct {
	// First is at least 1, and at most the index of the entry that holds the command.
	First uint64
}

// TrimChangesResult is the outcome of a TrimChanges.
type TrimChangesResult struct {
	// First is the index of the first log entry whose changes are kept.
	First uint64
	// Err is nil, or wraps tidemark.ErrInvalid or ErrUpgradeIncomplete; then nothing changed.
	Err error
}

// trimChanges applies one TrimChanges.
func (t *transition) trimChanges(c *TrimChanges) (TrimChangesResult, error) {
	_, first, found, err := t.batch.Feed()
	switch {
	case err != nil:
		return TrimChangesResult{}, err
	case !found:
		return TrimChangesResult{}, refuse(tidemark.ErrUpgradeIncomplete)
	case c.First == 0 || c.First > t.index:
		return TrimChangesResult{}, invalid("first_index",
			"is %d; limit is 1 to %d, the index of this entry", c.First, t.index)
	case c.First <= first:
		return TrimChangesResult{First: first}, nil
	}
	return TrimChangesResult{First: c.First}, t.batch.TrimChanges(c.First)
}

// feedID identifies the history of a feed. It is the same on all replicas, and differs between
// clusters unless both start in the same nanosecond with the same members.
func (t *transition) feedID() uint64 {
	return hashID("feed", t.index, uint64(t.time), t.applied.Membership)
}

// recoveredFeedID identifies a feed whose history may have lost its end: see SetMembership. Each
// history gets a different one.
func recoveredFeedID(before uint64, applied *raftlog.Applied) uint64 {
	return hashID("recovered", before, applied.Index, append(applied.History.Append(nil), applied.Membership...))
}

// restoredFeedID identifies the feed of a cluster that was restored from a backup.
func restoredFeedID(parent tidemark.Position, id tidemark.ClusterID) uint64 {
	return hashID("restored", parent.Index, 0, id[:])
}

func hashID(what string, a, b uint64, members []byte) uint64 {
	data := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64([]byte(what), a), b)
	hash := sha256.Sum256(append(data, members...))
	return binary.BigEndian.Uint64(hash[:])
}
