// Package messengercmd has the commands of the messenger: those for participants, dialogs, tags, threads, blocks and
// search, and for the erasure of a user. It reads and prints messages as package datacmd does.
package messengercmd

import (
	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

// Commands returns the commands in the order of the help. ofIndex become the sub-commands of search.
func Commands(a *kit.App, ofIndex []*cobra.Command) []*cobra.Command {
	return []*cobra.Command{
		participantsCommand(a), recipientsCommand(a), unreadCommand(a), dialogsCommand(a), dialogCommand(a),
		tagsCommand(a), threadsCommand(a), blocksCommand(a), searchCommand(a, ofIndex), eraseUserCommand(a),
	}
}
