package pki

import (
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestTransportFollowsItsAuthorities(t *testing.T) {
	t.Parallel()
	for _, http2 := range []bool{false, true} {
		t.Run(fmt.Sprint("HTTP/2 ", http2), func(t *testing.T) {
			server := httptest.NewUnstartedServer(http.NotFoundHandler())
			server.EnableHTTP2 = http2
			server.Config.ErrorLog = log.New(io.Discard, "", 0)
			server.StartTLS()
			defer server.Close()
			trusted := x509.NewCertPool()
			transport := NewTransport(&http.Transport{ForceAttemptHTTP2: true}, func() *x509.CertPool { return trusted })
			defer transport.CloseIdleConnections()
			for _, trusts := range []bool{false, true, false, true} {
				if trusted = x509.NewCertPool(); trusts {
					trusted.AddCert(server.Certificate())
				}
				response, err := (&http.Client{Transport: transport}).Get(server.URL)
				if (err == nil) != trusts {
					t.Fatalf("that the server is trusted is %v; got %v", trusts, err)
				}
				if err == nil {
					response.Body.Close()
				}
			}
		})
	}
}
