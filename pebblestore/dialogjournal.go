package pebblestore

import (
	"encoding/binary"
	"fmt"
	"slices"

	"tidemark"
)

// journalEntries bounds both lists of a journal. It decides what a command writes, so it must not change.
const journalEntries = 64

// journal says which dialogs of a user have changed last, without the changes that its inbox shows. It is one bounded
// record, so one look-up says that nothing is new, and it needs no trimming.
type journal struct {
	// dialogs counts those of the user, and polled those of them that are in tablePolled.
	dialogs, polled  uint64
	changed, removed recentTimelines
}

// recentTimelines has each timeline once, the oldest first.
type recentTimelines struct {
	// forgotten is the log index up to which entries may be missing.
	forgotten uint64
	entries   []journalEntry
}

type journalEntry struct{ number, index uint64 }

// add returns the entry that it has dropped for want of room, or the zero one.
func (r *recentTimelines) add(number, index uint64) (dropped journalEntry) {
	r.entries = slices.DeleteFunc(r.entries, func(e journalEntry) bool { return e.number == number })
	if len(r.entries) == journalEntries {
		dropped = r.dropOldest()
	}
	r.entries = append(r.entries, journalEntry{number, index})
	return dropped
}

func (r *recentTimelines) dropOldest() journalEntry {
	oldest := r.entries[0]
	r.forgotten = oldest.index
	r.entries = r.entries[1:]
	return oldest
}

// since returns the entries after a log index.
func (r *recentTimelines) since(index uint64) []journalEntry {
	first := len(r.entries)
	for first > 0 && r.entries[first-1].index > index {
		first--
	}
	return r.entries[first:]
}

func (r *recentTimelines) append(b []byte) []byte {
	b = append(binary.AppendUvarint(b, r.forgotten), byte(len(r.entries)))
	previous := r.forgotten
	for _, e := range r.entries {
		b = binary.AppendUvarint(binary.AppendUvarint(b, e.number), e.index-previous)
		previous = e.index
	}
	return b
}

func (d *decoder) recentTimelines() (r recentTimelines) {
	r.forgotten = d.uvarint()
	count := int(d.u8())
	d.bad = d.bad || count > journalEntries
	r.entries = make([]journalEntry, count, count+1)
	previous := r.forgotten
	for i := range r.entries {
		r.entries[i].number = d.uvarint()
		previous += d.uvarint()
		r.entries[i].index = previous
	}
	return r
}

func appendJournalKey(b []byte, user tidemark.ReaderID) []byte {
	return append(append(b, tableJournal), user...)
}

func appendJournal(b []byte, j *journal) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(append(b, recordVersion), j.dialogs), j.polled)
	return j.removed.append(j.changed.append(b))
}

func decodeJournal(key, record []byte) (j journal, err error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return j, err
	}
	j = journal{dialogs: d.uvarint(), polled: d.uvarint(), changed: d.recentTimelines(), removed: d.recentTimelines()}
	d.bad = d.bad || j.polled > j.dialogs
	return j, d.finish(key)
}

// journal returns an empty one for a user who never had a dialog.
func (v *rows) journal(user tidemark.ReaderID) (journal, error) {
	v.key = appendJournalKey(v.key[:0], user)
	record, found, err := v.find(v.key)
	if !found {
		return journal{}, err
	}
	return decodeJournal(v.key, record)
}

func (b *stage) editJournal(user tidemark.ReaderID, edit func(*journal)) error {
	j, err := b.view.journal(user)
	if err != nil {
		return err
	}
	edit(&j)
	b.value = appendJournal(b.value[:0], &j)
	b.engine.Set(appendJournalKey(b.key[:0], user), b.value)
	return nil
}

// appendPolledKey has the form of a key of the readers' index.
func appendPolledKey(b []byte, user tidemark.ReaderID, number uint64) []byte {
	return binary.BigEndian.AppendUint64(append(append(b, tablePolled, byte(len(user))), user...), number)
}

func describePolledKey(key []byte) string {
	user, number, ok := splitReaderKey(key)
	if !ok {
		return ""
	}
	return fmt.Sprintf("entry of the polled dialog of %q in timeline number %d", user, number)
}
