package pki

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"tidemark/testbed/must"
)

func newAuthority(tb testing.TB, cluster string) *Authority {
	return must.Get(NewAuthority(tb.TempDir(), cluster, time.Hour))
}

var members = map[string]string{"n1": "n1.example:7401", "n2": "n2.example:7401", "n3": "N3.example.:7401"}

func open(files Files, id string) (*Keeper, error) {
	return Open(Options{
		Files: files, NodeID: id, Members: func() map[string]string {
			return members
		}, Logger: slog.New(slog.DiscardHandler),
	})
}

func node(a *Authority, id string) *Keeper {
	return must.Get(open(must.Get(a.IssueNode(id, []string{"localhost"}, time.Hour)), id))
}

// custom issues a certificate of the node n2 after change has changed it.
func custom(a *Authority, change func(*x509.Certificate)) Files {
	c := a.leaf(claim{name: "n2", node: true}, time.Hour)
	c.ExtKeyUsage = append(c.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	change(c)
	return must.Get(a.issue("custom", c))
}

func connected(t *testing.T) (dialed, accepted net.Conn) {
	l := must.Get(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	dialed = must.Get(net.Dial("tcp", l.Addr().String()))
	accepted = must.Get(l.Accept())
	for _, conn := range []net.Conn{dialed, accepted} {
		conn.SetDeadline(time.Now().Add(10 * time.Second))
		t.Cleanup(func() { conn.Close() })
	}
	return dialed, accepted
}

// show has the holder of the files dial a port, without checking the other side.
func show(t *testing.T, port *Acceptor, files Files, change ...func(*tls.Config)) (*Conn, *Identity, error) {
	dialed, accepted := connected(t)
	files.CA = ""
	config := must.Get(files.ClientConfig())
	config.InsecureSkipVerify = true
	for _, f := range change {
		f(config)
	}
	go io.Copy(io.Discard, tls.Client(dialed, config))
	conn := port.accept(accepted)
	id, err := conn.Handshake()
	return conn, id, err
}

func TestBadCertificates(t *testing.T) {
	a := newAuthority(t, "chat")
	revoked := must.Get(a.IssueNode("n2", nil, time.Hour))
	if err := a.Revoke(must.Get(ReadCertificates(revoked.Cert))[0]); err != nil {
		t.Fatal(err)
	}
	port := node(a, "n1").Acceptor(Port{OnlyNodes: true})
	uris := func(texts ...string) func(*x509.Certificate) {
		return func(c *x509.Certificate) {
			c.URIs = nil
			for _, text := range texts {
				c.URIs = append(c.URIs, must.Get(url.Parse(text)))
			}
		}
	}
	for _, c := range []struct {
		says  string
		files func() Files
	}{
		{"no certificate of a node", func() Files { return Files{} }},
		{"no certificate of a node", func() Files { return must.Get(a.IssueClient("n2", time.Hour)) }},
		{"revoked", func() Files { return revoked }},
		{"unknown authority", func() Files { return must.Get(newAuthority(t, "chat").IssueNode("n2", nil, time.Hour)) }},
		{"unknown authority", func() Files { // signed by itself
			return must.Get((&Authority{dir: t.TempDir()}).issue("self", a.leaf(claim{name: "n2", node: true}, time.Hour)))
		}},
		{"is before", func() Files {
			return custom(a, func(c *x509.Certificate) { c.NotBefore = time.Now().Add(time.Minute) })
		}},
		{"is after", func() Files { // times have whole seconds
			files := custom(a, func(c *x509.Certificate) {
				c.NotBefore, c.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(100*time.Millisecond)
			})
			time.Sleep(time.Until(must.Get(ReadCertificates(files.Cert))[0].NotAfter) + time.Millisecond)
			return files
		}},
		{"key usage", func() Files {
			return custom(a, func(c *x509.Certificate) {
				c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
			})
		}},
		{`for the cluster "other"`, func() Files { return custom(a, uris("tidemark://other/node/n2")) }},
		{"several tidemark URIs", func() Files {
			return custom(a, uris("tidemark://chat/node/n2", "tidemark://chat/node/n3"))
		}},
		{"not tidemark://CLUSTER/node/NODE", func() Files { return custom(a, uris("tidemark://chat/nodes/n2")) }},
		{"neither a URI nor a DNS name", func() Files { return custom(a, uris()) }},
		{"no certificate of a node", func() Files {
			return custom(a, func(c *x509.Certificate) { c.URIs, c.DNSNames = nil, []string{"*.example"} })
		}},
		{"several members", func() Files {
			return custom(a, func(c *x509.Certificate) {
				c.URIs, c.DNSNames = nil, []string{"n2.example", "n3.example"}
			})
		}},
	} {
		if _, id, err := show(t, port, c.files()); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("got %v, %v; want an error with %q", id, err, c.says)
		}
	}
	old := func(c *tls.Config) { c.MinVersion, c.MaxVersion = tls.VersionTLS12, tls.VersionTLS12 }
	if _, _, err := show(t, port, custom(a, func(*x509.Certificate) {}), old); err == nil {
		t.Error("TLS 1.2 got in")
	}
	if n := len(port.keeper.open); n != 0 {
		t.Errorf("%d refused connections are remembered", n)
	}
}

func TestIdentities(t *testing.T) {
	a := newAuthority(t, "chat")
	port := node(a, "n1").Acceptor(Port{})
	named := func(uris []*url.URL, names ...string) func() Files {
		return func() Files { return custom(a, func(c *x509.Certificate) { c.URIs, c.DNSNames = uris, names }) }
	}
	for want, files := range map[Identity]func() Files{
		{Name: "n2", Node: true}: func() Files { return must.Get(a.IssueNode("n2", []string{"n3.example"}, time.Hour)) },
		{Name: "n3", Node: true}: named(nil, "other.example", "n3.example"),
		{Name: "auth0|1 ü/%2F"}:  func() Files { return must.Get(a.IssueClient("auth0|1 ü/%2F", time.Hour)) },
		{Name: "n3.example"}: func() Files {
			return custom(a, func(c *x509.Certificate) {
				c.URIs, c.DNSNames, c.ExtKeyUsage = nil, []string{"n3.example"},
					[]x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
			})
		},
		{Name: "web.example"}:           named(nil, "web.example"),
		{Name: "spiffe://example/chat"}: named([]*url.URL{must.Get(url.Parse("spiffe://example/chat"))}, "web.example"),
	} {
		if _, got, err := show(t, port, files()); err != nil || got.Name != want.Name || got.Node != want.Node {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
	if _, got, err := show(t, port, Files{}); got != nil || err != nil {
		t.Errorf("without a certificate: %v, %v", got, err)
	}
}

// meet has one node dial another, which it takes for the one with the id.
func meet(t *testing.T, from, to *Peers, id string) (proved string, err error) {
	dialed, accepted := connected(t)
	failed := make(chan error, 1)
	go func() {
		conn, err := from.Client(dialed, id)
		if err == nil {
			conn.Write([]byte("TMRP"))
		} else {
			dialed.Close()
		}
		failed <- err
	}()
	if _, proved, err = to.Server(accepted); err != nil {
		accepted.Close()
	}
	return proved, errors.Join(<-failed, err)
}

func TestPeers(t *testing.T) {
	a := newAuthority(t, "chat")
	n1, n2 := node(a, "n1"), node(a, "n2")
	if id, err := meet(t, n1.Peers(false, false, nil), n2.Peers(false, false, nil), "n2"); id != "n1" || err != nil {
		t.Errorf("got %q, %v", id, err)
	}
	if _, err := meet(t, n1.Peers(false, false, nil), n2.Peers(false, false, nil), "n3"); err == nil {
		t.Error("n2 passed for n3")
	}
	if _, err := meet(t, n1.Peers(true, true, nil), n2.Peers(false, false, nil), "n2"); err == nil {
		t.Error("a node without TLS got in")
	}
	if id, err := meet(t, n1.Peers(true, true, nil), n2.Peers(true, false, nil), "n2"); id != "" || err != nil {
		t.Errorf("during a move to TLS: %q, %v", id, err)
	}
	byName := func(id string) *Peers {
		files := custom(a, func(c *x509.Certificate) { c.URIs, c.DNSNames = nil, []string{id + ".example"} })
		return must.Get(open(files, id)).Peers(false, false, nil)
	}
	if id, err := meet(t, byName("n1"), byName("n2"), "n2"); id != "n1" || err != nil {
		t.Errorf("by DNS names: %q, %v", id, err)
	}
}

func TestANodeRefusesToStartWithAnothersCertificate(t *testing.T) {
	a := newAuthority(t, "chat")
	for _, files := range []Files{must.Get(a.IssueNode("n2", nil, time.Hour)), must.Get(a.IssueClient("n1", time.Hour))} {
		if _, err := open(files, "n1"); err == nil || !strings.Contains(err.Error(), "not of the node n1") {
			t.Errorf("got %v", err)
		}
	}
}

func TestBrokenFilesLeaveTheOldOnesInForce(t *testing.T) {
	a := newAuthority(t, "chat")
	k, alice := node(a, "n1"), must.Get(a.IssueClient("alice", time.Hour))
	files, other := k.options.Files, must.Get(newAuthority(t, "chat").IssueNode("n1", nil, time.Hour))
	for name, foreign := range map[string]string{files.Cert: other.Cert, files.Key: other.Key, files.CA: other.CA,
		files.CRL: other.Key} {
		good := must.Get(os.ReadFile(name))
		for _, broken := range [][]byte{nil, good[:len(good)/2], append(good[:len(good):len(good)], good[:40]...),
			must.Get(os.ReadFile(foreign))} {
			if name == files.Key && len(broken) > len(good) {
				continue // the key is whole
			}
			os.WriteFile(name, broken, 0o600)
			if k.Reload(); k.Broken() == nil {
				t.Errorf("%s with %d of %d bytes is in force", name, len(broken), len(good))
			}
			if _, _, err := show(t, k.Acceptor(Port{}), alice); err != nil {
				t.Errorf("with a broken %s: %v", name, err)
			}
		}
		os.WriteFile(name, good, 0o600)
		if k.Reload(); k.Broken() != nil {
			t.Errorf("repaired: %v", k.Broken())
		}
	}
	before := k.Expires()
	must.Get(a.IssueNode("n1", nil, time.Minute))
	if k.Reload(); k.Broken() != nil || !k.Expires().Before(before) {
		t.Errorf("a new certificate is not in force: %v", k.Broken())
	}
}

func TestRevocationClosesConnections(t *testing.T) {
	a := newAuthority(t, "chat")
	k := node(a, "n1")
	alice, bob := must.Get(a.IssueClient("alice", time.Hour)), must.Get(a.IssueClient("bob", time.Hour))
	ofAlice, _, _ := show(t, k.Acceptor(Port{}), alice)
	ofBob, _, _ := show(t, k.Acceptor(Port{}), bob)
	if err := a.Revoke(must.Get(ReadCertificates(alice.Cert))[0]); err != nil {
		t.Fatal(err)
	}
	k.Reload()
	if _, err := ofAlice.Write([]byte("x")); !errors.Is(err, net.ErrClosed) {
		t.Errorf("the revoked connection: %v", err)
	}
	if _, err := ofBob.Write([]byte("x")); err != nil {
		t.Errorf("the other connection: %v", err)
	}
	if ofBob.Close(); len(k.open) != 0 {
		t.Error("closed connections are remembered")
	}
}

func TestHandshakesAreBounded(t *testing.T) {
	port := node(newAuthority(t, "chat"), "n1").Acceptor(Port{})
	for range 20 { // ten seconds of them
		port.handshakes.ReserveN(time.Now(), handshakesPerSecond/2)
	}
	if _, _, err := show(t, port, Files{}); err == nil || !strings.Contains(err.Error(), "handshakes a second") {
		t.Errorf("got %v", err)
	}
}

func TestAnAuthorityIsNeverReplaced(t *testing.T) {
	a := newAuthority(t, "chat")
	if _, err := NewAuthority(a.dir, "chat", time.Hour); !errors.Is(err, os.ErrExist) {
		t.Errorf("got %v", err)
	}
	if mode := must.Get(os.Stat(a.Files().Key)).Mode().Perm(); mode != 0o600 {
		t.Errorf("the key has the mode %v", mode)
	}
}

// No bytes make a certificate that is accepted, unless the authority has signed its content.
func FuzzCertificate(f *testing.F) {
	a := newAuthority(f, "chat")
	m := node(a, "n1").current.Load()
	genuine := must.Get(ReadCertificates(must.Get(a.IssueNode("n2", []string{"n2.example", "::1"}, time.Hour)).Cert))[0]
	f.Add(genuine.Raw)
	f.Add(a.certificate.Raw)
	f.Fuzz(func(t *testing.T, der []byte) {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return
		}
		id, unnamed := identify(c, "chat", func() map[string]string { return members })
		_, unverified := m.verify([]*x509.Certificate{c}, x509.ExtKeyUsageClientAuth)
		if unnamed == nil && unverified == nil && string(c.RawTBSCertificate) != string(genuine.RawTBSCertificate) {
			t.Errorf("accepted as %+v", id)
		}
	})
}

// Every short command hangs up on the connections that it has not needed. That must not look like an attack.
func TestHangingUpIsNoRefusal(t *testing.T) {
	keeper := node(newAuthority(t, "chat"), "n1")
	for sent, want := range map[string]bool{"\x16\x03\x01": false, "\x16garbage": true, "GET /": true} {
		refused := false
		port := keeper.Acceptor(Port{Refused: func(net.Addr, error) { refused = true }})
		dialed, accepted := connected(t)
		must.Get(io.WriteString(dialed, sent))
		dialed.Close()
		if _, err := port.accept(accepted).Handshake(); err == nil || refused != want {
			t.Errorf("after %q: %v, and refused is %v", sent, err, refused)
		}
	}
}

// A server may share its machine with a member, whose host would otherwise identify it.
func TestAServersCertificateIsNobody(t *testing.T) {
	a := newAuthority(t, "chat")
	files := must.Get(a.IssueServer("n2", []string{"n2.example"}, time.Hour))
	if _, err := a.Verify(files, []string{"n2.example"}); err != nil {
		t.Error(err)
	}
	if _, err := open(files, "n2"); err == nil {
		t.Error("a node starts with it")
	}
	for _, port := range []Port{{}, {OnlyNodes: true}} {
		port.Refused = func(net.Addr, error) {}
		if _, id, err := show(t, node(a, "n1").Acceptor(port), files); err == nil {
			t.Errorf("a port takes it for %v", id)
		}
	}
	c := must.Get(ReadCertificates(files.Cert))[0]
	if id, err := identify(c, "chat", func() map[string]string { return members }); err == nil {
		t.Errorf("a node that dials it takes it for %v", id)
	}
}
