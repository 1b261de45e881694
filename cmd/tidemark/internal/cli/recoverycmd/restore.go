package recoverycmd

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/rpc/tidemarkv1"
)

const restoreHelp = `Restore all data of a backup as a new cluster. Its machines, node names and addresses may be
new. Run the command on EACH machine that is to be a first member, with the same files, the
same --initial-cluster, and the --node-id of that machine. Then start the nodes as usual. They
form the cluster when all of them are up and hold the same state.

Name all files that you have, in any order. The command uses the newest full backup that fits,
and the increments after it. A file may be compressed with gzip, a pipe, or - for standard input, so
decrypted backups need not touch a disk. It may also be s3://bucket/name or file:///path. Such a
location that ends with a slash, or has a *, stands for all backups that match.

--to-index and --to-time restore an earlier state. The command then also reads the later files, and
repeats their redactions, erasures of users and revocations of credentials. That needs disk space
for a second copy of the data. --undo-removals restores the exact state instead.

Flags that "tidemark serve" also has can be set in the environment and in the --config file too.`

func restoreCommand(a *kit.App) *cobra.Command {
	cfg := server.DefaultConfig()
	var members []string
	var toIndex uint64
	var toTime string
	var undoRemovals bool
	var s3 bucket.Options
	cmd := &cobra.Command{
		Use:   "restore FILE…",
		Short: "Restore a backup as a new cluster",
		Long:  restoreHelp,
		Example: `  tidemark restore /backups/*.tmb --to-time 2026-01-05T03:12:00Z --data-dir /var/lib/tidemark/data \
      --node-id n1 --initial-cluster n1=10.0.0.1:7401,n2=10.0.0.2:7401,n3=10.0.0.3:7401`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			until := backup.Until{Index: toIndex, UndoRemovals: undoRemovals}
			at, last, err := kit.ParseShownTime("--to-time", toTime)
			if err != nil {
				return err
			}
			if toTime != "" {
				until.Span = last.Sub(at)
				if until.Time, err = tidemark.TimeOf("--to-time", at); err != nil {
					return err
				}
			}
			if undoRemovals && toIndex == 0 && toTime == "" {
				return exit.Usagef("--undo-removals needs --to-index or --to-time")
			}
			if cfg.InitialCluster, err = server.ParseMembers("--initial-cluster", members); err != nil {
				return err
			}
			if len(cfg.InitialCluster) == 0 {
				return exit.Usagef("--initial-cluster must be given: " +
					"the first members of the new cluster with their Raft addresses")
			}
			return runRestore(cmd.Context(), a, cfg, args, until, s3)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&cfg.NodeID, "node-id", cfg.NodeID, "`name` of this node in the new cluster")
	flags.StringVar(&cfg.DataDir, "data-dir", cfg.DataDir, "empty `directory` for the data of this node only")
	flags.StringSliceVar(&members, "initial-cluster", nil, kit.InitialClusterUsage)
	flags.StringVar(&cfg.LogStore, "log-store", cfg.LogStore,
		"format of the Raft log, wal or boltdb; fixed from then on")
	flags.Uint64Var(&toIndex, "to-index", 0, "restore the state after this log `index`")
	flags.StringVar(&toTime, "to-time", "",
		"restore the state with all that happened up to this server time, in `RFC3339`")
	flags.BoolVar(&undoRemovals, "undo-removals", false,
		"bring back the text, users and credentials that were removed after --to-index or --to-time")
	flags.StringVar(&cfg.Archive.Location, "archive", "",
		"`location` of the former cluster's archive, to check that it has all objects of the backup")
	kit.S3Flags(flags, &s3)
	cmd.MarkFlagsMutuallyExclusive("to-index", "to-time")
	kit.Complete(cmd, "log-store", "wal", "boltdb")
	return cmd
}

const agingWarning = `Retention policies for the prefixes %q remove messages, or the cursors of idle readers, by age.
They begin an hour after the cluster starts, or at once if the backup is younger than an hour. To
change the policies first, start every node with --retention-interval 8760h, and later without it.
`

// restoreWithProgress shows how much of the files that it needs has been read.
func restoreWithProgress(
	a *kit.App, cfg server.Config, files []backup.File, until backup.Until,
) (server.Restored, error) {
	var progress atomic.Int64
	for i := range files {
		files[i].Progress = &progress
	}
	var sizes []int64
	chain, _ := backup.Chain(files, until) // Restore reports the error.
	for _, file := range chain {
		sizes = append(sizes, file.Bytes)
	}
	bar := a.ProgressOfBytes("restore", totalOf(sizes), &progress)
	defer bar.Close()
	logging := *a
	logging.Err = kit.AboveBar{ProgressBar: bar}
	logger, err := logging.Logger()
	if err != nil {
		return server.Restored{}, err
	}
	return server.Restore(cfg, files, until, logger)
}

func printRepeated(a *kit.App, r server.Repeated) {
	if r.Redactions+r.Erasures+r.Revocations > 0 {
		fmt.Fprintf(a.Err, "Repeated from the later backups: %d redactions, %d erasures of users and %d revocations. "+
			"To bring those back, restore with --undo-removals.\n", r.Redactions, r.Erasures, r.Revocations)
	}
	for _, undone := range r.Undone {
		a.Warnf("%s", undone)
	}
}

func runRestore(
	ctx context.Context, a *kit.App, cfg server.Config, names []string, until backup.Until, s3 bucket.Options,
) error {
	begin := time.Now()
	objects, err := openArchive(cfg.Archive.Location, s3)
	if err != nil {
		return err
	}
	sources, err := findBackups(ctx, names, s3)
	if err != nil {
		return err
	}
	files, err := openBackups(ctx, a, sources, until)
	for _, file := range files {
		defer file.Close()
	}
	if err != nil {
		return err
	}
	restored, err := restoreWithProgress(a, cfg, files, until)
	if err != nil {
		return err
	}
	drainStdin(a, names...)
	history := restored.Parent.History
	parent := &tidemarkv1.LogPlace{
		ClusterId: history.Cluster.String(), Epoch: history.Epoch, Index: restored.Parent.Index,
	}
	document := struct {
		NodeID         string     `json:"node_id"`
		ParentID       string     `json:"parent_cluster_id"`
		ParentEpoch    uint32     `json:"parent_epoch"`
		ParentIndex    uint64     `json:"parent_index,string"`
		Time           *time.Time `json:"time,omitempty"`
		Files          int        `json:"files"`
		ElapsedSeconds float64    `json:"elapsed_seconds"`
		archiveCheck
	}{
		cfg.NodeID, parent.GetClusterId(), parent.GetEpoch(), parent.GetIndex(), stampOf(restored.Time),
		len(restored.Files), time.Since(begin).Seconds(), checkArchive(ctx, a, objects, &restored),
	}
	if len(restored.Aging) > 0 {
		fmt.Fprintf(a.Err, agingWarning, restored.Aging)
	}
	printInherited(a, restored.Archived)
	printRepeated(a, restored.Repeated)
	return a.PrintOne(document, func(t *kit.Table) {
		t.Row(fmt.Sprintf("%s holds the state of %s, %s.",
			cfg.NodeID, kit.PositionText(parent), exactTime(document.Time)))
		t.Row("Start all nodes when the other first members hold it too.")
	})
}
