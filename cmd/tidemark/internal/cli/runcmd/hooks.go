package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/messenger/hooks"
	"tidemark/messenger/hooks/hook"
)

func hooksCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{Use: "hooks", Short: "Post the events of a cluster to your backend"}
	cmd.AddCommand(hooksServeCommand(a), hooksStatusCommand(a), hooksResendCommand(a), hooksSkipCommand(a))
	return cmd
}

func hooksServeCommand(a *kit.App) *cobra.Command {
	cfg := server.DefaultHooksConfig()
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run a hook server",
		Long: `Post the events of the cluster at --endpoints to --url until Ctrl-C or SIGTERM: each at least once,
in the order of its timeline, and signed as Standard Webhooks. The cluster keeps the position under
--name. Of several servers with one name, one is active and the others stand by. Those with
--workers divide the users to notify among them.

The endpoint takes a request with a status of 2xx. With 422 it refuses an event for good, which is
then kept for "tidemark hooks resend". Everything else is retried, in smaller requests if it fails
again. An event that keeps failing holds up only its own timeline; see "tidemark hooks skip".

--secret-file has one secret on each line, and each signs every request. Make one with
echo "whsec_$(openssl rand -base64 32)". The server reads that file, --url-ca and its
credentials again when they change, and on SIGHUP.`,
		Example: `  tidemark hooks serve --name backend --url https://example.com/hooks --secret-file hooks.secret
  tidemark hooks serve --name push --url https://example.com/push --secret-file hooks.secret \
      --events undelivered --prefix conv/ --hooks-admin-listen 127.0.0.1:7414`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			cfg.Endpoints = a.Global.Endpoints
			if cfg.Credentials, err = a.Global.Credentials.Read(); err != nil {
				return startup.CredentialsError(err)
			}
			if cfg.Logger, err = a.Logger(); err != nil {
				return err
			}
			if kit.OnlyChecks(cmd) {
				return server.CheckHooks(cfg)
			}
			return server.RunHooks(cmd.Context(), cfg)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&cfg.Name, "name", "", "`name` of the hook, under which the cluster keeps its position")
	flags.StringVar(&cfg.URL, "url", "", "`address` of the endpoint")
	flags.StringVar(&cfg.SecretFile, "secret-file", "", "`file` with the secrets that sign requests")
	flags.StringVar(&cfg.URLAuthorities, "url-ca", "",
		"`file` with the authorities of the endpoint's certificate, instead of the system's")
	flags.StringSliceVar(&cfg.Events, "events", cfg.Events,
		"`types` of events to send, of "+strings.Join(hook.Selectable(), ", "))
	kit.Complete(cmd, "events", hook.Selectable()...)
	flags.StringVar(&cfg.Prefix, "prefix", "", kit.PrefixUsage)
	flags.BoolVar(&cfg.WithoutContent, "without-content", false, "leave out payloads and attributes")
	flags.BoolVar(&cfg.Imported, "imported", false, "also send the messages that were imported as history")
	flags.BoolVar(&cfg.FromStart, "from-start", false, "begin a new hook at the oldest change that is kept, not now")
	addNotificationFlags(cmd, &cfg.Options)
	flags.IntVar(&cfg.Batch, "batch", cfg.Batch, "most events in one request, 1 to 1000")
	flags.DurationVar(&cfg.RequestTimeout, "request-timeout", cfg.RequestTimeout, "time limit of one request")
	flags.DurationVar(&cfg.MaxBackoff, "max-backoff", cfg.MaxBackoff,
		"longest pause between attempts, unless Retry-After asks for more")
	flags.DurationVar(&cfg.Lease, "lease", cfg.Lease,
		"how long the active server may be silent before another takes over")
	flags.StringVar(&cfg.AdminListen, "hooks-admin-listen", cfg.AdminListen,
		"`HOST:PORT` that serves health checks and metrics")
	flags.BoolVar(&cfg.Insecure, "insecure", false, "confirm that --url may be beyond loopback without TLS")
	a.AddCheckConfig(cmd)
	return cmd
}

func addNotificationFlags(cmd *cobra.Command, cfg *hook.Options) {
	flags := cmd.Flags()
	flags.DurationVar(&cfg.UndeliveredAfter, "undelivered-after", cfg.UndeliveredAfter,
		"time in which a device must store a message, up to 24h")
	flags.BoolVar(&cfg.NotifyUnread, "notify-unread", false,
		"send undelivered unless the user has read the message in time, even if a device has stored it")
	flags.IntVar(&cfg.MaxNotices, "max-notices", cfg.MaxNotices,
		"most users and notified conversations to remember, together")
	flags.IntVar(&cfg.Workers, "workers", 0,
		"notify this many shares of the users at once, up to 16, beside the other servers with this flag")
	flags.StringVar(&cfg.ChannelPosts, "channel-posts", cfg.ChannelPosts,
		"`whom` a post in a channel notifies: only the named, also a push topic, or all unmuted members")
	kit.Complete(cmd, "channel-posts", hook.ChannelModes()...)
	flags.IntVar(&cfg.ChannelRate, "channel-rate", cfg.ChannelRate,
		"most members of channels to check in a second, with --channel-posts topic or members")
}

func checkHookName(name string) error {
	if err := hook.CheckName(name); err != nil {
		return exit.Usagef("the name of a hook %v", err)
	}
	return nil
}

func hooksStatusCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use:   "status [NAME]",
		Short: "Show the lag and the last error of each hook",
		Long: `Show what the active server of each hook has last reported to the cluster. A hook is active, failing
if its last attempt has failed, stopped, or silent if no server has reported within --lease. Events
on which the endpoint keeps failing are listed below the hooks.`,
		Example: "  tidemark hooks status\n  tidemark hooks status backend -o json",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var name string
			if len(args) > 0 {
				name = args[0]
				if err := checkHookName(name); err != nil {
					return err
				}
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				all, err := hooks.List(ctx, c, name)
				if err != nil {
					return err
				}
				return kit.PrintList(a, map[string]any{"hooks": all}, all, func(t *kit.Table) { hookRows(t, all) })
			})
		},
	}
}

func hookRows(t *kit.Table, all []hooks.Hook) {
	t.Row("NAME", "STATUS", "LAG", "REFUSED", "GAPS", "SERVER", "LAST ERROR")
	for _, h := range all {
		lag := 0.0
		for _, stream := range h.Streams {
			lag = max(lag, stream.LagSeconds)
		}
		var lastError string
		if h.LastError != "" {
			lastError = kit.CellText(h.LastErrorAt) + " " + h.LastError
		}
		t.Row(h.Name, h.Status, fmt.Sprintf("%.1fs", lag), h.Refused, h.Gaps, h.Server, cmp.Or(lastError, "-"))
	}
	for _, h := range all {
		if d := h.Division; d != nil {
			t.Row(fmt.Sprintf("%s divides its users; workers: %d, servers: %d",
				h.Name, hook.WorkersOf(d.Seats), len(d.Seats)))
		}
		for _, b := range h.Blocked {
			waits := "its stream waits"
			if b.Held {
				waits = "its timeline waits"
			}
			t.Row(fmt.Sprintf("%s keeps failing on %s; %s", h.Name, blockedText(b), waits))
		}
		if more := h.Held - len(h.Blocked); more > 0 {
			t.Row(fmt.Sprintf("%s holds the events of further timelines: %d", h.Name, more))
		}
	}
}

func blockedText(b hook.Blocked) string {
	if b.Timeline == "" {
		return fmt.Sprintf("the event %s (%s)", b.ID, b.Type)
	}
	return fmt.Sprintf("the event %s (%s, %s, SeqId %d)", b.ID, b.Type, b.Timeline, b.SeqID)
}

func hooksSkipCommand(a *kit.App) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:   "skip NAME [EVENT…]",
		Short: "Give up events on which an endpoint keeps failing",
		Long: `Have the hook's server move events that "tidemark hooks status" lists to hooks/NAME/refused, and send
those that wait behind them. "tidemark hooks resend" sends them later. The command does not wait, and
the audit trail records it. Write "--" before an id that begins with "-".`,
		Example: `  tidemark hooks skip backend AQJ2xPKfE0b7AAAAAAAAAAkAAAAAAAAAAA
  tidemark hooks skip backend --all`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkHookName(args[0]); err != nil {
				return err
			}
			if all == (len(args) > 1) {
				return exit.Usagef("give either the ids of events, or --all")
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				skipped, err := hooks.Skip(ctx, c, args[0], args[1:])
				if err != nil {
					return err
				}
				return kit.PrintList(a, map[string]any{"events": skipped}, skipped, func(t *kit.Table) {
					for _, b := range skipped {
						t.Row("Giving up " + blockedText(b))
					}
				})
			})
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "give up all events that the status lists")
	return cmd
}

func hooksResendCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use:   "resend NAME",
		Short: "Send the events again that an endpoint has refused",
		Long: `Have the hook's server send the events in the timeline hooks/NAME/refused again, each with its message
as that is now. The command does not wait: "tidemark hooks status" counts those that are left. An
event that is refused again stays.`,
		Example: "  tidemark hooks resend backend",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkHookName(args[0]); err != nil {
				return err
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				n, err := hooks.Resend(ctx, c, args[0])
				if err != nil {
					return err
				}
				return a.PrintOne(map[string]int{"events": n}, func(t *kit.Table) {
					t.Row(fmt.Sprint("Events to send again: ", n))
				})
			})
		},
	}
}
