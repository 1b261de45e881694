package authn

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/internal/overload/ratelog"
)

const (
	// MaxTokenBytes has room for a token of Entra ID with its most groups, 200.
	MaxTokenBytes = 16 << 10
	// MaxLeeway bounds how far the clocks of the issuer and the node may differ.
	MaxLeeway = 5 * time.Minute
)

var (
	// PublicAlgorithms are those with public keys. EdDSA includes its other name, Ed25519.
	PublicAlgorithms = []string{
		"EdDSA", "ES256", "RS256", "ES384", "ES512", "RS384", "RS512", "PS256", "PS384", "PS512",
	}
	// Algorithms are all that can be allowed.
	Algorithms = append(slices.Clone(PublicAlgorithms), "HS256")
)

// TokenOptions say which JSON Web Tokens a node accepts. A dot in the name of a claim leads into an object.
type TokenOptions struct {
	// Issuer and Audience are required. Issuer must be the claim iss.
	Issuer, Audience string
	// AudienceClaim, aud if empty, must name Audience or one of ExtraAudiences.
	AudienceClaim  string
	ExtraAudiences []string
	// The principal is PrincipalPrefix and the value of PrincipalClaim, which is sub if empty. See also NoPrefix.
	PrincipalClaim, PrincipalPrefix string
	// DeviceClaim, sid if empty, names the device that holds a token. Signing that device out refuses the token.
	DeviceClaim string
	// Require has further conditions, each CLAIM=VALUE, CLAIM!=VALUE or CLAIM. The claim must exist for all three.
	Require []string
	// Algorithms are some of Algorithms.
	Algorithms []string
	// Leeway applies to exp, nbf and iat. It is at most MaxLeeway.
	Leeway time.Duration
	// Keys is a file or an https address with public keys, or with a discovery document. SecretFile has the secret
	// of HS256. Without both, the keys are discovered at Issuer.
	Keys, SecretFile string
	// CacheFile keeps the last keys from an address for the next start; empty for none.
	CacheFile string
	Logger    *slog.Logger
}

// Verifier verifies tokens with the keys that it has, and never waits for others. Its methods are safe for
// concurrent use.
type Verifier struct {
	options  TokenOptions
	required []requirement
	// signatures checks nothing else. validator checks the issuer and the times.
	signatures *jwt.Parser
	validator  *jwt.Validator
	keys       atomic.Pointer[keySet]
	fetches    schedule
	verified   verifiedTokens
	// signatureChecks counts the tokens whose signature was checked.
	signatureChecks atomic.Uint64
	// withdrawals counts the changes of keys that have ended tokens.
	withdrawals atomic.Uint64
	// filesErr is the result of the last reading of the files.
	filesErr atomic.Pointer[error]
	// refreshing keeps older keys from replacing newer ones.
	refreshing sync.Mutex
	lines      ratelog.Lines[string]
}

// NewVerifier reads the files that the options name. It fetches nothing: Watch does.
func NewVerifier(o TokenOptions) (*Verifier, error) {
	o.AudienceClaim = cmp.Or(o.AudienceClaim, "aud")
	o.PrincipalClaim = cmp.Or(o.PrincipalClaim, "sub")
	o.PrincipalPrefix = PrefixOf(o.PrincipalPrefix)
	if o.Keys == "" && o.SecretFile == "" && protected(o.Issuer) {
		o.Keys = discoveryAddress(o.Issuer)
	}
	if err := o.validate(); err != nil {
		return nil, err
	}
	methods := slices.Clone(o.Algorithms)
	if slices.Contains(methods, "EdDSA") || slices.Contains(methods, "Ed25519") {
		methods = append(methods, "EdDSA", "Ed25519")
	}
	v := &Verifier{
		options: o, fetches: schedule{wake: make(chan struct{}, 1)},
		signatures: jwt.NewParser(
			jwt.WithValidMethods(methods), jwt.WithStrictDecoding(), jwt.WithoutClaimsValidation()),
		validator: jwt.NewValidator(
			jwt.WithIssuer(o.Issuer), jwt.WithExpirationRequired(), jwt.WithIssuedAt(), jwt.WithLeeway(o.Leeway)),
	}
	for _, text := range o.Require {
		r, err := parseRequirement(text)
		if err != nil {
			return nil, err
		}
		v.required = append(v.required, r)
	}
	return v, v.open()
}

func (o *TokenOptions) validate() error {
	unknown := func(name string) bool { return !slices.Contains(Algorithms, usualName(name)) }
	switch {
	case o.Issuer == "":
		return tidemark.Invalid("jwt-issuer", "must be given")
	case o.Audience == "":
		return tidemark.Invalid("jwt-audience", "must be given")
	case slices.Contains(o.ExtraAudiences, ""):
		return tidemark.Invalid("jwt-extra-audiences", "must not have an empty item")
	case o.Leeway < 0 || o.Leeway > MaxLeeway:
		return tidemark.Invalid("jwt-leeway", "is %v; limit is 0 to %v", o.Leeway, MaxLeeway)
	case o.Keys == "" && o.SecretFile == "":
		return tidemark.Invalid("jwt-keys", "or jwt-secret-file must be given, unless jwt-issuer is an https address")
	case len(o.Algorithms) == 0 || slices.ContainsFunc(o.Algorithms, unknown):
		return tidemark.Invalid("jwt-algorithms", "must be some of %v", Algorithms)
	case slices.Contains(o.Algorithms, "HS256") != (o.SecretFile != ""):
		return tidemark.Invalid("jwt-secret-file", "must be given if jwt-algorithms has HS256, and only then")
	case isAddress(o.Keys) && !protected(o.Keys): // it is not quoted, because it may hold a password
		return tidemark.Invalid("jwt-keys", "must be a file, or an https address without a user and a password")
	case strings.Contains(o.PrincipalPrefix, "/"):
		return tidemark.Invalid("jwt-principal-prefix", `must not contain "/": %s allows such principals nothing`,
			tidemark.CallerPlaceholder)
	}
	return tidemark.Principal(o.PrincipalPrefix + "x").Validate("jwt-principal-prefix")
}

// verify fills in the caller's credential, or returns why not.
func (v *Verifier) verify(caller *Caller, text string) (Reason, error) {
	if len(text) > MaxTokenBytes {
		return BadToken, fmt.Errorf("the token has %d bytes; limit is %d bytes", len(text), MaxTokenBytes)
	}
	hash, keys := hashOf(text), v.keys.Load()
	token, known := v.verified.get(hash, keys)
	if !known {
		lock := v.verified.lock(hash)
		lock.Lock()
		defer lock.Unlock()
		token, known = v.verified.get(hash, keys)
	}
	if !known {
		if reason, err := v.check(&token, text, keys); reason != "" {
			return reason, err
		}
		v.verified.put(hash, keys, token)
	}
	caller.Method = Token
	caller.Name = token.name
	caller.Issued = token.issued
	caller.Expires = token.expires
	caller.device = token.device
	caller.token = text
	caller.keys = keys
	return "", nil
}

// knows reports whether verify would check no signature.
func (v *Verifier) knows(text string) bool {
	if len(text) > MaxTokenBytes {
		return true
	}
	_, known := v.verified.get(hashOf(text), v.keys.Load())
	return known
}

// check reads a token whose signature and claims are valid, or returns why they are not.
func (v *Verifier) check(into *verifiedToken, text string, keys *keySet) (Reason, error) {
	var c claims
	v.signatureChecks.Add(1)
	token, err := v.signatures.ParseWithClaims(text, &c, keys.find)
	keyUnknown := errors.Is(err, errKeyUnknown)
	if err != nil && !keyUnknown {
		return BadToken, v.signatureError(token, err)
	}
	// The claims come first: a token that no key could make valid must cause neither a fetch nor a retry.
	if err := v.validator.Validate(&c); err != nil {
		return reasonOf(err)
	}
	name, err := v.principalOf(&c)
	if err = cmp.Or(checkBearer(token.Header, &c), err); err != nil {
		return BadToken, err
	}
	if keyUnknown {
		if id := keyID(token); v.fetches.want(id) && !slices.Contains(keys.withdrawn, id) {
			return IssuerKeyMissing, errKeyUnknown
		}
		return BadToken, errKeyUnknown
	}
	if err := tidemark.Principal(name).Validate("principal"); err != nil {
		return BadName, fmt.Errorf("%w; see --jwt-principal-prefix and --jwt-principal-claim", err)
	}
	into.name = name
	if devices := c.values(cmp.Or(v.options.DeviceClaim, "sid")); len(devices) > 0 {
		into.device = devices[0]
	}
	into.expires = timeOf(c.ExpiresAt.Add(v.options.Leeway))
	if c.IssuedAt != nil { // otherwise any revocation of the principal refuses it
		into.issued = timeOf(c.IssuedAt.Time)
	}
	return "", nil
}

// isSigned reports whether one of the keys has signed a token.
func (v *Verifier) isSigned(token string, keys *keySet) bool {
	v.signatureChecks.Add(1)
	_, err := v.signatures.ParseWithClaims(token, new(claims), keys.find)
	return err == nil
}

// signatureError leaves out the library's own text, which may quote a part of the token.
func (v *Verifier) signatureError(token *jwt.Token, err error) error {
	if !errors.Is(err, jwt.ErrTokenSignatureInvalid) {
		return fmt.Errorf("%w; some issuers give a JSON Web Token only if the client names an audience",
			jwt.ErrTokenMalformed)
	}
	algorithm := usualName(token.Method.Alg()) // one of the library's names
	if !slices.ContainsFunc(v.options.Algorithms, func(name string) bool { return usualName(name) == algorithm }) {
		return fmt.Errorf("the token is signed with %s, which --jwt-algorithms lacks", algorithm)
	}
	return jwt.ErrTokenSignatureInvalid
}

// reasonOf returns the reason for an error of the validator.
func reasonOf(err error) (Reason, error) {
	if errors.Is(err, jwt.ErrTokenExpired) {
		return Expired, jwt.ErrTokenExpired
	}
	for _, known := range []error{
		jwt.ErrTokenNotValidYet, jwt.ErrTokenUsedBeforeIssued, jwt.ErrTokenInvalidIssuer,
		jwt.ErrTokenRequiredClaimMissing,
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
