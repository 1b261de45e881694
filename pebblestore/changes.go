package pebblestore

import (
	"encoding/binary"
	"fmt"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// feed is where the change feed starts.
type feed struct {
	id uint64
	// first is the index of the first log entry whose changes are retained. From it on, each entry that
	// changed something has a record.
	first uint64
	// parent is the id that the feed had before the cluster was restored. fork is the index of the first log
	// entry that differs from the parent's history. Both are 0 if the cluster was not restored.
	parent, fork uint64
}

// feedVersion is the version of the record of a restored cluster.
const feedVersion = 2

func appendFeed(b []byte, f feed) []byte {
	version := byte(recordVersion)
	if f.fork > 0 {
		version = feedVersion
	}
	b = append(b, version)
	b = binary.BigEndian.AppendUint64(b, f.id)
	b = binary.BigEndian.AppendUint64(b, f.first)
	if f.fork > 0 {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, f.parent), f.fork)
	}
	return b
}

func decodeFeed(record []byte) (f feed, err error) {
	d := decoder{rest: record}
	version, err := d.versionUpTo(feedVersion, keyFeed)
	if err != nil {
		return f, err
	}
	f = feed{id: d.u64(), first: d.u64()}
	if version == feedVersion {
		f.parent, f.fork = d.u64(), d.u64()
		d.bad = d.bad || f.fork == 0
	}
	d.bad = d.bad || f.first == 0
	return f, d.finish(keyFeed)
}

// adopt turns a position of the parent's feed into one of this feed, if everything before it is the same in
// both.
func (f feed) adopt(p tidemark.ChangePosition) tidemark.ChangePosition {
	if p.Feed == f.parent && (p.Index < f.fork || p.Index == f.fork && p.Offset == 0) {
		p.Feed = f.id
	}
	return p
}

// kindWithActor is how a tidemark.ChangeParticipant is stored whose actor is known.
const kindWithActor = tidemark.ChangeParticipant | 0x80

// appendChanges takes an ordinal of 0 for a record without one.
func appendChanges(b []byte, now tidemark.Time, ordinal uint64, runs []query.ChangeRun) []byte {
	if ordinal == 0 {
		b = appendTime(append(b, recordVersion), now)
	} else {
		b = binary.AppendUvarint(appendTime(append(b, countedChangesVersion), now), ordinal)
	}
	for i := range runs {
		r := &runs[i]
		kind := r.Kind
		if r.Actor != "" {
			kind = kindWithActor
		}
		b = append(b, byte(kind))
		b = binary.AppendUvarint(b, r.Timeline)
		b = binary.AppendUvarint(b, uint64(r.Seq))
		switch kind {
		case tidemark.ChangeAppended:
			b = binary.AppendUvarint(b, r.Count)
		case tidemark.ChangeParticipant:
			b = appendText(append(b, byte(r.Role)), r.User)
		case kindWithActor:
			b = appendText(appendText(append(b, byte(r.Role)), r.User), r.Actor)
		case tidemark.ChangeDialog:
			b = appendText(b, r.User)
		}
	}
	return b
}

// decodeChanges appends the runs of a record to runs.
func decodeChanges(key, record []byte, runs []query.ChangeRun) (now tidemark.Time, _ []query.ChangeRun, err error) {
	d := decoder{rest: record}
	if now, _, err = d.changesHeader(key); err != nil {
		return 0, nil, err
	}
	d.bad = d.bad || len(d.rest) == 0
	for len(d.rest) > 0 && !d.bad {
		r := query.ChangeRun{
			Kind: tidemark.ChangeKind(d.u8()), Timeline: d.uvarint(), Seq: tidemark.SeqID(d.uvarint()), Count: 1,
		}
		switch r.Kind {
		case tidemark.ChangeAppended:
			r.Count = d.uvarint()
			d.bad = d.bad || r.Count == 0 || r.Seq == 0
		case tidemark.ChangeParticipant, kindWithActor:
			r.Role = tidemark.ParticipantRole(d.u8())
			r.User = tidemark.Principal(d.text())
			d.bad = d.bad || r.Role > tidemark.Moderator || r.User == ""
			if r.Kind == kindWithActor {
				r.Kind = tidemark.ChangeParticipant
				r.Actor = tidemark.Principal(d.text())
			}
		case tidemark.ChangeDialog:
			r.User = tidemark.Principal(d.text())
		case tidemark.ChangeTrimmed, tidemark.ChangeDeleted:
		default:
			if !d.bad {
				return 0, nil, fmt.Errorf("%w: %s has a change of the unknown kind %d", tidemark.ErrNewerFormat,
					describeKey(key), r.Kind)
			}
		}
		d.bad = d.bad || r.Timeline == 0
		runs = append(runs, r)
	}
	return now, runs, d.finish(key)
}

// changed records a change. Consecutive messages of a timeline become one run.
func (b *stage) changed(kind tidemark.ChangeKind, number uint64, seq tidemark.SeqID) {
	if n := len(b.changes); n > 0 && kind == tidemark.ChangeAppended {
		last := &b.changes[n-1]
		if last.Kind == kind && last.Timeline == number && last.Seq+tidemark.SeqID(last.Count) == seq {
			last.Count++
			return
		}
	}
	b.changes = append(b.changes, query.ChangeRun{Kind: kind, Timeline: number, Seq: seq, Count: 1})
}

// EndEntry says that the changes since the last call are those of the log entry with the index, which has
// the leader's time now. If listed is set, they go into the change feed, which StartFeed must have started.
// A reference is only in the feed by the message that it refers to.
func (b *Batch) EndEntry(index uint64, now tidemark.Time, listed bool) {
	b.afterCommand()
	runs := b.changes
	b.changes = runs[:0]
	if len(runs) == 0 || !listed || b.err != nil {
		return
	}
	ordinal := b.nextOrdinal(index, runs)
	b.value = appendChanges(b.value[:0], now, ordinal, runs)
	b.engine.Set(appendChangeKey(b.key[:0], index), b.value)
}

// StartFeed starts the change feed, or gives it another id: earlier positions then belong to another
// history. The entries from first on are in it; an existing feed keeps its own start.
func (b *Batch) StartFeed(id, first uint64) error {
	f, found, err := b.feed()
	if err != nil {
		return err
	}
	if !found {
		f.first = first
	}
	f.id, f.parent, f.fork = id, 0, 0
	b.setFeed(f)
	return nil
}

// ForkFeed gives the change feed, if there is one, the id of a restored cluster. Consumers of the parent's
// feed that have not reached the log entry fork may continue in this one.
func (b *Batch) ForkFeed(id, fork uint64) error {
	f, found, err := b.feed()
	if err == nil && found {
		b.setFeed(feed{id: id, first: f.first, parent: f.id, fork: fork})
	}
	return err
}

// Feed returns the id of the change feed and its first index as this batch leaves them, and false if there
// is none.
func (b *Batch) Feed() (id, first uint64, found bool, err error) {
	f, found, err := b.feed()
	return f.id, f.first, found, err
}

func (b *stage) feed() (f feed, found bool, err error) {
	if b.err != nil {
		return f, false, b.err
	}
	return b.view.feed()
}

func (b *stage) setFeed(f feed) { b.engine.Set(keyFeed, appendFeed(nil, f)) }

// TrimChanges deletes what the change feed has of log entries before first, which is more than its present
// start. It costs the same however many there are.
func (b *Batch) TrimChanges(first uint64) error {
	f, found, err := b.feed()
	if err != nil {
		return err
	}
	if !found || first <= f.first {
		return fmt.Errorf("trim the change feed to %d, which starts at %d", first, f.first)
	}
	b.engine.DeleteRange(engine.Range{Start: appendChangeKey(nil, f.first), End: appendChangeKey(nil, first)})
	f.first = first
	b.setFeed(f)
	return nil
}

// feed reads where the change feed starts; there may be none.
func (v *view) feed() (f feed, found bool, err error) {
	record, found, err := v.find(keyFeed)
	if err != nil || !found {
		return f, false, err
	}
	f, err = decodeFeed(record)
	return f, err == nil, err
}

// mustFeed returns ErrUpgradeIncomplete if there is no change feed.
func (v *view) mustFeed() (feed, error) {
	f, found, err := v.feed()
	if err == nil && !found {
		err = fmt.Errorf("%w: the change feed has not started", tidemark.ErrUpgradeIncomplete)
	}
	return f, err
}
