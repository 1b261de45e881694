// Package record declares the data of a device, and the format of its store. Package device gives the types that apps
// use their public names, so their fields and methods are a promise.
package record

import "time"

// Config says whose replica it is, and how patient. User and Device are required.
type Config struct {
	User, Device string
	// A timeline in which the user has a dialog is a conversation: its messages are taken out of the inbox, which keeps
	// only a reference to them. Other entries of the inbox arrive as its own messages. Conversations begins the id of
	// each timeline that is a conversation even without a dialog; by default "conv/".
	Conversations string
	// MaxAttempts and MaxAge end the sending of an operation, by whichever comes first. 0 is no bound.
	MaxAttempts int
	MaxAge      time.Duration
	// Migrations are those of the app's own records, the oldest first. Their keys begin with "x". Only ever add one.
	Migrations []Migration
	// MaxBehind, if not 0, is the most messages that the inbox or a followed conversation catches up with. The
	// conversations in the background share that many. Beyond it the device goes on at the end and tells Skipped:
	// windows fetch what they show, and consumers miss what is skipped. In version 1 of the protocol every entry
	// counts, and a skip drops what is stored of the conversation.
	MaxBehind uint64
	// OverwritingEdits sends edits without a condition. Otherwise each gets the ExpectedRevision of the message as the
	// device has it.
	OverwritingEdits bool
	// WithoutPushes keeps the device from following its own inbox, inbox/USER/DEVICE, from the first message on, and
	// "broadcast" from its first connection on. Otherwise their messages arrive, and they are no conversations.
	WithoutPushes bool
	// AdoptCopy lets the store of another device of the user go on as this one. Its operations wait for the user.
	AdoptCopy bool
	// MaxStoreBytes, if not 0, bounds the stored entries. Beyond it the largest timelines lose their oldest ones, which
	// windows fetch again. What cannot be fetched again stays, and so does what the latest windows show.
	MaxStoreBytes int64
}
