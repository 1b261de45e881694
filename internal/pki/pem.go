package pki

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
)

// The types of PEM blocks.
const (
	certificateBlock = "CERTIFICATE"
	keyBlock         = "PRIVATE KEY"
	revocationsBlock = "X509 CRL"
)

// parseAll parses the blocks of one type. It fails if there is none, or if any block is cut off or
// damaged: package pem would skip such a block, and a file that is half written would look whole.
func parseAll[T any](text []byte, blockType string, parse func([]byte) (T, error)) (all []T, err error) {
	begun := bytes.Count(text, []byte("-----BEGIN"))
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		begun--
		if block.Type != blockType {
			continue
		}
		parsed, err := parse(block.Bytes)
		if err != nil {
			return nil, err
		}
		all = append(all, parsed)
	}
	switch {
	case begun != 0:
		return nil, errors.New("a PEM block is cut off or damaged")
	case len(all) == 0:
		return nil, fmt.Errorf("there is no PEM block of the type %s", blockType)
	}
	return all, nil
}

func readAll[T any](file, blockType string, parse func([]byte) (T, error)) ([]T, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	all, err := parseAll(text, blockType, parse)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return all, nil
}

// ReadCertificates returns the certificates in a PEM file, at least one.
func ReadCertificates(file string) ([]*x509.Certificate, error) {
	return readAll(file, certificateBlock, x509.ParseCertificate)
}

func poolOf(certificates []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, c := range certificates {
		pool.AddCert(c)
	}
	return pool
}

func encodeBlock(blockType string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: blockType, Bytes: der})
}
