package cli

import (
	"context"
	"fmt"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/internal/archive"
	"tidemark/internal/archive/bucket"
)

// printInherited says what a restored or recovered cluster needs for the archive of the one before it.
func (a *app) printInherited(archived server.Archived) {
	if archived.Runs+archived.Garbage == 0 {
		return
	}
	fmt.Fprintf(a.Err, `The archive holds %d entries of this cluster in %s, and %s of garbage.
Start every node with the --archive of the former cluster. Then run "tidemark archive verify".
The new cluster deletes no object of a former one, so text that is removed stays in the archive.
Once the former cluster is gone for good, run:
`, archived.Entries, counted(archived.Runs, "object"), counted(archived.Garbage, "object"))
	for _, owner := range archived.Unadopted {
		fmt.Fprintf(a.Err, "  tidemark archive adopt %s\n", owner)
	}
}

// openArchive returns nil for an empty location.
func openArchive(location string, s3 bucket.Options) (bucket.Bucket, error) {
	if location == "" {
		return nil, nil
	}
	objects, err := bucket.Open(location, s3)
	if err != nil {
		return nil, exit.Usagef("--archive: %w", err)
	}
	return objects, nil
}

// reachArchive reads some objects that a restored store needs, and returns nil if it has not tried. A failure is only
// a warning: recent messages must come back although the object store is down.
func (a *app) reachArchive(ctx context.Context, objects bucket.Bucket, archived server.Archived) (reached *bool) {
	switch {
	case archived.Runs == 0:
		return nil
	case objects == nil:
		a.warnf("without --archive it was not checked that this machine reaches the archive")
		return nil
	}
	err := archive.Reach(ctx, objects, archived.Sample)
	if err != nil {
		a.warnf("archived messages cannot be read from %s: %v", objects, err)
	}
	return new(err == nil)
}
