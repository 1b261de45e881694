package benchcmd

import (
	"cmp"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/bench/rush"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/authn"
	"tidemark/testbed/measure"
)

const benchRushHelp = `Play the users of a messenger, each with a token and a device at a gateway. They type, send,
acknowledge, read, open conversations, watch receipts and start the app, at a rate that does
not wait for the servers. Every message must arrive once and in order, or there are no figures.

Without --rates, search for the sustained rate: the highest at which the p99 from send to
arrival stays within --limit for --duration, and no lag grows. That takes about ten minutes
for each mode.

With --local, start nodes and a gateway with TLS. The mode full adds a hook with webhooks and
notifications, and a search server. The mode released is plain with --released-devices.
--against measures the servers of another binary first, and prints ratios.

Without --local, measure the deployment at --endpoints and --gateway-urls, as an admin. Its
users need the grants of a messenger, and its nodes must accept the tokens that --signing-key
signs. The conversations and inboxes stay in the cluster, and its hooks get their events.`

// These flags of bench rush go only with --local, and only without it.
var (
	rushLocalFlags    = []string{"binary", "against", "modes"}
	rushDeployedFlags = []string{
		"endpoints", "http", "gateway-urls", "gateway-ca", "gateway-http", "hooks-http", "search-http", "signing-key",
		"signing-key-id", "jwt-issuer", "jwt-audience", "jwt-principal-prefix",
	}
)

func benchRushCommand(a *kit.App) *cobra.Command {
	var cfg rush.Config
	var plot string
	cmd := &cobra.Command{
		Use:   "rush",
		Short: "Measure a messenger's rush hour, from one user's device to another's",
		Long:  benchRushHelp,
		Example: `  tidemark bench rush --local 3 --plot rush.svg
  tidemark bench rush --local 3 --against ./tidemark-old --modes plain -o json
  tidemark bench rush --local 3 --users 2000 --online 500 --rates 100,200 --profiles profiles
  tidemark bench rush --text export.jsonl --gateway-urls https://chat.example.com \
      --signing-key token.key --jwt-issuer chat --jwt-audience tidemark --jwt-principal-prefix user:`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := completeRush(a, &cfg, plot); err != nil {
				return err
			}
			origin := measure.Origin{Version: a.Version, Command: commandLine(cmd), Started: time.Now()}
			report, err := rush.Run(cmd.Context(), cfg)
			if err != nil {
				return err
			}
			report.SetOrigin(origin)
			err = kit.PrintList(a, report, report.Results, func(t *kit.Table) { benchRows(t, report.Tables()) })
			if err != nil || plot == "" {
				return err
			}
			return os.WriteFile(plot, report.Plot(), 0o644)
		},
	}
	set := cmd.Flags()
	rushLoadFlags(set, &cfg)
	rushServerFlags(set, &cfg)
	set.StringVar(&plot, "plot", "", "draw latency against rate into this `file`, as SVG")
	set.StringVar(&cfg.Profiles, "profiles", "", "`directory` for a CPU profile of each server at each rate")
	return cmd
}

func rushLoadFlags(set *pflag.FlagSet, c *rush.Config) {
	set.IntVar(&c.Users, "users", 20_000, "users")
	set.IntVar(&c.Conversations, "conversations", 40, "mean number of a user's conversations; a quarter are groups")
	set.IntVar(&c.LargestGroup, "largest-group", 1000, "most members of a group")
	set.IntVar(&c.Online, "online", 5000, "users with a connected device")
	set.IntVar(&c.Senders, "senders", 0, "how many of those write; 0 for all")
	set.IntVar(&c.History, "history", 2, "messages in each conversation before the measurement")
	set.Float64Var(&c.Starts, "starts", 0.1, "app starts for each message, 0 to 1")
	set.Float64Var(&c.Opens, "opens", 0.2, "share of the messages before which the sender chooses a conversation")
	set.Float64Var(&c.Reads, "reads", 0.5, "share of the messages outside the open conversation that are marked read")
	set.BoolVar(&c.ReleasedDevices, "released-devices", false, "speak version 1 of the protocol to any gateway")
	set.Uint64Var(&c.Seed, "seed", 1, "seed of the conversations, and of who writes when")
	set.StringVar(&c.Text, "text", "testdata/irc-sample.jsonl.gz", "export `file` with the texts that users write")
	set.IntSliceVar(&c.Rates, "rates", nil, "measure these messages per second, and do not search")
	set.IntVar(&c.FirstRate, "first-rate", 100, "messages per second with which the search begins")
	set.IntVar(&c.MaxRate, "max-rate", 100_000, "most messages per second that are tried")
	set.IntVar(&c.Overload, "overload", 0, "also measure this many `times` the sustained rate")
	set.DurationVar(&c.Limit, "limit", 250*time.Millisecond, "highest p99 from send to arrival of a sustained rate")
	set.DurationVar(&c.Warmup, "warmup", 5*time.Second, "how long each rate runs before the measurement")
	set.DurationVar(&c.Duration, "duration", time.Minute, "how long each rate is measured")
	set.StringVar(&c.Prefix, "prefix", "", "`prefix` of the timelines; a new one by default")
	set.StringVar(&c.ConversationPrefix, "conversation-prefix", "conv/",
		"`prefix` below which participants have their grant; it comes before --prefix")
}

func rushServerFlags(set *pflag.FlagSet, c *rush.Config) {
	d := &c.Deployment
	set.IntVar(&c.Nodes, "local", 0,
		"start this many `nodes` and a gateway on loopback in place of --endpoints, and stop them at the end")
	set.StringVar(&c.Binary, "binary", "", "`file` that runs the servers of --local; by default this program")
	set.StringVar(&c.Against, "against", "", "`file` of another version, whose servers are measured first")
	set.StringSliceVar(&c.Modes, "modes", []string{rush.Plain, rush.Full},
		"what --local runs: some of plain, full, released and blocks")
	set.BoolVar(&c.Large, "large", false, "also measure beside a busy group of 10,000 and a channel of 100,000")
	set.StringSliceVar(&d.HTTP, "http", nil, kit.HTTPUsage)
	set.StringSliceVar(&d.Gateways, "gateway-urls", nil, "gateways to which the devices connect, `https://HOST`,…")
	set.StringVar(&d.GatewayCA, "gateway-ca", "", "`file` with the gateways' authorities; by default the system's")
	set.StringSliceVar(&d.GatewayHTTP, "gateway-http", nil, "metrics of the gateways, `HOST:PORT`,…")
	set.StringSliceVar(&d.HooksHTTP, "hooks-http", nil, "metrics of the hook servers, `HOST:PORT`,…")
	set.StringSliceVar(&d.SearchHTTP, "search-http", nil, "metrics of the search servers, `HOST:PORT`,…")
	set.StringVar(&d.Issuer.KeyFile, "signing-key", "", "`file` with the private key that signs the users' tokens")
	set.StringVar(&d.Issuer.KeyID, "signing-key-id", "", "`id` of that key in the nodes' JWK set")
	set.StringVar(&d.Issuer.Name, "jwt-issuer", "", "claim iss of the tokens")
	set.StringVar(&d.Issuer.Audience, "jwt-audience", "", "claim aud of the tokens")
	set.StringVar(&d.Issuer.PrincipalPrefix, "jwt-principal-prefix", "", "`text` that the nodes put before each user")
}

// completeRush adds the settings that are not flags of the benchmark itself, and checks all.
func completeRush(a *kit.App, c *rush.Config, plot string) (err error) {
	if c.Nodes < 0 || c.Nodes > maxLocalNodes {
		return exit.Usagef("--local must be 0 to %d; it is %d", maxLocalNodes, c.Nodes)
	}
	misplaced, goes := rushLocalFlags, "with"
	if c.Nodes > 0 {
		misplaced, goes = rushDeployedFlags, "without"
	}
	for _, flag := range misplaced {
		if a.OnCommandLine(flag) {
			return exit.Usagef("--%s goes %s --local", flag, goes)
		}
	}
	if dir, err := os.Stat(filepath.Dir(plot)); plot != "" && (err != nil || !dir.IsDir()) {
		return exit.Usagef("--plot must be in a directory that exists; it is %q", plot)
	}
	c.Timeout = a.Global.Timeout
	c.Progress = benchProgress(a)
	if d := &c.Deployment; c.Nodes == 0 {
		d.Endpoints = a.Global.Endpoints
		d.Issuer.PrincipalPrefix = authn.PrefixOf(d.Issuer.PrincipalPrefix)
		if d.HTTP, err = a.HTTPAddresses(d.HTTP); err == nil {
			d.Credentials, err = a.Global.Credentials.Read()
		}
	} else if c.Binary == "" {
		c.Binary, err = os.Executable()
	}
	return cmp.Or(err, c.Validate())
}
