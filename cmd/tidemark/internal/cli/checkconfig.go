package cli

import (
	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
)

// checkConfigFlag makes a server check its settings in place of running. It is no setting itself: a server that found
// it in its file would exit with success at each start.
const checkConfigFlag = "check-config"

// addCheckConfig gives a server the flag, and makes it report the outcome. Its RunE must ask onlyChecks.
func (a *app) addCheckConfig(cmd *cobra.Command) {
	cmd.Flags().Bool(checkConfigFlag, false,
		"only check the settings and the files that they name; this works beside a running server")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := run(cmd, args)
		if !onlyChecks(cmd) {
			return err
		}
		if err != nil {
			return &exit.UsageError{Err: err}
		}
		verdict := struct {
			Valid bool `json:"valid"`
			// New is true for a node without data.
			New bool `json:"new,omitempty"`
		}{Valid: true}
		dir := cmd.Flag("data-dir")
		verdict.New = dir != nil && server.HasNoData(dir.Value.String())
		return a.printOne(verdict, func(t *table) {
			t.row("The settings are valid.")
			if verdict.New {
				t.row(dir.Value.String() + " has no data, so the node would start as a new one.")
			}
		})
	}
}

func onlyChecks(cmd *cobra.Command) bool { return cmd.Flag(checkConfigFlag).Value.String() == "true" }
