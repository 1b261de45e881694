package gatewayname

import (
	"cmp"
	"net"
	"net/url"
	"strconv"
	"strings"

	"tidemark"
)

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// SearchServer returns the HOST:PORT in the URL of a search server, and whether it has TLS.
func SearchServer(text string) (address string, secure bool, err error) {
	invalid := tidemark.Invalid("search", "must be http://HOST:PORT or https://HOST:PORT")
	u, err := url.Parse(text)
	if err != nil || defaultPorts[u.Scheme] == "" || u.Hostname() == "" ||
		strings.TrimSuffix(text, "/") != u.Scheme+"://"+u.Host {
		return "", false, invalid
	}
	port := cmp.Or(u.Port(), defaultPorts[u.Scheme])
	if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 {
		return "", false, invalid
	}
	return net.JoinHostPort(u.Hostname(), port), u.Scheme == "https", nil
}
