package runcmd

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/console"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/signin"
)

// ConsoleCommand returns `tidemark console`.
func ConsoleCommand(a *kit.App) *cobra.Command {
	var options console.Options
	var nodes []string
	var port uint16
	cmd := &cobra.Command{
		Use:   "console",
		Short: "Serve the console of a cluster on this machine",
		Long: `Serve the console on loopback until Ctrl-C, and pass its calls on to the HTTP ports of --nodes.
Each node serves the same page at /console. This one goes on when a node fails, shows the metrics
of all nodes, and can compare their data.

You sign in on the page. The command uses --ca, but none of your credentials.`,
		Example:     "  tidemark console --ca certs/ca.crt --nodes https://10.0.0.1:7402,https://10.0.0.2:7402",
		Args:        cobra.NoArgs,
		Annotations: map[string]string{kit.ServerAnnotation: ""},
		RunE: func(cmd *cobra.Command, _ []string) error {
			credentials, err := a.Global.Credentials.Read()
			if err != nil {
				return err
			}
			handler, err := newRemoteConsole(options, nodes, credentials)
			if err != nil {
				return &exit.UsageError{Err: err}
			}
			listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
			if err != nil {
				return fmt.Errorf("--port %d: %w", port, err)
			}
			server := &http.Server{Handler: handler, ReadHeaderTimeout: a.Global.Timeout}
			defer context.AfterFunc(cmd.Context(), func() { server.Close() })()
			fmt.Fprintf(a.Out, "The console is at http://%s%s\n", listener.Addr(), console.Path)
			if err := server.Serve(listener); cmd.Context().Err() == nil {
				return err
			}
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&nodes, "nodes", []string{"http://127.0.0.1:7402"}, "HTTP ports of the nodes, `URL`,…")
	flags.Uint16Var(&port, "port", 7390, "`port` on 127.0.0.1 that serves the page; 0 for any free one")
	registerConsole(flags, &options)
	return cmd
}

// newRemoteConsole is console.Remote with the authorities that --ca has at each request.
func newRemoteConsole(o console.Options, nodes []string, credentials signin.Credentials) (http.Handler, error) {
	handler, err := console.Remote(o, nodes, credentials.TLS)
	if err != nil || credentials.TLS == nil {
		return handler, err
	}
	var mu sync.Mutex
	trusted := credentials.TLS.RootCAs
	current := func() http.Handler {
		mu.Lock()
		defer mu.Unlock()
		if config := credentials.CurrentTLS(); config.RootCAs != trusted {
			trusted = config.RootCAs
			handler, _ = console.Remote(o, nodes, config) // it has accepted the same options before
		}
		return handler
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { current().ServeHTTP(w, r) }), nil
}

// registerConsole adds the flags of the page, which a node serves too.
func registerConsole(flags *pflag.FlagSet, o *console.Options) {
	flags.StringSliceVar(&o.SearchURLs, "search-url", nil,
		"search servers that the console asks, one for each prefix, `URL`,…")
	flags.StringVar(&o.TraceURL, "trace-url", "",
		"`URL` by which the console links to traces, with {log_index}, and optionally {from} and {to}")
	flags.StringVar(&o.Issuer, "oidc-issuer", "", "`URL` of the OpenID provider at which users of the console sign in")
	flags.StringVar(&o.ClientID, "oidc-client-id", "", "`id` of the console as a public client of --oidc-issuer")
	flags.StringSliceVar(&o.Scopes, "oidc-scopes", nil,
		"scopes that the console requests, `SCOPE`,…; by default openid")
	flags.StringVar(&o.Audience, "oidc-audience", "",
		"`name` of the API that the console requests a token for, at Auth0")
	flags.StringVar(&o.Resource, "oidc-resource", "",
		"`URI` of that API at providers that follow RFC 8707, such as Logto")
	flags.StringVar(&o.Token, "oidc-token", "",
		"`kind` of token that the console signs in with: access (default) or id")
	flags.StringSliceVar(&o.Origins, "oidc-origins", nil,
		"sites of the provider's endpoints other than that of --oidc-issuer, `https://HOST`,…")
}
