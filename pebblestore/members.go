package pebblestore

import "tidemark"

// MaxMembers bounds Members. It decides what a command writes, so it must not change.
const MaxMembers = 10_000

// Members are the first MaxMembers participants of a conversation, as a revision needs them.
type Members struct {
	// Inboxes are in byte order. First has, in parallel, the first entry that the user of each may see.
	Inboxes []tidemark.TimelineID
	First   []tidemark.SeqID
	// bytes is about their memory.
	bytes int64
}

// minKnownMembers is the size from which the writer remembers Members. Smaller ones would only crowd those out.
const minKnownMembers = 32

// knownMembers remembers the Members that the writer has read, so that the expiries and recalls of a conversation
// share one pass over its participants.
type knownMembers struct {
	lists        map[uint64]*Members
	bytes, limit int64
}

// put drops random lists to make room. It keeps the new one even if that is larger than the limit.
func (k *knownMembers) put(number uint64, m *Members) {
	k.bytes += m.bytes
	for other := range k.lists {
		if k.bytes <= k.limit {
			break
		}
		k.forget(other)
	}
	k.lists[number] = m
}

func (k *knownMembers) forget(number uint64) {
	if m := k.lists[number]; m != nil {
		k.bytes -= m.bytes
		delete(k.lists, number)
	}
}

func (k *knownMembers) clear() {
	clear(k.lists)
	k.bytes = 0
}

// Members returns those of a timeline as this batch leaves them. The caller must not change them.
func (b *Batch) Members(number uint64) (*Members, error) {
	if b.err != nil {
		return nil, b.err
	}
	known := &b.store.writer.members
	if m := known.lists[number]; m != nil {
		return m, nil
	}
	m, prefix := &Members{}, appendNumberPrefix(nil, tableParticipant, number)
	err := b.view.scan(prefix, prefix, func(key, record []byte) (bool, error) {
		p, err := decodeParticipant(key, record)
		inbox := tidemark.TimelineID(tidemark.InboxPrefix + string(key[len(prefix):]))
		m.Inboxes = append(m.Inboxes, inbox)
		m.First = append(m.First, p.First)
		m.bytes += int64(nameBytes + len(inbox) + 8)
		return len(m.Inboxes) < MaxMembers, err
	})
	if err == nil && len(m.Inboxes) >= minKnownMembers {
		known.put(number, m)
	}
	return m, err
}
