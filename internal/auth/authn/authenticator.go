package authn

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/pki"
)

// Options are what an Authenticator is made of.
type Options struct {
	// Rules returns the rules that the node has applied, or nil if it has not opened its store. It is
	// required, and is called for each check.
	Rules func() *access.Rules
	// Current reports whether the rules are recent enough to refuse somebody for good. Nil always does.
	Current func() bool
	// Tokens verifies JSON Web Tokens; nil refuses them.
	Tokens *Verifier
	// FirstAdmin is the principal whose certificate is that of an admin while the cluster has none.
	FirstAdmin tidemark.Principal
	// AllowAnonymous gives callers without credentials every permission.
	AllowAnonymous bool
	// InUse is told of each caller whose credential expires, about once a minute while it makes calls. It must not
	// wait, and may be nil.
	InUse func(*Caller)
}

// Authenticator authenticates the callers of all doors of a node. Its methods are safe for concurrent use.
type Authenticator struct {
	options Options
	// Refusals counts those who were turned away.
	Refusals Refusals
}

// New returns an authenticator.
func New(o Options) *Authenticator { return &Authenticator{options: o} }

// noRules stand for those of a store that is not open.
var noRules = access.NewRules()

// Rules returns the rules that the node has applied.
func (a *Authenticator) Rules() *access.Rules {
	if rules := a.options.Rules(); rules != nil {
		return rules
	}
	return noRules
}

// Withdrawals counts how often the node has stopped accepting a key or secret for tokens.
func (a *Authenticator) Withdrawals() uint64 {
	if a.options.Tokens == nil {
		return 0
	}
	return a.options.Tokens.withdrawals.Load()
}

// SignatureChecks counts how often the node has checked the signature of a token.
func (a *Authenticator) SignatureChecks() uint64 {
	if a.options.Tokens == nil {
		return 0
	}
	return a.options.Tokens.signatureChecks.Load()
}

// errRulesOld does not say what was refused, so a stranger learns as little as from ErrUnauthenticated.
var errRulesOld = fmt.Errorf("%w: this node may lack the newest keys and grants", tidemark.ErrNotCaughtUp)

// Doubt returns a refusal that follows from the rules, or tidemark.ErrNotCaughtUp if they are old. The
// caller then asks another node, which may know its new key or grant.
func (a *Authenticator) Doubt(refusal error) error {
	if !a.current() {
		return errRulesOld
	}
	return refusal
}

func (a *Authenticator) current() bool { return a.options.Current == nil || a.options.Current() }

// Connection is what a door knows of a connection. It remembers the callers that were authenticated on it.
// It must not be copied or changed after its first use.
type Connection struct {
	// From is the address of the other side.
	From string
	// Certificate is the holder of the other side's verified certificate; nil if it has shown none.
	Certificate *pki.Identity
	// OfMember says that a member has made the connection, on the port between members.
	OfMember bool
	// Claim is that of overload.ClaimOf; may be nil.
	Claim func(principal string) error

	mu      sync.Mutex
	callers map[Proof]*Caller
}

// maxCallers bounds the callers that a connection remembers. Only a proxy has more than one or two. Its other
// callers cost no signature, because the Verifier remembers their tokens.
const maxCallers = 256

// Proof is what one call shows. Without any, the certificate of the connection counts.
type Proof struct {
	// Authorization is the value of the header with that name: "Bearer " and an API key or a token.
	Authorization string
	// Forwarded is an encoded Credential. Only members may show one.
	Forwarded string
}

// Authenticate returns who makes a call. The error is tidemark.ErrUnauthenticated whatever is wrong, or
// wraps ErrNotCaughtUp if another node, or this one later, may know better.
func (a *Authenticator) Authenticate(c *Connection, p Proof) (*Caller, error) {
	caller := a.remembered(c, p)
	known := caller != nil
	var reason Reason
	var cause error
	if !known {
		caller, reason, cause = a.verify(c, p)
	}
	if reason == "" {
		if _, reason = caller.standing(); reason != "" {
			cause = fmt.Errorf("the %s of %s", caller.Method, caller.Name)
		}
		if reason == BadName {
			cause = fmt.Errorf("%w: that is the name of the first admin, of an API key's holder, or of a backend; "+
				`sign in with a key or a certificate, or give users a --jwt-principal-prefix such as "user:"`, cause)
		}
	}
	if reason != "" {
		a.Refusals.Add(reason, c.From, cause)
		return nil, a.told(reason, p)
	}
	if !known {
		c.remember(p, caller)
	}
	a.noteUse(caller)
	return caller, nil
}

func (a *Authenticator) noteUse(caller *Caller) {
	if a.options.InUse == nil || caller.Forwarded || caller.judged.Load().expires == 0 {
		return
	}
	if minute := time.Now().Unix() / 60; caller.notedIn.Load() != minute {
		caller.notedIn.Store(minute)
		a.options.InUse(caller)
	}
}

// MustVerify reports whether Authenticate would check a signature, which costs more than most calls do.
func (a *Authenticator) MustVerify(c *Connection, p Proof) bool {
	token := bearer(p.Authorization)
	if a.options.Tokens == nil || token == "" || p.Forwarded != "" || tidemark.IsAPIKey(token) {
		return false
	}
	return a.remembered(c, p) == nil && !a.options.Tokens.knows(token)
}

// remembered returns nil if the connection has not seen the proof, or has seen it under other keys.
func (a *Authenticator) remembered(c *Connection, p Proof) *Caller {
	c.mu.Lock()
	caller := c.callers[p]
	c.mu.Unlock()
	if caller != nil && caller.keys != nil && caller.keys != a.options.Tokens.keys.Load() {
		return nil
	}
	return caller
}

// told returns what a caller is told of a refusal. It depends on the form of the proof and on the state of
// this node, and never on whether a credential was once valid.
func (a *Authenticator) told(reason Reason, p Proof) error {
	switch {
	case reason == IssuerKeyMissing:
		return fmt.Errorf("%w: this node is fetching the keys of the token's issuer", tidemark.ErrNotCaughtUp)
	case tidemark.IsAPIKey(bearer(p.Authorization)), p.Forwarded != "" && reason == UnknownKey:
		return a.Doubt(tidemark.ErrUnauthenticated)
	}
	return tidemark.ErrUnauthenticated
}

// CountFor counts the connection for its first caller. The error wraps tidemark.ErrOverloaded.
func (c *Connection) CountFor(caller *Caller) error {
	if c.Claim == nil || caller.Method == Anonymous {
		return nil
	}
	if err := c.Claim(caller.Who()); err != nil {
		return fmt.Errorf("%w: too many connections are open: %v", tidemark.ErrOverloaded, err)
	}
	return nil
}

func (c *Connection) remember(p Proof, caller *Caller) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.callers == nil || len(c.callers) >= maxCallers {
		c.callers = make(map[Proof]*Caller)
	}
	c.callers[p] = caller
}

// bearer returns the token in the value of an Authorization header (RFC 6750), or "".
func bearer(authorization string) string {
	if scheme, token, _ := strings.Cut(authorization, " "); strings.EqualFold(scheme, "Bearer") {
		return token
	}
	return ""
}

// verify returns a caller whom the rules may still refuse, or else a reason. The cause is for the node's
// log, and quotes no secret.
func (a *Authenticator) verify(c *Connection, p Proof) (caller *Caller, reason Reason, cause error) {
	caller = &Caller{authenticator: a, Credential: Credential{From: c.From}}
	switch {
	case p.Forwarded != "" && !c.OfMember:
		return nil, Forged, errors.New("only members may pass a caller on")
	case p.Forwarded != "":
		caller.Forwarded = true
		if caller.Credential, cause = decodeCredential(p.Forwarded); cause != nil {
			return nil, Forged, cause
		}
	case p.Authorization != "":
		if reason, cause = a.verifyBearer(caller, bearer(p.Authorization)); reason != "" {
			return nil, reason, cause
		}
	case c.Certificate != nil:
		caller.Method, caller.Name = Certificate, c.Certificate.Name
		caller.Issued, caller.Expires = timeOf(c.Certificate.NotBefore), timeOf(c.Certificate.NotAfter)
		caller.ChainExpires = c.Certificate.ChainExpires
		if c.Certificate.Node {
			caller.Method = Joiner
		}
	}
	switch caller.Method {
	case Anonymous:
		if !a.options.AllowAnonymous {
			return nil, Missing, errors.New("the call has no credentials")
		}
	case Certificate, Key, Token:
		if err := tidemark.Principal(caller.Name).Validate("principal"); err != nil {
			return nil, BadName, err
		}
	}
	return caller, "", nil
}

func (a *Authenticator) verifyBearer(caller *Caller, token string) (Reason, error) {
	if tidemark.IsAPIKey(token) {
		caller.Method, caller.Hash = Key, tidemark.HashAPIKey(token)
		key, _ := a.Rules().Key(caller.Hash)
		if key == nil {
			return UnknownKey, errors.New("no key has this secret")
		}
		caller.Name = string(key.Principal)
		return "", nil
	}
	if a.options.Tokens == nil {
		return BadToken, errors.New("it is no API key, and the node takes no other tokens")
	}
	return a.options.Tokens.verify(caller, token)
}
