// Package kit has what several groups of commands share: the global flags, the connection to the cluster, output,
// warnings and progress bars. It has no command. What only one group uses belongs in that group, unless it
// needs the private fields of a type here, as the kinds of progress bars do.
package kit

import (
	"cmp"
	"context"
	"io"
	"time"

	"github.com/spf13/cobra"

	"tidemark/client"
)

// Streams are the standard streams of a command.
type Streams struct {
	In       io.Reader
	Out, Err io.Writer
}

// App holds what all commands share. A command is a function that takes it.
type App struct {
	Streams
	Version string
	Global  GlobalFlags
	// Typed has the flags on the command line. Sources names the variable or the key of each other flag that is set.
	Typed   map[string]bool
	Sources map[string]string
	// Interactive is true if a person at a terminal can answer a question.
	Interactive bool
}

// GlobalFlags are the flags of every command.
type GlobalFlags struct {
	Config    string
	Endpoints []string
	Output    string
	Timeout   time.Duration
	LogLevel  string
	LogFormat string

	Credentials CredentialFlags
}

// Register adds the flags to the root of the commands.
func (g *GlobalFlags) Register(root *cobra.Command) {
	flags := root.PersistentFlags()
	flags.StringVar(&g.Config, "config", "", "read flag values from this YAML `file`")
	flags.StringSliceVar(&g.Endpoints, "endpoints", []string{"127.0.0.1:7400"},
		"client addresses of nodes of the cluster, `HOST:PORT`,…")
	flags.StringVarP(&g.Output, "output", "o", OutputTable, "output format: table, json or jsonl")
	flags.DurationVar(&g.Timeout, "timeout", 10*time.Second, "time limit of one call to the cluster, including retries")
	flags.StringVar(&g.LogLevel, "log-level", "info", "lowest level to log: debug, info, warn or error")
	flags.StringVar(&g.LogFormat, "log-format", "text", "log format: text or json")
	g.Credentials.register(flags)
	Complete(root, "output", OutputTable, OutputJSON, OutputJSONLines)
	Complete(root, "log-level", "debug", "info", "warn", "error")
	Complete(root, "log-format", "text", "json")
}

// OnCommandLine reports whether a flag was typed. Flag.Changed is true for the environment and the file too.
func (a *App) OnCommandLine(flag string) bool { return a.Typed[flag] }

// SourceOf names the flag, variable or key that has set a flag.
func (a *App) SourceOf(flag string) string { return cmp.Or(a.Sources[flag], "--"+flag) }

// Client connects to the cluster. The caller closes it.
func (a *App) Client(options ...client.Option) (*client.Client, error) {
	return a.ClientOf(a.Global.Endpoints, options...)
}

// ClientOf is Client for other nodes than those of --endpoints.
func (a *App) ClientOf(endpoints []string, options ...client.Option) (*client.Client, error) {
	logger, err := a.Logger()
	if err != nil {
		return nil, err
	}
	credentials, err := a.Global.Credentials.Read()
	if err != nil {
		return nil, err
	}
	return credentials.Client(endpoints, append([]client.Option{client.WithLogger(logger)}, options...)...)
}

// Call makes one call to the cluster, with the time limit --timeout. It may get withheld messages, so a
// command that copies messages makes a client of its own.
func (a *App) Call(ctx context.Context, f func(context.Context, *client.Client) error) error {
	c, err := a.Client(client.WithWithheld())
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, a.Global.Timeout)
	defer cancel()
	return f(ctx, c)
}

// Ask is Call for a call with a result.
func (a *App) Ask[T any](ctx context.Context, f func(context.Context, *client.Client) (T, error)) (T, error) {
	var result T
	err := a.Call(ctx, func(ctx context.Context, c *client.Client) (err error) {
		result, err = f(ctx, c)
		return err
	})
	return result, err
}

// Stream is Call for work of any length. f must call progress at least once in --timeout.
func (a *App) Stream(
	ctx context.Context, f func(ctx context.Context, c *client.Client, progress func()) error, options ...client.Option,
) error {
	c, err := a.Client(options...)
	if err != nil {
		return err
	}
	defer c.Close()
	return a.Watch(ctx, func(ctx context.Context, progress func()) error { return f(ctx, c, progress) })
}

// LookupLimit bounds a call that only decides about a warning.
const LookupLimit = 3 * time.Second
