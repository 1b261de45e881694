// Package exchange reads and writes the import and export format: one JSON object per line, as
// docs/reference/format.md describes it. Every message survives an export and an import unchanged. The
// package rejects what it could not preserve.
//
// The packages below it read the files of other systems: start with staging. DESIGN.md has the rules for rare inputs.
package exchange

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"
	"unicode/utf8"

	"tidemark"
)

// MaxLineBytes bounds one line. The largest message needs less than half of it, even if every byte
// becomes a six-byte JSON escape.
const MaxLineBytes = 4 << 20

const _ uint = MaxLineBytes - 2*6*(tidemark.MaxPayloadBytes+tidemark.MaxAttributesBytes+tidemark.MaxSenderBytes)

// Record is one line. Empty optional fields are left out.
type Record struct {
	Timeline  string `json:"timeline"`
	MessageID string `json:"message_id"`
	Sender    string `json:"sender"`
	Type      string `json:"type"`
	// Body is the payload as text; nil if Payload holds it.
	Body *string `json:"body,omitempty"`
	// Payload is the payload in base64, for bytes that are not UTF-8.
	Payload    []byte            `json:"payload,omitempty"`
	Attributes map[string]string `json:"attributes,omitempty"`
	// ClientTime is in RFC 3339, with a precision of up to nanoseconds.
	ClientTime *time.Time `json:"client_time,omitempty"`
	// SeqID, ServerTime and Digest (hexadecimal) are the values that the cluster assigned.
	SeqID      Uint64     `json:"seq_id,omitempty"`
	ServerTime *time.Time `json:"server_time,omitempty"`
	Digest     string     `json:"digest,omitempty"`
	// ExpiresAt is when the message disappears; nil if it lasts.
	ExpiresAt *time.Time `json:"expires_at,omitempty"`
	// ThreadSeqID is the root of the message's thread. An export has it only if no tag names that root.
	ThreadSeqID Uint64 `json:"thread_seq_id,omitempty"`
	// Silent says that a redacted message was silent. Any other message says that by its attributes.
	Silent bool `json:"silent,omitempty"`
	// PreviousDigest is the digest before the message. Only the first record of a trimmed timeline
	// has it.
	PreviousDigest string `json:"previous_digest,omitempty"`
	// Trimmed marks the last message of a timeline that is now empty. Of that message only SeqID,
	// ServerTime and Digest are known.
	Trimmed bool `json:"trimmed,omitempty"`
	// Source is the message that an inbox entry refers to.
	Source *Source `json:"source,omitempty"`
	// Revision is set for a revised message. The record then has the message's newest content.
	Revision *Revision `json:"revision,omitempty"`
	// Revises is set for a revision entry.
	Revises *Revises `json:"revises,omitempty"`
	// Withheld is set for a message whose expired content was left out. Only commands that show messages write it.
	Withheld *Withheld `json:"withheld,omitempty"`
	// Salvaged marks an entry that only a replaced cluster had. Its SeqID may belong to another message by now.
	Salvaged bool `json:"salvaged,omitempty"`
	// A line with one of the following is no message. Of the fields above it has only Timeline.
	Conversation *Conversation `json:"conversation,omitempty"`
	Participant  *Participant  `json:"participant,omitempty"`
	Dialog       *Dialog       `json:"dialog,omitempty"`
	State
}

// Revision is the newest revision of an edited or redacted message.
type Revision struct {
	Revision Uint64    `json:"revision"`
	Time     time.Time `json:"time"`
	SeqID    Uint64    `json:"seq_id"`
	Redacted bool      `json:"redacted,omitempty"`
	// OriginalContentHash is hexadecimal.
	OriginalContentHash string `json:"original_content_hash"`
	// Expired says that the redaction is that of a timer.
	Expired bool `json:"expired,omitempty"`
}

// Revises names the message that a revision entry revises.
type Revises struct {
	SeqID    Uint64 `json:"seq_id"`
	Revision Uint64 `json:"revision"`
	Redacted bool   `json:"redacted,omitempty"`
	// ContentHash is hexadecimal.
	ContentHash string `json:"content_hash"`
	Superseded  bool   `json:"superseded,omitempty"`
	Gone        bool   `json:"gone,omitempty"`
	// Compacted marks an entry of which only the SeqID, time and digest are known.
	Compacted bool `json:"compacted,omitempty"`
	// Lost marks a compacted entry that stands for one which the archive has lost. An import does not keep the mark.
	Lost bool `json:"lost,omitempty"`
	// Expired says that the redaction is that of a timer.
	Expired bool `json:"expired,omitempty"`
	// MessageID is that of the revised message. Only a salvaged entry has it.
	MessageID string `json:"message_id,omitempty"`
}

// Withheld stands for content that has expired.
type Withheld struct {
	// ContentHash is hexadecimal.
	ContentHash string `json:"content_hash"`
}

// Source is a message of another timeline.
type Source struct {
	Timeline string `json:"timeline"`
	SeqID    Uint64 `json:"seq_id"`
	// Gone marks a message that was trimmed or deleted.
	Gone bool `json:"gone,omitempty"`
}

// FromMessage returns the record of a message.
func FromMessage(m *tidemark.Message) Record {
	r := Record{
		Timeline:   string(m.Timeline),
		MessageID:  string(m.ID),
		Sender:     m.Sender,
		Type:       m.Type,
		Attributes: m.Attributes.Map(),
		SeqID:      Uint64(m.SeqID),
		ServerTime: timePointer(m.ServerTime),
		ClientTime: timePointer(m.ClientTime),
		Digest:     m.Digest.String(),
	}
	r.ThreadSeqID = Uint64(m.Thread)
	if m.ExpiresAt != 0 {
		r.ExpiresAt = timePointer(m.ExpiresAt)
	}
	if m.Source != nil {
		r.Source = &Source{string(m.Source.Timeline), Uint64(m.Source.SeqID), m.Source.Gone}
	}
	if v := m.Revision; v != nil {
		r.Revision = &Revision{Uint64(v.Number), v.Time.Go(),
			Uint64(v.SeqID), v.Redacted, hex.EncodeToString(v.Original[:]), v.Expired}
	}
	if v := m.Revises; v != nil {
		r.Revises = &Revises{Uint64(v.SeqID), Uint64(v.Number), v.Redacted,
			hex.EncodeToString(v.Content[:]), v.Superseded, v.Gone, v.Compacted, v.Lost, v.Expired, ""}
	}
	if m.Withheld != nil {
		r.Withheld = &Withheld{hex.EncodeToString(m.Withheld.Content[:])}
	}
	if utf8.Valid(m.Payload) {
		body := string(m.Payload)
		r.Body = &body
	} else {
		r.Payload = m.Payload
	}
	return r
}

func timePointer(t tidemark.Time) *time.Time {
	if t == tidemark.NoTime {
		return nil
	}
	at := t.Go()
	return &at
}

// Draft returns the message that the record asks to append. It returns a *tidemark.InvalidError for
// a record that a cluster would reject.
func (r *Record) Draft() (tidemark.Draft, error) {
	draft, err := r.UncheckedDraft()
	if err != nil {
		return draft, err
	}
	return draft, draft.Validate("")
}

// UncheckedDraft is Draft without the validation, for records that may lack required fields.
func (r *Record) UncheckedDraft() (tidemark.Draft, error) {
	draft := tidemark.Draft{
		Timeline:   tidemark.TimelineID(r.Timeline),
		ID:         tidemark.MessageID(r.MessageID),
		Sender:     r.Sender,
		Type:       r.Type,
		Payload:    r.Payload,
		Attributes: tidemark.AttributesFromMap(r.Attributes),
		ClientTime: tidemark.NoTime,
	}
	if r.Withheld != nil {
		return draft, tidemark.Invalid("withheld", "must not be given: the message lacks its content")
	}
	if r.Silent && (r.Revision == nil || !r.Revision.Redacted) {
		return draft, tidemark.Invalid("silent", "is only for a redacted message: give the attribute %s",
			tidemark.SilentAttribute)
	}
	if r.Body != nil {
		if r.Payload != nil {
			return draft, tidemark.Invalid("payload", "must not be given beside body")
		}
		draft.Payload = []byte(*r.Body)
	}
	if r.ClientTime != nil {
		if r.ClientTime.IsZero() {
			return draft, tidemark.Invalid("client_time", "must not be year 1; leave it out if it is not known")
		}
		at, err := tidemark.TimeOf("client_time", *r.ClientTime)
		if err != nil {
			return draft, err
		}
		draft.ClientTime = at
	}
	var err error
	draft.Timer.At, err = endOf("expires_at", r.ExpiresAt)
	return draft, err
}

// endOf converts a time for which 0 means never, and so refuses one that would become 0.
func endOf(field string, at *time.Time) (tidemark.Time, error) {
	if at == nil {
		return 0, nil
	}
	if at.Unix() <= 0 {
		return 0, tidemark.Invalid(field, "must be after the start of 1970; leave it out if there is no such time")
	}
	return tidemark.TimeOf(field, *at)
}

// Message is the inverse of FromMessage, except that a record does not have the digest of a Source.
// It returns a *tidemark.InvalidError for a record without SeqID and server time.
func (r *Record) Message() (m tidemark.Message, err error) {
	if r.SeqID == 0 || r.ServerTime == nil {
		return m, tidemark.Invalid("seq_id", "and server_time must be there: it is no export")
	}
	m.SeqID = tidemark.SeqID(r.SeqID)
	if m.Draft, err = r.UncheckedDraft(); err != nil {
		return m, err
	}
	m.ExpiresAt = m.Timer.At
	m.Timer = tidemark.Timer{}
	m.Thread = tidemark.SeqID(r.ThreadSeqID)
	m.Silent = r.Silent
	if compacted := r.Revises != nil && r.Revises.Compacted; !r.Trimmed && !compacted {
		if err := m.Draft.Validate(""); err != nil {
			return m, err
		}
	}
	if m.ServerTime, err = tidemark.TimeOf("server_time", *r.ServerTime); err != nil {
		return m, err
	}
	if err := parseHash("digest", r.Digest, m.Digest[:]); err != nil {
		return m, err
	}
	if s := r.Source; s != nil {
		m.Source = &tidemark.Source{
			Timeline: tidemark.TimelineID(s.Timeline), SeqID: tidemark.SeqID(s.SeqID), Gone: s.Gone,
		}
	}
	if v := r.Revision; v != nil {
		m.Revision = &tidemark.Revision{
			Number: uint64(v.Revision), SeqID: tidemark.SeqID(v.SeqID), Redacted: v.Redacted, Expired: v.Expired,
		}
		if m.Revision.Time, err = tidemark.TimeOf("revision.time", v.Time); err != nil {
			return m, err
		}
		err := parseHash("revision.original_content_hash", v.OriginalContentHash, m.Revision.Original[:])
		if err != nil {
			return m, err
		}
	}
	if v := r.Revises; v != nil {
		m.Revises = &tidemark.Revises{
			SeqID: tidemark.SeqID(v.SeqID), Number: uint64(v.Revision), Redacted: v.Redacted,
			Superseded: v.Superseded, Gone: v.Gone, Compacted: v.Compacted, Expired: v.Expired,
		}
		err = parseHash("revises.content_hash", v.ContentHash, m.Revises.Content[:])
	}
	return m, err
}

// Previous returns PreviousDigest; zero if there is none.
func (r *Record) Previous() (digest tidemark.Digest, err error) {
	return digest, parseHash("previous_digest", r.PreviousDigest, digest[:])
}

// parseHash leaves the hash zero if text is empty.
func parseHash(field, text string, hash []byte) error {
	if text == "" {
		return nil
	}
	bytes, err := hex.DecodeString(text)
	if err != nil || len(bytes) != len(hash) {
		return tidemark.Invalid(field, "must be %d hexadecimal digits; it is %q", 2*len(hash), text)
	}
	copy(hash, bytes)
	return nil
}

// AppendLine appends the record and a line feed to b.
func (r *Record) AppendLine(b []byte) ([]byte, error) {
	line, done := r.appendPlain(b)
	if !done {
		buffer := bytes.NewBuffer(b)
		encoder := json.NewEncoder(buffer)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(r); err != nil {
			return b, fmt.Errorf("encode message %s of %s: %w", r.MessageID, r.Timeline, err)
		}
		line = buffer.Bytes()
	}
	return append(line[:len(b)], EscapeControls(line[len(b):])...), nil
}
