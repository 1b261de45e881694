package signature

import (
	"encoding/base64"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func secretOf(letter string, size int) string {
	return "whsec_" + base64.StdEncoding.EncodeToString([]byte(strings.Repeat(letter, size)))
}

// The signatures are from: printf 'id1.1700000000.{"a":"é"}' | openssl dgst -sha256 -hmac KEY -binary | base64
var (
	oldSecret, oldSignature = secretOf("a", 24), "v1,paIwzWbYN+1R5KpU1NjzqF6dUm08J0bscHn9WWpUsWY="
	newSecret, newSignature = secretOf("b", 64), "v1,DYPcQuCJMF4pFp6G27ZbAD42oMfxh7wJa8Vr0TiJPKg="
)

func signed(s *Signer) http.Header {
	header := http.Header{}
	s.Sign(header, "id1", time.Unix(1700000000, 999), []byte(`{"a":"é"}`))
	return header
}

func TestSignSetsTheHeadersOfTheSpecification(t *testing.T) {
	s, err := New(oldSecret)
	if err != nil {
		t.Fatal(err)
	}
	header := signed(s)
	want := map[string]string{"webhook-id": "id1", "webhook-timestamp": "1700000000", "webhook-signature": oldSignature}
	for name, value := range want {
		if got := header.Get(name); got != value {
			t.Errorf("%s is %q, want %q", name, got, value)
		}
	}
}

func TestSecretsRotateWithAnOverlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "secret")
		write := func(text string) {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
		}
		write(oldSecret)
		s, err := Open(path)
		if err != nil {
			t.Fatal(err)
		}
		both := oldSignature + " " + newSignature
		for _, step := range []struct {
			name, text, want string
			broken           bool
		}{
			{"both, by Notepad", "\ufeff# old\r\n" + oldSecret + "\r\n\r\n" + newSecret + "\r\n", both, false},
			{"emptied", "", both, true},
			{"half written", newSecret[:20], both, true},
			{"the new one", newSecret + "\n", newSignature, false},
		} {
			write(step.text)
			if got := signed(s).Get(HeaderSignature); got != step.want {
				t.Errorf("%s: signed %q, want %q", step.name, got, step.want)
			}
			if broken := s.Reload().Broken; (broken != nil) != step.broken {
				t.Errorf("%s: the state of the file is %v", step.name, broken)
			}
		}
	})
}

func TestAWrongSecretIsNamedAndNotQuoted(t *testing.T) {
	for text, want := range map[string]string{
		"# none\n":                        "no secret",
		"\nYWFhYWFh":                      "line 2: the secret does not begin with whsec_",
		"whsec_YWFhYWFh!":                 "not base64",
		secretOf("a", 23):                 "has 23 bytes",
		secretOf("a", 65):                 "has 65 bytes",
		strings.Repeat(oldSecret+"\n", 9): "9 secrets",
	} {
		path := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := Open(path)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), path) ||
			strings.Contains(err.Error(), "YWFh") {
			t.Errorf("%q: got %v, want the path and %q", text, err, want)
		}
	}
}

func TestNewSecretsAreValidAndDiffer(t *testing.T) {
	secret := NewSecret()
	if _, err := New(secret); err != nil || secret == NewSecret() {
		t.Errorf("%q: %v", secret, err)
	}
}
