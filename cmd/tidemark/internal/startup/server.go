// Package startup has what all servers need as processes: ports, credential files, SIGHUP, systemd and readiness.
//
// A server in front of the cluster, such as a gateway or a search server, describes itself by a Role. It then calls
// Ports.Check, Open, Server.Serve and Server.Close. A node has its own ports, and shares the rest.
package startup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/signin"
)

// Server is a server in front of the cluster. Its ports listen, but accept nothing before Serve.
type Server struct {
	*Supervisor
	// Callers is without TLS. A server wraps it with its own limits before Serve.
	Callers net.Listener
	// Metrics has those of the process and its credentials. A server adds its own.
	Metrics *prometheus.Registry
	// Failed receives the error with which each port stops serving.
	Failed chan error

	role          Role
	ports         Ports
	logger        *slog.Logger
	operators     net.Listener
	credentials   *credentials
	stopWatching  context.CancelFunc
	watching      sync.WaitGroup
	public, admin *http.Server
}

// Open listens on the ports. Until Close it follows the files of their certificate and of own, with which the server
// signs in to the cluster.
func Open(r Role, p Ports, own signin.Credentials, logger *slog.Logger) (*Server, error) {
	certificate, err := p.OpenCertificate(r)
	if err != nil {
		return nil, err
	}
	callers, err := net.Listen("tcp", p.Listen)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", r.flag("listen"), p.Listen, err)
	}
	files := &credentials{own: own, public: certificate, publicFile: p.Cert, logger: logger}
	s, err := openAdmin(r.AdminFlag, p.AdminListen, files)
	if err != nil {
		return nil, errors.Join(err, callers.Close())
	}
	s.Callers, s.role, s.ports = callers, r, p
	return s, nil
}

// Close closes the ports, and stops following the files.
func (s *Server) Close() {
	_ = s.Callers.Close() // Serve may have closed both
	_ = s.operators.Close()
	s.Supervisor.Close()
	s.stopWatching()
	s.watching.Wait()
}

// Serve serves both ports until disconnect is called, and tells systemd that the server is ready.
func (s *Server) Serve(callers, operators http.Handler) (disconnect func()) {
	s.public = NewHTTPServer(callers, s.logger)
	if s.role.HTTP2 {
		s.public.Protocols = &http.Protocols{}
		s.public.Protocols.SetHTTP1(true)
		s.public.Protocols.SetHTTP2(true)
		s.public.Protocols.SetUnencryptedHTTP2(true)
	}
	if certificate := s.credentials.public; certificate != nil {
		s.Callers = s.ports.secured(s.Callers, s.role, certificate)
	}
	go func() { s.Failed <- s.public.Serve(s.Callers) }()
	disconnectAdmin := s.ServeAdmin(operators)
	return func() {
		disconnectAdmin()
		_ = s.public.Close() // the error is that of a listener that is closed already
	}
}

// Run runs the work of a server until it returns or a port fails. It then tells systemd that the server stops.
func (s *Server) Run(ctx context.Context, work func(context.Context) error) error {
	defer s.Stopping()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- s.Explain(work(ctx)) }()
	select {
	case err := <-ended:
		return err
	case err := <-s.Failed:
		stop()
		<-ended
		return err
	}
}

// FinishCalls takes no more calls, and waits a while for those that run. The outcome of the others is unknown.
func (s *Server) FinishCalls() {
	finishing, cancel := context.WithTimeout(context.Background(), httpReadTimeout/2)
	defer cancel()
	_ = s.public.Shutdown(finishing)
}

// Explain puts the problem with TLS, if there is one, before an error of a call to the cluster. The error itself
// blames a timeout or the credentials, and its advice would mislead, so the result does not wrap it.
func (s *Server) Explain(err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	if problem := s.credentials.own.TLSProblem(); problem != nil {
		return fmt.Errorf("%w; the result: %v", problem, err)
	}
	return err
}

// AdminMux serves health and metrics to all who reach the port, and profiles to this machine only. The server is
// ready if ready returns nil and its certificates are valid.
func (s *Server) AdminMux(ready func() error) *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		err := s.credentials.checkDates()
		if err == nil {
			err = s.Explain(ready())
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	})
	mux.Handle("GET /metrics", promhttp.HandlerFor(s.Metrics, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /debug/pprof/", OfThisMachine(pprof.Index))
	mux.HandleFunc("GET /debug/pprof/profile", OfThisMachine(pprof.Profile))
	return mux
}

// OfThisMachine refuses other machines, and pages in a browser on this one. It admits only loopback. The port's own
// address proves nothing: a proxy or a container's port forwarder connects from there for callers from anywhere.
func OfThisMachine(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !IsLoopback(r.RemoteAddr) || r.Header.Get("Origin") != "" {
			http.Error(w, "only programs on the server's own machine may ask this", http.StatusForbidden)
			return
		}
		next(w, r)
	}
}

// These bound what one request may take of an HTTP port.
const (
	maxHTTPHeaderBytes = 2 * authn.MaxTokenBytes
	httpReadTimeout    = 10 * time.Second
	// Package pprof adds the duration of a profile to HTTPWriteTimeout.
	HTTPWriteTimeout = time.Minute
	httpIdleTimeout  = 2 * time.Minute
)

// NewHTTPServer returns a server with the limits of all HTTP ports.
func NewHTTPServer(handler http.Handler, logger *slog.Logger) *http.Server {
	return &http.Server{
		Handler: handler, MaxHeaderBytes: maxHTTPHeaderBytes,
		ReadTimeout: httpReadTimeout, WriteTimeout: HTTPWriteTimeout, IdleTimeout: httpIdleTimeout,
		ErrorLog: slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
	}
}
