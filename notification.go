package tidemark

import (
	"fmt"
	"slices"
)

// NotificationLevel says which messages of a dialog notify its user. The values are stored: never renumber them.
type NotificationLevel uint8

// Each level but the first mutes the dialog.
const (
	NotifyEverything NotificationLevel = iota + 1
	// NotifyMentions lets mentions of the user and of all through. A plain mute has this level.
	NotifyMentions
	// NotifyNamedMentions lets only mentions of the user through.
	NotifyNamedMentions
	NotifyNothing
)

// NotifyAttribute has the name of the level in the setting of a mute, if that is above NotifyMentions.
const NotifyAttribute = "tidemark.notify"

var levelNames = [...]string{"", "everything", "mentions", "named-mentions", "nothing"}

// ParseNotificationLevel returns the level with a name, or an *InvalidError that names field.
func ParseNotificationLevel(field, name string) (NotificationLevel, error) {
	i := slices.Index(levelNames[:], name)
	if i <= 0 {
		return 0, Invalid(field, "is %q; it must be everything, mentions, named-mentions or nothing", name)
	}
	return NotificationLevel(i), nil
}

// String returns the name of the level. It is empty for the zero value.
func (l NotificationLevel) String() string {
	if l > NotifyNothing {
		return fmt.Sprintf("level %d", uint8(l))
	}
	return levelNames[l]
}

// MessagePlace names a message.
type MessagePlace struct {
	Timeline TimelineID
	SeqID    SeqID
}

// Attention says whether a message calls for a notification of a user, whatever the level of the dialog.
type Attention uint8

const (
	// AttentionDue says that none of the user's marks covers the message.
	AttentionDue Attention = iota + 1
	// AttentionRead says that a read mark covers it: that of the dialog, or that of its collapsed thread.
	AttentionRead
	// AttentionNone says that it is not for the user, such as a reply in a thread that the user does not follow.
	AttentionNone
)
