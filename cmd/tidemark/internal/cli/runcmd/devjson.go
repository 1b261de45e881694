package runcmd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"

	"tidemark"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
)

// devJSON tells a program, such as the fixture of a test, how to reach a local cluster. Paths are absolute.
type devJSON struct {
	Endpoints       []string         `json:"endpoints"`
	HTTPURLs        []string         `json:"http_urls"`
	GatewayURLs     []string         `json:"gateway_urls"`
	GatewayTLSURLs  []string         `json:"gateway_tls_urls"`
	SearchEndpoints []string         `json:"search_endpoints"`
	SearchURL       string           `json:"search_url,omitempty"`
	ChatURL         string           `json:"chat_url,omitempty"`
	CAFile          string           `json:"ca_file,omitempty"`
	TokenFile       string           `json:"token_file,omitempty"`
	SigningKeyFile  string           `json:"signing_key_file,omitempty"`
	HooksSecretFile string           `json:"hooks_secret_file,omitempty"`
	ArchiveDir      string           `json:"archive_dir,omitempty"`
	BasePort        int              `json:"base_port"`
	DataDir         string           `json:"data_dir"`
	Processes       []devProcessJSON `json:"processes"`
}

type devProcessJSON struct {
	Name string `json:"name"`
	PID  int    `json:"pid"`
	Log  string `json:"log"`
}

// printDevJSON prints one value, once the first call of a program can succeed.
func printDevJSON(
	ctx context.Context, a *kit.App, cluster *localcluster.Cluster, hookServer *child.Process, f devFlags,
) (err error) {
	if err := awaitFeatures(ctx, cluster); err != nil {
		return err
	}
	if f.dataDir, err = filepath.Abs(f.dataDir); err != nil {
		return err
	}
	out := devJSON{
		Endpoints: cluster.Endpoints(), GatewayURLs: []string{}, GatewayTLSURLs: []string{},
		SearchEndpoints: []string{}, SearchURL: f.searchURL(), BasePort: f.basePort, DataDir: f.dataDir,
	}
	addProcess := func(name string, p *child.Process) {
		log := filepath.Join(f.dataDir, filepath.Base(p.LogPath))
		out.Processes = append(out.Processes, devProcessJSON{Name: name, PID: p.PID(), Log: log})
	}
	for _, node := range cluster.Nodes {
		out.HTTPURLs = append(out.HTTPURLs, f.scheme()+node.HTTPListen)
		addProcess(node.ID, node.Process)
	}
	for _, g := range cluster.Gateways {
		out.GatewayURLs = append(out.GatewayURLs, f.gatewayURL(g))
		if scheme := f.doorScheme(); scheme == "https://" {
			out.GatewayTLSURLs = append(out.GatewayTLSURLs, scheme+g.Listen)
		}
		addProcess(g.Name, g.Process)
	}
	if s := cluster.Search; s != nil {
		out.SearchEndpoints = append(out.SearchEndpoints, s.Listen)
		addProcess(s.Name, s.Process)
	}
	if hookServer != nil {
		addProcess(hookServer.Name, hookServer)
	}
	if certificates := cluster.Certificates; certificates != nil {
		if _, err := certificates.FirstKey(ctx, out.Endpoints); err != nil {
			return err
		}
		out.CAFile, out.TokenFile = certificates.Files().CA, certificates.KeyFile()
	}
	if f.secure && f.hasUsers() {
		out.SigningKeyFile = kit.SigningKeyFile(f.dataDir)
	}
	if f.signs() {
		out.HooksSecretFile = f.hooksSecretFile()
	}
	if f.archive {
		out.ArchiveDir = f.archiveDir()
	}
	if f.chat {
		out.ChatURL = "http://" + f.chatAddress()
	}
	return a.PrintJSON(out)
}

// awaitFeatures waits for what follows a moment after the nodes of a new cluster are ready: its feature level, and
// the search index. A person is too slow to notice, but a test is not.
func awaitFeatures(ctx context.Context, cluster *localcluster.Cluster) error {
	var credentials signin.Credentials
	if cluster.Certificates != nil {
		credentials = cluster.Certificates.AsAdmin
	}
	c, err := credentials.Client(cluster.Endpoints())
	if err != nil {
		return err
	}
	defer c.Close()
	// Dialogs are the last feature to become usable.
	err = cluster.Nodes[0].Process.WaitReady(ctx, func(ctx context.Context) error {
		if _, err := c.ListDialogs(ctx, localcluster.Admin, ""); errors.Is(err, tidemark.ErrUpgradeIncomplete) {
			return err
		}
		return ctx.Err()
	})
	if err != nil {
		return fmt.Errorf("wait for the feature level: %w", err)
	}
	if s := cluster.Search; s != nil {
		return s.WaitReady(ctx, func(ctx context.Context) error {
			return localcluster.Ready(ctx, http.DefaultClient, s.AdminListen)
		})
	}
	return nil
}
