package recoverycmd

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket"
)

// printInherited says what a restored or recovered cluster needs for the archive of the one before it.
func printInherited(a *kit.App, archived server.Archived) {
	if len(archived.Unadopted) == 0 {
		return
	}
	fmt.Fprintf(a.Err, `The archive holds %d entries of this cluster in %s, and %s of garbage.
Start every node with the --archive of the former cluster. Then run "tidemark archive verify".
The new cluster only reads the archive: it archives nothing, and text that is removed stays there.
Leave it so in a copy for a test. Otherwise run "tidemark archive claim", and once the former
cluster is gone for good, run:
`, archived.Entries, kit.Counted(archived.Runs, "object"), kit.Counted(archived.Garbage, "object"))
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

// archiveCheck is what a restore has found out about its archive. Each field is nil if it was not checked.
type archiveCheck struct {
	Reached *bool   `json:"archive_reached,omitempty"`
	Missing *uint64 `json:"archive_missing_objects,string,omitempty"`
}

// checkArchive compares the runs of a restored store with a listing, and reads some of their objects. A failure is only
// a warning: recent messages must come back although the object store is down.
func checkArchive(
	ctx context.Context, a *kit.App, objects bucket.Bucket, restored *server.Restored,
) (check archiveCheck) {
	if restored.Archived.Runs == 0 {
		return check
	}
	warnOfGrace(a, restored.Time, cmp.Or(restored.ArchiveGrace, archive.DefaultGrace))
	if objects == nil {
		a.Warnf("without --archive it was not checked that this machine reaches the archive")
		return check
	}
	missing, err := restored.ArchiveIndex.Missing(ctx, objects)
	if err == nil {
		check.Missing = &missing
		err = archive.Reach(ctx, objects, restored.Archived.Sample)
	}
	if missing > 0 {
		a.Warnf("%s lacks %d of the %s of this backup, so their messages cannot be read. "+
			"`tidemark archive verify` lists them once the cluster runs",
			objects, missing, kit.Counted(restored.Archived.Runs, "object"))
	}
	if err != nil {
		a.Warnf("archived messages cannot be read from %s: %v", objects, err)
	}
	check.Reached = new(err == nil && missing == 0)
	return check
}

// warnOfGrace warns if the archive may have deleted objects that the state of a time needs. A grace of 0 is unknown.
func warnOfGrace(a *kit.App, state tidemark.Time, grace time.Duration) {
	if age := time.Since(state.Go()); state != 0 && grace > 0 && age > grace {
		a.Warnf("the backup is %s old, and the archive's grace is %s: objects that it needs may have been deleted",
			kit.SpanText(age.Round(time.Second)), kit.SpanText(grace))
	}
}

// warnOfOldChain is warnOfGrace for the end of a chain of backups, which may be empty. The full one has the grace.
func warnOfOldChain(a *kit.App, chain []backup.File) {
	if len(chain) > 0 {
		warnOfGrace(a, chain[len(chain)-1].Time, chain[0].ArchiveGrace)
	}
}
