package startup

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/reload"
	"tidemark/internal/auth/signin"
	"tidemark/internal/overload/ratelog"
)

// CredentialsError returns the error with which a server exits if it cannot load its credentials. That is a usage
// error, unless a file is missing: an agent may be about to write it, so a supervisor should start the server again.
func CredentialsError(err error) error {
	usage, isUsage := errors.AsType[*exit.UsageError](err)
	switch {
	case errors.Is(err, fs.ErrNotExist) && isUsage:
		return usage.Err
	case errors.Is(err, fs.ErrNotExist), isUsage, err == nil:
		return err
	}
	return &exit.UsageError{Err: err}
}

// The metrics of certificates, which every kind of server exports.
var (
	ExpiryDesc = prometheus.NewDesc("tidemark_tls_expiry_timestamp_seconds",
		"When the node's certificate, or one above it, expires.", nil, nil)
	FilesBrokenDesc = prometheus.NewDesc("tidemark_tls_files_broken",
		"1 while the TLS files are not usable, and older ones are in force.", nil, nil)
)

// credentials follows all credential files of a Server, and reports on them.
type credentials struct {
	own signin.Credentials
	// public is the certificate for callers, from publicFile; nil for no TLS.
	public     *reload.Files[tls.Certificate]
	publicFile string
	logger     *slog.Logger
	broken     atomic.Bool
	lines      ratelog.Lines[string]

	mu sync.Mutex
	// further are the files with which the server calls a backend.
	further []reload.Source
	changes map[string]int
	expiry  map[string]*pki.ExpiryLog
}

// watchInterval is how soon the log and the metrics show a change of the files.
const watchInterval = time.Second

func (c *credentials) watch(ctx context.Context) {
	for tick := time.Tick(watchInterval); ; {
		c.reload()
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
	}
}

func (c *credentials) sources() []reload.Source {
	if c.public == nil {
		return c.own.Sources()
	}
	return append(c.own.Sources(), c.public)
}

// Follow adds files to those that the server reads again every second, and on SIGHUP.
func (s *Server) Follow(files ...reload.Source) {
	s.credentials.mu.Lock()
	defer s.credentials.mu.Unlock()
	s.credentials.further = append(s.credentials.further, files...)
}

func (c *credentials) reload() {
	c.mu.Lock()
	defer c.mu.Unlock()
	broken := false
	for _, source := range append(c.sources(), c.further...) {
		state := source.Reload()
		if state.Changes > c.changes[state.Names] {
			c.changes[state.Names] = state.Changes
			c.logger.Info("the new credential files are in force", "files", state.Names)
		}
		if state.Broken != nil {
			broken = broken || !slices.Contains(c.further, source)
			c.lines.Warn(c.logger, state.Names, "the new credential files are not usable; the old ones stay in force",
				"error", state.Broken)
		}
	}
	c.broken.Store(broken)
	for file, certificate := range c.certificates() {
		if c.expiry[file] == nil {
			c.expiry[file] = new(pki.ExpiryLog)
		}
		c.expiry[file].Check(c.logger, file, certificate.NotAfter)
	}
	if err := c.own.TLSProblem(); err != nil {
		c.lines.Warn(c.logger, "", "cannot connect to a node by TLS", "error", err)
	}
}

// certificates returns those in force by their files.
func (c *credentials) certificates() map[string]*x509.Certificate {
	all := make(map[string]*x509.Certificate, 2)
	if own, file := c.own.Certificate(); own != nil {
		all[file] = own
	}
	if c.public != nil {
		all[c.publicFile] = c.public.Current().Leaf
	}
	return all
}

// checkDates returns an error if callers or nodes refuse a certificate for its dates.
func (c *credentials) checkDates() error {
	for file, certificate := range c.certificates() {
		if err := pki.CheckDates(certificate); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	return nil
}

// Describe implements prometheus.Collector.
func (*credentials) Describe(out chan<- *prometheus.Desc) {
	out <- ExpiryDesc
	out <- FilesBrokenDesc
}

// Collect implements prometheus.Collector. Of two certificates it reports the one that expires first.
func (c *credentials) Collect(out chan<- prometheus.Metric) {
	var first time.Time
	for _, certificate := range c.certificates() {
		if first.IsZero() || certificate.NotAfter.Before(first) {
			first = certificate.NotAfter
		}
	}
	if !first.IsZero() {
		out <- prometheus.MustNewConstMetric(ExpiryDesc, prometheus.GaugeValue, float64(first.Unix()))
	}
	if len(c.sources()) > 0 {
		broken := 0.0
		if c.broken.Load() {
			broken = 1
		}
		out <- prometheus.MustNewConstMetric(FilesBrokenDesc, prometheus.GaugeValue, broken)
	}
}
