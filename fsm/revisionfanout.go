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

// spread says where a message has gone, and where a new one would go.
type spread struct {
	holders []holder
	// toSet says that the message went to the recipient set. A delivery list without routes does not tell.
	toSet bool
	set   *pebblestore.RecipientSet
}

func (s *spread) inboxes() []tidemark.TimelineID {
	inboxes := make([]tidemark.TimelineID, len(s.holders))
	for i := range s.holders {
		inboxes[i] = s.holders[i].inbox
	}
	return inboxes
}

// deliverRevision adds a reference to a revision entry to the inboxes that must learn of it, and returns their
// number. It marks the references to the message as they are shown afterwards. former is what the target was.
func (t *transition) deliverRevision(
	head *tidemark.Head, former *tidemark.Draft, target, entry *tidemark.Message,
) (int, error) {
	s, err := t.spreadOf(head.Number, target.SeqID)
	if err != nil {
		return 0, err
	}
	t.delivered += len(s.holders)
	targets, err := t.revisionInboxes(head, former, target, entry, &s)
	if err == nil {
		err = t.onEntry(target, len(s.set.Inboxes) > 0 && includes(targets, s.set.Inboxes))
	}
	if err == nil {
		err = t.deliverTo(targets, entry, head.Number, unrecorded)
	}
	if err == nil {
		err = t.markRevised(s.holders, target, targets)
	}
	return len(targets), err
}

// markRevised marks the references to a message that was just revised. targets are the inboxes that have got the
// revision. To any other one the message is gone, until a later revision reaches it.
func (t *transition) markRevised(holders []holder, m *tidemark.Message, targets []tidemark.TimelineID) (err error) {
	user, told := pebblestore.CountedUser(m), finder{ordered: targets}
	for i := 0; i < len(holders) && err == nil; i++ {
		if m.Revision.Redacted && i%pebblestore.MaxPrefetch == 0 {
			t.prefetchMarks(holders[i:min(i+pebblestore.MaxPrefetch, len(holders))])
		}
		h := &holders[i]
		if !h.retained {
			continue
		}
		// The first revision finds no mark.
		if reached := told.has(h.inbox); t.batch.Level() >= LevelRecallReach && (!reached || m.Revision.Number > 1) {
			err = t.batch.SetWithheld(h.Delivery, user, !reached)
		}
		if err == nil && m.Revision.Redacted {
			err = t.batch.PutRedactedReference(h.inbox, h.SeqID, user)
		}
	}
	return err
}

func (t *transition) prefetchMarks(holders []holder) {
	upcoming := t.upcoming[:0]
	for i := range holders {
		upcoming = append(upcoming, pebblestore.Upcoming{Timeline: holders[i].inbox})
	}
	t.batch.PrefetchMarks(upcoming)
}

func (t *transition) spreadOf(number uint64, seq tidemark.SeqID) (s spread, err error) {
	list, err := t.batch.Deliveries(number, seq)
	if err != nil {
		return s, err
	}
	if s.set, err = t.batch.Recipients(number); err != nil {
		return s, err
	}
	s.toSet = slices.ContainsFunc(list, func(d pebblestore.Delivery) bool { return d.Route == pebblestore.BySet })
	s.holders = make([]holder, 0, len(list))
	set := finder{ordered: s.set.Inboxes}
	for _, delivery := range list {
		head, exists, err := t.inboxOf(delivery, &set)
		if err != nil {
			return s, err
		}
		if exists {
			s.holders = append(s.holders, holder{delivery, head.Timeline, delivery.SeqID >= head.First})
		}
	}
	return s, nil
}

// inboxOf returns the head of a delivery's inbox. That is mostly the next one of the set, which spares a look-up.
func (t *transition) inboxOf(d pebblestore.Delivery, set *finder) (head tidemark.Head, exists bool, err error) {
	if set.next < len(set.ordered) {
		if head, exists, err = t.batch.Head(set.ordered[set.next]); err != nil || head.Number == d.Inbox {
			set.next++
			return head, exists, err
		}
	}
	id, err := t.batch.TimelineID(d.Inbox)
	if err != nil {
		return head, false, err
	}
	set.find(id)
	return t.batch.Head(id)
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
	head *tidemark.Head, entry *tidemark.Message, s *spread,
) ([]tidemark.TimelineID, error) {
	if t.batch.Level() < LevelPresentRecipients {
		return s.inboxes(), nil
	}
	r := entry.Revises
	readers, err := t.audienceOf(head, r.SeqID)
	if err != nil {
		return nil, err
	}
	targets := filtered(s.set.Inboxes, func(i int) bool {
		member, sees := readers.judge(s.set.Inboxes[i])
		return sees || s.toSet && !member
	})
	if !r.Redacted {
		holders, err := t.holdersOfEdit(entry.Sender, s, &readers)
		return union(targets, holders), err
	}
	targets = union(targets, s.inboxes())
	if t.batch.Level() < LevelRecallReach {
		return targets, nil
	}
	all, err := t.readersOf(head, entry)
	return union(targets, all), err
}

// holdersOfEdit returns the inboxes that have a message, and get an edit of it.
func (t *transition) holdersOfEdit(
	editor string, s *spread, readers *audience,
) (inboxes []tidemark.TimelineID, err error) {
	set := finder{ordered: s.set.Inboxes}
	for i := range s.holders {
		h := &s.holders[i]
		listed := h.WasListed(s.set.Version)
		if listed {
			closed, err := t.isClosedTo(h.inbox, editor)
			if err != nil {
				return nil, err
			}
			listed = !closed
		}
		if member, sees := readers.judge(h.inbox); listed || set.has(h.inbox) && (sees || !member) {
			inboxes = append(inboxes, h.inbox)
		}
	}
	return inboxes, nil
}

// audience says which participants may see one message. The zero value has no participants.
type audience struct {
	inboxes finder
	first   []tidemark.SeqID
	seq     tidemark.SeqID
}

// judge reports whether an inbox is that of a participant, and whether that one may see the message.
func (a *audience) judge(inbox tidemark.TimelineID) (member, sees bool) {
	at, member := a.inboxes.find(inbox)
	return member, member && a.first[at] <= a.seq
}

// audienceOf returns no participants for a conversation without fan-out.
func (t *transition) audienceOf(head *tidemark.Head, seq tidemark.SeqID) (audience, error) {
	c, err := t.batch.Conversation(head.Number)
	if err != nil || c.Count == 0 || c.WithoutFanOut {
		return audience{}, err
	}
	members, err := t.batch.Members(head.Number)
	if err != nil {
		return audience{}, err
	}
	return audience{finder{ordered: members.Inboxes}, members.First, seq}, nil
}
