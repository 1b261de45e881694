package pki

import (
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"log/slog"
	"math/big"
	"os"
	"strings"
	"testing"
	"time"

	"tidemark/testbed/must"
)

// authorityInUTF8 returns an authority whose name is a UTF8String, as OpenSSL writes it.
func authorityInUTF8(t *testing.T) *Authority {
	name := pkix.RDNSequence{{{
		Type: asn1.ObjectIdentifier{2, 5, 4, 3}, Value: asn1.RawValue{Tag: asn1.TagUTF8String, Bytes: []byte("own")},
	}}}
	template := *newAuthority(t, "chat").certificate
	template.RawSubject = must.Get(asn1.Marshal(name))
	template.PublicKey, template.SubjectKeyId = nil, nil
	dir := t.TempDir()
	must.Get((&Authority{dir: dir}).issue("ca", &template))
	return must.Get(OpenAuthority(dir))
}

// listInPrintable returns a list that encodes the name of its authority anew, as a PrintableString.
func listInPrintable(a *Authority, revoked Files) []byte {
	issuer := *a.certificate
	issuer.RawSubject = nil
	number := must.Get(ReadCertificates(revoked.Cert))[0].SerialNumber
	return encodeBlock(revocationsBlock, must.Get(x509.CreateRevocationList(rand.Reader, &x509.RevocationList{
		Number:                    big.NewInt(1),
		RevokedCertificateEntries: []x509.RevocationListEntry{{SerialNumber: number, RevocationTime: time.Now()}},
	}, &issuer, a.key)))
}

func setLists(t *testing.T, a *Authority, lists []byte) {
	if err := os.WriteFile(a.Files().CRL, lists, 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestAListCountsHoweverItEncodesItsAuthority(t *testing.T) {
	a := authorityInUTF8(t)
	alice, bob := must.Get(a.IssueClient("alice", time.Hour)), must.Get(a.IssueClient("bob", time.Hour))
	setLists(t, a, listInPrintable(a, alice))
	k := node(a, "n1")
	if warnings := k.Warnings(); len(warnings) > 0 {
		t.Error(warnings)
	}
	if _, id, err := show(t, k.Acceptor(Port{}), alice); !errors.Is(err, errRevoked) {
		t.Errorf("the revoked certificate gives %v, %v", id, err)
	}
	if _, _, err := show(t, k.Acceptor(Port{}), bob); err != nil {
		t.Errorf("the other certificate gives %v", err)
	}
}

// The list has the serial number of alice, but is that of another authority.
func TestAListOfNoKnownAuthorityGetsAWarning(t *testing.T) {
	a := newAuthority(t, "chat")
	alice, k := must.Get(a.IssueClient("alice", time.Hour)), node(a, "n1")
	var log strings.Builder
	k.options.Logger = slog.New(slog.NewTextHandler(&log, nil))
	setLists(t, a, listInPrintable(authorityInUTF8(t), alice))
	k.Reload()
	const says = "so it may revoke nothing"
	warnings := k.Warnings()
	if len(warnings) != 1 || !strings.Contains(warnings[0], "CN=own") || !strings.Contains(log.String(), says) {
		t.Errorf("the warnings are %q, and the log has %s", warnings, log.String())
	}
	if _, _, err := show(t, k.Acceptor(Port{}), alice); err != nil {
		t.Errorf("the certificate gives %v", err)
	}
}
