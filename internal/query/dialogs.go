package query

import "tidemark"

// DialogNews says that a command has changed a dialog in a way that the user's inbox need not show.
type DialogNews struct {
	// Index is that of the log entry, and Command the number of the command in it.
	Index    uint64
	Command  int
	Timeline tidemark.TimelineID
	// User is empty for all users who have a dialog in the timeline.
	User tidemark.Principal
	Kind NewsKind
	// Number is that of the timeline. News of one user's dialog has none.
	Number uint64
}

// NewsKind says what DialogNews is about.
type NewsKind uint8

const (
	// NewsChanged is any change.
	NewsChanged NewsKind = iota
	// NewsPosted is only about a new entry of the timeline.
	NewsPosted
	// NewsTrimming is a step of a trim that has not reached its end.
	NewsTrimming
	// NewsPolled and NewsUnpolled are no changes: they say that User has begun or ceased to poll the timeline Number.
	NewsPolled
	NewsUnpolled
)

// DialogScope selects the dialogs of a user that a call is about.
type DialogScope struct {
	User   tidemark.Principal
	Prefix string
	// Binding says how far the caller may see the user's cursor in a timeline. It is nil if that is always Whole.
	Binding func(tidemark.TimelineID) Binding
	// Rights is the same for two scopes only if Binding is.
	Rights string
}

// BindingIn returns the binding in a timeline.
func (s *DialogScope) BindingIn(id tidemark.TimelineID) Binding {
	if s.Binding == nil {
		return Whole
	}
	return s.Binding(id)
}

// Covers reports whether the scope has the user's dialog in a timeline while the user takes part in it.
func (s *DialogScope) Covers(id tidemark.TimelineID) bool {
	return id.HasDialogs() && id.SelectedBy(s.Prefix) && s.BindingIn(id) != Never
}

// DialogPoint is a moment in the history of a user's dialogs. The zero value is before all of them.
type DialogPoint struct {
	// Index is an applied index, and Inbox the last SeqID that the user's inbox had there.
	Index uint64
	Inbox tidemark.SeqID
}

// DialogSync is what a client has of a user's dialogs. The zero value is nothing.
type DialogSync struct {
	// Since is the point as of which it has all of them, and Totals are those of that point.
	Since  DialogPoint
	Totals tidemark.UnreadTotals
	// Between two pages, it has the timelines up to the number After as of Next.
	Next  DialogPoint
	After uint64
}

// DialogPlace is the sort key of a list. The greatest comes first.
type DialogPlace struct {
	Pinned bool
	Activity
}

// DialogQuery asks for a page of dialogs. It has at least one, even beyond MaxBytes.
type DialogQuery struct {
	DialogScope
	Limit, MaxBytes int
	WithPreviews    bool
}

// DialogPage is a page of a list, or of what has changed.
type DialogPage struct {
	Dialogs []tidemark.Dialog
	// Previews are parallel to Dialogs, if they were asked for.
	Previews []Preview
	// Totals is zero in a page of changes that has More.
	Totals  tidemark.UnreadTotals
	More    bool
	Applied uint64

	// End is the place of the last dialog of a list.
	End DialogPlace

	// The rest belongs to a page of changes. FromStart says that all dialogs follow, from this page on.
	Removed   []tidemark.TimelineID
	FromStart bool
	Sync      DialogSync
	// Blocks is the version of the user's blocks.
	Blocks uint64
}

// DialogSight is the part of a Sight that is about dialogs. It goes by the query's scope, and not by a viewer. Both
// methods return tidemark.ErrUpgradeIncomplete until the dialogs are reconciled.
type DialogSight interface {
	// Dialogs lists by place, after one (nil for the start).
	Dialogs(q *DialogQuery, after *DialogPlace, withHidden bool) (DialogPage, error)
	// SyncDialogs returns what a client lacks.
	SyncDialogs(q *DialogQuery, has DialogSync) (DialogPage, error)
}

// DialogChores is what the leader has to do for dialogs.
type DialogChores struct {
	// Reconciled and Timelines are the progress through those that are older than dialogs. They are equal at the end.
	Reconciled, Timelines uint64
	// NextMuteEnd is 0 if no mute has an end.
	NextMuteEnd tidemark.Time
}

// Delivered is where a message of the change feed went.
type Delivered struct {
	// Inboxes are those that the caller may see, and Count counts all.
	Inboxes []tidemark.InboxEntry
	Count   int
}

// IsPersonal reports whether a change is a mark in an inbox, or is about a user's settings. It can concern
// conversations with any prefix, so no prefix leaves it out.
func IsPersonal(kind tidemark.ChangeKind, id tidemark.TimelineID) bool {
	return kind == tidemark.ChangeDialog && !id.HasDialogs()
}
