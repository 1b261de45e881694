package pebblestore

import "tidemark"

// A mention by a user whom the reader has blocked does not count. That goes by the blocks at the time of the count,
// because a device knows no others.

// blockedMentionLevel is the feature level from which such a mention makes no follower.
const blockedMentionLevel uint32 = 21

// blockedSenders has the users that one user has blocked, as the index of tags names them.
type blockedSenders struct {
	user    string
	version uint64
	keys    map[userKey]bool
}

// blockedBy returns those of a reader's user. The view remembers the last answer.
func (v *view) blockedBy(reader tidemark.ReaderID) (*blockedSenders, error) {
	if v.blocked != nil && v.blocked.user == reader.User() {
		return v.blocked, nil
	}
	set, err := v.peekBlocks(tidemark.Principal(reader.User()))
	if err != nil {
		return nil, err
	}
	v.blocked = &blockedSenders{user: reader.User(), version: set.version}
	if !set.empty() {
		v.blocked.keys = map[userKey]bool{}
	}
	for name := range set.all() {
		v.blocked.keys[keyOfUser(string(name))] = true
	}
	return v.blocked, nil
}

// mayHaveMentions reports whether a change of the user's blocks may change the counts of a dialog.
func (u *userView) mayHaveMentions(number uint64) (bool, error) {
	c, _, err := u.view.storedCursor(number, u.user)
	if err != nil {
		return false, err
	}
	for _, s := range [...]tagSeries{mentionsOfAll(number), mentionsOf(number, u.user)} {
		if next, err := u.view.firstIn(s, max(c.repliesRead()+1, c.Floor)); next != 0 || err != nil {
			return next != 0, err
		}
	}
	return false, nil
}

// ignoresMentions reports whether a sender's mention must not make a user follow the thread.
func (t *ThreadBatch) ignoresMentions(user, sender tidemark.Principal) (bool, error) {
	if t.batch.Level() < blockedMentionLevel || sender == "" || sender == user {
		return false, nil
	}
	return t.batch.Blocks().Has(user, string(sender))
}
