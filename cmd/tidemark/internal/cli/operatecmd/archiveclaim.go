package operatecmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/query"
)

func archiveClaimCommand(a *kit.App) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "claim",
		Short: "Allow a restored, recovered or copied cluster to write to the archive",
		Long: `A restored, recovered or copied cluster only reads the archive, because its original may still use
the same location. After this command it archives messages under a name of its own, and deletes its
own garbage. It still deletes no object of another owner: see "tidemark archive adopt".

Do not run it in a copy that was restored for a test. What that copy archives stays in the location,
and erasing in the original does not reach it. The command needs the verb admin.`,
		Example: "  tidemark archive claim --yes",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := insist(a, yes, "this cluster will write messages to the location of its --archive"); err != nil {
				return err
			}
			owner, err := a.Ask(cmd.Context(), func(ctx context.Context, c *client.Client) (string, error) {
				return c.Cluster().Archive().Claim(ctx)
			})
			if err != nil {
				return err
			}
			return a.PrintOne(map[string]any{"owner": owner}, func(t *kit.Table) {
				t.Row("The cluster writes to the archive as " + owner + ".")
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the claim")
	return cmd
}

func archiveAdoptCommand(a *kit.App) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "adopt OWNER",
		Short: "Take over the objects of a cluster that is gone",
		Long: `A cluster deletes no object of another owner, because that one may still run. Adopt an owner when it
is gone for good. This cluster then deletes those of its objects that it does not need itself, after
the grace. The command includes "tidemark archive claim", and needs the verb admin.

"tidemark archive status" lists the owners. A former one is a cluster that this one was restored,
recovered or copied from. A foreign one, such as a discarded copy, can be adopted once it is silent.
All its objects are then deleted. Never adopt in a copy that was restored for a test.

Given the cluster's own name, it declares the leader's --archive the right place although the cluster's
marker is missing or old there, as after the loss of the bucket. Runs that are not there count as lost.`,
		Example: "  tidemark archive adopt 5f0c1e9a-7b3d-4c28-a6e1-f04b9d72c835.1 --yes",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return adoptArchive(cmd.Context(), a, strings.TrimSuffix(args[0], "/"), yes)
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the adoption")
	return cmd
}

func adoptArchive(ctx context.Context, a *kit.App, owner string, yes bool) error {
	own, err := a.Ask(ctx, func(ctx context.Context, c *client.Client) (bool, error) { return isOwn(ctx, c, owner) })
	danger := "if cluster " + owner + " or another copy of it is ever used again, it loses archived messages"
	outcome := "Its garbage is deleted after the grace, unless it turns out to be alive."
	if own {
		danger = "archived messages that are not in the leader's --archive count as lost from now on"
		outcome = "The leader's archive is that of the cluster now. `tidemark archive verify` lists what it lacks."
	}
	if err == nil {
		err = insist(a, yes, danger)
	}
	if err == nil {
		err = a.Call(ctx, func(ctx context.Context, c *client.Client) error {
			return c.Cluster().Archive().Adopt(ctx, owner)
		})
	}
	if errors.Is(err, tidemark.ErrInvalid) { // the leader has refused the owner
		return &exit.UsageError{Err: err}
	}
	if err != nil {
		return err
	}
	return a.PrintOne(map[string]any{"adopted": owner, "own": own}, func(t *kit.Table) {
		t.Row("Adopted " + owner + ". " + outcome)
	})
}

// isOwn reports whether an owner is the cluster itself. The leader judges whether any other one exists.
func isOwn(ctx context.Context, c *client.Client, owner string) (bool, error) {
	cluster, err := c.Cluster().Status(ctx)
	if err != nil {
		return false, err
	}
	history := fmt.Sprintf("%s.%d", cluster.GetClusterId(), cluster.GetEpoch())
	if _, ok := query.ParseOwner(owner); !ok {
		return false, exit.Usagef("%q is neither this cluster, %s, nor a former owner or a foreign one that "+
			"`tidemark archive status` lists", owner, history)
	}
	status, err := c.Cluster().Archive().Status(ctx)
	for _, listed := range status.GetOwners() {
		if listed.GetId() == owner {
			return listed.GetOwn(), nil
		}
	}
	return owner == history, err
}
