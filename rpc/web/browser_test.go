package web

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
)

// loggingDoor returns a function that sends a request with headers, and returns what that has logged.
func loggingDoor(t *testing.T, o Options) func(method, host string, headers ...string) string {
	var log strings.Builder
	o.Logger = slog.New(slog.NewTextHandler(&log, nil))
	door, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	return func(method, host string, headers ...string) string {
		log.Reset()
		r := httptest.NewRequest(method, "http://"+host+openAPIPage, nil)
		for _, header := range headers {
			name, value, _ := strings.Cut(header, ": ")
			r.Header.Set(name, value)
		}
		door.ServeHTTP(httptest.NewRecorder(), r)
		return log.String()
	}
}

func TestRefusedPagesAreLogged(t *testing.T) {
	const allowed, other = "Origin: http://localhost:3000", "Origin: http://localhost:5173"
	const preflight, upgrade = "Access-Control-Request-Method: POST", "Upgrade: websocket"
	send := loggingDoor(t, Options{Origins: []string{"http://localhost:3000"}, LocalOnly: true})
	const names = "origin=http://localhost:5173 host=127.0.0.1:7405"
	for _, c := range []struct{ name, logged, want string }{
		{"a socket", send(http.MethodGet, "127.0.0.1:7405", other, upgrade), names},
		{"a POST", send(http.MethodPost, "127.0.0.1:7405", other), names},
		{"a preflight", send(http.MethodOptions, "127.0.0.1:7405", other, preflight), names},
		{"a name for the host", send(http.MethodGet, "laptop.test", allowed), "host=laptop.test"},
		{"an allowed socket", send(http.MethodGet, "127.0.0.1:7405", allowed, upgrade), ""},
		{"an allowed preflight", send(http.MethodOptions, "127.0.0.1:7405", allowed, preflight), ""},
		{"the same origin", send(http.MethodGet, "localhost:5173", other, upgrade), ""},
	} {
		if !strings.Contains(c.logged, c.want) || (c.logged == "") != (c.want == "") {
			t.Errorf("%s: logged %q, want %q", c.name, c.logged, c.want)
		}
	}
}

func TestRefusalsCannotFillTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		send := loggingDoor(t, Options{})
		logged := ""
		for range 100 {
			logged += send(http.MethodPost, "gateway", "Origin: https://"+strings.Repeat("a", 10_000))
		}
		if lines := strings.Count(logged, "\n"); lines != reportBurst || len(logged) > lines*2*maxReportedBytes {
			t.Errorf("100 refusals have logged %d lines with %d bytes", lines, len(logged))
		}
	})
}
