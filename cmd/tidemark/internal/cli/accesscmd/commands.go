// Package accesscmd has the commands that decide who may do what: those for certificates, keys, grants and roles.
package accesscmd

import (
	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

// Commands returns the commands in the order of the help.
func Commands(a *kit.App) []*cobra.Command {
	return []*cobra.Command{
		certCommand(a), keyCommand(a), grantCommand(a), revokeCommand(a), grantsCommand(a), roleCommand(a),
		whoAmICommand(a), canCommand(a), tokenCommand(a),
	}
}
