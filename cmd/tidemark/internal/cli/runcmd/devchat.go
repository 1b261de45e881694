package runcmd

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/examples/chat"
	"tidemark/internal/auth/pki"
	"tidemark/testbed/localcluster"
)

// chatOffset is how far above --base-port the page of the chat is served.
const chatOffset = 8

// chatGateways lets a device move to another gateway when one is killed.
const chatGateways = 2

// chatCertificateLife is longer than anybody develops without a restart.
const chatCertificateLife = 365 * 24 * time.Hour

func (f devFlags) chatAddress() string { return fmt.Sprint("127.0.0.1:", f.basePort+chatOffset) }

// chatOrigins are the value of --origins that lets the page connect to a gateway.
func (f devFlags) chatOrigins() string {
	return fmt.Sprintf("http://%s,http://localhost:%d", f.chatAddress(), f.basePort+chatOffset)
}

// doorArgs takes the certificate from the port of a gateway or search server that an app's page calls: a browser
// does not know the cluster's authority. The port is on loopback, and still asks for tokens.
func (f devFlags) doorArgs(door string) []string {
	if !f.hasUsers() {
		return nil
	}
	return []string{"--" + door + "-cert=", "--" + door + "-key="}
}

// doorScheme is that of the ports of gateways and the search server.
func (f devFlags) doorScheme() string {
	if f.hasUsers() {
		return "http://"
	}
	return f.scheme()
}

// SigningKey returns the key that signs the users' tokens. It stays in the data directory, so that devices stay
// signed in.
func SigningKey(dataDir string) (ed25519.PrivateKey, error) {
	path := kit.SigningKeyFile(dataDir)
	key, err := chat.ReadKey(path)
	if !errors.Is(err, fs.ErrNotExist) {
		return key, err
	}
	if _, key, err = ed25519.GenerateKey(nil); err != nil {
		return nil, err
	}
	encoded, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	return key, os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: encoded}), 0o600)
}

// secureCluster gives the nodes certificates, and has them accept the tokens of --chat and --users.
func (f devFlags) secureCluster(cluster *localcluster.Cluster) error {
	if err := cluster.Secure(); err != nil || !f.hasUsers() {
		return err
	}
	key, err := SigningKey(f.dataDir)
	if err != nil {
		return err
	}
	encoded, err := x509.MarshalPKIXPublicKey(key.Public())
	if err != nil {
		return err
	}
	path, err := filepath.Abs(filepath.Join(f.dataDir, "chat-token.pub"))
	if err != nil {
		return err
	}
	for _, node := range cluster.Nodes {
		node.Args = append(node.Args, "--jwt-keys", path, "--jwt-issuer", chat.Issuer, "--jwt-audience", chat.Audience,
			"--jwt-principal-prefix", chat.UserPrefix)
	}
	return os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: encoded}), 0o644)
}

// connectChat sets the cluster up as its admin, and then signs the backend in as itself. The caller closes the
// clients of the config, also after an error.
func connectChat(ctx context.Context, cluster *localcluster.Cluster, c *chat.Config) (err error) {
	certificates, endpoints := cluster.Certificates, cluster.Endpoints()
	if certificates == nil {
		if c.Cluster, err = client.New(endpoints); err == nil {
			c.Welcome, err = chat.Seed(ctx, c.Cluster, "")
		}
		return err
	}
	admin, err := certificates.AsAdmin.Client(endpoints)
	if err != nil {
		return err
	}
	defer admin.Close()
	if err := chat.Setup(ctx, admin); err != nil {
		return err
	}
	if c.Welcome, err = chat.Seed(ctx, admin, chat.UserPrefix); err != nil {
		return err
	}
	files, err := certificates.IssueClient(chat.Service, chatCertificateLife)
	if err != nil {
		return err
	}
	asService, err := files.ClientConfig()
	if err != nil {
		return err
	}
	if c.Cluster, err = client.New(endpoints, client.WithTLS(asService)); err != nil {
		return err
	}
	trust, err := pki.Files{CA: files.CA}.ClientConfig()
	if err != nil {
		return err
	}
	c.Callers, err = chat.NewCallers(endpoints, trust)
	return err
}

// startChat seeds the cluster within ctx, and serves the chat until stop is called.
func startChat(ctx context.Context, cluster *localcluster.Cluster, f devFlags) (stop func(), err error) {
	config := chat.Config{SearchURL: f.searchURL()}
	disconnect := func() {
		for _, c := range []*client.Client{config.Cluster, config.Callers} {
			if c != nil {
				c.Close()
			}
		}
	}
	defer func() {
		if err != nil {
			disconnect()
		}
	}()
	for _, g := range cluster.Gateways {
		config.Gateways = append(config.Gateways, "ws://"+g.Listen)
	}
	if config.Key, err = SigningKey(f.dataDir); err != nil {
		return nil, err
	}
	if err := connectChat(ctx, cluster, &config); err != nil {
		return nil, fmt.Errorf("seed the chat: %w", err)
	}
	backend, err := chat.Open(config)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", f.chatAddress())
	if err != nil {
		return nil, fmt.Errorf("serve the chat: %w", err)
	}
	server := &http.Server{Handler: backend, ReadHeaderTimeout: startTimeout}
	go server.Serve(listener)
	return func() {
		server.Close()
		disconnect()
	}, nil
}
