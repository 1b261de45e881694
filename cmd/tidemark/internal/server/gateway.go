package server

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/gateway"
)

// GatewayConfig holds the settings of a gateway. Start from DefaultGatewayConfig.
type GatewayConfig struct {
	gateway.Options
	Ports
	// StartTimeout bounds the first contact with the cluster. DrainTime is the time over which a shutdown closes
	// the sessions.
	StartTimeout, DrainTime time.Duration
}

// DefaultGatewayConfig returns the defaults.
func DefaultGatewayConfig() GatewayConfig {
	return GatewayConfig{
		Options: gateway.DefaultOptions(), Ports: Ports{Listen: "127.0.0.1:7405", AdminListen: "127.0.0.1:7406"},
		// Within the 30 seconds that Kubernetes gives a pod by default.
		DrainTime: 20 * time.Second,
	}
}

var gatewayRole = role{flags: "device", adminFlag: "--admin-listen", ifOpen: "any device could be any user"}

func (c *GatewayConfig) check() (err error) {
	if c.LocalOnly, err = c.Ports.check(gatewayRole, c.Credentials.TLS != nil); err != nil {
		return err
	}
	if c.DrainTime < 0 {
		return exit.Usagef("--drain-time must not be negative; it is %v", c.DrainTime)
	}
	if c.Name == "" {
		host, _ := os.Hostname()
		_, port, _ := net.SplitHostPort(c.Listen)
		c.Name = net.JoinHostPort(host, port)
	}
	if files := openFiles(); files < uint64(max(0, c.MaxConnections))+reservedFiles {
		c.MaxConnections = max(1, int(files)-reservedFiles)
	}
	return nil
}

// RunGateway runs a gateway until ctx ends, and then drains it. It returns nil after a clean shutdown.
func RunGateway(ctx context.Context, cfg GatewayConfig, logger *slog.Logger) error {
	if err := cfg.check(); err != nil {
		return err
	}
	ports, err := cfg.Ports.open(gatewayRole, logger)
	if err != nil {
		return err
	}
	defer ports.close()
	cfg.Registerer, cfg.Logger = ports.metrics, logger
	starting, cancel := context.WithTimeout(ctx, cfg.StartTimeout)
	defer cancel()
	g, err := gateway.New(starting, cfg.Options)
	if err != nil {
		return err
	}
	defer g.Close()
	go collectAhead(g.Failed())
	ports.callers = g.Listener(ports.callers)
	public := newHTTPServer(g, logger)
	disconnect := ports.serve(public, gatewayAdmin(g, ports.metrics))
	defer disconnect()
	logger.Info("serving", "devices", cfg.Listen, "admin", cfg.AdminListen, "max_connections", cfg.MaxConnections)
	select {
	case err := <-ports.failed:
		return err
	case <-g.Failed().Done():
		return context.Cause(g.Failed())
	case <-ctx.Done():
	}
	logger.Info("draining", "over", cfg.DrainTime)
	closed := g.Drain(g.Failed(), cfg.DrainTime)
	finishCalls(public)
	logger.Info("stopped", "closed_sessions", closed)
	return nil
}

// DrainPath is where a gateway's own machine asks it to drain, by POST with the parameter "over".
const DrainPath = "/drain"

// gatewayAdmin also lets this machine drain the gateway.
func gatewayAdmin(g *gateway.Gateway, metrics prometheus.Gatherer) http.Handler {
	mux := adminMux(g.Ready, metrics)
	mux.HandleFunc("POST "+DrainPath, ofThisMachine(func(w http.ResponseWriter, r *http.Request) {
		over, err := time.ParseDuration(r.URL.Query().Get("over"))
		if err != nil || over < 0 {
			http.Error(w, "over must be a duration such as 30s", http.StatusBadRequest)
			return
		}
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(over + httpWriteTimeout))
		fmt.Fprintf(w, "closed %d sessions\n", g.Drain(g.Failed(), over))
	}))
	return mux
}
