package pebblestore

import "tidemark"

// An append reads a dozen random addresses: the head of its timeline, the count of its sender, and the places of its
// keys in the memtable. With many timelines, each of them is a cache miss. Prefetch reads the addresses of many appends
// in short loops, where the processor handles the misses in parallel.

// Upcoming is an entry that is going to be added to a timeline.
type Upcoming struct {
	Timeline tidemark.TimelineID
	// ID is the id of the message. It is empty if the entry refers to a message in another timeline.
	ID tidemark.MessageID
	// User is the user who sent the message, or empty.
	User string
	// Revision says that the entry refers to a revision entry.
	Revision bool
	// Tags is the value of tidemark.TagsAttribute, which need not be valid.
	Tags string
}

// MaxPrefetch is the maximum number of entries for one Prefetch. Their data fits into the processor's cache.
const MaxPrefetch = 32

// prefetching is the memory of Prefetch.
type prefetching struct {
	hashes [MaxPrefetch]uint64
	heads  [MaxPrefetch]*residentRow[headRow]
	sent   [MaxPrefetch]*residentRow[sentRow]
	cold   [MaxPrefetch]coldLookup
	// sum is a sum of what was read. Without it, the compiler would remove the reads.
	sum uint64
}

// Prefetch loads what the next entries need from the disk, and into the processor's cache. It changes no result, and it
// reports no errors: the writes that follow do.
func (b *Batch) Prefetch(entries []Upcoming) {
	if b.err != nil || len(entries) < 2 {
		return
	}
	w := &b.store.writer
	p := &w.prefetching
	hashes := p.hashes[:len(entries)]
	for i := range entries {
		hashes[i] = w.heads.young.hash(string(entries[i].Timeline))
	}
	p.sum += w.heads.young.prefetch(hashes, p.heads[:])
	b.loadHeads(entries, p.heads[:])
	for i := range entries {
		hashes[i] = 0
		if head := p.heads[i]; head != nil {
			hashes[i] = w.sent.young.hash(b.sentName(head.row.number, entries[i].User))
		}
	}
	p.sum += w.sent.young.prefetch(hashes, p.sent[:])
	b.loadRest(entries, p.heads[:], p.sent[:])
	for i := range entries {
		b.planPrefetch(&entries[i], p.heads[i])
	}
	b.engine.Prefetch()
}

// PrefetchMarks is Prefetch for PutRedactedReference in timelines whose heads are in memory.
func (b *Batch) PrefetchMarks(entries []Upcoming) {
	if b.err != nil || len(entries) < 2 {
		return
	}
	heads, p := b.store.writer.heads.young, &b.store.writer.prefetching
	hashes := p.hashes[:len(entries)]
	for i := range entries {
		hashes[i] = heads.hash(string(entries[i].Timeline))
	}
	p.sum += heads.prefetch(hashes, p.heads[:])
	for _, head := range p.heads[:len(entries)] {
		if head != nil {
			b.key = appendMarkPrefix(b.key[:0], tableRedacted, head.row.number, everyone, markEntries)
			b.engine.PlanPrefetch(nil, b.key)
		}
	}
	b.engine.Prefetch()
}

// planPrefetch collects the keys of an entry. head is its row in memory, or nil. In rare cases it is the row of
// another timeline, because only the hashes were compared.
func (b *stage) planPrefetch(entry *Upcoming, head *residentRow[headRow]) {
	if head == nil {
		b.engine.PlanPrefetch(nil, appendHeadKey(b.key[:0], entry.Timeline))
		return
	}
	number, s := head.row.number, &head.row.summary
	b.engine.PlanPrefetch(&head.row.record, appendHeadKey(b.key[:0], entry.Timeline))
	b.engine.PlanPrefetch(&head.row.messages, appendNumberPrefix(b.key[:0], tableMessage, number))
	if entry.ID != "" {
		b.engine.PlanPrefetch(nil, appendDedupeKey(b.key[:0], number, spell(entry.ID, s.leanFrom != 0)))
	}
	if entry.Revision {
		b.engine.PlanPrefetch(nil, appendSenderPrefix(b.key[:0], number, revisions))
		return
	}
	b.onPrefetch(&head.row, entry)
	if leaving := &s.senders[1]; leaving.last != 0 && s.sender(b.store.writer.lastUser.keyOf(entry.User)).ordinal == 0 {
		b.engine.PlanPrefetch(nil, appendSpanPrefix(b.key[:0], number, leaving.user))
	}
}

// prefetch reads what find would read for keys with these hashes, and returns a sum of it. It sets rows[i] to the first
// row with about the hash i, or to nil.
func (t *residentTable[R]) prefetch(hashes []uint64, rows []*residentRow[R]) (sum uint64) {
	for _, hash := range hashes {
		slots, mask := t.slotsOf(hash)
		sum += slots[uint32(hash>>32)&mask]
	}
	for i, hash := range hashes {
		rows[i] = t.similar(hash)
		if rows[i] != nil {
			sum += uint64(rows[i].key)
		}
	}
	for _, row := range rows[:len(hashes)] {
		if row != nil {
			sum += uint64(t.keys[row.key>>16][row.key&0xffff:][0])
		}
	}
	return sum
}

// similar returns the first row whose slot has the upper half of the hash, or nil.
func (t *residentTable[R]) similar(hash uint64) *residentRow[R] {
	slots, mask := t.slotsOf(hash)
	for at := uint32(hash>>32) & mask; slots[at] != 0; at = (at + 1) & mask {
		if slots[at]>>32 == hash>>32 {
			return t.at(uint32(slots[at]) - 1)
		}
	}
	return nil
}
