package raftnode

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/files/durable"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/logstore"
)

// To restore a backup, the operator restores it into an empty data directory on each machine that
// is to form the new cluster. When the nodes start, they form the cluster as new nodes do
// (bootstrap.go), but only if all of them hold the same restored state. So the cluster can serve
// before any node has sent its data to another one, and it gets an id of its own, even if the same
// backup is restored twice.

// restoringFile exists while a backup is restored into the data directory. All other files there
// then belong to the restore.
const restoringFile = "RESTORING"

// ErrRestoring is returned for a data directory with an unfinished restore.
var ErrRestoring = errors.New("a restore into the data directory was not finished")

// ClaimForRestore is like Claim, for a directory that a backup is to be restored into. The
// directory must be empty or hold an unfinished restore, which ClaimForRestore deletes. No node
// starts with the directory before FinishRestore.
func ClaimForRestore(path, nodeID string, kind logstore.Kind) (*Directory, error) {
	return claimAfter((*Directory).beginRestore, path, nodeID, kind, true)
}

func (d *Directory) refuseRestoring() error {
	_, err := os.Stat(filepath.Join(d.path, restoringFile))
	switch {
	case err == nil:
		return fmt.Errorf("%w: %s", ErrRestoring, d.path)
	case errors.Is(err, fs.ErrNotExist):
		return nil
	}
	return err
}

func (d *Directory) beginRestore() error {
	err := d.refuseRestoring()
	if errors.Is(err, ErrRestoring) {
		return d.clear()
	}
	if err != nil {
		return err
	}
	foreign, err := d.contents()
	if err != nil {
		return err
	}
	if len(foreign) > 0 {
		return tidemark.Invalid("data-dir", "%s is not empty, it holds %s: restore a backup into an empty directory, "+
			"or move the files away", d.path, foreign[0])
	}
	mark, err := os.Create(filepath.Join(d.path, restoringFile))
	if err != nil {
		return fmt.Errorf("begin to restore: %w", err)
	}
	return errors.Join(mark.Close(), durable.SyncDir(d.path))
}

// contents returns the names in the directory, except those that an empty data directory may hold.
func (d *Directory) contents() (names []string, err error) {
	entries, err := os.ReadDir(d.path)
	for _, e := range entries {
		switch e.Name() {
		case lockFile, restoringFile, "lost+found":
		default:
			names = append(names, e.Name())
		}
	}
	return names, err
}

func (d *Directory) clear() error {
	names, err := d.contents()
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := os.RemoveAll(filepath.Join(d.path, name)); err != nil {
			return fmt.Errorf("remove the files of an unfinished restore: %w", err)
		}
	}
	return nil
}

// FinishRestore makes the restored state the node's data. All files in the directory must be
// closed.
func (d *Directory) FinishRestore() error {
	if err := durable.SyncDir(d.path); err != nil {
		return err
	}
	if err := os.Remove(filepath.Join(d.path, restoringFile)); err != nil {
		return err
	}
	return durable.SyncDir(d.path)
}

// AbandonRestore empties the directory again. All files in it must be closed.
func (d *Directory) AbandonRestore() error {
	if err := d.clear(); err != nil {
		return err
	}
	return os.Remove(filepath.Join(d.path, restoringFile))
}

// Restore makes this node one of the first members of a new cluster, which are cfg.InitialCluster.
// Its state machine must hold the restored state, and cfg.Directory must come from ClaimForRestore.
// The members form the cluster once Open was called on all of them.
func Restore(cfg Config) error {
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
	restored := fmt.Sprintf("%v (%s), term %d",
		a.Position(), membership.Format(membership.FirstMembers(parents)), a.Term)
	a.Parent, a.History = a.Position(), tidemark.History{}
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
	record := clusterRecord{Restored: restored, FirstMembers: members}
	return writeSmallFile(filepath.Join(cfg.Directory.path, clusterFile), record)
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
