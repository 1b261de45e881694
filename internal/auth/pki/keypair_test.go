package pki

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/testbed/must"
)

func saved(t *testing.T, parts ...[]byte) string {
	name := filepath.Join(t.TempDir(), "saved")
	if err := os.WriteFile(name, slices.Concat(parts...), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestFilesAsWindowsSavesThem(t *testing.T) {
	t.Parallel()
	good := must.Get(newAuthority(t, "chat").IssueNode("n1", nil, time.Hour))
	other := must.Get(os.ReadFile(newAuthority(t, "chat").Files().CA))
	mark := []byte("\ufeff")
	for name, encode := range map[string]func([]byte) []byte{
		"a byte order mark": func(text []byte) []byte { return slices.Concat(mark, text) },
		"UTF-16 and CRLF": func(text []byte) []byte {
			encoded := []byte{0xff, 0xfe}
			for _, b := range bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n")) {
				encoded = append(encoded, b, 0)
			}
			return encoded
		},
	} {
		files := good
		for _, file := range []*string{&files.Cert, &files.Key, &files.CA, &files.CRL} {
			*file = saved(t, encode(must.Get(os.ReadFile(*file))))
		}
		_, ofNode := open(files, "n1")
		if _, ofClient := files.ClientConfig(); ofNode != nil || ofClient != nil {
			t.Errorf("%s: %v, %v", name, ofNode, ofClient)
		}
	}
	for _, file := range []*string{&good.CA, &good.Key} {
		whole := *file
		*file = saved(t, mark, other, mark, must.Get(os.ReadFile(whole)))
		if _, err := open(good, "n1"); err == nil || !strings.Contains(err.Error(), "byte order mark") {
			t.Errorf("%s, joined to another such file: %v", whole, err)
		}
		*file = whole
	}
}

func TestErrorsNameTheFileAndTheRemedy(t *testing.T) {
	t.Parallel()
	a := newAuthority(t, "chat")
	good := must.Get(a.IssueNode("n2", nil, time.Hour))
	cert, key, ca := must.Get(os.ReadFile(good.Cert)), must.Get(os.ReadFile(good.Key)), must.Get(os.ReadFile(good.CA))
	legacy := &pem.Block{Type: "RSA PRIVATE KEY", Headers: map[string]string{"Proc-Type": "4,ENCRYPTED"}}
	serverOnly := custom(a, func(c *x509.Certificate) {
		c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	})
	foreign := must.Get(newAuthority(t, "chat").IssueNode("n2", nil, time.Hour))
	for _, c := range []struct {
		cert, key string
		keyIsBad  bool
		says      string
	}{
		{good.Cert, saved(t, encodeBlock("ENCRYPTED PRIVATE KEY", []byte{1})), true, "openssl pkey"},
		{good.Cert, saved(t, pem.EncodeToMemory(legacy)), true, "openssl pkey"},
		{good.Cert, saved(t, key[:len(key)/2]), true, "cut off"},
		{good.Cert, foreign.Key, true, "the key that the certificate was issued for"},
		{good.Key, good.Cert, false, "which file goes with which flag"},
		{saved(t, ca, cert), good.Key, false, "wrong order"},
		{saved(t, must.Get(ReadCertificates(good.Cert))[0].Raw), good.Key, false, "convert it to PEM"},
		{saved(t, base64.StdEncoding.AppendEncode(nil, cert)), good.Key, false, "base64 -d"},
		{serverOnly.Cert, serverOnly.Key, false, "serverAuth and clientAuth"},
		{foreign.Cert, foreign.Key, false, "intermediate authorities"},
	} {
		blamed := c.cert
		if c.keyIsBad {
			blamed = c.key
		}
		_, err := open(Files{Cert: c.cert, Key: c.key, CA: good.CA}, "n2")
		if err == nil || !strings.HasPrefix(err.Error(), blamed+": ") || !strings.Contains(err.Error(), c.says) {
			t.Errorf("got %v; want %s and %q", err, blamed, c.says)
		}
	}
}

func TestCertificatesThatPeersWouldNotRecognize(t *testing.T) {
	t.Parallel()
	a := newAuthority(t, "chat")
	both := []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	issue := func(name string, usages []x509.ExtKeyUsage) Files {
		return custom(a, func(c *x509.Certificate) {
			c.URIs = nil
			c.DNSNames = []string{name}
			c.ExtKeyUsage = usages
		})
	}
	options := Options{
		Files: issue("n2.example", both), NodeID: "n2", RaftAddress: members["n2"],
		Logger: slog.New(slog.DiscardHandler),
	}
	running := must.Get(Open(options))
	if err := running.Unrecognized(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, says string
		usages     []x509.ExtKeyUsage
		never      bool
	}{
		{"*.example", "wildcard", both, true},
		{"n2.example", "serverAuth", nil, true},
		{"other.example", `lack the host "n2.example"`, both, false},
	} {
		issue(c.name, c.usages)
		err := must.Get(Open(options)).Unrecognized()
		if err == nil || !strings.Contains(err.Error(), c.says) || errors.Is(err, ErrNamesNoNode) != c.never {
			t.Errorf("got %v, want %q", err, c.says)
		}
		if running.Reload(); running.Broken() == nil || running.Unrecognized() != nil {
			t.Errorf("%s has replaced a good certificate", c.name)
		}
	}
}

func TestExpiryIsLoggedAndARenewalHeals(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		a, log := newAuthority(t, "chat"), new(strings.Builder)
		k := must.Get(Open(Options{
			Files: must.Get(a.IssueNode("n1", nil, time.Minute)), NodeID: "n1",
			Logger: slog.New(slog.NewTextHandler(log, nil)),
		}))
		go k.Watch(t.Context())
		time.Sleep(90 * time.Second)
		synctest.Wait()
		if k.Expired() == nil || strings.Count(log.String(), "expires soon") != 1 ||
			strings.Count(log.String(), "has expired") != 1 {
			t.Errorf("got %v, and the log\n%s", k.Expired(), log)
		}
		must.Get(a.IssueNode("n1", nil, time.Minute))
		time.Sleep(2 * watchInterval)
		if err := k.Expired(); err != nil {
			t.Error(err)
		}
	})
}
