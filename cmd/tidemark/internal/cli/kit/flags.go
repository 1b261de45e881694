package kit

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/exit"
)

// PrefixUsage describes the flag --prefix.
const PrefixUsage = "only timelines whose ids start with this prefix"

// ReaderUsage describes the flag --reader of a command that reads.
const ReaderUsage = "read for this `user`, or user#device; in a conversation, get only what that user may see"

// InitialClusterUsage describes the flag --initial-cluster.
const InitialClusterUsage = "first members of the cluster with their Raft addresses, `n1=HOST:PORT`,…"

// ServerAnnotation marks a command that runs a server, but is not named "serve".
const ServerAnnotation = "server"

// Complete offers values of a flag for shell completion.
func Complete(cmd *cobra.Command, flag string, values ...string) {
	// This fails only for a flag that does not exist.
	err := cmd.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp))
	if err != nil {
		panic(err)
	}
}

// TakesPrincipal makes a command explain how to name a principal that begins with "-", as random ids can.
func TakesPrincipal(cmd *cobra.Command) *cobra.Command {
	cmd.SetFlagErrorFunc(func(failed *cobra.Command, err error) error {
		unknown, ok := errors.AsType[*pflag.NotExistError](err)
		if ok && len(unknown.GetSpecifiedShortnames()) > 1 {
			return exit.Usagef(`%w; for a principal that begins with "-", put the flags first and then --: %s -- -NAME`,
				err, failed.CommandPath())
		}
		return failed.Root().FlagErrorFunc()(failed, err)
	})
	return cmd
}

// Names converts arguments to ids of timelines, readers or users, without checking them.
func Names[T ~string](texts []string) (names []T) {
	for _, text := range texts {
		names = append(names, T(text))
	}
	return names
}

// PlainBool turns the usual words for yes and no into "true" and "false". It returns any other text unchanged.
func PlainBool(text string) string {
	switch strings.ToLower(text) {
	case "true", "yes", "y", "on":
		return "true"
	case "false", "no", "n", "off":
		return "false"
	}
	return text
}
