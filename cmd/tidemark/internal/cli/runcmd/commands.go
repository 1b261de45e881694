// Package runcmd has the commands that run servers: a local cluster, a node, a gateway, the console, and hook
// and search servers. It also has deploy, which writes their settings.
package runcmd

import (
	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

// Commands returns the group "Run nodes" in the order of the help.
func Commands(a *kit.App, tree CommandTree) []*cobra.Command {
	return []*cobra.Command{
		devCommand(a), serveCommand(a), deployCommand(a, tree), gatewayCommand(a), hooksCommand(a),
	}
}

// SearchCommands returns the sub-commands of `tidemark search`, which work on an index.
func SearchCommands(a *kit.App) []*cobra.Command {
	return []*cobra.Command{searchServeCommand(a), searchRebuildCommand(a)}
}
