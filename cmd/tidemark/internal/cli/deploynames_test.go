package cli

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"os"
	"slices"
	"strings"
	"testing"

	"tidemark/internal/auth/pki"
	"tidemark/testbed/must"
)

const nodesName = "nodes.chat.tidemark.internal"

// hasNames checks the DNS names of a certificate that a machine gets.
func (s site) hasNames(machine, file string, want ...string) {
	s.t.Helper()
	got := must.Get(pki.ReadCertificates(s.in("machines/" + machine + "/etc/" + file)))[0].DNSNames
	if !slices.Equal(got, want) {
		s.t.Errorf("%s of %s has the names %q, want %q", file, machine, got, want)
	}
}

const nodeCertificate, gatewayCertificate = "tidemark/tidemark.tls-cert", "tidemark-gateway/gateway.device-cert"

func TestDeployGivesCertificatesTheirNames(t *testing.T) {
	s := writtenSite(t)
	s.hasNames("edge", gatewayCertificate)
	further := []string{
		"store-cache: 64MiB", "certificate-hosts: db.example.com\n  standby: {edge: {certificate-hosts: [far.example.com]}}",
		"origins:", "certificate-hosts: gateways.example.com\n  origins:",
	}
	for _, flags := range []string{"", "--renew all"} {
		if got := s.try(flags, further...); got.status != 0 || strings.Contains(got.out, "does not list") {
			t.Fatal(got.out, got.err)
		}
		s.hasNames("n1", nodeCertificate, "db.example.com", nodesName)
		s.hasNames("edge", nodeCertificate, "far.example.com", nodesName)
		s.hasNames("edge", gatewayCertificate, "gateways.example.com")
	}
	const origins = "origins: https://chat.example.com"
	s.refuses("line 11: gateway@edge: ", "", origins, "certificate-hosts: '*.chat.tidemark.internal'")
	s.refuses("line 5: gateway@edge: ", "", "127.0.9.3", nodesName)
	s.refuses("line 8: node@n1: ", "", "store-cache: 64MiB", "certificate-hosts: db.example.com:7400")
	s.refuses("line 11: certificate-hosts cannot change", "", origins, "certificate-hosts: a\n  device-cert: /a.crt")
	s.refuses(`line 16: unknown key "certificate-hosts"`, "", "prefix: conv/", "certificate-hosts: a")
}

// The certificate has the name of a proxy, which the file of the deployment lacks.
func TestDeployAddsTheNameOfTheNodesAndDropsNoOther(t *testing.T) {
	s := writtenSite(t)
	authority := must.Get(tls.LoadX509KeyPair(s.in("certs/ca.crt"), s.in("certs/ca.key")))
	old := must.Get(pki.ReadCertificates(s.in("certs/node-n1.crt")))[0]
	old.DNSNames = []string{"proxy.example.com"}
	signed := must.Get(x509.CreateCertificate(rand.Reader, old, authority.Leaf, old.PublicKey, authority.PrivateKey))
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})
	must.Get(0, os.WriteFile(s.in("certs/node-n1.crt"), text, 0o600))

	s.says(s.changes("n1/tidemark.tls-cert n1/tidemark.tls-key", ""), "node@n1 keeps proxy.example.com")
	s.hasNames("n1", nodeCertificate, "proxy.example.com", nodesName)
	s.changes("", "")
}

func TestARenewalKeepsTheNamesOfACertificate(t *testing.T) {
	s := writtenSite(t)
	cert := func(status int, flags string) {
		t.Helper()
		if got := runLine(t.Context(), "cert node n1 "+flags, "--dir", s.in("certs")); got.status != status {
			t.Fatalf("%s: status %d: %s", flags, got.status, got.err)
		}
	}
	cert(0, "--host proxy.example.com")
	cert(0, "--lifetime 9000h")
	s.says(s.try("--renew n1").out, "node@n1 keeps proxy.example.com", "--drop-host")
	s.hasNames("n1", nodeCertificate, "proxy.example.com", nodesName)
	s.try("", "store-cache: 64MiB", "certificate-hosts: db.example.com")
	s.hasNames("n1", nodeCertificate, "db.example.com", "proxy.example.com", nodesName)

	cert(2, "--drop-host typo.example.com")
	cert(0, "--drop-host PROXY.example.com")
	s.try("")
	s.hasNames("n1", nodeCertificate, "db.example.com", nodesName)
}

func TestDeployAppliesADirectoryWithoutAKeyOfTheAdmin(t *testing.T) {
	s := startSite(t)
	must.Get(0, os.Remove(s.in("secrets/admin.token")))
	s.deploy("apply --yes")
	s.deploy("write")
	s.says(s.deploy("apply --yes"), "Made 1 change")
	got := runLine(t.Context(), "can admin --config", s.in("admin.yaml"), "--token-file", s.in("secrets/admin.token"))
	s.says(got.out+got.err, "yes")
}

// The production page says how one command signs in to two deployments.
func TestDeploymentsShareAKeyToVerifyACopy(t *testing.T) {
	from := startSite(t)
	to := startAnotherSite(t)
	key := from.in("secrets/admin.token")
	must.Get(0, os.WriteFile(to.in("secrets/admin.token"), must.Get(os.ReadFile(key)), 0o600))
	to.deploy("apply --yes")
	both := slices.Concat(must.Get(os.ReadFile(from.in("ca.crt"))), must.Get(os.ReadFile(to.in("ca.crt"))))
	must.Get(0, os.WriteFile(to.dir+"/both.crt", both, 0o600))
	for _, line := range []string{
		"append conv/42 hello --config " + from.in("admin.yaml"),
		"export " + to.dir + "/all.jsonl --config " + from.in("admin.yaml"),
		"import --history " + to.dir + "/all.jsonl --config " + to.in("admin.yaml"),
		"verify conv/42 --ca " + to.dir + "/both.crt --token-file " + key + " --endpoints " + from.listen + "," + to.listen,
	} {
		if got := runLine(t.Context(), line+" --timeout 1m"); got.status != 0 {
			t.Fatalf("%s: %s", line, got.err)
		}
	}
}
