package tidemark

import (
	"slices"
	"strings"
)

// Gap stands for the reactions right before an entry, so that a reader which did not get them can go on. It is a hint
// that no digest covers.
type Gap struct {
	// After is the last entry before the reactions, and Digest is that of the last of them.
	After  SeqID
	Digest Digest
}

// ReactionLimits hold for the new reactions of a conversation. One that was given earlier stays, and can be taken back.
// The zero value sets no limit.
type ReactionLimits struct {
	// Keys has up to MaxReactionKeys allowed keys, with a line feed between two of them. Without any, all are allowed.
	Keys string
	// PerUser is how many reactions one user may have on one message, up to MaxReactionKeys. 0 sets no limit.
	PerUser uint32
}

// NewReactionLimits returns limits with a list of keys, or an *InvalidError.
func NewReactionLimits(perUser uint32, keys ...string) (ReactionLimits, error) {
	if err := validateReactionLimits(perUser, keys); err != nil {
		return ReactionLimits{}, err
	}
	return ReactionLimits{Keys: strings.Join(keys, tagSeparator), PerUser: perUser}, nil
}

// KeyList returns the allowed keys in the order in which they were given, or nil if all are allowed.
func (l ReactionLimits) KeyList() []string {
	if l.Keys == "" {
		return nil
	}
	return strings.Split(l.Keys, tagSeparator)
}

// Allows reports whether a new reaction may have the key.
func (l ReactionLimits) Allows(key string) bool { return l.Keys == "" || Tags{text: l.Keys}.Has(key) }

// Validate returns an *InvalidError unless the limits are valid. The state machine uses it, so any change of what it
// accepts needs a feature level.
func (l ReactionLimits) Validate() error { return validateReactionLimits(l.PerUser, l.KeyList()) }

func validateReactionLimits(perUser uint32, keys []string) error {
	const field = "reaction_limits.keys"
	if perUser > MaxReactionKeys {
		return Invalid("reaction_limits.per_user", "is %d; limit is %d reactions", perUser, MaxReactionKeys)
	}
	if len(keys) > MaxReactionKeys {
		return Invalid(field, "has %d keys; limit is %d keys", len(keys), MaxReactionKeys)
	}
	for i, key := range keys {
		switch {
		case key == "" || len(key) > MaxReactionKeyBytes:
			return Invalid(field, "has a key of %d bytes; limit is 1 to %d bytes", len(key), MaxReactionKeyBytes)
		case !isTagText(key):
			return Invalid(field, "has %q; a key must be valid UTF-8 without control characters", key)
		case slices.Contains(keys[:i], key):
			return Invalid(field, "has %q twice", key)
		}
	}
	return nil
}

// IsReaction reports whether the entry gives a reaction or takes one back. A reaction that was redacted or is withheld
// has no tags, and is just a silent entry.
func (m *Message) IsReaction() bool {
	if !m.Silent || m.Revises != nil {
		return false
	}
	tags, _ := m.Tags()
	return tags.IsReaction()
}
