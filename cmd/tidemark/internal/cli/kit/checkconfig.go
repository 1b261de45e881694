package kit

import (
	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
)

// CheckConfigFlag makes a server check its settings in place of running. It is no setting itself: a server that found
// it in its file would exit with success at each start.
const CheckConfigFlag = "check-config"

// AddCheckConfig gives a server the flag, and makes it report the outcome. Its RunE must ask OnlyChecks.
func (a *App) AddCheckConfig(cmd *cobra.Command) {
	cmd.Flags().Bool(CheckConfigFlag, false,
		"only check the settings and the files that they name; this works beside a running server")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := run(cmd, args)
		if !OnlyChecks(cmd) {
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
		return a.PrintOne(verdict, func(t *Table) {
			t.Row("The settings are valid.")
			if verdict.New {
				t.Row(dir.Value.String() + " has no data, so the node would start as a new one.")
			}
		})
	}
}

// OnlyChecks reports whether a server must only check its settings.
func OnlyChecks(cmd *cobra.Command) bool { return cmd.Flag(CheckConfigFlag).Value.String() == "true" }
