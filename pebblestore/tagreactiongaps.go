package pebblestore

import (
	"strings"

	"tidemark"
)

// A head counts the quiet reactions in which its timeline ends. The next entry stores that as its gap, once for all
// readers. A read narrows the gap to what its reader could see.

// PutQuietReaction is PutMessage for a reaction that most inboxes do not get.
func (b *Batch) PutQuietReaction(number uint64, m *tidemark.Message, content tidemark.ContentHash) {
	row, err := b.summarized(number)
	if row == nil {
		b.fail(err)
		return
	}
	before := row.summary.quiet
	b.putMessage(number, m, content)
	row.summary.quiet = before + 1 // an overflow only shortens a gap
}

// giveGap sets the gap of an entry that is about to follow the head.
func (b *Batch) giveGap(number uint64, m *tidemark.Message) {
	row, err := b.summarized(number)
	b.fail(err)
	if row != nil && row.summary.quiet != 0 && row.last+1 == m.SeqID {
		m.Gap = &tidemark.Gap{After: row.last - tidemark.SeqID(row.summary.quiet), Digest: row.digest}
	}
}

// gapFrom returns what is left of an entry's gap for a reader who sees nothing before first.
func gapFrom(m *tidemark.Message, first tidemark.SeqID) *tidemark.Gap {
	switch {
	case m.Gap == nil || first <= m.Gap.After+1:
		return m.Gap
	case first >= m.SeqID:
		return nil
	}
	return &tidemark.Gap{After: first - 1, Digest: m.Gap.Digest}
}

// participantOfInbox returns the record of an inbox's user in the timeline with a number. Its role is 0 if there is
// none.
func (v *view) participantOfInbox(number uint64, inbox tidemark.TimelineID) (tidemark.Participant, error) {
	user, ofUser := strings.CutPrefix(string(inbox), tidemark.InboxPrefix)
	if !ofUser {
		return tidemark.Participant{}, nil
	}
	return v.participant(&tidemark.Head{Number: number}, tidemark.Principal(user))
}

// sharesGap reports whether a new reference shows the gap of its source as it is. After an error a read decides.
func (v *view) sharesGap(inbox tidemark.TimelineID, source *tidemark.Message, number uint64) bool {
	if source.Gap == nil {
		return true
	}
	p, err := v.participantOfInbox(number, inbox)
	return err == nil && p.Role != 0 && gapFrom(source, p.First) == source.Gap
}

// inboxIn has the numbers of an inbox and of a conversation.
type inboxIn struct{ inbox, conversation uint64 }

// gapIn returns the gap of a source as an inbox shows it. Gateways read the entries of a gap with their own rights, so
// it has only those that the inbox's user could read as a participant.
func (s *sources) gapIn(inbox tidemark.TimelineID, in inboxIn, source *tidemark.Message) (*tidemark.Gap, error) {
	if source.Gap == nil {
		return nil, nil
	}
	p, err := s.view.participantOfInbox(in.conversation, inbox)
	if err != nil {
		return nil, err
	}
	if p.Role != 0 && p.First <= source.SeqID {
		return gapFrom(source, p.First), nil
	}
	ended, err := s.endedParticipations(in)
	first := source.SeqID
	for _, f := range ended {
		if source.SeqID <= f.Last {
			first = min(first, f.First)
		}
	}
	return gapFrom(source, first), err
}

// endedParticipations searches once for each view, because the records are not ordered by user.
func (s *sources) endedParticipations(in inboxIn) ([]Former, error) {
	ended, known := s.ended[in]
	if known {
		return ended, nil
	}
	start := appendFormerKey(nil, in.conversation, &Former{Last: 1})
	err := s.view.scan(start[:numberPrefixBytes], start, func(key, record []byte) (bool, error) {
		f, err := decodeFormer(key, record)
		if f.Inbox == in.inbox {
			ended = append(ended, f)
		}
		return true, err
	})
	if s.ended == nil {
		s.ended = make(map[inboxIn][]Former)
	}
	s.ended[in] = ended
	return ended, err
}
