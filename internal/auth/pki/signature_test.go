package pki

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"testing"
	"time"

	"tidemark/testbed/must"
)

func TestSignaturesOfEachKindOfKey(t *testing.T) {
	a := newAuthority(t, "chat")
	checker := node(a, "n1").Peers(false, false, nil)
	// signWith signs as a holder that Open might refuse.
	signWith := func(key crypto.Signer, holder claim, statement string) ([][]byte, []byte) {
		template := a.leaf(holder, time.Hour)
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
		der := must.Get(x509.CreateCertificate(rand.Reader, template, a.certificate, key.Public(), a.key))
		keeper := new(Keeper)
		keeper.current.Store(&material{own: tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}})
		chain, signature, err := keeper.Peers(false, false, nil).Sign([]byte(statement))
		if err != nil {
			t.Fatalf("%T: %v", key, err)
		}
		return chain, signature
	}
	for _, key := range []crypto.Signer{
		must.Get(ecdsa.GenerateKey(elliptic.P384(), rand.Reader)),
		must.Get(rsa.GenerateKey(rand.Reader, 1024)),
		ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)),
	} {
		chain, signature := signWith(key, claim{name: "n2", node: true}, "promoted")
		if id, err := checker.Signer([]byte("promoted"), chain, signature); id != "n2" || err != nil {
			t.Errorf("%T: got %q, %v", key, id, err)
		}
		if _, err := checker.Signer([]byte("another"), chain, signature); err == nil {
			t.Errorf("%T: the signature fits another statement", key)
		}
		if _, err := checker.Signer([]byte("promoted"), nil, signature); err == nil {
			t.Errorf("%T: a signature without a certificate passes", key)
		}
		chain, signature = signWith(key, claim{name: "n2"}, "promoted")
		if _, err := checker.Signer([]byte("promoted"), chain, signature); err == nil {
			t.Errorf("%T: a client passes for the node of its name", key)
		}
	}
}
