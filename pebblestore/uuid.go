package pebblestore

import (
	"encoding/hex"
	"unsafe"

	"tidemark"
)

// uuid is a message id in 16 bytes. Only the canonical spelling in lower case is stored so, because ids that differ
// in case or hyphens are different ids.
type uuid [16]byte

const uuidTextBytes = 36

// uuidDigits says where the two digits of each byte are in the text.
var uuidDigits = [len(uuid{})]uint8{0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34}

// nibbles has the value of each hexadecimal digit in lower case, and 0xff for other bytes.
var nibbles = func() (values [256]byte) {
	for i := range values {
		values[i] = 0xff
	}
	for value, digit := range "0123456789abcdef" {
		values[digit] = byte(value)
	}
	return values
}()

func packUUID(id tidemark.MessageID) (u uuid, ok bool) {
	if len(id) != uuidTextBytes || id[8] != '-' || id[13] != '-' || id[18] != '-' || id[23] != '-' {
		return u, false
	}
	var all byte
	for i, at := range &uuidDigits {
		high, low := nibbles[id[at]], nibbles[id[at+1]]
		all |= high | low
		u[i] = high<<4 | low
	}
	return u, all <= 0xf
}

// text writes the id into room, which must never be written again, or into new memory if room is nil.
func (u *uuid) text(room []byte) tidemark.MessageID {
	if room == nil {
		room = make([]byte, uuidTextBytes)
	}
	b := append(hex.AppendEncode(room[:0], u[:4]), '-')
	b = append(hex.AppendEncode(b, u[4:6]), '-')
	b = append(hex.AppendEncode(b, u[6:8]), '-')
	b = append(hex.AppendEncode(b, u[8:10]), '-')
	b = hex.AppendEncode(b, u[10:])
	return tidemark.MessageID(unsafe.String(unsafe.SliceData(b), len(b)))
}

// storedID is a message id in the spelling of a record or a key.
type storedID struct {
	text   tidemark.MessageID
	uuid   uuid
	packed bool
}

// spell packs the id if lean allows that, and it is a UUID.
func spell(id tidemark.MessageID, lean bool) storedID {
	s := storedID{text: id}
	if lean {
		s.uuid, s.packed = packUUID(id)
	}
	return s
}

// packedVersion is the version of a message record whose id is packed.
const packedVersion = 2

func isPacked(record []byte) bool { return len(record) > 0 && hasPackedID(record[0]) }

func hasPackedID(version byte) bool {
	return version == packedVersion || version == packedVersion+termsStep
}

// version, size and append are for the message record with the id.
func (s *storedID) version() byte {
	if s.packed {
		return packedVersion
	}
	return recordVersion
}

func (s *storedID) size() int {
	if s.packed {
		return len(s.uuid)
	}
	return textSize(len(s.text))
}

func (s *storedID) append(b []byte) []byte {
	if s.packed {
		return append(b, s.uuid[:]...)
	}
	return appendText(b, s.text)
}

// messageID reads the id of a record that is never written again. room is as in uuid.text.
func (d *decoder) messageID(version byte, room []byte) tidemark.MessageID {
	if !hasPackedID(version) {
		return tidemark.MessageID(d.ownString())
	}
	var u uuid
	copy(u[:], d.take(len(u)))
	return u.text(room)
}
