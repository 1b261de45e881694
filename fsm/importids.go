package fsm

import "tidemark"

// An import gives no id to a second message, even if the first one is archived. An export is the exception: its source
// may have given an id again after it had archived or trimmed the first message. The digests of its items prove that
// they are such a history, which the import copies as it is. The newer message gets the id. An id that is
// kept without its message is no obstacle to any import.

// isCopied reports whether an item is a part of another timeline's history that leads to this head.
func (t importing) isCopied(item *ImportItem, message *importedMessage, head *tidemark.Head) bool {
	if t.batch.Level() < LevelImportedIDs || item.Digest == (tidemark.Digest{}) {
		return false
	}
	return message.SeqID < head.First || message.SeqID == head.Last+1 && message.digestAfter(head.Digest) == item.Digest
}

// judgeImportedID refuses an item that the timeline does not hold if another entry in the store has its id.
func (t importing) judgeImportedID(
	item *ImportItem, at itemIndex, message *importedMessage, chain *importChain,
) (found bool, err error) {
	head := &chain.head
	if t.isCopied(item, message, head) {
		message.copied = true
		return false, nil
	}
	if chain.ids[item.Draft.ID] {
		return false, refusef("%s: %w", at, &tidemark.MessageIDConflictError{})
	}
	if !chain.exists {
		return false, nil
	}
	known, found, err := t.batch.Lookup(head.Number, item.Draft.ID)
	if err == nil && !found && t.batch.Level() < LevelImportedIDs {
		known, found, err = t.lookup(head, &item.Draft)
	}
	if err != nil || !found {
		return false, err
	}
	if known.Gone { // the item takes the id over, as a copied one does
		message.copied = true
		return false, nil
	}
	return true, t.otherMessage(item, at, message, head.Number, known)
}

// checkArchivedIDs asks for a run that probably has the id of a new message. After the thaw, that is a conflict.
func (t importing) checkArchivedIDs(chain *importChain) error {
	if !chain.exists || t.batch.Level() < LevelImportedIDs {
		return nil
	}
	var ids []tidemark.MessageID
	for i := range chain.added {
		if message := &chain.added[i]; !message.copied && !message.isCompacted() {
			ids = append(ids, message.ID)
		}
	}
	return t.batch.Archive().CheckIDs(&chain.head, ids)
}
