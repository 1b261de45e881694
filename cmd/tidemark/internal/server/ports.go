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
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/overload"
)

// Ports are the settings of a server in front of the cluster: a gateway, or a search server.
type Ports struct {
	// Listen serves callers, and AdminListen operators, each as HOST:PORT.
	Listen, AdminListen string
	// Cert and Key are the files of the certificate for Listen; empty for no TLS.
	Cert, Key string
	// Insecure confirms that Listen may be beyond loopback without TLS, or although the cluster lets anybody in.
	Insecure bool
}

// role is how the Ports of one kind of server differ from those of another.
type role struct {
	// flags is the X of --X-listen, --X-cert and --X-key. adminFlag sets AdminListen.
	flags, adminFlag string
	// ifOpen says what callers could do if the cluster let anybody in.
	ifOpen string
	// http2 offers HTTP/2 in the TLS handshake.
	http2 bool
}

func (r role) flag(name string) string { return "--" + r.flags + "-" + name }

// reservedFiles are kept from callers, for the cluster and the operators.
const reservedFiles = 256

// check returns whether only loopback protects the server. secure says that the cluster has certificates.
func (p *Ports) check(r role, secure bool) (localOnly bool, err error) {
	listen := r.flag("listen")
	err = errors.Join(checkAddress(listen, p.Listen, false), checkAddress(r.adminFlag, p.AdminListen, false))
	local := isLoopback(p.Listen)
	switch {
	case err != nil:
	case (p.Cert == "") != (p.Key == ""):
		err = exit.Usagef("%s and %s must be given together", r.flag("cert"), r.flag("key"))
	case local || p.Insecure:
	case !secure:
		err = exit.Usagef("%s %s is not on loopback, and without certificates in the cluster %s; "+
			"sign in to a secure cluster, or confirm with --insecure", listen, p.Listen, r.ifOpen)
	case p.Cert == "":
		err = exit.Usagef("%s %s is not on loopback, and tokens would cross the network in the clear; "+
			"give %s, or confirm with --insecure if a proxy encrypts", listen, p.Listen, r.flag("cert"))
	}
	return local && !secure, err
}

// openPorts listen, but accept nothing before serve.
type openPorts struct {
	// callers is without TLS. A server wraps it with its own limits before serve.
	callers, operators net.Listener
	// encryption is nil for no TLS.
	encryption *tls.Config
	metrics    *prometheus.Registry
	logger     *slog.Logger
	// failed receives the error with which each port stops serving.
	failed chan error
}

func (p *Ports) open(r role, logger *slog.Logger) (o *openPorts, err error) {
	o = &openPorts{metrics: prometheus.NewRegistry(), logger: logger, failed: make(chan error, 2)}
	o.metrics.MustRegister(
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	if o.encryption, err = publicTLS(r.flag("cert")+" and "+r.flag("key"), p.Cert, p.Key, logger); err != nil {
		return nil, err
	}
	if o.encryption != nil && r.http2 {
		o.encryption.NextProtos = []string{"h2", "http/1.1"}
	}
	if o.callers, err = net.Listen("tcp", p.Listen); err != nil {
		return nil, fmt.Errorf("%s %s: %w", r.flag("listen"), p.Listen, err)
	}
	if o.operators, err = net.Listen("tcp", p.AdminListen); err != nil {
		return nil, errors.Join(fmt.Errorf("%s %s: %w", r.adminFlag, p.AdminListen, err), o.callers.Close())
	}
	return o, nil
}

func (o *openPorts) close() { _, _ = o.callers.Close(), o.operators.Close() }

// serve serves both ports until disconnect is called, and tells systemd that the server is ready.
func (o *openPorts) serve(public *http.Server, operators http.Handler) (disconnect func()) {
	if o.encryption != nil {
		o.callers = tls.NewListener(o.callers, o.encryption)
	}
	o.operators = limitConnections(o.operators, reservedFiles/4, overload.Shares{}, o.logger)
	admin := newHTTPServer(operators, o.logger)
	go func() { o.failed <- public.Serve(o.callers) }()
	go func() { o.failed <- admin.Serve(o.operators) }()
	_, _ = daemon.SdNotify(false, daemon.SdNotifyReady) // without systemd there is nobody to tell
	return func() { _, _ = admin.Close(), public.Close() }
}

// finishCalls takes no more calls, and waits a while for those that run. The outcome of the others is unknown.
func finishCalls(public *http.Server) {
	finishing, cancel := context.WithTimeout(context.Background(), httpReadTimeout/2)
	defer cancel()
	_ = public.Shutdown(finishing)
}

func newHTTPServer(handler http.Handler, logger *slog.Logger) *http.Server {
	return &http.Server{
		Handler: handler, MaxHeaderBytes: maxHTTPHeaderBytes,
		ReadTimeout: httpReadTimeout, WriteTimeout: httpWriteTimeout, IdleTimeout: httpIdleTimeout,
		ErrorLog: slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
	}
}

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

// ofThisMachine refuses other machines, and pages in a browser on this one.
func ofThisMachine(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !isLoopback(r.RemoteAddr) || r.Header.Get("Origin") != "" {
			http.Error(w, "only programs on the server's own machine may ask this", http.StatusForbidden)
			return
		}
		next(w, r)
	}
}

// certificateAge is how soon new files of the certificate for callers are in force.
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
