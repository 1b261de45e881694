package tidemark

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"strings"
)

// keyPrefix begins every API key, so that scanners find one that has leaked.
const keyPrefix = "tmk_"

// keyBytes is the number of random bytes in an API key. With so many, a plain hash protects the key.
const keyBytes = 32

// KeyHash is the SHA-256 of an API key as text. It is all that a cluster knows of the key.
type KeyHash [sha256.Size]byte

// NewAPIKey returns a new API key: "tmk_" and 256 random bits in URL-safe base64 without padding.
func NewAPIKey() string {
	var random [keyBytes]byte
	rand.Read(random[:])
	return keyPrefix + base64.RawURLEncoding.EncodeToString(random[:])
}

// IsAPIKey reports whether a bearer token has the form of an API key.
func IsAPIKey(token string) bool {
	return strings.HasPrefix(token, keyPrefix) &&
		len(token) == len(keyPrefix)+base64.RawURLEncoding.EncodedLen(keyBytes)
}

// HashAPIKey returns the hash by which a cluster knows the key.
func HashAPIKey(key string) KeyHash { return sha256.Sum256([]byte(key)) }

// Key is what a cluster keeps of an API key.
type Key struct {
	// Name is unique in the cluster: 1 to MaxKeyNameBytes bytes of UTF-8 without control characters.
	Name      string
	Principal Principal
	Current   KeyVersion
	// Previous is the version before the last rotation. Its Hash is zero if there is none.
	Previous KeyVersion
}

// KeyVersion is one secret of a Key.
type KeyVersion struct {
	Hash   KeyHash
	Issued Time
	// Expires is the first moment at which the secret is refused; 0 for never.
	Expires Time
}
