package pebblestore

import (
	"encoding/binary"
	"strings"

	"tidemark"
)

// termsStep is added to the version of a message record that ends with terms.
const termsStep = 2

// The flags of the terms.
const (
	termsExpired byte = 1 << iota
	termsGap
)

// terms are what a record says beside the content. A reply that has its content has its thread in its tags alone.
type terms struct {
	expiresAt tidemark.Time
	thread    tidemark.SeqID
	expired   bool
	gap       *tidemark.Gap
}

func termsOf(m *tidemark.Message) terms {
	switch {
	case m.Revises != nil && m.Revises.Compacted:
		return terms{}
	case m.Revises != nil:
		return terms{m.ExpiresAt, m.Thread, m.Revises.Expired, m.Gap}
	case m.Revision != nil && m.Revision.Redacted:
		return terms{m.ExpiresAt, m.Thread, m.Revision.Expired, m.Gap}
	}
	return terms{expiresAt: m.ExpiresAt, gap: m.Gap}
}

func (t terms) none() bool { return t == terms{} }

func (t terms) size() int {
	if t.none() {
		return 0
	}
	size := uvarintSize(uint64(t.expiresAt)) + uvarintSize(uint64(t.thread)) + 1
	if t.gap != nil {
		size += uvarintSize(uint64(t.gap.After)) + digestBytes
	}
	return size
}

func (t terms) append(b []byte) []byte {
	if t.none() {
		return b
	}
	b = binary.AppendUvarint(b, uint64(t.expiresAt))
	b = binary.AppendUvarint(b, uint64(t.thread))
	b = append(b, flagIf(t.expired, termsExpired)|flagIf(t.gap != nil, termsGap))
	if t.gap != nil {
		b = append(binary.AppendUvarint(b, uint64(t.gap.After)), t.gap.Digest[:]...)
	}
	return b
}

// terms completes a message whose record has been read up to them.
func (d *decoder) terms(version byte, m *tidemark.Message) {
	if version > termsStep {
		t := terms{expiresAt: tidemark.Time(d.uvarint()), thread: tidemark.SeqID(d.uvarint())}
		flags := d.u8()
		t.expired = flags&termsExpired != 0
		if flags&termsGap != 0 {
			t.gap = &tidemark.Gap{After: tidemark.SeqID(d.uvarint()), Digest: d.digest()}
		}
		d.bad = d.bad || flags > termsExpired|termsGap || t.gap != nil && t.gap.After >= m.SeqID-1
		m.Gap = t.gap
		m.ExpiresAt, m.Thread = t.expiresAt, t.thread
		if m.Revises != nil {
			m.Revises.Expired = t.expired
		} else if m.Revision != nil {
			m.Revision.Expired = t.expired
		}
		d.bad = d.bad || t.none() || t.expiresAt < 0 || t.thread >= m.SeqID || t != termsOf(m)
	}
	if len(m.Attributes) > 0 {
		m.Thread = TaggedThread(m)
	}
}

// TaggedThread returns the root that the tags of a message name, or 0.
func TaggedThread(m *tidemark.Message) tidemark.SeqID {
	text := m.Attributes.Value(tidemark.TagsAttribute)
	if !strings.Contains(text, "thread/") { // spares most messages the parser
		return 0
	}
	if tags, _ := tidemark.ParseTags(text); tags.Thread < m.SeqID { // an import may claim any
		return tags.Thread
	}
	return 0
}

// awaitsExpiry reports whether an entry is a message whose timer has not run out, even if it was recalled.
func awaitsExpiry(m *tidemark.Message) bool {
	return m.ExpiresAt != 0 && m.Revises == nil && (m.Revision == nil || !m.Revision.Expired)
}
