// Package participation judges what the users of conversations have received: nobody gets what was written outside
// its participation, and nobody misses what was written inside.
//
// Every join and removal carries a message, which is in the same log entry. The message ids of a room, read at the
// end, therefore say which changes took effect and where, also those whose outcome no client has learned. The checker
// replays them on a model of its own, and never asks the cluster who is a participant.
package participation

import (
	"time"

	"tidemark"
	"tidemark/jepsen/history"
)

// Record is all that the clients of a run have done and seen. Times count from the start of the run.
type Record struct {
	Writes        []Write
	Reads         []Read
	Subscriptions []Subscription
	Inboxes       []Inbox
	Marks         []Mark
	Signals       []Signal
	Rooms         map[string]Log
}

// Log is a room as an admin reads it after everything else.
type Log struct {
	// IDs has the message id of SeqId n at n-1.
	IDs []string
	// End is the SeqId up to which the devices were given time to catch up. A write with an unknown outcome may follow.
	End uint64
}

// Call is what all operations have. Denied says that it ended with PERMISSION_DENIED.
type Call struct {
	Room, User   string
	Began, Ended time.Duration
	Denied       bool `json:",omitempty"`
}

// Kind says what a Write does.
type Kind string

// The kinds of writes. A Join also changes a participant.
const (
	Join   Kind = "join"
	Remove Kind = "remove"
	Append Kind = "append"
	Edit   Kind = "edit"
	Recall Kind = "recall"
)

// Write is one attempt to add an entry to a room. Its User is empty for the backend, which may do everything.
type Write struct {
	Call
	// ID is the message id and also in the text, so each text names the write that it comes from.
	ID   string
	Kind Kind
	// Subject joins or is removed. It joins with Role, and with History it sees the room from SeqId 1.
	Subject string                   `json:",omitempty"`
	Role    tidemark.ParticipantRole `json:",omitempty"`
	History bool                     `json:",omitempty"`
	// Target is the message that is edited or recalled.
	Target  uint64 `json:",omitempty"`
	Outcome history.Outcome
	Reason  string `json:",omitempty"`
	// Seq is the acknowledged SeqId.
	Seq uint64 `json:",omitempty"`
	// After is the append that this one was sent behind, while that had no answer.
	After string `json:",omitempty"`
	// Echoed says that the answer stood for the delivery to the sender's device.
	Echoed bool `json:",omitempty"`
}

// Entry is an entry of a room as a user has received it.
type Entry struct {
	Seq  uint64
	Text string `json:",omitempty"`
	At   time.Duration
	// Skip makes it the notice that a subscription goes on at Seq.
	Skip bool `json:",omitempty"`
}

// Read asks for the oldest or the newest Limit entries of a room. Only answers and denials are recorded.
type Read struct {
	Call
	Newest bool
	Limit  uint64
	// Local allows an old state. Other reads are linearizable.
	Local bool
	// Last is the last SeqId of the room in the state that has answered.
	Last    uint64
	Entries []Entry
	// MayBeShort says that the page has has_more and the cluster an archive, which may end a page before its limit.
	MayBeShort bool `json:",omitempty"`
}

// Subscription follows a room on one connection. Each user has one device, which goes on after what it has.
type Subscription struct {
	Call
	After   uint64
	Entries []Entry
	// Open lets it leave out what the inbox brings. ByInbox is the last entry that the device has taken from there.
	Open    bool   `json:",omitempty"`
	ByInbox uint64 `json:",omitempty"`
}

// Mark is a linearizable read of a device's delivered mark in its inbox.
type Mark struct {
	User string
	// Stored is the answer. Confirmed and Reported are the highest marks of the device's reports before it.
	Confirmed, Stored, Reported uint64
}

// Signal is one that a device has got. Both calls begin with their sessions, because a gateway judges a signal by the
// rights that it has learned since then.
type Signal struct{ Sent, Got Call }

// Inbox is a part of a user's inbox.
type Inbox struct {
	User string
	// Whole says that it goes from the first entry to at least the End of each room.
	Whole   bool
	Entries []Delivery
}

// Delivery is an entry of an inbox: a reference to an entry of a room, or else an event.
type Delivery struct {
	Entry
	Room string
	// Event is "removed", or "joined" or "changed" with the role and the first SeqId: "joined writer 7".
	Event string `json:",omitempty"`
}

// File is the name of the record in the folder of a run.
const File = "participants.json.gz"
