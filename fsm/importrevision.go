package fsm

import (
	"strings"

	"tidemark"
)

// An export has each message with its newest revision. The entry of that revision, which proves the
// content, follows later: often in another command, or not at all if the message was revised during
// the export. A message is therefore imported with its present content and revision, but without
// the SeqID of the revision entry. When that entry is imported, the message gets the SeqID, and
// counts as redacted if it is.
//
// A message that was imported before it was revised gets its new content with the entry, as in a
// Revise. The entries of older revisions have no content and change nothing.
//
// Only the digest of a compacted entry is known. The chain continues from it unchecked; the next
// entry whose digest can be computed proves it.

// message returns the item as it is stored. Only a compacted entry has its digest yet.
func (item *ImportItem) message(seq tidemark.SeqID) importedMessage {
	m := importedMessage{Message: tidemark.Message{Draft: item.Draft, SeqID: seq, ServerTime: item.ServerTime}}
	m.ExpiresAt, m.Thread = item.ExpiresAt, item.Thread
	d := &item.Draft
	switch {
	case item.Revises != nil && item.Revises.Compacted:
		m.Revises, m.Digest = &tidemark.Revises{Superseded: true, Compacted: true}, item.Digest
	case item.Revises != nil:
		r := *item.Revises
		r.Gone = false
		m.Revises = &r
		m.Type, m.Attributes, m.Payload = "", nil, nil
		// If the content is unknown, the hash is zero. No request has that hash, so a retry of the
		// revision is a conflict.
		if !r.Superseded {
			m.content = tidemark.RevisionRequestHash(r.SeqID, r.Redacted, d)
		}
	case item.Revision != nil:
		r := *item.Revision
		r.SeqID = 0
		m.Revision, m.content = &r, r.Original
		m.Silent = item.Silent && r.Redacted
	default:
		m.content = d.Hash(tidemark.HashPayload(d.Payload))
	}
	return m
}

// importRevision applies a revision entry to its message, which comes before it in the chain.
func (t importing) importRevision(
	item *ImportItem, at itemIndex, entry *tidemark.Message, chain *importChain,
) error {
	seq, head := entry.Revises.SeqID, &chain.head
	if seq < head.First {
		return nil // the message was trimmed
	}
	target, stored := chain.revised[seq], false
	if first := head.Last + 1 - tidemark.SeqID(len(chain.added)); seq >= first {
		target = &chain.added[seq-first].Message
	} else if target == nil {
		var err error
		if target, err = t.importedBefore(at, seq, head.Number); err != nil {
			return err
		}
		stored = true
	}
	if target.Revises != nil && target.Revises.Compacted && t.batch.Level() >= LevelLostRuns {
		return nil // the message was lost
	}
	if target.Revises != nil {
		return invalid(at.field("revises.seq_id"), "is %d, which is a revision entry", seq)
	}
	t.beforeImportedRevision(item, target, entry)
	size := target.Size()
	changed, err := item.revise(at, entry, target)
	if err != nil || !changed {
		return err
	}
	t.afterImportedRevision(item, target, entry)
	if stored {
		chain.revised[seq] = target
		head.Bytes -= uint64(size)
	}
	if target.Revision.Redacted {
		chain.redacted = append(chain.redacted, target)
	}
	return nil
}

// importedBefore returns a message that the timeline holds. An import may not revise it if it is in
// inboxes.
func (t importing) importedBefore(at itemIndex, seq tidemark.SeqID, number uint64) (*tidemark.Message, error) {
	reference, err := t.batch.IsReference(number, seq)
	if err != nil {
		return nil, err
	}
	delivered, err := t.batch.Deliveries(number, seq)
	if err != nil {
		return nil, err
	}
	if reference || len(delivered) > 0 {
		return nil, invalid(at.field("revises"),
			"is a revision of message %d, which is in inboxes here: they would not learn of it", seq)
	}
	stored, err := t.batch.Message(number, seq)
	return &stored, err
}

// revise applies a revision entry to its message, target. The item is the entry's, and has the
// content. revise reports whether it changed the message.
func (item *ImportItem) revise(at itemIndex, entry, target *tidemark.Message) (changed bool, err error) {
	r, before := entry.Revises, tidemark.Revision{}
	awaited := target.Revision != nil && target.Revision.SeqID == 0 // its revision entry was not imported yet
	switch {
	case r.Superseded, awaited && r.Number < target.Revision.Number:
		return false, nil
	case target.Revision != nil:
		before = *target.Revision
	default:
		before.Original = target.Hash(tidemark.HashPayload(target.Payload))
	}
	newer := r.Number > before.Number
	if newer && before.Redacted || !newer && (!awaited || r.Redacted != before.Redacted) {
		return false, invalid(at.field("revises.revision"),
			"is %d, and message %d has revision %d: it is another history", r.Number, target.SeqID, before.Number)
	}
	if newer {
		target.Type, target.Attributes, target.Payload = item.Draft.Type, item.Draft.Attributes, item.Draft.Payload
		// These strings are parts of the record that was read. They would keep the old payload in
		// memory.
		target.ID, target.Sender = tidemark.MessageID(strings.Clone(string(target.ID))), strings.Clone(target.Sender)
	}
	if !r.Redacted && target.Hash(tidemark.HashPayload(target.Payload)) != r.Content {
		return false, invalid(at.field("revises.content_hash"),
			"is not that of message %d with revision %d", target.SeqID, r.Number)
	}
	target.Revision = &tidemark.Revision{
		Number: r.Number, Time: entry.ServerTime, SeqID: entry.SeqID, Redacted: r.Redacted, Original: before.Original,
		Expired: r.Expired || before.Expired,
	}
	return true, nil
}

// checkImportItem reports the first broken rule of the item that is to get the SeqID.
func checkImportItem(item *ImportItem, names *nameRules, at itemIndex, seq tidemark.SeqID) error {
	d := &item.Draft
	if r := item.Revises; r != nil && r.Compacted {
		return checkCompactedItem(item, at)
	}
	if err := checkDraft(d, names, at); err != nil {
		return err
	}
	hasContent := d.Type != "" || len(d.Attributes) > 0 || len(d.Payload) > 0
	if r := item.Revision; r != nil {
		switch {
		case r.Number == 0 || r.Number > rule6ImportSeqID:
			return invalid(at.field("revision.revision"),
				"is %d; it must be 1 to %d", r.Number, uint64(rule6ImportSeqID))
		case r.Redacted && hasContent:
			return invalid(at.field("revision.redacted"), "must not be set together with content")
		case item.Revises != nil:
			return invalid(at.field("revises"), "must not be given beside revision")
		}
	}
	if r := item.Revises; r != nil {
		switch {
		case r.SeqID == 0 || r.SeqID >= seq:
			return invalid(at.field("revises.seq_id"),
				"is %d; it must be that of a message before %d", r.SeqID, seq)
		case r.Number == 0 || r.Number > rule6ImportSeqID:
			return invalid(at.field("revises.revision"),
				"is %d; it must be 1 to %d", r.Number, uint64(rule6ImportSeqID))
		case r.Redacted != (r.Content == tidemark.ContentHash{}):
			return invalid(at.field("revises.content_hash"),
				"must be zero of a redaction, and of no other revision")
		case r.Redacted && r.Superseded:
			return invalid(at.field("revises.superseded"),
				"must not be set of a redaction, which is the last revision")
		case (r.Redacted || r.Superseded) && hasContent, d.ClientTime != tidemark.NoTime:
			return invalid(at.field("revises"),
				"has content or a client_time, which this entry cannot have")
		}
	}
	return nil
}

// checkCompactedItem is checkImportItem for a compacted entry.
func checkCompactedItem(item *ImportItem, at itemIndex) error {
	d := &item.Draft
	switch {
	case d.Size() > 0, len(d.Attributes) > 0, d.ClientTime != tidemark.NoTime,
		item.Revision != nil, *item.Revises != tidemark.Revises{Compacted: true}:
		return invalid(at.field("revises.compacted"),
			"must not be set together with anything but seq_id, server_time and digest")
	case item.Digest == tidemark.Digest{}:
		return invalid(at.field("digest"), "must be given: that of a compacted entry cannot be computed")
	}
	return nil
}
