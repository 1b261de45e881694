package localcluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"tidemark/internal/auth/signin"
	"tidemark/testbed/child"
)

// Node is one member's identity and addresses and, while it runs, its process. Its methods must not
// be called concurrently.
type Node struct {
	// Process is the process of the last start; nil before the first one.
	*child.Process

	ID string
	// DataDir is the data directory. LogPath is the file with the standard output and standard
	// error of all starts.
	DataDir, LogPath string
	// Listen, RaftListen and HTTPListen are the HOST:PORTs for clients, peers and operators.
	Listen, RaftListen, HTTPListen string
	// Args follow the arguments that every node gets. They may be changed between starts.
	Args []string
	// Credentials sign in at the HTTP port.
	Credentials signin.Credentials

	binary string
}

// Start starts the process and returns without waiting for it to be ready.
func (n *Node) Start() error {
	if n.Running() {
		return fmt.Errorf("node %s runs already", n.ID)
	}
	if err := os.MkdirAll(filepath.Dir(n.LogPath), 0o755); err != nil {
		return err
	}
	args := append([]string{
		"serve", "--node-id", n.ID, "--data-dir", n.DataDir,
		"--listen", n.Listen, "--raft-listen", n.RaftListen, "--http-listen", n.HTTPListen,
	}, n.Args...)
	process, err := child.Start("node "+n.ID, n.LogPath, exec.Command(n.binary, args...), nil)
	n.Process = process
	return err
}

// WaitReady waits until the node reports that it serves. It fails when the process ends or ctx is
// done.
func (n *Node) WaitReady(ctx context.Context) error {
	return n.Process.WaitReady(ctx, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, getTimeout)
		defer cancel()
		return Ready(ctx, n.Credentials.HTTPClient(nil), n.HTTPListen)
	})
}

// getTimeout bounds one request to the node's HTTP port.
const getTimeout = 5 * time.Second

// HTTPGet sends a request to the node's HTTP port and returns the status and the body.
func (n *Node) HTTPGet(ctx context.Context, path string) (int, string, error) {
	ctx, cancel := context.WithTimeout(ctx, getTimeout)
	defer cancel()
	status, body, err := Get(ctx, n.Credentials.HTTPClient(nil), n.HTTPListen, path)
	return status, string(body), err
}

// Log returns everything that the node has written so far.
func (n *Node) Log() string {
	text, err := os.ReadFile(n.LogPath)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// Ready returns nil if the node with the HTTP address serves, or an error that says why it does
// not.
func Ready(ctx context.Context, client *http.Client, address string) error {
	status, body, err := Get(ctx, client, address, "/readyz")
	if err != nil {
		return err
	}
	if status != http.StatusOK {
		return errors.New(strings.TrimSpace(string(body)))
	}
	return nil
}

// maxBodyBytes bounds what Get returns. It is far more than a page of metrics.
const maxBodyBytes = 4 << 20

// Get sends a request to the HTTP address of a node, and returns the status and the body.
func Get(ctx context.Context, client *http.Client, address, path string) (int, []byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+path, nil)
	if err != nil {
		return 0, nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxBodyBytes))
	return response.StatusCode, body, err
}
