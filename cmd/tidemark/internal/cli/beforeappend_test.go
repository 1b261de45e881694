package cli

import (
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/messenger/hooks/signature"
)

func fileWith(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestGatewayRefusesAWrongCheck(t *testing.T) {
	t.Parallel()
	line, _, _ := gatewayLine(t, freeAddresses(t, 1)[0])
	secret := " --before-append-secret-file " + fileWith(t, signature.NewSecret())
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	const local = "--before-append http://127.0.0.1:1"
	for flags, want := range map[string]string{
		local:  "needs --before-append-secret-file",
		secret: "need --before-append",
		local + " --before-append-secret-file " + fileWith(t, "hunter2"): "line 1",
		local + secret + " --before-append-ca ca.crt":                    "needs an https:// URL",

		"--before-append 127.0.0.1:1" + secret:                  "must be an http:// or https:// URL",
		"--before-append https://me:hunter2@127.0.0.1" + secret: "without a user",
		"--before-append http://192.0.2.1" + secret:             "confirm with --insecure",
		"--before-append-fallback ignore":                       "must be refuse or allow",
		"--append-rate NaN":                                     "--append-rate must be",
	} {
		got := runLine(ended, line+" "+flags)
		if got.status != exit.Usage || !strings.Contains(got.err, want) || strings.Contains(got.err, "hunter2") {
			t.Errorf("%s: status %d, %q; want %q", flags, got.status, got.err, want)
		}
	}
}

func TestGatewayAsksABackendByTLS(t *testing.T) {
	t.Parallel()
	secret := signature.NewSecret()
	backend := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		verifier, _ := webhooks.NewWebhook(secret)
		switch {
		case verifier.Verify(body, r.Header) != nil:
			w.WriteHeader(http.StatusUnauthorized)
		case strings.Contains(string(body), "crash"):
			w.WriteHeader(http.StatusInternalServerError)
		default:
			fmt.Fprint(w, `{"allow": false, "reason": "not today"}`)
		}
	}))
	defer backend.Close()
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: backend.Certificate().Raw})
	check := []string{
		"--before-append", backend.URL, "--before-append-fallback", "allow", "--before-append-timeout", "10s",
		"--before-append-secret-file", fileWith(t, signature.NewSecret()+"\n"+secret),
	}
	node := shellOfNode(t).endpoint
	line, trusting, admin := gatewayLine(t, node)
	startServer(t, admin, line+" --before-append-ca "+fileWith(t, string(authority)), check...)
	line, wary, admin := gatewayLine(t, node)
	startServer(t, admin, line, check...)
	for _, c := range []struct{ gateway, id, want string }{
		{trusting, "hello", "not today"}, {trusting, "crash", `"seq_id"`}, {wary, "hello", "CHECK_UNAVAILABLE"},
	} {
		push := strings.NewReader(`{"users": ["bob"], "message_id": "` + c.id + `"}`)
		response, err := http.Post("http://"+c.gateway+"/v1/push", "application/json", push)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		if response.Body.Close(); !strings.Contains(string(body), c.want) {
			t.Errorf("%+v: got %s", c, body)
		}
	}
}
