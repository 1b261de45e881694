package importcmd

import (
	"context"
	"errors"
	"fmt"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/pebblestore"
)

const onlyInHelp = `

With --only-in, write only the entries that a stopped node has and the cluster lacks, as after the
promotion of a standby or a restore. The command compares digests, leaves out what the cluster has
deleted or trimmed, and changes nothing. It writes some files to $TMPDIR. "tidemark import" appends
the messages under new SeqIds, and skips those that were sent again and those of erased users. It repeats
the old cluster's redactions, edits and removals of participants.`

// exportStranded is export --only-in.
func exportStranded(ctx context.Context, a *kit.App, run *transfer.Export, dataDir, name string) error {
	switch {
	case dataDir == "":
		return exit.Usagef("--only-in must name the data directory of a stopped node")
	case run.Dialogs:
		return exit.Usagef("--only-in excludes --dialogs")
	}
	a.Global.LogLevel = "error" // what the store reports about its work is not needed
	logger, err := a.Logger()
	if err != nil {
		return err
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	w, err := createExport(a, name)
	if err != nil {
		return err
	}
	var summary transfer.Exported
	err = server.ReadStopped(dataDir, logger, func(old *pebblestore.Store) error {
		return a.Watch(ctx, func(ctx context.Context, progress func()) (err error) {
			run.Written = progress
			summary, err = run.RunStranded(ctx, old, c, w)
			return err
		})
	})
	if err != nil && len(summary.Damaged) == 0 {
		return errors.Join(err, w.Abort())
	}
	if err := w.Close(); err != nil {
		return err
	}
	toErr := *a
	toErr.Out = a.Err
	return errors.Join(err, toErr.PrintOne(exportDocumentOf(summary), func(t *kit.Table) {
		t.Row(fmt.Sprintf("exported %s that only %s has", kit.Counted(summary.Messages, "message"), dataDir))
		t.Row("left out: cursors, joins, settings, deletions and trims of the old cluster")
		for _, timeline := range summary.Deleted {
			t.Row(fmt.Sprintf("%s is left out: the cluster has deleted it", timeline))
		}
	}))
}
