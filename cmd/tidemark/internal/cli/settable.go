package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Settable reports whether the environment and the file may set a flag of a command. It is for manuals.
func Settable(cmd *cobra.Command, flag *pflag.Flag) bool {
	if isCommandLineOnly(cmd, flag) {
		return false
	}
	return settings(cmd)[flag.Name]
}
