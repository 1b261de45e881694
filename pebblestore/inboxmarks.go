package pebblestore

import "tidemark"

// A redaction marks an entry in each inbox that has the message, and with timers each message gets one. To overwrite
// the count of the mark's block would cost more than the inbox's new entry does. The head is written with that entry
// anyway, so it counts the marks for everyone in the block that was marked last. They go into the block's record when
// another block gets a mark. The mark is also a lone one where it can be; see lonemarks.go.

// inboxMarkLevel is the feature level from which the marks of redacted references are written in this way.
const inboxMarkLevel uint32 = 21

// openMarks are the redacted entries that the count of their block lacks. The zero value has none.
type openMarks struct{ block, count uint64 }

// after returns those that a count from a SeqID on has to add. It reads the entries of its own block.
func (o openMarks) after(seq tidemark.SeqID) uint64 {
	if o.block > uint64(seq)>>markBlockBits {
		return o.count
	}
	return 0
}

// PutRedactedReference is PutRedacted for the entry of an inbox at seq.
func (b *Batch) PutRedactedReference(inbox tidemark.TimelineID, seq tidemark.SeqID, user string) error {
	row, err := b.headRow(inbox)
	switch {
	case err != nil:
		return err
	case row == nil:
		return damaged(appendHeadKey(nil, inbox), "record is missing")
	case b.Level() < inboxMarkLevel || row.summary.leanFrom == 0:
		return b.PutRedacted(row.number, seq, user)
	}
	b.changeHead(residentHead{inbox, row})
	if err := b.countOpenMark(row, seq); err != nil {
		return err
	}
	lone := isOthersInbox(inbox, user)
	b.value = b.value[:0]
	if lone {
		b.value = append(b.value, lonePrefix...)
	}
	b.value = append(b.value, user...)
	b.key = appendMarkKey(b.key[:0], tableRedacted, row.number, everyone, markEntries, uint64(seq))
	b.engine.Set(b.key, b.value)
	if lone || user == "" {
		return nil
	}
	return b.markFor(user, tableRedacted, row.number, seq, nil)
}

func (b *stage) countOpenMark(row *headRow, seq tidemark.SeqID) (err error) {
	open := &row.summary.redacted
	if block := uint64(seq) >> markBlockBits; block != open.block {
		if open.count > 0 && open.block >= uint64(row.first)>>markBlockBits { // otherwise it was trimmed
			err = b.addToBlock(everyone, tableRedacted, row.number, open.block, open.count)
		}
		*open = openMarks{block: block}
	}
	open.count++
	return err
}

// redactedOfOthers counts the redacted entries from a SeqID on, without the silent ones and those of a user.
func (c *counter) redactedOfOthers(user string, seq tidemark.SeqID) (uint64, error) {
	count, err := c.view.markedFrom(tableRedacted, c.number, everyone, seq)
	if err != nil {
		return 0, err
	}
	return c.view.withoutMarksOf(count+c.summary.redacted.after(seq), tableRedacted, c.number, seq, user, silentUser)
}
