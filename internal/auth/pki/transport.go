package pki

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"sync"
)

// Transport makes HTTP requests, and trusts the authorities that are in force at each. It is safe for concurrent use.
type Transport struct {
	authorities func() *x509.CertPool

	mu      sync.Mutex
	current *http.Transport
}

// NewTransport returns a transport like base. authorities returns nil for those of the system.
func NewTransport(base *http.Transport, authorities func() *x509.CertPool) *Transport {
	base.TLSClientConfig = &tls.Config{RootCAs: authorities()}
	return &Transport{authorities: authorities, current: base}
}

// RoundTrip implements http.RoundTripper. After a change of the authorities, it uses no older connection.
func (t *Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	t.mu.Lock()
	if trusted := t.authorities(); trusted != t.current.TLSClientConfig.RootCAs {
		t.current.CloseIdleConnections()
		t.current = t.current.Clone()
		t.current.TLSClientConfig.RootCAs = trusted
		t.current.TLSNextProto = nil // those of HTTP/2 lead to the old connections
	}
	current := t.current
	t.mu.Unlock()
	return current.RoundTrip(request)
}

// CloseIdleConnections is that of http.Transport.
func (t *Transport) CloseIdleConnections() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.current.CloseIdleConnections()
}
