package runcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/signature"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
)

// hooksAdminOffset is how far above --base-port the hook server answers operators.
const hooksAdminOffset = 4

func (f devFlags) hooksAdmin() string { return fmt.Sprint("127.0.0.1:", f.basePort+hooksAdminOffset) }

func (f devFlags) hooksSecretFile() string { return filepath.Join(f.dataDir, "hooks.secret") }

// signs reports whether a server posts to the developer's backend.
func (f devFlags) signs() bool { return f.hooks != "" || f.beforeAppend != "" }

// checkHooks refuses wrong addresses before any process starts.
func checkHooks(a *kit.App, f devFlags) error {
	for flag, address := range map[string]string{"hooks": f.hooks, "before-append": f.beforeAppend} {
		if _, err := hook.ParseURL(address); err != nil && (address != "" || a.OnCommandLine(flag)) {
			return exit.Usagef("--%s %v", flag, err)
		}
	}
	if f.hooksNotifyUnread && f.hooks == "" {
		return exit.Usagef("--hooks-notify-unread needs --hooks")
	}
	for _, event := range f.hooksEvents {
		if f.hooks == "" {
			return exit.Usagef("--hooks-events needs --hooks")
		}
		if !slices.Contains(hook.Selectable(), event) {
			return exit.Usagef("--hooks-events has %q; there are %s", event, strings.Join(hook.Selectable(), ", "))
		}
	}
	if f.gateways == 0 && a.OnCommandLine("before-append") {
		return exit.Usagef("--before-append needs --gateways or --chat: only a gateway asks before an append")
	}
	return nil
}

// makeHooksSecret keeps the secret in the data directory, so that the backend's setting outlasts a restart.
func (f devFlags) makeHooksSecret() error {
	if _, err := os.Stat(f.hooksSecretFile()); !f.signs() || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return os.WriteFile(f.hooksSecretFile(), []byte(signature.NewSecret()+"\n"), 0o600)
}

// startHooks starts a hook server, and waits until it can miss no event. It returns nil without --hooks.
func startHooks(
	ctx context.Context, a *kit.App, binary string, cluster *localcluster.Cluster, f devFlags,
) (*child.Process, error) {
	if f.hooks == "" {
		return nil, nil
	}
	// A backend in a container is not on loopback, and one that restarts often should not wait for a long backoff.
	cmd := exec.Command(binary, "hooks", "serve", "--name", "dev", "--url", f.hooks, "--insecure",
		"--secret-file", f.hooksSecretFile(), "--events", strings.Join(append(hook.Basic(), f.hooksEvents...), ","),
		"--undelivered-after", "3s", "--max-backoff", "2s", "--hooks-admin-listen", f.hooksAdmin(),
		fmt.Sprint("--notify-unread=", f.hooksNotifyUnread), "--endpoints", strings.Join(cluster.Endpoints(), ","),
		"--log-level", a.Global.LogLevel, "--log-format", a.Global.LogFormat)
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
