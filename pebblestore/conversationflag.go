package pebblestore

import "tidemark"

// HasConversation reports whether a timeline has had participants or their settings since it was last created. It reads
// only the head.
func (b *Batch) HasConversation(id tidemark.TimelineID) (bool, error) {
	row, err := b.headRow(id)
	return row != nil && row.summary.conversation, err
}
