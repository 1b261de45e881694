package pebblestore

import (
	"slices"
	"sync"

	"tidemark"
)

// The inboxes that have a message, the recipients and the participants are mostly the same. The weight of a revision
// counts each once. A delivery list has numbers, and the other two have names, whose look-ups would cost as much as the
// revision. The leader therefore remembers their numbers. No command's result depends on that.

// maxAudienceInboxes bounds the memory of audiences.
const maxAudienceInboxes = 1 << 19

// audience is the inboxes of a timeline's recipients and participants.
type audience struct {
	of audienceVersion
	// count includes the inboxes that do not exist yet. numbers has those of the others, in order.
	count   int
	numbers []uint64
}

// audienceVersion changes with the audience. A deletion starts both versions again, and moves the first entry.
type audienceVersion struct {
	set, conversation uint64
	first             tidemark.SeqID
}

// audiences has some by the number of their timeline. It is safe for concurrent use.
type audiences struct {
	mu      sync.Mutex
	known   map[uint64]audience
	inboxes int
}

func (all *audiences) get(number uint64) audience {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.known[number]
}

func (all *audiences) put(number uint64, a audience) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.inboxes += a.count - all.known[number].count
	if all.known == nil || all.inboxes > maxAudienceInboxes {
		all.known = map[uint64]audience{}
		all.inboxes = a.count
	}
	all.known[number] = a
}

// CountRevised counts the inboxes that have a message, are in the recipient set, or are those of participants.
func (s *Store) CountRevised(id tidemark.TimelineID, seq tidemark.SeqID) (int, error) {
	return viewed(s, func(v *view) (int, error) {
		h, _, found, err := v.summarizedHead(id)
		if err != nil || !found {
			return 0, err
		}
		a, err := s.audiences.of(v, &h)
		if err != nil {
			return 0, err
		}
		list, err := v.storedDeliveries(h.Number, seq)
		count := a.count
		for _, delivery := range list {
			if _, counted := slices.BinarySearch(a.numbers, delivery.Inbox); !counted {
				count++
			}
		}
		return count, err
	})
}

func (all *audiences) of(v *view, h *tidemark.Head) (a audience, err error) {
	set, _, err := v.recipientSet(h.Number)
	if err != nil {
		return a, err
	}
	c, err := v.conversation(h.Number)
	if err != nil {
		return a, err
	}
	version := audienceVersion{set, c.Version, h.First}
	if a = all.get(h.Number); a.of == version {
		return a, nil
	}
	if a, err = v.audience(h); err == nil {
		a.of = version
		all.put(h.Number, a)
	}
	return a, err
}

func (v *view) audience(h *tidemark.Head) (a audience, err error) {
	inboxes, err := v.recipients(h.Number, "", tidemark.MaxRecipients)
	if err != nil {
		return a, err
	}
	participants, err := v.participants(h, "", MaxMembers)
	if err != nil {
		return a, err
	}
	for i := range participants {
		inboxes = append(inboxes, tidemark.InboxOf(participants[i].User))
	}
	slices.Sort(inboxes)
	for _, inbox := range slices.Compact(inboxes) {
		head, _, found, err := v.summarizedHead(inbox)
		if err != nil {
			return a, err
		}
		if a.count++; found {
			a.numbers = append(a.numbers, head.Number)
		}
	}
	slices.Sort(a.numbers)
	return a, nil
}
