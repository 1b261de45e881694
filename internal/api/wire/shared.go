package wire

import (
	"fmt"

	"tidemark"
	"tidemark/internal/api/coder"
	"tidemark/rpc/tidemarkv1"
)

// AcceptShared in the header AcceptKey of a Tail says that the client understands TailEvent.entries.
const AcceptShared = "shared"

// CrowdedInboxes is the number of inboxes above which a message is crowded.
const CrowdedInboxes = 32

// The fields of a Tail with AcceptShared.
var (
	TailShared  = fieldOf((*tidemarkv1.TailResponse)(nil), "shared")
	tailEntries = fieldOf((*tidemarkv1.TailEvent)(nil), "entries")
	tailCrowded = fieldOf((*tidemarkv1.TailMessages)(nil), "crowded")
)

// TailEntries is the message of that name.
type TailEntries struct {
	Entries  []TailEntry
	Previous tidemark.Digest
	Crowded  bool
}

// TailEntry is the message of that name. With the SeqID 0 it is the shared message itself.
type TailEntry struct {
	Shared     uint64
	SeqID      tidemark.SeqID
	ServerTime tidemark.Time
	Digest     tidemark.Digest
}

func tailEntriesFields(c *coder.Coder, tag *uint64, entries **TailEntries) {
	coder.Number(c, tailTag, tag)
	for page := range coder.Message(c, tailEntries, "entries", entries) {
		for e := range coder.Messages(c, 1, "entry", &page.Entries) {
			coder.Number(c, 1, &e.Shared)
			coder.Number(c, 2, &e.SeqID)
			coder.Number(c, 3, &e.ServerTime)
			coder.Hash(c, 4, e.Digest[:])
		}
		fullHash(c, 2, page.Previous[:])
		coder.Flag(c, 3, &page.Crowded)
	}
}

// SharedSize returns an upper bound for what AppendShared appends.
func SharedSize(m *tidemark.Message) int { return fieldBytes + m.ReplyBytes() }

// Size returns an upper bound for what AppendTailEntries appends.
func (t *TailEntries) Size() int { return (len(t.Entries) + 1) * (4*fieldBytes + len(t.Previous)) }

// AppendShared appends a shared message of a TailResponse.
func AppendShared(b []byte, m *tidemark.Message) []byte {
	c := coder.Coder{Out: b}
	mark := c.Enter(TailShared, m.ReplyBytes())
	messageFields(&c, m)
	c.Close(mark)
	return c.Out
}

// AppendTailEntries appends an event of a TailResponse with the entries of one subscription.
func AppendTailEntries(b []byte, tag uint64, entries *TailEntries) []byte {
	c := coder.Coder{Out: b}
	event := c.Enter(TailEvents, 0)
	tailEntriesFields(&c, &tag, &entries)
	c.Close(event)
	return c.Out
}

// DecodeTailEntries decodes a TailEvent of a response that has so many shared messages. entries is nil for an event of
// another kind.
func DecodeTailEntries(event []byte, shared int) (tag uint64, entries *TailEntries, err error) {
	var c coder.Coder
	for c.Read(event); c.More(); {
		tailEntriesFields(&c, &tag, &entries)
	}
	if c.Err() != nil || entries == nil {
		return tag, nil, c.Err()
	}
	for _, e := range entries.Entries {
		if e.Shared >= uint64(shared) {
			return tag, nil, fmt.Errorf("an entry names shared message %d; the response has %d", e.Shared, shared)
		}
	}
	return tag, entries, nil
}

// AppendMessages appends the entries to list, as a read of their timeline shows them.
func (t *TailEntries) AppendMessages(
	list []tidemark.Message, timeline tidemark.TimelineID, shared []tidemark.Message,
) []tidemark.Message {
	for _, e := range t.Entries {
		m := shared[e.Shared]
		if e.SeqID != 0 {
			m.Source = &tidemark.Source{Timeline: m.Timeline, SeqID: m.SeqID, Digest: m.Digest}
			m.Timeline, m.SeqID, m.ServerTime, m.Digest = timeline, e.SeqID, e.ServerTime, e.Digest
		}
		list = append(list, m)
	}
	return list
}

// Encode returns the TailMessages with the result of AppendMessages.
func (t *TailEntries) Encode(list []tidemark.Message) []byte {
	c := coder.Coder{Out: make([]byte, 0, TailPageSize(list))}
	putMessages(&c, TailPageMessages, list)
	fullHash(&c, tailDigest, t.Previous[:])
	coder.Flag(&c, tailCrowded, &t.Crowded)
	return c.Out
}
