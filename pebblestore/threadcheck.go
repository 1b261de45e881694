package pebblestore

import (
	"slices"
	"strings"

	"tidemark"
)

// threadCheck checks the collapsed threads of one timeline. Each follower proves its user's records. Nothing else is
// there if the sums agree.
type threadCheck struct {
	look *view
	head *tidemark.Head
	// Each sum counts what other records promise, less what was found.
	followers, followings, unread int64
}

// eachNumbers visits the records of a timeline in a table whose values are numbers.
func (c *checker) eachNumbers(table byte, h *tidemark.Head, visit func(key []byte, n numbers) error) error {
	w := c.walkers[table]
	for ; w.at(h.Number); w.next() {
		key := slices.Clone(w.iter.Key())
		record, err := w.value()
		if err != nil {
			return err
		}
		n, err := decodeNumbers(key, record)
		if err != nil {
			return err
		}
		if h.Deleted {
			return damaged(key, "its timeline is deleted")
		}
		if err := visit(key, n); err != nil {
			return err
		}
	}
	return w.ended()
}

// checkSeqIDs checks tableMainLine or tableCleared. Their records begin with three SeqIDs.
func checkSeqIDs(table byte) func(*checker, *tidemark.Head) error {
	return func(c *checker, h *tidemark.Head) error {
		return c.eachNumbers(table, h, func(key []byte, n numbers) error {
			if seq := slices.Max(n[:3]); seq > uint64(h.Last+1) {
				return damaged(key, "its timeline has no entry %d", seq)
			}
			return nil
		})
	}
}

func (c *checker) checkThreads(h *tidemark.Head) error {
	check := threadCheck{look: &c.look.view, head: h}
	err := c.eachNumbers(tableThread, h, check.record)
	if err != nil || check.followers|check.followings|check.unread == 0 {
		return err
	}
	return damaged(appendHeadKey(nil, h.Timeline), "its threads are off by %d followers, %d followed threads "+
		"and %d unread ones", check.followers, check.followings, check.unread)
}

func (c *threadCheck) record(key []byte, n numbers) error {
	d := decoder{rest: key[numberPrefixBytes:]}
	kind, root := d.u8(), tidemark.SeqID(0)
	if kind == threadFollowers {
		root = tidemark.SeqID(d.u64())
	} else {
		d.take(len(userKey{}))
		d.bad = d.bad || kind != threadOfUser
		kind = d.u8()
	}
	at := d.u64()
	switch f := followingOf(n); {
	case d.bad || len(d.rest) > 0:
		return damaged(key, "key is malformed")
	case kind == threadFollowers && at == 0:
		c.followers += int64(n[0])
	case kind == threadFollowers:
		c.followers--
		return c.follower(key, root, at)
	case kind == userUnread:
		c.unread--
	case kind != userFollowings || f.state > threadLeft || max(f.read, f.newest) > c.head.Last:
		return damaged(key, "record is malformed")
	case f.state == threadFollowed:
		c.followings--
	}
	return nil
}

// follower checks that a count finds each reply that is unread to a follower.
func (c *threadCheck) follower(key []byte, root tidemark.SeqID, inbox uint64) error {
	v, number := c.look, c.head.Number
	id, err := v.timelineID(inbox)
	if err != nil {
		return err
	}
	user := strings.TrimPrefix(string(id), tidemark.InboxPrefix)
	keys := userThreads{number, keyOfUser(user)}
	f, err := v.following(keys, root)
	if f.state != threadFollowed {
		return err
	}
	c.followings++
	if err := c.listed(key, tidemark.ReaderID(user), root, f.newest); err != nil {
		return err
	}
	conversation, err := v.conversationRecord(number)
	if !conversation.CollapsedThreads {
		return err
	}
	missed, err := v.countTag(repliesTo(number, root), max(f.read, f.newest, conversation.switched)+1,
		func(class tagClass) bool { return class.isUnreadTo(keys.user) })
	if err != nil {
		return err
	}
	m, err := v.hotMessage(c.head, missed.first)
	if m.SeqID != 0 && m.Revision == nil { // an edit may have indexed a reply that is older than tags
		return damaged(key, "the reply %d is unread, and not listed", m.SeqID)
	}
	return err
}

func (c *threadCheck) listed(key []byte, user tidemark.ReaderID, root, newest tidemark.SeqID) error {
	if newest == 0 {
		return nil
	}
	c.unread++
	dialog, _, err := c.look.storedCursor(c.head.Number, user)
	if err != nil {
		return err
	}
	keys, linked := userThreads{c.head.Number, keyOfUser(string(user))}, dialog.threads.top
	err = c.look.scanNumbers(keys.key(userUnread, newest+1), func(_ tidemark.SeqID, next numbers) bool {
		linked = tidemark.SeqID(next[1])
		return false
	})
	if err != nil {
		return err
	}
	link, err := c.look.unreadLink(keys, newest)
	if err == nil && (link.root != root || linked != newest) {
		return damaged(key, "the user's list of unread threads lacks the reply %d", newest)
	}
	return err
}
