package server

import (
	"context"
	"errors"
	"net/http"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/overload"
	"tidemark/search"
)

// SearchConfig holds the settings of a search server. Start from DefaultSearchConfig.
type SearchConfig struct {
	search.Options
	Ports
}

// DefaultSearchConfig returns the defaults.
func DefaultSearchConfig() SearchConfig {
	return SearchConfig{
		Options: search.DefaultOptions(), Ports: Ports{Listen: "127.0.0.1:7407", AdminListen: "127.0.0.1:7409"},
	}
}

// maxSearchConnections is a bound on memory. Half of the open files are kept for the index.
const maxSearchConnections = 4096

var searchRole = role{
	flags: "search", adminFlag: "--search-admin-listen", ifOpen: "anybody could find every message", http2: true,
}

func (c *SearchConfig) check() (err error) {
	if c.Interval <= 0 || c.AttributesInterval <= 0 || c.PurgeInterval <= 0 {
		return exit.Usagef("--interval, --attributes-interval and --purge-interval must be positive")
	}
	c.LocalOnly, err = c.Ports.check(searchRole, c.Credentials.TLS != nil)
	return err
}

// RunSearch runs a search server until ctx ends. It returns nil after a clean shutdown.
func RunSearch(ctx context.Context, cfg SearchConfig) (err error) {
	if err := cfg.check(); err != nil {
		return err
	}
	ports, err := cfg.Ports.open(searchRole, cfg.Logger)
	if err != nil {
		return err
	}
	defer ports.close()
	cfg.Registerer = ports.metrics
	s, err := search.Open(ctx, cfg.Options)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	connections := int64(min(maxSearchConnections, openFiles()/2))
	ports.callers = limitConnections(ports.callers, connections, overload.Shares{}, cfg.Logger)
	public := newHTTPServer(s, cfg.Logger)
	public.Protocols = &http.Protocols{} // gRPC shares the port, also without TLS
	public.Protocols.SetHTTP1(true)
	public.Protocols.SetHTTP2(true)
	public.Protocols.SetUnencryptedHTTP2(true)
	disconnect := ports.serve(public, adminMux(s.Ready, ports.metrics))
	defer disconnect()
	cfg.Logger.Info("serving", "queries", cfg.Listen, "admin", cfg.AdminListen, "index", cfg.Dir, "prefix", cfg.Prefix)
	running, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- s.Run(running) }()
	select {
	case err = <-ended:
	case err = <-ports.failed:
		stop()
		<-ended
	}
	finishCalls(public)
	return err
}
