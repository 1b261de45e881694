package authn

import (
	"context"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/auth/access"
)

// Caller is an authenticated caller. Its methods are safe for concurrent use.
type Caller struct {
	Credential
	authenticator *Authenticator
	// Forwarded says that a member has verified the credential, and forwards the call.
	Forwarded bool
	// ChainExpires is that of pki.Identity, if the caller has shown its certificate to this node.
	ChainExpires time.Time
	// token is the caller's JSON Web Token, and keys are those with which this node has verified it.
	token string
	keys  *keySet
	// device is the one that the token names, or empty.
	device string
	judged atomic.Pointer[judgement]
	// notedIn is the minute since 1970 in which Options.InUse last heard of the caller.
	notedIn atomic.Int64
}

// judgement is what one set of rules and of the issuer's keys says of a credential.
type judgement struct {
	rules       *access.Rules
	keys        *keySet
	permissions *access.Permissions
	// asFirstAdmin, if not nil, replaces permissions while the rules are current. Old rules lack an admin on
	// every node that has just joined, and know of no revocation.
	asFirstAdmin *access.Permissions
	expires      tidemark.Time
	// refusal is empty unless the rules refuse the credential.
	refusal Reason
}

// Permissions returns what the caller may do now. The error is tidemark.ErrCredentialsEnded if its
// credential has expired or was revoked, or if the key that signed it was withdrawn. While the rules and keys stay
// the same, so does the result, and the call allocates nothing.
func (c *Caller) Permissions() (*access.Permissions, error) {
	permissions, refusal := c.standing()
	if refusal != "" {
		return nil, tidemark.ErrCredentialsEnded
	}
	return permissions, nil
}

// KeyWithdrawn reports whether the issuer no longer has the key that signed the caller's token. The leader cannot
// see that for a forwarded call.
func (c *Caller) KeyWithdrawn() bool { return c.judgement().refusal == BadToken }

// SignedOut reports whether the caller's token is that of a device that was signed out. The leader cannot see that
// for a forwarded call.
func (c *Caller) SignedOut() bool { return c.device != "" && c.judgement().refusal == Revoked }

func (c *Caller) judgement() *judgement {
	var keys *keySet
	if c.keys != nil {
		keys = c.authenticator.options.Tokens.keys.Load()
	}
	rules, old := c.authenticator.Rules(), c.judged.Load()
	if old != nil && old.rules == rules && old.keys == keys {
		return old
	}
	signed := keys == c.keys || old != nil && old.keys == keys && old.refusal != BadToken ||
		c.authenticator.options.Tokens.isSigned(c.token, keys)
	j := &judgement{rules: rules, permissions: access.None, refusal: BadToken}
	if signed {
		j = c.judge(rules)
	}
	j.keys = keys
	c.judged.Store(j)
	return j
}

func (c *Caller) standing() (*access.Permissions, Reason) {
	j := c.judgement()
	if j.refusal == "" && j.expires != 0 && tidemark.Time(time.Now().UnixNano()) >= j.expires {
		return nil, Expired
	}
	if j.asFirstAdmin != nil && c.authenticator.current() {
		return j.asFirstAdmin, ""
	}
	return j.permissions, j.refusal
}

func (c *Caller) judge(rules *access.Rules) *judgement {
	j := &judgement{rules: rules, permissions: access.None, expires: c.Expires}
	principal, issued := tidemark.Principal(c.Name), c.Issued
	switch c.Method {
	case Anonymous:
		j.permissions = access.Unrestricted
		return j
	case Joiner, Member:
		return j
	case Token:
		if c.authenticator.reserves(principal, rules) {
			j.refusal = BadName
			return j
		}
	case Key:
		key, version := rules.Key(c.Hash)
		if key == nil || key.Principal != principal {
			j.refusal = UnknownKey
			return j
		}
		issued, j.expires = version.Issued, version.Expires
	}
	if rules.Revoked(principal, issued) ||
		c.device != "" && rules.NotBefore(principal+"#"+tidemark.Principal(c.device)) != 0 {
		j.refusal = Revoked
		return j
	}
	j.permissions = rules.Permissions(principal)
	if c.IsFirstAdmin() && rules != noRules && !rules.HasAdmin("") {
		j.asFirstAdmin = rules.Permissions(principal, tidemark.Grant{Verbs: tidemark.VerbAdmin})
	}
	return j
}

// IsFirstAdmin reports whether the caller is an admin as long as the cluster has none.
func (c *Caller) IsFirstAdmin() bool {
	return c.Method == Certificate && tidemark.Principal(c.Name) == c.authenticator.options.FirstAdmin
}

// Who returns the caller's name in the audit trail. Those that are not principals begin with "_".
func (c *Credential) Who() string {
	switch c.Method {
	case Anonymous:
		return "_anonymous"
	case Joiner, Member:
		return "_node/" + c.Name
	}
	return c.Name
}

type callerKey struct{}

// WithCaller returns the context of a call that the caller makes.
func WithCaller(ctx context.Context, c *Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// CallerOf returns who makes a call, or nil if nobody was authenticated.
func CallerOf(ctx context.Context) *Caller {
	c, _ := ctx.Value(callerKey{}).(*Caller)
	return c
}
