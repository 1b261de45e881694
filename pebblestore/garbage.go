package pebblestore

import (
	"encoding/binary"
	"fmt"

	"tidemark"
	"tidemark/internal/query"
)

// An object that no run has any more is garbage. It stays in the bucket for the backups that have its run.

var keyArchive = []byte{tableArchive}

// claimVersion is the version of a state of the archive that has a claim, or a comparison.
const claimVersion = 2

func appendArchiveState(b []byte, s *query.ArchiveState) []byte {
	version := byte(recordVersion)
	if !s.NamedIn.IsZero() || s.Compared != 0 {
		version = claimVersion
	}
	b = appendTime(append(b, version), s.Begun)
	for _, n := range [...]uint64{s.Generation, s.Swept, s.Runs, s.Entries, s.Stored, s.Garbage} {
		b = binary.AppendUvarint(b, n)
	}
	if version == claimVersion {
		b = appendClaim(b, s)
	}
	for _, owner := range s.Owners {
		b = appendBool(appendTime(appendHistory(b, owner.History), owner.Adopted), owner.Swept)
		if version == claimVersion {
			b = appendBool(b, owner.Foreign)
		}
	}
	return b
}

func appendClaim(b []byte, s *query.ArchiveState) []byte {
	b = appendTime(appendHistory(appendHistory(b, s.Name), s.NamedIn), s.Compared)
	for _, n := range [...]uint64{s.Seal, s.NextSeal, s.Location, s.Listed, s.ComparedIn, s.Missing} {
		b = binary.AppendUvarint(b, n)
	}
	b = binary.AppendUvarint(b, uint64(len(s.Homes)))
	for _, home := range s.Homes {
		b = appendText(b, home)
	}
	return b
}

func (d *decoder) claim(s *query.ArchiveState) {
	s.Name, s.NamedIn, s.Compared = d.history(), d.history(), d.time()
	s.Seal, s.NextSeal, s.Location = d.uvarint(), d.uvarint(), d.uvarint()
	s.Listed, s.ComparedIn, s.Missing = d.uvarint(), d.uvarint(), d.uvarint()
	for homes := d.uvarint(); homes > 0 && !d.bad; homes-- {
		s.Homes = append(s.Homes, string(d.text()))
	}
}

// archiveState is zero if nothing was ever archived.
func (v *rows) archiveState() (s query.ArchiveState, err error) {
	record, found, err := v.find(keyArchive)
	if err != nil || !found {
		return s, err
	}
	d := decoder{rest: record}
	version, err := d.versionUpTo(claimVersion, keyArchive)
	if err != nil {
		return s, err
	}
	s.Begun, s.Generation, s.Swept = d.time(), d.uvarint(), d.uvarint()
	s.Runs, s.Entries, s.Stored, s.Garbage = d.uvarint(), d.uvarint(), d.uvarint(), d.uvarint()
	if version == claimVersion {
		d.claim(&s)
	}
	for len(d.rest) > 0 && !d.bad {
		owner := query.ArchiveOwner{History: d.history(), Adopted: d.time(), Swept: d.boolean()}
		owner.Foreign = version == claimVersion && d.boolean()
		s.Owners = append(s.Owners, owner)
	}
	return s, d.finish(keyArchive)
}

// State returns the state of the archive as this batch leaves it.
func (a ArchiveBatch) State() (query.ArchiveState, error) {
	if a.batch.err != nil {
		return query.ArchiveState{}, a.batch.err
	}
	return a.batch.view.archiveState()
}

// SetState replaces it. The caller leaves the sums as they are.
func (a ArchiveBatch) SetState(s *query.ArchiveState) {
	if a.batch.err == nil {
		a.batch.engine.Set(keyArchive, appendArchiveState(nil, s))
	}
}

func appendGarbageKey(b []byte, o query.Object) []byte {
	return append(append(b, tableGarbage), o.String()...)
}

func appendGarbageQueuePrefix(b []byte, owner tidemark.History) []byte {
	return appendHistory(append(b, tableGarbageQueue), owner)
}

const (
	// garbageQueuePrefixBytes are those of the table and the owner.
	garbageQueuePrefixBytes = 1 + 20
	// garbageQueueNameAt is where the name begins, after the time.
	garbageQueueNameAt = garbageQueuePrefixBytes + 8
)

func appendGarbageQueueKey(b []byte, g query.Garbage) []byte {
	return append(appendTime(appendGarbageQueuePrefix(b, g.Object.Owner), g.Since), g.Object.String()...)
}

func splitGarbageQueueKey(key []byte) (g query.Garbage, ok bool) {
	if len(key) < garbageQueueNameAt {
		return g, false
	}
	g.Since = tidemark.Time(binary.BigEndian.Uint64(key[garbageQueueNameAt-8:]))
	g.Object, ok = query.ParseObject(string(key[garbageQueueNameAt:]))
	return g, ok
}

func describeGarbageQueueKey(key []byte) string {
	g, ok := splitGarbageQueueKey(key)
	if !ok {
		return ""
	}
	return fmt.Sprintf("place of the garbage %q in its queue", g.Object)
}

// garbage returns since when an object is garbage.
func (v *rows) garbage(o query.Object) (since tidemark.Time, found bool, err error) {
	key := appendGarbageKey(nil, o)
	value, found, err := v.find(key)
	if err != nil || !found {
		return 0, false, err
	}
	d := decoder{rest: value}
	return d.time(), true, d.finish(key)
}

// isOrphan reports whether an object is neither that of a run nor garbage.
func (v *rows) isOrphan(o query.Object) (bool, error) {
	if _, found, err := v.runOf(o); err != nil || found {
		return false, err
	}
	_, found, err := v.garbage(o)
	return !found, err
}

// IsOrphan reports whether an object is neither that of a run nor garbage.
func (a ArchiveBatch) IsOrphan(o query.Object) (bool, error) {
	if a.batch.err != nil {
		return false, a.batch.err
	}
	return a.batch.view.isOrphan(o)
}

// Discard makes an object garbage if it is an orphan.
func (a ArchiveBatch) Discard(o query.Object) error {
	if orphan, err := a.IsOrphan(o); err != nil || !orphan {
		return err
	}
	return a.putGarbage(o)
}

func (a ArchiveBatch) putGarbage(o query.Object) error {
	b := a.batch
	state, err := a.State()
	if err != nil {
		return err
	}
	state.Garbage++
	a.SetState(&state)
	b.engine.Set(appendGarbageKey(nil, o), appendTime(nil, b.now))
	b.enqueue(garbageQueuePrefixBytes, appendGarbageQueueKey(nil, query.Garbage{Object: o, Since: b.now}), nil)
	return nil
}

// Forget removes an object from the garbage, if it is there.
func (a ArchiveBatch) Forget(o query.Object) error {
	b := a.batch
	state, err := a.State()
	if err != nil {
		return err
	}
	since, found, err := b.view.garbage(o)
	if err != nil || !found {
		return err
	}
	state.Garbage--
	a.SetState(&state)
	b.engine.Delete(appendGarbageKey(nil, o))
	b.engine.Delete(appendGarbageQueueKey(nil, query.Garbage{Object: o, Since: since}))
	return nil
}
