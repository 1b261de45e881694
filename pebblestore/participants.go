package pebblestore

import (
	"encoding/binary"
	"fmt"

	"tidemark"
	"tidemark/internal/query"
)

// The flags of the record of a conversation.
const (
	flagWithoutFanOut byte = 1 << iota
	flagPrivateReadMarks
	flagAlwaysFanOut
	flagReadersReact
	flagModeratorsMentionAll
	flagCollapsedThreads
	flagDirect
	flagPrivateDeletions
)

func appendParticipantKey(b []byte, number uint64, user tidemark.Principal) []byte {
	return append(appendNumberPrefix(b, tableParticipant, number), user...)
}

// appendParticipationKey has the id of the timeline and not its number, so a user's timelines are listed by name.
func appendParticipationKey(b []byte, user tidemark.Principal, id tidemark.TimelineID) []byte {
	return append(append(append(b, tableParticipation, byte(len(user))), user...), id...)
}

func splitParticipationKey(key []byte) (user tidemark.Principal, id tidemark.TimelineID, ok bool) {
	if len(key) < 2 || len(key) <= 2+int(key[1]) {
		return "", "", false
	}
	end := 2 + int(key[1])
	return tidemark.Principal(key[2:end]), tidemark.TimelineID(key[end:]), true
}

func describeParticipationKey(key []byte) string {
	user, id, ok := splitParticipationKey(key)
	if !ok {
		return ""
	}
	return fmt.Sprintf("index entry of participant %q for timeline %q", user, id)
}

// participantRecord also has the digest before the participant's first entry, which spares each of its reads a seek.
type participantRecord struct {
	tidemark.Participant
	// previous means nothing unless First is above that of the timeline.
	previous tidemark.Digest
	// skipped is the last entry for which the participant's marks are no receipt, apart from those before First.
	skipped tidemark.SeqID
}

func appendParticipant(b []byte, p *participantRecord) []byte {
	b = binary.AppendUvarint(append(b, recordVersion, byte(p.Role)), uint64(p.First))
	if b = appendTime(b, p.JoinedTime); p.First > 1 {
		b = append(b, p.previous[:]...)
	}
	if p.skipped != 0 {
		b = binary.AppendUvarint(b, uint64(p.skipped))
	}
	return b
}

// decodeParticipant decodes the record under a key of either table. The caller knows the timeline and the user.
func decodeParticipant(key, record []byte) (p participantRecord, err error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return p, err
	}
	p.Role = tidemark.ParticipantRole(d.u8())
	p.First = tidemark.SeqID(d.uvarint())
	if p.JoinedTime = d.time(); p.First > 1 {
		p.previous = d.digest()
	}
	if len(d.rest) > 0 {
		p.skipped = tidemark.SeqID(d.uvarint())
		d.bad = d.bad || p.skipped == 0
	}
	d.bad = d.bad || p.Role == 0 || p.Role > tidemark.Moderator || p.First == 0
	return p, d.finish(key)
}

// conversationRecord is a conversation as it is stored.
type conversationRecord struct {
	tidemark.Conversation
	// switched is the last entry before collapsed threads were turned off, or on again. The replies up to it count for
	// nobody: the marks by which users have read them mean something else now.
	switched tidemark.SeqID
}

func appendConversation(b []byte, c *conversationRecord) []byte {
	flags := flagIf(c.AlwaysFanOut, flagAlwaysFanOut) | flagIf(c.ReadersReact, flagReadersReact) |
		flagIf(c.ModeratorsMentionAll, flagModeratorsMentionAll) | flagIf(c.CollapsedThreads, flagCollapsedThreads) |
		flagIf(c.Direct, flagDirect) | flagIf(c.PrivateDeletions, flagPrivateDeletions)
	if c.WithoutFanOut {
		flags |= flagWithoutFanOut
	}
	if c.PrivateReadMarks {
		flags |= flagPrivateReadMarks
	}
	b = binary.AppendUvarint(binary.AppendUvarint(append(b, recordVersion, flags), c.Version), c.Count)
	large := c.QuietReactions || c.ChannelAbove != 0 || c.ReactionLimits != tidemark.ReactionLimits{}
	if c.switched != 0 || large {
		b = binary.AppendUvarint(b, uint64(c.switched))
	}
	if large {
		b = binary.AppendUvarint(appendBool(b, c.QuietReactions), c.ChannelAbove)
		b = appendText(append(b, byte(c.ReactionLimits.PerUser)), c.ReactionLimits.Keys)
	}
	return b
}

func decodeConversation(key, record []byte) (c conversationRecord, err error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return c, err
	}
	flags := d.u8()
	c.WithoutFanOut = flags&flagWithoutFanOut != 0
	c.PrivateReadMarks = flags&flagPrivateReadMarks != 0
	c.AlwaysFanOut = flags&flagAlwaysFanOut != 0
	c.ReadersReact = flags&flagReadersReact != 0
	c.ModeratorsMentionAll = flags&flagModeratorsMentionAll != 0
	c.CollapsedThreads = flags&flagCollapsedThreads != 0
	c.Direct = flags&flagDirect != 0
	c.PrivateDeletions = flags&flagPrivateDeletions != 0
	c.Version = d.uvarint()
	c.Count = d.uvarint()
	if len(d.rest) > 0 {
		c.switched = tidemark.SeqID(d.uvarint())
	}
	if len(d.rest) > 0 {
		c.QuietReactions = d.boolean()
		c.ChannelAbove = d.uvarint()
		c.ReactionLimits = tidemark.ReactionLimits{PerUser: uint32(d.u8()), Keys: string(d.text())}
	}
	d.bad = d.bad || c.Version == 0
	return c, d.finish(key)
}

// participant returns a user's record in a timeline that exists. Its role is 0 if the user is no participant.
func (v *view) participant(h *tidemark.Head, user tidemark.Principal) (tidemark.Participant, error) {
	record, err := v.participantRecord(h, user)
	return record.Participant, err
}

func (v *view) participantRecord(h *tidemark.Head, user tidemark.Principal) (p participantRecord, err error) {
	v.key = appendParticipantKey(v.key[:0], h.Number, user)
	record, found, err := v.find(v.key)
	if found {
		p, err = decodeParticipant(v.key, record)
	}
	p.Timeline = h.Timeline
	p.User = user
	return p, err
}

func (v *view) conversation(number uint64) (tidemark.Conversation, error) {
	record, err := v.conversationRecord(number)
	return record.Conversation, err
}

// conversationIn spares a timeline without participants the look-up.
func (v *view) conversationIn(h *tidemark.Head) (conversationRecord, error) {
	if c, err := v.counter(h); !c.summary.conversation {
		return conversationRecord{}, err
	}
	return v.conversationRecord(h.Number)
}

func (v *rows) conversationRecord(number uint64) (conversationRecord, error) {
	v.key = appendNumberPrefix(v.key[:0], tableConversation, number)
	record, found, err := v.find(v.key)
	if !found {
		return conversationRecord{}, err
	}
	return decodeConversation(v.key, record)
}

// participants returns up to limit participants of a timeline, after a user ("" for the start).
func (v *view) participants(
	h *tidemark.Head, after tidemark.Principal, limit int,
) (list []tidemark.Participant, err error) {
	prefix := appendNumberPrefix(nil, tableParticipant, h.Number)
	from := append(appendParticipantKey(nil, h.Number, after), 0)
	err = v.scan(prefix, from, func(key, record []byte) (bool, error) {
		p, err := decodeParticipant(key, record)
		p.Timeline = h.Timeline
		p.User = tidemark.Principal(key[len(prefix):])
		list = append(list, p.Participant)
		return len(list) < limit, err
	})
	return list, err
}

// Participant returns a user's record as this batch leaves it. Its role is 0 if the user is no participant.
func (b *Batch) Participant(h *tidemark.Head, user tidemark.Principal) (tidemark.Participant, error) {
	if b.err != nil {
		return tidemark.Participant{}, b.err
	}
	return b.view.participant(h, user)
}

// Sender is Participant for a user who is about to append, with only Role and First. It keeps them beside the user's
// count of messages, which the append needs too.
func (b *Batch) Sender(h *tidemark.Head, user tidemark.Principal) (tidemark.Participant, error) {
	if b.err != nil {
		return tidemark.Participant{}, b.err
	}
	if row := b.store.writer.sent.find(b.sentName(h.Number, string(user))); row != nil && row.role != 0 {
		return tidemark.Participant{Role: row.role, First: row.first}, nil
	}
	p, err := b.view.participant(h, user)
	if err != nil || p.Role == 0 {
		return tidemark.Participant{}, err
	}
	row, err := b.sent(h.Number, string(user))
	if err != nil {
		return tidemark.Participant{}, err
	}
	row.role = p.Role
	row.first = p.First
	return tidemark.Participant{Role: p.Role, First: p.First}, nil
}

// Participants returns the first limit participants of a timeline as this batch leaves them, in byte order.
func (b *Batch) Participants(h *tidemark.Head, limit int) ([]tidemark.Participant, error) {
	if b.err != nil {
		return nil, b.err
	}
	return b.view.participants(h, "", limit)
}

// Conversation returns that of a timeline as this batch leaves it.
func (b *Batch) Conversation(number uint64) (tidemark.Conversation, error) {
	if b.err != nil {
		return tidemark.Conversation{}, b.err
	}
	return b.view.conversation(number)
}

// PutConversation replaces that of a timeline. The caller counts the participants.
func (b *Batch) PutConversation(number uint64, c *tidemark.Conversation) {
	if b.err != nil {
		return
	}
	record, err := b.view.conversationRecord(number)
	if record.CollapsedThreads != c.CollapsedThreads && (record.CollapsedThreads || record.switched != 0) {
		var h residentHead
		if h, err = b.residentOf(number); err == nil {
			record.switched = h.row.last
		}
	}
	if b.fail(err); b.err == nil {
		record.Conversation = *c
		b.value = appendConversation(b.value[:0], &record)
		b.engine.Set(appendNumberPrefix(b.key[:0], tableConversation, number), b.value)
	}
	if b.err == nil {
		b.fail(b.onConversation(number, c))
	}
}

// PutParticipant writes a participant with its entries in the user's index and in the change feed. One without a
// role is deleted.
func (b *Batch) PutParticipant(h *tidemark.Head, p *tidemark.Participant) {
	if b.err != nil {
		return
	}
	before, err := b.view.participantRecord(h, p.User)
	record := participantRecord{Participant: *p, previous: h.Digest, skipped: before.skipped}
	if err == nil && p.Role != 0 && p.First <= h.Last {
		if record.previous, err = b.view.digestBefore(h, p.First); isArchived(err) {
			// The caller has asked for the digest before a new first entry, so this one is not new.
			record.previous, err = before.previous, nil
		}
	}
	if b.fail(err); b.err != nil {
		return
	}
	number := h.Number
	b.store.writer.members.forget(number)
	if row := b.store.writer.sent.find(b.sentName(number, string(p.User))); row != nil {
		row.role = 0
	}
	b.putParticipantRecord(number, &before, &record)
	b.changes = append(b.changes, query.ChangeRun{
		Kind: tidemark.ChangeParticipant, Timeline: number, Seq: p.First, Count: 1, User: p.User, Role: p.Role,
		Actor: b.entry.actor,
	})
}

// putParticipantRecord replaces a record in both tables. One without a role is deleted.
func (b *Batch) putParticipantRecord(number uint64, before, p *participantRecord) {
	b.onParticipantRecord(number, before)
	if p.Role == 0 {
		b.engine.Delete(appendParticipantKey(b.key[:0], number, p.User))
		b.engine.Delete(appendParticipationKey(b.key[:0], p.User, p.Timeline))
		b.putRemoval(p.User, number)
		return
	}
	b.value = appendParticipant(b.value[:0], p)
	b.engine.Set(appendParticipantKey(b.key[:0], number, p.User), b.value)
	b.engine.Set(appendParticipationKey(b.key[:0], p.User, p.Timeline), b.value)
}

// deleteConversation deletes what a range deletion does not reach of a timeline's participants.
func (b *Batch) deleteConversation(h *tidemark.Head) error {
	c, err := b.view.conversation(h.Number)
	if err != nil || c.Version == 0 {
		return err
	}
	all, err := b.view.participants(h, "", tidemark.MaxParticipants)
	for i := range all {
		b.engine.Delete(appendParticipationKey(b.key[:0], all[i].User, h.Timeline))
		b.putRemoval(all[i].User, h.Number)
	}
	b.putRemoval("", h.Number)
	b.engine.Delete(appendNumberPrefix(b.key[:0], tableConversation, h.Number))
	return err
}

// ReadersOf returns a user, and those of its devices, that have a cursor in a timeline.
func (b *Batch) ReadersOf(number uint64, user tidemark.Principal) ([]tidemark.ReaderID, error) {
	if b.err != nil {
		return nil, b.err
	}
	return b.view.readersOfUser(number, user)
}

func (v *view) readersOfUser(number uint64, user tidemark.Principal) (readers []tidemark.ReaderID, err error) {
	switch _, found, err := v.cursor(number, tidemark.ReaderID(user)); {
	case err != nil:
		return nil, err
	case found:
		readers = append(readers, tidemark.ReaderID(user))
	}
	devices := tidemark.ReaderID(user + "#")
	err = v.cursors(number, devices, devices, func(c *tidemark.Cursor) bool {
		readers = append(readers, c.Reader)
		return true
	})
	return readers, err
}

// Participant returns a user's record in a timeline, and the conversation if the user is a participant. Otherwise
// the role is 0, also if the timeline does not exist.
func (s *Store) Participant(
	id tidemark.TimelineID, user tidemark.Principal,
) (p tidemark.Participant, c tidemark.Conversation, err error) {
	v, err := s.view()
	if err != nil {
		return p, c, err
	}
	defer v.close()
	h, found, err := v.head(id)
	if err != nil || !found {
		return p, c, err
	}
	if p, err = v.participant(&h, user); err != nil || p.Role == 0 {
		return p, c, err
	}
	c, err = v.conversation(h.Number)
	return p, c, err
}

// Participants pages the participants of a timeline in byte order, after a user ("" for the start). It returns
// ErrTimelineNotFound if the timeline does not exist. The subscriber of a channel sees only itself.
func (s sight) Participants(
	id tidemark.TimelineID, after tidemark.Principal, limit int,
) (page query.ParticipantPage, err error) {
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
	if page.Conversation, err = v.conversation(h.Number); err != nil {
		return page, err
	}
	if page.RecipientsVersion, _, err = v.recipientSet(h.Number); err != nil {
		return page, err
	}
	switch subscriber, err := v.subscriberIn(id, h.Number); {
	case err != nil || (subscriber != "" && subscriber <= after):
		return page, err
	case subscriber != "":
		own, err := v.participant(&h, subscriber)
		page.Participants = []tidemark.Participant{own}
		return page, err
	}
	page.Participants, err = v.participants(&h, after, limit+1)
	cutParticipants(&page, limit)
	return page, err
}

// Participations pages the records of a user in the timelines with a prefix, in byte order of their ids, after one
// of them ("" for the start).
func (s *Store) Participations(
	user tidemark.Principal, prefix string, after tidemark.TimelineID, limit int,
) (page query.ParticipantPage, err error) {
	if err := validateLimit(limit); err != nil {
		return page, err
	}
	v, err := s.view()
	if err != nil {
		return page, err
	}
	defer v.close()
	page.Applied = v.index
	first := tidemark.TimelineID(prefix)
	from := max(first, after+"\x00")
	if !from.SelectedBy(prefix) {
		return page, nil // all of them come before it
	}
	scope := appendParticipationKey(nil, user, first)
	err = v.scan(scope, appendParticipationKey(nil, user, from), func(key, record []byte) (bool, error) {
		p, err := decodeParticipant(key, record)
		p.User, p.Timeline, _ = splitParticipationKey(key)
		page.Participants = append(page.Participants, p.Participant)
		return len(page.Participants) <= limit, err
	})
	cutParticipants(&page, limit)
	return page, err
}

// cutParticipants cuts a page that was read with one participant more than its limit.
func cutParticipants(page *query.ParticipantPage, limit int) {
	if page.More = len(page.Participants) > limit; page.More {
		page.Participants = page.Participants[:limit]
	}
}
