package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"tidemark/cmd/tidemark/internal/console"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/startup"
)

// httpPort is the port for operators and for the HTTP API. It is open as long as the process runs, even while
// the node waits for disk space.
type httpPort struct {
	server *http.Server
	done   chan error
}

// maxHTTPBodyBytes bounds all requests but those of the API, which has its own limits.
const maxHTTPBodyBytes = 1 << 10

const httpsOnly = "HTTP/1.1 400 Bad Request\r\nContent-Length: 33\r\nConnection: close\r\n\r\n" +
	"This port speaks TLS: use https.\n"

func (s *server) httpHandler() (http.Handler, error) {
	routes := s.httpRoutes()
	if s.cfg.HTTPAPI {
		if err := console.Mount(routes, s.cfg.Console); err != nil {
			return nil, &exit.UsageError{Err: err}
		}
		routes.HandleFunc("GET /{$}", console.Redirect)
	}
	return s.withAPI(http.MaxBytesHandler(routes, maxHTTPBodyBytes))
}

// openHTTP listens, and serves in the background.
func (s *server) openHTTP() (*httpPort, error) {
	handler, err := s.httpHandler()
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", s.cfg.HTTPListen)
	if err != nil {
		return nil, fmt.Errorf("--http-listen %s: %w", s.cfg.HTTPListen, err)
	}
	most := shareOf(startup.OpenFiles(), 8, maxHTTPConnections)
	listener = startup.LimitConnections(listener, most, s.cfg.Shares, s.logger)
	listener = s.secured(listener, "http/1.1", httpsOnly)
	port := &httpPort{server: startup.NewHTTPServer(handler, s.logger), done: make(chan error, 1)}
	port.server.ConnContext = withConnection
	go func() {
		err := port.server.Serve(listener)
		if errors.Is(err, http.ErrServerClosed) {
			err = nil
		}
		port.done <- err
	}()
	return port, nil
}

func (s *server) httpRoutes() *http.ServeMux {
	mux, metrics := http.NewServeMux(), s.gatherer()
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") })
	mux.HandleFunc("GET /readyz", s.serveReadiness)
	mux.HandleFunc("GET /metrics", s.signedIn(func(w http.ResponseWriter, r *http.Request) {
		options := promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError}
		promhttp.HandlerFor(metrics(), options).ServeHTTP(w, r)
	}))
	for path, handler := range map[string]http.HandlerFunc{
		"pprof/": pprof.Index, "pprof/cmdline": pprof.Cmdline, "pprof/profile": pprof.Profile,
		"pprof/symbol": pprof.Symbol, "pprof/trace": pprof.Trace,
		"config": s.serveConfig,
		"log":    func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, s.recent.String()) },
	} {
		mux.HandleFunc("GET /debug/"+path, s.adminOnly(handler))
	}
	return mux
}

// serveReadiness answers everybody, because probes have no credentials. Only those who have some learn why, and
// about the other members.
func (s *server) serveReadiness(w http.ResponseWriter, r *http.Request) {
	remarks, err := s.readiness()
	remarks = append(remarks, s.warnings()...)
	if err != nil { // an expired certificate is a warning too
		remarks = slices.DeleteFunc(remarks, func(remark string) bool { return remark == err.Error() })
	}
	if !s.isKnown(r) {
		if remarks = nil; err != nil {
			err = errors.New("not ready")
		}
	}
	if err != nil {
		http.Error(w, strings.Join(append([]string{err.Error()}, remarks...), "\n"), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, strings.Join(append([]string{"ok"}, remarks...), "\n"))
}

// serveConfig shows the settings. They name the files that hold secrets, and hold none themselves.
func (s *server) serveConfig(w http.ResponseWriter, _ *http.Request) {
	cfg := s.cfg
	cfg.Security.Tokens.Keys, _, _ = strings.Cut(cfg.Security.Tokens.Keys, "?") // some issuers take a key there
	w.Header().Set("Content-Type", "application/json")
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	_ = encoder.Encode(cfg) // fails only if the client is gone
}

// close finishes the calls in progress until ctx ends, and then cuts them off.
func (p *httpPort) close(ctx context.Context) error {
	if err := p.server.Shutdown(ctx); err != nil {
		return errors.Join(err, p.server.Close())
	}
	return <-p.done
}
