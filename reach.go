package tidemark

import "fmt"

// Reach is how far a message has come on its way to a user. No value tells whom the user has blocked.
type Reach uint8

// The values equal those of the API.
const (
	// ReachNeverTookPart says that the user is no participant, and that no removal is on record.
	ReachNeverTookPart Reach = iota + 1
	// ReachRemoved says that the user was removed from the conversation.
	ReachRemoved
	// ReachJoinedLater says that the message is before the first one that the user may see.
	ReachJoinedLater
	// ReachMarkedAtJoin says that the message is history from before the join, for which marks are no receipt.
	ReachMarkedAtJoin
	// ReachCleared says that the message is before the user's floor.
	ReachCleared
	// ReachNotFetched says that no device has fetched the message from its timeline, and that the caller may not read
	// the user's inbox.
	ReachNotFetched
	// ReachNotInInbox says that the message was not delivered to the user's inbox, and that no device has fetched it.
	ReachNotInInbox
	// ReachInInbox says that the message was delivered to the user's inbox, and that no device has fetched it.
	ReachInInbox
	// ReachDelivered says that a device of the user has stored the message.
	ReachDelivered
	// ReachRead says that the user has read the message.
	ReachRead
)

var reachNames = [...]string{
	"", "never-took-part", "removed", "joined-later", "marked-at-join", "cleared", "not-fetched", "not-in-inbox",
	"in-inbox", "delivered", "read",
}

// String returns the name of the value. It is empty for the zero value.
func (r Reach) String() string {
	if r > ReachRead {
		return fmt.Sprintf("reach %d", uint8(r))
	}
	return reachNames[r]
}
