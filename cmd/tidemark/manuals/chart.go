package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli"
)

// chartCommands are the commands to which the Helm chart passes a user's flags as arguments.
var chartCommands = []string{"backup", "gateway", "hooks serve", "restore", "search serve"}

// chartFlags returns the YAML file by which the Helm chart knows the flags of each of its commands.
func chartFlags(root *cobra.Command) (string, error) {
	var b strings.Builder
	b.WriteString("# The flags that the chart accepts for each command. Written by make fix-generated. Do not edit.\n")
	write := func(command string, flags map[string]bool) {
		fmt.Fprintf(&b, "%s:\n", command)
		for _, name := range slices.Sorted(maps.Keys(flags)) {
			fmt.Fprintf(&b, "  - %s\n", name)
		}
	}
	// Nodes get their settings in a file, and that may have the settings of other commands too.
	settings := map[string]bool{}
	for _, cmd := range root.Commands() {
		visitFlags(cmd, func(flag *pflag.Flag) {
			if cli.Settable(cmd, flag) {
				settings[flag.Name] = true
			}
		})
	}
	write("serve", settings)
	for _, command := range chartCommands {
		cmd, rest, err := root.Find(strings.Fields(command))
		if err != nil || len(rest) > 0 {
			return "", fmt.Errorf("the chart runs tidemark %s, which does not exist", command)
		}
		flags := map[string]bool{}
		visitFlags(cmd, func(flag *pflag.Flag) { flags[flag.Name] = true })
		delete(flags, "help")
		write(command, flags)
	}
	return b.String(), nil
}

// visitFlags visits all flags that a command accepts, also hidden and inherited ones.
func visitFlags(cmd *cobra.Command, visit func(*pflag.Flag)) {
	cmd.LocalFlags().VisitAll(visit)
	cmd.InheritedFlags().VisitAll(visit)
}
