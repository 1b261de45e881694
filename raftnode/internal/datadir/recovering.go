package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"tidemark/internal/files/durable"
)

// recoveringFile is empty. It exists while the state machine may hold uncommitted entries under its old membership.
// The old cluster may commit other entries at their indexes, and this node would skip those as applied.
const recoveringFile = "RECOVERING"

// ErrRecovering is raftnode.ErrRecovering.
var ErrRecovering = errors.New("a recovery of this node was not finished")

// BeginRecovery keeps the node from starting until FinishRecovery. It can be repeated.
func BeginRecovery(dir string) error {
	if err := durable.WriteFile(filepath.Join(dir, recoveringFile), nil, dataFileMode); err != nil {
		return fmt.Errorf("begin the recovery: %w", err)
	}
	return nil
}

// FinishRecovery lets the node start again. Its new membership must be durable.
func FinishRecovery(dir string) error {
	if err := os.Remove(filepath.Join(dir, recoveringFile)); err != nil {
		return fmt.Errorf("finish the recovery: %w", err)
	}
	return durable.SyncDir(dir)
}

// RefuseRecovering returns an error that wraps ErrRecovering between BeginRecovery and FinishRecovery.
func RefuseRecovering(dir string) error {
	return refuseMarked(dir, recoveringFile, ErrRecovering)
}

// refuseMarked wraps refusal if the directory has the file mark.
func refuseMarked(dir, mark string, refusal error) error {
	_, err := os.Stat(filepath.Join(dir, mark))
	switch {
	case err == nil:
		return fmt.Errorf("%w: %s", refusal, dir)
	case errors.Is(err, fs.ErrNotExist):
		return nil
	}
	return err
}
