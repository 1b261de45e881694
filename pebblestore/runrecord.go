package pebblestore

import (
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// A run takes the place of the records, dedupe entries and delivery lists of its entries. Their entries in the indexes
// of senders and of marks stay, so every count is exact without the archive.

// runRecord is the record of a run.
type runRecord struct {
	query.Run
	// bytes is the run's part of the head's Bytes, and sent counts its entries in the index of senders.
	bytes, sent uint64
	// until is the latest time at which a retry of one of its messages can have been written; see CheckID.
	until tidemark.Time
	// referenced says that inboxes had references to it when it was archived.
	referenced bool
	// lost says that the run was given up; see runlost.go.
	lost bool
	// users and ids are encoded. In a decoded record they are good until the iterator moves.
	users, ids []byte
}

// idPrintBytes is the size of the fingerprint of a message id. A new id is taken for one of a full run once in 2^38
// times, and then costs a thaw.
const idPrintBytes = 6

func idPrint(id tidemark.MessageID) [idPrintBytes]byte {
	hash := sha256.Sum256([]byte(id))
	return [idPrintBytes]byte(hash[:])
}

// mayHave reports whether one of the run's entries probably has the id with a fingerprint.
func (r *runRecord) mayHave(print [idPrintBytes]byte) bool {
	for id := range slices.Chunk(r.ids, idPrintBytes) {
		if [idPrintBytes]byte(id) == print {
			return true
		}
	}
	return false
}

// appendRunUsers encodes the last entry of each name in the index of senders, and 0 for a user who has only sent
// silent messages.
func appendRunUsers(b []byte, users map[string]tidemark.SeqID) []byte {
	for _, user := range slices.Sorted(maps.Keys(users)) {
		b = binary.AppendUvarint(appendText(b, user), uint64(users[user]))
	}
	return b
}

// eachUser yields what appendRunUsers has encoded.
func (r *runRecord) eachUser(yield func(user string, last tidemark.SeqID) bool) {
	for d := (decoder{rest: r.users}); len(d.rest) > 0 && !d.bad; {
		if user := string(d.text()); !yield(user, tidemark.SeqID(d.uvarint())) {
			return
		}
	}
}

func (r *runRecord) hasUser(name string) bool {
	for user := range r.eachUser {
		if user == name {
			return true
		}
	}
	return false
}

func appendRunKey(b []byte, number uint64, last tidemark.SeqID) []byte {
	return binary.BigEndian.AppendUint64(appendNumberPrefix(b, tableRun, number), uint64(last))
}

func appendRun(b []byte, r *runRecord) []byte {
	version := byte(recordVersion)
	if r.lost {
		version = lostRunVersion
	}
	b = appendHistory(appendBool(append(b, version), r.referenced), r.Object.Owner)
	for _, n := range [...]uint64{r.Object.Generation, uint64(r.First), r.Size, r.Stored, r.bytes, r.sent} {
		b = binary.AppendUvarint(b, n)
	}
	b = binary.BigEndian.AppendUint64(b, r.Object.Random)
	b = appendTime(appendTime(appendTime(b, r.FirstTime), r.LastTime), r.until)
	b = append(append(append(b, r.Previous[:]...), r.Digest[:]...), r.Hash[:]...)
	return appendText(appendText(b, r.users), r.ids)
}

func decodeRun(key, record []byte) (r runRecord, err error) {
	var ok bool
	if r.Object.Number, r.Object.Last, ok = splitMessageKey(key); !ok {
		return r, damaged(key, "key is malformed")
	}
	d := decoder{rest: record}
	version, err := d.versionUpTo(lostRunVersion, key)
	if err != nil {
		return r, err
	}
	r.lost = version == lostRunVersion
	r.referenced, r.Object.Owner = d.boolean(), d.history()
	r.Object.Generation, r.First = d.uvarint(), tidemark.SeqID(d.uvarint())
	r.Size, r.Stored, r.bytes, r.sent = d.uvarint(), d.uvarint(), d.uvarint(), d.uvarint()
	r.Object.Random = d.u64()
	r.FirstTime, r.LastTime, r.until = d.time(), d.time(), d.time()
	r.Previous, r.Digest, r.Hash = d.digest(), d.digest(), d.content()
	r.users, r.ids = d.text(), d.text()
	d.bad = d.bad || r.First == 0 || r.First > r.Object.Last || len(r.ids)%idPrintBytes != 0
	return r, d.finish(key)
}

// runHere returns the run at the iterator's position.
func (v *rows) runHere(positioned bool, sought []byte) (r runRecord, found bool, err error) {
	if !positioned {
		return r, false, v.err(sought)
	}
	record, err := v.value()
	if err == nil {
		r, err = decodeRun(v.iter.Key(), record)
	}
	return r, err == nil, err
}

// runAt returns the run that has an entry. Like runBefore and scanRuns, it passes over the remains of a deletion.
func (v *rows) runAt(number uint64, seq tidemark.SeqID) (r runRecord, found bool, err error) {
	if left, err := v.remains(number); err != nil || seq < left.first {
		return r, false, err
	}
	key := appendRunKey(nil, number, seq)
	r, found, err = v.runHere(v.iter.SeekGE(key, engine.SameSeries), key)
	return r, found && r.First <= seq, err
}

// runBefore returns the last run of a timeline that ends before a SeqID.
func (v *rows) runBefore(number uint64, seq tidemark.SeqID) (r runRecord, found bool, err error) {
	left, err := v.remains(number)
	if err != nil {
		return r, false, err
	}
	key := appendRunKey(nil, number, seq)
	r, found, err = v.runHere(v.iter.SeekLT(key, engine.SameSeries), key)
	return r, found && r.First >= left.first, err
}

// runOf returns the run that has an object. A run that was given up has none.
func (v *rows) runOf(o query.Object) (r runRecord, found bool, err error) {
	r, found, err = v.runAt(o.Number, o.Last)
	return r, found && r.Object == o && !r.lost, err
}

// scanRuns visits the runs of a timeline that end at a SeqID or later, until visit returns false.
func (v *rows) scanRuns(number uint64, from tidemark.SeqID, visit func(*runRecord) bool) error {
	left, err := v.remains(number)
	if err != nil {
		return err
	}
	return v.scanSeries(appendRunKey(nil, number, max(from, left.first)), func(key, record []byte) (bool, error) {
		r, err := decodeRun(key, record)
		return err == nil && visit(&r), err
	})
}

// archivedEntries counts the entries of a timeline that runs have.
func (v *rows) archivedEntries(number uint64) (uint64, error) {
	key := appendNumberPrefix(nil, tableArchived, number)
	value, found, err := v.find(key)
	if err != nil || !found {
		return 0, err
	}
	return decodeCount(key, value)
}
