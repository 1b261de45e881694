package localcluster

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"tidemark/internal/auth/signin"
	"tidemark/testbed/child"
)

// Gateway is the process of a gateway.
type Gateway struct {
	*child.Process
	// Listen serves devices, and AdminListen health and metrics without TLS.
	Listen, AdminListen string
	// PlainListen is the address of ServePlain, if that was called.
	PlainListen string
}

// StartGateway starts a gateway of the binary, and waits until it is ready. Its name is that of its log in dir.
// The arguments must name the cluster. After an error it does not run.
func StartGateway(ctx context.Context, binary, dir, name, listen, admin string, args ...string) (*Gateway, error) {
	cmd := exec.Command(binary, append([]string{"gateway", "--gateway-name", name,
		"--device-listen", listen, "--admin-listen", admin,
		"--drain-time", "1s"}, args...)...)
	process, err := child.Start(name, filepath.Join(dir, name+".log"), cmd, nil)
	if err != nil {
		return nil, err
	}
	err = process.WaitReady(ctx, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, getTimeout)
		defer cancel()
		return Ready(ctx, signin.Credentials{}.HTTPClient(nil), admin)
	})
	if err != nil {
		_ = process.Kill() // the first error says more
		return nil, err
	}
	return &Gateway{Process: process, Listen: listen, AdminListen: admin}, nil
}

// gatewayCertificateLife is longer than anybody develops without a restart.
const gatewayCertificateLife = 365 * 24 * time.Hour

// StartGateway adds a gateway g1, g2, … to the running cluster. In a secure cluster it has the key of the admin, and
// serves devices with a certificate of the cluster's authority.
func (c *Cluster) StartGateway(ctx context.Context, listen, admin string, args ...string) (*Gateway, error) {
	name := fmt.Sprint("g", len(c.Gateways)+1)
	own, err := c.companionArgs(ctx, name, "--device-cert", "--device-key")
	if err != nil {
		return nil, err
	}
	g, err := StartGateway(ctx, c.binary, c.dir, name, listen, admin, append(own, args...)...)
	if err == nil {
		c.Gateways = append(c.Gateways, g)
	}
	return g, err
}

// companionArgs returns the flags by which a server that is no node reaches the cluster, and gets a certificate.
func (c *Cluster) companionArgs(ctx context.Context, name, certFlag, keyFlag string) ([]string, error) {
	args := []string{"--endpoints", strings.Join(c.Endpoints(), ",")}
	certificates := c.Certificates
	if certificates == nil {
		return args, nil
	}
	if _, err := certificates.FirstKey(ctx, c.Endpoints()); err != nil {
		return nil, err
	}
	files, err := certificates.IssueServer(name, []string{"127.0.0.1", "localhost"}, gatewayCertificateLife)
	return append(args, "--ca", files.CA, "--token-file", certificates.KeyFile(),
		certFlag, files.Cert, keyFlag, files.Key), err
}
