package tidemark

// Head summarizes a timeline.
type Head struct {
	Timeline TimelineID
	// Number identifies the timeline in storage keys. Timelines are numbered from 1 when they are
	// created, in log order.
	Number uint64
	// First and Last are the first and last retained SeqID. An empty timeline has First == Last+1.
	First, Last SeqID
	// Bytes is the sum of Draft.Size over the retained messages. References add nothing. Revision
	// entries count only if they were written before feature level 9.
	Bytes uint64
	// CreatedTime is the server time at which the timeline was created, or created again after a
	// deletion. LastTime is the server time of the last entry.
	CreatedTime, LastTime Time
	// Digest is the digest of the entry Last.
	Digest Digest
	// TrimmedDigest is the digest of the entry before First. It is set only if First is above 1.
	TrimmedDigest Digest
	// Deleted marks a deleted timeline. Its head remains for the sake of its SeqIDs: a timeline
	// created again under the same id continues after Last, so a SeqID never stands for two
	// messages.
	Deleted bool
	// NonMessages counts the retained entries that are not messages: revision entries, and references
	// whose message is gone. It is not stored but counted when a head is read from a store. It is 0
	// in the heads of a batch and in the results of commands.
	NonMessages uint64
}

// FirstDigest returns the digest before the first retained entry, where its chain starts.
func (h *Head) FirstDigest() Digest {
	if h.First > 1 {
		return h.TrimmedDigest
	}
	return InitialDigest(h.Timeline)
}

// Entries returns the number of retained entries, that is, of retained SeqIDs.
func (h *Head) Entries() uint64 { return uint64(h.Last) + 1 - uint64(h.First) }

// Count returns the number of retained messages.
func (h *Head) Count() uint64 { return h.Entries() - h.NonMessages }

// Cursor records how far a reader is in a timeline. Its marks only grow, unless a call sets them
// back on purpose. Read never exceeds Delivered.
type Cursor struct {
	Timeline  TimelineID
	Reader    ReaderID
	Delivered SeqID
	Read      SeqID
	// Floor is the first SeqID that the reader may see, for a reader that joined late or cleared
	// its history; 0 for no floor. It is at most one more than the timeline's last SeqID.
	Floor SeqID
	// UpdatedTime is the cluster clock at the last change of the cursor. Acknowledging the same
	// SeqIDs again also updates it, but at most once in each CursorLifeInterval.
	UpdatedTime Time
	// Mentions is not stored. It is counted wherever a cursor comes with its unread count.
	Mentions Mentions
}
