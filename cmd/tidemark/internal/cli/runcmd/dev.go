package runcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/console"
	"tidemark/cmd/tidemark/internal/devusers"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/internal/auth/authn"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
)

// startTimeout is how long the nodes of a local cluster may take to become ready. Electing a leader
// takes a few seconds of it.
const startTimeout = 60 * time.Second

// gatewayOffset is how far above the client port of a node the gateway with the same number serves devices.
const gatewayOffset = 5

// relayOffset is the same for the port at which pages reach a gateway that has a certificate.
const relayOffset = 3

// stopTimeout is longer than the graceful shutdown of a node takes.
const stopTimeout = 30 * time.Second

type devFlags struct {
	nodes, gateways, basePort int
	dataDir                   string
	hooks, beforeAppend       string
	hooksEvents               []string
	hooksNotifyUnread         bool
	secure, chat, search      bool
	archive                   bool
	origins                   []string
	users                     []tidemark.Principal
	// tokens are the arguments of the nodes that say which JSON Web Tokens they accept.
	tokens []string
}

const devHelp = `Run a cluster of separate processes on this machine until Ctrl-C or SIGTERM, which stop all of them.
Node i, counted from 0, listens for clients at port --base-port + 10·i, for the other nodes at the
next port, and for HTTP at the one after that. Gateway i listens for devices at port
--base-port + 10·i + 5, and for operators at the next. Data and logs stay in --data-dir.

For tests, --base-port 0 chooses free ports, and --output jsonl prints one line when all is ready: a
JSON object with endpoints, http_urls, gateway_urls, search_endpoints and, with --secure, ca_file and
token_file. Several such clusters can start at once. Each keeps its ports when it starts again.

With --secure, the nodes get certificates, and you get an API key of an admin. The nodes then accept
the JSON Web Tokens that the --jwt flags describe, as those of "tidemark serve" do.

A page that another address serves, such as http://localhost:5173, may connect only if --origins has it.
No browser trusts the certificates of --secure. So with --origins, gateway i also serves without TLS
at port --base-port + 10·i + 3 if that is free, or at another. That address is printed, and callers
must still sign in there. In JSON, gateway_urls then has these addresses. gateway_tls_urls always has
those with TLS, which ca_file verifies. It is empty without --secure, and with --users or --chat.

With --secure and --users, the cluster is ready for your own app. At least one gateway runs, without
TLS at its usual port. Users have the grants of a messenger, and the named ones take part in
conv/lobby. The nodes accept the tokens of "tidemark token", and those that you sign with
chat-token.key in --data-dir.

With --chat, at least two gateways run, and a chat for the browser is served at port --base-port + 8.
With --secure too, the nodes accept the chat's tokens and enforce its groups. The gateways and the
search server then serve without TLS, so that a browser needs no certificate.

With --search, a search server answers queries at port --base-port + 7, and operators at + 9.
Devices search through their gateway.

With --archive, policies may move old messages to the directory archive in --data-dir, and the nodes
apply policies every second. The cluster keeps its archive from then on.

With --hooks, a hook server posts events to that address, and serves operators at port
--base-port + 4. Its secret, and that of --before-append, is in the file hooks.secret of --data-dir.`

func devCommand(a *kit.App) *cobra.Command {
	var f devFlags
	var names []string
	tokens, accepted := devTokenFlags()
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run a local cluster for development",
		Long:  devHelp,
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if f.users, err = parseUsers(names); err != nil {
				return err
			}
			if len(f.users) > 0 && f.gateways == 0 {
				f.gateways = 1
			}
			if f.chat && f.gateways >= 0 {
				f.gateways = max(f.gateways, chatGateways)
			}
			if f.secure && !f.hasUsers() {
				f.tokens = changedArgs(tokens)
			}
			if err := f.check(a, tokens, accepted); err != nil {
				return err
			}
			return runDev(cmd.Context(), a, f)
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&f.nodes, "nodes", 3, "number of nodes, 1 to 99")
	flags.IntVar(&f.gateways, "gateways", 0, "number of gateways for devices, 0 to 99")
	flags.StringVar(&f.dataDir, "data-dir", kit.DevDataDir, "`directory` for the data and logs of all nodes")
	flags.IntVar(&f.basePort, "base-port", 7400, "client port of the first node; 0 chooses free ports")
	flags.BoolVar(&f.secure, "secure", false, "use TLS, and require callers to sign in")
	flags.BoolVar(&f.chat, "chat", false, "serve a chat for the browser")
	flags.StringSliceVar(&names, "users", nil,
		"with --secure: set up tokens, grants and a conversation for these `names`")
	flags.BoolVar(&f.search, "search", false, "run a search server")
	flags.BoolVar(&f.archive, "archive", false, "give the nodes an archive in --data-dir")
	flags.StringVar(&f.hooks, "hooks", "", "run a hook server that posts events to this `address`")
	flags.StringSliceVar(&f.hooksEvents, "hooks-events", nil, "further `types` for --hooks: corrected, reacted")
	flags.BoolVar(&f.hooksNotifyUnread, "hooks-notify-unread", false,
		"have --hooks notify of messages that are not read in time, even if a device has stored them")
	flags.StringVar(&f.beforeAppend, "before-append", "", "have the gateways ask this `address` before a device writes")
	flags.StringSliceVar(&f.origins, "origins", nil,
		"other sites whose pages may call the gateways and the search server, `http://HOST:PORT`,…")
	flags.AddFlagSet(tokens)
	return cmd
}

// check refuses values out of range, and flags that do not go together.
func (f devFlags) check(a *kit.App, tokens *pflag.FlagSet, accepted *authn.TokenOptions) error {
	switch {
	case f.nodes < 1 || f.nodes > 99:
		return exit.Usagef("--nodes must be 1 to 99; it is %d", f.nodes)
	case f.gateways < 0 || f.gateways > 99:
		return exit.Usagef("--gateways must be 0 to 99; it is %d", f.gateways)
	case f.basePort < 0 || f.basePort > 65535-10*max(f.nodes, f.gateways):
		return exit.Usagef("--base-port must be 0, or leave room for ports below 65536; it is %d", f.basePort)
	case accepted.Leeway < 0 || accepted.Leeway > authn.MaxLeeway:
		return exit.Usagef("--jwt-leeway must be 0 to %v; it is %v", authn.MaxLeeway, accepted.Leeway)
	case f.dataDir == "":
		return exit.Usagef("--data-dir must be given")
	case f.chat && typedAny(a, tokens):
		return exit.Usagef("the --jwt flags do not go with --chat, which issues its own tokens")
	case len(f.users) > 0 && !f.secure:
		return exit.Usagef("--users needs --secure: without it, nobody signs in")
	case len(f.users) > 0 && typedAny(a, tokens):
		return exit.Usagef("the --jwt flags do not go with --users, which makes its own key for tokens")
	case !f.secure && typedAny(a, tokens):
		return exit.Usagef("the --jwt flags need --secure: without it, nobody signs in")
	case f.gateways == 0 && !f.search && a.OnCommandLine("origins"):
		return exit.Usagef("--origins needs --gateways or --search, which pages connect to")
	}
	if len(f.tokens) > 0 {
		if err := server.CheckUserPrefix(accepted); err != nil {
			return err
		}
	}
	return checkHooks(a, f)
}

func runDev(ctx context.Context, a *kit.App, f devFlags) (err error) {
	release, err := f.settlePorts()
	if err != nil {
		return err
	}
	defer release()
	binary, err := os.Executable()
	if err != nil {
		return err
	}
	cluster, err := localcluster.New(binary, f.dataDir, f.nodes, f.basePort)
	if err != nil {
		return err
	}
	if err := f.makeDataDir(); err != nil {
		return err
	}
	if f.secure {
		if err := f.secureCluster(cluster); err != nil {
			return err
		}
	}
	if err := addNodeArgs(a, cluster, &f); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stopWithin(cluster.Stop)) }()
	starting, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := cluster.Start(starting); err != nil {
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	if err := os.WriteFile(f.madeWithFile(), []byte(f.madeWith()), 0o644); err != nil {
		return err
	}
	if err := f.makeHooksSecret(); err != nil {
		return err
	}
	if err := admitUsers(starting, cluster, f.users); err != nil {
		return err
	}
	if err := startGateways(starting, a, cluster, f); err != nil {
		return err
	}
	if err := startSearch(starting, a, cluster, f); err != nil {
		return err
	}
	hookServer, err := startHooks(starting, a, binary, cluster, f)
	if err != nil {
		return err
	}
	if hookServer != nil {
		defer func() { err = errors.Join(err, stopWithin(hookServer.Stop)) }()
	}
	if f.chat {
		stop, err := startChat(starting, cluster, f)
		if err != nil {
			return err
		}
		defer stop()
	}
	if err := printDev(starting, a, cluster, hookServer, f); err != nil {
		return err
	}
	return watchNodes(ctx, a, cluster)
}

func addNodeArgs(a *kit.App, cluster *localcluster.Cluster, f *devFlags) error {
	archive, err := f.archiveArgs()
	if err != nil {
		return err
	}
	for _, node := range cluster.Nodes {
		// All nodes share one disk with each other and with other programs.
		node.Args = append(node.Args, "--disk-reserve", "64MiB",
			"--log-level", a.Global.LogLevel, "--log-format", a.Global.LogFormat)
		node.Args = append(node.Args, f.tokens...)
		node.Args = append(node.Args, archive...)
		if f.search {
			node.Args = append(node.Args, "--search-url", f.searchURL())
		}
	}
	return nil
}

func startGateways(ctx context.Context, a *kit.App, cluster *localcluster.Cluster, f devFlags) error {
	args := []string{"--log-level", a.Global.LogLevel, "--log-format", a.Global.LogFormat}
	args = append(args, f.doorArgs("device")...)
	if f.search {
		args = append(args, "--search", f.searchURL())
	}
	if f.beforeAppend != "" {
		args = append(args, "--before-append", f.beforeAppend, "--before-append-secret-file", f.hooksSecretFile())
	}
	for _, origins := range f.pageOrigins() {
		args = append(args, "--origins", origins)
	}
	for i := range f.gateways {
		port := f.basePort + 10*i + gatewayOffset
		g, err := cluster.StartGateway(ctx, fmt.Sprint("127.0.0.1:", port), fmt.Sprint("127.0.0.1:", port+1), args...)
		if err != nil {
			return err
		}
		if f.relays() {
			if err := cluster.ServePlain(g, fmt.Sprint("127.0.0.1:", f.basePort+10*i+relayOffset)); err != nil {
				return fmt.Errorf("serve the pages of --origins: %w", err)
			}
		}
	}
	return nil
}

// relays reports whether pages call gateways that have certificates. Proxies and other programs use the port with TLS.
func (f devFlags) relays() bool { return f.secure && !f.hasUsers() && len(f.origins) > 0 }

// gatewayURL returns the address of a gateway that the developer's devices can use.
func (f devFlags) gatewayURL(g *localcluster.Gateway) string {
	if g.PlainListen != "" {
		return "http://" + g.PlainListen
	}
	return f.doorScheme() + g.Listen
}

// pageOrigins returns the values of --origins for the pages of the developer, and for the chat.
func (f devFlags) pageOrigins() []string {
	if f.chat {
		return append(slices.Clone(f.origins), f.chatOrigins())
	}
	return f.origins
}

// printDev prints the nodes, and the environment with which other commands reach them.
func printDev(
	ctx context.Context, a *kit.App, cluster *localcluster.Cluster, hookServer *child.Process, f devFlags,
) error {
	// A format in the settings is meant for the commands that print data.
	if a.Global.Output != kit.OutputTable && a.OnCommandLine("output") {
		return printDevJSON(ctx, a, cluster, hookServer, f)
	}
	scheme, exports := f.scheme(), "export TIDEMARK_ENDPOINTS="+strings.Join(cluster.Endpoints(), ",")
	if certificates := cluster.Certificates; certificates != nil {
		if _, err := certificates.FirstKey(ctx, cluster.Endpoints()); err != nil {
			return err
		}
		exports += fmt.Sprintf("\nexport TIDEMARK_CA=%q TIDEMARK_TOKEN_FILE=%q",
			certificates.Files().CA, certificates.KeyFile())
	}
	if err := a.PrintTable(func(t *kit.Table) {
		t.Row("NODE", "CLIENTS", "HTTP", "DATA", "LOG", "PID")
		for _, node := range cluster.Nodes {
			t.Row(node.ID, node.Listen, scheme+node.HTTPListen, node.DataDir, node.LogPath, node.PID())
		}
		for _, g := range cluster.Gateways {
			t.Row(g.Name, f.gatewayURL(g), "http://"+g.AdminListen, "-", g.LogPath, g.PID())
		}
		if s := cluster.Search; s != nil {
			t.Row(s.Name, f.searchURL(), "http://"+s.AdminListen, s.Dir, s.LogPath, s.PID())
		}
		if h := hookServer; h != nil {
			t.Row(h.Name, "-", "http://"+f.hooksAdmin(), "-", h.LogPath, h.PID())
		}
	}); err != nil {
		return err
	}
	exports += "\n\nThe console is at " + scheme + cluster.Nodes[0].HTTPListen + console.Path
	if certificates := cluster.Certificates; certificates != nil {
		exports += "\nYour browser will warn of its certificate. Sign in with the key in " + certificates.KeyFile()
	}
	if f.signs() {
		exports += "\n\nThe secret that signs the hooks is in " + f.hooksSecretFile()
	}
	if f.archive {
		exports += "\n\nThe archive is in " + f.archiveDir() + ". To see it fill:\n" +
			"tidemark policy set conv/ --archive-after 10s --keep-hot 5"
	}
	if len(f.users) > 0 {
		exports += fmt.Sprintf("\n\nThe users take part in %s. The key in %s signs their tokens. To get one:\n"+
			"tidemark token %q --data-dir %q", devusers.Lobby, kit.SigningKeyFile(f.dataDir), f.users[0], f.dataDir)
	}
	if f.chat {
		exports += "\n\nThe chat is at http://" + f.chatAddress()
	}
	_, err := fmt.Fprintf(a.Out, "\n%s\n\nCtrl-C stops all nodes.\n", exports)
	return err
}

// watchNodes returns when ctx ends, or when all nodes have ended. It reports a node that ends by
// itself, and does not restart it, so that its state can be examined.
func watchNodes(ctx context.Context, a *kit.App, cluster *localcluster.Cluster) error {
	ended := make(chan *localcluster.Node, len(cluster.Nodes))
	for _, node := range cluster.Nodes {
		go func() {
			<-node.Exited()
			ended <- node
		}()
	}
	for range cluster.Nodes {
		select {
		case <-ctx.Done():
			fmt.Fprintln(a.Err, "stopping")
			return nil
		case node := <-ended:
			if ctx.Err() != nil {
				return nil
			}
			fmt.Fprintf(a.Err, "node %s ended; see %s\n", node.ID, node.LogPath)
		}
	}
	return errors.New("all nodes have ended")
}

// stopWithin gives a server, or a cluster, stopTimeout to stop.
func stopWithin(stop func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	return stop(ctx)
}
