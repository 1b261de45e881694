package fsm

import (
	"maps"
	"slices"

	"tidemark"
	"tidemark/pebblestore"
)

// importing applies imports.
type importing struct{ *transition }

// importHistory applies one Import. It judges all items, and writes them only if none fails.
func (t importing) importHistory(c *Import) (ImportResult, error) {
	if err := checkName(string(c.Timeline), t.names().timeline, whole, "timeline"); err != nil {
		return ImportResult{}, err
	}
	if c.First == 0 || c.First > rule6ImportSeqID || len(c.Items) > rule6ImportSeqID-int(c.First) {
		return ImportResult{}, invalid("items", "must have SeqIds of 1 to %d", uint64(rule6ImportSeqID))
	}
	chain, err := t.importTarget(c)
	duplicates := 0
	for i := 0; err == nil && i < len(c.Items); i++ {
		var duplicate bool
		if duplicate, err = t.judgeImport(&c.Items[i], itemIndex(i), c.First+tidemark.SeqID(i), &chain); duplicate {
			duplicates++
		}
	}
	if err == nil {
		err = t.checkArchivedIDs(&chain)
	}
	switch {
	case err != nil:
	case len(chain.added) > 0:
		t.delivered += len(chain.added)
		err = t.writeImport(c, &chain, chain.added[0].ServerTime)
	case len(c.Items) == 0 && t.batch.Level() >= LevelRevisedImports:
		err = t.importEmptied(c, &chain)
	}
	return ImportResult{Head: chain.head, Duplicates: duplicates}, err
}

// importChain is the state of a timeline during an import.
type importChain struct {
	// head is the timeline's head after the items that were judged. Its Bytes lack those of added
	// and revised.
	head tidemark.Head
	// exists reports whether the timeline exists, and starts whether it never had a message. jumps
	// reports that it holds no message and the import leaves a gap after its last SeqID.
	exists, starts, jumps bool
	// added has the new messages, of which the last is the head's last one. ids has their ids.
	added []importedMessage
	ids   map[tidemark.MessageID]bool
	// revised has messages of the timeline that revision entries in added change.
	revised map[tidemark.SeqID]*tidemark.Message
	// redacted has the messages of added and revised that such entries redact.
	redacted []*tidemark.Message
	features plannedFeatures
}

// importedMessage is a message and the content hash by which a retry of it is recognized.
type importedMessage struct {
	tidemark.Message
	content tidemark.ContentHash
	// copied says that it may take the id of an earlier message; see importids.go.
	copied bool
}

// importTarget finds the timeline. The SeqIDs of a deleted timeline are taken: an import can only
// start after them. A timeline that was created for its recipients or attributes, and never had a
// message, can start anywhere.
func (t importing) importTarget(c *Import) (chain importChain, err error) {
	chain.added = make([]importedMessage, 0, len(c.Items)) // never grows: there are pointers into it
	chain.ids, chain.revised = make(map[tidemark.MessageID]bool), make(map[tidemark.SeqID]*tidemark.Message)
	if chain.head, chain.exists, err = t.batch.Head(c.Timeline); err != nil {
		return chain, err
	}
	if !chain.exists {
		if chain.head, _, err = t.batch.AnyHead(c.Timeline); err != nil {
			return chain, err
		}
	}
	head := &chain.head
	head.Timeline = c.Timeline
	if chain.starts = head.Last == 0; chain.starts {
		head.First, head.Last, head.LastTime = c.First, c.First-1, tidemark.Time(tidemark.MinTime.UnixNano())
		if c.First > 1 {
			head.TrimmedDigest = c.Previous
		}
		head.Digest = head.FirstDigest()
		return chain, nil
	}
	if (!chain.exists || head.Entries() == 0) && c.First > head.Last+1 && c.Previous != (tidemark.Digest{}) &&
		t.batch.Level() >= LevelRevisedImports {
		// The timeline holds nothing, and the source of the import has trimmed the gap.
		head.First, head.Last, head.TrimmedDigest, head.Digest = c.First, c.First-1, c.Previous, c.Previous
		chain.jumps = true
		return chain, nil
	}
	known := c.Previous
	switch c.First {
	case head.Last + 1:
		known = head.Digest
	case head.First:
		known = head.FirstDigest()
	}
	if c.Previous != (tidemark.Digest{}) && c.Previous != known {
		return chain, invalid("previous_digest",
			"is %v, and message %d here has %v: it is another history", c.Previous, c.First-1, known)
	}
	return chain, nil
}

// judgeImport judges the item that is to get the SeqID, and adds it to the chain unless it is a
// duplicate.
func (t importing) judgeImport(
	item *ImportItem, at itemIndex, seq tidemark.SeqID, chain *importChain,
) (duplicate bool, err error) {
	head := &chain.head
	item.Draft.Timeline = head.Timeline
	if err := checkImportItem(item, t.names(), at, seq); err != nil {
		return false, err
	}
	message := item.message(seq)
	if err := t.checkImported(item, at, &message.Message); err != nil {
		return false, err
	}
	if chain.exists {
		if held, err := t.holds(item, at, &message, head); held || err != nil {
			return held, err
		}
	}
	if found, err := t.judgeImportedID(item, at, &message, chain); found || err != nil {
		return found, err
	}
	switch {
	case chain.exists && seq < head.First:
		// The message was trimmed, and its id with it. The digests of later messages prove whether
		// it was the same.
		if seq == head.First-1 {
			return true, checkImportDigest(item, at, head.TrimmedDigest)
		}
		return true, nil
	case seq != head.Last+1:
		conflict := &tidemark.SequenceConflictError{Expected: seq - 1, Last: head.Last, First: head.First}
		return false, refusef("%s: %w", at, conflict)
	case item.ServerTime < head.LastTime:
		return false, invalid(at.field("server_time"),
			"is before that of the message before it")
	}
	if err := t.judgeImported(item, at, chain); err != nil {
		return false, err
	}
	message.Digest = message.digestAfter(head.Digest)
	if message.Revises != nil && !message.isCompacted() {
		if err := t.importRevision(item, at, &message.Message, chain); err != nil {
			return false, err
		}
	}
	chain.added = append(chain.added, message)
	if !message.isCompacted() { // a compacted entry has no id
		chain.ids[message.ID] = true
	}
	head.Last, head.LastTime, head.Digest = seq, message.ServerTime, message.Digest
	return false, checkImportDigest(item, at, message.Digest)
}

func (m *importedMessage) isCompacted() bool { return m.Revises != nil && m.Revises.Compacted }

// digestAfter returns the digest of the message if it follows a message with the digest previous.
func (m *importedMessage) digestAfter(previous tidemark.Digest) tidemark.Digest {
	if m.Revises != nil {
		return m.ChainDigest(previous)
	}
	return tidemark.NextDigest(previous, m.SeqID, m.ServerTime, m.ID, m.content)
}

// holds reports whether the timeline has the item: whether its entry with that SeqID has the digest
// that the item would get there. Either of the two may have been revised or compacted since.
func (t importing) holds(
	item *ImportItem, at itemIndex, message *importedMessage, head *tidemark.Head,
) (bool, error) {
	seq := message.SeqID
	if seq < head.First || seq > head.Last {
		return false, nil
	}
	known, err := t.batch.Digest(head.Number, seq)
	if err != nil {
		return false, err
	}
	previous := head.FirstDigest()
	if seq > head.First {
		if previous, err = t.batch.Digest(head.Number, seq-1); err != nil {
			return false, err
		}
	}
	if !message.isCompacted() && message.digestAfter(previous) != known {
		return false, nil
	}
	return true, checkImportDigest(item, at, known)
}

// otherMessage returns the error for an item whose message id belongs to another message of the
// timeline.
func (t importing) otherMessage(
	item *ImportItem, at itemIndex, message *importedMessage, number uint64, known pebblestore.DedupeEntry,
) error {
	same := known.SeqID == message.SeqID
	if same && plantedImportUnchecked() {
		return nil
	}
	if same && message.Revises == nil && known.Matches(message.content) {
		return invalid(at.field("server_time"),
			"is not that of message %d, which the timeline holds", known.SeqID)
	}
	err := t.conflict(&item.Draft, number, known.SeqID)
	if reason := reasonOf(err); reason != nil {
		return refusef("%s: %w", at, reason)
	}
	return err
}

func checkImportDigest(item *ImportItem, at itemIndex, digest tidemark.Digest) error {
	if item.Digest != (tidemark.Digest{}) && item.Digest != digest {
		return invalid(at.field("digest"),
			"is %v, but would be %v here: this message or one before it differs", item.Digest, digest)
	}
	return nil
}

// importEmptied makes the timeline continue after messages that were all trimmed. It changes
// nothing if the timeline holds those messages, or held them.
func (t importing) importEmptied(c *Import, chain *importChain) error {
	head := &chain.head
	switch {
	case c.First == 1 || c.PreviousTime < head.LastTime && chain.starts:
		return invalid("trimmed", "must have the seq_id and server_time of a message")
	case head.Last+1 < c.First:
		return refuse(&tidemark.SequenceConflictError{Expected: c.First - 1, Last: head.Last, First: head.First})
	case !chain.starts && !chain.jumps:
		return nil
	}
	head.LastTime = max(head.LastTime, c.PreviousTime)
	return t.writeImport(c, chain, c.PreviousTime)
}

// writeImport writes the chain. first is the earliest server time that the import knows. It becomes
// the creation time of a timeline that starts with this import.
func (t importing) writeImport(c *Import, chain *importChain, first tidemark.Time) error {
	head := &chain.head
	if !chain.exists {
		created := t.batch.CreateTimeline(c.Timeline, first)
		head.Number, head.CreatedTime = created.Number, created.CreatedTime
	}
	if chain.starts {
		head.CreatedTime = min(head.CreatedTime, first)
	}
	head.Deleted = false
	var run []tidemark.Digest // of the compacted entries directly before the message
	for i := range chain.added {
		message := &chain.added[i]
		if message.isCompacted() {
			if i+1 < len(chain.added) && chain.added[i+1].isCompacted() {
				run = append(run, message.Digest)
				continue
			}
			t.batch.PutCompacted(head.Number, &message.Message, run)
			run = nil
			continue
		}
		if message.copied {
			if err := t.batch.ReleaseID(head.Number, message.ID); err != nil {
				return err
			}
		}
		if message.Revises != nil {
			t.batch.PutRevisionEntry(head.Number, &message.Message, message.content)
			continue
		}
		message.Silent = t.isSilent(&message.Draft) || message.Silent && t.batch.Level() >= LevelTerms
		t.batch.PutMessage(head.Number, &message.Message, message.content)
		head.Bytes += uint64(message.Size())
	}
	for _, seq := range slices.Sorted(maps.Keys(chain.revised)) {
		if err := t.beforeImportedContent(head, chain.revised[seq]); err != nil {
			return err
		}
		t.batch.ReplaceMessage(head.Number, chain.revised[seq])
		head.Bytes += uint64(chain.revised[seq].Size())
	}
	t.batch.PutHead(*head)
	for _, message := range chain.redacted {
		if err := t.batch.PutRedacted(head.Number, message.SeqID, pebblestore.CountedUser(message)); err != nil {
			return err
		}
	}
	return t.afterImport(c, chain)
}
