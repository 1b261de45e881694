package bubble

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// StartHTTP starts a server on the test's network, and closes it when the test ends. The server's Client uses that
// network too. prepare may change the Listener or the Config before the start; it may be nil.
func StartHTTP(tb testing.TB, handler http.Handler, prepare func(*httptest.Server)) *httptest.Server {
	tb.Helper()
	server := &httptest.Server{Listener: Listen(tb), Config: &http.Server{Handler: handler}}
	if prepare != nil {
		prepare(server)
	}
	server.Start()
	server.Client().Transport.(*http.Transport).DialContext = Dialer(tb)
	tb.Cleanup(server.Close)
	return server
}
