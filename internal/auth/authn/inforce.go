package authn

import (
	"crypto/sha256"
	"crypto/x509"
	"fmt"
)

// Fingerprints identifies the public keys and the secret in force, whatever the form of their files. Fetched keys are
// identified by their address, because each node fetches them at another time.
func (v *Verifier) Fingerprints() (keys []string, secret string) {
	set := v.keys.Load()
	if set.secret != nil {
		secret = fmt.Sprintf("%x", sha256.Sum256(set.secret))
	}
	if address := v.fetches.getAddress(); address != "" {
		return []string{address}, secret
	}
	for _, k := range set.public {
		encoded, _ := x509.MarshalPKIXPublicKey(k.key) // it takes each type that parseKeys returns
		keys = append(keys, fmt.Sprintf("%s %x", k.id, sha256.Sum256(encoded)))
	}
	return keys, secret
}
