package server

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"syscall"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/internal/api/gatewayname"
	"tidemark/internal/auth/pki"
	"tidemark/raftnode"
	"tidemark/rpc/web"
)

// The functions of this file return the error with which a server would refuse its settings. They read the files that
// the settings name. They write nothing, serve no port and make no call, so they work beside a running server.

// CheckNode checks the settings of Run.
func CheckNode(cfg Config, logger *slog.Logger) error {
	s, err := prepare(cfg, logger)
	if err != nil {
		return err
	}
	if _, err := s.httpHandler(); err != nil {
		return err
	}
	if err := s.cfg.checkCertifiedHost(logger); err != nil {
		return err
	}
	return s.cfg.checkOwner()
}

// checkCertifiedHost warns of a certificate that clients would refuse at the node's own address. That is no error: it
// serves clients that come through a balancer, or by another name.
func (c *Config) checkCertifiedHost(logger *slog.Logger) error {
	if !c.Security.hasTLS() {
		return nil
	}
	chain, err := pki.ReadCertificates(c.Security.TLS.Cert)
	if err != nil {
		return err
	}
	host, _, _ := net.SplitHostPort(c.Advertise)
	if err := chain[0].VerifyHostname(host); err != nil {
		logger.Warn("clients would refuse --tls-cert at the advertised address; issue it with --host "+host+
			", or set --advertise", "error", err)
	}
	return nil
}

// ErrRunsElsewhere is returned when the settings are those of a running node, except for the data directory.
var ErrRunsElsewhere = errors.New("a node with another directory runs at these addresses")

// checkNotRunning tells a mistyped data directory from that of a new node, whose ports are free.
func (c *Config) checkNotRunning() error {
	for _, port := range c.ports() {
		listener, err := net.Listen("tcp", port[1])
		if err == nil {
			return listener.Close()
		}
		if !errors.Is(err, syscall.EADDRINUSE) {
			return nil
		}
	}
	return fmt.Errorf("--data-dir %s has no data, and %w; after a restart it would be empty",
		c.DataDir, ErrRunsElsewhere)
}

// HasNoData reports whether no node has used a data directory.
func HasNoData(dir string) bool {
	_, _, err := raftnode.Owner(dir)
	return errors.Is(err, fs.ErrNotExist)
}

// checkOwner compares the settings with the data directory, which it does not lock.
func (c *Config) checkOwner() error {
	switch nodeID, logStore, err := raftnode.Owner(c.DataDir); {
	case errors.Is(err, fs.ErrNotExist):
		return cmp.Or(c.checkNew(), c.checkNotRunning())
	case err != nil:
		return fmt.Errorf("--data-dir: %w", err)
	case nodeID != c.NodeID:
		return exit.Usagef("--node-id is %s, but %s belongs to node %s", c.NodeID, c.DataDir, nodeID)
	case string(logStore) != c.LogStore:
		return exit.Usagef("--log-store is %s, but %s keeps its log in %s", c.LogStore, c.DataDir, logStore)
	}
	return nil
}

// CheckGateway checks the settings of RunGateway.
func CheckGateway(cfg GatewayConfig) error {
	if err := cfg.check(); err != nil {
		return err
	}
	if err := gatewayname.Check(cfg.Name, cfg.Elsewhere); err != nil {
		return err
	}
	return checkFront(gatewayRole, cfg.Ports, cfg.Origins)
}

// CheckSearch checks the settings of RunSearch.
func CheckSearch(cfg SearchConfig) error {
	if err := cfg.check(); err != nil {
		return err
	}
	return checkFront(searchRole, cfg.Ports, cfg.Origins)
}

// checkFront checks what a server in front of the cluster notices only when it opens its ports.
func checkFront(role startup.Role, ports startup.Ports, origins []string) error {
	if overlap(ports.Listen, ports.AdminListen) {
		return exit.Usagef("--%s-listen and %s must not be the same; they are %s and %s",
			role.Flags, role.AdminFlag, ports.Listen, ports.AdminListen)
	}
	if _, err := web.New(web.Options{Origins: origins, Logger: slog.New(slog.DiscardHandler)}); err != nil {
		return exit.Usagef("--origins: %v", err)
	}
	_, err := ports.OpenCertificate(role)
	return err
}

// CheckHooks checks the settings of RunHooks.
func CheckHooks(cfg HooksConfig) error { return cfg.complete() }
