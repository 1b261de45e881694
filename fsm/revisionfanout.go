package fsm

import (
	"slices"

	"tidemark"
	"tidemark/pebblestore"
)

// holder is an inbox that a message was delivered to, and that still exists.
type holder struct {
	pebblestore.Delivery
	inbox tidemark.TimelineID
	// retained reports that the inbox still has its entry.
	retained bool
}

// deliverRevision adds a reference to a revision entry to the inboxes that must learn of it, and returns their
// number. It marks the references to the message as they are shown afterwards. former is what the target was.
func (t *transition) deliverRevision(
	head *tidemark.Head, former *tidemark.Draft, target, entry *tidemark.Message,
) (int, error) {
	list, err := t.batch.Deliveries(head.Number, target.SeqID)
	if err != nil {
		return 0, err
	}
	holders, err := t.holders(list)
	if err != nil {
		return 0, err
	}
	t.delivered += len(holders)
	var targets []tidemark.TimelineID
	if t.batch.Level() >= LevelPresentRecipients {
		targets, err = t.revisionTargets(head, entry, list, holders)
	} else {
		for i := range holders {
			targets = append(targets, holders[i].inbox)
		}
	}
	if err != nil {
		return 0, err
	}
	concerned, err := channeling{t}.concerned(former, target, holders)
	if targets = union(targets, concerned); err == nil {
		err = t.tellDialogsOfRevision(head, target, targets)
	}
	if err == nil {
		err = t.deliverTo(targets, entry, head.Number, unrecorded)
	}
	for i := range holders {
		if h := &holders[i]; err == nil && h.retained {
			err = t.markRevised(h, target, targets)
		}
	}
	return len(targets), err
}

// tellDialogsOfRevision takes the inboxes that get the revision entry, ordered by name.
func (t *transition) tellDialogsOfRevision(
	head *tidemark.Head, m *tidemark.Message, targets []tidemark.TimelineID,
) error {
	set, err := t.batch.Recipients(head.Number)
	if err != nil {
		return err
	}
	missed := slices.ContainsFunc(set.Inboxes, func(inbox tidemark.TimelineID) bool {
		_, reached := slices.BinarySearch(targets, inbox)
		return !reached
	})
	return t.tellDialogs(m, len(set.Inboxes) > 0 && !missed)
}

// markRevised marks an inbox's reference to a message that was just revised. targets are the inboxes that have got
// the revision. To any other one the message is gone, until a later revision reaches it.
func (t *transition) markRevised(h *holder, m *tidemark.Message, targets []tidemark.TimelineID) error {
	user := pebblestore.CountedUser(m)
	if t.batch.Level() >= LevelRecallReach {
		_, reached := slices.BinarySearch(targets, h.inbox)
		if !reached || m.Revision.Number > 1 { // the first revision finds no mark
			if err := t.batch.SetWithheld(h.Delivery, user, !reached); err != nil {
				return err
			}
		}
	}
	if !m.Revision.Redacted {
		return nil
	}
	return t.batch.PutRedacted(h.Inbox, h.SeqID, user)
}

func (t *transition) holders(list []pebblestore.Delivery) ([]holder, error) {
	holders := make([]holder, 0, len(list))
	for _, delivery := range list {
		id, err := t.batch.TimelineID(delivery.Inbox)
		if err != nil {
			return nil, err
		}
		head, exists, err := t.batch.Head(id)
		if err != nil {
			return nil, err
		}
		if exists {
			holders = append(holders, holder{delivery, id, delivery.SeqID >= head.First})
		}
	}
	return holders, nil
}

// revisionTargets returns the inboxes that get a revision, ordered by name:
//
//   - those that the append listed, unless their user has blocked the sender of an edit;
//   - the present recipient set, if the message went to the set or the timeline has participants. That leaves out
//     the participants who joined after the message and may not see it;
//   - for a redaction, also all others that have the message, and those of all who could read it as participants.
//
// A delivery list without routes does not say whether the message went to the set. Of the present set, only the
// inboxes that have the message then get the revision.
func (t *transition) revisionTargets(
	head *tidemark.Head, entry *tidemark.Message, list []pebblestore.Delivery, holders []holder,
) ([]tidemark.TimelineID, error) {
	r := entry.Revises
	set, err := t.batch.Recipients(head.Number)
	if err != nil {
		return nil, err
	}
	late, early, err := t.inboxesOfParticipants(head, r.SeqID)
	if err != nil {
		return nil, err
	}
	toSet := slices.ContainsFunc(list, func(d pebblestore.Delivery) bool { return d.Route == pebblestore.BySet })
	var targets []tidemark.TimelineID
	if r.Redacted && t.batch.Level() >= LevelRecallReach {
		if targets, err = t.readersOf(head, entry); err != nil {
			return nil, err
		}
	}
	for _, inbox := range set.Inboxes {
		if toSet && !late[inbox] || early[inbox] {
			targets = append(targets, inbox)
		}
	}
	for i := range holders {
		h := &holders[i]
		_, inSet := slices.BinarySearch(set.Inboxes, h.inbox)
		listed := h.WasListed(set.Version)
		if listed && !r.Redacted {
			closed, err := blocking{t}.closes(h.inbox, entry.Sender)
			if err != nil {
				return nil, err
			}
			listed = !closed
		}
		if r.Redacted || listed || inSet && !late[h.inbox] {
			targets = append(targets, h.inbox)
		}
	}
	slices.Sort(targets)
	return slices.Compact(targets), nil
}

// inboxesOfParticipants returns the inboxes of the participants who may not see a message, and of those who may.
// Both are empty for a conversation without fan-out.
func (t *transition) inboxesOfParticipants(
	head *tidemark.Head, seq tidemark.SeqID,
) (late, early map[tidemark.TimelineID]bool, err error) {
	c, err := t.batch.Conversation(head.Number)
	if err != nil || c.Count == 0 || c.WithoutFanOut {
		return nil, nil, err
	}
	participants, err := t.batch.Participants(head, rule3Recipients)
	late, early = make(map[tidemark.TimelineID]bool), make(map[tidemark.TimelineID]bool)
	for i := range participants {
		if p := &participants[i]; p.First > seq {
			late[tidemark.InboxOf(p.User)] = true
		} else {
			early[tidemark.InboxOf(p.User)] = true
		}
	}
	return late, early, err
}
