package tidemark

import (
	"fmt"
	"strings"
	"time"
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
