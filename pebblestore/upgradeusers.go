package pebblestore

import (
	"encoding/binary"
	"math"

	"tidemark"
)

// The leader has the timelines from before UserIndexLevel added to the index of users in steps. The state says how far
// that has come, so any leader continues there. Until it is done, Traces looks at each timeline that is left.

// backfillItems bounds the timelines, senders and entries of one step. A recipient set or a run may exceed it. It
// decides what a command writes, so it must not change.
const backfillItems = 2000

var keyBackfill = []byte{tableBackfill}

// backfill is what the index of users lacks. The store has the record only while that is something.
type backfill struct {
	// number is the timeline that is being indexed, and end the first one that is not older than the index.
	number, end uint64
	// part is the place in backfilling.parts. It continues at the key from, or at the entry seq.
	part byte
	from string
	seq  tidemark.SeqID
}

func (f *backfill) lacks(number uint64) bool { return f.number <= number && number < f.end }

// backfill says that the index lacks all timelines if the store does not have its level.
func (v *rows) backfill() (f backfill, err error) {
	record, found, err := v.find(keyLevel)
	level := FirstLevel
	if found {
		level, err = decodeLevel(record)
	}
	if err != nil || level < UserIndexLevel {
		return backfill{number: 1, end: math.MaxUint64}, err
	}
	if record, found, err = v.find(keyBackfill); !found {
		return f, err
	}
	d := decoder{rest: record}
	if err := d.version(keyBackfill); err != nil {
		return f, err
	}
	f = backfill{
		number: d.uvarint(), end: d.uvarint(), part: d.u8(), from: string(d.text()), seq: tidemark.SeqID(d.uvarint()),
	}
	d.bad = d.bad || f.number == 0 || f.number >= f.end
	return f, d.finish(keyBackfill)
}

// BeginUserIndex is called when the store gets UserIndexLevel. It does the first step, which is all for a small store.
func (b *Batch) BeginUserIndex() (err error) {
	if b.err != nil {
		return b.err
	}
	end := b.nextNumber
	if end == 0 {
		if end, err = b.view.nextNumber(); err != nil {
			return err
		}
	}
	_, err = b.backfillFrom(backfill{number: 1, end: end}, false)
	return err
}

// BackfillUserIndex does the next step, if there is one, and returns about how many writes that took.
func (b *Batch) BackfillUserIndex() (writes int, err error) {
	if b.err != nil || b.Level() < UserIndexLevel {
		return 0, b.err
	}
	at, err := b.view.backfill()
	if err != nil || at.end == 0 {
		return 0, err
	}
	return b.backfillFrom(at, true)
}

// backfillFrom does one step. stored says that the store has the record.
func (b *Batch) backfillFrom(at backfill, stored bool) (writes int, err error) {
	f := backfilling{batch: b, backfill: at, room: backfillItems}
	for f.room > 0 && f.number < f.end {
		if err := f.timeline(); err != nil {
			return 0, err
		}
	}
	b.changesUpkeep = true
	if f.number < f.end {
		record := binary.AppendUvarint(binary.AppendUvarint([]byte{recordVersion}, f.number), f.end)
		b.engine.Set(keyBackfill, binary.AppendUvarint(appendText(append(record, f.part), f.from), uint64(f.seq)))
	} else if stored {
		b.engine.Delete(keyBackfill)
	}
	return backfillItems - f.room, nil
}

// backfilling is one step.
type backfilling struct {
	batch *Batch
	backfill
	// room is how many items it may still look at. A part is done if it leaves some.
	room int
}

// parts begins with the head, because its senders may move to the index of spans between two steps.
func (f *backfilling) parts() []func(*tidemark.Head) error {
	return []func(*tidemark.Head) error{
		f.head,
		func(h *tidemark.Head) error { return f.senders(h, tableSender) },
		func(h *tidemark.Head) error { return f.senders(h, tableSpan) },
		f.entries,
	}
}

func (f *backfilling) timeline() error {
	h, err := f.batch.headOf(f.number)
	if err != nil {
		return err
	}
	for parts := f.parts(); !h.Deleted && int(f.part) < len(parts); f.part++ {
		if err := parts[f.part](&h); err != nil || f.room <= 0 && f.part > 0 {
			return err
		}
		f.from = ""
	}
	f.room--
	f.backfill = backfill{number: f.number + 1, end: f.end}
	return nil
}

// add indexes a name, unless it is that of no user.
func (f *backfilling) add(h *tidemark.Head, name userKey, kind traceKind) {
	if name != keyOfUser(revisions) && name != keyOfUser(silentUser) {
		f.batch.putAuthor(userEntry{name, h.Number, kind}, h.Last)
	}
}

// head indexes the recipient set, and the senders in the summary. It is always done in one step.
func (f *backfilling) head(h *tidemark.Head) error {
	of, err := f.batch.residentOf(h.Number)
	if err != nil {
		return err
	}
	for _, sender := range of.row.summary.senders {
		if sender.ordinal > 0 && !isInbox(h.Timeline) {
			f.add(h, sender.user, traceSent)
		}
	}
	n, err := f.batch.indexRecipients(h.Number, true)
	f.room -= n
	return err
}

// senders takes one seek for each name in the index of senders or of spans. In an inbox, most are of references.
func (f *backfilling) senders(h *tidemark.Head, table byte) error {
	v := &f.batch.view
	for ; f.room > 0 && !isInbox(h.Timeline); f.room-- {
		from := append(appendNumberPrefix(nil, table, h.Number), f.from...)
		if !v.iter.SeekGE(from, numberPrefixBytes) {
			return v.err(from)
		}
		key := v.iter.Key()
		_, name, _, ok := splitSpanKey(key)
		if table == tableSender {
			var user string
			_, user, _, ok = splitSenderKey(key)
			name = keyOfUser(user)
		}
		if !ok {
			return damaged(key, "key is malformed")
		}
		f.from = string(key[numberPrefixBytes:len(key)-8]) + "\xff\xff\xff\xff\xff\xff\xff\xff"
		f.add(h, name, traceSent)
	}
	return nil
}

// entries reads those whose sender no index has: silent messages, and all entries of an inbox.
func (f *backfilling) entries(h *tidemark.Head) error {
	for f.seq = max(f.seq, h.First); f.room > 0 && f.seq <= h.Last; f.room-- {
		if !isInbox(h.Timeline) {
			c, err := f.batch.view.counter(h)
			if err != nil {
				return err
			}
			silent, err := c.listSent(silentUser, f.seq, 1)
			if err != nil || len(silent) == 0 {
				return err
			}
			f.seq = silent[0]
		}
		if err := f.entry(h); err != nil {
			return err
		}
	}
	return nil
}

// entry indexes the sender of the next entry, or those of its run, and moves past that.
func (f *backfilling) entry(h *tidemark.Head) error {
	record, run, err := f.batch.view.recordOrRun(h.Number, f.seq)
	if err != nil {
		return err
	}
	if record == nil {
		f.seq = run.Object.Last + 1
		run.users = append([]byte(nil), run.users...)
		silent := run.hasUser(silentUser) // the run does not say whose these are
		for user, last := range run.eachUser {
			if last > 0 {
				f.add(h, keyOfUser(user), traceSent)
			}
			if silent {
				f.add(h, keyOfUser(user), traceSilent)
			}
			f.room--
		}
		return nil
	}
	f.seq++
	if isReference(record) {
		return nil
	}
	m, _, err := decodeRecord(h.Timeline, appendMessageKey(nil, h.Number, f.seq-1), record)
	if err == nil && m.Revises == nil {
		f.add(h, keyOfUser(tidemark.UserOf(m.Sender)), traceKindOf(&m))
	}
	return err
}
