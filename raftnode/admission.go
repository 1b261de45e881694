package raftnode

import (
	"cmp"
	"fmt"
	"sync"

	"tidemark"
	"tidemark/internal/diskbudget"
	"tidemark/internal/files/filesystem"
)

// admission decides whether this node takes a snapshot, and knows what keeps it from getting one. Without that
// reason, a node that will never catch up looks like one that is about to.
type admission struct {
	*environment
	kept    *keptSnapshot
	arrival *arrival
	needs   *memberNeeds

	mu sync.Mutex
	// refused is the size of the last snapshot if it did not fit, and missing is what the disk lacks for it.
	refused, missing uint64
}

// budgetOf returns a budget that ends no hold, for a node whose caller does not watch the disk.
func budgetOf(dir string) *diskbudget.Budget {
	return diskbudget.New(diskbudget.Config{Free: func() (uint64, error) {
		space, err := filesystem.SpaceOf(dir)
		return space.Free, err
	}})
}

// admit implements peer.TransportConfig.AdmitSnapshot.
func (a *admission) admit(size int64) error {
	a.arrival.announce(size)
	missing, err := a.lacks(uint64(size))
	if err == nil && missing > 0 && a.kept.broken.Load() != nil {
		// This snapshot replaces the beginning of a former one, or cannot complete it.
		if err := a.kept.drop(nil); err != nil {
			return fmt.Errorf("remove the beginning of a former snapshot: %w", err)
		}
		missing, err = a.lacks(uint64(size))
	}
	if err != nil {
		return fmt.Errorf("determine the free disk space: %w", err)
	}
	a.mu.Lock()
	a.refused, a.missing = uint64(size), missing
	a.mu.Unlock()
	if missing > 0 {
		return fmt.Errorf("%w: %s", tidemark.ErrDiskFull, noRoomText(uint64(size), missing))
	}
	return nil
}

func (a *admission) lacks(size uint64) (missing uint64, err error) {
	return a.cfg.Budget.Missing(size, a.needs.isIndispensable(a.cfg.NodeID))
}

func noRoomText(size, missing uint64) string {
	return fmt.Sprintf("a snapshot of %s does not fit on its disk: free %s more, "+
		"or run `tidemark rebuild` and move the directory that it keeps to another disk",
		diskbudget.MiB(size), diskbudget.MiB(missing))
}

// review frees the beginning of a snapshot that the log has overtaken, and measures the disk again after a refusal.
// Only this method does that, because status and readiness must answer while a disk hangs. keepsUp says that the node
// needs no snapshot any more.
func (a *admission) review(keepsUp bool) {
	if err := a.kept.dropOvertaken(a.machine.Applied().Index); err != nil {
		a.logger.Warn("cannot remove the beginning of a snapshot", "error", err)
	}
	size, missing := a.refusal()
	if missing == 0 {
		return
	}
	missing, err := a.lacks(size)
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case keepsUp:
		a.missing = 0
	case err == nil && a.refused == size && a.missing > 0:
		a.missing = missing
	}
}

func (a *admission) refusal() (size, missing uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.refused, a.missing
}

// refuses reports whether the leader should wait with the next snapshot: the last one would still not fit, or they keep
// failing and the cluster can do without this node.
func (a *admission) refuses() bool {
	_, missing := a.refusal()
	return missing > 0 || a.arrival.pauses() && !a.needs.isIndispensable(a.cfg.NodeID)
}

// obstacle says why the node gets no snapshot, and what to do. It is empty if nothing is known to be in the way.
func (a *admission) obstacle() string {
	if size, missing := a.refusal(); missing > 0 {
		return noRoomText(size, missing)
	}
	failed := ""
	if err := a.arrival.lastFailure(); err != nil {
		failed = fmt.Sprintf("it could not store its last snapshot: %v; check its disk, and its version", err)
	}
	return cmp.Or(a.needs.whyPostponed(), failed)
}
