package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// This file reports mistakes on the command line in terms of flags and commands. The libraries
// report them in terms of Go types and flag groups.

// flagError is the function for SetFlagErrorFunc.
func flagError(cmd *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return &exit.UsageError{Err: valueError(err)}
	}
	// Cobra gives the flags of an unknown command to its parent.
	if args := cmd.Flags().Args(); len(args) > 0 && cmd.HasSubCommands() && cmd.ValidateArgs(args[:1]) != nil {
		return unknownCommand(cmd, args)
	}
	name := cmp.Or(unknown.GetSpecifiedShortnames(), unknown.GetSpecifiedName())
	name, _, _ = strings.Cut(name, "=")
	if strings.Contains(cmd.Use, "QUERY") { // a pasted command line has options of its own
		err = fmt.Errorf("%w (to search for it, put -- before the query)", err)
	}
	if hint := flagHint(cmd, name); hint != "" {
		return exit.Usagef("%w; %s", err, hint)
	}
	if strings.ContainsAny(unknown.GetSpecifiedName(), "0123456789 ") {
		return exit.Usagef("%w; if it is an argument, put -- before it: tidemark append TIMELINE -- -5", err)
	}
	return &exit.UsageError{Err: err}
}

// withCommandHint covers "tidemark demo --help", for which cobra prints the help of the parent.
func withCommandHint(help func(*cobra.Command, []string)) func(*cobra.Command, []string) {
	return func(cmd *cobra.Command, line []string) {
		help(cmd, line)
		if args := cmd.Flags().Args(); len(args) > 0 && commandHint(cmd, args[0]) != "" {
			cmd.PrintErrln("tidemark:", unknownCommand(cmd, args[:1]))
		}
	}
}

// valueError says which values a flag takes, if err reports an invalid one.
func valueError(err error) error {
	invalid, ok := errors.AsType[*pflag.InvalidValueError](err)
	if !ok {
		return err
	}
	flag, takes := invalid.GetFlag(), ""
	switch flag.Value.Type() {
	case "uint", "uint32", "uint64":
		takes = "a whole number from 0"
	case "int", "int32", "int64":
		takes = "a whole number"
	case "float64":
		takes = "a number"
	case "duration":
		takes = "a duration such as 90s, 15m, 12h or 30d"
	case "bool":
		takes = "true or false"
	default:
		return fmt.Errorf("--%s: %w", flag.Name, errors.Unwrap(invalid))
	}
	if countsBytes(flag) {
		takes = "a size such as 4096, 64KiB or 1GB"
	}
	return fmt.Errorf("--%s must be %s; it is %q", flag.Name, takes, invalid.GetValue())
}

// These are the annotations in which cobra records flag groups. Cobra does not export their names;
// TestFlagsThatBelongTogether checks them.
const (
	oneRequired = "cobra_annotation_one_required"
	exclusive   = "cobra_annotation_mutually_exclusive"
)

// checkFlags reports missing flags, and flags that exclude each other.
func checkFlags(cmd *cobra.Command) error {
	var found error
	report := func(names []string, between, what string) {
		if found == nil && len(names) > 0 {
			found = exit.Usagef("--%s %s", strings.Join(names, between+" --"), what)
		}
	}
	given := func(name string) bool { return cmd.Flags().Changed(name) }
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if len(flag.Annotations[cobra.BashCompOneRequiredFlag]) > 0 && !flag.Changed {
			report([]string{flag.Name}, "", "must be given")
		}
		for _, group := range flag.Annotations[oneRequired] {
			if names := strings.Fields(group); !slices.ContainsFunc(names, given) {
				report(names, " or", "must be given")
			}
		}
		for _, group := range flag.Annotations[exclusive] {
			names := slices.DeleteFunc(strings.Fields(group), func(name string) bool { return !given(name) })
			if len(names) > 1 {
				report(names, " and", "exclude each other")
			}
		}
	})
	return found
}

// errorText returns the text of err. If err is about a field of the API that a flag has set, the
// text names the flag instead: --message-id for message_id, --read for read_seq_id.
func errorText(cmd *cobra.Command, err error) string {
	invalid, ok := errors.AsType[*tidemark.InvalidError](err)
	if !ok {
		return connectionText(err.Error())
	}
	field := strings.ReplaceAll(invalid.Field[strings.LastIndexByte(invalid.Field, '.')+1:], "_", "-")
	for _, name := range []string{field, strings.TrimSuffix(field, "-seq-id"), strings.TrimSuffix(field, "-id")} {
		if cmd.Flags().Changed(name) {
			return strings.Replace(err.Error(), invalid.Error(), "--"+name+" "+invalid.Rule, 1)
		}
	}
	return err.Error()
}

// dialError matches gRPC's wrapping of the reason why a connection failed.
var dialError = regexp.MustCompile(`connection error: desc = "(?:transport: )?(?:Error while dialing: )?` +
	`(?:dial tcp \S+: connect: )?(.*?)"($|\n|[;,)] )`)

// connectionText shortens the error of a call that never had a connection.
func connectionText(text string) string {
	if strings.Contains(text, "not connected: ") {
		text = strings.ReplaceAll(text, context.DeadlineExceeded.Error()+"; last attempt", "gave up; last attempt")
	}
	return dialError.ReplaceAllString(text, "$1$2")
}

// wrapArgs turns a wrong number of arguments, or an unknown command, into a usage error. It covers
// cmd and all its sub-commands.
func (a *app) wrapArgs(cmd *cobra.Command) {
	// A group prints its help. Cobra would do that for an unknown sub-command too, and succeed.
	if !cmd.Runnable() {
		cmd.Args, cmd.RunE = cobra.NoArgs, func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
	}
	if check := cmd.Args; check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			err := check(cmd, args)
			if _, isUsage := errors.AsType[*exit.UsageError](err); err == nil || isUsage {
				return err
			}
			wrong := fmt.Sprintf("wrong number of arguments (%d); usage: %s", len(args), cmd.UseLine())
			if flag, word := a.detachedBool(cmd); flag != "" {
				return exit.Usagef("%s; to give %s to --%s, write --%[3]s=%[2]s", wrong, word, flag)
			}
			// Some commands, such as backup, have both arguments and sub-commands.
			if len(args) > 0 && cmd.HasSubCommands() {
				if check(cmd, args[:1]) != nil || len(similarCommands(cmd, args[0])) > 0 && len(args[0]) > 3 {
					return unknownCommand(cmd, args)
				}
			}
			return exit.Usagef("%s", wrong)
		}
	}
	for _, child := range cmd.Commands() {
		a.wrapArgs(child)
	}
}

// printableLines is printable for a text of several lines.
func printableLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = kit.Printable(line)
	}
	return strings.Join(lines, "\n")
}
