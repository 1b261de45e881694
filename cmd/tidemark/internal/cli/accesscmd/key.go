package accesscmd

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/rpc/tidemarkv1"
)

func keyCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "key", Short: "Manage API keys",
		Long: `An API key signs its holder in as a principal. The key is made on this machine and printed once. The
cluster keeps only its SHA-256.`,
	}
	cmd.AddCommand(
		keyCreateCommand(a), keyRotateCommand(a),
		&cobra.Command{
			Use: "revoke NAME", Short: "Remove a key, and end its streams", Args: cobra.ExactArgs(1),
			RunE: func(cmd *cobra.Command, args []string) error {
				return changeAccess(a, cmd, "revoked: key "+args[0],
					func(ctx context.Context, c *client.Access) (client.AccessChanged, error) {
						return c.RevokeKey(ctx, args[0])
					})
			},
		},
		&cobra.Command{
			Use: "list", Short: "List the keys", Args: cobra.NoArgs,
			RunE: func(cmd *cobra.Command, _ []string) error {
				return listAccess(a, cmd, tidemarkv1.AccessKind_ACCESS_KIND_KEYS, nil,
					"NAME", "PRINCIPAL", "ISSUED", "EXPIRES", "PREVIOUS SECRET UNTIL")
			},
		},
	)
	return cmd
}

const lifetimeUsage = "how long the key is valid, such as 2160h; 0 for ever"

func keyCreateCommand(a *kit.App) *cobra.Command {
	var principal string
	var lifetime time.Duration
	cmd := &cobra.Command{
		Use: "create NAME", Short: "Create a key, and print it", Args: cobra.ExactArgs(1),
		Example: "  (umask 077; tidemark key create alice-laptop --principal alice > alice.token)",
		RunE: func(cmd *cobra.Command, args []string) error {
			if principal == "" {
				return exit.Usagef("--principal must be given: who the key signs in as")
			}
			return changeAccess(a, cmd, "", func(ctx context.Context, c *client.Access) (client.AccessChanged, error) {
				return c.CreateKey(ctx, args[0], tidemark.Principal(principal), lifetime)
			})
		},
	}
	cmd.Flags().StringVar(&principal, "principal", "", "`name` of the principal that the key signs in as")
	cmd.Flags().DurationVar(&lifetime, "lifetime", 0, lifetimeUsage)
	return cmd
}

func keyRotateCommand(a *kit.App) *cobra.Command {
	var lifetime, overlap time.Duration
	cmd := &cobra.Command{
		Use: "rotate NAME", Short: "Give a key a new secret, and print it", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !cmd.Flags().Changed("lifetime") {
				lifetime = client.KeepLifetime
			}
			return changeAccess(a, cmd, "", func(ctx context.Context, c *client.Access) (client.AccessChanged, error) {
				return c.RotateKey(ctx, args[0], lifetime, overlap)
			})
		},
	}
	cmd.Flags().DurationVar(&lifetime, "lifetime", 0, lifetimeUsage+"; by default as long as before")
	cmd.Flags().DurationVar(&overlap, "overlap", 24*time.Hour,
		"how long the old secret still works; 0 if it has leaked")
	return cmd
}
