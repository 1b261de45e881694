package staging

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"

	"tidemark"
)

// Attributes of messages and timelines, as docs/reference/attributes.md defines them.
const (
	ReplyTo       = "reply_to"
	SenderName    = "sender_name"
	ForwardedFrom = "forwarded_from"
	Attachments   = "attachments"
	Mentions      = "mentions"
	Edited        = "edited"
	Topic         = "topic"

	Title       = "title"
	Between     = "between"
	Description = "description"

	// SourceTime has the time of a message that had to get a later server time.
	SourceTime = "tidemark.import.time"
	// SourceWords has Entry.Words if the body is more or other than the main text.
	SourceWords = "tidemark.import.words"
	// SourceMarkup has a hash of the text and the cards before their names and emoji were resolved.
	SourceMarkup = "tidemark.import.markup"
)

// Attachment is an element of the attribute Attachments.
type Attachment struct {
	Name  string `json:"name,omitempty"`
	Title string `json:"title,omitempty"`
	// Type is a media type.
	Type string `json:"type,omitempty"`
	Size int64  `json:"size,omitempty"`
	// URL is an address at the source, and Path one within the export.
	URL  string `json:"url,omitempty"`
	Path string `json:"path,omitempty"`
	// Export names the export, if the path means another file in the next one.
	Export string `json:"export,omitempty"`
	// Missing is FileDeleted or FileHidden if the source has only a placeholder.
	Missing string `json:"missing,omitempty"`
}

// Values of Attachment.Missing.
const (
	FileDeleted = "deleted"
	FileHidden  = "hidden"
)

// WordsOf returns the value of Entry.Words for a text. It is stored, so it must not change.
func WordsOf(text string) string {
	hash := sha256.Sum256([]byte(text))
	return hex.EncodeToString(hash[:8])
}

// Content returns a hash of what a message says. It leaves out the times, the tags, the salt, SourceMarkup and
// SenderName.
func Content(d tidemark.Draft) tidemark.ContentHash {
	var kept tidemark.Attributes
	for _, attribute := range d.Attributes {
		switch attribute.Key {
		case SenderName, SourceTime, SourceMarkup, tidemark.TagsAttribute, tidemark.SaltAttribute:
		default:
			kept = append(kept, attribute)
		}
	}
	d.Attributes = kept
	d.ClientTime = tidemark.NoTime
	return d.Hash(tidemark.HashPayload(d.Payload))
}

// Says reports whether a stored message has the type, body and attributes of the entry. For a messenger's export it
// ignores what differs between two exports of one message. It always ignores the tags and the salt.
func (e *Entry) Says(kind string, payload []byte, attributes map[string]string) bool {
	return kind == e.Type && string(payload) == string(e.Payload) &&
		maps.Equal(e.lasting(maps.Clone(attributes)), e.lasting(e.Attributes.Map()))
}

// AppendCompared appends all of a message that an update compares with a stored one.
func (e *Entry) AppendCompared(b []byte) []byte {
	compared := Entry{
		Draft: e.Draft, Time: e.Time, Tagging: e.Tagging, Reactions: e.Reactions, AllReactions: e.AllReactions,
	}
	compared.Attributes = tidemark.AttributesFromMap(e.lasting(e.Attributes.Map()))
	return appendEntry(b, &compared)
}

// lasting removes the attributes that Says ignores.
func (e *Entry) lasting(attributes map[string]string) map[string]string {
	delete(attributes, SenderName)
	delete(attributes, SourceTime)
	delete(attributes, tidemark.TagsAttribute)
	delete(attributes, tidemark.SaltAttribute)
	if e.Words == "" {
		return attributes
	}
	for _, key := range []string{ForwardedFrom, Mentions, Edited, Topic, SourceMarkup} {
		delete(attributes, key)
	}
	var files []Attachment
	if list := attributes[Attachments]; list != "" && json.Unmarshal([]byte(list), &files) == nil {
		for i := range files {
			files[i].Path = ""
			files[i].Export = ""
		}
		list, _ := json.Marshal(files) // Texts and numbers always encode.
		attributes[Attachments] = string(list)
	}
	return attributes
}

// HasWordsOf reports whether a stored message was made of the same main text as the entry.
func (e *Entry) HasWordsOf(payload []byte, attributes map[string]string) bool {
	return e.Words != "" && (e.Words == attributes[SourceWords] || e.Words == WordsOf(string(payload)))
}

// identity is equal for two entries of an input that are one message.
func (e *Entry) identity() tidemark.ContentHash {
	if e.Words == "" {
		return Content(e.Draft)
	}
	return Content(tidemark.Draft{Sender: e.Sender, Payload: []byte(e.Words)})
}
