package tidemark

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// AccessRecord is one fact about who may do what. Exactly one field is set.
type AccessRecord struct {
	Grant      *Grant
	Assignment *Assignment
	Key        *Key
	Revocation *Revocation
}

// Assignment gives a principal the grants of a role.
type Assignment struct {
	Principal Principal
	Role      Role
}

// Revocation refuses all certificates, API keys and tokens of a principal that were issued up to a
// moment.
type Revocation struct {
	Principal Principal
	NotBefore Time
}

// AccessAction is the kind of an AccessChange. The values are in the Raft log: never renumber them.
type AccessAction uint32

// Each action names the fields of the AccessChange that it uses.
const (
	// GrantVerbs adds the verbs of Grant to the grant with the same subject, scope and effect.
	GrantVerbs AccessAction = iota + 1
	// RevokeVerbs removes them from it.
	RevokeVerbs
	// AssignRole gives Principal the role Name.
	AssignRole
	// UnassignRole takes it away.
	UnassignRole
	// CreateKey adds the key Name for Principal, with Hash and Lifetime.
	CreateKey
	// RotateKey gives the key Name a new Hash and Lifetime. The old secret works for Overlap.
	RotateKey
	// RevokeKey removes the key Name.
	RevokeKey
	// RevokePrincipal refuses all credentials that Principal has now. If that is USER#DEVICE, it signs that one
	// device out for good.
	RevokePrincipal
)

var accessActionNames = [...]string{
	GrantVerbs: "grant", RevokeVerbs: "revoke", AssignRole: "role.assign", UnassignRole: "role.unassign",
	CreateKey: "key.create", RotateKey: "key.rotate", RevokeKey: "key.revoke", RevokePrincipal: "principal.revoke",
}

// String returns the name of the action in the audit trail.
func (a AccessAction) String() string {
	if a == 0 || int(a) >= len(accessActionNames) {
		return fmt.Sprintf("action %d", uint32(a))
	}
	return accessActionNames[a]
}

// AccessChange is one change of who may do what.
type AccessChange struct {
	Action    AccessAction
	Grant     Grant
	Principal Principal
	// Name is the name of a role or a key.
	Name string
	Hash KeyHash
	// Lifetime is how long a key is valid; 0 for ever. It and Overlap are at most MaxKeyLifetime.
	Lifetime, Overlap time.Duration
}

// Validate returns an *InvalidError that names the API field unless the change is valid.
func (c *AccessChange) Validate() error {
	switch c.Action {
	case GrantVerbs, RevokeVerbs:
		// Two grants with the same scope are one record, which can be revoked as it is listed.
		if verbs := c.Grant.Verbs; c.Action == GrantVerbs && verbs&UserVerbs != 0 && verbs&^UserVerbs != 0 {
			return Invalid("verbs", "must not mix %v with %v: the scope of the former is of users",
				verbs&UserVerbs, verbs&^UserVerbs)
		}
		return c.Grant.Validate()
	case AssignRole, UnassignRole:
		if Role(c.Name) == Everyone {
			return Invalid("role", "must not be %s, which every principal has", Everyone)
		}
		if err := Role(c.Name).Validate("role"); err != nil {
			return err
		}
		return c.Principal.Validate("principal")
	case CreateKey:
		if err := c.Principal.Validate("principal"); err != nil {
			return err
		}
		return c.validateSecret()
	case RotateKey:
		return c.validateSecret()
	case RevokeKey:
		return validateName("name", c.Name, MaxKeyNameBytes)
	case RevokePrincipal:
		return validateRevoked(c.Principal)
	}
	return Invalid("change", "must be given")
}

// validateRevoked accepts a principal, or USER#DEVICE.
func validateRevoked(name Principal) error {
	user, device, ofDevice := strings.Cut(string(name), "#")
	if err := Principal(user).Validate("principal"); err != nil || !ofDevice {
		return err
	}
	if device == "" {
		return Invalid("principal", `must have a device after "#"`)
	}
	return ReaderID(name).Validate("principal")
}

func (c *AccessChange) validateSecret() error {
	switch {
	case c.Hash == KeyHash{}:
		return Invalid("hash", "must be given")
	case c.Lifetime < 0 || c.Lifetime > MaxKeyLifetime:
		return Invalid("lifetime", "is %v; limit is 0 to %v", c.Lifetime, MaxKeyLifetime)
	case c.Overlap < 0 || c.Overlap > MaxKeyLifetime:
		return Invalid("overlap", "is %v; limit is 0 to %v", c.Overlap, MaxKeyLifetime)
	}
	return validateName("name", c.Name, MaxKeyNameBytes)
}

// String describes what the action is about. It never contains a hash.
func (c *AccessChange) String() string {
	lifetime := "without expiry"
	if c.Lifetime > 0 {
		lifetime = "for " + c.Lifetime.String()
	}
	switch c.Action {
	case GrantVerbs, RevokeVerbs:
		return c.Grant.String()
	case AssignRole, UnassignRole:
		return fmt.Sprintf("role %s of %s", c.Name, c.Principal)
	case CreateKey:
		return fmt.Sprintf("key %s of %s, %s", c.Name, c.Principal, lifetime)
	case RotateKey:
		return fmt.Sprintf("key %s, %s, with an overlap of %v", c.Name, lifetime, c.Overlap)
	case RevokeKey:
		return "key " + c.Name
	}
	return "all credentials of " + string(c.Principal)
}

// Principal names a caller: 1 to MaxPrincipalBytes bytes of UTF-8 without control characters and
// without "#". It does not begin with "_" or "role:". Certificates, API keys and tokens share one
// namespace of principals.
type Principal string

// Validate returns an *InvalidError that names field unless the name is valid.
func (p Principal) Validate(field string) error {
	if err := validateName(field, string(p), MaxPrincipalBytes); err != nil {
		return err
	}
	switch {
	case strings.Contains(string(p), "#"):
		return Invalid(field, `must not contain "#", which separates a user from a device`)
	case strings.HasPrefix(string(p), reservedPrefix), strings.HasPrefix(string(p), rolePrefix):
		return Invalid(field, "must not begin with %q or %q", reservedPrefix, rolePrefix)
	}
	return nil
}

// Owns reports whether a reader or sender belongs to the principal: alice owns alice and alice#phone.
func (p Principal) Owns(name string) bool { return p != "" && UserOf(name) == string(p) }

// Role names a set of principals: 1 to MaxRoleBytes bytes of UTF-8 without control characters.
type Role string

// Everyone is the role of every authenticated principal. It cannot be assigned.
const Everyone Role = "everyone"

// Validate returns an *InvalidError that names field unless the name is valid.
func (r Role) Validate(field string) error { return validateName(field, string(r), MaxRoleBytes) }

// Subject is who a grant is for: a principal, or "role:" and a role.
type Subject string

const rolePrefix = "role:"

// Subject returns the subject of the role's grants.
func (r Role) Subject() Subject { return Subject(rolePrefix + r) }

// Role returns the role that the subject names, or false if it names a principal.
func (s Subject) Role() (Role, bool) {
	role, ok := strings.CutPrefix(string(s), rolePrefix)
	return Role(role), ok
}

// Validate returns an *InvalidError that names field unless the subject is valid.
func (s Subject) Validate(field string) error {
	if role, ok := s.Role(); ok {
		return role.Validate(field)
	}
	return Principal(s).Validate(field)
}

// Verbs is a set of things that a principal may do. docs/reference/access.md says which call needs which.
// The values are stored: never renumber them.
type Verbs uint32

// The verbs on timelines.
const (
	VerbRead Verbs = 1 << iota
	VerbTail
	VerbAppend
	VerbAppendAs
	VerbAck
	VerbAckAny
	VerbRevise
	VerbTrim
	VerbDelete
	VerbRecipients
	VerbPolicy
	VerbImport
	VerbChanges
)

// The verbs on the cluster. VerbAdmin allows what any other verb allows.
const (
	VerbBackup Verbs = 1 << (iota + 13)
	VerbAudit
	VerbMember
	VerbAdmin
)

// VerbInspect is a verb on timelines. It allows calls that ask for messages without their content.
const VerbInspect Verbs = 1 << 17

// The verbs on users. The scope of their grant is a prefix of principals. They reach only end users: no principal that
// has an API key or a verb of a backend.
const (
	// VerbSignOut allows to revoke one device of a user, or all of its credentials.
	VerbSignOut Verbs = 1 << (iota + 18)
	// VerbEraseUser allows to erase a user, and to ask how far that is.
	VerbEraseUser
)

// VerbModerate is a verb on timelines. It allows to redact any message under the caller's own name, and has the audit
// trail record each redaction of the caller there. Only a grant that names it gives it. An admin needs none: it redacts
// any message by VerbRevise and VerbAppendAs.
const VerbModerate Verbs = 1 << 20

// ClusterVerbs are granted on the whole cluster only. AllVerbs has the verbs of an admin on timelines and on the
// cluster. UserVerbs and VerbModerate are not among them.
const (
	UserVerbs    = VerbSignOut | VerbEraseUser
	ClusterVerbs = VerbBackup | VerbAudit | VerbMember | VerbAdmin
	AllVerbs     = VerbInspect<<1 - 1
)

const knownVerbs = AllVerbs | UserVerbs | VerbModerate

// verbNames has the name of the verb 1<<i at index i.
var verbNames = [...]string{
	"read", "tail", "append", "append-as", "ack", "ack-any", "revise", "trim", "delete", "recipients", "policy",
	"import", "changes", "backup", "audit", "member", "admin", "inspect", "sign-out", "erase-user", "moderate",
}

// ParseVerbs returns the verbs with these names, or an *InvalidError that names field.
func ParseVerbs(field string, names []string) (Verbs, error) {
	var verbs Verbs
	for _, name := range names {
		i := slices.Index(verbNames[:], name)
		if i < 0 {
			return 0, Invalid(field, "has %q, which is none of %v", name, knownVerbs)
		}
		verbs |= 1 << i
	}
	return verbs, nil
}

// Has reports whether the set has all of the verbs.
func (v Verbs) Has(verbs Verbs) bool { return v&verbs == verbs }

// Names returns the names of the verbs, in the order of their values.
func (v Verbs) Names() (names []string) {
	for rest := v & knownVerbs; rest != 0; rest &= rest - 1 {
		names = append(names, verbNames[bits.TrailingZeros32(uint32(rest))])
	}
	return names
}

// String returns the names of the verbs, separated by commas.
func (v Verbs) String() string { return strings.Join(v.Names(), ",") }

// CallerPlaceholder stands for the caller's principal in the scope of a grant.
const CallerPlaceholder = "{sub}"

// Grant allows or denies verbs to a subject. Everything is denied unless a grant allows it, and a
// grant that denies wins over all that allow.
type Grant struct {
	Subject Subject
	Verbs   Verbs
	// Scope is a prefix of timeline ids; empty for the whole cluster. It matches whole parts only,
	// which "/" separates: inbox/al matches inbox/al and inbox/al/x, but not inbox/alice. A part may
	// be CallerPlaceholder. With UserVerbs it is a prefix of principals, such as "user:".
	Scope string
	// Exact makes Scope match one timeline, and nothing below it, or one principal.
	Exact bool
	Deny  bool
	// Participants makes the grant hold only where the caller is a Participant, and only as far as its role goes.
	// Such a grant allows ParticipantVerbs, and never denies.
	Participants bool
	// AsUser makes the grant give, in a conversation, only the rights of the user whom a call names as its reader or
	// sender. In a timeline that never had participants, it is an ordinary grant. Such a grant allows AsUserVerbs, and
	// never denies.
	AsUser bool
}

// AsUserVerbs are the verbs that a grant with AsUser can have.
const AsUserVerbs = VerbRead | VerbTail | VerbAppend | VerbRevise | VerbAckAny

// Validate returns an *InvalidError that names the API field unless the grant is valid.
func (g *Grant) Validate() error {
	if err := g.Subject.Validate("subject"); err != nil {
		return err
	}
	switch {
	case g.Verbs == 0 || g.Verbs&^knownVerbs != 0:
		return Invalid("verbs", "must be one or more of %v", knownVerbs)
	case g.Verbs.Has(VerbAdmin) && g.Subject == Everyone.Subject():
		return Invalid("verbs", "must not have admin for %s", g.Subject)
	case g.Participants && g.Deny:
		return Invalid("participants", "does not go with deny: remove the participant, or make it a reader")
	case g.Participants && g.Verbs&^ParticipantVerbs != 0:
		return Invalid("verbs", "must not have %v for participants; they can have %v",
			g.Verbs&^ParticipantVerbs, ParticipantVerbs)
	case g.AsUser && (g.Deny || g.Participants):
		return Invalid("as_user", "goes with neither deny nor participants")
	case g.AsUser && g.Verbs&^AsUserVerbs != 0:
		return Invalid("verbs", "must not have %v with as_user; such a grant can have %v",
			g.Verbs&^AsUserVerbs, AsUserVerbs)
	case g.Verbs&UserVerbs != 0:
		return g.validateOnUsers()
	case g.Scope == "" && !g.Exact:
		return nil
	case g.Verbs&ClusterVerbs != 0:
		return Invalid("scope", "must be empty with %v: that is about the whole cluster", g.Verbs&ClusterVerbs)
	}
	if err := TimelineID(g.Scope).Validate("scope"); err != nil {
		return err
	}
	for part := range strings.SplitSeq(g.Scope, "/") {
		// With inbox/{sub}x, alice would get the inbox of alicex.
		if part != CallerPlaceholder && strings.ContainsAny(part, "{}*") {
			return Invalid("scope", `has the part %q; a part is a name without "{", "}" and "*", or %s alone`,
				part, CallerPlaceholder)
		}
	}
	return nil
}

// validateOnUsers refuses a grant of UserVerbs that reaches further than it seems to.
func (g *Grant) validateOnUsers() error {
	verbs := g.Verbs & UserVerbs
	last, _ := utf8.DecodeLastRuneInString(g.Scope)
	switch {
	case g.Subject == Everyone.Subject() && !g.Deny:
		return Invalid("verbs", "must not have %v for %s: grant it to a backend", verbs, g.Subject)
	case g.Scope == "" || strings.ContainsAny(g.Scope, "{}*"):
		return Invalid("scope", `must be a prefix of principals with %v, such as "user:"`, verbs)
	case !g.Exact && (unicode.IsLetter(last) || unicode.IsDigit(last)):
		return Invalid("scope", `must end with a separator such as ":" with %v, or be exact for one user`, verbs)
	}
	return Principal(g.Scope).Validate("scope")
}

// String describes the grant, as in "allow read,tail below conv/ to alice".
func (g *Grant) String() string {
	effect, where := "allow ", " below "+g.Scope
	if g.Deny {
		effect = "deny "
	}
	switch {
	case g.Exact:
		where = " on " + g.Scope
	case g.Scope == "":
		where = " everywhere"
	}
	if g.Participants {
		where += " for participants"
	}
	if g.AsUser {
		where += " as the named user"
	}
	return effect + g.Verbs.String() + where + " to " + string(g.Subject)
}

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
