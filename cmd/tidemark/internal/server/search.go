package server

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/internal/overload"
	"tidemark/messenger/search"
)

// SearchConfig holds the settings of a search server. Start from DefaultSearchConfig.
type SearchConfig struct {
	search.Options
	startup.Ports
	// EraseWithin bounds Interval and PurgeInterval; 0 means DefaultEraseWithin.
	EraseWithin time.Duration
}

// DefaultSearchConfig returns the defaults.
func DefaultSearchConfig() SearchConfig {
	return SearchConfig{
		Options: search.DefaultOptions(),
		Ports:   startup.Ports{MinTLS: "1.3", Listen: "127.0.0.1:7407", AdminListen: "127.0.0.1:7409"},
	}
}

// maxSearchConnections is a bound on memory. Half of the open files are kept for the index.
const maxSearchConnections = 4096

var searchRole = startup.Role{
	Flags: "search", AdminFlag: "--search-admin-listen", IfOpen: "anybody could find every message", HTTP2: true,
}

func (c *SearchConfig) check() (err error) {
	if err := c.checkRanges(); err != nil {
		return err
	}
	c.LocalOnly, err = c.Ports.Check(searchRole, c.Credentials.TLS != nil)
	return err
}

// RunSearch runs a search server until ctx ends. It returns nil after a clean shutdown.
func RunSearch(ctx context.Context, cfg SearchConfig) (err error) {
	if err := cfg.check(); err != nil {
		return err
	}
	ports, err := startup.Open(searchRole, cfg.Ports, cfg.Credentials, cfg.Logger)
	if err != nil {
		return err
	}
	defer ports.Close()
	defer keepHeapRoom()()
	cfg.Registerer = ports.Metrics
	ports.Metrics.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "tidemark_search_erasure_deadline_seconds",
		Help: "Time within which removed text is to be erased (--erase-within).",
	}, cmp.Or(cfg.EraseWithin, DefaultEraseWithin).Seconds))
	s, err := search.Open(ctx, cfg.Options)
	if err != nil {
		return ports.Explain(err)
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	connections := int64(min(maxSearchConnections, startup.OpenFiles()/2))
	ports.Callers = startup.LimitConnections(ports.Callers, connections, overload.Shares{}, cfg.Logger)
	disconnect := ports.Serve(s, ports.AdminMux(s.Ready))
	defer disconnect()
	defer ports.WatchDeadlines("search", cfg.Endpoints)()
	cfg.Logger.Info("serving", "queries", cfg.Listen, "admin", cfg.AdminListen, "index", cfg.Dir, "prefix", cfg.Prefix,
		"window", cfg.Window)
	err = ports.Run(ctx, s.Run)
	ports.FinishCalls()
	return err
}
