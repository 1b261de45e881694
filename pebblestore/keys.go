package pebblestore

import (
	"encoding/binary"
	"fmt"

	"tidemark"
)

var (
	keyFormat     = []byte{tableFormat}
	keyApplied    = []byte{tableApplied}
	keyNextNumber = []byte{tableNextNumber}
	keyLevel      = []byte{tableLevel}
	keyFeed       = []byte{tableFeed}
)

const (
	numberPrefixBytes = 1 + 8
	messageKeyBytes   = numberPrefixBytes + 8
)

func appendHeadKey(b []byte, id tidemark.TimelineID) []byte {
	return append(append(b, tableHead), id...)
}

// appendNumberPrefix is what all keys of a timeline in table start with.
func appendNumberPrefix(b []byte, table byte, number uint64) []byte {
	return binary.BigEndian.AppendUint64(append(b, table), number)
}

func appendMessageKey(b []byte, number uint64, seq tidemark.SeqID) []byte {
	return binary.BigEndian.AppendUint64(appendNumberPrefix(b, tableMessage, number), uint64(seq))
}

func appendCursorKey(b []byte, number uint64, reader tidemark.ReaderID) []byte {
	return append(appendNumberPrefix(b, tableCursor, number), reader...)
}

// appendReaderPrefix is what the keys of all timelines of a reader start with.
// The length comes first, so that no reader's keys are among those of another
// whose name starts with its own.
func appendReaderPrefix(b []byte, reader tidemark.ReaderID) []byte {
	return append(append(b, tableReader, byte(len(reader))), reader...)
}

func appendReaderKey(b []byte, reader tidemark.ReaderID, number uint64) []byte {
	return binary.BigEndian.AppendUint64(appendReaderPrefix(b, reader), number)
}

func appendNumberKey(b []byte, number uint64) []byte {
	return appendNumberPrefix(b, tableNumber, number)
}

func appendChangeKey(b []byte, index uint64) []byte {
	return binary.BigEndian.AppendUint64(append(b, tableChange), index)
}

func splitChangeKey(key []byte) (index uint64, ok bool) {
	if len(key) != 1+8 || key[0] != tableChange {
		return 0, false
	}
	return binary.BigEndian.Uint64(key[1:]), true
}

// splitNumber reads the number of a key of the tables for messages, dedupe
// entries, cursors and numbers, and returns what follows it.
func splitNumber(key []byte) (number uint64, rest []byte, ok bool) {
	if len(key) < numberPrefixBytes {
		return 0, nil, false
	}
	return binary.BigEndian.Uint64(key[1:]), key[numberPrefixBytes:], true
}

func splitMessageKey(key []byte) (number uint64, seq tidemark.SeqID, ok bool) {
	if len(key) != messageKeyBytes {
		return 0, 0, false
	}
	return binary.BigEndian.Uint64(key[1:]), tidemark.SeqID(binary.BigEndian.Uint64(key[numberPrefixBytes:])), true
}

// seqOfKey returns the number in which a key of a series ends.
func seqOfKey(key []byte) tidemark.SeqID {
	return tidemark.SeqID(binary.BigEndian.Uint64(key[len(key)-8:]))
}

func splitReaderKey(key []byte) (reader tidemark.ReaderID, number uint64, ok bool) {
	if len(key) < 2 || len(key) != 2+int(key[1])+8 {
		return "", 0, false
	}
	at := 2 + int(key[1])
	return tidemark.ReaderID(key[2:at]), binary.BigEndian.Uint64(key[at:]), true
}

func describeReaderKey(key []byte) string {
	reader, number, ok := splitReaderKey(key)
	if !ok {
		return ""
	}
	return fmt.Sprintf("index entry of reader %q for timeline number %d", reader, number)
}

func describeChangeKey(key []byte) string {
	index, ok := splitChangeKey(key)
	if !ok {
		return ""
	}
	return fmt.Sprintf("changes of log entry %d", index)
}
