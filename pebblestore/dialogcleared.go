package pebblestore

import (
	"encoding/binary"
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

// Cleared is what a user has deleted of a conversation in which its participation has ended at some time. It outlasts
// the dialog. The zero value is that of a user who was never removed.
type Cleared struct {
	// End follows the last entry that the timeline had at the removal.
	End                 tidemark.SeqID
	Floor, HiddenBefore tidemark.SeqID
}

// clearedKey names the user by its inbox, as a Former does. The record has the time at which that was created, so it
// means nothing to a new user with the name of an erased one.
func clearedKey(number uint64, inbox *tidemark.Head) []byte {
	return binary.BigEndian.AppendUint64(appendNumberPrefix(nil, tableCleared, number), inbox.Number)
}

func (v *rows) cleared(number uint64, inbox *tidemark.Head) (Cleared, error) {
	n, err := v.numbers(clearedKey(number, inbox))
	if tidemark.Time(n[3]) != inbox.CreatedTime {
		return Cleared{}, err
	}
	return Cleared{tidemark.SeqID(n[0]), tidemark.SeqID(n[1]), tidemark.SeqID(n[2])}, err
}

// Cleared returns that of a user in a timeline.
func (d DialogBatch) Cleared(number uint64, user tidemark.Principal) (Cleared, error) {
	inbox, exists, err := d.batch.Head(tidemark.InboxOf(user))
	if !exists {
		return Cleared{}, err
	}
	return d.batch.view.cleared(number, &inbox)
}

// PutCleared replaces that of a user who has an inbox. It needs ThreadLevel.
func (d DialogBatch) PutCleared(number uint64, user tidemark.Principal, c Cleared) error {
	inbox, exists, err := d.batch.Head(tidemark.InboxOf(user))
	if exists {
		d.batch.putNumbers(clearedKey(number, &inbox),
			numbers{uint64(c.End), uint64(c.Floor), uint64(c.HiddenBefore), uint64(inbox.CreatedTime)})
	}
	return err
}

// keptFloor returns the floor of a former participant, or 0.
func (u *userView) keptFloor(number uint64) (tidemark.SeqID, error) {
	inbox, exists, err := u.view.head(tidemark.InboxOf(tidemark.Principal(u.user)))
	if !exists {
		return 0, err
	}
	c, err := u.view.cleared(number, &inbox)
	return c.Floor, err
}

// KeptDeletions implements query.DeletionSight. Its pages go by the numbers of the users' inboxes.
func (s sight) KeptDeletions(id tidemark.TimelineID, from uint64, limit int) (page query.DeletionPage, err error) {
	if err := validateLimit(limit); err != nil {
		return page, err
	}
	v, err := s.view()
	if err != nil {
		return page, err
	}
	defer v.close()
	h, err := v.mustHead(id)
	if err != nil {
		return page, err
	}
	page.Applied = v.index
	var inboxes []uint64
	start := clearedKey(h.Number, &tidemark.Head{Number: from})
	err = v.scan(start[:numberPrefixBytes], start, func(key, _ []byte) (bool, error) {
		inboxes = append(inboxes, uint64(seqOfKey(key)))
		return len(inboxes) <= limit, nil
	})
	if len(inboxes) > limit {
		page.Next = inboxes[limit]
		inboxes = inboxes[:limit]
	}
	for i := 0; i < len(inboxes) && err == nil; i++ {
		var d tidemark.KeptDeletion
		if d, err = v.keptDeletion(h.Number, inboxes[i]); d.Floor|d.HiddenBefore != 0 {
			page.Deletions = append(page.Deletions, d)
		}
	}
	return page, err
}

// keptDeletion has no floor if the user of the inbox has deleted nothing, or was erased.
func (v *view) keptDeletion(number, inboxNumber uint64) (tidemark.KeptDeletion, error) {
	id, err := v.timelineID(inboxNumber)
	if err != nil {
		return tidemark.KeptDeletion{}, err
	}
	inbox, exists, err := v.head(id)
	if !exists || inbox.Number != inboxNumber {
		return tidemark.KeptDeletion{}, err
	}
	c, err := v.cleared(number, &inbox)
	user := tidemark.Principal(strings.TrimPrefix(string(id), tidemark.InboxPrefix))
	return tidemark.KeptDeletion{User: user, Floor: c.Floor, HiddenBefore: c.HiddenBefore, RemovedBefore: c.End}, err
}
