//go:build e2e

package e2e

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"strings"
	"testing"

	"tidemark/internal/auth/pki"
	"tidemark/internal/testbed/must"
)

// A page needs no certificate at the printed address, but still a token. The gateway keeps its port with TLS.
func TestSecureDevServesPagesWithoutTLS(t *testing.T) {
	dev := startFreeDev(t, t.TempDir(), "--secure", "--gateways", "1", "--origins", "http://localhost:5173")
	dev.await(t)
	defer dev.stop(t)
	key := strings.TrimSpace(string(must.Get(os.ReadFile(dev.TokenFile))))
	for token, want := range map[string]int{key: http.StatusCreated, "": http.StatusUnauthorized} {
		request := must.Get(http.NewRequestWithContext(t.Context(), http.MethodPost, dev.GatewayURLs[0]+"/v1/push",
			strings.NewReader(`{"timeline": "conv/1", "sender": "admin", "message_id": "m1"}`)))
		request.Header.Set("Origin", "http://localhost:5173")
		if token != "" {
			request.Header.Set("Authorization", "Bearer "+token)
		}
		response := must.Get(http.DefaultClient.Do(request))
		response.Body.Close()
		if response.StatusCode != want {
			t.Errorf("%s answers %s; want %d", request.URL, response.Status, want)
		}
	}
	withTLS := fmt.Sprint("127.0.0.1:", netip.MustParseAddrPort(dev.Endpoints[0]).Port()+5)
	must.Get(tls.Dial("tcp", withTLS, must.Get(pki.Files{CA: dev.CAFile}.ClientConfig()))).Close()
}
