package fsm

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"tidemark"
	"tidemark/pebblestore"
)

// The hashes of a message outlast its redaction, so they would confirm a guess of its text. In a conversation, apply
// therefore adds a salt to each message and edit that brings none. The salt is an attribute: it enters every hash, and
// goes with the content. It follows from a seed that only the log entry has.

// LevelSalts adds the seed of a log entry, and the rules for the retries of what the cluster has salted.
const LevelSalts uint32 = LevelViews

// Seed is the random secret from which the salts of one log entry follow. The zero Seed gives no salts.
type Seed [16]byte

// seedField is the number of the field of an entry that holds its seed.
const seedField = 4

// AppendSeed adds a seed to the result of AppendEntry. It needs LevelSalts.
func AppendSeed(entry []byte, seed Seed) []byte {
	return protowire.AppendBytes(protowire.AppendTag(entry, seedField, protowire.BytesType), seed[:])
}

// rule22SaltBytes is the length of a salt: 16 bytes in base64.
const rule22SaltBytes = 22

// saltOf returns the salt of the entry that follows a head.
//
// The last character of a salt has four bits of padding. The cluster sets the lowest, which marks the salt as its own:
// see tidemark.IsClusterSalt.
func (s *Seed) saltOf(head *tidemark.Head) string {
	var input [len(s) + 16]byte
	copy(input[:], s[:])
	binary.BigEndian.PutUint64(input[len(s):], head.Number)
	binary.BigEndian.PutUint64(input[len(s)+8:], uint64(head.Last+1))
	hash := sha256.Sum256(input[:])
	var text [rule22SaltBytes]byte
	base64.RawURLEncoding.Encode(text[:], hash[:16])
	text[len(text)-1]++
	return string(text[:])
}

// findAttribute returns the index that a key has in the attributes, or would get.
func findAttribute(a tidemark.Attributes, key string) (at int, found bool) {
	return slices.BinarySearchFunc(a, key, func(one tidemark.Attribute, key string) int {
		return strings.Compare(one.Key, key)
	})
}

// withSalt returns a copy of the attributes that has the salt, in place of any other.
func withSalt(a tidemark.Attributes, salt string) tidemark.Attributes {
	at, found := findAttribute(a, tidemark.SaltAttribute)
	after := a[at:]
	if found {
		after = after[1:]
	}
	return slices.Concat(a[:at], tidemark.Attributes{{Key: tidemark.SaltAttribute, Value: salt}}, after)
}

// lacksSalt reports whether the attributes have no salt, and room for one.
func lacksSalt(a tidemark.Attributes) bool {
	return !hasAttribute(a, tidemark.SaltAttribute) &&
		a.Size()+len(tidemark.SaltAttribute)+rule22SaltBytes <= rule1AttributesBytes
}

// takesSalt reports whether the cluster gives attributes a salt. Those that were copied from a stored message get a new
// one, because their salt would give that message's text away.
func takesSalt(a tidemark.Attributes) bool {
	return lacksSalt(a) || tidemark.IsClusterSalt(a.Value(tidemark.SaltAttribute))
}

// salts reports whether the cluster salts the messages of a timeline.
func (t *transition) salts(id tidemark.TimelineID) (bool, error) {
	conversation, err := t.batch.HasConversation(id)
	return conversation && t.batch.Level() >= LevelSalts, err
}

// saltMessage gives a salt to the message that follows a head, if it needs one.
func (t *transition) saltMessage(d *tidemark.Draft, head *tidemark.Head) error {
	salts, err := t.salts(d.Timeline)
	if salts && t.seed != (Seed{}) && takesSalt(d.Attributes) {
		d.Attributes = withSalt(d.Attributes, t.seed.saltOf(head))
	}
	return err
}

// saltEdit gives a salt to an edit that needs one, and to the request that the edit was made of. An edit also needs one
// if its caller has copied the attributes of an earlier revision: their salt would give that revision's text away.
//
// Outside a conversation, only a partial edit of a salted message gets one, for the content that it keeps.
func (t *transition) saltEdit(c *Revise, request *tidemark.Draft, head *tidemark.Head, target *tidemark.Message) error {
	edit := &c.Draft
	salts, err := t.salts(edit.Timeline)
	if err != nil || t.seed == (Seed{}) {
		return err
	}
	if !salts {
		if c.Partial != nil && hasAttribute(target.Attributes, tidemark.SaltAttribute) && lacksSalt(edit.Attributes) {
			edit.Attributes = withSalt(edit.Attributes, t.seed.saltOf(head))
		}
		return nil
	}
	given := edit.Attributes.Value(tidemark.SaltAttribute)
	copied := len(given) >= rule22SaltBytes && given == target.Attributes.Value(tidemark.SaltAttribute)
	if copied || takesSalt(edit.Attributes) {
		salt := t.seed.saltOf(head)
		edit.Attributes, request.Attributes = withSalt(edit.Attributes, salt), withSalt(request.Attributes, salt)
	}
	return nil
}

// isRetry reports whether a draft is the append at known.SeqID, to which the cluster may have added a salt. A revision
// removes that salt. The sender and the client time are then all that is left to compare.
func (t *transition) isRetry(d *tidemark.Draft, number uint64, known pebblestore.DedupeEntry) (bool, error) {
	if known.Matches(contentOf(d)) {
		return true, nil
	}
	if salts, err := t.salts(d.Timeline); !salts || !takesSalt(d.Attributes) {
		return false, err
	}
	m, err := t.batch.Message(number, known.SeqID)
	switch {
	case err != nil:
		return false, fmt.Errorf("read the message that has the id: %w", err)
	case m.Revises != nil:
		return false, nil
	case m.Revision != nil:
		return m.Sender == d.Sender && m.ClientTime == d.ClientTime, nil
	}
	return known.Matches(contentOf(saltedLike(d, &m))), nil
}

// isRevisionRetry is isRetry for a revision. The next revision removes the salt of an edit, and so does a trim of its
// message. The sender and the target are then all that is left to compare.
func (t *transition) isRevisionRetry(c *Revise, head *tidemark.Head, known pebblestore.DedupeEntry) (bool, error) {
	// The first attempt of a partial edit was a whole one if it came below LevelPartialEdits.
	matches := func(d *tidemark.Draft) bool {
		return known.Matches(c.requestHash(d)) || known.Matches(tidemark.RevisionRequestHash(c.SeqID, c.Redact, d))
	}
	if matches(&c.Draft) {
		return true, nil
	}
	salts, err := t.salts(c.Draft.Timeline)
	if err != nil || c.Redact || (!salts && c.Partial == nil) {
		return false, err
	}
	entry, err := t.batch.Message(head.Number, known.SeqID)
	if err != nil {
		return false, fmt.Errorf("read the message that has the id: %w", err)
	}
	r := entry.Revises
	if r == nil || r.Redacted || r.SeqID != c.SeqID || entry.Sender != c.Draft.Sender {
		return false, nil
	}
	if c.SeqID < head.First {
		return salts, nil
	}
	target, err := t.batch.Message(head.Number, c.SeqID)
	if err != nil || target.Revision == nil || target.Revision.Number != r.Number {
		return salts && err == nil, err
	}
	merged := c.merged(&target) // an import has only the result of an edit
	return matches(saltedLike(&c.Draft, &target)) || matches(saltedLike(&merged, &target)), nil
}

// saltedLike returns a draft with the cluster's salt of a message. It returns the draft itself if there is none.
func saltedLike(d *tidemark.Draft, m *tidemark.Message) *tidemark.Draft {
	salt := m.Attributes.Value(tidemark.SaltAttribute)
	if !tidemark.IsClusterSalt(salt) {
		return d
	}
	salted := *d
	salted.Attributes = withSalt(d.Attributes, salt)
	return &salted
}
