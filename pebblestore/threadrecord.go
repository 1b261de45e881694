package pebblestore

import (
	"encoding/binary"
	"slices"

	"tidemark"
)

// ThreadLevel is the feature level of collapsed threads, levels of notifications and deletions that outlast a removal.
// DESIGN.md explains the records.
const ThreadLevel uint32 = 20

// The kinds of keys in tableThread. Each ends in a number.
const (
	// threadFollowers has those of one root by the numbers of their inboxes, so it keeps no name of an erased user.
	// The number 0 has their count, and whether the thread has begun.
	threadFollowers byte = iota
	// threadOfUser is followed by a user and one of the two kinds below, so that one range has all of that user.
	threadOfUser
	// userFollowings has a following by root. userUnread has an unreadLink by following.newest.
	userFollowings
	userUnread
)

func followerKey(number uint64, root tidemark.SeqID, inbox uint64) []byte {
	key := append(appendNumberPrefix(make([]byte, 0, 32), tableThread, number), threadFollowers)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(key, uint64(root)), inbox)
}

// userThreads names the threads of one user in one timeline.
type userThreads struct {
	number uint64
	user   userKey
}

func (u userThreads) key(kind byte, at tidemark.SeqID) []byte {
	key := append(appendNumberPrefix(make([]byte, 0, 48), tableThread, u.number), threadOfUser)
	return binary.BigEndian.AppendUint64(append(append(key, u.user[:]...), kind), uint64(at))
}

func repliesTo(number uint64, root tidemark.SeqID) tagSeries {
	return tagSeries{number, seriesTag, nameOfTag(tidemark.ThreadTag(root))}
}

// The values of following.state.
const (
	threadMarked = iota
	threadFollowed
	threadLeft
)

// following is what one thread is to one user. The zero value is that of a thread which the user has never touched.
type following struct {
	state uint64
	// read is the SeqID up to which replies do not count: the thread's mark, or where the user began to follow.
	read tidemark.SeqID
	// newest is a reply after which none is unread, or 0 if none is. The marks of the dialog do not change it.
	newest tidemark.SeqID
}

// repliesRead returns the SeqID up to which the user has read all replies.
func (c *cursorRecord) repliesRead() tidemark.SeqID { return c.Read - c.threads.behind }

// numbers is a record of up to four varints, without the zeros at its end.
type numbers [4]uint64

func decodeNumbers(key, record []byte) (n numbers, err error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return n, err
	}
	for i := 0; i < len(n) && len(d.rest) > 0; i++ {
		n[i] = d.uvarint()
	}
	return n, d.finish(key)
}

// numbers returns zeros if there is no record.
func (v *rows) numbers(key []byte) (numbers, error) {
	record, found, err := v.find(key)
	if !found {
		return numbers{}, err
	}
	return decodeNumbers(key, record)
}

func (b *stage) putNumbers(key []byte, n numbers) {
	b.value = append(b.value[:0], recordVersion)
	for i := 0; i < len(n) && slices.Max(n[i:]) > 0; i++ {
		b.value = binary.AppendUvarint(b.value, n[i])
	}
	b.engine.Set(key, b.value)
}

// scanNumbers visits a series of such records from a key on, until visit returns false.
func (v *rows) scanNumbers(from []byte, visit func(at tidemark.SeqID, n numbers) bool) error {
	return v.scanSeries(from, func(key, record []byte) (bool, error) {
		n, err := decodeNumbers(key, record)
		return err == nil && visit(seqOfKey(key), n), err
	})
}

func followingOf(n numbers) following {
	return following{n[0], tidemark.SeqID(n[1]), tidemark.SeqID(n[2])}
}

func (v *rows) following(u userThreads, root tidemark.SeqID) (following, error) {
	n, err := v.numbers(u.key(userFollowings, root))
	return followingOf(n), err
}

// unreadLink is an item in a user's list of unread threads. older is the key of the one before it, or 0. A reader
// follows these links, because a scan would pass a tombstone for each thread that the user has read.
type unreadLink struct{ root, older tidemark.SeqID }

func (v *rows) unreadLink(u userThreads, at tidemark.SeqID) (unreadLink, error) {
	key := u.key(userUnread, at)
	n, err := v.numbers(key)
	if err == nil && (n[0] == 0 || n[1] >= uint64(at)) {
		err = damaged(key, "record is malformed or missing")
	}
	return unreadLink{tidemark.SeqID(n[0]), tidemark.SeqID(n[1])}, err
}

// threadHead is what a thread has beside its followers.
type threadHead struct {
	// followers also counts those who have left since the last reply.
	followers uint64
	// begun says that the thread has had a reply while it was collapsed.
	begun bool
}

func (v *rows) threadHead(number uint64, root tidemark.SeqID) (threadHead, error) {
	n, err := v.numbers(followerKey(number, root, 0))
	return threadHead{n[0], n[1] != 0}, err
}

// hotMessage returns the record of a message without asking the archive. Its SeqID is 0 if the store has none.
func (v *rows) hotMessage(h *tidemark.Head, seq tidemark.SeqID) (tidemark.Message, error) {
	if seq < h.First || seq > h.Last {
		return tidemark.Message{}, nil
	}
	record, err := v.storedRecord(h.Number, seq)
	if err != nil || record == nil || isReference(record) {
		return tidemark.Message{}, err
	}
	m, err := decodeMessage(h.Timeline, v.key, record)
	if m.Revises != nil {
		return tidemark.Message{}, err
	}
	return m, err
}
