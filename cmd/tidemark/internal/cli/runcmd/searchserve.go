package runcmd

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/messenger/search"
)

func searchServeCommand(a *kit.App) *cobra.Command {
	cfg := server.DefaultSearchConfig()
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run a search server",
		Long: `Keep a full-text index of the cluster at --endpoints, and answer queries by gRPC and HTTP until
Ctrl-C or SIGTERM. The server builds the index if there is none, and then follows the change feed.

Callers sign in with their own tokens, and the cluster decides what they may find. The server's own
credentials need the verbs read and changes on --prefix. The server reads its certificates, keys and
token file again when they change, and on SIGHUP.`,
		Example: `  tidemark search serve --endpoints 10.0.0.1:7400 --ca certs/ca.crt --token-file search.key \
      --prefix conv/ --search-listen :7407 --search-cert search.crt --search-key search-tls.key`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := refuseZeroDeadline(cmd, cfg.EraseWithin); err != nil {
				return err
			}
			if err := completeIndex(a, &cfg.Options); err != nil {
				return startup.CredentialsError(err)
			}
			if kit.OnlyChecks(cmd) {
				return server.CheckSearch(cfg)
			}
			return server.RunSearch(cmd.Context(), cfg)
		},
	}
	flags := cmd.Flags()
	registerIndex(flags, &cfg.Options)
	flags.StringVar(&cfg.Listen, "search-listen", cfg.Listen, "`HOST:PORT` that answers queries, by gRPC and HTTP")
	flags.StringVar(&cfg.AdminListen, "search-admin-listen", cfg.AdminListen,
		"`HOST:PORT` that serves health checks and metrics")
	flags.StringVar(&cfg.Cert, "search-cert", "", "`file` with the certificate for callers; read again when it changes")
	flags.StringVar(&cfg.Key, "search-key", "", "`file` with the private key of --search-cert")
	flags.StringVar(&cfg.MinTLS, "search-min-tls", cfg.MinTLS, "oldest TLS `version` of callers: 1.3, or 1.2")
	kit.Complete(cmd, "search-min-tls", "1.2", "1.3")
	flags.BoolVar(&cfg.Insecure, "insecure", false,
		"confirm that callers beyond loopback may come without TLS, or search a cluster that lets anybody in")
	flags.StringSliceVar(&cfg.Origins, "origins", nil, "other sites whose pages may search, `https://HOST`,…")
	flags.DurationVar(&cfg.Interval, "interval", cfg.Interval, "how often the change feed is read")
	flags.DurationVar(&cfg.AttributesInterval, "attributes-interval", cfg.AttributesInterval,
		"how often the timelines are listed for their attributes")
	flags.DurationVar(&cfg.PurgeInterval, "purge-interval", cfg.PurgeInterval,
		"how often removed messages are erased from the files of the index")
	registerEraseWithin(flags, &cfg.EraseWithin, "the index")
	a.AddCheckConfig(cmd)
	return cmd
}

func searchRebuildCommand(a *kit.App) *cobra.Command {
	options := search.DefaultOptions()
	cmd := &cobra.Command{
		Use:   "rebuild",
		Short: "Build the index of a stopped search server from scratch",
		Long: `Remove the index in --index-dir, even a damaged one, and build it again from the cluster at
--endpoints. Give the same --prefix and --window as to "tidemark search serve".`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := completeIndex(a, &options); err != nil {
				return err
			}
			documents, err := search.Rebuild(cmd.Context(), options)
			if err != nil {
				return err
			}
			built := struct {
				Documents uint64 `json:"documents,string"`
			}{documents}
			return a.PrintOne(built, func(t *kit.Table) { t.Row(fmt.Sprint("Documents in the index: ", documents)) })
		},
	}
	registerIndex(cmd.Flags(), &options)
	return cmd
}

func registerIndex(flags *pflag.FlagSet, o *search.Options) {
	flags.StringVar(&o.Dir, "index-dir", o.Dir, "`directory` of the index")
	flags.StringVar(&o.Prefix, "prefix", "", kit.PrefixUsage)
	flags.DurationVar(&o.Window, "window", o.Window,
		"index only messages younger than this, such as 8760h for a year; 0 for all")
}

// completeIndex adds what the global flags say.
func completeIndex(a *kit.App, o *search.Options) (err error) {
	if o.Window < 0 {
		return exit.Usagef("--window must not be negative")
	}
	o.Endpoints, o.StartTimeout = a.Global.Endpoints, a.Global.Timeout
	if o.Credentials, err = a.Global.Credentials.Read(); err == nil {
		o.Logger, err = a.Logger()
	}
	return err
}
