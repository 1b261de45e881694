//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"tidemark/jepsen/host"
	"tidemark/jepsen/nemesis"
	"tidemark/jepsen/run"
	"tidemark/testbed/repo/compat"
)

// oldest is the oldest version whose nodes work together with those of the tree: the latest release.
var oldest = struct {
	// commit is where it is built from.
	commit string
	// workloads are the default ones of an upgrade.
	workloads []string
}{
	commit:    string(compat.Baseline()),
	workloads: []string{"stream", "unary", "batch", "reuse", "race", "read", "cursor"},
}

// errNoOldest says that the oldest kept version cannot be had here.
var errNoOldest = errors.New("the oldest kept version is not here")

// withOldest fills in the old program, if the mix starts with one, and what its
// clients may do.
func withOldest(ctx context.Context, o *run.Options) error {
	if !nemesis.Want(o.Mix, host.FeatureUpgrade) {
		o.OldBinary = ""
		return nil
	}
	if len(o.Workloads) == 0 {
		o.Workloads = oldest.workloads
	}
	var err error
	if o.OldBinary == "" {
		o.OldBinary, err = buildOldest(ctx, o.Out)
		return err
	}
	o.OldBinary, err = filepath.Abs(o.OldBinary)
	return err
}

// buildOldest builds the oldest kept version from the history of this clone.
func buildOldest(ctx context.Context, out string) (string, error) {
	binary, err := filepath.Abs(filepath.Join(out, "tidemark-oldest"))
	if err != nil {
		return "", err
	}
	switch err := compat.Commit(oldest.commit).Build(ctx, binary); {
	case errors.Is(err, compat.ErrNoHistory):
		return "", fmt.Errorf("%w: rolling-upgrade starts from commit %s, which this clone does not have; "+
			"git fetch --unshallow brings it, or --old-binary names a program", errNoOldest, oldest.commit)
	case err != nil:
		return "", fmt.Errorf("build the oldest kept version: %w", err)
	}
	return binary, nil
}
