package pebblestore

import "tidemark"

// HasConversation reports whether a timeline has, or had, participants or their settings. It reads only the head.
func (b *Batch) HasConversation(id tidemark.TimelineID) (bool, error) {
	row, err := b.headRow(id)
	return row != nil && row.summary.conversation, err
}
