package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/gateway"
	"tidemark/internal/overload"
)

// GatewayConfig holds the settings of a gateway. Start from DefaultGatewayConfig.
type GatewayConfig struct {
	gateway.Options
	// Listen serves devices, and AdminListen operators, each as HOST:PORT.
	Listen, AdminListen string
	// Cert and Key are the files of the certificate for Listen; empty for no TLS.
	Cert, Key string
	// Insecure confirms that Listen may be beyond loopback without TLS, or although the cluster lets anybody in.
	Insecure bool
	// StartTimeout bounds the first contact with the cluster. DrainTime is the time over which a shutdown closes
	// the sessions.
	StartTimeout, DrainTime time.Duration
}

// DefaultGatewayConfig returns the defaults.
func DefaultGatewayConfig() GatewayConfig {
	return GatewayConfig{
		Options: gateway.DefaultOptions(), Listen: "127.0.0.1:7405", AdminListen: "127.0.0.1:7406",
		// Within the 30 seconds that Kubernetes gives a pod by default.
		DrainTime: 20 * time.Second,
	}
}

// reservedFiles are kept from devices, for the cluster and the operators.
const reservedFiles = 256

func (c *GatewayConfig) check() error {
	if err := errors.Join(
		checkAddress("--device-listen", c.Listen, false), checkAddress("--admin-listen", c.AdminListen, false),
	); err != nil {
		return err
	}
	local := isLoopback(c.Listen)
	switch {
	case (c.Cert == "") != (c.Key == ""):
		return exit.Usagef("--device-cert and --device-key must be given together")
	case c.DrainTime < 0:
		return exit.Usagef("--drain-time must not be negative; it is %v", c.DrainTime)
	case !local && !c.Insecure && c.Credentials.TLS == nil:
		return exit.Usagef("--device-listen %s is not on loopback, and without certificates in the cluster any "+
			"device could be any user; sign in to a secure cluster, or confirm with --insecure", c.Listen)
	case !local && !c.Insecure && c.Cert == "":
		return exit.Usagef("--device-listen %s is not on loopback, and tokens would cross the network in the clear; "+
			"give --device-cert, or confirm with --insecure if a proxy encrypts", c.Listen)
	}
	if c.Name == "" {
		host, _ := os.Hostname()
		_, port, _ := net.SplitHostPort(c.Listen)
		c.Name = net.JoinHostPort(host, port)
	}
	c.LocalOnly = local && c.Credentials.TLS == nil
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
	encryption, err := publicTLS("--device-cert and --device-key", cfg.Cert, cfg.Key, logger)
	if err != nil {
		return err
	}
	devices, err := net.Listen("tcp", cfg.Listen)
	if err != nil {
		return fmt.Errorf("--device-listen %s: %w", cfg.Listen, err)
	}
	defer devices.Close()
	operators, err := net.Listen("tcp", cfg.AdminListen)
	if err != nil {
		return fmt.Errorf("--admin-listen %s: %w", cfg.AdminListen, err)
	}
	defer operators.Close()
	metrics := prometheus.NewRegistry()
	metrics.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	cfg.Registerer, cfg.Logger = metrics, logger
	starting, cancel := context.WithTimeout(ctx, cfg.StartTimeout)
	defer cancel()
	g, err := gateway.New(starting, cfg.Options)
	if err != nil {
		return err
	}
	defer g.Close()
	if devices = g.Listener(devices); encryption != nil {
		devices = tls.NewListener(devices, encryption)
	}
	failed := make(chan error, 2)
	public := serveHTTP(devices, g, logger, failed)
	defer public.Close()
	operators = limitConnections(operators, reservedFiles/4, overload.Shares{}, logger)
	admin := serveHTTP(operators, gatewayAdmin(g, metrics), logger, failed)
	defer admin.Close()
	logger.Info("serving", "devices", cfg.Listen, "admin", cfg.AdminListen, "max_connections", cfg.MaxConnections)
	_, _ = daemon.SdNotify(false, daemon.SdNotifyReady) // without systemd there is nobody to tell
	select {
	case err := <-failed:
		return err
	case <-g.Failed().Done():
		return context.Cause(g.Failed())
	case <-ctx.Done():
	}
	logger.Info("draining", "over", cfg.DrainTime)
	closed := g.Drain(g.Failed(), cfg.DrainTime)
	finishing, cancel := context.WithTimeout(context.Background(), httpReadTimeout/2)
	defer cancel()
	_ = public.Shutdown(finishing) // calls that take longer are cut off, and their outcome is unknown
	logger.Info("stopped", "closed_sessions", closed)
	return nil
}

func serveHTTP(l net.Listener, handler http.Handler, logger *slog.Logger, failed chan<- error) *http.Server {
	server := newHTTPServer(handler, logger)
	go func() { failed <- server.Serve(l) }()
	return server
}

func newHTTPServer(handler http.Handler, logger *slog.Logger) *http.Server {
	return &http.Server{
		Handler: handler, MaxHeaderBytes: maxHTTPHeaderBytes,
		ReadTimeout: httpReadTimeout, WriteTimeout: httpWriteTimeout, IdleTimeout: httpIdleTimeout,
		ErrorLog: slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
	}
}

// DrainPath is where a gateway's own machine asks it to drain, by POST with the parameter "over".
const DrainPath = "/drain"

// adminMux serves health and metrics to all who reach the port, and profiles to this machine only.
func adminMux(ready func() error, metrics prometheus.Gatherer) *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if err := ready(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	})
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /debug/pprof/", ofThisMachine(pprof.Index))
	mux.HandleFunc("GET /debug/pprof/profile", ofThisMachine(pprof.Profile))
	return mux
}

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

// ofThisMachine refuses other machines, and pages in a browser on this one.
func ofThisMachine(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !isLoopback(r.RemoteAddr) || r.Header.Get("Origin") != "" {
			http.Error(w, "only programs on the gateway's own machine may ask this", http.StatusForbidden)
			return
		}
		next(w, r)
	}
}

// certificateAge is how soon new files of a gateway's certificate are in force.
const certificateAge = 10 * time.Second

// publicTLS returns nil without files. Callers show no certificates, and the server's may be of any authority.
func publicTLS(flags, certFile, keyFile string, logger *slog.Logger) (*tls.Config, error) {
	if certFile == "" {
		return nil, nil
	}
	first, err := tls.LoadX509KeyPair(certFile, keyFile)
	if err != nil {
		return nil, exit.Usagef("%s: %w", flags, err)
	}
	var mu sync.Mutex
	present, read := &first, time.Now()
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{"http/1.1"},
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			mu.Lock()
			defer mu.Unlock()
			if time.Since(read) >= certificateAge {
				read = time.Now()
				if next, err := tls.LoadX509KeyPair(certFile, keyFile); err != nil {
					logger.Warn("the new TLS files are not usable; the old ones stay in force", "error", err)
				} else {
					present = &next
				}
			}
			return present, nil
		},
	}, nil
}
