package pebblestore

import (
	"bytes"
	"testing"

	"tidemark"
)

func TestStoredParticipantsSayWhereTheirReceiptsBegin(t *testing.T) {
	writer := []byte{1, 2, 1, 0, 0, 0, 0, 0, 0, 0, 9} // with the whole history
	for want, stored := range map[tidemark.SeqID][]byte{0: writer, 301: append(writer[:11:11], 0xac, 0x02)} {
		p, err := decodeParticipant(nil, stored)
		if err != nil || p.receiptsFrom() != want || !bytes.Equal(appendParticipant(nil, &p), stored) {
			t.Errorf("%x is %+v, %v; its receipts must begin at %d", stored, p, err, want)
		}
	}
}
