package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// entryKind says what an entry is to a reader that catches up.
type entryKind uint8

const (
	plainMessage entryKind = iota
	ownReaction
	othersReaction
	// revisionEntry is also one that was compacted or lost, and a reference to one that is gone.
	revisionEntry
	participationEvent
)

// entryKinds tells the entries of one timeline apart, by the indexes wherever they know.
type entryKinds struct {
	counter
	inbox bool
	// user is that of the reader.
	user userKey
	// decoded is the last entry that only its record could tell.
	decoded query.Point
}

// of returns the kind of an entry, and its source if it is a reference. It reads neither a reaction nor a source.
func (k *entryKinds) of(seq tidemark.SeqID) (kind entryKind, r reference, err error) {
	if kind, err = k.byTags(k.number, seq); err != nil || kind != plainMessage {
		return kind, r, err
	}
	record, err := k.view.record(k.number, seq)
	if err != nil {
		return kind, r, err
	}
	if len(record) > 1 && record[1]&(flagReference|flagRevision|flagCompacted) == 0 && !k.inbox {
		return plainMessage, r, nil
	}
	m, r, err := decodeRecord("", k.view.key, record)
	k.decoded = query.Point{SeqID: seq, Digest: m.Digest}
	switch {
	case err != nil:
	case r.revision || m.Revises != nil:
		kind = revisionEntry
	case r.user == silentUser:
		kind, err = k.byTags(r.number, r.seq)
	case m.Type == tidemark.ParticipationType:
		kind = participationEvent
	}
	return kind, r, err
}

func (k *entryKinds) byTags(number uint64, seq tidemark.SeqID) (entryKind, error) {
	switch entry, err := k.view.tagged(number, seq); {
	case entry.flags&classReaction == 0:
		return plainMessage, err
	case entry.sender == k.user:
		return ownReaction, err
	default:
		return othersReaction, err
	}
}

// listUnskipped returns the first entries from a SeqID on that may be revision entries or participation events.
func (k *entryKinds) listUnskipped(from tidemark.SeqID) (seqs []tidemark.SeqID, err error) {
	err = k.view.scanSeries(appendSenderKey(nil, k.number, revisions, from), func(key, _ []byte) (bool, error) {
		seqs = append(seqs, seqOfKey(key))
		return len(seqs) < listedAtOnce, nil
	})
	if err != nil || !k.inbox {
		return seqs, err
	}
	silent, err := k.listSent(silentUser, from, listedAtOnce)
	seqs = append(seqs, silent...)
	slices.Sort(seqs)
	return seqs[:min(len(seqs), listedAtOnce)], err
}

// exceed reports whether an interval has more than limit plain messages. Counts decide that, unless it depends on the
// silent entries. It looks at those until steps reaches its bound, and takes the rest for reactions.
func (k *entryKinds) exceed(first, last tidemark.SeqID, limit uint64, steps *int) (bool, error) {
	if uint64(last-first) < limit {
		return false, nil
	}
	revised, silent, err := k.countFrom(first)
	if err != nil {
		return false, err
	}
	revisedLater, silentLater, err := k.countFrom(last + 1)
	if err != nil {
		return false, err
	}
	most := uint64(last+1-first) - (revised - revisedLater)
	least := most - (silent - silentLater)
	var seqs []tidemark.SeqID
	for ; least <= limit && limit < most && *steps < maxCatchUpSteps; seqs = seqs[1:] {
		if len(seqs) == 0 {
			if seqs, err = k.listSent(silentUser, first, listedAtOnce); err != nil || len(seqs) == 0 {
				return false, err
			}
		}
		kind, _, err := k.of(seqs[0])
		switch {
		case err != nil && !isArchived(err): // a count is not worth a fetch
			return false, err
		case kind == plainMessage:
			least++
		default:
			most--
		}
		first = seqs[0] + 1
		*steps++
	}
	return least > limit, nil
}

// countFrom counts the revision entries and the silent ones from a SeqID on.
func (k *entryKinds) countFrom(seq tidemark.SeqID) (revised, silent uint64, err error) {
	if revised, err = k.view.keyedFrom(k.number, revisions, seq); err == nil {
		silent, err = k.sentFrom(silentUser, seq)
	}
	return revised, silent, err
}
