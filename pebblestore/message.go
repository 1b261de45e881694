package pebblestore

import (
	"bytes"
	"encoding/binary"

	"tidemark"
)

const (
	flagClientTime byte = 1 << 0
	flagReference  byte = 1 << 1
	// flagRevised marks a message that was revised. flagRevision marks a revision entry, or a reference to one.
	flagRevised  byte = 1 << 2
	flagRevision byte = 1 << 4
	// flagLost, with flagCompacted, marks the entries of a run that was given up. No stored record has it.
	flagLost byte = 1 << 3
	// flagCompacted marks a run of compacted entries; see compact.go.
	flagCompacted byte = 1 << 5
	// flagUncounted marks a revision entry whose size is not in the Bytes of its head.
	flagUncounted byte = 1 << 6
	// flagSilent marks a silent message. A reference to one has silentUser instead. It is the last bit: another flag
	// needs a new version of the record.
	flagSilent byte = 1 << 7

	digestBytes      = 16
	serverTimeOffset = 2
	digestOffset     = serverTimeOffset + 8
	messageFixed     = digestOffset + digestBytes
)

// messageRecordSize returns the number of bytes that appendMessage appends.
func messageRecordSize(m *tidemark.Message, id storedID) int {
	size := messageFixed + termsOf(m).size()
	if r := m.Revises; r != nil {
		if r.Compacted {
			return size
		}
		return size + uvarintSize(uint64(r.SeqID)) + uvarintSize(r.Number) + 1 + len(r.Content) + id.size() +
			textSize(len(m.Sender))
	}
	if r := m.Revision; r != nil {
		size += uvarintSize(r.Number) + 8 + uvarintSize(uint64(r.SeqID)) + 1 + len(r.Original)
	}
	if m.ClientTime != tidemark.NoTime {
		size += 8
	}
	size += id.size() + textSize(len(m.Sender)) + textSize(len(m.Type)) + textSize(len(m.Payload))
	size += uvarintSize(uint64(len(m.Attributes)))
	for i := range m.Attributes {
		size += textSize(len(m.Attributes[i].Key)) + textSize(len(m.Attributes[i].Value))
	}
	return size
}

func textSize(n int) int { return uvarintSize(uint64(n)) + n }

func uvarintSize(v uint64) int {
	size := 1
	for v >= 0x80 {
		v >>= 7
		size++
	}
	return size
}

// appendMessage encodes m, with its id in a spelling; see the package comment.
func appendMessage(b []byte, m *tidemark.Message, id storedID) []byte {
	var flags byte
	switch {
	case m.Revises != nil && m.Revises.Compacted:
		flags |= flagCompacted
	case m.Revises != nil:
		flags |= flagRevision
	case m.ClientTime != tidemark.NoTime:
		flags |= flagClientTime
	}
	if m.Revision != nil {
		flags |= flagRevised
	}
	if m.Silent {
		flags |= flagSilent
	}
	terms := termsOf(m)
	b = append(b, id.version()+flagIf(!terms.none(), termsStep), flags)
	b = appendTime(b, m.ServerTime)
	b = append(b, m.Digest[:]...)
	if flags == flagCompacted {
		return b
	}
	if m.Revises != nil {
		return terms.append(appendRevises(b, m, id))
	}
	if flags&flagClientTime != 0 {
		b = appendTime(b, m.ClientTime)
	}
	if r := m.Revision; r != nil {
		b = binary.AppendUvarint(b, r.Number)
		b = appendTime(b, r.Time)
		b = binary.AppendUvarint(b, uint64(r.SeqID))
		b = appendBool(b, r.Redacted)
		b = append(b, r.Original[:]...)
	}
	b = id.append(b)
	b = appendText(b, m.Sender)
	b = appendText(b, m.Type)
	b = binary.AppendUvarint(b, uint64(len(m.Attributes)))
	for i := range m.Attributes {
		b = appendText(b, m.Attributes[i].Key)
		b = appendText(b, m.Attributes[i].Value)
	}
	return terms.append(appendText(b, m.Payload))
}

// appendRevises encodes what follows the fixed fields of a revision entry. The new content is in the message that
// the entry revises.
func appendRevises(b []byte, m *tidemark.Message, id storedID) []byte {
	r := m.Revises
	b = binary.AppendUvarint(b, uint64(r.SeqID))
	b = binary.AppendUvarint(b, r.Number)
	switch {
	case r.Redacted:
		b = append(b, revisionRedacts)
	case r.Superseded:
		b = append(b, revisionSuperseded)
	default:
		b = append(b, revisionEdits)
	}
	b = append(b, r.Content[:]...)
	b = id.append(b)
	return appendText(b, m.Sender)
}

// These are the effects of a revision entry. An imported one is superseded if its content was not known because a
// newer entry follows: the message never had that content here.
const (
	revisionEdits byte = iota
	revisionRedacts
	revisionSuperseded
)

func appendBool(b []byte, value bool) []byte {
	if value {
		return append(b, 1)
	}
	return append(b, 0)
}

// reference is the target of an inbox entry. The zero value is no reference.
type reference struct {
	number uint64
	seq    tidemark.SeqID
	digest tidemark.Digest
	id     tidemark.MessageID
	user   string
	// revision reports that the target is a revision entry. Its user is "" then.
	revision bool
}

// referenceRecordSize returns the number of bytes that appendReference appends.
func referenceRecordSize(r *reference, id storedID) int {
	return messageFixed + uvarintSize(r.number) + uvarintSize(uint64(r.seq)) + len(r.digest) + id.size() +
		textSize(len(r.user))
}

// appendReference encodes an entry of an inbox.
func appendReference(b []byte, serverTime tidemark.Time, digest tidemark.Digest, r *reference, id storedID) []byte {
	flags := flagReference
	if r.revision {
		flags |= flagRevision
	}
	b = append(b, id.version(), flags)
	b = appendTime(b, serverTime)
	b = append(b, digest[:]...)
	b = binary.AppendUvarint(b, r.number)
	b = binary.AppendUvarint(b, uint64(r.seq))
	b = append(b, r.digest[:]...)
	b = id.append(b)
	return appendText(b, r.user)
}

// decodeMessage is decodeRecord for records that cannot be references.
func decodeMessage(timeline tidemark.TimelineID, key, record []byte) (tidemark.Message, error) {
	m, r, err := decodeRecord(timeline, key, record)
	if err == nil && r != (reference{}) {
		err = damaged(key, "it is a reference, where a message is expected")
	}
	return m, err
}

// decodeRecord returns the message of a record. Its texts and its payload are in a copy of the record. In a
// reference and in a revision entry, the fields that belong to another message are empty.
func decodeRecord(timeline tidemark.TimelineID, key, record []byte) (m tidemark.Message, r reference, err error) {
	return decodeOwn(timeline, key, bytes.Clone(record))
}

// decodeOwn is decodeRecord for a record that is never written again. The texts and the payload of the message are
// parts of the record.
func decodeOwn(timeline tidemark.TimelineID, key, record []byte) (m tidemark.Message, r reference, err error) {
	return decodeWithRoom(timeline, key, record, nil)
}

// decodeWithRoom is decodeOwn with memory for the text of a packed id, or nil.
func decodeWithRoom(
	timeline tidemark.TimelineID, key, record, room []byte,
) (m tidemark.Message, r reference, err error) {
	_, seq, ok := splitMessageKey(key)
	if !ok {
		return m, r, damaged(key, "key is malformed")
	}
	d := decoder{rest: record}
	version, err := d.versionUpTo(packedVersion+termsStep, key)
	if err != nil {
		return m, r, err
	}
	flags := d.u8()
	m = tidemark.Message{SeqID: seq, ServerTime: d.time(), Digest: d.digest()}
	m.Timeline, m.ClientTime = timeline, tidemark.NoTime
	if flags&flagReference != 0 {
		r = reference{number: d.uvarint(), seq: tidemark.SeqID(d.uvarint()), digest: d.digest()}
		r.id, r.user = d.messageID(version, room), d.ownString()
		r.revision = flags&flagRevision != 0
		d.bad = d.bad || flags&^flagRevision != flagReference || r.number == 0 || r.seq == 0 || r.revision &&
			r.user != "" || version > termsStep
		return m, r, d.finish(key)
	}
	if flags&flagCompacted != 0 {
		m.Revises = &tidemark.Revises{Superseded: true, Compacted: true, Lost: flags&flagLost != 0}
		d.bad = d.bad || flags&^flagLost != flagCompacted || version != recordVersion
		return m, r, d.finish(key)
	}
	if flags&flagRevision != 0 {
		m.Revises = &tidemark.Revises{SeqID: tidemark.SeqID(d.uvarint()), Number: d.uvarint()}
		kind := d.u8()
		m.Revises.Redacted = kind == revisionRedacts
		m.Revises.Superseded = kind == revisionSuperseded
		m.Revises.Content = d.content()
		m.ID, m.Sender = d.messageID(version, room), d.ownString()
		d.bad = d.bad || flags&^flagUncounted != flagRevision || kind > revisionSuperseded || m.Revises.SeqID == 0 ||
			m.Revises.SeqID >= seq || m.Revises.Number == 0
		d.terms(version, &m)
		return m, r, d.finish(key)
	}
	d.bad = d.bad || flags&flagUncounted != 0
	m.Silent = flags&flagSilent != 0
	if flags&flagClientTime != 0 {
		m.ClientTime = d.time()
		d.bad = d.bad || m.ClientTime == tidemark.NoTime
	}
	if flags&flagRevised != 0 {
		m.Revision = &tidemark.Revision{
			Number: d.uvarint(), Time: d.time(), SeqID: tidemark.SeqID(d.uvarint()), Redacted: d.boolean(),
			Original: d.content(),
		}
		d.bad = d.bad || m.Revision.Number == 0 || m.Revision.SeqID != 0 && m.Revision.SeqID <= seq
	}
	m.ID, m.Sender, m.Type = d.messageID(version, room), d.ownString(), d.ownString()
	m.Attributes = d.attributes()
	if payload := d.text(); len(payload) > 0 {
		m.Payload = payload
	}
	d.terms(version, &m)
	return m, r, d.finish(key)
}

// attributes reads the attributes of a record that is never written again.
func (d *decoder) attributes() tidemark.Attributes {
	count := d.uvarint()
	if count == 0 || count > uint64(len(d.rest)) {
		d.bad = d.bad || count > 0
		return nil
	}
	attributes := make(tidemark.Attributes, count)
	for i := range attributes {
		attributes[i] = tidemark.Attribute{Key: d.ownString(), Value: d.ownString()}
	}
	return attributes
}

// messageServerTime reads only the server time of a record.
func messageServerTime(key, record []byte) (tidemark.Time, error) {
	d := decoder{rest: record}
	if _, err := d.versionUpTo(packedVersion+termsStep, key); err != nil {
		return 0, err
	}
	d.u8()
	t := d.time()
	if d.bad {
		return 0, damaged(key, "record is malformed")
	}
	return t, nil
}

// messageDigest reads only the digest of a record.
func messageDigest(key, record []byte) (tidemark.Digest, error) {
	if _, err := messageServerTime(key, record); err != nil {
		return tidemark.Digest{}, err
	}
	d := decoder{rest: record[digestOffset:]}
	digest := d.digest()
	if d.bad {
		return tidemark.Digest{}, damaged(key, "record is malformed")
	}
	return digest, nil
}

// isReference reads only the flags of a record.
func isReference(record []byte) bool { return len(record) > 1 && record[1]&flagReference != 0 }

// countedSize returns what the message of a record adds to the Bytes of its head.
func countedSize(record []byte, m *tidemark.Message) uint64 {
	if record[1]&(flagReference|flagUncounted) != 0 {
		return 0
	}
	return uint64(m.Size())
}

// hasOther reads only the flags of a record. It reports whether another message has the content.
func hasOther(record []byte) bool {
	return len(record) > 1 && record[1]&(flagReference|flagRevision) != 0
}
