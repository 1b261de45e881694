package authn

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/MicahParks/jwkset"
	"github.com/golang-jwt/jwt/v5"
)

const (
	// maxKeys is far more than issuers publish. A token without a key id is tried with each key.
	maxKeys = 64
	// minRSABits is the least size of RFC 7518, section 3.3.
	minRSABits = 2048
)

// keySet has the keys of the issuer at one moment. It never changes once it is in force.
type keySet struct {
	issuerKeys
	// secret is that of HS256, or nil.
	secret []byte
	// withdrawn has the ids of the last keys that the issuer has removed.
	withdrawn []string
}

// issuerKeys are the public keys in a text.
type issuerKeys struct {
	text   string
	public []publicKey
	// skipped says, for each signing key that cannot be used, why not.
	skipped []string
}

// publicKey is good only for the algorithms of its type, so no token can have it used as a secret.
type publicKey struct {
	id         string
	algorithms []string
	key        any
}

// signingMethodEd25519 is EdDSA under the name that RFC 9864 gives it.
type signingMethodEd25519 struct{ jwt.SigningMethod }

func (signingMethodEd25519) Alg() string { return "Ed25519" }

func init() {
	jwt.RegisterSigningMethod("Ed25519", func() jwt.SigningMethod {
		return signingMethodEd25519{jwt.SigningMethodEdDSA}
	})
}

// usualName returns the name under which Algorithms has an algorithm.
func usualName(algorithm string) string {
	if algorithm == "Ed25519" {
		return "EdDSA"
	}
	return algorithm
}

var errKeyUnknown = errors.New("no key of the issuer fits")

// find is a jwt.Keyfunc. It never uses a key or an address that the token itself names.
func (s *keySet) find(token *jwt.Token) (any, error) {
	if _, critical := token.Header["crit"]; critical {
		return nil, jwt.ErrTokenMalformed // no extension is understood: RFC 7515, section 4.1.11
	}
	var fitting jwt.VerificationKeySet
	algorithm, id := usualName(token.Method.Alg()), keyID(token)
	if algorithm == "HS256" && s.secret != nil {
		fitting.Keys = append(fitting.Keys, s.secret)
	}
	for _, k := range s.public {
		if slices.Contains(k.algorithms, algorithm) && (k.id == id || k.id == "" || id == "") {
			fitting.Keys = append(fitting.Keys, k.key)
		}
	}
	if len(fitting.Keys) == 0 {
		return nil, errKeyUnknown
	}
	return fitting, nil
}

func keyID(token *jwt.Token) string {
	id, _ := token.Header[jwkset.HeaderKID].(string)
	return id
}

// replace puts other public keys into a set that is not in force yet.
func (s *keySet) replace(next issuerKeys) {
	var gone []string
	for _, k := range s.public {
		gone = append(gone, k.id)
	}
	gone = slices.DeleteFunc(append(gone, s.withdrawn...), func(id string) bool {
		return slices.ContainsFunc(next.public, func(k publicKey) bool { return k.id == id })
	})
	s.issuerKeys = next
	s.withdrawn = gone[:min(len(gone), 2*maxKeys)]
}

// covers reports whether the set accepts every token that an older one accepts.
func (s *keySet) covers(old *keySet) bool {
	for _, k := range old.public {
		if !slices.ContainsFunc(s.public, k.equal) {
			return false
		}
	}
	return bytes.Equal(s.secret, old.secret)
}

func (k publicKey) equal(other publicKey) bool {
	key := k.key.(interface{ Equal(crypto.PublicKey) bool }) // all types that algorithmsOf knows have it
	return k.id == other.id && slices.Equal(k.algorithms, other.algorithms) && key.Equal(other.key)
}

const keyForms = "a JWK set, public keys or certificates in PEM, a JSON object of certificates by key id, " +
	"or a discovery document"

// parseKeys parses a JWK set, PEM blocks, or Firebase's JSON object of certificates. It skips keys that it has no use
// for, as RFC 7517, section 5, asks. Only a JWK set may be without usable keys: the issuer has then withdrawn all.
func parseKeys(text []byte) (keys issuerKeys, err error) {
	keys.text = string(text)
	var set struct{ Keys []json.RawMessage }
	var byID map[string]string
	switch {
	case decodeDocument(text, map[string]any{"keys": &set.Keys}) == nil && set.Keys != nil:
		for _, described := range set.Keys {
			keys.addJWK(described)
		}
	case json.Unmarshal(text, &byID) == nil:
		for id, certificate := range byID {
			if err := keys.addPEM(id, certificate); err != nil {
				keys.add(id, "", nil, err)
			}
		}
	default:
		if err := keys.addPEM("", keys.text); err != nil {
			return keys, err
		}
	}
	slices.Sort(keys.skipped)
	if len(keys.public) > maxKeys || len(keys.public) == 0 && set.Keys == nil {
		return keys, keys.countError()
	}
	return keys, nil
}

func (k *issuerKeys) countError() error {
	why := "it must be " + keyForms
	if len(k.skipped) > 0 {
		why = k.skipped[0]
	}
	return fmt.Errorf("there are %d public keys, and the limit is 1 to %d; %s", len(k.public), maxKeys, why)
}

func (k *issuerKeys) addPEM(id, text string) error {
	begun := strings.Count(text, "-----BEGIN")
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		begun--
		key, err := parseDER(block.Type, block.Bytes)
		k.add(id, "", key, err)
	}
	if begun > 0 { // package pem skips such a block without an error
		return errors.New("a PEM block is cut off or damaged; " +
			"copy it again, with its line breaks and without indentation or a byte order mark before it")
	}
	return nil
}

// parseDER takes only the key from a certificate. The operator trusts the file or address that it comes from.
func parseDER(blockType string, der []byte) (any, error) {
	if strings.HasSuffix(blockType, "PRIVATE KEY") {
		return nil, errors.New("it is a private key; give the public one, from `openssl pkey -pubout`")
	}
	if certificate, err := x509.ParseCertificate(der); err == nil {
		return certificate.PublicKey, nil
	}
	if key, err := x509.ParsePKCS1PublicKey(der); err == nil {
		return key, nil
	}
	if key, err := x509.ParsePKIXPublicKey(der); err == nil {
		return key, nil
	}
	return nil, errors.New("it is neither a public key nor a certificate")
}

// addJWK reads only the fields that verification uses. Issuers get others wrong, such as the thumbprint x5t.
func (k *issuerKeys) addJWK(text []byte) {
	var jwk struct {
		Kid, Alg, Use, Kty, Crv, N, E, X, Y string
		X5c                                 []string
	}
	err := decodeDocument(text, map[string]any{
		"kid": &jwk.Kid, "alg": &jwk.Alg, "use": &jwk.Use, "kty": &jwk.Kty, "crv": &jwk.Crv,
		"n": &jwk.N, "e": &jwk.E, "x": &jwk.X, "y": &jwk.Y, "x5c": &jwk.X5c,
	})
	if jwk.Use == "enc" || strings.HasPrefix(jwk.Alg, "RSA") || strings.HasPrefix(jwk.Alg, "ECDH") {
		return // it is for encryption
	}
	var key any
	switch {
	case err != nil:
	case jwk.N == "" && jwk.X == "" && len(jwk.X5c) > 0:
		var der []byte
		if der, err = base64.StdEncoding.DecodeString(jwk.X5c[0]); err == nil {
			key, err = parseDER("", der)
		}
	default:
		var parsed jwkset.JWK
		parsed, err = jwkset.NewJWKFromMarshal(jwkset.JWKMarshal{
			KTY: jwkset.Kty(jwk.Kty), CRV: jwkset.Crv(jwk.Crv), N: jwk.N, E: jwk.E, X: jwk.X, Y: jwk.Y,
		}, jwkset.JWKReadOptions{})
		key = parsed.Key()
	}
	k.add(jwk.Kid, usualName(jwk.Alg), key, err)
}

// add adds a key, or notes why it cannot. A key that names an algorithm is good for that one only.
func (k *issuerKeys) add(id, algorithm string, key any, err error) {
	algorithms := algorithmsOf(key)
	switch {
	case err != nil:
	case len(algorithms) == 0:
		err = fmt.Errorf("it is not RSA of at least %d bits, P-256, P-384, P-521 or Ed25519", minRSABits)
	case slices.Contains(algorithms, algorithm):
		algorithms = []string{algorithm}
	case algorithm != "":
		err = fmt.Errorf("its algorithm %.20q is none of %v", algorithm, algorithms)
	}
	if err == nil {
		k.public = append(k.public, publicKey{id, algorithms, key})
	} else if len(k.skipped) < maxKeys {
		k.skipped = append(k.skipped, fmt.Sprintf("the key %.100q is skipped: %v", cmp.Or(id, "without an id"), err))
	}
}

var curveAlgorithms = map[string][]string{"P-256": {"ES256"}, "P-384": {"ES384"}, "P-521": {"ES512"}}

// algorithmsOf returns the algorithms that a public key is good for.
func algorithmsOf(key any) []string {
	switch key := key.(type) {
	case ed25519.PublicKey:
		if len(key) == ed25519.PublicKeySize {
			return []string{"EdDSA"}
		}
	case *ecdsa.PublicKey:
		return curveAlgorithms[key.Params().Name]
	case *rsa.PublicKey:
		if key.N.BitLen() >= minRSABits {
			return []string{"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"}
		}
	}
	return nil
}
