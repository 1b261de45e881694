package localcluster

import (
	"context"
	"os/exec"
	"path/filepath"

	"tidemark/internal/auth/signin"
	"tidemark/testbed/child"
)

// Search is the process of a search server.
type Search struct {
	*child.Process
	// Listen answers queries, and AdminListen serves health and metrics without TLS. Dir has the index.
	Listen, AdminListen, Dir string
}

// StartSearch starts the cluster's search server, and waits until it answers. Its index may not be built yet. In a
// secure cluster it has the same credentials as a gateway. Call it again after the server has ended.
func (c *Cluster) StartSearch(ctx context.Context, listen, admin string, args ...string) error {
	const name = "search"
	own, err := c.companionArgs(ctx, name, "--search-cert", "--search-key")
	if err != nil {
		return err
	}
	s := &Search{Listen: listen, AdminListen: admin, Dir: filepath.Join(c.dir, name)}
	cmd := exec.Command(c.binary, "search", "serve",
		"--search-listen", listen, "--search-admin-listen", admin, "--index-dir", s.Dir)
	cmd.Args = append(append(cmd.Args, own...), args...)
	if s.Process, err = child.Start(name, s.Dir+".log", cmd, nil); err != nil {
		return err
	}
	c.Search = s
	return s.WaitReady(ctx, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, getTimeout)
		defer cancel()
		_, _, err := Get(ctx, signin.Credentials{}.HTTPClient(nil), admin, "/livez")
		return err
	})
}
