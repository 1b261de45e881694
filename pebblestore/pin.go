package pebblestore

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"tidemark/internal/query"
)

// maxPartBytes bounds the keys and values that one part of a pinned state covers, without its last record.
const maxPartBytes = 8 << 20

// ArmPin has the state pinned as it is behind the log entry at, so that running replicas can be compared. It
// returns tidemark.ErrIndexPassed if later entries were applied already, and tidemark.ErrOverloaded if there
// is a pin with another id. Arming a pin again under the same id ends the first one. A pin ends by itself when
// nobody has read from it for a minute.
func (s *Store) ArmPin(id string, at uint64) error { return s.db.ArmPin(id, at) }

// PinDue reports whether TakePin is to be called before the entry is applied.
func (s *Store) PinDue(entry uint64) bool { return s.db.PinDue(entry) }

// TakePin pins the present state. No batch may be open.
func (s *Store) TakePin() { s.db.TakePin() }

// Unpin ends the pin with the id, if there is one.
func (s *Store) Unpin(id string) { s.db.Unpin(id) }

// PinnedBytes returns about how much disk space the pin keeps; 0 if there is none.
func (s *Store) PinnedBytes() uint64 { return s.db.PinnedBytes() }

// EndPin ends any pin.
func (s *Store) EndPin() { s.db.EndPin() }

// PinnedPart reads the records after a key in order, up to max of them, from the pinned state, and waits until
// it is pinned. It leaves out the records that differ between replicas on purpose: the format, and the applied
// record, which says where a snapshot was installed.
func (s *Store) PinnedPart(ctx context.Context, id string, after []byte, max int) (part query.StatePart, err error) {
	state, done, err := s.db.UsePin(ctx, id)
	if err != nil {
		return part, err
	}
	defer done()
	v := view{rows: rows{iter: state.Iterator()}}
	defer v.closeIterators()
	from := []byte{tableNextNumber}
	if len(after) > 0 {
		from = append(append([]byte{}, after...), 0)
	}
	hash := sha256.New()
	var sizes [8]byte
	for table := int(from[0]); table < 256 && !part.More; table++ {
		if table > int(from[0]) {
			from = []byte{byte(table)}
		}
		err := v.scan(from[:1], from, func(key, value []byte) (bool, error) {
			if part.More = part.Records == uint64(max) || part.Bytes >= maxPartBytes; part.More {
				return false, nil
			}
			binary.BigEndian.PutUint32(sizes[:], uint32(len(key)))
			binary.BigEndian.PutUint32(sizes[4:], uint32(len(value)))
			hash.Write(sizes[:])
			hash.Write(key)
			hash.Write(value)
			part.Records++
			part.Bytes += uint64(len(key) + len(value))
			part.Last = append(part.Last[:0], key...)
			return true, nil
		})
		if err != nil {
			return part, err
		}
	}
	hash.Sum(part.Digest[:0])
	if part.Records > 0 {
		part.LastDescription, err = v.describeKey(part.Last)
	}
	return part, err
}

// describeKey is describeKey with the timeline's id in place of its number.
func (v *view) describeKey(key []byte) (string, error) {
	text := describeKey(key)
	if key[0] >= tableEnd || !tables()[key[0]].numbered {
		return text, nil
	}
	number, _, ok := splitNumber(key)
	if !ok {
		return text, nil
	}
	id, found, err := v.find(appendNumberKey(nil, number))
	if err != nil || !found {
		return text, err
	}
	return fmt.Sprintf("%s, which is %q", text, id), nil
}
