package runcmd

import (
	"fmt"

	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/internal/auth/authn"
)

// devTokenFlags returns the flags of serve for JSON Web Tokens, and their values.
func devTokenFlags() (*pflag.FlagSet, *authn.TokenOptions) {
	flags := pflag.NewFlagSet("tokens", pflag.ContinueOnError)
	tokens := server.DefaultConfig().Security.Tokens
	registerTokens(flags, &tokens)
	return flags, &tokens
}

// changedArgs returns the arguments that give a child process the flags that were set.
func changedArgs(flags *pflag.FlagSet) (args []string) {
	flags.VisitAll(func(flag *pflag.Flag) {
		if !flag.Changed {
			return
		}
		values := []string{flag.Value.String()}
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			args = append(args, fmt.Sprintf("--%s=%s", flag.Name, value))
		}
	})
	return args
}

// typedAny reports whether one of some flags is on the command line, and not only in settings for other commands.
func typedAny(a *kit.App, flags *pflag.FlagSet) (typed bool) {
	flags.VisitAll(func(flag *pflag.Flag) { typed = typed || a.OnCommandLine(flag.Name) })
	return typed
}
