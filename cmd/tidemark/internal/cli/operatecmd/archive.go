package operatecmd

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	pb "tidemark/rpc/tidemarkv1"
)

func archiveCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "archive",
		Short: "Inspect and maintain the archive of old messages",
		Long: `A policy with --archive-after moves old messages to the object store that "tidemark serve --archive"
names. They go in runs of consecutive entries, one object each. The object of a run that is thawed,
trimmed or deleted becomes garbage. The leader deletes it after a grace, because backups need it.`,
	}
	cmd.AddCommand(archiveStatusCommand(a), archiveVerifyCommand(a), archiveThawCommand(a), archiveCollectCommand(a),
		archiveClaimCommand(a), archiveAdoptCommand(a), archiveGiveUpCommand(a))
	return cmd
}

// insist asks the person at the terminal whether to go on. A script must give --yes.
func insist(a *kit.App, yes bool, danger string) error {
	if yes {
		return nil
	}
	if !a.Interactive {
		return exit.Usagef("--yes must be given: %s", danger)
	}
	return a.Confirm(strings.ToUpper(danger[:1]) + danger[1:] + ". Continue?")
}

func archiveCollectCommand(a *kit.App) *cobra.Command {
	var grace time.Duration
	var yes bool
	cmd := &cobra.Command{
		Use:   "collect",
		Short: "Delete the garbage of the archive now",
		Long: `Compare all objects of the cluster with its runs, make those garbage that no run has, and delete the
garbage whose grace is over. The leader does that by itself, so use this to erase sooner, or after
you have copied objects into the location. It needs the verb admin.

With a shorter --grace than the leader's, backups that are older than it may lose archived messages.
So the command then asks, or needs --yes. The collection stops if you interrupt the command.`,
		Example: `  tidemark archive collect
  tidemark archive collect --grace 0s --yes`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("grace") {
				return collectArchive(cmd.Context(), a, nil)
			}
			if grace < 0 {
				return exit.Usagef("--grace must not be negative")
			}
			if !yes {
				if err := confirmGrace(cmd.Context(), a, grace); err != nil {
					return err
				}
			}
			return collectArchive(cmd.Context(), a, &grace)
		},
	}
	cmd.Flags().DurationVar(&grace, "grace", 0,
		"delete garbage that is older than this, such as 24h; 0s is all (default: the leader's --archive-grace)")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm a shorter grace")
	return cmd
}

// confirmGrace asks unless the leader has answered, and no node would keep garbage for longer.
func confirmGrace(ctx context.Context, a *kit.App, grace time.Duration) error {
	view, err := viewArchive(ctx, a)
	if err != nil || view.GetNode().GetLeader() && grace >= view.longestGrace() {
		return err
	}
	backups := "every backup"
	if grace > 0 {
		backups += " that is older than " + kit.SpanText(grace)
	}
	return insist(a, false, backups+" may lose archived messages for good")
}

func collectArchive(ctx context.Context, a *kit.App, grace *time.Duration) error {
	var last *pb.CollectArchiveResponse
	bar := a.ProgressOf("collecting")
	err := a.Stream(ctx, func(ctx context.Context, c *client.Client, progress func()) error {
		archive := c.Cluster().Archive()
		before, err := archive.Status(ctx)
		if err != nil {
			return err
		}
		answered := func(r *pb.CollectArchiveResponse) {
			progress()
			bar.SetPercent(collectedPercent(before, r))
		}
		last, err = archive.Collect(ctx, client.CollectOptions{Grace: grace, Progress: answered})
		return err
	})
	bar.Close()
	if last == nil {
		return err
	}
	return errors.Join(err, kit.PrintMessage(a, last, func(t *kit.Table) {
		t.Row("LISTED", "ORPHANS", "DELETED", "GARBAGE LEFT")
		t.Row(last.GetListedObjects(), last.GetOrphans(), last.GetDeletedObjects(), last.GetGarbageObjects())
		if last.GetDone() && last.GetGarbageObjects() > 0 {
			t.Row("")
			t.Row("What is left is within the grace, or of a former owner: see `tidemark archive status`.")
		}
	}))
}

// collectedPercent estimates: each object is listed, and the garbage may be deleted.
func collectedPercent(before *pb.GetArchiveStatusResponse, r *pb.CollectArchiveResponse) int64 {
	all := before.GetRuns() + 2*(before.GetGarbageObjects()+r.GetOrphans())
	return int64(min(99, 100*(r.GetListedObjects()+r.GetDeletedObjects())/max(all, 1)))
}
