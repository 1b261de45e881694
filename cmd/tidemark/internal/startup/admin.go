package startup

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	"tidemark/internal/overload"
)

// OpenAdmin is Open for a server without callers, such as a hook server. It has the port for operators only, which
// flag sets. Call ServeAdmin in place of Serve.
func OpenAdmin(flag, address string, own signin.Credentials, logger *slog.Logger) (*Server, error) {
	return openAdmin(flag, address, &credentials{own: own, logger: logger})
}

func openAdmin(flag, address string, files *credentials) (_ *Server, err error) {
	files.changes, files.expiry = map[string]int{}, map[string]*pki.ExpiryLog{}
	s := &Server{
		Metrics: prometheus.NewRegistry(), Failed: make(chan error, 2), logger: files.logger, credentials: files,
	}
	s.Metrics.MustRegister(
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), s.credentials)
	if s.operators, err = net.Listen("tcp", address); err != nil {
		return nil, fmt.Errorf("%s %s: %w", flag, address, err)
	}
	s.Callers = s.operators // for Close
	s.Supervisor = Supervise(s.logger, s.credentials.reload)
	var ctx context.Context
	ctx, s.stopWatching = context.WithCancel(context.Background())
	s.watching.Go(func() { s.credentials.watch(ctx) })
	return s, nil
}

// ServeAdmin serves the port for operators until disconnect is called, and tells systemd that the server is ready.
func (s *Server) ServeAdmin(operators http.Handler) (disconnect func()) {
	s.admin = NewHTTPServer(operators, s.logger)
	s.operators = LimitConnections(s.operators, ReservedFiles/4, overload.Shares{}, s.logger)
	go func() { s.Failed <- s.admin.Serve(s.operators) }()
	s.Started()
	return func() { _ = s.admin.Close() } // the error is that of a listener that is closed already
}
