package query

import (
	"tidemark"
)

// ThreadSight lists collapsed threads. It goes by the query's scope, as a DialogSight does.
type ThreadSight interface {
	// Threads never needs the archive.
	Threads(*ThreadQuery) (ThreadPage, error)
}

// ThreadQuery asks for a page of a user's unread threads, the latest reply first.
type ThreadQuery struct {
	DialogQuery
	// Timeline is empty for all conversations of the scope.
	Timeline tidemark.TimelineID
	// All lists each thread of Timeline that the user follows, has left or has marked, by root.
	All bool
	// After is nil for the first page.
	After *ThreadPlace
}

// ThreadPlace is the sort key of a list of threads.
type ThreadPlace struct {
	Activity
	SeqID tidemark.SeqID
}

// ThreadPage is the answer to a ThreadQuery.
type ThreadPage struct {
	Threads []tidemark.Thread
	// Roots are parallel to Threads, and nil where there is no preview.
	Roots []*tidemark.Message
	// End is the place of the last thread.
	End     ThreadPlace
	More    bool
	Applied uint64
}

// ThreadReach has the sizes that decide how much work a reply is. It is zero without collapsed threads.
type ThreadReach struct {
	// Followers are those that there are, and Founders those that a first reply can add without naming them.
	Followers, Founders int
	// Most is how many users can follow one thread of the conversation.
	Most int
	// Searches says that a first reply may read so many participants, to find the users of an archived root.
	Searches bool
}
