package pebblestore

import (
	"encoding/binary"

	"tidemark"
	"tidemark/internal/query"
)

// Inboxes may have references that still count although their messages are gone, with nothing to say where they are:
// after an upgrade, and when the delivery lists of a run are lost. The leader then looks through all timelines. The
// store says whether that is still to be done and how far it has come, so that a new leader continues there.

var keySettled = []byte{tableSettled}

// Search returns the state of the search.
func (s *Store) Search() (query.Search, error) {
	search, _, err := readUpkeep(s, &s.upkeep.search, (*view).search)
	return search, err
}

// Unsettled returns the Index of the search.
func (s *Store) Unsettled() (uint64, error) {
	search, err := s.Search()
	return search.Index, err
}

// Unsettled is Store.Unsettled as this batch leaves it.
func (b *Batch) Unsettled() (uint64, error) {
	if b.err != nil {
		return 0, b.err
	}
	search, err := b.view.search()
	return search.Index, err
}

// SetUnsettled begins the search anew, or ends it with the index 0. Nodes below SummaryLevel do not know the record.
func (b *Batch) SetUnsettled(index uint64) { b.SetSearch(query.Search{Index: index}) }

// SetSearch sets the state of the search. One with a Timeline needs RemainsLevel.
func (b *Batch) SetSearch(s query.Search) {
	b.changesUpkeep = true
	record := binary.BigEndian.AppendUint64(nil, s.Index)
	if s.Timeline != "" {
		record = appendText(binary.AppendUvarint(record, uint64(s.Next)), s.Timeline)
	}
	switch {
	case b.err != nil:
	case s.Index == 0:
		b.engine.Delete(keySettled)
	default:
		b.engine.Set(keySettled, record)
	}
}

// HasTimelines reports whether a timeline was ever created.
func (b *Batch) HasTimelines() (bool, error) {
	if b.err != nil || b.nextNumber != 0 {
		return true, b.err
	}
	next, err := b.view.nextNumber()
	return next > 1, err
}

func (v *view) search() (s query.Search, err error) {
	record, found, err := v.find(keySettled)
	if err != nil || !found {
		return s, err
	}
	d := decoder{rest: record}
	if s.Index = d.u64(); len(d.rest) > 0 {
		s.Next = tidemark.SeqID(d.uvarint())
		s.Timeline = tidemark.TimelineID(d.text())
	}
	d.bad = d.bad || s.Index == 0
	return s, d.finish(keySettled)
}
