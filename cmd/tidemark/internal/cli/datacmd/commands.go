// Package datacmd has the commands of the timeline database: those for messages, cursors, timelines and retention.
package datacmd

import (
	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

// Commands returns the commands in the order of the help.
func Commands(a *kit.App) []*cobra.Command {
	return []*cobra.Command{
		appendCommand(a), readCommand(a), tailCommand(a), syncCommand(a), ackCommand(a), getCommand(a),
		reviseCommand(a), redactCommand(a), cursorsCommand(a), leaveCommand(a), timelinesCommand(a),
		updateCommand(a), trimCommand(a), deleteCommand(a), policyCommand(a), changesCommand(a), explainCommand(a),
		verifyCommand(a),
	}
}
