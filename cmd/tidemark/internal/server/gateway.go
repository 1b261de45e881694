package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"time"

	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/internal/auth/reload"
	"tidemark/messenger/gateway"
)

// GatewayConfig holds the settings of a gateway. Start from DefaultGatewayConfig.
type GatewayConfig struct {
	gateway.Options
	startup.Ports
	// StartTimeout bounds the first contact with the cluster. DrainTime is the time over which a shutdown closes
	// the sessions.
	StartTimeout, DrainTime time.Duration
	// SecretFile, BackendCA and Fallback complete Options.BeforeAppend.
	SecretFile, BackendCA, Fallback string
	// SearchCA is the file with Options.SearchAuthorities.
	SearchCA string

	// files are SecretFile, BackendCA and SearchCA, once they are read.
	files []reload.Source
}

// DefaultGatewayConfig returns the defaults.
func DefaultGatewayConfig() GatewayConfig {
	return GatewayConfig{
		Options: gateway.DefaultOptions(),
		Ports:   startup.Ports{MinTLS: "1.3", Listen: "127.0.0.1:7405", AdminListen: "127.0.0.1:7406"},
		// Within the 30 seconds that Kubernetes gives a pod by default.
		DrainTime: 20 * time.Second,
		Fallback:  FallbackRefuse,
	}
}

var gatewayRole = startup.Role{Flags: "device", AdminFlag: "--admin-listen", IfOpen: "any device could be any user"}

func (c *GatewayConfig) check() (err error) {
	if c.LocalOnly, err = c.Ports.Check(gatewayRole, c.Credentials.TLS != nil); err != nil {
		return err
	}
	if err := c.checkRanges(); err != nil {
		return err
	}
	if err := c.checkGuard(); err != nil {
		return err
	}
	if err := c.checkSearch(); err != nil {
		return err
	}
	if c.Name == "" {
		host, _ := os.Hostname()
		_, port, _ := net.SplitHostPort(c.Listen)
		c.Name = net.JoinHostPort(host, port)
	}
	if files := startup.OpenFiles(); files < uint64(max(0, c.MaxConnections))+startup.ReservedFiles {
		c.MaxConnections = max(1, int(files)-startup.ReservedFiles)
	}
	return nil
}

// RunGateway runs a gateway until ctx ends, and then drains it. It returns nil after a clean shutdown.
//
// After a recovery or a restore it begins anew, as hook servers and search servers do. Nothing that it has learned
// about access in the old history survives that.
func RunGateway(ctx context.Context, cfg GatewayConfig, logger *slog.Logger) error {
	cfg.Memory = int64(memoryOfMachine() / 2)
	for {
		err := serveHistory(ctx, cfg, logger)
		if !errors.Is(err, gateway.ErrNewHistory) {
			return err
		}
		if ctx.Err() != nil {
			return nil
		}
		logger.Warn("closed all sessions, so that devices sign in again", "cause", err)
	}
}

// serveHistory is RunGateway for one history of the cluster.
func serveHistory(ctx context.Context, cfg GatewayConfig, logger *slog.Logger) error {
	if err := cfg.check(); err != nil {
		return err
	}
	ports, err := startup.Open(gatewayRole, cfg.Ports, cfg.Credentials, logger)
	if err != nil {
		return err
	}
	defer ports.Close()
	ports.Follow(cfg.files...)
	cfg.Registerer, cfg.Logger = ports.Metrics, logger
	starting, cancel := context.WithTimeout(ctx, cfg.StartTimeout)
	defer cancel()
	g, err := gateway.New(starting, cfg.Options)
	if err != nil {
		return ports.Explain(err)
	}
	defer g.Close()
	defer ports.WatchDeadlines("gateway", cfg.Endpoints)()
	go collectAhead(g.Failed())
	ports.Callers = g.Listener(ports.Callers)
	disconnect := ports.Serve(g, gatewayAdmin(g, ports))
	defer disconnect()
	logger.Info("serving", "devices", cfg.Listen, "admin", cfg.AdminListen, "max_connections", cfg.MaxConnections)
	select {
	case err := <-ports.Failed:
		return err
	case <-g.Failed().Done():
		return ports.Explain(context.Cause(g.Failed()))
	case <-ctx.Done():
	}
	ports.Stopping()
	logger.Info("draining", "over", cfg.DrainTime)
	closed := g.Drain(g.Failed(), cfg.DrainTime)
	ports.FinishCalls()
	logger.Info("stopped", "closed_sessions", closed)
	return nil
}

// DrainPath is where a gateway's own machine asks it to drain, by POST with the parameter "over".
const DrainPath = "/drain"

// gatewayAdmin also lets this machine drain the gateway.
func gatewayAdmin(g *gateway.Gateway, ports *startup.Server) http.Handler {
	mux := ports.AdminMux(g.Ready)
	mux.HandleFunc("POST "+DrainPath, startup.OfThisMachine(func(w http.ResponseWriter, r *http.Request) {
		over, err := time.ParseDuration(r.URL.Query().Get("over"))
		if err != nil || over < 0 {
			http.Error(w, "over must be a duration such as 30s", http.StatusBadRequest)
			return
		}
		over = min(over, maxWait)
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(over + startup.HTTPWriteTimeout))
		fmt.Fprintf(w, "closed %d sessions\n", g.Drain(g.Failed(), over))
	}))
	return mux
}
