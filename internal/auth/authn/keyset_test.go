package authn

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"maps"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/testbed/must"
)

// jwksWith returns a set with one key, after the changes of its fields; nil removes one.
func jwksWith(key crypto.Signer, changes map[string]any) []byte {
	var set map[string][]map[string]any
	if err := json.Unmarshal(jwks(map[string]crypto.Signer{"k": key}), &set); err != nil {
		panic(err)
	}
	maps.Copy(set["keys"][0], changes)
	return must.Get(json.Marshal(set))
}

// asUTF16 encodes ASCII as the > of Windows PowerShell does.
func asUTF16(text []byte) []byte {
	encoded := []byte{0xff, 0xfe}
	for _, b := range text {
		encoded = append(encoded, b, 0)
	}
	return encoded
}

func TestFormsOfKeys(t *testing.T) {
	t.Parallel()
	der := must.Get(x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, rsaKey.Public(), rsaKey))
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	chain := []string{base64.StdEncoding.EncodeToString(der)}
	pkcs1 := &pem.Block{Type: "RSA PUBLIC KEY", Bytes: x509.MarshalPKCS1PublicKey(&rsaKey.PublicKey)}
	for name, text := range map[string][]byte{
		"a certificate":         certificate,
		"PKCS #1":               pem.EncodeToMemory(pkcs1),
		"certificates by id":    must.Get(json.Marshal(map[string]string{"k": string(certificate)})),
		"a wrong thumbprint":    jwksWith(rsaKey, map[string]any{"x5c": chain, "x5t": "MEEwQg"}),
		"x5c alone":             jwksWith(rsaKey, map[string]any{"x5c": chain, "n": nil, "e": nil}),
		"odd unused fields":     jwksWith(rsaKey, map[string]any{"key_ops": "verify", "x5u": 7}),
		"a byte order mark":     append([]byte("\ufeff"), jwksWith(rsaKey, nil)...),
		"UTF-16":                asUTF16(jwksWith(rsaKey, nil)),
		"PEM with Windows ends": []byte(strings.ReplaceAll(string(certificate), "\n", "\r\n")),
	} {
		v, err := NewVerifier(tokenOptions(file(t, text)))
		if err == nil {
			_, err = newDoor(v).show(sign(jwt.SigningMethodRS256, rsaKey, "k", nil))
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestEveryAlgorithm(t *testing.T) {
	t.Parallel()
	keys := map[string]crypto.Signer{
		"EdDSA": edKey, "Ed25519": edKey, "ES256": ecKey,
		"ES384": must.Get(ecdsa.GenerateKey(elliptic.P384(), rand.Reader)),
		"ES512": must.Get(ecdsa.GenerateKey(elliptic.P521(), rand.Reader)),
		"RS256": rsaKey, "RS384": rsaKey, "RS512": rsaKey, "PS256": rsaKey, "PS384": rsaKey, "PS512": rsaKey,
	}
	for name, key := range keys {
		o := tokenOptions(file(t, jwksWith(key, map[string]any{"alg": name})))
		o.Algorithms = PublicAlgorithms
		d := newDoor(must.Get(NewVerifier(o)))
		for other, otherKey := range keys {
			_, err := d.show(sign(jwt.GetSigningMethod(other), otherKey, "k", nil))
			if (err == nil) != (usualName(name) == usualName(other)) {
				t.Errorf("a key for %s, and a token with %s: %v", name, other, err)
			}
		}
	}
}

func TestUnusableKeysAreReported(t *testing.T) {
	t.Parallel()
	weak := must.Get(rsa.GenerateKey(rand.Reader, 1024))
	v := must.Get(NewVerifier(tokenOptions(file(t, jwks(map[string]crypto.Signer{"good": edKey, "weak": weak})))))
	if got := strings.Join(v.Warnings(), "\n"); !strings.Contains(got, `"weak" is skipped: it is not RSA of at least`) {
		t.Errorf("the warnings are %q", got)
	}
	private := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must.Get(x509.MarshalPKCS8PrivateKey(edKey))})
	for says, text := range map[string][]byte{
		"it is a private key": private, "it must be a JWK set": nil, "there are 0": []byte(`{"keys": []}`),
		"there are 0 public":  jwksWith(rsaKey, map[string]any{"use": "enc"}),
		"a byte order mark":   []byte("\ufeff" + string(pemOf(ecKey)) + "\ufeff" + string(pemOf(rsaKey))),
		"without indentation": []byte("  " + strings.ReplaceAll(string(pemOf(edKey)), "\n", "\n  ")),
	} {
		name := file(t, text)
		if _, err := NewVerifier(tokenOptions(name)); err == nil || !strings.Contains(err.Error(), says) ||
			!strings.Contains(err.Error(), name) {
			t.Errorf("got %v, want the file's name and %q", err, says)
		}
	}
}

func TestSecretsAsPeopleSaveThem(t *testing.T) {
	t.Parallel()
	binary := append([]byte{0xff, 0}, secret...)
	for name, c := range map[string]struct{ saved, used []byte }{
		"a byte order mark": {append([]byte("\ufeff"), secret...), secret},
		"UTF-16":            {asUTF16([]byte(string(secret) + "\r\n")), secret},
		"bytes":             {binary, binary},
	} {
		o := tokenOptions("")
		o.Algorithms = []string{"HS256"}
		o.SecretFile = file(t, c.saved)
		d := newDoor(must.Get(NewVerifier(o)))
		if _, err := d.show(sign(jwt.SigningMethodHS256, c.used, "", nil)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if _, err := d.show(sign(jwt.SigningMethodHS256, secret[1:], "", nil)); err != tidemark.ErrUnauthenticated {
			t.Errorf("%s, and another secret: %v", name, err)
		}
	}
	o := tokenOptions("")
	o.Algorithms, o.SecretFile = []string{"HS256"}, file(t, append([]byte{0xff, 0xfe}, secret...))
	if _, err := NewVerifier(o); err == nil || !strings.Contains(err.Error(), "byte order mark") {
		t.Errorf("bytes that begin with a mark: %v", err)
	}
}
