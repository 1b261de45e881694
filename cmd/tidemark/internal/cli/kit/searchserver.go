package kit

import (
	"fmt"
	"net/url"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/signin"
)

// DialSearch checks the URL of a search server. It connects with the first call.
func DialSearch(address string, credentials signin.Credentials) (*grpc.ClientConn, error) {
	scheme, port := "http", ":80"
	if credentials.TLS != nil {
		scheme, port = "https", ":443"
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme != scheme || u.Host == "" {
		return nil, exit.Usagef("--search-url must be https://HOST:PORT with --ca, --tls or a token, "+
			"and http://HOST:PORT without; it is %q", address)
	}
	if u.Port() == "" {
		u.Host += port
	}
	return credentials.Dial(u.Host)
}

// searchNeedsKey is for an operator whose certificate works at the nodes.
const searchNeedsKey = `
  A search server takes no certificate, so give --token-file an API key. A deployment has the admin's in
  secrets/admin.token. Otherwise make one with ` + "`tidemark key create NAME --principal PRINCIPAL`."

// SearchError reports a failed call to a search server.
func SearchError(address string, credentials signin.Credentials, err error) error {
	text := Printable(status.Convert(err).Message())
	if status.Code(err) == codes.Unauthenticated && credentials.Token == "" {
		text += searchNeedsKey
	}
	return fmt.Errorf("search server %s: %s", address, text)
}
