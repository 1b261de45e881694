package authn

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"tidemark/internal/files/textfile"
)

const (
	fetchTimeout = 5 * time.Second
	// maxKeySetBytes is far more than issuers publish.
	maxKeySetBytes = 1 << 20
)

func isAddress(keys string) bool { return strings.Contains(keys, "://") }

// protected reports whether nobody on the network can change what comes from an address.
func protected(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.User != nil || u.Host == "" {
		return false
	}
	loopback := u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
	return u.Scheme == "https" || u.Scheme == "http" && loopback
}

// discoveryAddress follows OpenID Connect Discovery 1.0, section 4.
func discoveryAddress(issuer string) string {
	return strings.TrimSuffix(issuer, "/") + "/.well-known/openid-configuration"
}

// discover returns the address of the keys if text, from the file or address source, is a discovery document, and
// otherwise "".
func discover(text []byte, source, issuer string) (string, error) {
	var document struct{ Issuer, Keys string }
	err := decodeDocument(text, map[string]any{"issuer": &document.Issuer, "jwks_uri": &document.Keys})
	switch {
	case err != nil || document.Keys == "":
		return "", nil
	case document.Issuer != issuer:
		return "", fmt.Errorf("the discovery document is that of the issuer %.200q, but --jwt-issuer is %q",
			document.Issuer, issuer)
	case !protected(document.Keys), strings.HasPrefix(source, "https:") && !strings.HasPrefix(document.Keys, "https:"):
		return "", errors.New("the jwks_uri of the discovery document is no https address")
	}
	return document.Keys, nil
}

// fetchKeys returns the keys at an address, or at the one that a discovery document there names.
func fetchKeys(ctx context.Context, address, issuer string) (keys issuerKeys, err error) {
	text, err := get(ctx, address)
	if err == nil {
		address, err = discover(text, address, issuer)
	}
	if err == nil && address != "" {
		text, err = get(ctx, address)
	}
	if err == nil {
		keys, err = parseKeys(text)
	}
	if err != nil {
		return keys, fmt.Errorf("fetch the keys of the issuer: %w", err)
	}
	return keys, nil
}

// issuerClient follows no redirect to an address that is not protected.
var issuerClient = &http.Client{
	Timeout: fetchTimeout,
	CheckRedirect: func(next *http.Request, before []*http.Request) error {
		if next.URL.Scheme != "https" || len(before) > 3 {
			return errors.New("it redirects too often, or to an address without TLS")
		}
		return nil
	},
}

// get leaves the address out of its errors. Some issuers take an API key in the query.
func get(ctx context.Context, address string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	response, err := issuerClient.Do(request)
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("status %d", response.StatusCode)
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxKeySetBytes))
	return textfile.Decode(body), err
}
