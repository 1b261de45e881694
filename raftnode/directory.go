package raftnode

import (
	"tidemark"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/logstore"
)

// Directory is a data directory that this process has locked. Its methods are:
//
//   - Path, and Close, which unlocks it;
//   - IsNew, which reports whether it never belonged to a cluster;
//   - ReadLog, which visits the log entries of the stopped node;
//   - Relocate, which tells the stopped node the new addresses of members;
//   - FinishRestore and AbandonRestore, which end what ClaimForRestore began.
type Directory = datadir.Directory

// LogEntry identifies an entry of the Raft log. Directory.ReadLog visits them.
type LogEntry = datadir.LogEntry

// ErrRestoring is returned for a data directory with an unfinished restore.
var ErrRestoring = datadir.ErrRestoring

// Claim locks a data directory for a node, and creates it if it does not exist. Call it before you
// open anything in the directory.
//
// If Claim fails, no data was changed. The error wraps tidemark.ErrForeignData if the directory
// belongs to another node, or is new and has a data directory as its parent or child,
// logstore.ErrOtherKind if it holds another kind of log store,
// ErrRestoring if a restore into it was not finished, tidemark.ErrNewerFormat if a newer version
// created it, and tidemark.ErrCorrupt if it holds data, but no file says which node it belongs to.
func Claim(path, nodeID string, kind logstore.Kind) (*Directory, error) {
	return datadir.Claim(path, nodeID, kind)
}

// ClaimReadOnly locks an existing data directory without writing to it, so it works on a read-only
// mount. The caller must not write to the directory either. It returns the errors of Claim.
func ClaimReadOnly(path string) (*Directory, error) {
	return datadir.ClaimReadOnly(path)
}

// ClaimForRestore is like Claim, for a directory that a backup is to be restored into. The
// directory must be empty or hold an unfinished restore, which ClaimForRestore deletes. No node
// starts with the directory before FinishRestore.
func ClaimForRestore(path, nodeID string, kind logstore.Kind) (*Directory, error) {
	return datadir.ClaimForRestore(path, nodeID, kind)
}

// Owner returns the id of the node that a data directory belongs to, and the kind of its log store.
// It changes nothing. The error wraps fs.ErrNotExist if path is not a data directory.
func Owner(path string) (nodeID string, kind logstore.Kind, err error) {
	return datadir.Owner(path)
}

// IsUnclaimed reports whether the directory does not exist or belongs to no node yet.
func IsUnclaimed(path string) bool {
	return datadir.IsUnclaimed(path)
}

// JoinOnly makes a node without a cluster join this cluster and no other. Zero allows any cluster.
func (n *Node) JoinOnly(id tidemark.ClusterID) { n.cluster.JoinOnly(id) }
