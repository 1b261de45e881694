package rpc

import (
	"tidemark"
	"tidemark/internal/api/wire"
	"tidemark/internal/query"
)

// sharingBatch is the response for a client that accepts wire.AcceptShared. It has each live message once.
type sharingBatch struct {
	tailBatch
	// shared has the index of each message that the response has.
	shared map[*query.LiveMessage]uint64
	// page is memory that AddEntries uses again.
	page wire.TailEntries
}

// AddEntries adds an event with live entries, and returns its size with that of the messages that are new.
func (b *sharingBatch) AddEntries(tag uint64, entries []query.LiveEntry, previous tidemark.Digest) (int, error) {
	if err := b.encodeEvents(); err != nil {
		return 0, err
	}
	if b.shared == nil {
		b.shared = make(map[*query.LiveMessage]uint64)
	}
	size := 0
	b.page = wire.TailEntries{Entries: b.page.Entries[:0], Previous: previous, Crowded: true}
	for _, e := range entries {
		index, known := b.shared[e.Content]
		if !known {
			index = uint64(len(b.shared))
			b.shared[e.Content] = index
			most := wire.SharedSize(&e.Content.Message)
			b.open = wire.AppendShared(b.room(most), &e.Content.Message)
			size += most
		}
		entry := wire.TailEntry{Shared: index}
		if e.Reference {
			entry.SeqID, entry.ServerTime, entry.Digest = e.SeqID, e.ServerTime, e.Digest
		}
		b.page.Entries = append(b.page.Entries, entry)
		b.page.Crowded = b.page.Crowded && e.Content.Inboxes > wire.CrowdedInboxes
	}
	b.open = wire.AppendTailEntries(b.room(b.page.Size()), tag, &b.page)
	return size + b.page.Size(), nil
}
