package pebblestore

import (
	"cmp"
	"errors"
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// sources looks up what references refer to. It has an iterator of its own, so the one that walks the inbox
// stays where it is.
type sources struct {
	view view
	// ids has the timelines of the sources by number.
	ids map[uint64]tidemark.TimelineID
	// origin is that of the content that was filled in last.
	origin origin
	// subscribers has the results of view.subscriberIn, by number.
	subscribers map[uint64]tidemark.Principal
	sourceFeatures
}

// openSources returns v.sources.
func (v *view) openSources() *sources {
	if v.sources == nil {
		v.sources = &sources{ids: map[uint64]tidemark.TimelineID{}}
		v.sources.view.rows = rows{iter: v.iter.Clone(), held: v.held, checking: v.checking}
	}
	return v.sources
}

// decode returns the message of a record. The message of a reference is that of its source, with the SeqID
// and the time that the inbox gave it. The message of a revision entry has the content of the message that it
// revises. All content that a sight returns passes through here.
func (v *view) decode(timeline tidemark.TimelineID, key, record []byte) (tidemark.Message, error) {
	m, err := v.decodeWhole(timeline, key, record)
	if err == nil && m.Silent && m.Source == nil {
		number, _, _ := splitMessageKey(key)
		err = v.hideReactor(&m, number)
	}
	if err == nil && v.expired != nil {
		number, _, _ := splitMessageKey(key)
		err = v.expired.withhold(&m, number, v.openSources())
	}
	return m, err
}

func (v *view) decodeWhole(timeline tidemark.TimelineID, key, record []byte) (tidemark.Message, error) {
	record, room := v.copyOf(record)
	m, r, err := decodeWithRoom(timeline, key, record, room)
	v.onDecode(key, &m)
	if err != nil || r == (reference{}) && (m.Revises == nil || m.Revises.Compacted) {
		return m, err
	}
	v.openSources()
	number, _, _ := splitMessageKey(key)
	switch {
	case m.Revises == nil:
		err := v.sources.resolve(&m, number, r)
		if needed, ok := errors.AsType[*query.ArchivedError](err); ok {
			needed.Run.Inbox = timeline
		}
		return m, err
	case m.Revises.SeqID < v.firstSeen[number]: // to the viewer, the revised message is trimmed
		m.Revises.Gone = true
		m.Revises.Superseded = false
		return m, nil
	}
	return m, v.sources.revised(&m, number)
}

// resolve fills in what the source of a reference in the inbox with a number has.
func (s *sources) resolve(m *tidemark.Message, inbox uint64, r reference) error {
	id, known := s.ids[r.number]
	if !known {
		var err error
		if id, err = s.view.timelineID(r.number); err != nil {
			return err
		}
		s.ids[r.number] = id
	}
	m.Source = &tidemark.Source{Timeline: id, SeqID: r.seq, Digest: r.digest}
	m.ID = r.id
	key := appendMessageKey(nil, r.number, r.seq)
	record, err := s.view.recordOf(r.number, r.seq)
	if err != nil {
		return err
	}
	if record == nil {
		return s.gone(m, key)
	}
	source, err := decodeMessage(id, key, record)
	if err != nil {
		return err
	}
	if source.Revises != nil && source.Revises.Lost {
		m.Source.Gone = true
		return nil
	}
	compacted := source.Revises != nil && source.Revises.Compacted
	if source.Digest != r.digest || source.ID != r.id && !compacted || r.revision != (source.Revises != nil) {
		return damaged(key, "it is not the message that %q refers to", m.Timeline)
	}
	s.origin = origin{r.number, source.ServerTime}
	if source.Revises != nil && !compacted {
		if err := s.revised(&source, r.number); err != nil {
			return err
		}
	}
	if m.Source.Gone, err = s.withheldAt(&source, r.number, inbox, m.SeqID); err != nil || m.Source.Gone {
		return err
	}
	own := m.Timeline
	m.Draft, m.Revision, m.Revises = source.Draft, source.Revision, source.Revises
	m.Timeline, m.ID = own, r.id
	m.Silent = source.Silent
	m.ExpiresAt, m.Thread = source.ExpiresAt, source.Thread
	return s.onResolve(m, inbox, &source, r.number)
}

// withheldAt is withheld for the entry of the inbox at seq, without a list of all inboxes. A lean edit is recent enough
// to have marked each entry that it did not reach. A check confirms each mark by the list.
func (s *sources) withheldAt(m *tidemark.Message, number, inbox uint64, seq tidemark.SeqID) (bool, error) {
	if !isEdited(m) {
		return false, nil
	}
	_, summary, _, err := s.view.summarizedHead(m.Timeline)
	switch {
	case err != nil:
		return false, err
	case summary.isLean(m.Revision.SeqID):
		if marked, err := s.view.isMarked(tableGone, inbox, seq); !marked || !s.view.checking {
			return marked, err
		}
	}
	return s.withheld(m, number, inbox)
}

// isEdited reports whether a message has the content of a revision entry.
func isEdited(m *tidemark.Message) bool {
	return m.Revision != nil && !m.Revision.Redacted && m.Revision.SeqID != 0
}

// withheld reports whether a message has the content of an edit that was not delivered to an inbox, which had left
// the recipients by then. The content that the inbox did get is stored nowhere, so to the inbox the message is gone.
func (s *sources) withheld(m *tidemark.Message, number, inbox uint64) (bool, error) {
	if !isEdited(m) {
		return false, nil
	}
	list, err := s.view.deliveries(number, m.Revision.SeqID)
	if err != nil || slices.ContainsFunc(list, func(d Delivery) bool { return d.Inbox == inbox }) {
		return false, err
	}
	// Edits of a message from before there were delivery lists are delivered to nobody, and shown to all.
	list, err = s.view.deliveries(number, m.SeqID)
	return len(list) > 0, err
}

// revised gives a revision entry of the timeline with the number the content of the
// message that it revises, if it is the newest of its revisions.
func (s *sources) revised(m *tidemark.Message, number uint64) error {
	r := m.Revises
	key := appendMessageKey(nil, number, r.SeqID)
	record, err := s.view.recordOf(number, r.SeqID)
	if isArchived(err) {
		return s.revisedArchived(r, number, err)
	}
	if err != nil {
		return err
	}
	if record == nil {
		r.Gone, r.Superseded = true, false
		return s.trimmed(m.Timeline, r.SeqID, key)
	}
	target, err := decodeMessage(m.Timeline, key, record)
	if err != nil || r.Superseded {
		return err
	}
	if target.Revises != nil && target.Revises.Compacted { // it was lost, here or before an export
		r.Gone = true
		return nil
	}
	if target.Revision == nil || target.Revision.Number < r.Number || target.Revision.Number == r.Number &&
		target.Revision.SeqID != m.SeqID {
		return damaged(key, "it does not have revision %d, which message %d made", r.Number, m.SeqID)
	}
	if r.Superseded = target.Revision.Number > r.Number; !r.Superseded {
		m.Type, m.Attributes, m.Payload = target.Type, target.Attributes, target.Payload
		s.origin = origin{number, target.ServerTime}
	}
	return nil
}

// revisedArchived is revised for a message in a run that is not at hand. It returns needed unless the entry shows
// nothing of the message. A redacted message is archived while its entries are still recent.
func (s *sources) revisedArchived(r *tidemark.Revises, number uint64, needed error) error {
	if r.Redacted || r.Superseded {
		return nil
	}
	redacted, err := s.view.isMarked(tableRedacted, number, r.SeqID)
	if err != nil || !redacted {
		return cmp.Or(err, needed)
	}
	r.Superseded = true
	return nil
}

// gone leaves an entry without the content of its source, if that was trimmed or deleted.
func (s *sources) gone(m *tidemark.Message, key []byte) error {
	m.Source.Gone = true
	return s.trimmed(m.Source.Timeline, m.Source.SeqID, key)
}

// trimmed reports a message that is missing without having been trimmed.
func (s *sources) trimmed(id tidemark.TimelineID, seq tidemark.SeqID, key []byte) error {
	h, found, err := s.view.anyHead(id)
	if err == nil && (!found || seq >= h.First) {
		err = damaged(key, "record is missing")
	}
	return err
}

// PutReference writes the last entry of an inbox, which refers to a message. h is the head of the inbox with
// the entry, which the caller puts.
func (b *Batch) PutReference(h *tidemark.Head, source *tidemark.Message, sourceNumber uint64) {
	s, err := b.extend(h.Number, h.Last)
	if err != nil {
		b.fail(err)
		return
	}
	r := &reference{
		number: sourceNumber, seq: source.SeqID, digest: source.Digest, id: source.ID,
		user: CountedUser(source),
	}
	if source.Revises != nil {
		r.user, r.revision = revisions, true
	} else {
		b.indexClientTime(h.Number, &s.times, h.Last, source.ClientTime)
	}
	b.key = appendMessageKey(b.key[:0], h.Number, h.Last)
	id := spell(r.id, s.isLean(h.Last))
	record := b.putEntry(h.Number, referenceRecordSize(r, id))
	appendReference(record[:0], h.LastTime, h.Digest, r, id)
	b.store.recorder.reference(&b.view, h, source, sourceNumber)
	if (r.user != "" || r.revision) && b.countSent(h.Number, s, r.user, h.Last) {
		b.onFirstReference(h, r.user)
	}
	b.afterReference(h)
}
