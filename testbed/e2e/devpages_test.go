//go:build e2e

package e2e

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"

	"tidemark/internal/auth/pki"
	"tidemark/testbed/must"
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
	if !slices.Equal(dev.GatewayTLSURLs, []string{"https://" + withTLS}) {
		t.Errorf("the addresses with TLS are %v; want the one at %s", dev.GatewayTLSURLs, withTLS)
	}
	must.Get(tls.Dial("tcp", withTLS, must.Get(pki.Files{CA: dev.CAFile}.ClientConfig()))).Close()
}

// With --users a gateway has no port with TLS, so the list of such addresses is empty.
func TestDevWithUsersHasNoGatewayWithTLS(t *testing.T) {
	dev := startFreeDev(t, t.TempDir(), "--secure", "--users", "ann")
	dev.await(t)
	defer dev.stop(t)
	if len(dev.GatewayURLs) != 1 || dev.GatewayTLSURLs == nil || len(dev.GatewayTLSURLs) > 0 {
		t.Errorf("the gateways are at %v, and with TLS at %#v", dev.GatewayURLs, dev.GatewayTLSURLs)
	}
}
