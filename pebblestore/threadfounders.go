package pebblestore

import (
	"bytes"

	"tidemark"
	"tidemark/internal/query"
)

// maxFounders bounds the earlier replies that the first collapsed reply of a thread looks at, and the users whom those
// and the root make followers. It decides what a command writes, so it must not change.
const maxFounders = 50

// begin has the users of the root follow from the first reply on, and those of replies that were imported or are older
// than the setting. Most messages never get a reply, so their appends write nothing for that.
func (t *ThreadBatch) begin(reply tidemark.SeqID) error {
	if t.begun {
		return nil
	}
	t.begun = true
	t.putHead()
	v, earlier, steps := &t.batch.view, []tidemark.SeqID{t.root}, 0
	err := v.walkClasses(t.replies, reply-1, query.Backward, func(seq tidemark.SeqID, c tagClass) bool {
		if steps++; c.isAloudReply() {
			earlier = append(earlier, seq)
		}
		return steps < maxFounders
	})
	finder := userFinder{view: v, head: &t.head}
	for i := 0; i < len(earlier) && err == nil; i++ {
		var users []tidemark.Principal
		users, err = finder.usersOf(earlier[i])
		for j := 0; j < len(users) && t.Reached < maxFounders && err == nil; j++ {
			err = t.involve(users[j], users[0], earlier[i], reply-1, false)
		}
	}
	return err
}

// userFinder finds the users of earlier messages without the archive. A reply that waited for a thaw would be overtaken
// by the messages after it, and would fail while the archive is down.
type userFinder struct {
	view *view
	head *tidemark.Head
	// named has the first maxFollowers participants by the tags that mention them. It is nil until it is needed.
	named map[tagName]tidemark.Principal
}

// usersOf returns the sender of a message, and those whom it mentions by name. Some may be empty.
func (f *userFinder) usersOf(seq tidemark.SeqID) ([]tidemark.Principal, error) {
	if m, err := f.view.hotMessage(f.head, seq); err != nil || m.SeqID != 0 || seq < f.head.First {
		return usersOf(&m), err
	}
	sender, entry, err := f.archived(seq, func(string) bool { return true })
	if err == nil && len(entry.names) > 0 && f.named == nil {
		err = f.nameParticipants()
	}
	users := []tidemark.Principal{sender}
	for _, name := range entry.names {
		users = append(users, f.named[name])
	}
	return users, err
}

// archived returns what the indexes know of a message, or zeros unless it is archived. wanted is that of senderIn.
func (f *userFinder) archived(seq tidemark.SeqID, wanted func(string) bool) (tidemark.Principal, tagged, error) {
	run, found, err := f.view.runAt(f.head.Number, seq)
	if !found {
		return "", tagged{}, err
	}
	run.users = bytes.Clone(run.users) // the lookups move the iterator
	entry, err := f.view.tagged(f.head.Number, seq)
	if err != nil {
		return "", entry, err
	}
	sender, err := f.senderIn(&run, seq, &entry, wanted)
	return sender, entry, err
}

// senderIn asks the indexes which user of a run has sent a message. They do not know that of a silent one without tags.
// It searches only for the users that are wanted.
func (f *userFinder) senderIn(
	run *runRecord, seq tidemark.SeqID, entry *tagged, wanted func(string) bool,
) (tidemark.Principal, error) {
	c, err := f.view.counter(f.head)
	if err != nil {
		return "", err
	}
	for user, last := range run.eachUser {
		if user == revisions || user == silentUser {
			continue
		}
		if keyOfUser(user) == entry.sender {
			return tidemark.Principal(user), nil
		}
		if last < seq || entry.flags&classHasSender != 0 || !wanted(user) {
			continue
		}
		if sent, err := c.listSent(user, seq, 1); err != nil || len(sent) > 0 && sent[0] == seq {
			return tidemark.Principal(user), err
		}
	}
	return "", nil
}

func (f *userFinder) nameParticipants() error {
	all, err := f.view.participants(f.head, "", maxFollowers)
	f.named = make(map[tagName]tidemark.Principal, len(all))
	for i := range all {
		f.named[nameOfTag(tidemark.MentionTag(all[i].User))] = all[i].User
	}
	delete(f.named, nameOfTag(tidemark.MentionAll))
	return err
}
