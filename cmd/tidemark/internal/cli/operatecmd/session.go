package operatecmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func sessionCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{Use: "session", Short: "Close the session of a device"}
	cmd.AddCommand(&cobra.Command{
		Use: "close USER DEVICE", Short: "Have a gateway close the session of a device", Args: cobra.ExactArgs(2),
		Long: `Have a gateway close the session of a device. The device loses nothing, and may connect again after
some seconds. To keep it out, revoke its credentials.`,
		Example: "  tidemark session close alice phone",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				reply, err := c.Sessions().Close(ctx, args[0], args[1])
				if err != nil {
					return err
				}
				if !reply.GetFound() {
					return fmt.Errorf("the leader knows no session of %s#%s", args[0], args[1])
				}
				return kit.PrintMessage(a, reply, func(t *kit.Table) { t.Row("closed", args[0]+"#"+args[1]) })
			})
		},
	})
	return cmd
}
