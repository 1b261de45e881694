package cli

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/deployment"
	"tidemark/internal/auth/pki"
	"tidemark/messenger/hooks/signature"
	"tidemark/testbed/must"
)

const sampleDeployment = `cluster: chat
machines:
  n1: 127.0.9.1
  n2: 127.0.9.2
  edge: 127.0.9.3
nodes:
  machines: [n1, n2]
  store-cache: 64MiB
gateways:
  machines: [edge]
  origins: https://chat.example.com
hooks:
  push:
    machines: [edge]
    url: https://api.example.com
    prefix: conv/
backups:
  machines: [n2]
  to: file:///var/backups/tidemark/current/
keys: [chat-server]
grants:
  - chat-server --rights backend conv/
policies:
  inbox/:
    max-age: 30d
key-lifetime: 90d
`

// site is a directory with the file of a deployment.
type site struct {
	t   *testing.T
	dir string
}

func (s site) in(path string) string { return filepath.Join(s.dir, "deployment", path) }

// try writes the sample with pairs of texts replaced.
func (s site) try(flags string, pairs ...string) outcome {
	must.Get(0, os.WriteFile(s.dir+"/chat.yaml", []byte(strings.NewReplacer(pairs...).Replace(sampleDeployment)), 0o600))
	return runLine(s.t.Context(), "deploy write "+flags, s.dir+"/chat.yaml")
}

// files returns those of all machines.
func (s site) files() map[string]string {
	all := make(map[string]string)
	for _, path := range must.Get(fs.Glob(os.DirFS(s.in("machines")), "*/etc/*/*")) {
		machine, _, _ := strings.Cut(path, "/")
		all[machine+"/"+filepath.Base(path)] = string(must.Get(os.ReadFile(s.in("machines/" + path))))
	}
	return all
}

// changes checks which files of machines a write makes or changes.
func (s site) changes(want, flags string, pairs ...string) string {
	s.t.Helper()
	before := s.files()
	got := s.try(flags, pairs...)
	after := s.files()
	maps.DeleteFunc(after, func(path, content string) bool { return before[path] == content })
	if changed := slices.Sorted(maps.Keys(after)); got.status != 0 || !slices.Equal(changed, strings.Fields(want)) {
		s.t.Errorf("%s %q changes %v, want %s\n%s", flags, pairs, changed, want, got.err)
	}
	return got.out
}

func (s site) refuses(says, flags string, pairs ...string) {
	s.t.Helper()
	if got := s.try(flags, pairs...); got.status == 0 || !strings.Contains(got.err, says) {
		s.t.Errorf("%s %q: status %d, %s; want %s", flags, pairs, got.status, got.err, says)
	}
}

func writtenSite(t *testing.T) site {
	t.Parallel()
	s := site{t, t.TempDir()}
	if got := s.try(""); got.status != 0 {
		t.Fatal(got.err)
	}
	return s
}

func TestDeployNamesTheLineOfAMistakeAndWritesNothing(t *testing.T) {
	t.Parallel()
	s := site{t, t.TempDir()}
	for _, c := range [][3]string{
		{"cluster: chat", "cluster: My Chat", "line 1: "},
		{"cluster: chat", "cluster: chat: x", "yaml: mapping values"},
		{"cluster: chat", "cluster:\u00a0chat", "yaml: line 2"},
		{"cluster: chat", "```yaml\ncluster: chat", "cannot start any token"},
		{"127.0.9.2", "127.0.9.256", "line 4: n2 must have the IP address"},
		{"127.0.9.2", "127.0.9.1", "line 4: http-listen of node@n1 and"},
		{"  n2:", "  n1:", "line 4: n1 is given twice"},
		{"  n2:", "\tn2:", "yaml: line"},
		{"  edge:", "  ../edge:", "line 5: the name"},
		{"[n1, n2]", "[n1, n3]", `line 7: "n3" is not one of the machines`},
		{"store-cache", "store-cach", `line 8: unknown key "store-cach"; did you mean store-cache`},
		{"[n1, n2]", "[n1, n2", "expected ',' or ']'"},
		{"  store-cache", "   store-cache", "expected key"},
		{"    prefix", "   prefix", "expected key"},
		{"store-cache: 64MiB", "jwt-principal-prefix: user:", "yaml: line 8"},
		{"inbox/:", "“inbox/”:", `line 24: "“inbox/”" has curly quotes`},
		{"inbox/:", "inbox/\u00a0:", "an invisible space"},
		{"backend conv/", "backend 'conv/", "line 22: a grant has a quote that does not end"},
		{"chat-server --rights", "chat-server: --rights", "line 22: grants must be a list"},
		{"64MiB", "lots", "line 8: --store-cache"},
		{"store-cache: 64MiB", "retention-share: 200", "line 8: node@n1: --retention-share must be"},
		{"store-cache: 64MiB", "standby: n1", "line 8: n1 is given twice"},
		{"store-cache: 64MiB", "jwt-issuer: chat", "line 8: a user's token could sign in as admin"},
		{"store-cache: 64MiB", "tls-key: own.key", "line 8: tls-key cannot be set"},
		{"store-cache: 64MiB", "raft-listen: 127.0.9.1:7401", "line 8: n2 would listen at 127.0.9.1:7401"},
		{"store-cache: 64MiB", "listen: 127.0.0.1:7400", "line 8: n1 would listen at 127.0.0.1:7400"},
		{"gateways:", "search: {machines: n1, search-listen: 127.0.0.1:7407}\ngateways:", "line 9: n1 would listen"},
		{"gateways:", "gateway:", `line 9: unknown key "gateway"`},
		{"https://chat.", "chat.", "line 11: gateway@edge: --origins"},
		{"origins: https://", "device-cert: ", "line 11: device-cert: open"},
		{"https://api", "api", "line 15: hook-push@edge: --url"},
		{"prefix: conv/", "prefix: conv", "line 16: the prefix"},
		{"prefix: conv/", "events: mesage", "line 16: --events"},
		{"[n2]", "[n1, n2]", "line 18: backups must run on one machine"},
		{"current/", "current", "line 19: backup@n2: --full-every needs a folder"},
		{"[chat-server]", "[gateway]", "line 20: the principal gateway"},
		{"backend conv/", "backend", "line 22: --rights backend needs either a SCOPE"},
		{"- chat-server", "- role:everyone", "line 22: role:everyone includes every user"},
		{"inbox/:", "inbox/*:", "line 24: the *"},
		{"30d", "30", "line 25: --max-age must be a duration"},
	} {
		s.refuses(c[2], "", c[0], c[1])
	}
	s.refuses(`--renew has "n9"`, "--renew n9")
	if left := must.Get(os.ReadDir(s.dir)); len(left) != 1 {
		t.Errorf("the directory has %v", left)
	}
}

func TestDeployTakesNoBucketKeysFromTheEnvironment(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "operator")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	const bucket = "s3://chat/x/\n  s3-endpoint: http://127.0.0.1:1"
	s := site{t, t.TempDir()}
	s.refuses("line 8: a bucket needs s3-credentials-file", "", "store-cache: 64MiB", "archive: "+bucket)
	s.refuses("line 19: a bucket needs s3-credentials-file", "", "file:///var/backups/tidemark/current/", bucket)
}

func TestDeployAcceptsAListenerElsewhereIfTheFileSaysHowToReachIt(t *testing.T) {
	writtenSite(t).changes("n1/restore.yaml n1/tidemark.yaml n2/restore.yaml n2/tidemark.yaml", "", "[n1, n2]",
		"{n1: {raft-listen: 127.0.8.1:7401, raft-advertise: 127.0.8.1:7401}, n2: {listen: 0.0.0.0:7400}}")
}

func TestDeployReadsTheFileAsPeopleSaveIt(t *testing.T) {
	s := writtenSite(t)
	s.changes("", "", "\n", " \r\n", "cluster:", "\ufeff---\r\nCluster:", "[n1, n2]", "n2, n1", "[edge]", "{edge: }")
	s.changes("", "", "nodes:", "x-big: &big {store-cache: 64MiB}\nnodes:", "store-cache: 64MiB", "<<: *big",
		"backend conv/", "backend   'conv/'")
	for _, rest := range []string{"conv/ --users user:", "--users user: conv/", "conv/ --users='user:'"} {
		s.changes("", "", "backend conv/", "backend "+rest)
	}
}

func TestDeployChecksTheBackupOnItsMachine(t *testing.T) {
	script := string(must.Get(os.ReadFile(writtenSite(t).in("machines/n2/install.sh"))))
	if !strings.Contains(script, "check tidemark /etc/tidemark/backup.yaml backup 'file:///var/backups/") {
		t.Errorf("the script is\n%s", script)
	}
}

func TestDeployKeepsTheScheduleAndItsTimerTogether(t *testing.T) {
	s := writtenSite(t)
	if env := s.files()["n2/backup.env"]; !strings.Contains(env, "--every=5m") {
		t.Errorf("the timer runs with %s", env)
	}
	out := s.changes("n2/backup.env", "", "backups:", "backups:\n  every: 1m")
	if !strings.Contains(out, "on n2 with `systemctl edit tidemark-backup.timer`") {
		t.Errorf("the output does not name the timer:\n%s", out)
	}
}

func TestDeployGivesEachSecretToOneServer(t *testing.T) {
	s := writtenSite(t)
	owners := make(map[string]string)
	for _, path := range []string{"certs/ca.key", "certs/client-admin.key", "secrets/admin.token", "secrets/chat-server.token"} {
		owners[string(must.Get(os.ReadFile(s.in(path))))] = path
	}
	var secrets []string
	for path, content := range s.files() {
		if strings.Contains(content, "PRIVATE") || strings.Contains(content, "tmk_") || strings.Contains(content, "whsec_") {
			if other, shared := owners[content]; shared {
				t.Errorf("%s is also %s", path, other)
			}
			owners[content] = path
			secrets = append(secrets, path)
		}
	}
	slices.Sort(secrets)
	if !slices.Equal(secrets, strings.Fields(`edge/gateway.device-key edge/gateway.token-file edge/push.secret-file
		edge/push.token-file n1/tidemark.tls-key n2/backup.token-file n2/tidemark.tls-key`)) {
		t.Errorf("the secrets are %v", secrets)
	}
	must.Get(0, filepath.Walk(s.in(""), func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode()&0o077 != 0 && !strings.HasPrefix(filepath.Ext(path), ".cr") {
			t.Errorf("%s has the mode %v", path, info.Mode())
		}
		return err
	}))
}

func TestDeployRenewsOnlyWhatIsDueOrAskedFor(t *testing.T) {
	const ofN1 = "n1/tidemark.tls-cert n1/tidemark.tls-key"
	s := writtenSite(t)
	s.changes("", "")
	s.changes("n2/backup.token-file n2/tidemark.tls-cert n2/tidemark.tls-key", "--renew n2")
	authority := must.Get(pki.OpenAuthority(s.in("certs")))
	must.Get(authority.IssueNode("n1", []string{"127.0.9.1"}, year/4))
	s.changes(ofN1, "")
	renewed := must.Get(pki.ReadCertificates(s.in("certs/node-n1.crt")))[0]
	if time.Until(renewed.NotAfter) < year/2 {
		t.Errorf("the certificate expires at %v", renewed.NotAfter)
	}
	must.Get(0, authority.Revoke(renewed))
	s.changes("n1/tidemark.tls-cert n1/tidemark.tls-crl n1/tidemark.tls-key n2/tidemark.tls-crl", "")

	hash := tidemark.HashAPIKey(strings.TrimSpace(s.files()["n2/backup.token-file"]))
	ledger := fmt.Appendf(nil, `{"keys": {"backup@n2.%x": %q}}`, hash[:4], time.Now().AddDate(0, 0, 20).Format(time.RFC3339))
	must.Get(0, os.WriteFile(s.in("applied.json"), ledger, 0o600))
	s.changes("n2/backup.token-file", "")

	out := s.changes("edge/gateway.yaml edge/push.yaml n2/backup.yaml n2/restore.yaml n2/tidemark.yaml", "", "[n1, n2]", "[n2]")
	if !strings.Contains(out, "no longer uses n1") || !strings.Contains(out, "node-n1.crt") {
		t.Errorf("the output does not name what is left of n1:\n%s", out)
	}
}

func TestDeployChangesTheAuthority(t *testing.T) {
	const trust = "edge/gateway.ca edge/push.ca n1/tidemark.tls-ca n1/tidemark.tls-crl n2/backup.ca " +
		"n2/tidemark.tls-ca n2/tidemark.tls-crl"
	s := writtenSite(t)
	must.Get(pki.NewAuthority(s.in("also-trusted"), "chat", year))
	s.changes(trust, "")
	for _, move := range [][2]string{{"certs", "old"}, {"also-trusted", "certs"}, {"old", "also-trusted"}} {
		must.Get(0, os.Rename(s.in(move[0]), s.in(move[1])))
	}
	s.try("")
	must.Get(0, os.RemoveAll(s.in("also-trusted")))
	s.changes(trust, "")
}

func TestDeployContinuesAfterAFailure(t *testing.T) {
	s := writtenSite(t)
	obstacle := s.in("machines/edge/etc/tidemark-gateway/gateway.token-file")
	must.Get(0, os.Remove(obstacle))
	must.Get(0, os.MkdirAll(obstacle+"/x", 0o700))
	s.refuses("run the command again", "--renew edge")
	must.Get(0, os.RemoveAll(obstacle))
	s.changes("edge/gateway.token-file edge/push.token-file", "")

	s.refuses("belongs to the cluster chat", "", "cluster: chat", "cluster: staging")
	locked := must.Get(deployment.Open(s.in("")))
	s.refuses("is using", "")
	must.Get(0, locked.Close())
	must.Get(0, os.RemoveAll(s.in("certs")))
	s.refuses("would not trust a new authority", "")
}

func TestEveryServerReadsSettingsFromAFile(t *testing.T) {
	t.Parallel()
	s := &shell{t: t}
	s.quiet("hooks serve --config " + s.file("name: push\nevents: [message]\nsecret-file: "+s.file(signature.NewSecret())))
	s.wantFlags("name", "push", "events", "[message]")
	index := s.file("prefix: conv/\nsearch-listen: 127.0.0.1:1")
	for _, command := range []string{"search serve", "search rebuild"} {
		s.quiet(command + " --config " + index)
		s.wantFlags("prefix", "conv/")
	}
	s.want(2, "timelines --config "+index, `line 1: unknown key "prefix"`)
}
