package pebblestore

import "tidemark"

// lastCursor is the record that a batch has read or written last. Callers mostly read a cursor before they write it.
type lastCursor struct {
	// number is 0 if there is none.
	number uint64
	record cursorRecord
	found  bool
}

// storedCursor is rows.storedCursor as this batch leaves it.
func (b *stage) storedCursor(number uint64, reader tidemark.ReaderID) (cursorRecord, bool, error) {
	if b.err != nil {
		return cursorRecord{}, false, b.err
	}
	if last := &b.cursor; last.number != number || last.record.Reader != reader {
		record, found, err := b.view.storedCursor(number, reader)
		if err != nil {
			return record, false, err
		}
		record.Reader = reader
		b.cursor = lastCursor{number, record, found}
	}
	return b.cursor.record, b.cursor.found, nil
}

// Cursor returns a reader's cursor as this batch leaves it, and false if it does not exist. Its Timeline
// may be empty.
func (b *Batch) Cursor(number uint64, reader tidemark.ReaderID) (tidemark.Cursor, bool, error) {
	return viewCursor(b.storedCursor, number, reader)
}

// PutCursor writes a cursor, and the timeline into its reader's index. The caller ensures that marks
// only rise.
func (b *Batch) PutCursor(number uint64, c tidemark.Cursor) {
	if !b.featuresTakeCursor(number, &c) {
		b.fail(b.writeCursor(number, &cursorRecord{Cursor: c}))
	}
}

// DeleteCursor deletes a cursor, which need not exist.
func (b *Batch) DeleteCursor(number uint64, reader tidemark.ReaderID) {
	b.beforeDeleteCursor(number, reader)
	b.deleteStoredCursor(number, reader)
}

func (b *Batch) deleteStoredCursor(number uint64, reader tidemark.ReaderID) {
	c, found, err := b.storedCursor(number, reader)
	if found {
		err = b.eraseCursor(number, &c)
		b.touched = append(b.touched, number)
	}
	b.fail(err)
}

func (b *Batch) writeCursor(number uint64, c *cursorRecord) error {
	before, found, err := b.storedCursor(number, c.Reader)
	if err != nil {
		return err
	}
	left, err := b.view.remains(number)
	if err != nil {
		return err
	}
	b.onCursorMove(number, &before.Cursor, &c.Cursor)
	c.Timeline = ""
	c.deletions = left.stamp(c.Reader)
	b.value = appendCursorRecord(b.value[:0], c)
	b.engine.Set(appendCursorKey(b.key[:0], number, c.Reader), b.value)
	if !found {
		b.engine.Set(appendReaderKey(b.key[:0], c.Reader, number), nil)
		b.onNewCursor(c.Reader)
	}
	b.cursor = lastCursor{number, *c, true}
	b.touched = append(b.touched, number)
	return nil
}

// eraseCursor deletes a cursor that exists.
func (b *Batch) eraseCursor(number uint64, c *cursorRecord) error {
	b.onCursorMove(number, &c.Cursor, &tidemark.Cursor{})
	return b.eraseCursorRecord(number, c)
}

// eraseCursorRecord also deletes one among the remains of a deletion.
func (b *Batch) eraseCursorRecord(number uint64, c *cursorRecord) error {
	b.key = appendCursorKey(b.key[:0], number, c.Reader)
	b.engine.Delete(b.key)
	if len(c.Attributes) > 0 {
		b.engine.Purge(b.key)
	}
	b.engine.Delete(appendReaderKey(b.key[:0], c.Reader, number))
	b.cursor = lastCursor{}
	return b.onEraseCursor(number, c)
}
