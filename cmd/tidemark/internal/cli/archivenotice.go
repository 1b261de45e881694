package cli

import (
	"fmt"

	"tidemark/cmd/tidemark/internal/server"
)

// printInherited says what a restored or recovered cluster needs for the archive of the one before it.
func (a *app) printInherited(archived server.Archived) {
	if archived.Runs+archived.Garbage == 0 {
		return
	}
	fmt.Fprintf(a.Err, `The archive holds %d entries of this cluster in %s, and %s of garbage.
Start every node with the --archive of the former cluster. Then run "tidemark archive verify".
The new cluster deletes no object of a former one, so text that is removed stays in the archive.
Once the former cluster is gone for good, run:
`, archived.Entries, counted(archived.Runs, "object"), counted(archived.Garbage, "object"))
	for _, owner := range archived.Unadopted {
		fmt.Fprintf(a.Err, "  tidemark archive adopt %s\n", owner)
	}
}
