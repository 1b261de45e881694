package device

import "tidemark/device/internal/record"

// The parts of a replica share these types, so package record declares them. It describes each field and constant.

// Config says whose replica it is, and how patient. User and Device are required. See [record.Config].
type Config = record.Config

// Store keeps values by keys, in the order of their bytes. One account of one device has one. Its methods are safe for
// concurrent use. See [record.Store].
type Store = record.Store

// Batch is one transaction. Deletes come first. See [record.Batch].
type Batch = record.Batch

// Migration adds to a batch what turns a store of one layout into the next. See [record.Migration].
type Migration = record.Migration

// Interval is the SeqIds from First to Last, both included. It is empty if Last is less than First. See
// [record.Interval].
type Interval = record.Interval

// Intervals are in rising order. None is empty, and no two touch. Methods return new ones. See [record.Intervals].
type Intervals = record.Intervals

// Priority says how a timeline is kept up to date. See [record.Priority].
type Priority = record.Priority

// The values of Priority.
const (
	Background = record.Background
	Followed   = record.Followed
	OnScreen   = record.OnScreen
)

// Doubt is internal. It says why a timeline is compared with the cluster's. See [record.Doubt].
type Doubt = record.Doubt

// The values of Doubt.
const (
	NoDoubt   = record.NoDoubt
	Suspected = record.Suspected
	Restored  = record.Restored
)

// Timeline is what a device knows of one timeline. All of it is stored in the same transaction as its messages. See
// [record.Timeline].
type Timeline = record.Timeline

// Audience is internal. It says who could read what the device has written in a timeline. See [record.Audience].
type Audience = record.Audience

// Selection is internal. It is what a device remembers of the views with one filter. See [record.Selection].
type Selection = record.Selection

// Thread is a collapsed thread that the user follows, and that has unread replies. See [record.Thread].
type Thread = record.Thread

// Dialog is internal. It is what the cluster has last said of the user's settings. Apps show the fields of Timeline,
// which include what the user has changed since. See [record.Dialog].
type Dialog = record.Dialog

// DialogUpdate changes the user's settings in a conversation. A field that is nil changes nothing. See
// [record.DialogUpdate].
type DialogUpdate = record.DialogUpdate

// Kind is what an Operation does. See [record.Kind].
type Kind = record.Kind

// The values of Kind.
const (
	Append = record.Append
	Edit   = record.Edit
	Recall = record.Recall
	Leave  = record.Leave
)

// State is how far an Operation has come. See [record.State].
type State = record.State

// The values of State.
const (
	Queued   = record.Queued
	Sending  = record.Sending
	Sent     = record.Sent
	Rejected = record.Rejected
	Unknown  = record.Unknown
)

// Operation is something that the user has done, from then until the timeline has it. See [record.Operation].
type Operation = record.Operation

// EventKind is what an Event is about. See [record.EventKind].
type EventKind = record.EventKind

// The values of EventKind.
const (
	Arrived        = record.Arrived
	Loaded         = record.Loaded
	Revised        = record.Revised
	Trimmed        = record.Trimmed
	Deleted        = record.Deleted
	Diverged       = record.Diverged
	Damaged        = record.Damaged
	HistoryChanged = record.HistoryChanged
	Unread         = record.Unread
	Outbox         = record.Outbox
	Removed        = record.Removed
	Refused        = record.Refused
	News           = record.News
	Joined         = record.Joined
	Changed        = record.Changed
	Left           = record.Left
	Skipped        = record.Skipped
	Expired        = record.Expired
)

// Event is something that the app is told, after it was stored. Its kind says which fields it has. Nobody may change
// what they point to. See [record.Event].
type Event = record.Event

// Output is internal. It is the result of a step of a Replica. See [record.Output].
type Output = record.Output

// Stats count what a replica has done since it was opened. See [record.Stats].
type Stats = record.Stats

// View says which messages a window has. None has reactions. See [record.View].
type View = record.View

// Window is a part of a timeline in which no message of its View is missing. See [record.Window].
type Window = record.Window

// Errors of Open. After either, Wipe makes the store usable again: the cluster has everything but the outbox.
var (
	ErrCorrupt = record.ErrCorrupt
	ErrNewer   = record.ErrNewer
)

// ErrOtherAccount refuses the store of another user or device.
var ErrOtherAccount = record.ErrOtherAccount
