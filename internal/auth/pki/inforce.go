package pki

import (
	"crypto/x509"
	"slices"

	"tidemark/internal/auth/reload"
	"tidemark/internal/files/textfile"
)

// Trust returns the authorities and the revocation lists in force. The caller must not change them.
func (k *Keeper) Trust() ([]*x509.Certificate, []*x509.RevocationList) {
	m := k.current.Load()
	return m.trusted, m.lists
}

// LastAuthority returns the authority of a file that expires last, or nil if the file has none or cannot be read
// again. The earlier ones say little: a bundle of public authorities always has some that are about to expire.
func LastAuthority(file string) *x509.Certificate {
	if file == "" || !reload.IsRepeatable(file) {
		return nil
	}
	text, err := textfile.Read(file)
	if err != nil {
		return nil
	}
	all, err := parseAll(text, certificateBlock, x509.ParseCertificate)
	if err != nil || len(all) == 0 {
		return nil
	}
	return slices.MaxFunc(all, byExpiry)
}

func byExpiry(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }
