package pki

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"tidemark/internal/files/textfile"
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
		return nil, errDamagedBlock
	case len(all) == 0:
		return nil, lacksBlock(text, blockType)
	}
	return all, nil
}

var errDamagedBlock = errors.New("a PEM block is cut off or damaged; " +
	"copy it again, with its line breaks and without indentation or a byte order mark before it")

// lacksBlock returns an error that says what a text has instead of a block of the type.
func lacksBlock(text []byte, blockType string) error {
	var found []string
	begun := bytes.Count(text, []byte("-----BEGIN"))
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		begun--
		if quoted := fmt.Sprintf("%q", block.Type); !slices.Contains(found, quoted) {
			found = append(found, quoted)
		}
	}
	instead := "the file is not in PEM, or not in UTF-8"
	switch {
	case begun != 0:
		return errDamagedBlock
	case len(found) > 0:
		instead = "the file has " + strings.Join(found, " and ") + ": check which file goes with which flag"
	case len(bytes.TrimSpace(text)) == 0:
		instead = "the file is empty"
	case !utf8.Valid(text):
		instead = "the file is binary, such as DER or PKCS #12: convert it to PEM with openssl"
	case bytes.HasPrefix(text, []byte("LS0tLS1CRUdJT")): // -----BEGIN
		instead = "the file is PEM in base64: decode it with `base64 -d`"
	}
	return fmt.Errorf("there is no PEM block of the type %s; %s", blockType, instead)
}

func readAll[T any](file, blockType string, parse func([]byte) (T, error)) ([]T, error) {
	text, err := textfile.Read(file)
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
