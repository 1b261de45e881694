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
}
