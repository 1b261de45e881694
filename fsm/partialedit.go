package fsm

import (
	"crypto/sha256"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/api/coder"
	"tidemark/internal/raftlog"
)

// LevelPartialEdits adds Revise.Partial.
const LevelPartialEdits = LevelViews

// PartialEdit says what an edit keeps of its message. The message also keeps each attribute that is neither in the
// edit's draft nor in Remove, except for its salt.
type PartialEdit struct {
	// With KeepType the draft has no type, and with KeepPayload it has no payload.
	KeepType, KeepPayload bool
	// Remove has keys of attributes, in rising order.
	Remove []string
}

func (r *Revise) partialFields(c *coder.Coder) {
	for p := range coder.Message(c, 7, "partial_edit", &r.Partial) {
		coder.Flag(c, 1, &p.KeepType)
		coder.Flag(c, 2, &p.KeepPayload)
		coder.Texts(c, 3, &p.Remove)
	}
}

// Validate returns an *InvalidError for the first rule that a partial edit with this draft breaks.
func (p *PartialEdit) Validate(d *tidemark.Draft) error {
	if p.KeepType && p.KeepPayload && len(d.Attributes) == 0 && len(p.Remove) == 0 {
		return tidemark.Invalid("content", "names nothing to change: give type, payload, attributes or "+
			"remove_attributes, or set replace to empty the message")
	}
	size := 0
	for _, key := range p.Remove {
		if key == "" {
			return tidemark.Invalid("remove_attributes", "must not have an empty key")
		}
		if size += len(key); size > rule1AttributesBytes {
			return tidemark.Invalid("remove_attributes", "has more than %d bytes", rule1AttributesBytes)
		}
		if hasAttribute(d.Attributes, key) {
			return tidemark.Invalid("remove_attributes", "has %q, which attributes sets", key)
		}
	}
	return nil
}

func hasAttribute(a tidemark.Attributes, key string) bool {
	_, found := findAttribute(a, key)
	return found
}

// merged returns the draft of a revision with all that the revision keeps of a message.
func (r *Revise) merged(m *tidemark.Message) tidemark.Draft {
	d, p := r.Draft, r.Partial
	if p == nil {
		return d
	}
	if p.KeepType {
		d.Type = m.Type
	}
	if p.KeepPayload {
		d.Payload = m.Payload
	}
	// The old salt would give the old text away.
	change := UpdateTimeline{Set: d.Attributes, Remove: append(slices.Clip(p.Remove), tidemark.SaltAttribute)}
	d.Attributes = slices.DeleteFunc(merge(m.Attributes, &change), func(a tidemark.Attribute) bool {
		return a == tidemark.Attribute{Key: tidemark.TagsAttribute}
	})
	return d
}

// requestHash returns the hash by which a retry is recognized. request is r.Draft, perhaps with the cluster's salt.
func (r *Revise) requestHash(request *tidemark.Draft) tidemark.ContentHash {
	hash := tidemark.RevisionRequestHash(r.SeqID, r.Redact, request)
	if r.Partial == nil {
		return hash
	}
	return sha256.Sum256(slices.Concat(hash[:], Revise{Partial: r.Partial}.Encode()))
}

// keptPayloadWeight stands for a payload that an edit writes again. The bound on the bytes of a log entry does not see
// that payload. With this weight, the edits of one entry write at most 16 MiB.
const keptPayloadWeight = raftlog.MaxEntryWeight / 64

// heaviest returns a draft that weighs as much as the merged one can, and the weight of a kept payload. It does not
// read the message, which may change before the edit is applied.
func (r *Revise) heaviest() (d tidemark.Draft, kept int) {
	d, p := r.Draft, r.Partial
	if p == nil {
		return d, 0
	}
	if !hasAttribute(d.Attributes, tidemark.TagsAttribute) {
		d.Attributes = mostTags
	}
	if p.KeepPayload {
		kept = keptPayloadWeight
	}
	return d, kept
}

// mostTags mention as many users as a message can.
var mostTags = func() tidemark.Attributes {
	tags := make([]string, tidemark.MaxTags)
	for i := range tags {
		tags[i] = "@" + strings.Repeat("u", i+1)
	}
	return tidemark.Attributes{{Key: tidemark.TagsAttribute, Value: strings.Join(tags, "\n")}}
}()
