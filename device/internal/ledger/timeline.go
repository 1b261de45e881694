package ledger

import (
	"tidemark"
	"tidemark/device/internal/record"
)

// Timeline is a stored timeline with the notes that the parts leave for each other.
type Timeline struct {
	record.Timeline
	// Wanted is history that the app has asked for.
	Wanted record.Intervals
	// Uncounted says that Unread has to be counted again in this step.
	Uncounted bool
	// Overtaken says that the cluster's read mark or the floor has risen since it was last asked for the count.
	Overtaken bool
	// NextFloor is the floor of a dialog that came during a doubt. It would remove what the verify has to compare.
	NextFloor uint64
	// Unseen says that the next count is asked for with a preview. Previewed is the last SeqId at the last one.
	Unseen    bool
	Previewed uint64
	// PreviewAt is when the cluster will have expired a message that may have been the preview, by its clock; or 0.
	PreviewAt int64
	// Found are the unsent changes that the store was opened with.
	Found record.Changes
	// FreshRead says that the user has read on since the store was opened, and since the mark was last due to be sent.
	FreshRead bool
	// Turn counts the changes that make the answers under way worthless.
	Turn int
	// Returned says that a restore may have undone the user's removal, and the app has not been told.
	Returned bool
	// ExpiryDue is when the next entry expires. The inbox has no copy of an entry before the SeqId CopiesFrom.
	ExpiryDue  int64
	CopiesFrom uint64
	Withheld   Withholding
	// Brought counts the entries of the hole that the inbox has had. They have counted against its allowance already.
	Brought uint64
	// Untold are entries above Complete whose reactions, or the counts of those, have come too early.
	Untold record.Intervals
	// BeforeContent is where the inbox ended before a new device had any message of a conversation.
	BeforeContent uint64
	Viewing
	Access
	// shelves are those that the store has, by their keys.
	shelves map[string]shelf
}

// Access holds for one connection and one participation.
type Access struct {
	Refusals
	// Heard says that a subscription has told where the timeline ends.
	Subscribed, Heard bool
	// Probed says that the user's cursor was asked for.
	Probed bool
	// Unaccounted says that a conversation has left the list, and the inbox has not said why.
	Unaccounted bool
	// MovedBack says that this connection has made or seen a rewind of the read mark. A receipt may be older than that.
	MovedBack bool
	// Lowers says that the unsent rewind is known to be below the cluster's mark, and so counts in Dialog.Rewinds.
	Lowers bool
	Subscription
	// Allowance is nil unless the timeline is too far behind.
	Allowance *Allowance
}

// Subscription describes the last one that the device has asked for.
type Subscription struct {
	// Unwatched marks that of a channel in the background. GetsCounts marks an open one without reactions.
	WithoutReactions, Unwatched, GetsCounts bool
}

// Allowance says how many Messages up to the SeqId Last a timeline takes. If there are more, it skips them.
type Allowance struct {
	Last, Messages uint64
	// Streamed says that a subscription may still bring some of them.
	Streamed bool
	// NewestMillis is the server time of the newest message whose revisions the device needs.
	NewestMillis int64
}

// Refusals hold until the user's grants or role change, at the longest.
type Refusals struct {
	// Refused stops all requests, and the next three only their own.
	Refused, Unfollowable, Unackable, Unsettable bool
	// Resubscribed says that a refused subscription was tried again.
	Resubscribed bool
}

// Asked is a timeline in a request.
type Asked struct {
	*Timeline
	at int
}

// Asked notes the turn of a timeline for a request.
func (t *Timeline) Asked() Asked { return Asked{t, t.Turn} }

// AskedOf is Asked for each timeline.
func AskedOf(timelines []*Timeline) []Asked {
	all := make([]Asked, len(timelines))
	for i, t := range timelines {
		all[i] = Asked{t, t.Turn}
	}
	return all
}

// Current reports whether the answer still counts.
func (a Asked) Current() bool { return a.at == a.Turn }

// Frozen reports whether messages have to wait.
func (t *Timeline) Frozen() bool {
	return t.Doubt != record.NoDoubt || t.FromNow || t.JoinedMillis != 0
}

// First returns the first SeqId that the app may see.
func (t *Timeline) First() uint64 { return max(t.Floor, t.Expired+1) }

// EndOf returns when an entry with a server time expires, or 0 without a lifetime.
func (t *Timeline) EndOf(millis int64) int64 {
	if lifetime := tidemark.LifetimeOf(t.Attributes); lifetime > 0 {
		return millis + lifetime.Milliseconds()
	}
	return 0
}

// Want has the visible part of an interval pulled.
func (t *Timeline) Want(i record.Interval) {
	t.Wanted = t.Wanted.With(record.Span(max(i.First, t.First()), min(i.Last, t.Complete)))
}

// Lacking returns what the app has asked for, and the store lacks.
func (t *Timeline) Lacking() record.Intervals {
	t.Wanted = record.Difference(t.Wanted, t.Intervals)
	return t.Wanted
}

// HasContent reports whether the device stores any message of the timeline.
func (t *Timeline) HasContent() bool { return len(t.Intervals) > 0 || t.Newest != nil }

// WithContent returns the conversations of which the device stores any message.
func (l *Ledger) WithContent() (all []*Timeline) {
	for id, t := range l.Timelines {
		if t.HasContent() && l.IsConversation(id) {
			all = append(all, t)
		}
	}
	return all
}

// MayMissRecalls notes that the entries up to a SeqId may have recalls that the inbox does not bring.
func (t *Timeline) MayMissRecalls(upTo uint64) {
	if upTo > t.Complete {
		t.Unreached = max(t.Unreached, upTo)
	}
}

// HasUnsentMarks reports whether the cluster's count is not the user's yet.
func (t *Timeline) HasUnsentMarks() bool {
	return !t.Unackable && (t.Read > t.ReadAcked || t.UnsentRead > 0 || t.Rewound || t.Cleared > 0)
}

// LastStored returns the SeqId of the last stored entry, or 0.
func (t *Timeline) LastStored() uint64 {
	if len(t.Intervals) == 0 {
		return 0
	}
	return t.Intervals[len(t.Intervals)-1].Last
}

// Reach is Complete, or the end of a page that a window has fetched ahead of the stream.
func (t *Timeline) Reach() uint64 { return max(t.Complete, t.LastStored()) }

// NoteQuiet takes reactions that the stream passes.
func (t *Timeline) NoteQuiet(run record.Interval) {
	if t.QuietRun.Last > 0 && t.QuietRun.Last+1 == run.First {
		run.First = t.QuietRun.First
	}
	if t.QuietReactions {
		t.QuietRun = run
	}
}

// PassesOnlyReactions reports whether a mark would rise, and pass nothing but quiet reactions.
func (t *Timeline) PassesOnlyReactions(from, to uint64) bool {
	return from < to && t.QuietRun.First <= from+1 && to <= t.QuietRun.Last
}
