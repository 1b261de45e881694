package server

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"time"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/internal/auth/pki"
	"tidemark/messenger/gateway"
	"tidemark/messenger/hooks/signature"
)

// The values of --before-append-fallback.
const (
	FallbackRefuse = "refuse"
	FallbackAllow  = "allow"
)

// With these, the time until a retry fits into a frame.
const minRate, maxBurst = 0.01, 10_000

// checkRate checks the flags --KIND-rate and --KIND-burst.
func checkRate(kind string, rate float64, burst int) error {
	switch {
	case rate != 0 && !(rate >= minRate && rate <= 1e6): // NaN fails both
		return exit.Usagef("--%s-rate must be 0, or %v to 1000000; it is %v", kind, minRate, rate)
	case burst < 1 || burst > maxBurst:
		return exit.Usagef("--%s-burst must be 1 to %d; it is %d", kind, maxBurst, burst)
	}
	return nil
}

// checkGuard checks the flags about the writes of devices.
func (c *GatewayConfig) checkGuard() error {
	err := cmp.Or(checkRate("append", c.AppendRate, c.AppendBurst), checkRate("signal", c.SignalRate, c.SignalBurst))
	switch timeout := c.BeforeAppend.Timeout; {
	case err != nil:
		return err
	case timeout < time.Millisecond || timeout > gateway.MaxBeforeAppendTimeout:
		return exit.Usagef("--before-append-timeout must be 1ms to %v; it is %v", gateway.MaxBeforeAppendTimeout,
			timeout)
	case c.Fallback != FallbackRefuse && c.Fallback != FallbackAllow:
		return exit.Usagef("--before-append-fallback must be refuse or allow; it is %q", c.Fallback)
	case c.BeforeAppend.URL != "":
		return c.openBackend()
	case c.SecretFile != "" || c.BackendCA != "":
		return exit.Usagef("--before-append-secret-file and --before-append-ca need --before-append")
	}
	return nil
}

// openBackend checks the address of --before-append, and reads its files. No error quotes the URL, which may have a
// secret.
func (c *GatewayConfig) openBackend() (err error) {
	switch u, err := url.Parse(c.BeforeAppend.URL); {
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil:
		return exit.Usagef("--before-append must be an http:// or https:// URL without a user")
	case c.SecretFile == "":
		return exit.Usagef("--before-append needs --before-append-secret-file; see docs/build/before-append.md")
	case u.Scheme == "https":
	case c.BackendCA != "":
		return exit.Usagef("--before-append-ca needs an https:// URL in --before-append")
	case !c.Insecure && !startup.IsLoopback(net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "80"))):
		return exit.Usagef("--before-append is not on loopback, and messages would cross the network in the clear; " +
			"use https://, or confirm with --insecure")
	}
	c.BeforeAppend.AllowUnanswered = c.Fallback == FallbackAllow
	if c.BeforeAppend.Signer, err = signature.Open(c.SecretFile); err != nil {
		return startup.CredentialsError(fmt.Errorf("--before-append-secret-file: %w", err))
	}
	c.files = append(c.files, c.BeforeAppend.Signer)
	if c.BackendCA != "" {
		authorities, err := pki.OpenAuthorities(c.BackendCA)
		if err != nil {
			return startup.CredentialsError(fmt.Errorf("--before-append-ca: %w", err))
		}
		c.BeforeAppend.CurrentAuthorities = authorities.Current
		c.files = append(c.files, authorities)
	}
	return nil
}
