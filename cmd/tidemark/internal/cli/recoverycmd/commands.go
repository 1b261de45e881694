// Package recoverycmd has the commands that take backups, and those that check, restore or repair a stopped node.
package recoverycmd

import (
	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

// Commands returns the group "Repair a stopped node" in the order of the help.
func Commands(a *kit.App) []*cobra.Command {
	return []*cobra.Command{
		checkCommand(a), logCommand(a), restoreCommand(a), recoverCommand(a), rebuildCommand(a),
	}
}
