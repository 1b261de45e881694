package hook

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"time"
	"unicode/utf8"

	"tidemark"
	"tidemark/client"
)

// The types of events.
const (
	TypeMessage      = "message"
	TypeRevision     = "revision"
	TypeDeleted      = "deleted"
	TypeParticipants = "participants"
	TypeUndelivered  = "undelivered"
	TypeWithdrawn    = "withdrawn"
	TypeCorrected    = "corrected"
	TypeReacted      = "reacted"
	TypeBadge        = "badge"
	TypePosted       = "posted"
	TypeRetracted    = "retracted"
	TypePresence     = "presence"
	TypeGap          = "gap"
)

// The names of the streams. Only the first two follow the change feed.
const (
	StreamChanges     = "changes"
	StreamUndelivered = "undelivered"
	StreamPresence    = "presence"
	StreamResend      = "resend"
	StreamHeld        = "held"
)

// The reasons of a gap.
const (
	ReasonTrimmed   = "trimmed"
	ReasonHistory   = "history_changed"
	ReasonDamaged   = "archive_damaged"
	ReasonSelection = "selection_changed"
)

// Event is one event. docs/reference/hooks.md says which fields each type has.
type Event struct {
	// ID is the same on each attempt.
	ID       string              `json:"id"`
	Type     string              `json:"type"`
	Timeline tidemark.TimelineID `json:"timeline,omitempty"`
	SeqID    tidemark.SeqID      `json:"seq_id,omitzero,string"`

	Revises    tidemark.SeqID `json:"revises_seq_id,omitzero,string"`
	Superseded bool           `json:"superseded,omitzero"`

	User       string              `json:"user,omitempty"`
	Device     string              `json:"device,omitempty"`
	Role       string              `json:"role,omitempty"`
	Removed    bool                `json:"removed,omitzero"`
	FirstSeqID tidemark.SeqID      `json:"first_seq_id,omitzero,string"`
	Inbox      tidemark.TimelineID `json:"inbox,omitempty"`
	InboxSeqID tidemark.SeqID      `json:"inbox_seq_id,omitzero,string"`

	ChangedAt time.Time `json:"changed_at,omitzero"`
	Actor     string    `json:"actor,omitempty"`

	Message *Message `json:"message,omitempty"`
	Gone    bool     `json:"gone,omitzero"`

	Unread       *uint64 `json:"unread,omitzero"`
	Badge        *uint64 `json:"badge,omitzero"`
	BadgeVersion uint64  `json:"badge_version,omitzero,string"`
	Devices      *int    `json:"devices,omitempty"`

	// Mention is about Message, the next two are about the conversation, and the last two are totals as Badge is.
	Mention        bool   `json:"mention,omitzero"`
	Muted          bool   `json:"muted,omitzero"`
	UnreadMentions uint64 `json:"unread_mentions,omitzero"`
	Mentions       uint64 `json:"mentions,omitzero"`
	MutedMentions  uint64 `json:"muted_mentions,omitzero"`

	// Level is that of a muted conversation.
	Level string `json:"notification_level,omitempty"`
	// Thread and Reacted name the line of a notification: a collapsed thread, or the reactions to a message.
	Thread   tidemark.SeqID `json:"thread_seq_id,omitzero,string"`
	Reacted  tidemark.SeqID `json:"reacted_seq_id,omitzero,string"`
	Reaction string         `json:"reaction,omitempty"`
	// Newest says that a correction is about the last notification of its line.
	Newest bool `json:"newest,omitzero"`
	// Expired says that a timer has recalled the message of a withdrawal.
	Expired bool `json:"expired,omitzero"`

	Reason   string    `json:"reason,omitempty"`
	Stream   string    `json:"stream,omitempty"`
	From     string    `json:"from,omitempty"`
	To       string    `json:"to,omitempty"`
	Restored *Restored `json:"restored,omitempty"`

	// RefusedAs is the SeqID of the event among the refused ones, if it is sent again.
	RefusedAs tidemark.SeqID `json:"-"`
	// OfAll says that Mention is not by name.
	OfAll bool `json:"-"`
}

// Message is a message in an event.
type Message struct {
	ID     tidemark.MessageID `json:"message_id"`
	Sender string             `json:"sender,omitempty"`
	Type   string             `json:"type,omitempty"`
	// Body is a payload that is UTF-8, and Payload any other.
	Body       string            `json:"body,omitempty"`
	Payload    []byte            `json:"payload,omitempty"`
	Attributes map[string]string `json:"attributes,omitempty"`
	Tags       []string          `json:"tags,omitempty"`
	ClientTime time.Time         `json:"client_time,omitzero"`
	ServerTime time.Time         `json:"server_time"`
	Silent     bool              `json:"silent,omitzero"`
	Revision   uint64            `json:"revision,omitzero"`
	Redacted   bool              `json:"redacted,omitzero"`
	ExpiresAt  time.Time         `json:"expires_at,omitzero"`
	Expired    bool              `json:"expired,omitzero"`
	Thread     tidemark.SeqID    `json:"thread_seq_id,omitzero,string"`
}

// Alerts reports whether the event asks for a new notification.
func (e *Event) Alerts() bool { return e.Type == TypeUndelivered || e.Type == TypeReacted }

// Shows reports whether the event puts a message on a user's screen.
func (e *Event) Shows() bool { return e.Alerts() || e.Type == TypeCorrected }

// SetMessage puts a message into the event. nil stands for one that is gone.
func (e *Event) SetMessage(m *client.Message, withoutContent bool) {
	e.Message = nil
	e.Gone = m == nil || m.Source != nil && m.Source.Gone || m.Withheld != nil
	if e.Gone {
		return
	}
	e.Message = &Message{
		ID: m.ID, Sender: m.Sender, Type: m.Type, ClientTime: m.ClientTime, ServerTime: m.ServerTime, Silent: m.Silent,
		ExpiresAt: m.ExpiresAt, Thread: ThreadOf(m),
	}
	if m.Revision != nil {
		e.Message.Revision = m.Revision.Number
		e.Message.Redacted = m.Revision.Redacted
		e.Message.Expired = m.Revision.Expired
	}
	if m.Revises != nil {
		e.Revises = m.Revises.SeqID
		e.Superseded = m.Revises.Superseded
		e.Gone = m.Revises.Gone
		e.Message.Revision = m.Revises.Number
		e.Message.Redacted = m.Revises.Redacted
		e.Message.Expired = m.Revises.Expired
	}
	if withoutContent {
		return
	}
	e.Message.Attributes = m.Attributes
	e.Message.Tags = m.Tags()
	if e.Type == TypeReacted {
		e.Reaction = ReactionOf(m).Key
	}
	if utf8.Valid(m.Payload) {
		e.Message.Body = string(m.Payload)
	} else {
		e.Message.Payload = m.Payload
	}
}

// WithoutContent returns a copy that a redaction need not reach.
func (e Event) WithoutContent() Event {
	if m := e.Message; m != nil {
		e.Message = &Message{ID: m.ID, Sender: m.Sender, ServerTime: m.ServerTime}
	}
	e.Reaction = ""
	return e
}

// IDOf returns an id that depends on its parts alone. Names have no control characters, so the parts cannot run
// into each other.
func IDOf(parts ...any) string {
	hash := sha256.New()
	for _, part := range parts {
		fmt.Fprintln(hash, part)
	}
	return base64.RawURLEncoding.EncodeToString(hash.Sum(nil)[:18])
}

// Restored is the point up to which a restored cluster has the history of its parent.
type Restored struct {
	// Position is in the change feed, after the last change that the backup had.
	Position string `json:"position"`
	// ClusterID, Epoch and LogIndex name the last log entry of the parent that was restored.
	ClusterID string `json:"cluster_id"`
	Epoch     uint32 `json:"epoch"`
	LogIndex  uint64 `json:"log_index,string"`
}
