package pebblestore

import (
	"crypto/sha256"
	"encoding/binary"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// A removal leaves a record by user, so that a call which names a former participant is never taken for that of a
// service. The deletion of a conversation leaves one for each participant, and one for the empty user, which says that
// the timeline was a conversation. The records outlast the timeline and the user's inbox. Only an erasure deletes them.

// ViewLevel is the feature level from which removals leave these records.
const ViewLevel uint32 = 22

const removedUserBytes = 16

// appendRemovalPrefix has a hash of the user, so no file keeps the name of an erased user for these keys.
func appendRemovalPrefix(b []byte, user tidemark.Principal) []byte {
	hash := sha256.Sum256([]byte(user))
	return append(append(b, tableRemoval), hash[:removedUserBytes]...)
}

func appendRemovalKey(b []byte, user tidemark.Principal, number uint64) []byte {
	return binary.BigEndian.AppendUint64(appendRemovalPrefix(b, user), number)
}

func (b *Batch) putRemoval(user tidemark.Principal, number uint64) {
	if b.Level() >= ViewLevel {
		b.engine.Set(appendRemovalKey(b.key[:0], user, number), []byte{recordVersion})
	}
}

// ForgetRemovals deletes the records of a user's removals.
func (b *Batch) ForgetRemovals(user tidemark.Principal) {
	if b.err == nil && b.Level() >= ViewLevel {
		b.engine.DeleteRange(engine.Range{
			Start: appendRemovalPrefix(nil, user), End: append(appendRemovalPrefix(nil, user), 0xff),
		})
	}
}

// wasRemoved reports whether a user's participation has ever ended in a timeline, which may be deleted.
func (v *view) wasRemoved(h *tidemark.Head, user tidemark.Principal) (bool, error) {
	v.key = appendRemovalKey(v.key[:0], user, h.Number)
	if found, err := v.has(v.key); found || err != nil {
		return found, err
	}
	return v.featuresKnowRemoval(h, user)
}

// isConversation reports whether a timeline, which may be deleted, has ever had participants.
func (v *view) isConversation(h *tidemark.Head) (bool, error) {
	if c, err := v.conversation(h.Number); c.Version != 0 || err != nil {
		return true, err
	}
	v.key = appendRemovalKey(v.key[:0], "", h.Number)
	return v.has(v.key)
}

// Limits reports whether a call with a binding has only the rights of a user in a timeline, as this batch leaves it.
func (b *Batch) Limits(id tidemark.TimelineID, user tidemark.Principal, binding query.Binding) (bool, error) {
	h, found, err := b.AnyHead(id)
	if err != nil {
		return false, err
	}
	_, limited, err := b.view.viewOf(&h, found && !h.Deleted, user, binding.In(id))
	return limited, err
}

func (c *checker) checkRemovals() error {
	prefix := []byte{tableRemoval}
	return c.look.scan(prefix, prefix, func(key, record []byte) (bool, error) {
		if len(key) != 1+removedUserBytes+8 {
			return false, damaged(key, "key is malformed")
		}
		if number := binary.BigEndian.Uint64(key[1+removedUserBytes:]); number == 0 || number >= c.next {
			return false, damaged(key, "there is no such timeline")
		}
		d := decoder{rest: record}
		if err := d.version(key); err != nil {
			return false, err
		}
		return true, d.finish(key)
	})
}
