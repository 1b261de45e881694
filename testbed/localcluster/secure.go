package localcluster

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
)

// Admin is the principal that a new cluster takes for its first admin.
const Admin tidemark.Principal = "admin"

// Certificates are an authority for a cluster that is only for development or tests, and the certificate of its
// first admin.
type Certificates struct {
	*pki.Authority
	// AdminFiles are those of the principal Admin, and AsAdmin signs in with them.
	AdminFiles pki.Files
	AsAdmin    signin.Credentials
}

// certificateLifetime outlasts any such cluster.
const certificateLifetime = 10 * 365 * 24 * time.Hour

// OpenCertificates opens the authority in dir, or creates one there.
func OpenCertificates(dir string) (c *Certificates, err error) {
	c = &Certificates{}
	if c.Authority, err = pki.OpenAuthority(dir); errors.Is(err, fs.ErrNotExist) {
		c.Authority, err = pki.NewAuthority(dir, "local", certificateLifetime)
	}
	if err != nil {
		return nil, err
	}
	if c.AdminFiles, err = c.IssueClient(Admin, certificateLifetime); err != nil {
		return nil, err
	}
	c.AsAdmin.TLS, err = c.AdminFiles.ClientConfig()
	return c, err
}

// NodeArgs issues a certificate to a node that clients reach at the hosts, and returns the flags that name its
// files.
func (c *Certificates) NodeArgs(id string, hosts ...string) ([]string, error) {
	files, err := c.IssueNode(id, hosts, certificateLifetime)
	return []string{"--tls-cert", files.Cert, "--tls-key", files.Key, "--tls-ca", files.CA, "--tls-crl", files.CRL}, err
}

// KeyFile returns the file in which FirstKey keeps the key.
func (c *Certificates) KeyFile() string {
	return filepath.Join(filepath.Dir(c.AdminFiles.CA), string(Admin)+".token")
}

// FirstKey returns credentials with an API key of Admin. Unless KeyFile has one, it has the running cluster
// create it.
func (c *Certificates) FirstKey(
	ctx context.Context, endpoints []string, options ...client.Option,
) (withKey signin.Credentials, err error) {
	if withKey.TLS, err = (pki.Files{CA: c.AdminFiles.CA}).ClientConfig(); err != nil {
		return withKey, err
	}
	kept, err := os.ReadFile(c.KeyFile())
	if !errors.Is(err, fs.ErrNotExist) {
		withKey.Token = strings.TrimSpace(string(kept))
		return withKey, err
	}
	admin, err := c.AsAdmin.Client(endpoints, options...)
	if err != nil {
		return withKey, err
	}
	defer admin.Close()
	for {
		// Each attempt has another name, because an earlier one may have succeeded unseen.
		created, err := admin.Access().CreateKey(ctx, "first-"+strings.ToLower(rand.Text()[:6]), Admin, 0)
		if err == nil {
			withKey.Token = created.Key
			return withKey, os.WriteFile(c.KeyFile(), []byte(created.Key+"\n"), 0o600)
		}
		if ctx.Err() != nil || !errors.Is(err, tidemark.ErrUpgradeIncomplete) &&
			!errors.Is(err, tidemark.ErrOutcomeUnknown) {
			return withKey, err
		}
		time.Sleep(firstKeyPause)
	}
}

// firstKeyPause is the time between two attempts while a new cluster raises its feature level.
const firstKeyPause = 100 * time.Millisecond

// Secure gives all nodes, and those that Join adds later, certificates in the directory certs of the cluster.
func (c *Cluster) Secure() (err error) {
	dir, err := filepath.Abs(filepath.Join(c.dir, "certs"))
	if err != nil {
		return err
	}
	if c.Certificates, err = OpenCertificates(dir); err != nil {
		return err
	}
	for _, node := range c.Nodes {
		if err := c.secure(node); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) secure(node *Node) error {
	args, err := c.Certificates.NodeArgs(node.ID, "127.0.0.1", "localhost")
	node.Args, node.Credentials = append(node.Args, args...), c.Certificates.AsAdmin
	return err
}
