package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/reload"
	"tidemark/messenger/hooks"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/signature"
)

// HooksConfig holds the settings of a hook server. Start from DefaultHooksConfig.
type HooksConfig struct {
	hook.Options
	// SecretFile has the secrets that sign requests. URLAuthorities is empty for those of the system.
	SecretFile, URLAuthorities string
	AdminListen                string
	// Insecure confirms that events may leave the machine without TLS.
	Insecure bool

	// files are SecretFile and URLAuthorities, once they are read.
	files []reload.Source
}

// DefaultHooksConfig returns the defaults.
func DefaultHooksConfig() HooksConfig {
	return HooksConfig{Options: hook.DefaultOptions(), AdminListen: "127.0.0.1:7404"}
}

const (
	// maxHookHeaderBytes bounds the headers of an endpoint's answer.
	maxHookHeaderBytes = 64 << 10
	// hookConnections is one for each stream of a hook.
	hookConnections = 5

	hooksAdminFlag = "--hooks-admin-listen"
)

// complete checks the settings, and reads their files.
func (c *HooksConfig) complete() (err error) {
	if err := c.Check(); err != nil {
		return &exit.UsageError{Err: err}
	}
	if err := startup.CheckAddress(hooksAdminFlag, c.AdminListen, false); err != nil {
		return err
	}
	address, _ := hook.ParseURL(c.URL) // Check has parsed it
	plain := address.Scheme == "http"
	switch {
	case c.SecretFile == "":
		return exit.Usagef("--secret-file must be given")
	case plain && c.URLAuthorities != "":
		return exit.Usagef("--url-ca needs a --url with https")
	case plain && !c.Insecure && !startup.IsLoopback(net.JoinHostPort(address.Hostname(), "0")):
		return exit.Usagef("--url is not on loopback, and messages would cross the network in the clear; " +
			"use https, or confirm with --insecure")
	}
	if c.Signer, err = signature.Open(c.SecretFile); err != nil {
		return startup.CredentialsError(fmt.Errorf("--secret-file: %w", err))
	}
	c.files = append(c.files, c.Signer)
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.MaxResponseHeaderBytes = maxHookHeaderBytes
	transport.MaxIdleConnsPerHost = hookConnections + c.Workers
	c.Transport = transport
	if c.URLAuthorities != "" {
		authorities, err := pki.OpenAuthorities(c.URLAuthorities)
		if err != nil {
			return startup.CredentialsError(fmt.Errorf("--url-ca: %w", err))
		}
		c.Transport = pki.NewTransport(transport, authorities.Current)
		c.files = append(c.files, authorities)
	}
	host, _ := os.Hostname() // the name only tells operators where to look
	c.Instance = fmt.Sprint(host, ":", os.Getpid())
	return nil
}

// RunHooks runs a hook server until ctx ends. It returns nil after a clean shutdown.
func RunHooks(ctx context.Context, cfg HooksConfig) (err error) {
	if err := cfg.complete(); err != nil {
		return err
	}
	ports, err := startup.OpenAdmin(hooksAdminFlag, cfg.AdminListen, cfg.Credentials, cfg.Logger)
	if err != nil {
		return err
	}
	defer ports.Close()
	defer keepHeapRoom()()
	ports.Follow(cfg.files...)
	cfg.Registerer = ports.Metrics
	s, err := hooks.New(cfg.Options)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	disconnect := ports.ServeAdmin(ports.AdminMux(s.Ready))
	defer disconnect()
	defer ports.WatchDeadlines("hooks", cfg.Endpoints)()
	cfg.Logger.Info("serving", "hook", cfg.Name, "admin", cfg.AdminListen, "events", cfg.Events, "prefix", cfg.Prefix)
	return ports.Run(ctx, s.Run)
}
