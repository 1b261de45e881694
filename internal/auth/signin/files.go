package signin

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/reload"
)

// files are the sources of Credentials that follow their files. Each of the three may be nil.
type files struct {
	names       pki.Files
	authorities *reload.Files[x509.CertPool]
	pair        *reload.Files[tls.Certificate]
	token       *reload.Files[string]
	failure     atomic.Pointer[failure]
}

// failure is a handshake that failed for a reason of TLS.
type failure struct {
	err error
	at  time.Time
}

// Open returns credentials with TLS whose gRPC clients follow the files: each new connection has the present
// certificate and authorities, and each call the present token. While a file is broken, its last content stays in
// force. All names are optional. Without CA, the authorities of the system are trusted.
func Open(names pki.Files, tokenFile string) (c Credentials, err error) {
	f := &files{names: names}
	if tokenFile != "" {
		f.token, err = openToken(tokenFile)
	}
	if err == nil && names.CA != "" {
		f.authorities, err = pki.OpenAuthorities(names.CA)
	}
	if err == nil && names.Cert != "" {
		f.pair, err = pki.OpenKeyPair(names.Cert, names.Key)
	}
	if err != nil {
		return c, err
	}
	c.files = f
	c.TLS = f.config(f.certificate())
	c.Token = c.CurrentToken()
	return c, nil
}

func openToken(file string) (*reload.Files[string], error) {
	return reload.Open(func(_ *string, texts []string) (*string, error) {
		token := strings.TrimSpace(texts[0])
		switch {
		case token == "":
			return nil, fmt.Errorf("--token-file %s is empty", file)
		case strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }):
			return nil, fmt.Errorf("--token-file %s has spaces, several lines or characters that are not ASCII; "+
				"it must hold the key or token alone", file)
		}
		return &token, nil
	}, file)
}

// certificate returns the one in force, or nil.
func (f *files) certificate() *tls.Certificate {
	if f.pair == nil {
		return nil
	}
	return f.pair.Current()
}

func (f *files) config(shown *tls.Certificate) *tls.Config {
	config := &tls.Config{MinVersion: tls.VersionTLS13}
	if f.authorities != nil {
		config.RootCAs = f.authorities.Current()
	}
	if shown != nil {
		// Certificates would hide it from a node that does not trust its authority, and the node would not say why.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return shown, nil }
	}
	return config
}

// CurrentTLS returns TLS with the certificate and the authorities that are in force now.
func (c Credentials) CurrentTLS() *tls.Config {
	if c.files == nil {
		return c.TLS
	}
	return c.files.config(c.files.certificate())
}

// Sources returns the files that the credentials follow.
func (c Credentials) Sources() (sources []reload.Source) {
	if c.files == nil {
		return nil
	}
	if c.files.authorities != nil {
		sources = append(sources, c.files.authorities)
	}
	if c.files.pair != nil {
		sources = append(sources, c.files.pair)
	}
	if c.files.token != nil {
		sources = append(sources, c.files.token)
	}
	return sources
}

// Certificate returns the certificate in force and its file, or nil.
func (c Credentials) Certificate() (_ *x509.Certificate, file string) {
	if c.files == nil || c.files.pair == nil {
		return nil, ""
	}
	return c.files.pair.Current().Leaf, c.files.names.Cert
}

// failureMemory is longer than the pause between two attempts to connect.
const failureMemory = 10 * time.Second

// TLSProblem returns why TLS with the cluster fails, or nil if nothing points to TLS.
func (c Credentials) TLSProblem() error {
	if own, file := c.Certificate(); own != nil {
		if err := pki.CheckDates(own); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	if c.files == nil {
		return nil
	}
	if last := c.files.failure.Load(); last != nil && time.Since(last.at) < failureMemory {
		return last.err
	}
	return nil
}

// note remembers an error of a connection if TLS is its cause. Package tls has no common type for those.
func (f *files) note(address string, err error) {
	if strings.Contains(err.Error(), "tls: ") {
		f.failure.Store(&failure{fmt.Errorf("TLS with %s fails: %w", address, err), time.Now()})
	}
}
