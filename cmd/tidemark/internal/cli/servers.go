package cli

import (
	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

// isServer reports whether a command runs until it is stopped, and follows its credential files.
func isServer(cmd *cobra.Command) bool {
	_, marked := cmd.Annotations[kit.ServerAnnotation]
	return marked || cmd.Name() == "serve"
}

// RunsServer reports whether a command line starts a server. SIGHUP reloads a server, and interrupts other commands.
func RunsServer(args []string) bool {
	cmd, _, err := new(app).root().Find(args)
	return err == nil && isServer(cmd)
}
