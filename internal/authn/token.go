package authn

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/MicahParks/jwkset"
	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/internal/repeats"
)

const (
	// MaxTokenBytes is what proxies commonly allow for one header.
	MaxTokenBytes = 8 << 10
	// MaxLeeway bounds how far the clocks of the issuer and the node may differ.
	MaxLeeway = 5 * time.Minute
	// These are the least sizes of RFC 7518, sections 3.2 and 3.3.
	minSecretBytes = 32
	minRSABits     = 2048
)

// Algorithms are all that can be allowed.
var Algorithms = []string{"EdDSA", "ES256", "RS256", "HS256"}

// TokenOptions say which JSON Web Tokens a node accepts. The claim sub of a token is its principal.
type TokenOptions struct {
	// Issuer and Audience are required, and must be in the claims iss and aud.
	Issuer, Audience string
	// Algorithms are some of Algorithms.
	Algorithms []string
	// Leeway applies to exp, nbf and iat. It is at most MaxLeeway.
	Leeway time.Duration
	// Keys is a file with public keys, as a JWK set or in PEM, or the https address of a JWK set. SecretFile
	// has the secret of HS256. At least one of the two is required.
	Keys, SecretFile string
	// CacheFile keeps the last JWK set from an address for the next start; empty for none.
	CacheFile string
	Logger    *slog.Logger
}

// Verifier verifies tokens with the keys that it has, and never waits for others.
type Verifier struct {
	options TokenOptions
	parser  *jwt.Parser
	keys    atomic.Pointer[keySet]
	// wanted asks Watch for the keys, because a token has named an unknown one.
	wanted chan struct{}
	lines  repeats.Lines[string]

	mu sync.Mutex
	// tried is when the keys were last read, and failure why that failed.
	tried   time.Time
	failure error
}

// NewVerifier reads the files that the options name. It fetches nothing: Watch does.
func NewVerifier(o TokenOptions) (*Verifier, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	v := &Verifier{options: o, wanted: make(chan struct{}, 1), parser: jwt.NewParser(
		jwt.WithValidMethods(o.Algorithms), jwt.WithIssuer(o.Issuer), jwt.WithAudience(o.Audience),
		jwt.WithExpirationRequired(), jwt.WithIssuedAt(), jwt.WithLeeway(o.Leeway), jwt.WithStrictDecoding(),
	)}
	return v, v.open()
}

func (o *TokenOptions) validate() error {
	shared := slices.Contains(o.Algorithms, "HS256")
	switch {
	case o.Issuer == "":
		return tidemark.Invalid("jwt-issuer", "must be given")
	case o.Audience == "":
		return tidemark.Invalid("jwt-audience", "must be given")
	case o.Leeway < 0 || o.Leeway > MaxLeeway:
		return tidemark.Invalid("jwt-leeway", "is %v; limit is 0 to %v", o.Leeway, MaxLeeway)
	case o.Keys == "" && o.SecretFile == "":
		return tidemark.Invalid("jwt-keys", "or jwt-secret-file must be given")
	case len(o.Algorithms) == 0 ||
		slices.ContainsFunc(o.Algorithms, func(name string) bool { return !slices.Contains(Algorithms, name) }):
		return tidemark.Invalid("jwt-algorithms", "must be some of %v", Algorithms)
	case shared != (o.SecretFile != ""):
		return tidemark.Invalid("jwt-secret-file", "must be given if jwt-algorithms has HS256, and only then")
	}
	return o.validateAddress()
}

var errKeyUnknown = errors.New("no key of the issuer fits")

// verify fills in the caller's credential, or returns why not.
func (v *Verifier) verify(caller *Caller, token string) (Reason, error) {
	if len(token) > MaxTokenBytes {
		return BadToken, fmt.Errorf("the token has %d bytes; limit is %d bytes", len(token), MaxTokenBytes)
	}
	var claims jwt.RegisteredClaims
	caller.keys = v.keys.Load()
	if _, err := v.parser.ParseWithClaims(token, &claims, caller.keys.find); err != nil {
		if errors.Is(err, errKeyUnknown) && v.want() {
			return IssuerKeyMissing, errKeyUnknown
		}
		return reasonOf(err)
	}
	caller.Method, caller.Name = Token, claims.Subject
	caller.Expires = timeOf(claims.ExpiresAt.Add(v.options.Leeway))
	if claims.IssuedAt != nil { // otherwise any revocation of the principal refuses it
		caller.Issued = timeOf(claims.IssuedAt.Time)
	}
	return "", nil
}

// reasonOf leaves out the library's own text, which may quote a part of the token.
func reasonOf(err error) (Reason, error) {
	if errors.Is(err, jwt.ErrTokenExpired) {
		return Expired, jwt.ErrTokenExpired
	}
	for _, known := range []error{
		errKeyUnknown, jwt.ErrTokenSignatureInvalid, jwt.ErrTokenNotValidYet, jwt.ErrTokenUsedBeforeIssued,
		jwt.ErrTokenInvalidIssuer, jwt.ErrTokenInvalidAudience, jwt.ErrTokenRequiredClaimMissing,
	} {
		if errors.Is(err, known) {
			return BadToken, known
		}
	}
	return BadToken, jwt.ErrTokenMalformed
}

// timeOf clamps a time to what a tidemark.Time can hold, and never returns 0.
func timeOf(t time.Time) tidemark.Time {
	switch {
	case t.After(tidemark.MaxTime):
		t = tidemark.MaxTime
	case t.Unix() <= 0:
		return 1
	}
	return tidemark.Time(t.UnixNano())
}

// keySet has the keys of the issuer at one moment. It never changes.
type keySet struct {
	// text is what public was parsed from.
	text   string
	public []publicKey
	secret []byte
}

// publicKey is good for one algorithm, so no token can have it used for another.
type publicKey struct {
	id, algorithm string
	key           any
}

// find is a jwt.Keyfunc. It never uses a key or an address that the token itself names.
func (s *keySet) find(token *jwt.Token) (any, error) {
	if _, critical := token.Header["crit"]; critical {
		return nil, jwt.ErrTokenMalformed // no extension is understood: RFC 7515, section 4.1.11
	}
	algorithm := token.Method.Alg()
	if algorithm == "HS256" {
		return s.secret, nil
	}
	id, _ := token.Header[jwkset.HeaderKID].(string)
	var fitting jwt.VerificationKeySet
	for _, k := range s.public {
		if k.algorithm == algorithm && (k.id == id || k.id == "" || id == "") {
			fitting.Keys = append(fitting.Keys, k.key)
		}
	}
	if len(fitting.Keys) == 0 {
		return nil, errKeyUnknown
	}
	return fitting, nil
}

// algorithmOf returns the one algorithm that a public key is good for, or "".
func algorithmOf(key any) string {
	switch key := key.(type) {
	case ed25519.PublicKey:
		if len(key) == ed25519.PublicKeySize {
			return "EdDSA"
		}
	case *ecdsa.PublicKey:
		if key.Params().Name == "P-256" {
			return "ES256"
		}
	case *rsa.PublicKey:
		if key.N.BitLen() >= minRSABits {
			return "RS256"
		}
	}
	return ""
}
