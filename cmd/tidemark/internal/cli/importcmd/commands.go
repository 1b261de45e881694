// Package importcmd has the commands import and export. Package transfer does their work.
package importcmd

import (
	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

// Commands returns the commands in the order of the help.
func Commands(a *kit.App) []*cobra.Command {
	return []*cobra.Command{
		importCommand(a), exportCommand(a),
	}
}
