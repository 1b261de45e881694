package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/exit"
	pb "tidemark/rpc/tidemarkv1"
)

func archiveCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "archive",
		Short: "Inspect and maintain the archive of old messages",
		Long: `A policy with --archive-after moves old messages to the object store that "tidemark serve --archive"
names. They go in runs of consecutive entries, one object each. The object of a run that is thawed,
trimmed or deleted becomes garbage. The leader deletes it after a grace, because backups need it.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(archiveStatusCommand(a), archiveVerifyCommand(a), archiveThawCommand(a), archiveCollectCommand(a),
		archiveAdoptCommand(a), archiveGiveUpCommand(a))
	return cmd
}

// insist asks the person at the terminal whether to go on. A script must give --yes.
func (a *app) insist(danger string) error {
	if !a.interactive {
		return exit.Usagef("--yes must be given: %s", danger)
	}
	return a.confirm(strings.ToUpper(danger[:1]) + danger[1:] + ". Continue?")
}

func archiveCollectCommand(a *app) *cobra.Command {
	var grace time.Duration
	var yes bool
	cmd := &cobra.Command{
		Use:   "collect",
		Short: "Delete the garbage of the archive now",
		Long: `List all objects of the cluster, make those garbage that no run has, and delete the garbage whose
grace is over. The leader does that by itself, so use this to erase sooner. It needs the verb admin.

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
func confirmGrace(ctx context.Context, a *app, grace time.Duration) error {
	view, err := viewArchive(ctx, a)
	if err != nil || view.GetNode().GetLeader() && grace >= view.longestGrace() {
		return err
	}
	backups := "every backup"
	if grace > 0 {
		backups += " that is older than " + spanText(grace)
	}
	return a.insist(backups + " may lose archived messages for good")
}

func collectArchive(ctx context.Context, a *app, grace *time.Duration) error {
	c, err := a.client()
	if err != nil {
		return err
	}
	defer c.Close()
	var last *pb.CollectArchiveResponse
	var percent atomic.Int64
	bar := a.progressOf("collecting", percent.Load)
	err = a.watch(ctx, func(ctx context.Context, progress func()) error {
		archive := c.Cluster().Archive()
		before, err := archive.Status(ctx)
		if err != nil {
			return err
		}
		answered := func(r *pb.CollectArchiveResponse) {
			progress()
			percent.Store(collectedPercent(before, r))
		}
		last, err = archive.Collect(ctx, client.CollectOptions{Grace: grace, Progress: answered})
		return err
	})
	bar.close()
	if last == nil {
		return err
	}
	return errors.Join(err, printMessage(a, last, func(t *table) {
		t.row("LISTED", "ORPHANS", "DELETED", "GARBAGE LEFT")
		t.row(last.GetListedObjects(), last.GetOrphans(), last.GetDeletedObjects(), last.GetGarbageObjects())
		if last.GetDone() && last.GetGarbageObjects() > 0 {
			t.row("")
			t.row("What is left is within the grace, or of a former owner: see `tidemark archive status`.")
		}
	}))
}

// collectedPercent estimates: each object is listed, and the garbage may be deleted.
func collectedPercent(before *pb.GetArchiveStatusResponse, r *pb.CollectArchiveResponse) int64 {
	all := before.GetRuns() + 2*(before.GetGarbageObjects()+r.GetOrphans())
	return int64(min(99, 100*(r.GetListedObjects()+r.GetDeletedObjects())/max(all, 1)))
}

func archiveAdoptCommand(a *app) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "adopt OWNER",
		Short: "Take over the objects of a cluster that is gone",
		Long: `A restored or recovered cluster reads the objects of the cluster that it came from, but deletes none:
that one may still run. Adopt it when it is gone for good. This cluster then deletes those of its
objects that it does not need itself, after the grace. Never adopt in a copy that was restored for a
test. "tidemark archive status" lists the owners. The command needs the verb admin.

Given the cluster's own id, it declares the leader's --archive the right place although the cluster's
marker is missing there, as after the loss of the bucket. Runs that are not there then count as lost.`,
		Example: "  tidemark archive adopt 5f0c1e9a-7b3d-4c28-a6e1-f04b9d72c835.1 --yes",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return adoptArchive(cmd.Context(), a, strings.TrimSuffix(args[0], "/"), yes)
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the adoption")
	return cmd
}

func adoptArchive(ctx context.Context, a *app, owner string, yes bool) error {
	var own bool
	err := a.call(ctx, func(ctx context.Context, c *client.Client) (err error) {
		own, err = isOwn(ctx, c, owner)
		return err
	})
	danger := "if cluster " + owner + " or another copy of it is ever used again, it loses archived messages"
	outcome := "Its garbage is deleted after the grace, unless it turns out to be alive."
	if own {
		danger = "archived messages that are not in the leader's --archive count as lost from now on"
		outcome = "The leader's archive is that of the cluster now. `tidemark archive verify` lists what it lacks."
	}
	if err == nil && !yes {
		err = a.insist(danger)
	}
	if err == nil {
		err = a.call(ctx, func(ctx context.Context, c *client.Client) error {
			return c.Cluster().Archive().Adopt(ctx, owner)
		})
	}
	if err != nil {
		return err
	}
	return a.printOne(map[string]any{"adopted": owner, "own": own}, func(t *table) {
		t.row("Adopted " + owner + ". " + outcome)
	})
}

// isOwn reports whether an owner is the cluster itself. It refuses one that is no former owner either.
func isOwn(ctx context.Context, c *client.Client, owner string) (bool, error) {
	cluster, err := c.Cluster().Status(ctx)
	if err != nil {
		return false, err
	}
	own := fmt.Sprintf("%s.%d", cluster.GetClusterId(), cluster.GetEpoch())
	if owner == own {
		return true, nil
	}
	status, err := c.Cluster().Archive().Status(ctx)
	listed := slices.ContainsFunc(status.GetOwners(), func(o *pb.ArchiveOwner) bool { return o.GetId() == owner })
	if err == nil && !listed {
		err = exit.Usagef("%q is neither this cluster, %s, nor a former owner that `tidemark archive status` lists",
			owner, own)
	}
	return false, err
}
