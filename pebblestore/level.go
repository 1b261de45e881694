package pebblestore

import "encoding/binary"

// FirstLevel is the feature level of a store that says nothing else. A level says what all members of the
// cluster are known to understand; what it means is up to the caller.
const FirstLevel uint32 = 1

// DialogLevel is the feature level from which the cursors of users are dialogs. Nodes of lower levels cannot read them.
const DialogLevel uint32 = 16

// TagLevel is the feature level from which tags are indexed. DESIGN.md explains the index.
const TagLevel uint32 = 19

// Level returns the feature level that the last committed batch left.
func (s *Store) Level() uint32 { return s.level.Load() }

// SetLevel sets the feature level that the batch leaves.
func (b *Batch) SetLevel(level uint32) {
	if b.err == nil {
		b.level = level
		b.engine.Set(keyLevel, binary.BigEndian.AppendUint32(nil, level))
	}
}

// Level returns the feature level as this batch leaves it.
func (b *Batch) Level() uint32 {
	if b.level != 0 {
		return b.level
	}
	return b.store.level.Load()
}

func decodeLevel(record []byte) (uint32, error) {
	if len(record) != 4 || binary.BigEndian.Uint32(record) <= FirstLevel {
		return 0, damaged(keyLevel, "record is malformed")
	}
	return binary.BigEndian.Uint32(record), nil
}

// loadLevel reads the feature level of a state that has just come into force, and which features it uses.
func (s *Store) loadLevel() error {
	v, err := s.view()
	if err != nil {
		return err
	}
	defer v.close()
	record, found, err := v.find(keyLevel)
	level := FirstLevel
	if err == nil && found {
		level, err = decodeLevel(record)
	}
	s.level.Store(level)
	if err != nil {
		return err
	}
	return s.onLoad(v, level)
}
