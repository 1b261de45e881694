package web

import (
	"cmp"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/rs/cors"
	"golang.org/x/time/rate"

	"tidemark"
)

// browserGuard keeps the pages of other sites from calling through the browser of somebody who can reach the
// port. A browser sends cookies and client certificates by itself, and an open node asks for neither.
type browserGuard struct {
	// cors lets the allowed sites read answers, and forgery keeps all others from writing.
	cors      *cors.Cors
	forgery   *http.CrossOriginProtection
	localOnly bool
	logger    *slog.Logger
	reports   *rate.Limiter
}

// Anybody can cause a refusal, so the log gets reportBurst of them at once, then one in each reportInterval, and no
// more than maxReportedBytes of a header.
const (
	reportBurst      = 5
	reportInterval   = 10 * time.Second
	maxReportedBytes = 256
)

// These tell an operator what to do about a refusal.
const (
	originAdvice = "add the origin to the allowed ones, or have a proxy pass the Host header on with its port"
	hostAdvice   = "without certificates, the host must be an IP address or localhost"
)

// preflightSeconds is how long a browser may remember that a site is allowed.
const preflightSeconds = 600

func newBrowserGuard(origins []string, localOnly bool, logger *slog.Logger) (*browserGuard, error) {
	g := &browserGuard{
		forgery: http.NewCrossOriginProtection(), localOnly: localOnly,
		logger:  cmp.Or(logger, slog.New(slog.DiscardHandler)),
		reports: rate.NewLimiter(rate.Every(reportInterval), reportBurst),
	}
	for _, origin := range origins {
		if g.forgery.AddTrustedOrigin(origin) != nil || strings.Contains(origin, "*") ||
			origin != strings.ToLower(origin) {
			return nil, fmt.Errorf("origin %q must be SCHEME://HOST[:PORT] in lower case, without a path or *", origin)
		}
	}
	g.cors = cors.New(cors.Options{
		AllowOriginVaryRequestFunc: func(r *http.Request, origin string) (bool, []string) {
			allowed := slices.Contains(origins, origin)
			if !allowed && r.Method == http.MethodOptions { // after a refused preflight, no request comes to check
				g.report(r, originAdvice)
			}
			return allowed, nil
		},
		AllowedMethods: []string{http.MethodGet, http.MethodHead, http.MethodPost},
		AllowedHeaders: []string{"*"}, AllowCredentials: true, MaxAge: preflightSeconds,
		ExposedHeaders: []string{
			"ETag", "Link", "Location", "Retry-After", positionHeader, lastSeqIDHeader,
			"Grpc-Status", "Grpc-Message", "Grpc-Status-Details-Bin",
		},
	})
	return g, nil
}

// check refuses what a page of another site must not do. asWrite judges a GET like a POST.
func (g *browserGuard) check(r *http.Request, asWrite bool) error {
	if g.localOnly && !isLocalName(r.Host) {
		g.report(r, hostAdvice)
		return fmt.Errorf("%w: a node that lets anybody in must be called by its IP address or as localhost",
			tidemark.ErrPermissionDenied)
	}
	if asWrite {
		r = &http.Request{Method: http.MethodPost, Host: r.Host, URL: r.URL, Header: r.Header}
	}
	if g.forgery.Check(r) != nil {
		g.report(r, originAdvice)
		return fmt.Errorf("%w: this origin is not among those that may call", tidemark.ErrPermissionDenied)
	}
	return nil
}

// report logs a refusal. A page learns only that its request has failed.
func (g *browserGuard) report(r *http.Request, advice string) {
	if !g.reports.Allow() {
		return
	}
	short := func(header string) string { return header[:min(len(header), maxReportedBytes)] }
	g.logger.Warn("refused a page", "origin", short(r.Header.Get("Origin")), "host", short(r.Host), "advice", advice)
}

// isLocalName reports whether HOST[:PORT] names a host without asking DNS.
func isLocalName(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		host = strings.Trim(address, "[]")
	}
	_, err = netip.ParseAddr(host)
	return err == nil || host == "localhost"
}
