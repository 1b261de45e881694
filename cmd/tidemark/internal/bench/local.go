package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"tidemark/internal/auth/pki"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/measure"
)

// stopTimeout is more than a node takes to stop in order.
const stopTimeout = 30 * time.Second

// How a local cluster is secured.
const (
	SecureNone = "none"
	// SecureTLS encrypts all connections, and lets anonymous callers in.
	SecureTLS = "tls"
	// SecureKeys also has the load sign in with an API key.
	SecureKeys = "keys"
)

// Local starts n nodes of the binary on loopback, calls run, and stops them. It removes the
// nodes' data unless something fails: then the error says where the data is.
func Local(ctx context.Context, binary string, n int, secure string, run func(measure.Target) error) error {
	dir, err := os.MkdirTemp("", "tidemark-bench-")
	if err != nil {
		return err
	}
	cluster, err := localcluster.New(binary, dir, n, 0)
	if err != nil {
		return errors.Join(err, os.RemoveAll(dir))
	}
	target, err := start(ctx, cluster, secure)
	if err == nil {
		err = run(target)
	}
	stopping, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	if err = errors.Join(err, cluster.Stop(stopping)); err != nil {
		return fmt.Errorf("%w\nthe nodes' logs and data are kept in %s", err, dir)
	}
	return os.RemoveAll(dir)
}

func start(ctx context.Context, cluster *localcluster.Cluster, secure string) (target measure.Target, err error) {
	if secure != SecureNone {
		if err := cluster.Secure(); err != nil {
			return target, err
		}
	}
	target.Endpoints = cluster.Endpoints()
	for _, node := range cluster.Nodes {
		target.HTTP = append(target.HTTP, node.HTTPListen)
		if secure == SecureTLS {
			node.Args = append(node.Args, "--allow-anonymous")
		}
	}
	switch err = cluster.Start(ctx); {
	case err != nil:
	case secure == SecureTLS:
		target.Credentials.TLS, err = pki.Files{CA: cluster.Certificates.Files().CA}.ClientConfig()
	case secure == SecureKeys:
		target.Credentials, err = cluster.Certificates.FirstKey(ctx, target.Endpoints)
	}
	return target, err
}
