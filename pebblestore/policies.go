package pebblestore

import (
	"encoding/binary"
	"slices"
	"sort"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

func appendPolicyKey(b []byte, prefix string) []byte {
	return append(append(b, tablePolicy), prefix...)
}

const (
	flagAckedByAll byte = 1 << 0
	flagExact      byte = 1 << 1
	flagFirstLimit byte = 1 << 2
	// policyVersion is the version of a policy that removes cursors or compacts revision entries.
	policyVersion = 2
	// archivingVersion is that of a policy that archives.
	archivingVersion = 3
)

func appendPolicy(b []byte, p *tidemark.Policy) []byte {
	var flags byte
	if p.AckedByAll {
		flags |= flagAckedByAll
	}
	if p.Exact {
		flags |= flagExact
	}
	if p.FirstLimit {
		flags |= flagFirstLimit
	}
	version := byte(recordVersion)
	if p.CursorMaxIdle > 0 || p.CompactRevisionsAfter > 0 {
		version = policyVersion
	}
	if p.ArchiveAfter > 0 {
		version = archivingVersion
	}
	b = append(b, version, flags)
	b = binary.AppendUvarint(b, uint64(p.MaxAge))
	b = binary.AppendUvarint(b, p.MaxMessages)
	b = binary.AppendUvarint(b, p.MaxBytes)
	b = binary.AppendUvarint(b, p.KeepAtLeast)
	b = binary.AppendUvarint(b, uint64(len(p.AckedBy)))
	for _, reader := range p.AckedBy {
		b = appendText(b, reader)
	}
	if version >= policyVersion {
		b = binary.AppendUvarint(b, uint64(p.CursorMaxIdle))
		b = binary.AppendUvarint(b, uint64(p.CompactRevisionsAfter))
	}
	if version == archivingVersion {
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(p.ArchiveAfter)), p.KeepHot)
	}
	return b
}

func decodePolicy(key, record []byte) (tidemark.Policy, error) {
	d := decoder{rest: record}
	version, err := d.versionUpTo(archivingVersion, key)
	if err != nil {
		return tidemark.Policy{}, err
	}
	flags := d.u8()
	p := tidemark.Policy{
		Prefix: string(key[1:]), AckedByAll: flags&flagAckedByAll != 0,
		Exact: flags&flagExact != 0, FirstLimit: flags&flagFirstLimit != 0,
		MaxAge: time.Duration(d.uvarint()), MaxMessages: d.uvarint(), MaxBytes: d.uvarint(), KeepAtLeast: d.uvarint(),
	}
	readers := d.uvarint()
	for i := uint64(0); i < readers && !d.bad; i++ {
		p.AckedBy = append(p.AckedBy, tidemark.ReaderID(d.text()))
	}
	if version >= policyVersion {
		p.CursorMaxIdle, p.CompactRevisionsAfter = time.Duration(d.uvarint()), time.Duration(d.uvarint())
	}
	if version == archivingVersion {
		p.ArchiveAfter, p.KeepHot = time.Duration(d.uvarint()), d.uvarint()
	}
	d.bad = d.bad || flags&^(flagAckedByAll|flagExact|flagFirstLimit) != 0
	return p, d.finish(key)
}

// SetPolicy replaces the policy of its prefix, or deletes it if the new one is empty.
func (b *Batch) SetPolicy(p *tidemark.Policy) error {
	if b.err != nil {
		return b.err
	}
	b.changesUpkeep = true
	if p.Empty() {
		b.engine.Delete(appendPolicyKey(nil, p.Prefix))
		return nil
	}
	b.engine.Set(appendPolicyKey(nil, p.Prefix), appendPolicy(nil, p))
	return nil
}

// CountPolicies returns the number of policies as this batch leaves them, without the policy of the prefix.
func (b *Batch) CountPolicies(without string) (count int, err error) {
	if b.err != nil {
		return 0, b.err
	}
	key := []byte{tablePolicy}
	err = b.view.scan(key, key, func(key, _ []byte) (bool, error) {
		if string(key[1:]) != without {
			count++
		}
		return true, nil
	})
	return count, err
}

// Policies returns all policies in byte order of their prefixes, and an applied index that covers them.
func (s *Store) Policies() (policies []tidemark.Policy, applied uint64, err error) {
	policies, applied, err = readUpkeep(s, &s.upkeep.policies, (*view).policies)
	policies = slices.Clone(policies)
	for i := range policies {
		policies[i].AckedBy = slices.Clone(policies[i].AckedBy)
	}
	return policies, applied, err
}

func (v *view) policies() (policies []tidemark.Policy, err error) {
	key := []byte{tablePolicy}
	err = v.scan(key, key, func(key, record []byte) (bool, error) {
		p, err := decodePolicy(key, record)
		policies = append(policies, p)
		return true, err
	})
	return policies, err
}

// TrimPoint returns what the policy removes from a timeline at the time now of the cluster clock. For a limit in
// bytes it reads at most raftlog.MaxTrimMessages entries, so there may be more to trim afterwards. It returns
// ErrTimelineNotFound if the timeline no longer exists.
func (s sight) TrimPoint(
	id tidemark.TimelineID, p *tidemark.Policy, now tidemark.Time,
) (point query.TrimPoint, err error) {
	v, err := s.view()
	if err != nil {
		return point, err
	}
	defer v.close()
	if point.Head, err = v.mustHead(id); err != nil {
		return point, err
	}
	h := &point.Head
	if point.First, err = v.kept(h, p, now); err != nil || point.First == h.First {
		return point, err
	}
	if err := v.countOthers(h); err != nil {
		return point, err
	}
	others, err := v.others(h, point.First)
	point.Messages = uint64(point.First-h.First) - (h.NonMessages - others)
	return point, err
}

// kept returns the first entry of a timeline that a policy keeps.
func (v *view) kept(h *tidemark.Head, p *tidemark.Policy, now tidemark.Time) (first tidemark.SeqID, err error) {
	if !p.Trims() {
		return h.First, nil
	}
	if p.FirstLimit && p.Limits() > 1 {
		return v.keptByEach(h, p, now)
	}
	first = h.Last + 1
	if newest := max(p.MaxMessages, p.KeepAtLeast); newest > 0 {
		if first, err = v.newestCounted(h, newest); err != nil {
			return 0, err
		}
	}
	if p.MaxAge > 0 && first > h.First {
		young, err := v.firstAt(h, func(t tidemark.Time) bool { return t >= now-tidemark.Time(p.MaxAge) })
		if err != nil {
			return 0, err
		}
		first = min(first, young)
	}
	if (p.AckedByAll || len(p.AckedBy) > 0) && first > h.First {
		acked, err := v.ackedTo(h, p, now)
		if err != nil {
			return 0, err
		}
		first = min(first, acked+1)
	}
	if p.MaxBytes > 0 && first > h.First {
		if first, err = v.beyondBytes(h, first, p.MaxBytes); err != nil {
			return 0, err
		}
	}
	return max(first, h.First), nil
}

// keptByEach returns the first entry that the policy keeps under each of its limits alone.
func (v *view) keptByEach(h *tidemark.Head, p *tidemark.Policy, now tidemark.Time) (tidemark.SeqID, error) {
	first, one := h.First, *p
	limits := [...]tidemark.Policy{{MaxAge: p.MaxAge}, {MaxMessages: p.MaxMessages}, {MaxBytes: p.MaxBytes}}
	for _, limit := range limits {
		if limit.Limits() == 0 {
			continue
		}
		one.MaxAge, one.MaxMessages, one.MaxBytes = limit.MaxAge, limit.MaxMessages, limit.MaxBytes
		kept, err := v.kept(h, &one, now)
		if err != nil {
			return 0, err
		}
		first = max(first, kept)
	}
	return first, nil
}

// newestCounted is newest for the messages that are not silent. If the timeline has none, the silent ones count.
func (v *view) newestCounted(h *tidemark.Head, count uint64) (tidemark.SeqID, error) {
	at, err := v.newest(h, count)
	if err != nil || at == h.First || at > h.Last {
		return at, err
	}
	if aloud, err := v.aloudFrom(h, at); err != nil || aloud >= count {
		return at, err
	}
	switch all, err := v.aloudFrom(h, h.First); {
	case err != nil || all == 0:
		return at, err
	case all < count:
		return v.newest(h, h.Entries())
	}
	fewer := sort.Search(int(at-h.First), func(i int) bool {
		var aloud uint64
		if err == nil {
			aloud, err = v.aloudFrom(h, h.First+tidemark.SeqID(i))
		}
		return aloud < count
	})
	return h.First + tidemark.SeqID(fewer-1), err
}

// ackedTo returns the last message that all readers named by the policy have received. An idle reader holds nothing
// back: the policy removes its cursor, unless that is a participant's dialog.
func (v *view) ackedTo(h *tidemark.Head, p *tidemark.Policy, now tidemark.Time) (acked tidemark.SeqID, err error) {
	acked = h.Last
	// A late joiner waits for no history, but has not received it either. Somebody must have.
	var received tidemark.SeqID
	for _, reader := range p.AckedBy {
		c, err := v.cursorOrNone(h, reader)
		if err != nil {
			return 0, err
		}
		w, err := v.waiterOf(h, &c)
		if err != nil {
			return 0, err
		}
		acked = min(acked, w.next-1)
		received = max(received, c.Delivered)
	}
	if !p.AckedByAll {
		return min(acked, received), nil
	}
	var isIdle func(waiter) bool
	if p.CursorMaxIdle > 0 {
		before := now - tidemark.Time(p.CursorMaxIdle) - tidemark.Time(tidemark.CursorLifeInterval)
		if isIdle, err = v.idleSince(h, before); err != nil {
			return 0, err
		}
	}
	err = v.waiters(h, func(w waiter) bool {
		if isIdle != nil && isIdle(w) {
			return true
		}
		received = max(received, w.Delivered)
		acked = min(acked, w.next-1)
		return acked >= h.First
	})
	return min(acked, received), err
}

// beyondBytes returns the first message, at most first, without which the timeline would be smaller than the limit.
func (v *view) beyondBytes(h *tidemark.Head, first tidemark.SeqID, bytes uint64) (tidemark.SeqID, error) {
	left := h.Bytes
	if left < bytes {
		return h.First, nil
	}
	for seq := h.First; seq < min(first, h.First+raftlog.MaxTrimMessages); seq++ {
		record, err := v.record(h.Number, seq)
		if err != nil {
			return 0, err
		}
		m, _, err := decodeRecord(h.Timeline, v.key, record)
		if err != nil {
			return 0, err
		}
		size := countedSize(record, &m)
		if left < bytes+size {
			return seq, nil
		}
		left -= size
	}
	return min(first, h.First+raftlog.MaxTrimMessages), nil
}

// IdleCursors returns up to limit readers who have acknowledged nothing in a timeline since a given time, although
// there was a message for them. It leaves out participants, and returns none if the timeline no longer exists.
func (s *Store) IdleCursors(
	id tidemark.TimelineID, before tidemark.Time, limit int,
) (readers []tidemark.ReaderID, err error) {
	v, err := s.view()
	if err != nil {
		return nil, err
	}
	defer v.close()
	h, found, err := v.head(id)
	if err != nil || !found {
		return nil, err
	}
	isIdle, err := v.idleSince(&h, before)
	if isIdle == nil {
		return nil, err
	}
	err = v.waiters(&h, func(w waiter) bool {
		if !w.lasting && isIdle(w) {
			readers = append(readers, w.Reader)
		}
		return len(readers) < limit
	})
	return readers, err
}
