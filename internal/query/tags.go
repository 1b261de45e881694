package query

import "tidemark"

// TagSight is the part of a Sight that counts tags.
type TagSight interface {
	// CountTags answers from one view, and never needs the archive.
	CountTags(*TagQuery) (TagCounts, error)
}

// TagQuery asks for the counts of some tags, and the summaries of some messages, in one timeline.
type TagQuery struct {
	Timeline tidemark.TimelineID
	// Reader is whose floor bounds the counts, and User whose marks and reactions they have. Both may be empty.
	Reader tidemark.ReaderID
	User   tidemark.Principal
	Tags   []string
	SeqIDs []tidemark.SeqID
}

// TagCounts is the answer to a TagQuery, in its order. It has no empty summaries.
type TagCounts struct {
	Counts    []tidemark.TagCount
	Summaries []tidemark.MessageSummary
	// Last is the timeline's last SeqID, and Applied a log index that covers the answer.
	Last    tidemark.SeqID
	Applied uint64
}
