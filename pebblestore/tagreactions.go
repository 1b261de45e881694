package pebblestore

import (
	"slices"

	"tidemark"
)

// Each reaction and each removal of one is a message, so message ids make their retries harmless. The index keeps what
// follows from them: the last one of each user for a target and key, and how many users that makes.

func reactionsIn(number uint64) tagSeries { return tagSeries{number: number, kind: seriesReactions} }

func reactionsBy(number uint64, user userKey) tagSeries {
	return tagSeries{number, seriesOwnReactions, tagName(user)}
}

// react applies the reaction with a SeqID, and reports whether it counts from now on.
func (t TagBatch) react(number uint64, seq tidemark.SeqID, user userKey, r tidemark.Reaction) (bool, error) {
	counts, own, err := t.batch.view.reactionLists(number, r.Target, user)
	if err != nil {
		return false, err
	}
	earlier := tidemark.SeqID(own.of(r.Key))
	full := len(counts) >= tidemark.MaxReactionKeys && counts.of(r.Key) == 0
	switch {
	case earlier != 0:
		if err := t.supersede(number, earlier, r.Removed); err != nil || r.Removed {
			return false, err
		}
	case r.Removed, full, r.Target >= seq: // the last two come only by an import
		return false, nil
	default:
		t.change(reactionsIn(number), r.Target, counts, r.Key, 1)
	}
	t.change(reactionsBy(number, user), r.Target, own, r.Key, int64(seq-earlier))
	return true, nil
}

// supersede leaves of a reaction only that it is one, so pages still leave it out.
func (t TagBatch) supersede(number uint64, seq tidemark.SeqID, removed bool) error {
	entry, err := t.batch.view.tagged(number, seq)
	if err != nil {
		return err
	}
	t.put(number, &tagged{tagClass: entry.tagClass, seq: seq})
	if err := t.unlist(number, &entry); err != nil || !removed {
		return err
	}
	return t.uncountReaction(number, &entry)
}

func (t TagBatch) uncountReaction(number uint64, entry *tagged) error {
	counts, own, err := t.batch.view.reactionLists(number, entry.target, entry.sender)
	if err != nil {
		return err
	}
	for _, given := range own {
		if given.number == uint64(entry.seq) {
			t.change(reactionsIn(number), entry.target, counts, given.text, -1)
			t.change(reactionsBy(number, entry.sender), entry.target, own, given.text, -int64(entry.seq))
			return nil
		}
	}
	return damaged(reactionsBy(number, entry.sender).appendKey(nil, entry.target), "message %d is missing", entry.seq)
}

// reactionLists returns the counts of the reactions to a message, and the SeqIDs of those of a user, who may be zero.
func (v *rows) reactionLists(number uint64, target tidemark.SeqID, user userKey) (counts, own numberList, err error) {
	counts, err = v.numberList(reactionsIn(number), target)
	if err == nil && len(counts) > 0 && user != (userKey{}) {
		own, err = v.numberList(reactionsBy(number, user), target)
	}
	return counts, own, err
}

// ReactionKeys returns the distinct reactions to a message.
func (t TagBatch) ReactionKeys(number uint64, target tidemark.SeqID) (keys []string, err error) {
	counts, err := t.batch.view.numberList(reactionsIn(number), target)
	for _, count := range counts {
		keys = append(keys, count.text)
	}
	return keys, err
}

// OwnReactionKeys returns the reactions of a user to a message.
func (t TagBatch) OwnReactionKeys(number uint64, target tidemark.SeqID, user string) (keys []string, err error) {
	own, err := t.batch.view.numberList(reactionsBy(number, keyOfUser(user)), target)
	for _, given := range own {
		keys = append(keys, given.text)
	}
	return keys, err
}

// Author returns the user who has sent a message, or "" if that is unknown. It needs no archive.
func (t TagBatch) Author(id tidemark.TimelineID, seq tidemark.SeqID) (string, error) {
	h, _, err := t.batch.Head(id)
	if err != nil {
		return "", err
	}
	if m, err := t.batch.view.hotMessage(&h, seq); err != nil || m.SeqID != 0 {
		return tidemark.UserOf(m.Sender), err
	}
	finder := userFinder{view: &t.batch.view, head: &h}
	user, _, err := finder.archived(seq, func(string) bool { return true })
	return string(user), err
}

// IsQuietReaction reports whether a draft would be one now. It reads nothing unless the draft is a reaction.
func (s *Store) IsQuietReaction(d *tidemark.Draft) (bool, error) {
	if !d.Attributes.Silent() {
		return false, nil
	}
	if tags, _ := d.Tags(); !tags.IsReaction() {
		return false, nil
	}
	c, err := s.SettingsOf(d.Timeline)
	return c.QuietReactions, err
}

// WasQuietReaction reports whether an entry is a reaction that is known not to have gone to the recipient set.
func (s *Store) WasQuietReaction(id tidemark.TimelineID, seq tidemark.SeqID) (bool, error) {
	return viewed(s, func(v *view) (bool, error) {
		h, summary, found, err := v.summarizedHead(id)
		if err != nil || !found {
			return false, err
		}
		if entry, err := v.tagged(h.Number, seq); err != nil || entry.flags&classReaction == 0 {
			return false, err
		}
		list, err := v.storedDeliveries(h.Number, seq)
		toSet := slices.ContainsFunc(list, func(d Delivery) bool { return d.Route == BySet })
		return !toSet && (len(list) > 0 || !summary.archived), err
	})
}

// Target says whether an entry is a message and no reaction, and whether it is redacted. It needs no archive.
func (t TagBatch) Target(number uint64, seq tidemark.SeqID) (message, redacted bool, err error) {
	v := &t.batch.view
	entry, err := v.tagged(number, seq)
	if err != nil || entry.flags&classHasSender != 0 { // a place has none; see placeOf
		return entry.flags&classReaction == 0, false, err
	}
	message = true
	err = v.scanSeries(appendSenderKey(nil, number, revisions, seq), func(key, value []byte) (bool, error) {
		_, run, err := decodeSent(key, value)
		message = uint64(seqOfKey(key)-seq) >= run
		return false, err
	})
	if err == nil {
		redacted, err = v.isMarked(tableRedacted, number, seq)
	}
	return message, redacted, err
}
