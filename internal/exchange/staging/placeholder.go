package staging

import (
	"strings"

	"tidemark"
)

// A placeholder holds a thread together whose root is not imported. It has an id of its own, so the root can still
// come with a later import, and the record of the root's deletion does not redact it.
const placeholderPrefix = "tidemark.import.root-"

// PlaceholderID returns the id of the placeholder for a root. It is stored, so it must not change.
func PlaceholderID(root tidemark.MessageID) tidemark.MessageID {
	return tidemark.MessageID(placeholderPrefix + WordsOf(string(root)))
}

// IsPlaceholder reports whether PlaceholderID has made the id.
func IsPlaceholder(id tidemark.MessageID) bool {
	return strings.HasPrefix(string(id), placeholderPrefix)
}

// Placeholder returns the one for the root of a reply, of which nothing is known. It has the time of the reply.
func (e *Entry) Placeholder() *Entry {
	return &Entry{Place: e.Place, Kind: Message, Time: e.Time, Draft: tidemark.Draft{
		Timeline: e.Timeline, ID: PlaceholderID(e.Tagging.To), Type: "text", ClientTime: e.Time,
		Payload: []byte("The first message of this thread is not available."),
	}}
}
