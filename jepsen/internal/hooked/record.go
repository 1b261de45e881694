// Package hooked judges what a backend has heard from a hook: each message at least once and in its timeline's order,
// an undelivered event for exactly those that no device has stored in time, and in the end each true badge. It also is
// that backend.
//
// All times are those of this machine's clock, which the nodes' clocks must follow.
package hooked

import (
	"fmt"
	"time"

	"tidemark/jepsen/history"
)

// Record is what the clients of a run have done, and what the receiver has taken.
type Record struct {
	// Delay is the hook's --undelivered-after.
	Delay time.Duration
	// Appends are those that were acknowledged.
	Appends []Append
	Acks    []Ack
	// Arrivals are in the order in which the receiver took them.
	Arrivals []Arrival
	// Rooms, Inboxes and Refused are read after everything else. Inboxes are by user, and Refused has the events that
	// the hook has kept for its operator.
	Rooms   map[string]Room
	Inboxes map[string][]Entry
	Refused []Event
	// Badges are the totals of the users when the last arrival was read.
	Badges map[string]uint64
}

// Place is that of a message.
type Place struct {
	Room string
	Seq  uint64
}

// Append is an acknowledged message.
type Append struct {
	Place
	ID string
}

// Room is a conversation.
type Room struct {
	// Messages has that with the SeqId n at n-1.
	Messages []Message
	// End is the SeqId up to which the hook was given time. An append with an unknown outcome may follow.
	End uint64
}

// Message is a message of a room. Its ID is also its text.
type Message struct {
	ID string
	// User has sent it.
	User string
	// Poison is refused by the receiver.
	Silent, Poison bool `json:",omitempty"`
	ServerTime     time.Time
}

// Entry is a message in an inbox.
type Entry struct {
	Place
	InboxSeq uint64
}

// Ack is one attempt of a device to say that it has stored a room up to a SeqId, or its inbox if Room is empty.
type Ack struct {
	User string
	Place
	Began, Ended time.Time
	Outcome      history.Outcome
	// Read says that the user has also read it.
	Read bool `json:",omitempty"`
}

// The types of events that are judged, and the type of message that the receiver refuses.
const (
	TypeMessage     = "message"
	TypeUndelivered = "undelivered"
	TypeWithdrawn   = "withdrawn"
	TypeBadge       = "badge"
	TypePoison      = "poison"
)

// Event is the part of an event that is judged, as docs/reference/hooks.md describes it.
type Event struct {
	ID           string `json:"id"`
	Type         string `json:"type"`
	Room         string `json:"timeline"`
	Seq          uint64 `json:"seq_id,string"`
	User         string `json:"user,omitempty"`
	First        uint64 `json:"first_seq_id,string,omitempty"`
	Badge        uint64 `json:"badge,omitempty"`
	BadgeVersion uint64 `json:"badge_version,string,omitempty"`
	Message      struct {
		ID   string `json:"message_id"`
		Type string `json:"type"`
		Body string `json:"body"`
	} `json:"message"`
}

// Arrival is a request that the receiver has taken, whatever it has answered.
type Arrival struct {
	At     time.Time
	Events []Event
	// Invalid says what is wrong with the request's signature or form.
	Invalid string `json:",omitempty"`
}

// File is the name of the record in the folder of a run.
const File = "hooks.json"

// Counts say how much a run has given the checker to judge.
type Counts struct {
	// Messages and Undelivered count different events, and Repeated the arrivals of one after its first.
	Messages, Undelivered, Repeated, Refused int
	// Stored counts the inbox entries that must not begin an undelivered event, and Missed those that need one.
	Stored, Missed int
}

// Idle reports whether a rule had nothing to judge.
func (c Counts) Idle() bool { return c.Messages == 0 || c.Stored == 0 || c.Missed == 0 }

func (c Counts) String() string {
	return fmt.Sprintf("%d message events, %d undelivered events, %d repeated, %d refused; "+
		"%d inbox entries stored in time, %d missed",
		c.Messages, c.Undelivered, c.Repeated, c.Refused, c.Stored, c.Missed)
}
