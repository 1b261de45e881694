package pebblestore

import (
	"encoding/binary"

	"tidemark"
)

const (
	// trimmedVersion is the version of the head of a timeline that was trimmed or deleted, summaryVersion that of
	// a head with a summary, leanHeadVersion that of a timeline with lean entries, quietHeadVersion that of one that
	// ends in quiet reactions, markedHeadVersion that of one whose head counts marks, and headVersion that of one
	// whose recipient set gets plain appends.
	trimmedVersion    = 2
	summaryVersion    = 3
	leanHeadVersion   = 4
	quietHeadVersion  = 5
	markedHeadVersion = 6
	headVersion       = 7
	// timesStep is added to the version of a head with lean entries if it has a part of the index of client times.
	timesStep = 4

	flagDeleted byte = 1 << 0
	// flagTrimmed says from summaryVersion on that the trimmed digest follows.
	flagTrimmed byte = 1 << 1
)

// appendHead writes the lowest version that has all fields.
func appendHead(b []byte, h *tidemark.Head, s *summary) []byte {
	trimmed := hasTrimmedDigest(h)
	version, flags := byte(recordVersion), s.flags()
	switch {
	case s.delivers:
		version = headVersion
	case s.redacted.count != 0:
		version = markedHeadVersion
	case s.quiet != 0:
		version = quietHeadVersion
	case s.leanFrom != 0:
		version = leanHeadVersion
	case *s != summary{}:
		version = summaryVersion
	case trimmed:
		version = trimmedVersion
	}
	version += flagIf(s.times.from != 0, timesStep)
	flags |= flagIf(trimmed && version >= summaryVersion, flagTrimmed)
	if h.Deleted {
		flags |= flagDeleted
	}
	b = append(b, version)
	b = binary.AppendUvarint(b, h.Number)
	b = binary.AppendUvarint(b, uint64(h.First))
	b = binary.AppendUvarint(b, uint64(h.Last))
	b = binary.AppendUvarint(b, h.Bytes)
	b = appendTime(b, h.CreatedTime)
	b = appendTime(b, h.LastTime)
	b = append(b, h.Digest[:]...)
	if version > recordVersion {
		b = append(b, flags)
	}
	if trimmed {
		b = append(b, h.TrimmedDigest[:]...)
	}
	return s.append(b)
}

// hasTrimmedDigest reports whether the record of a head has that field.
func hasTrimmedDigest(h *tidemark.Head) bool { return h.First > 1 || h.Deleted }

func decodeHead(key, record []byte) (tidemark.Head, error) {
	h, _, err := decodeSummarized(key, record)
	return h, err
}

func decodeSummarized(key, record []byte) (tidemark.Head, summary, error) {
	d := decoder{rest: record}
	version, err := d.versionUpTo(headVersion+timesStep, key)
	if err != nil {
		return tidemark.Head{}, summary{}, err
	}
	h := tidemark.Head{
		Timeline: tidemark.TimelineID(key[1:]),
		Number:   d.uvarint(), First: tidemark.SeqID(d.uvarint()), Last: tidemark.SeqID(d.uvarint()),
		Bytes:       d.uvarint(),
		CreatedTime: d.time(), LastTime: d.time(), Digest: d.digest(),
	}
	var s summary
	switch {
	case version == trimmedVersion:
		flags := d.u8()
		h.Deleted, h.TrimmedDigest = flags == flagDeleted, d.digest()
		d.bad = d.bad || flags&^flagDeleted != 0
	case version >= summaryVersion:
		flags := d.u8()
		h.Deleted = flags&flagDeleted != 0
		if flags&flagTrimmed != 0 {
			h.TrimmedDigest = d.digest()
		}
		s = d.summary(flags, version)
		d.bad = d.bad || flags&^(flagDeleted|flagTrimmed) != s.flags()
		d.bad = d.bad || hasTrimmedDigest(&h) != (flags&flagTrimmed != 0)
	}
	if err := d.finish(key); err != nil {
		return tidemark.Head{}, summary{}, err
	}
	if h.Number == 0 || h.First == 0 || h.First-1 > h.Last || version == recordVersion && h.First > 1 {
		err := damaged(key, "number %d, first %d and last %d cannot be", h.Number, h.First, h.Last)
		return tidemark.Head{}, summary{}, err
	}
	return h, s, nil
}
