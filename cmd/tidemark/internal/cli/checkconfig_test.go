package cli

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/messenger/hooks/signature"
	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
)

// takenPort returns an address at which no server can listen, and at which no cluster answers.
func takenPort(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	return listener.Addr().String()
}

func TestCheckConfig(t *testing.T) {
	t.Parallel()
	s := &shell{t: t, endpoint: takenPort(t)}
	dir, port, admin := t.TempDir(), takenPort(t), takenPort(t)
	text, missing := s.file("text"), filepath.Join(dir, "missing")
	node, _ := tlsFlags(t)
	secure := strings.Join(node, " ")
	for line, mistakes := range map[string]map[string]string{
		"serve --node-id n1 --data-dir " + dir + "/data --initial-cluster n1=127.0.0.1:7401 --http-listen " + port +
			" --listen 127.0.0.1:0 --advertise 127.0.0.1:7400": {
			"--config " + s.file("log-levle: debug"):     "did you mean log-level",
			"--config " + s.file("trailing-time: 3 hrs"): "trailing-time in",
			"--config " + s.file("check-config: true"):   "unknown key",
			"--node-id n2":                       "must name this node",
			"--listen 0.0.0.0:7400 --advertise=": "--advertise must be",
			"--listen 127.0.0.1:74000":           "must have a port",
			"--http-origins chat.example":        "--http-origins",
			"--oidc-token refresh":               "need --oidc-issuer",
			"--trace-ratio 2":                    "--trace-ratio",
			"--archive /mnt/archive":             "--archive",
			secure + " --tls-key " + missing:     missing,
			secure + " --jwt-issuer no-https":    "--jwt-principal-prefix must be given",

			secure + " --jwt-issuer no-https --jwt-principal-prefix none": "jwt-audience",
		},
		"gateway --device-listen " + port + " --admin-listen " + admin: {
			"--config " + s.file("origin: https://a.example"): "did you mean origins",
			"--origins chat.example":                          "--origins",
			"--elsewhere chat.example":                        "elsewhere",
			"--admin-listen " + port:                          "must not be the same",
			"--device-cert " + text + " --device-key " + text: "--device-cert",
			"--token-file " + missing:                         missing,
		},
		"search serve --index-dir " + dir + "/index --search-listen " + port: {
			"--prefx conv/":          "--prefix",
			"--origins chat.example": "--origins",
			"--interval 0s":          "--interval",
			"--search-cert " + missing + " --search-key " + missing: missing,
		},
		"hooks serve --name a --url http://" + port + " --hooks-admin-listen " + admin +
			" --secret-file " + s.file(signature.NewSecret()): {
			"--events mesage":           "mesage",
			"--secret-file " + text:     "--secret-file",
			"--hooks-admin-listen 7404": "--hooks-admin-listen",
		},
	} {
		s.quiet(line+" --check-config", "The settings are valid")
		for mistake, says := range mistakes {
			s.want(2, line+" --check-config "+mistake, says)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the checks have written %v, %v", left, err)
	}
}

func TestCheckConfigBesideItsNode(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	locked, err := raftnode.Claim(dir, "n1", logstore.WAL)
	if err != nil {
		t.Fatal(err)
	}
	defer locked.Close()
	s := &shell{t: t, endpoint: takenPort(t)}
	line := "serve --check-config --node-id n1 --data-dir " + dir
	s.quiet(line+" --initial-cluster former=127.0.0.1:1 -o json", `"valid"`)
	s.want(2, line+" --node-id n2", "belongs to node n1")
	s.want(2, line+" --log-store boltdb", "keeps its log in wal")
}

func TestCheckConfigFindsAMistypedDataDirectory(t *testing.T) {
	t.Parallel()
	s := &shell{t: t, endpoint: takenPort(t)}
	line := "serve --check-config --node-id n1 --data-dir " + t.TempDir() + "/dtaa --listen " + takenPort(t) +
		" --raft-listen " + takenPort(t) + " --http-listen "
	s.want(2, line+takenPort(t), "dtaa has no data, and a node with another directory runs")
	s.quiet(line+"127.0.0.1:0", "dtaa has no data, so the node would start as a new one")
}

// Such a node works behind a balancer, so a script that checks before a restart must go on.
func TestCheckConfigWarnsOfACertificateForAnotherHost(t *testing.T) {
	t.Parallel()
	s := &shell{t: t, endpoint: takenPort(t)}
	node, _ := tlsFlags(t)
	s.want(0, "serve --check-config --node-id n1 --listen 127.0.0.1:0 --advertise 127.0.0.2:7400 --data-dir "+
		t.TempDir()+"/data "+strings.Join(node, " "), "issue it with --host 127.0.0.2", "The settings are valid")
}
