package pebblestore

import (
	"bytes"
	"encoding/binary"
	"iter"
	"slices"

	"tidemark"
)

// blockSet is the record of the users that one user has blocked. A message asks for one name, so the names stay
// encoded. The zero value is that of a user who has never blocked anybody.
type blockSet struct {
	version uint64
	names   []byte
}

func appendBlocksKey(b []byte, user tidemark.Principal) []byte {
	return append(append(b, tableBlocks), user...)
}

func decodeBlocks(key, record []byte) (s blockSet, err error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return s, err
	}
	s = blockSet{version: d.uvarint(), names: d.text()}
	d.bad = d.bad || s.version == 0
	return s, d.finish(key)
}

func (s blockSet) empty() bool { return len(s.names) == 0 }

func (s blockSet) all() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for d := (decoder{rest: s.names}); len(d.rest) > 0 && !d.bad; {
			if !yield(d.text()) {
				return
			}
		}
	}
}

// has takes a user, or one of its devices.
func (s blockSet) has(sender string) bool {
	user := tidemark.UserOf(sender)
	for name := range s.all() {
		if string(name) == user {
			return true
		}
	}
	return false
}

// appendChanged appends the encoded names after a change, and returns their number. It decodes none of them.
func (s blockSet) appendChanged(names []byte, change *tidemark.BlockChange) (_ []byte, count int) {
	added := slices.Compact(slices.Sorted(slices.Values(change.Block)))
	removed := slices.Sorted(slices.Values(change.Unblock))
	names = slices.Grow(names, len(s.names))
	keep := func(name []byte) {
		for len(removed) > 0 && string(removed[0]) < string(name) {
			removed = removed[1:]
		}
		if len(removed) == 0 || string(removed[0]) != string(name) {
			names = appendText(names, name)
			count++
		}
	}
	for name := range s.all() {
		for ; len(added) > 0 && string(added[0]) <= string(name); added = added[1:] {
			if string(added[0]) != string(name) {
				keep([]byte(added[0]))
			}
		}
		keep(name)
	}
	for _, name := range added {
		keep([]byte(name))
	}
	return names, count
}

func (s blockSet) list() tidemark.Blocks {
	blocks := tidemark.Blocks{Version: s.version}
	for name := range s.all() {
		blocks.Users = append(blocks.Users, tidemark.Principal(name))
	}
	return blocks
}

// peekBlocks returns a set that is good until the next positioning.
func (v *rows) peekBlocks(user tidemark.Principal) (blockSet, error) {
	v.key = appendBlocksKey(v.key[:0], user)
	record, found, err := v.find(v.key)
	if !found {
		return blockSet{}, err
	}
	return decodeBlocks(v.key, record)
}

func (v *rows) blocks(user tidemark.Principal) (blockSet, error) {
	s, err := v.peekBlocks(user)
	s.names = bytes.Clone(s.names)
	return s, err
}

// Blocks returns the users that a user has blocked.
func (s *Store) Blocks(user tidemark.Principal) (blocks tidemark.Blocks, applied uint64, err error) {
	applied, err = viewed(s, func(v *view) (uint64, error) {
		set, err := v.peekBlocks(user)
		blocks = set.list()
		return v.index, err
	})
	return blocks, applied, err
}

// BlockBytes returns the size of a user's blocks, which each change of them writes again.
func (s *Store) BlockBytes(user tidemark.Principal) (int, error) {
	return viewed(s, func(v *view) (int, error) {
		set, err := v.peekBlocks(user)
		return len(set.names), err
	})
}

// HasBlocked reports whether a user has blocked a sender, which is a user or a device.
func (s *Store) HasBlocked(user tidemark.Principal, sender string) (bool, error) {
	return viewed(s, func(v *view) (bool, error) {
		set, err := v.peekBlocks(user)
		return set.has(sender), err
	})
}

// BlockBatch is the only writer of blocks.
type BlockBatch struct{ batch *Batch }

// Blocks returns the part of the batch that concerns blocks.
func (b *Batch) Blocks() BlockBatch { return BlockBatch{b} }

func (k BlockBatch) peek(user tidemark.Principal) (blockSet, error) {
	b := k.batch
	b.view.key = appendBlocksKey(b.view.key[:0], user)
	if b.err != nil || !b.engine.MayHave(b.view.key) {
		return blockSet{}, b.err
	}
	return b.view.peekBlocks(user)
}

// Has is Store.HasBlocked.
func (k BlockBatch) Has(user tidemark.Principal, sender string) (bool, error) {
	set, err := k.peek(user)
	return set.has(sender), err
}

func (k BlockBatch) put(user tidemark.Principal, names []byte) {
	head := binary.AppendUvarint([]byte{recordVersion}, k.batch.entry.index)
	head = binary.AppendUvarint(head, uint64(len(names)))
	record := k.batch.engine.Put(appendBlocksKey(nil, user), len(head)+len(names))
	copy(record[copy(record, head):], names)
	k.announce(user)
}

// Change blocks some users, and then unblocks some. It returns the number of blocked users after that, and the bytes of
// the names that it has written. It writes nothing if that number is above limit, or if the set stays the same.
func (k BlockBatch) Change(
	user tidemark.Principal, change *tidemark.BlockChange, limit int,
) (count, written int, err error) {
	set, err := k.peek(user)
	if err != nil {
		return 0, 0, err
	}
	b := k.batch
	if b.value, count = set.appendChanged(b.value[:0], change); count > limit || bytes.Equal(b.value, set.names) {
		return count, 0, nil
	}
	k.put(user, b.value)
	return count, len(b.value), nil
}

// Erase removes the blocks of a user from the store and its files.
func (k BlockBatch) Erase(user tidemark.Principal) error {
	if set, err := k.peek(user); err != nil || set.version == 0 {
		return err
	}
	key := appendBlocksKey(nil, user)
	k.batch.engine.Delete(key)
	k.batch.engine.Purge(key)
	k.announce(user)
	return nil
}

// announce tells the user's devices, by news without a timeline. The change feed gets nothing.
func (k BlockBatch) announce(user tidemark.Principal) { k.batch.Dialogs().tellWatcher("", user) }

func (c *checker) checkBlocks() error {
	prefix := []byte{tableBlocks}
	return c.look.scan(prefix, prefix, func(key, record []byte) (bool, error) {
		set, err := decodeBlocks(key, record)
		var last []byte
		for name := range set.all() {
			if bytes.Compare(name, last) <= 0 {
				return false, damaged(key, "its users are malformed or out of order")
			}
			last = name
		}
		return true, err
	})
}
