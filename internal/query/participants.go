package query

import (
	"fmt"
	"strings"

	"tidemark"
)

// Binding says how far a call's rights in a timeline depend on the participation of a user. Where they do, a
// participant gets the timeline from its first SeqID on, and anybody else gets nothing. A greater binding allows no
// more. The values are in the Raft log: never renumber them.
type Binding uint8

const (
	// Whole gives all of the timeline, whoever takes part. It is for services and operators.
	Whole Binding = iota
	// IfKnown depends on the participation if the user takes part, or was removed.
	IfKnown
	// InConversations depends on it if the timeline has ever had participants. It is for frontends.
	InConversations
	// AsParticipant always depends on it. It is for the user's own token.
	AsParticipant
	// Never gives nothing.
	Never
)

// In returns what the binding means in a timeline. An inbox never has participants, which spares the look-ups.
func (b Binding) In(id tidemark.TimelineID) Binding {
	if (b == IfKnown || b == InConversations) && strings.HasPrefix(string(id), tidemark.InboxPrefix) {
		return Whole
	}
	return b
}

// OwnerOf returns the user of an inbox, such as bob for inbox/bob and inbox/bob/phone, or "" for any other timeline.
func OwnerOf(id tidemark.TimelineID) string {
	name, isInbox := strings.CutPrefix(string(id), tidemark.InboxPrefix)
	if !isInbox {
		return ""
	}
	user, _, _ := strings.Cut(name, "/")
	return tidemark.UserOf(user)
}

// ErrNamedOutsider refuses a call in the name of a user who does not take part in a conversation.
var ErrNamedOutsider = fmt.Errorf("%w: the user whom the call names is no participant: add that user first",
	tidemark.ErrPermissionDenied)

// Viewer says what a caller's reads leave out. The zero value sees everything.
type Viewer struct {
	// User is the user whom the call names if Named is set, and otherwise the caller.
	User  tidemark.Principal
	Named bool
	// Binding returns the binding in a timeline. It must not wait, and is nil if that is always Whole.
	Binding func(tidemark.TimelineID) Binding
	// Rights is the same for two viewers only if Binding is. If it is empty, nothing is cached for the viewer.
	Rights string
	// Withholding is nil while expired content is removed on time.
	Withholding *Withholding
}

// Sight reads a store as one Viewer sees it, or as it is. Each call judges the participation in the view that it
// reads from, so no answer has anything that was written after a removal.
//
// A limited timeline looks as if it was trimmed at the participant's first SeqID. If the viewer is no participant,
// the error is tidemark.ErrPermissionDenied, whether the timeline exists or not. Listings mark it as hidden instead.
type Sight interface {
	Read(Range) (Page, error)
	ReadSync(SyncQuery) (SyncPage, error)
	Compare(tidemark.TimelineID, []Point) (Comparison, tidemark.Head, uint64, error)
	Get(tidemark.TimelineID, tidemark.SeqID) (tidemark.Message, uint64, error)
	GetByID(tidemark.TimelineID, tidemark.MessageID) (tidemark.Message, uint64, error)
	Explain(timeline tidemark.TimelineID, seq tidemark.SeqID, id tidemark.MessageID, limit int) (Explained, error)
	Describe(tidemark.TimelineID) (TimelineInfo, uint64, error)
	// Feed withholds as the other reads do, but does not judge participation.
	Feed(ChangesQuery) (FeedPage, error)

	CursorsByTimeline(timeline tidemark.TimelineID, readAtLeast tidemark.SeqID, after tidemark.ReaderID,
		limit int) (CursorPage, error)
	CountCursors(timeline tidemark.TimelineID, readAtLeast tidemark.SeqID) (count, applied uint64, err error)
	CursorsByReader(reader tidemark.ReaderID, after uint64, limit int) (CursorPage, error)
	CursorsIn(reader tidemark.ReaderID, timelines []tidemark.TimelineID) (CursorPage, error)
	Conversations(reader tidemark.ReaderID, after *Activity, limit int) (CursorPage, error)

	ParticipantSight
	DialogSight
	TagSight
	ThreadSight
	ReceiptSight
}

// ParticipantSight is the part of a Sight that is about participants.
type ParticipantSight interface {
	// Sees returns the error that a read of the first hidden one of the timelines would get, or nil.
	Sees([]tidemark.TimelineID) error
	// Participants pages those of a timeline in byte order of the users, after one of them ("" for the start).
	Participants(timeline tidemark.TimelineID, after tidemark.Principal, limit int) (ParticipantPage, error)
	// Previews returns a preview for each cursor of a page of one reader, as far as maxBytes go, and at least one.
	Previews(page *CursorPage, maxBytes int) ([]Preview, error)
}

// ParticipantPage is one page of the participants of a timeline, or of the participations of a user.
type ParticipantPage struct {
	Participants []tidemark.Participant
	// Conversation is that of the timeline. It is zero in the page of a user.
	Conversation tidemark.Conversation
	// RecipientsVersion is that of the timeline's recipient set, or 0.
	RecipientsVersion uint64
	// More reports that further participants follow.
	More bool
	// Applied is a log index that covers everything in the page.
	Applied uint64
}

// Preview is what a list of conversations shows of one.
type Preview struct {
	// Newest is the newest message that the reader may see and that is not silent, or nil.
	Newest     *tidemark.Message
	Attributes tidemark.Attributes
	// Role is that of the reader's user, or 0.
	Role tidemark.ParticipantRole
	// LastDigest is the digest of the timeline's last entry, unless that is Newest. Only a dialog's preview has it.
	LastDigest tidemark.Digest
	// Joined is when the user's participation began, if it has a Role. Only a dialog's preview has it, and Counts.
	Joined tidemark.Time
	Counts DialogCounts
}

// DialogCounts tell a device whether a dialog was changed since it last saw it. They begin at 0 with the dialog.
type DialogCounts struct {
	// Settings counts the commands that have changed a setting or a followed thread. Rewinds counts those that have
	// moved the read mark back.
	Settings, Rewinds uint64
}

// Trace is what one timeline has of a user.
type Trace struct {
	Timeline tidemark.TimelineID
	// Sent are messages of the user that are not redacted.
	Sent []tidemark.SeqID
	// Readers are the user and those of its devices that have a cursor.
	Readers []tidemark.ReaderID
	// Recipient reports that the recipient set has the user's inbox.
	Recipient bool
}

// TracePosition is where a search for traces continues. The zero value is the start.
type TracePosition struct {
	// Number is that of a timeline. Silent says that only its silent messages are left.
	Number uint64
	Silent bool
	// Seq is the first entry to look at, or 0 if nothing of the timeline was looked at.
	Seq tidemark.SeqID
}

// TracePage is one step of a search for traces. It may have none although more follow.
type TracePage struct {
	Traces []Trace
	// Next is where the search continues, if More is set.
	Next TracePosition
	More bool
	// Timelines is the highest number of a timeline.
	Timelines uint64
	Applied   uint64
}

// Searched returns how many timelines lie before Next.
func (p *TracePage) Searched() uint64 { return min(p.Next.Number-1, p.Timelines) }
