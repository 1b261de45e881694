package pebblestore

import (
	"bytes"
	"encoding/binary"
	"slices"

	"tidemark"
	"tidemark/pebblestore/engine"
)

// The delivery list of a message says which inboxes its fan-out reached, and why. It decides who gets a revision.

// Route says why an inbox got a message. The values are stored: never renumber them.
type Route uint8

const (
	// Unrecorded is the route of all deliveries of a list that has none.
	Unrecorded Route = iota
	// BySet says that the inbox was in the recipient set.
	BySet
	// Listed says that only the append named it.
	Listed
	// Mentioned says that the message names its user, who takes part in a conversation without fan-out.
	Mentioned
)

// A delivery list with routes has one bit for each, and two if one is Mentioned.
const routedVersion, mentionedVersion = 2, 3

// Delivery is one entry that a fan-out put into an inbox.
type Delivery struct {
	// Inbox is the number of the inbox.
	Inbox uint64
	// SeqID is that of the entry in it.
	SeqID tidemark.SeqID
	Route Route
}

func appendDeliveryKey(b []byte, number uint64, seq tidemark.SeqID) []byte {
	return binary.BigEndian.AppendUint64(appendNumberPrefix(b, tableDelivery, number), uint64(seq))
}

func appendDeliveries(b []byte, list []Delivery) []byte {
	version := byte(recordVersion)
	if slices.ContainsFunc(list, func(d Delivery) bool { return d.Route == Mentioned }) {
		version = mentionedVersion
	} else if len(list) > 0 && list[0].Route != Unrecorded {
		version = routedVersion
	}
	b = append(b, version)
	for _, d := range list {
		if bits := version - recordVersion; bits > 0 {
			d.Inbox = d.Inbox<<bits | uint64(d.Route-BySet)
		}
		b = binary.AppendUvarint(b, d.Inbox)
		b = binary.AppendUvarint(b, uint64(d.SeqID))
	}
	return b
}

// countDeliveries reads the length of a list from its record. That is a version and two varints for each delivery, and
// each varint ends with a byte below 128.
func countDeliveries(record []byte) int {
	ends := 0
	for _, b := range record {
		ends += int(^b >> 7)
	}
	return ends / 2
}

func decodeDeliveries(key, record []byte) (list []Delivery, err error) {
	d := decoder{rest: record}
	version, err := d.versionUpTo(mentionedVersion, key)
	if err != nil {
		return nil, err
	}
	d.bad = d.bad || len(d.rest) == 0
	list = make([]Delivery, 0, countDeliveries(record))
	for len(d.rest) > 0 && !d.bad {
		delivery := Delivery{Inbox: d.uvarint(), SeqID: tidemark.SeqID(d.uvarint())}
		if bits := version - recordVersion; bits > 0 {
			delivery.Route = BySet + Route(delivery.Inbox&(1<<bits-1))
			delivery.Inbox >>= bits
		}
		d.bad = d.bad || delivery.Inbox == 0 || delivery.SeqID == 0 || delivery.Route > Mentioned
		list = append(list, delivery)
	}
	return list, d.finish(key)
}

// PutDeliveries writes the delivery list of a message, which is not empty. All deliveries have a route, or none.
func (b *Batch) PutDeliveries(number uint64, seq tidemark.SeqID, list []Delivery) {
	if b.err == nil {
		b.value = appendDeliveries(b.value[:0], list)
		b.engine.Set(appendDeliveryKey(b.key[:0], number, seq), b.value)
		b.store.recorder.delivered(number, seq, len(list))
	}
}

// Deliveries returns the delivery list of a message as this batch leaves it; nil if it has none, or is archived.
func (b *Batch) Deliveries(number uint64, seq tidemark.SeqID) ([]Delivery, error) {
	if b.err != nil {
		return nil, b.err
	}
	return b.view.storedDeliveries(number, seq)
}

func (v *rows) deliveries(number uint64, seq tidemark.SeqID) ([]Delivery, error) {
	if list, err := v.storedDeliveries(number, seq); list != nil || err != nil {
		return list, err
	}
	r, err := v.archived(number, seq)
	if r == nil || r.Last != seq || len(r.Deliveries) == 0 {
		return nil, err
	}
	return decodeDeliveries(appendDeliveryKey(nil, number, seq), r.Deliveries)
}

func (v *rows) storedDeliveries(number uint64, seq tidemark.SeqID) ([]Delivery, error) {
	v.key = appendDeliveryKey(v.key[:0], number, seq)
	record, found, err := v.find(v.key)
	if err != nil || !found {
		return nil, err
	}
	return decodeDeliveries(v.key, record)
}

// CountDeliveries returns how many inboxes a message was delivered to; 0 if there is no such
// message, or if it was not fanned out or is archived.
func (s *Store) CountDeliveries(id tidemark.TimelineID, seq tidemark.SeqID) (int, error) {
	v, err := s.view()
	if err != nil {
		return 0, err
	}
	defer v.close()
	h, found, err := v.head(id)
	if err != nil || !found || seq < h.First {
		return 0, err
	}
	list, err := v.storedDeliveries(h.Number, seq)
	return len(list), err
}

// ListedInboxes returns the inboxes that an edit of a message reaches although the recipient set does not have them.
func (s sight) ListedInboxes(id tidemark.TimelineID, seq tidemark.SeqID) (inboxes []tidemark.TimelineID, err error) {
	v, err := s.view()
	if err != nil {
		return nil, err
	}
	defer v.close()
	h, found, err := v.head(id)
	if err != nil || !found || seq < h.First {
		return nil, err
	}
	list, err := v.deliveries(h.Number, seq)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	setVersion, _, err := v.recipientSet(h.Number)
	if err != nil {
		return nil, err
	}
	for _, delivery := range list {
		if !delivery.WasListed(setVersion) {
			continue
		}
		inbox, err := v.timelineID(delivery.Inbox)
		if err != nil {
			return nil, err
		}
		inboxes = append(inboxes, inbox)
	}
	return inboxes, nil
}

// WasListed reports whether the append named the inbox, given the version of its timeline's recipient set. Without a
// route, that is certain only if the timeline never had a set.
func (d *Delivery) WasListed(setVersion uint64) bool {
	return d.Route == Listed || d.Route == Unrecorded && setVersion == 0
}

// trimDeliveries deletes the lists of the messages from a SeqID on, up to before another one.
func (b *stage) trimDeliveries(number uint64, from, to tidemark.SeqID) error {
	key := appendDeliveryKey(nil, number, from)
	end := appendDeliveryKey(nil, number, to)
	some := b.view.iter.SeekGE(key, engine.SameSeries) && bytes.Compare(b.view.iter.Key(), end) < 0
	if some {
		b.engine.DeleteRange(engine.Range{Start: key, End: end})
	}
	return b.view.err(key)
}
