package operatecmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	pb "tidemark/rpc/tidemarkv1"
)

func archiveGiveUpCommand(a *kit.App) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "give-up OBJECT",
		Short: "Give up archived messages whose object is lost",
		Long: `Give up the run of an object that "tidemark archive verify" lists, when no copy of it is left. Its
entries keep their SeqIds and read as lost, so that pages, inboxes, exports and hooks get past them.
That cannot be undone: the object is deleted after the grace, even if it returns.

The command refuses an object that can be read. It needs the verb admin, and the audit trail records it.`,
		Example: "  tidemark archive give-up 5f0c1e9a-7b3d-4c28-a6e1-f04b9d72c835.1/3/17-1000-9c1e4b07d2a86f35 --yes",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := insist(a, yes, "the messages of this object are lost for good"); err != nil {
				return err
			}
			return giveUpRun(cmd.Context(), a, args[0])
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the loss")
	return cmd
}

func giveUpRun(ctx context.Context, a *kit.App, object string) error {
	given, err := a.Ask(ctx, func(ctx context.Context, c *client.Client) (*pb.GiveUpRunResponse, error) {
		return c.Cluster().Archive().GiveUp(ctx, object)
	})
	if err != nil {
		return err
	}
	return kit.PrintMessage(a, given, func(t *kit.Table) {
		entries := fmt.Sprintf("Entries %d to %d of %q", given.GetFirstSeqId(), given.GetLastSeqId(),
			given.GetTimeline())
		if given.GetRecovered() {
			t.Row(entries + " were still in the leader's cache. They are back in the nodes, and nothing is lost.")
			return
		}
		t.Row(entries + " read as lost from now on.")
		t.Row("They can no longer be redacted. Rebuild each search index, which may still have their words.")
	})
}
