package pki

import (
	"crypto/x509"
	"fmt"
	"log/slog"
	"time"

	"tidemark/internal/overload/ratelog"
)

// ExpiryWarning is how long before its certificate expires a server says so.
const ExpiryWarning = 14 * 24 * time.Hour

// CheckDates returns an error unless a certificate is valid now.
func CheckDates(c *x509.Certificate) error {
	if time.Now().Before(c.NotBefore) {
		return fmt.Errorf("the TLS certificate is not valid before %s; check the clock of this machine",
			c.NotBefore.UTC().Format(time.RFC3339))
	}
	return checkExpiry(c.NotAfter)
}

func checkExpiry(notAfter time.Time) error {
	if time.Now().After(notAfter) {
		return fmt.Errorf("the TLS certificate has expired at %s; renew it in the same files",
			notAfter.UTC().Format(time.RFC3339))
	}
	return nil
}

// ExpiryLog reports the end of one file's certificate: once a day before it, and once a minute after it. The zero
// value is ready for use, by one goroutine at a time.
type ExpiryLog struct {
	warned, failed time.Time
}

// Check writes a line if one is due.
func (l *ExpiryLog) Check(logger *slog.Logger, file string, expires time.Time) {
	switch left := time.Until(expires); {
	case left < 0 && time.Since(l.failed) >= ratelog.Interval:
		l.failed = time.Now()
		logger.Error("the TLS certificate has expired, and new connections fail; renew it in the same files",
			"file", file, "expired", expires.UTC())
	case left >= 0 && left < ExpiryWarning && time.Since(l.warned) >= 24*time.Hour:
		l.warned = time.Now()
		logger.Warn("the TLS certificate expires soon; renew it in the same files",
			"file", file, "expires", expires.UTC())
	}
}
