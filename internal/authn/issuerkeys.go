package authn

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/MicahParks/jwkset"

	"tidemark"
	"tidemark/internal/durable"
)

const (
	// fileInterval and fetchInterval are how often the keys are read from a file and from an address.
	fileInterval  = time.Second
	fetchInterval = 5 * time.Minute
	// minFetchInterval keeps tokens with invented key ids from flooding the issuer. It is also the pause
	// after a failure.
	minFetchInterval = 10 * time.Second
	fetchTimeout     = 5 * time.Second
	// maxKeySetBytes and maxKeys are far more than issuers publish. A token without a key id is tried
	// with each key.
	maxKeySetBytes = 1 << 20
	maxKeys        = 64
)

func (o *TokenOptions) fetched() bool { return strings.Contains(o.Keys, "://") }

// validateAddress does not quote the address, which may have a password in it.
func (o *TokenOptions) validateAddress() error {
	if !o.fetched() {
		return nil
	}
	address, err := url.Parse(o.Keys)
	if err != nil || address.User != nil || !protected(address) {
		return tidemark.Invalid("jwt-keys", "must be a file, or an https address without a user and a password")
	}
	return nil
}

// protected reports whether nobody on the network can change what comes from an address.
func protected(address *url.URL) bool {
	return address.Scheme == "https" || address.Scheme == "http" && net.ParseIP(address.Hostname()).IsLoopback()
}

// open reads the keys that need no network.
func (v *Verifier) open() error {
	if !v.options.fetched() {
		return v.load(context.Background())
	}
	secret, err := v.readSecret()
	set := &keySet{secret: secret}
	cached, _ := os.ReadFile(v.options.CacheFile) // without it, tokens wait for the first fetch
	if text, same := bytes.CutPrefix(cached, []byte(v.options.Keys+"\n")); same {
		if public, err := parseKeys(text); err == nil {
			set.text, set.public = string(text), public
		}
	}
	v.keys.Store(set)
	return err
}

// Watch keeps the keys current until ctx ends. While they cannot be read, the last ones stay in force.
func (v *Verifier) Watch(ctx context.Context) {
	for {
		err := v.Reload(ctx)
		pause := fileInterval
		switch {
		case v.options.fetched() && err != nil:
			pause = minFetchInterval
		case v.options.fetched():
			pause = fetchInterval
		}
		select {
		case <-ctx.Done():
			return
		case <-v.wanted:
		case <-time.After(pause):
		}
	}
}

// Reload reads the keys once. Only one goroutine at a time may call it.
func (v *Verifier) Reload(ctx context.Context) error {
	err := v.load(ctx)
	v.mu.Lock()
	v.tried, v.failure = time.Now(), err
	select {
	case <-v.wanted: // it was asked for meanwhile
	default:
	}
	v.mu.Unlock()
	if err != nil && ctx.Err() == nil {
		v.lines.Warn(v.options.Logger, "keys", "cannot read the keys for tokens; the last ones stay in force",
			"error", err)
	}
	return err
}

// Broken returns why the keys could not be read the last time, or nil.
func (v *Verifier) Broken() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.failure
}

// want asks for a fetch if one is due. It reports whether the node may lack a key that the issuer has.
func (v *Verifier) want() bool {
	if !v.options.fetched() {
		return false
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if time.Since(v.tried) < minFetchInterval {
		return v.failure != nil
	}
	select {
	case v.wanted <- struct{}{}:
	default:
	}
	return true
}

func (v *Verifier) load(ctx context.Context) error {
	secret, err := v.readSecret()
	if err != nil {
		return err
	}
	text, err := v.readKeys(ctx)
	if err != nil {
		return err
	}
	set := &keySet{text: string(text), secret: secret}
	if v.options.Keys != "" {
		if set.public, err = parseKeys(text); err != nil {
			return fmt.Errorf("the keys of the issuer: %w", err)
		}
	}
	if old := v.keys.Load(); old != nil && old.text == set.text && bytes.Equal(old.secret, secret) {
		return nil // connections keep the callers that they have verified
	}
	v.keys.Store(set)
	if v.options.fetched() && v.options.CacheFile != "" {
		if err := durable.WriteFile(v.options.CacheFile, []byte(v.options.Keys+"\n"+set.text), 0o600); err != nil {
			v.lines.Warn(v.options.Logger, "cache", "cannot keep the keys for tokens for the next start", "error", err)
		}
	}
	return nil
}

func (v *Verifier) readSecret() ([]byte, error) {
	if v.options.SecretFile == "" {
		return nil, nil
	}
	secret, err := os.ReadFile(v.options.SecretFile)
	if secret = bytes.TrimRight(secret, "\r\n"); err == nil && len(secret) < minSecretBytes {
		err = tidemark.Invalid("jwt-secret-file", "has %d bytes; HS256 needs at least %d", len(secret), minSecretBytes)
	}
	return secret, err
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

func (v *Verifier) readKeys(ctx context.Context) ([]byte, error) {
	switch {
	case v.options.Keys == "":
		return nil, nil
	case !v.options.fetched():
		return os.ReadFile(v.options.Keys)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, v.options.Keys, nil)
	if err != nil {
		return nil, err
	}
	response, err := issuerClient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("fetch the keys of the issuer: %w", errors.Unwrap(err)) // without the address
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("fetch the keys of the issuer: status %d", response.StatusCode)
	}
	return io.ReadAll(io.LimitReader(response.Body, maxKeySetBytes))
}

// parseKeys parses a JWK set or PEM blocks. It skips keys that it has no use for, as RFC 7517, section 5,
// asks, and fails if none is left.
func parseKeys(text []byte) (keys []publicKey, err error) {
	add := func(id, algorithm string, key any) {
		if fitting := algorithmOf(key); fitting != "" && (algorithm == "" || algorithm == fitting) {
			keys = append(keys, publicKey{id, fitting, key})
		}
	}
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if key, err := x509.ParsePKIXPublicKey(block.Bytes); err == nil {
			add("", "", key)
		}
	}
	var set jwkset.JWKSMarshal
	if json.Unmarshal(text, &set) == nil {
		for _, described := range set.Keys {
			key, err := jwkset.NewJWKFromMarshal(described, jwkset.JWKMarshalOptions{}, jwkset.JWKValidateOptions{})
			if err == nil && described.USE != jwkset.UseEnc {
				add(described.KID, string(described.ALG), key.Key())
			}
		}
	}
	if len(keys) == 0 || len(keys) > maxKeys {
		return nil, fmt.Errorf("there are %d public keys for EdDSA, ES256 or RS256, as a JWK set or in PEM; "+
			"limit is 1 to %d", len(keys), maxKeys)
	}
	return keys, nil
}
