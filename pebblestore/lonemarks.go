package pebblestore

import (
	"strings"

	"tidemark"
)

// The marks under a sender's name serve only that sender's own unread count, and hardly anybody counts in the inbox of
// another user. Trims and redactions therefore leave them out there, which halves their writes. The mark for everyone
// is then a lone one: its value has lonePrefix before the sender.

// loneLevel is the feature level from which the marks of gone entries may be lone.
const loneLevel uint32 = 20

// lonePrefix is not UTF-8, so no name begins with it.
const lonePrefix = "\xf8"

func isLone(value []byte) bool { return len(value) > 0 && value[0] == lonePrefix[0] }

// isOthersInbox reports whether a CountedUser is a user, and a timeline the inbox of another one.
func isOthersInbox(id tidemark.TimelineID, user string) bool {
	owner, isInbox := strings.CutPrefix(string(id), tidemark.InboxPrefix)
	return isInbox && owner != user && !strings.Contains(owner, "/") &&
		user != "" && user != silentUser && user != redactedUser
}

// markGoneForGood marks the entry of a delivery whose message is being deleted.
func (b *Batch) markGoneForGood(inbox tidemark.TimelineID, d Delivery, user string) error {
	if b.Level() >= loneLevel && isOthersInbox(inbox, user) {
		user = lonePrefix + user
	}
	return b.mark(tableGone, d.Inbox, d.SeqID, user)
}

// loneFrom counts the lone marks of a user's messages from a SeqID on. It reads all marks from there, but only if the
// user has messages in the inbox of another one.
func (c *counter) loneFrom(id tidemark.TimelineID, user string, seq tidemark.SeqID) (count uint64, err error) {
	if c.onlyMessages() || !isOthersInbox(id, user) {
		return 0, nil
	}
	if sent, err := c.sentFrom(user, seq); err != nil || sent == 0 {
		return 0, err
	}
	for _, table := range []byte{tableGone, tableRedacted} {
		from := appendMarkKey(nil, table, c.number, everyone, markEntries, uint64(seq))
		err := c.view.scanSeries(from, func(_, value []byte) (bool, error) {
			if isLone(value) && string(value[len(lonePrefix):]) == user {
				count++
			}
			return true, nil
		})
		if err != nil {
			return 0, err
		}
	}
	return count, nil
}
