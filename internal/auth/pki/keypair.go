package pki

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	"tidemark/internal/auth/reload"
)

// OpenKeyPair reads a certificate, with those of intermediate authorities, and its private key. A later certificate
// replaces a valid one only when it is valid itself. Errors name the file and the remedy.
func OpenKeyPair(certFile, keyFile string) (*reload.Files[tls.Certificate], error) {
	return reload.Open(func(old *tls.Certificate, texts []string) (*tls.Certificate, error) {
		pair, _, err := Files{Cert: certFile, Key: keyFile}.parseKeyPair(texts[0], texts[1])
		if err != nil {
			return nil, err
		}
		if err := CheckDates(pair.Leaf); err != nil && old != nil && CheckDates(old.Leaf) == nil {
			return nil, fmt.Errorf("%s: %w", certFile, err)
		}
		return &pair, nil
	}, certFile, keyFile)
}

// OpenAuthorities reads the certificates of the authorities that a client trusts.
func OpenAuthorities(file string) (*reload.Files[x509.CertPool], error) {
	return reload.Open(func(_ *x509.CertPool, texts []string) (*x509.CertPool, error) {
		authorities, err := parseAll([]byte(texts[0]), certificateBlock, x509.ParseCertificate)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		return poolOf(authorities), nil
	}, file)
}

// parseKeyPair parses the texts of Cert and Key.
func (f Files) parseKeyPair(cert, key string) (pair tls.Certificate, chain []*x509.Certificate, err error) {
	if chain, err = parseAll([]byte(cert), certificateBlock, x509.ParseCertificate); err != nil {
		return pair, nil, fmt.Errorf("%s: %w", f.Cert, err)
	}
	keyText := []byte(key)
	if err := checkKeyText(keyText); err != nil {
		return pair, nil, fmt.Errorf("%s: %w", f.Key, err)
	}
	if pair, err = tls.X509KeyPair([]byte(cert), keyText); err == nil {
		pair.Leaf = chain[0]
		return pair, chain, nil
	}
	fits := func(c *x509.Certificate) bool {
		_, err := tls.X509KeyPair(encodeBlock(certificateBlock, c.Raw), keyText)
		return err == nil
	}
	switch at := slices.IndexFunc(chain, fits); {
	case at > 0:
		err = fmt.Errorf("%s: the chain is in the wrong order: the key belongs to certificate %d; "+
			"put that one first, and its authorities after it", f.Cert, at+1)
	case strings.Contains(err.Error(), "does not match"):
		err = fmt.Errorf("%s: the private key does not match the certificate in %s; "+
			"give the key that the certificate was issued for", f.Key, f.Cert)
	default:
		err = fmt.Errorf("%s: %w; it must be an RSA, ECDSA or Ed25519 key in PEM", f.Key, err)
	}
	return pair, nil, err
}

// checkKeyText returns an error for a file without a private key that package tls can read.
func checkKeyText(text []byte) error {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		switch {
		case !strings.HasSuffix(block.Type, keyBlock):
		case block.Type == "ENCRYPTED "+keyBlock || strings.Contains(block.Headers["Proc-Type"], "ENCRYPTED"):
			return errors.New("the private key is encrypted with a passphrase; " +
				"decrypt it with `openssl pkey -in FILE -out NEW`, and protect NEW by its file mode")
		case block.Type == "OPENSSH "+keyBlock:
			return errors.New("the private key is in the format of OpenSSH; give the certificate's key in PEM")
		default:
			return nil
		}
	}
	return lacksBlock(text, keyBlock)
}
