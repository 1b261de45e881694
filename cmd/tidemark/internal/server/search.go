package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/overload"
	"tidemark/search"
)

// SearchConfig holds the settings of a search server. Start from DefaultSearchConfig.
type SearchConfig struct {
	search.Options
	// Listen serves queries, and AdminListen operators, each as HOST:PORT.
	Listen, AdminListen string
	// Cert and Key are the files of the certificate for Listen; empty for no TLS.
	Cert, Key string
	// Insecure confirms that Listen may be beyond loopback without TLS, or although the cluster lets anybody in.
	Insecure bool
}

// DefaultSearchConfig returns the defaults.
func DefaultSearchConfig() SearchConfig {
	return SearchConfig{Options: search.DefaultOptions(), Listen: "127.0.0.1:7407", AdminListen: "127.0.0.1:7409"}
}

// maxSearchConnections is a bound on memory. Half of the open files are kept for the index.
const maxSearchConnections = 4096

func (c *SearchConfig) check() error {
	if err := errors.Join(
		checkAddress("--search-listen", c.Listen, false), checkAddress("--search-admin-listen", c.AdminListen, false),
	); err != nil {
		return err
	}
	local := isLoopback(c.Listen)
	switch {
	case (c.Cert == "") != (c.Key == ""):
		return exit.Usagef("--search-cert and --search-key must be given together")
	case c.Interval <= 0 || c.AttributesInterval <= 0 || c.PurgeInterval <= 0:
		return exit.Usagef("--interval, --attributes-interval and --purge-interval must be positive")
	case !local && !c.Insecure && c.Credentials.TLS == nil:
		return exit.Usagef("--search-listen %s is not on loopback, and without certificates in the cluster anybody "+
			"could find every message; sign in to a secure cluster, or confirm with --insecure", c.Listen)
	case !local && !c.Insecure && c.Cert == "":
		return exit.Usagef("--search-listen %s is not on loopback, and tokens would cross the network in the clear; "+
			"give --search-cert, or confirm with --insecure if a proxy encrypts", c.Listen)
	}
	c.LocalOnly = local && c.Credentials.TLS == nil
	return nil
}

// RunSearch runs a search server until ctx ends. It returns nil after a clean shutdown.
func RunSearch(ctx context.Context, cfg SearchConfig) (err error) {
	if err := cfg.check(); err != nil {
		return err
	}
	callers, err := cfg.listen()
	if err != nil {
		return err
	}
	defer callers.Close()
	operators, err := net.Listen("tcp", cfg.AdminListen)
	if err != nil {
		return fmt.Errorf("--search-admin-listen %s: %w", cfg.AdminListen, err)
	}
	defer operators.Close()
	metrics := prometheus.NewRegistry()
	metrics.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	cfg.Registerer = metrics
	s, err := search.Open(ctx, cfg.Options)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	failed := make(chan error, 3)
	public := serveQueries(callers, s, cfg.Logger, failed)
	defer public.Close()
	operators = limitConnections(operators, reservedFiles/4, overload.Shares{}, cfg.Logger)
	admin := serveHTTP(operators, adminMux(s.Ready, metrics), cfg.Logger, failed)
	defer admin.Close()
	cfg.Logger.Info("serving", "queries", cfg.Listen, "admin", cfg.AdminListen, "index", cfg.Dir, "prefix", cfg.Prefix)
	_, _ = daemon.SdNotify(false, daemon.SdNotifyReady) // without systemd there is nobody to tell
	running, stop := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		failed <- s.Run(running)
	}()
	err = <-failed
	stop()
	<-ended
	finishing, cancel := context.WithTimeout(context.Background(), httpReadTimeout/2)
	defer cancel()
	_ = public.Shutdown(finishing) // queries that take longer are cut off
	return err
}

func (c *SearchConfig) listen() (net.Listener, error) {
	encryption, err := publicTLS("--search-cert and --search-key", c.Cert, c.Key, c.Logger)
	if err != nil {
		return nil, err
	}
	l, err := net.Listen("tcp", c.Listen)
	if err != nil {
		return nil, fmt.Errorf("--search-listen %s: %w", c.Listen, err)
	}
	l = limitConnections(l, int64(min(maxSearchConnections, openFiles()/2)), overload.Shares{}, c.Logger)
	if encryption == nil {
		return l, nil
	}
	encryption.NextProtos = []string{"h2", "http/1.1"}
	return tls.NewListener(l, encryption), nil
}

// serveQueries is serveHTTP with HTTP/2, also without TLS: gRPC shares the port.
func serveQueries(l net.Listener, handler http.Handler, logger *slog.Logger, failed chan<- error) *http.Server {
	server := newHTTPServer(handler, logger)
	server.Protocols = &http.Protocols{}
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetHTTP2(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	go func() { failed <- server.Serve(l) }()
	return server
}
