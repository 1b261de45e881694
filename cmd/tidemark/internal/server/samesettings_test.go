package server

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/internal/auth/authn"
	"tidemark/testbed/must"
)

func TestFilesAreComparedByWhatIsInForce(t *testing.T) {
	file := func(text string) string {
		name := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	key := func(seed string) string {
		public := ed25519.NewKeyFromSeed([]byte(strings.Repeat(seed, ed25519.SeedSize))).Public()
		return string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: must.Get(x509.MarshalPKIXPublicKey(public))}))
	}
	settings := func(keys, secret string) map[string]string {
		cfg := DefaultConfig()
		cfg.Security.Tokens = authn.TokenOptions{
			Issuer: "i", Audience: "a", Algorithms: authn.Algorithms, Keys: file(keys), SecretFile: file(secret),
		}
		return sameSettings(&cfg, &guard{tokens: must.Get(authn.NewVerifier(cfg.Security.Tokens))})
	}
	secret := strings.Repeat("s", 32)
	first := settings(key("a")+key("b"), secret)
	if same := settings(key("b")+"\n"+key("a"), secret+"\r\n"); !maps.Equal(first, same) {
		t.Errorf("another form of the same files differs:\n%v\n%v", first, same)
	}
	for flag, value := range settings(key("a")+key("c"), secret+"2") {
		if want := flag == "--jwt-keys" || flag == "--jwt-secret-file"; (value != first[flag]) != want {
			t.Errorf("with other files, %s is %q, and was %q", flag, value, first[flag])
		}
	}
}
