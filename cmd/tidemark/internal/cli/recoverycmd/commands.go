// Package recoverycmd has the commands that take backups, and those that check, restore or repair a stopped node.
package recoverycmd

import (
	"context"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// Commands returns the group "Repair a stopped node" in the order of the help.
func Commands(a *kit.App) []*cobra.Command {
	return []*cobra.Command{
		checkCommand(a), logCommand(a), restoreCommand(a), recoverCommand(a), rebuildCommand(a),
	}
}

// onStoppedNode gives a command the flag --data-dir, and runs it with that directory.
func onStoppedNode(cmd *cobra.Command, run func(ctx context.Context, dataDir string) error) *cobra.Command {
	dataDir := cmd.Flags().String("data-dir", "", "`directory` of the stopped node")
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *dataDir == "" {
			return exit.Usagef("--data-dir must be given")
		}
		return run(cmd.Context(), *dataDir)
	}
	return cmd
}
