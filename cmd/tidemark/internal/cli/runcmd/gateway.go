package runcmd

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/cmd/tidemark/internal/startup"
)

func gatewayCommand(a *kit.App) *cobra.Command {
	cfg := server.DefaultGatewayConfig()
	cmd := &cobra.Command{
		Use:   "gateway",
		Short: "Run a gateway that pushes messages to devices",
		Long: `Hold the connections of devices, by WebSocket or Server-Sent Events, and push to them what the
cluster at --endpoints commits. A gateway keeps nothing: run as many as you like, and send a device to any.

Devices sign in with their own tokens, and the cluster decides what they may do. The gateway's own
credentials need the grants that docs/operate/servers.md lists.

SIGTERM and Ctrl-C close the sessions evenly over --drain-time, and then end the gateway. It reads
its certificates, keys and token file again when they change, and on SIGHUP.`,
		Example: `  tidemark gateway --endpoints 10.0.0.1:7400 --ca certs/ca.crt --token-file gateway.key \
      --device-listen :443 --device-cert chat.crt --device-key chat.key --origins https://chat.example.com`,
		Args:        cobra.NoArgs,
		Annotations: map[string]string{kit.ServerAnnotation: ""},
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			cfg.Endpoints, cfg.StartTimeout = a.Global.Endpoints, a.Global.Timeout
			if cfg.Credentials, err = a.Global.Credentials.Read(); err != nil {
				return startup.CredentialsError(err)
			}
			logger, err := a.Logger()
			if err != nil {
				return err
			}
			if kit.OnlyChecks(cmd) {
				return server.CheckGateway(cfg)
			}
			return server.RunGateway(cmd.Context(), cfg, logger)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&cfg.Name, "gateway-name", "", "`name` in lists of sessions; by default its host and port")
	flags.StringVar(&cfg.Listen, "device-listen", cfg.Listen, "`HOST:PORT` that serves devices and pushes")
	flags.StringVar(&cfg.AdminListen, "admin-listen", cfg.AdminListen, adminListenUsage)
	flags.StringVar(&cfg.Cert, "device-cert", "", "`file` with the certificate for devices; read again when it changes")
	flags.StringVar(&cfg.Key, "device-key", "", "`file` with the private key of --device-cert")
	flags.StringVar(&cfg.MinTLS, "device-min-tls", cfg.MinTLS,
		"oldest TLS `version` of devices: 1.3, or 1.2 for Android before 10")
	kit.Complete(cmd, "device-min-tls", "1.2", "1.3")
	flags.BoolVar(&cfg.Insecure, "insecure", false,
		"confirm that devices beyond loopback may come without TLS, or into a cluster that lets anybody in")
	flags.StringSliceVar(&cfg.Origins, "origins", nil, "other sites whose pages may connect, `https://HOST`,…")
	flags.IntVar(&cfg.MaxConnections, "max-connections", cfg.MaxConnections,
		"most connections, as far as the limit of open files allows")
	flags.IntVar(&cfg.MaxPerAddress, "max-per-network", 0, "most connections from one /24 or /48; 0 for no limit")
	flags.IntVar(&cfg.MaxDevices, "max-devices", cfg.MaxDevices, "most sessions of one user; the oldest is closed")
	flags.IntVar(&cfg.ReceiptCountsAbove, "receipt-counts-above", cfg.ReceiptCountsAbove,
		"participants above which an open conversation gets counts in place of receipts; 0 for never")
	flags.IntVar(&cfg.SessionRate, "session-rate", cfg.SessionRate, "most sessions that begin in a second")
	flags.BoolVar(&cfg.Compress, "compress", false, "accept permessage-deflate from devices that offer it")
	flags.BoolVar(&cfg.TailLeader, "tail-leader", false,
		"get all messages from the leader, which has them first, instead of from any node")
	flags.StringSliceVar(&cfg.Elsewhere, "elsewhere", nil,
		"gateways to which a drain sends the devices, `https://HOST`,…")
	flags.DurationVar(&cfg.Heartbeat, "heartbeat", cfg.Heartbeat, "how often a device must send something")
	flags.DurationVar(&cfg.DrainTime, "drain-time", cfg.DrainTime, "time over which a shutdown closes the sessions")
	flags.StringSliceVar(&cfg.Search, "search", nil,
		"search servers that answer the searches of devices, `https://HOST:PORT`,…")
	flags.StringVar(&cfg.SearchCA, "search-ca", "", "`file` with the authority of their certificates; by default --ca")
	addGuardFlags(cmd, &cfg)
	a.AddCheckConfig(cmd)
	cmd.AddCommand(drainCommand(a))
	return cmd
}

// addGuardFlags adds the flags about what devices may write.
func addGuardFlags(cmd *cobra.Command, cfg *server.GatewayConfig) {
	flags := cmd.Flags()
	flags.StringVar(&cfg.BeforeAppend.URL, "before-append", "",
		"`URL` of a backend that allows or refuses each append and edit")
	flags.StringVar(&cfg.SecretFile, "before-append-secret-file", "",
		"`file` with the secrets that sign those requests; read again when it changes")
	flags.StringVar(&cfg.BackendCA, "before-append-ca", "",
		"`file` with the authority of that backend's certificate; by default those of the system")
	flags.DurationVar(&cfg.BeforeAppend.Timeout, "before-append-timeout", cfg.BeforeAppend.Timeout,
		"how long that backend may take")
	flags.StringVar(&cfg.Fallback, "before-append-fallback", cfg.Fallback,
		"`action` while that backend does not answer: refuse with a time to retry, or allow")
	kit.Complete(cmd, "before-append-fallback", server.FallbackRefuse, server.FallbackAllow)
	flags.Float64Var(&cfg.AppendRate, "append-rate", 0,
		"most writes of one user in a second, where a large one counts as several; 0 for no limit")
	flags.IntVar(&cfg.AppendBurst, "append-burst", cfg.AppendBurst,
		"most writes of one user at once, with --append-rate")
	flags.Float64Var(&cfg.SignalRate, "signal-rate", cfg.SignalRate,
		"most signals of one user in a second; 0 for no limit")
	flags.IntVar(&cfg.SignalBurst, "signal-burst", cfg.SignalBurst, "most signals of one user at once")
	flags.BoolVar(&cfg.RestrictStreaming, "restrict-streaming", cfg.RestrictStreaming,
		"pass streamed text only from backends and an --unchecked-user; --before-append implies it")
	flags.StringArrayVar(&cfg.UncheckedUsers, "unchecked-user", nil,
		"`principal` that is exempt from --before-append, --restrict-streaming, --append-rate and --signal-rate; "+
			"repeat it for more")
}

const adminListenUsage = "`HOST:PORT` at which the gateway serves health checks, metrics and drain"

func drainCommand(a *kit.App) *cobra.Command {
	cfg := server.DefaultGatewayConfig()
	cmd := &cobra.Command{
		Use:   "drain",
		Short: "Send the devices of a gateway on this machine elsewhere",
		Long: `Have a gateway refuse new sessions, and close its open ones evenly over a time. Each device is told to
connect to another gateway. The command returns when the last one is closed. The gateway is not ready
from then on; start it again to use it.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return drainGateway(cmd.Context(), a, cfg.AdminListen, cfg.DrainTime)
		},
	}
	cmd.Flags().StringVar(&cfg.AdminListen, "admin-listen", cfg.AdminListen, adminListenUsage)
	cmd.Flags().DurationVar(&cfg.DrainTime, "over", cfg.DrainTime, "time over which the sessions are closed")
	return cmd
}

func drainGateway(ctx context.Context, a *kit.App, address string, over time.Duration) error {
	if over < 0 {
		return exit.Usagef("--over must not be negative; it is %v", over)
	}
	ctx, cancel := context.WithDeadline(ctx, time.Now().Add(over).Add(a.Global.Timeout)) // their sum can overflow
	defer cancel()
	target := fmt.Sprintf("http://%s%s?over=%dms", address, server.DrainPath, over.Milliseconds())
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, target, nil)
	if err != nil {
		return err
	}
	response, err := (&http.Transport{DisableKeepAlives: true, DialContext: dialFromLoopback}).RoundTrip(request)
	if err != nil {
		return fmt.Errorf("--admin-listen %s: %w", address, err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, 1<<10))
	said := kit.Printable(strings.TrimSpace(string(text)))
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s answers %s: %s", address, response.Status, said)
	}
	if err == nil {
		_, err = fmt.Fprintln(a.Out, said)
	}
	return err
}

// dialFromLoopback connects to a port of this machine from loopback, because a gateway drains for no other caller. The
// admin port of a deployment listens at the machine's address, which the system would also choose as the source.
func dialFromLoopback(ctx context.Context, network, address string) (net.Conn, error) {
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	local, remote := conn.LocalAddr().(*net.TCPAddr), conn.RemoteAddr().(*net.TCPAddr)
	if local.IP.IsLoopback() || !local.IP.Equal(remote.IP) { // a gateway on another machine explains its refusal
		return conn, nil
	}
	_ = conn.Close() // nothing was sent
	dialer.LocalAddr = &net.TCPAddr{IP: net.IPv6loopback}
	if remote.IP.To4() != nil {
		dialer.LocalAddr = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}
	}
	return dialer.DialContext(ctx, network, remote.String())
}
