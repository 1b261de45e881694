package pebblestore

import (
	"encoding/binary"
	"slices"
	"strings"

	"tidemark"
)

const (
	// cursorVersion is the version of a cursor with a floor. A cursor without one has recordVersion.
	cursorVersion = 2
	// stampedVersion is that of a cursor that lies among those of a deleted timeline.
	stampedVersion = 3
	// dialogVersion is that of a dialog.
	dialogVersion = 4
)

// cursorRecord is a cursor as it is stored. It may be among the remains of a deletion.
type cursorRecord struct {
	tidemark.Cursor
	// deletions is what remains.stamp returned when the cursor was written.
	deletions uint64
	dialogPart
}

// isUser reports whether a reader is a user, and not one of its devices.
func isUser(reader tidemark.ReaderID) bool { return !strings.Contains(string(reader), "#") }

func appendCursor(b []byte, c *tidemark.Cursor) []byte { return appendStampedCursor(b, c, 0) }

func appendStampedCursor(b []byte, c *tidemark.Cursor, deletions uint64) []byte {
	version := byte(recordVersion)
	switch {
	case deletions > 0:
		version = stampedVersion
	case c.Floor > 0:
		version = cursorVersion
	}
	return appendVersionedCursor(b, version, c, deletions)
}

func appendVersionedCursor(b []byte, version byte, c *tidemark.Cursor, deletions uint64) []byte {
	b = append(b, version)
	b = binary.AppendUvarint(b, uint64(c.Delivered))
	b = binary.AppendUvarint(b, uint64(c.Read))
	b = appendTime(b, c.UpdatedTime)
	if version >= cursorVersion {
		b = binary.AppendUvarint(b, uint64(c.Floor))
	}
	if version >= stampedVersion {
		b = binary.AppendUvarint(b, deletions)
	}
	return b
}

// decodeCursor leaves Timeline empty, because the key has only its number.
func decodeCursor(key, record []byte) (cursorRecord, error) {
	_, reader, ok := splitNumber(key)
	if !ok {
		return cursorRecord{}, damaged(key, "key is malformed")
	}
	d := decoder{rest: record}
	version, err := d.versionUpTo(dialogVersion, key)
	if err != nil {
		return cursorRecord{}, err
	}
	c := cursorRecord{Cursor: tidemark.Cursor{
		Reader:    tidemark.ReaderID(reader),
		Delivered: tidemark.SeqID(d.uvarint()), Read: tidemark.SeqID(d.uvarint()), UpdatedTime: d.time(),
	}}
	if version >= cursorVersion {
		c.Floor = tidemark.SeqID(d.uvarint())
	}
	if version >= stampedVersion {
		c.deletions = d.uvarint()
	}
	if version == dialogVersion {
		c.dialogPart = d.dialogPart()
		d.bad = d.bad || c.threads.behind > c.Read
	}
	d.bad = d.bad || version == cursorVersion && c.Floor == 0 || version == stampedVersion && c.deletions == 0
	if err := d.finish(key); err != nil {
		return cursorRecord{}, err
	}
	if c.Read > c.Delivered {
		return cursorRecord{}, damaged(key, "read %d is past delivered %d", c.Read, c.Delivered)
	}
	return c, nil
}

// cursor leaves the key of the cursor's record in v.key.
func (v *rows) cursor(number uint64, reader tidemark.ReaderID) (tidemark.Cursor, bool, error) {
	return viewCursor(v.storedCursor, number, reader)
}

// viewCursor returns a cursor that is stored, or that is the view of what a dialog hides.
func viewCursor(
	stored func(uint64, tidemark.ReaderID) (cursorRecord, bool, error), number uint64, reader tidemark.ReaderID,
) (tidemark.Cursor, bool, error) {
	c, found, err := stored(number, reader)
	if found {
		return c.Cursor, true, nil
	}
	if user, hides := hiderOf(reader); err == nil && hides {
		c, _, err = stored(number, user)
	}
	hidden, found := c.hiddenCursor()
	return hidden, found, err
}

// storedCursor returns the record of a cursor that exists.
func (v *rows) storedCursor(number uint64, reader tidemark.ReaderID) (cursorRecord, bool, error) {
	left, err := v.remains(number)
	if err != nil {
		return cursorRecord{}, false, err
	}
	c, found, err := v.anyCursor(number, reader)
	if !found || left.hides(&c) {
		return cursorRecord{}, false, err
	}
	return c, true, nil
}

// anyCursor is storedCursor, and also finds the remains of a deletion.
func (v *rows) anyCursor(number uint64, reader tidemark.ReaderID) (cursorRecord, bool, error) {
	v.key = appendCursorKey(v.key[:0], number, reader)
	record, found, err := v.find(v.key)
	if !found {
		return cursorRecord{}, false, err
	}
	c, err := decodeCursor(v.key, record)
	return c, err == nil, err
}

// cursors visits those of a timeline whose readers begin with a prefix, from the reader from on, until visit returns
// false. from begins with the prefix too. visit must not move the view.
func (v *rows) cursors(number uint64, prefix, from tidemark.ReaderID, visit func(*tidemark.Cursor) bool) error {
	left, err := v.remains(number)
	if err != nil {
		return err
	}
	var c cursorRecord
	scope, first := appendCursorKey(nil, number, prefix), appendCursorKey(nil, number, from)
	return v.scan(scope, first, func(key, record []byte) (more bool, err error) {
		c, err = decodeCursor(key, record)
		return err == nil && (left.hides(&c) || visit(&c.Cursor)), err
	})
}

// timelinesOf returns up to limit numbers, from a given one on, of timelines in which the reader has a cursor.
func (v *rows) timelinesOf(reader tidemark.ReaderID, from uint64, limit int) (numbers []uint64, err error) {
	user, hides := hiderOf(reader)
	for {
		wanted := limit - len(numbers)
		indexed, err := v.indexOfReader(reader, from, wanted)
		if err == nil && hides { // most of its cursors are views of the user's
			var more []uint64
			more, err = v.indexOfReader(user, from, wanted)
			indexed = slices.Compact(slices.Sorted(slices.Values(append(indexed, more...))))
			indexed = indexed[:min(len(indexed), wanted)]
		}
		if err != nil {
			return nil, err
		}
		for _, number := range indexed {
			left, err := v.remains(number)
			exists := true
			if err == nil && (hides || left.deletions > 0) {
				_, exists, err = v.cursor(number, reader)
			}
			if err != nil {
				return nil, err
			}
			if exists {
				numbers = append(numbers, number)
			}
			from = number + 1
		}
		if len(indexed) < wanted || len(numbers) == limit {
			return numbers, nil
		}
	}
}

// indexOfReader is timelinesOf with the cursors that are remains.
func (v *rows) indexOfReader(reader tidemark.ReaderID, from uint64, limit int) (numbers []uint64, err error) {
	return v.indexed(appendReaderKey(nil, reader, from), limit)
}

// indexed returns up to limit numbers from a key on, of one reader in tableReader or tablePolled.
func (v *rows) indexed(from []byte, limit int) (numbers []uint64, err error) {
	err = v.scan(from[:len(from)-8], from, func(key, _ []byte) (bool, error) {
		_, number, ok := splitReaderKey(key)
		if !ok {
			return false, damaged(key, "key is malformed")
		}
		numbers = append(numbers, number)
		return len(numbers) < limit, nil
	})
	return numbers, err
}
