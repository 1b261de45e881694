package server

import (
	"fmt"
	"strings"
	"testing"
)

// CheckGateway connects to nothing.
func TestTheSearchFlagsOfAGateway(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ url, ca, want string }{
		{"http://127.0.0.1:7407", "", "<nil>"},
		{"https://search.invalid/", "", "<nil>"},
		{"127.0.0.1:7407", "", "--search must be"},
		{"http://127.0.0.1:70000", "", "--search must be"},
		{"https://search.invalid/path", "", "--search must be"},
		{"http://search.invalid", "", "confirm with --insecure"},
		{"http://127.0.0.1:7407", "ca.crt", "needs an https:// URL"},
		{"https://search.invalid", "missing.crt", "--search-ca"},
	} {
		cfg := DefaultGatewayConfig()
		cfg.Endpoints = []string{"127.0.0.1:7400"}
		cfg.Search = []string{c.url}
		cfg.SearchCA = c.ca
		if got := fmt.Sprint(CheckGateway(cfg)); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
