// Package cli is the command line of tidemark. It builds the tree of commands, sets their flags from the environment
// and the file, and reports mistakes. The commands are in the packages below it, by the groups of the help, and what
// they share is in package kit. They call clusters through the Go SDK and start nodes with package server. They keep
// no state, and make no decision that another client could not make.
//
// The tests that run whole command lines are here, whichever package has the command.
package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/cmd/tidemark/internal/cli/accesscmd"
	"tidemark/cmd/tidemark/internal/cli/benchcmd"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/importcmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/cli/messengercmd"
	"tidemark/cmd/tidemark/internal/cli/operatecmd"
	"tidemark/cmd/tidemark/internal/cli/recoverycmd"
	"tidemark/cmd/tidemark/internal/cli/runcmd"
	"tidemark/cmd/tidemark/internal/exit"
)

// Streams are the standard streams of a command.
type Streams = kit.Streams

// app reads one command line. It fills in the kit.App that the commands get.
type app struct {
	kit.App
	// args is the command line as it was typed.
	args []string
}

func newApp(streams Streams) *app { return &app{App: kit.App{Streams: streams}} }

// Run runs one command line and returns the exit status. The command stops when ctx ends.
func Run(ctx context.Context, args []string, streams Streams, version string) int {
	a := newApp(streams)
	a.Version, a.Interactive = version, isTerminal(streams.In) && isTerminal(streams.Err)
	return a.run(ctx, a.root(), args)
}

func (a *app) run(ctx context.Context, root *cobra.Command, args []string) int {
	a.In = input{ctx, a.In}
	a.Out = kit.Output{Writer: a.Out}
	a.args = args
	root.SetArgs(args)
	root.SetIn(a.In)
	root.SetOut(a.Out)
	root.SetErr(a.Err)
	a.addCobraCommands(root)
	cmd, err := root.ExecuteContextC(ctx)
	return a.finish(ctx, cmd, err)
}

// Commands returns the tree of all commands, for manuals and completions. They cannot be run.
func Commands() *cobra.Command {
	a := new(app)
	root := a.root()
	a.addCobraCommands(root)
	return root
}

// finish prints the error of a command and the next step, and returns the exit status.
func (a *app) finish(ctx context.Context, cmd *cobra.Command, err error) int {
	if err == nil {
		return exit.OK
	}
	if ctx.Err() != nil && errors.Is(err, context.Canceled) && !errors.Is(err, tidemark.ErrOutcomeUnknown) {
		fmt.Fprintln(a.Err, strings.TrimSuffix("tidemark: interrupted: "+err.Error(), ": "+context.Canceled.Error()))
		return exit.Interrupted
	}
	fmt.Fprintln(a.Err, "tidemark:", printableLines(errorText(cmd, err)))
	if next := exit.NextStep(err); next != "" {
		fmt.Fprintln(a.Err, "  "+next)
	}
	return exit.Status(err)
}

const rootHelp = `Tidemark keeps append-only timelines of messages and replicates them with Raft. To try it, run
"tidemark dev", and then "tidemark append conv/42 hello" in another terminal.

You can also set the flags below, and those of each server, in the environment
(TIDEMARK_LOG_LEVEL for --log-level) or in the YAML file that --config names (log-level: debug).
The command line overrides the environment, and the environment overrides the file. Flags
that say what one call does, such as --prefix and --yes, work on the command line only.
Write durations like 90s, 12h or 30d, and sizes like 512MiB or 1GB.

Exit status: 0 success, 1 failure, 2 wrong command line or configuration, 6 a write with
unknown outcome, 130 ended by a signal. "tidemark serve --help" lists the statuses of a node.`

// firstSteps ends the help of the root. That help is longer than a screen, and only its end stays in view.
const firstSteps = `
Examples:
  tidemark dev                                    # run a cluster on this machine
  tidemark append conv/42 "hello" --sender alice  # in another terminal
  tidemark read conv/42                           # print its messages
  tidemark tail conv/42                           # follow new messages
  tidemark ack conv/42 --reader bob --read 1      # mark the first one as read
  tidemark status                                 # show the nodes and their leader
  tidemark serve --help                           # run a node of a real cluster
`

// The help lists commands in the order in which they are added, so the important ones can come first.
func init() { cobra.EnableCommandSorting = false }

// withFirstSteps adds firstSteps to the help of the root.
func withFirstSteps(help func(*cobra.Command, []string)) func(*cobra.Command, []string) {
	return func(cmd *cobra.Command, line []string) {
		help(cmd, line)
		if !cmd.HasParent() {
			fmt.Fprint(cmd.OutOrStdout(), firstSteps)
		}
	}
}

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:               "tidemark",
		Short:             "A replicated timeline database for instant messaging",
		Long:              rootHelp,
		Version:           a.Version,
		SilenceErrors:     true,
		SilenceUsage:      true,
		PersistentPreRunE: a.configure,
	}
	root.SetVersionTemplate("tidemark {{.Version}}\n")
	root.SetFlagErrorFunc(flagError)
	root.SetHelpFunc(withCommandHint(withFirstSteps(root.HelpFunc())))
	a.Global.Register(root)
	root.AddGroup(
		&cobra.Group{ID: groupRun, Title: "Run nodes:"},
		&cobra.Group{ID: groupUse, Title: "Use a cluster:"},
		&cobra.Group{ID: groupOperate, Title: "Operate a cluster:"},
		&cobra.Group{ID: groupSecure, Title: "Decide who may do what:"},
		&cobra.Group{ID: groupOffline, Title: "Repair a stopped node:"},
	)
	addCommands(root, &a.App)
	a.wrapArgs(root)
	wrapValues(root)
	return root
}

// addCommands adds the commands of each group to root.
func addCommands(root *cobra.Command, a *kit.App) {
	add := func(group string, commands []*cobra.Command) {
		for _, command := range commands {
			command.GroupID = group
			root.AddCommand(command)
		}
	}
	add(groupRun, runcmd.Commands(a, newCommandTree))
	add(groupUse, datacmd.Commands(a))
	add(groupUse, importcmd.Commands(a))
	add(groupUse, messengercmd.Commands(a, runcmd.SearchCommands(a)))
	add(groupOperate,
		operatecmd.Commands(a, recoverycmd.BackupCommand(a), benchcmd.Command(a), runcmd.ConsoleCommand(a)))
	add(groupSecure, accesscmd.Commands(a))
	add(groupOffline, recoverycmd.Commands(a))
	root.AddCommand(versionCommand(a))
}

const (
	groupRun     = "run"
	groupUse     = "use"
	groupOperate = "operate"
	groupSecure  = "secure"
	groupOffline = "offline"
)

// addCobraCommands adds cobra's own commands, help and completion, and makes them reject unknown
// names. By default they print help and succeed. Call it after SetOut: the commands write to the
// output that root has when they are added.
func (a *app) addCobraCommands(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, command := range root.Commands() {
		switch command.Name() {
		case "completion":
			a.wrapArgs(command)
		case "help":
			command.Args = knownCommand
			a.wrapArgs(command)
		}
	}
}

// knownCommand rejects arguments that do not name a command.
func knownCommand(cmd *cobra.Command, args []string) error {
	parent, rest, err := cmd.Root().Find(args)
	if len(rest) > 0 {
		return unknownCommand(parent, rest)
	}
	return err
}
