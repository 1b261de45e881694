package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"tidemark/internal/hooks"
	"tidemark/internal/hooks/signature"
	"tidemark/internal/testbed/child"
	"tidemark/internal/testbed/localcluster"
)

// hooksAdminOffset is how far above --base-port the hook server answers operators.
const hooksAdminOffset = 4

func (f devFlags) hooksAdmin() string      { return fmt.Sprint("127.0.0.1:", f.basePort+hooksAdminOffset) }
func (f devFlags) hooksSecretFile() string { return filepath.Join(f.dataDir, "hooks.secret") }

// startHooks starts a hook server with all events, and waits until it can miss none. It returns nil without --hooks.
func (a *app) startHooks(
	ctx context.Context, binary string, cluster *localcluster.Cluster, f devFlags,
) (*child.Process, error) {
	if f.hooks == "" {
		return nil, nil
	}
	// The secret stays in the data directory, so that the backend's setting outlasts a restart.
	if _, err := os.Stat(f.hooksSecretFile()); errors.Is(err, fs.ErrNotExist) {
		if err := os.WriteFile(f.hooksSecretFile(), []byte(signature.NewSecret()+"\n"), 0o600); err != nil {
			return nil, err
		}
	}
	// A backend in a container is not on loopback, and one that restarts often should not wait for a long backoff.
	cmd := exec.Command(binary, "hooks", "serve", "--name", "dev", "--url", f.hooks, "--insecure",
		"--secret-file", f.hooksSecretFile(), "--events", strings.Join(hooks.Selectable(), ","),
		"--undelivered-after", "3s", "--max-backoff", "2s", "--hooks-admin-listen", f.hooksAdmin(),
		"--endpoints", strings.Join(cluster.Endpoints(), ","),
		"--log-level", a.global.logLevel, "--log-format", a.global.logFormat)
	if certificates := cluster.Certificates; certificates != nil {
		if _, err := certificates.FirstKey(ctx, cluster.Endpoints()); err != nil {
			return nil, err
		}
		cmd.Args = append(cmd.Args, "--ca", certificates.Files().CA, "--token-file", certificates.KeyFile())
	}
	process, err := child.Start("hooks", filepath.Join(f.dataDir, "hooks.log"), cmd, nil)
	if err != nil {
		return nil, err
	}
	err = process.WaitReady(ctx, func(ctx context.Context) error {
		return localcluster.Ready(ctx, http.DefaultClient, f.hooksAdmin())
	})
	if err != nil {
		_ = process.Kill() // the first error says more
		return nil, err
	}
	return process, nil
}
