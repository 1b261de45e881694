package cli

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
)

// environmentName returns the environment variable of a flag.
func environmentName(flag string) string {
	return "TIDEMARK_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// configure sets each flag that is not on the command line from the environment or, if it is not
// there either, from the file that --config names. Then it checks the flags, and warns of doubtful input.
func (a *app) configure(cmd *cobra.Command, args []string) error {
	a.Typed = make(map[string]bool)
	cmd.Flags().Visit(func(flag *pflag.Flag) { a.Typed[flag.Name] = true })
	known := settings(cmd)
	if err := a.applySettings(cmd, known); err != nil {
		return err
	}
	if err := a.expandPaths(cmd); err != nil {
		return err
	}
	// Cobra would check this later, and report flag groups.
	if err := checkFlags(cmd); err != nil {
		return err
	}
	if err := a.checkGlobal(); err != nil {
		return err
	}
	a.warnOfEnvironment(cmd, known)
	a.warnOfInput(cmd, args)
	return nil
}

func (a *app) applySettings(cmd *cobra.Command, known map[string]bool) error {
	file, err := a.expandPath("--config", cmp.Or(a.Global.Config, environmentValue("config")))
	if err != nil {
		return exit.Usagef("--config: %w", err)
	}
	inFile, err := readSettings(file, known)
	if err != nil {
		return exit.Usagef("--config %s: %w", file, err)
	}
	a.Sources = make(map[string]string)
	var failed error
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed || failed != nil || !known[flag.Name] {
			return
		}
		if isCommandLineOnly(cmd, flag) {
			return
		}
		source := environmentName(flag.Name)
		values, given := inFile[flag.Name]
		switch value := environmentValue(flag.Name); {
		case value != "" && isRepeatable(flag):
			values = strings.FieldsFunc(value, func(r rune) bool { return r == '\n' || r == '\r' })
		case value != "":
			values = []string{value}
		case given:
			source = flag.Name + " in " + file
		default:
			return
		}
		a.Sources[flag.Name] = source
		if err := setFlag(cmd.Flags(), flag, values); err != nil {
			failed = exit.Usagef("%s: %w", source, valueError(err))
		}
	})
	return failed
}

// isRepeatable reports whether a flag takes one value each time, which may contain commas.
func isRepeatable(flag *pflag.Flag) bool { return flag.Value.Type() == "stringArray" }

// setFlag sets a flag to the items of a list.
func setFlag(flags *pflag.FlagSet, flag *pflag.Flag, items []string) error {
	if !isRepeatable(flag) {
		return flags.Set(flag.Name, strings.Join(items, ","))
	}
	for _, item := range items {
		if err := flags.Set(flag.Name, item); err != nil {
			return err
		}
	}
	return nil
}

// environmentValue returns the variable of a flag, without the carriage return that a file of variables with
// CRLF line ends leaves in it.
func environmentValue(flag string) string {
	return strings.TrimSuffix(os.Getenv(environmentName(flag)), "\r")
}

func (a *app) expandPaths(cmd *cobra.Command) error {
	var failed error
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if failed != nil || !namesPath(flag) || flag.Name == "config" {
			return
		}
		path, err := a.expandPath(a.SourceOf(flag.Name), flag.Value.String())
		if err == nil {
			err = flag.Value.Set(path)
		}
		if err != nil {
			failed = exit.Usagef("%s: %w", a.SourceOf(flag.Name), err)
		}
	})
	return failed
}

// commandLineOnly are the commands that end a node's part in its cluster. They take the node from
// the command line only, never from the settings for "tidemark serve".
var commandLineOnly = map[string]bool{"tidemark rebuild": true, "tidemark recover": true}

// isCommandLineOnly reports whether a flag of a command only shares its name with a setting.
func isCommandLineOnly(cmd *cobra.Command, flag *pflag.Flag) bool {
	if cmd.Name() == "dev" {
		return flag.Name == "archive" || flag.Name == "search" // switches here, and locations for the servers
	}
	return commandLineOnly[cmd.CommandPath()] && cmd.LocalNonPersistentFlags().Lookup(flag.Name) != nil
}

// settings returns the flags that the environment and the file may set for a command: those of serve, of gateway, and
// the global ones. Search and hook servers add their own, which elsewhere say what one call does, as --prefix does. All
// such flags work on the command line only.
func settings(cmd *cobra.Command) map[string]bool {
	names := map[string]bool{}
	addSettings(names, cmd.Root().PersistentFlags())
	servers := cmd.Root().Commands()
	if slices.Contains(readServerSettings, cmd.CommandPath()) {
		servers = slices.Concat(servers, cmd.Parent().Commands())
	}
	for _, other := range servers {
		if other.Name() == "serve" || other.Name() == "gateway" {
			addSettings(names, other.Flags())
		}
	}
	return names
}

// readServerSettings are the commands that take the settings of a search or hook server.
var readServerSettings = []string{
	"tidemark search serve", "tidemark search rebuild", "tidemark hooks serve", "tidemark hooks status",
}

// addSettings leaves out cobra's own flags, the one that names the file, and the one that checks it.
func addSettings(names map[string]bool, flags *pflag.FlagSet) {
	flags.VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains([]string{"help", "version", "config", kit.CheckConfigFlag}, flag.Name) {
			names[flag.Name] = true
		}
	})
}

func (a *app) checkGlobal() error {
	if !slices.Contains([]string{kit.OutputTable, kit.OutputJSON, kit.OutputJSONLines}, a.Global.Output) {
		return exit.Usagef("--output must be table, json or jsonl; it is %q", a.Global.Output)
	}
	var err error
	if a.Global.Endpoints, err = server.ParseAddresses("--endpoints", a.Global.Endpoints); err != nil {
		return err
	}
	if len(a.Global.Endpoints) == 0 {
		return exit.Usagef("--endpoints must not be empty")
	}
	if a.Global.Timeout <= 0 {
		return exit.Usagef("--timeout must be positive; it is %v", a.Global.Timeout)
	}
	_, err = a.Logger()
	return err
}
