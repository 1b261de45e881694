package raftnode

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/membership"
)

// To restore a backup, the operator restores it into an empty data directory on each machine that
// is to form the new cluster. When the nodes start, they form the cluster as new nodes do
// (bootstrap.go), but only if all of them hold the same restored state. So the cluster can serve
// before any node has sent its data to another one, and it gets an id of its own, even if the same
// backup is restored twice.

// Restore makes this node one of the first members of a new cluster, which are cfg.InitialCluster.
// Its state machine must hold the restored state, and cfg.Directory must come from ClaimForRestore.
// The members form the cluster once Open was called on all of them.
func Restore(cfg Config) error { return RestoreAmended(cfg, cfg.Machine.Applied().Index, "") }

// RestoreAmended is Restore for a state that is the backup's up to a log index, and was changed after that. The first
// members must have the same amendment, which is a text that identifies those changes.
func RestoreAmended(cfg Config, index uint64, amendment string) error {
	cfg.RaftAdvertise = cfg.InitialCluster[cfg.NodeID]
	if cfg.RaftListen == "" {
		cfg.RaftListen = "none"
	}
	if err := cfg.check(); err != nil {
		return err
	}
	members := membership.Initial(cfg.InitialCluster)
	if err := cfg.checkInitial(members); err != nil {
		return err
	}
	a := cfg.Machine.Applied()
	if a.Index == 0 {
		return fmt.Errorf("%w: the backup comes from a node without data", tidemark.ErrCorrupt)
	}
	parents, err := membership.Decode(a.Membership)
	if err != nil {
		return err
	}
	// The members distinguish clusters that have no id.
	a.Parent, a.History = tidemark.Position{History: a.History, Index: index}, tidemark.History{}
	restored := fmt.Sprintf("%v (%s), term %d", a.Parent, membership.Format(membership.FirstMembers(parents)), a.Term)
	if amendment != "" {
		restored += ", " + amendment
	}
	a.Membership = raft.EncodeConfiguration(membership.Configuration(members))
	a.MembershipIndex, a.InstalledIndex = a.Index, a.Index
	if err := cfg.Machine.SetMembership(a); err != nil {
		return fmt.Errorf("write the new members: %w", err)
	}
	logs, err := openLogIn(cfg.Directory, &cfg, false)
	if err != nil {
		return err
	}
	// Entries of the new cluster must not have an earlier term than the restored state.
	if err := errors.Join(logs.Stable().SetUint64(keyCurrentTerm, a.Term), logs.Close()); err != nil {
		return fmt.Errorf("write the term: %w", err)
	}
	return datadir.RecordRestored(cfg.Directory, restored, members)
}

// restoredMismatch says what to do if another first member holds another restored state than this
// one, or only one of the two holds any.
func restoredMismatch(id, theirs, ours string) error {
	const do = "restore the same files on all first members, up to the same position"
	switch {
	case theirs == "":
		return fmt.Errorf("%s has an empty data directory, but a backup was restored on this node (%s): %s",
			id, ours, do)
	case ours == "":
		return fmt.Errorf("a backup was restored on %s (%s), but this node has an empty data directory: %s",
			id, theirs, do)
	}
	return fmt.Errorf("%s holds another restored state (%s) than this node (%s): %s", id, theirs, ours, do)
}
