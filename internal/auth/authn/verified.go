package authn

import (
	"crypto/sha256"
	"sync"

	"tidemark"
)

// verifiedPerGeneration bounds the tokens that a node remembers at twice this number, and so at about 30 MiB.
const verifiedPerGeneration = 100_000

// tokenHash names a token without keeping the secret.
type tokenHash [sha256.Size]byte

func hashOf(token string) tokenHash { return sha256.Sum256([]byte(token)) }

// verifiedToken is what a valid token says. Whether it has expired or was revoked is judged at each use.
type verifiedToken struct {
	name, device    string
	issued, expires tidemark.Time
}

// verifiedTokens are the tokens that one set of keys has signed. When the young generation is full, the old one is
// forgotten. A token that is in use moves to the young one, so it stays.
type verifiedTokens struct {
	// verifying has the calls that show a new token at once wait for one of them to verify it.
	verifying [64]sync.Mutex

	mu         sync.Mutex
	keys       *keySet
	young, old map[tokenHash]verifiedToken
}

// lock returns the lock under which the token is verified.
func (v *verifiedTokens) lock(hash tokenHash) *sync.Mutex {
	return &v.verifying[int(hash[0])%len(v.verifying)]
}

func (v *verifiedTokens) get(hash tokenHash, keys *keySet) (verifiedToken, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if keys != v.keys {
		return verifiedToken{}, false
	}
	token, found := v.young[hash]
	if found {
		return token, true
	}
	if token, found = v.old[hash]; found {
		v.add(hash, token)
	}
	return token, found
}

func (v *verifiedTokens) put(hash tokenHash, keys *keySet, token verifiedToken) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if keys != v.keys {
		v.keys = keys
		v.young = nil
		v.old = nil
	}
	v.add(hash, token)
}

func (v *verifiedTokens) add(hash tokenHash, token verifiedToken) {
	if v.young == nil || len(v.young) >= verifiedPerGeneration {
		v.old = v.young
		v.young = make(map[tokenHash]verifiedToken)
	}
	v.young[hash] = token
}
