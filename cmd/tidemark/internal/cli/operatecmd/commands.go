// Package operatecmd has the commands that inspect and steer a running cluster and its archive.
package operatecmd

import (
	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

// Commands returns the group "Operate a cluster" in the order of the help. Three of its commands belong to other
// packages, and only get their places here.
func Commands(a *kit.App, backup, bench, console *cobra.Command) []*cobra.Command {
	return []*cobra.Command{
		statusCommand(a), topCommand(a), memberCommand(a), leaderCommand(a), clockCommand(a), snapshotCommand(a),
		backup, archiveCommand(a), eraseCommand(a), auditCommand(a), healthCommand(a), diagnoseCommand(a),
		selftestCommand(a), bench, console, sessionCommand(a),
	}
}
