package query

import "tidemark"

// Remains is a part of the work that deletions have left.
type Remains struct {
	// Timelines are the numbers of timelines whose cursors, runs or delivery lists are not all removed yet.
	Timelines []uint64
	// Runs were dropped while inboxes may have referred to them. Only their objects say which ones.
	Runs []Run
}

// Reference names an entry of an inbox.
type Reference struct {
	// Inbox is the number of the inbox.
	Inbox uint64
	SeqID tidemark.SeqID
}

// Search is the state of a search through all timelines, in the order of their ids, for references that still count
// although their messages are gone.
type Search struct {
	// Index is that of the last log entry that may have left such references, or 0 if all were marked.
	Index uint64
	// The timelines before Timeline are done, and so are its entries before Next. If Next is 0, all of them are.
	Timeline tidemark.TimelineID
	Next     tidemark.SeqID
}
