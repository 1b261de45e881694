// Package anonymity keeps the subscribers of a channel from learning each other's names by their reactions. Nodes apply
// it to what they read for a subscriber, and gateways to what they push.
package anonymity

import "tidemark"

// Hides reports whether a subscriber must not learn the sender of an entry: whether the entry is, or may have been, the
// reaction of another user.
func Hides(m *tidemark.Message, subscriber tidemark.Principal) bool {
	if !m.Silent || m.Source != nil || m.Revises != nil || subscriber.Owns(m.Sender) {
		return false
	}
	tags, _ := m.Tags() // the cluster stores no invalid reaction
	return tags.IsReaction() || m.Withheld != nil || (m.Revision != nil && m.Revision.Redacted)
}

// Anonymize leaves of such an entry only what a device needs to verify the digest chain and to count again: its id,
// its tags, and its content hash. The hash is in a Revision with the number 0, where every release of the device layer
// looks for it. Anonymize changes nothing that m points to.
func Anonymize(m *tidemark.Message) {
	if m.Revision == nil && m.Withheld == nil {
		m.Revision = &tidemark.Revision{Time: m.ServerTime, Original: m.Hash(tidemark.HashPayload(m.Payload))}
	}
	var kept tidemark.Attributes
	if tags := m.Attributes.Value(tidemark.TagsAttribute); tags != "" {
		kept = tidemark.Attributes{{Key: tidemark.SilentAttribute}, {Key: tidemark.TagsAttribute, Value: tags}}
	}
	m.Draft = tidemark.Draft{Timeline: m.Timeline, ID: m.ID, Attributes: kept, ClientTime: tidemark.NoTime}
}
