//go:build gates

package compat

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark/testbed/localcluster"
)

// The users of a messenger get each message once and in order, also if only some of the devices, the gateway and the
// nodes are upgraded.
func TestGatewaysAndNodesOfReleases(t *testing.T) {
	t.Parallel()
	old := released(t, Baseline())
	for name, programs := range map[string]struct {
		nodes, gateway, devices string
	}{
		"old gateway":        {today(t), old, today(t)},
		"old nodes":          {old, today(t), today(t)},
		"only a new gateway": {old, today(t), old},
		"old devices":        {today(t), today(t), old},
	} {
		t.Run(name, func(t *testing.T) {
			c, rush := startMessenger(t, programs.nodes)
			at := must(localcluster.FreeAddresses(2))(t)
			files := must(c.Certificates.IssueNode("g1", []string{"127.0.0.1"}, time.Hour))(t)
			gateway := must(localcluster.StartGateway(within(t), programs.gateway, c.dir, "g1", at[0], at[1],
				append(c.adminFlags(), "--device-cert", files.Cert, "--device-key", files.Key)...))(t)
			defer gateway.Kill()
			var metrics []string
			for _, node := range c.Nodes {
				metrics = append(metrics, node.HTTPListen)
			}
			figures := output(t, c.dir, programs.devices, append(rush, "--users", "20", "--online", "12",
				"--conversations", "6", "--rates", "40", "--duration", "1s", "--gateway-urls", c.url(at[0]),
				"--http", strings.Join(metrics, ","), "--output", "json")...)
			if !strings.Contains(figures, `"report"`) {
				t.Errorf("the devices have not spoken version 2 of the protocol: %s", figures)
			}
		})
	}
}

// startMessenger starts three secure nodes for users with tokens. It returns the first arguments of a rush hour there.
func startMessenger(t *testing.T, nodes string) (c *cluster, rush []string) {
	public, private := writeSigningKeys(t)
	tokens := []string{"--jwt-issuer", "chat", "--jwt-audience", "tidemark", "--jwt-principal-prefix", "user:"}
	c = describe(t, nodes, today(t), 3, append(tokens, "--jwt-keys", public)...)
	check(t, c.Secure())
	c.start()
	c.cli("grant role:everyone read,tail,append,ack conv/ --participants")
	c.cli("grant role:everyone read,tail,ack inbox/{sub}")
	return c, slices.Concat([]string{
		"bench", "rush", "--text", inTree(t, "testdata", "irc-sample.jsonl.gz"), "--starts", "0.3", "--warmup", "0s",
		"--limit", "1m", "--gateway-ca", c.Certificates.AdminFiles.CA, "--signing-key", private,
	}, c.adminFlags(), tokens)
}

// adminFlags reach all nodes of a secure cluster.
func (c *cluster) adminFlags() []string {
	return []string{
		"--endpoints", strings.Join(c.Endpoints(), ","), "--ca", c.Certificates.AdminFiles.CA,
		"--token-file", c.Certificates.KeyFile(),
	}
}

func writeSigningKeys(t *testing.T) (publicFile, privateFile string) {
	public, private, err := ed25519.GenerateKey(nil)
	check(t, err)
	write := func(kind string, key []byte) string {
		path := filepath.Join(t.TempDir(), "key")
		check(t, os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: key}), 0o600))
		return path
	}
	return write("PUBLIC KEY", must(x509.MarshalPKIXPublicKey(public))(t)),
		write("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(private))(t))
}
