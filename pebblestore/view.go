package pebblestore

import (
	"encoding/binary"
	"fmt"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// view is one consistent state of the store, or what a batch sees. Everything that is read through it is
// of the same moment, including the applied index. It is not safe for concurrent use, and is to be closed
// soon: it keeps memory and files from being released.
type view struct {
	rows
	// store has the shared heads. It is nil for a view that reads the records of all heads, as checks must.
	store *Store
	// coldHeads counts the records of heads that were read.
	coldHeads uint64
	// pending is set in the view of a batch, whose heads are not written yet.
	pending *resident[headRow]
	// recent is of the head that was read last.
	recent counter
	// index is the applied index.
	index uint64
	// sources resolves references, as of the same moment. It is nil until there is one.
	sources *sources
	// viewer is nil for a view of everything. firstSeen has the participant's first SeqID for each timeline that
	// it has joined late, by number.
	viewer    *query.Viewer
	firstSeen map[uint64]tidemark.SeqID
	judged    judgement
	// expired is nil for a view that shows all content.
	expired *expiredContent
	viewFeatures
}

// rows finds, decodes and walks the records under one iterator. It knows no cache, no reference and no viewer.
type rows struct {
	// engine is nil if somebody else closes it.
	engine *engine.View
	iter   *engine.Iterator
	key    []byte // scratch
	// piece is memory for copies of records. ahead is how many more records of about one size to expect.
	piece []byte
	ahead int
	// held has the contents of runs, or is nil. content is the one that was used last.
	held    query.Held
	content *query.RunContent
	// astray is the number of the timeline in whose walk the iterator was left for a run, or 0.
	astray uint64
	// checking makes runs that were given up count as archived: the indexes describe what they had.
	checking bool
	// queues says where the scan of a queue begins.
	queues queueView
}

// view returns a view of the last commit.
func (s *Store) view() (*view, error) {
	queues := s.fronts.beforeView()
	opened, err := s.db.View()
	if err != nil {
		return nil, err
	}
	stored := rows{engine: opened, iter: opened.Iterator(), queues: queues}
	return &view{rows: stored, store: s, index: opened.Index()}, nil
}

func (v *view) close() {
	if v.store != nil && v.coldHeads > 0 {
		v.store.warmFor(v)
	}
	v.closeIterators()
	v.engine.Close()
}

func (v *view) closeIterators() {
	v.iter.Close()
	if v.sources != nil {
		v.sources.view.iter.Close()
	}
}

// find returns the value of a key, which is good until the next positioning.
func (v *rows) find(key []byte) (value []byte, found bool, err error) {
	if value, err = v.iter.Find(key); err != nil {
		return nil, false, wrap(key, err)
	}
	return value, value != nil, nil
}

// has reports whether a key exists. Its value may be empty.
func (v *view) has(key []byte) (bool, error) {
	_, found, err := v.find(key)
	return found, err
}

// err returns the error that ended the last positioning, if any.
func (v *rows) err(key []byte) error {
	if err := v.iter.Err(); err != nil {
		return wrap(key, err)
	}
	return nil
}

func wrap(key []byte, err error) error { return fmt.Errorf("read %s: %w", describeKey(key), err) }

// value returns the value at the iterator's position.
func (v *rows) value() ([]byte, error) {
	value, err := v.iter.Value()
	if err != nil {
		return nil, wrap(v.iter.Key(), err)
	}
	return value, nil
}

// head returns found == false for a timeline that does not exist or was deleted.
func (v *view) head(id tidemark.TimelineID) (h tidemark.Head, found bool, err error) {
	h, found, err = v.anyHead(id)
	if h.Deleted {
		return tidemark.Head{}, false, err
	}
	return h, found, err
}

// anyHead is head, and also returns the heads of deleted timelines.
func (v *view) anyHead(id tidemark.TimelineID) (h tidemark.Head, found bool, err error) {
	h, _, found, err = v.summarizedHead(id)
	return h, found, err
}

// summarizedHead is anyHead with the summary.
func (v *view) summarizedHead(id tidemark.TimelineID) (h tidemark.Head, s summary, found bool, err error) {
	if v.store != nil {
		h, s, found = v.store.shared.find(id, v.engine.Record())
	}
	if !found {
		if h, s, found, err = v.storedHead(id); found {
			v.coldHeads++
		}
	}
	v.remember(&h, &s)
	return h, s, found, err
}

// remember spares the next counts in a timeline the lookup of its head, which must not be narrowed to a viewer.
func (v *view) remember(h *tidemark.Head, s *summary) {
	v.recent = counter{number: h.Number, first: h.First, summary: *s}
}

// storedHead reads the record of a head.
func (v *rows) storedHead(id tidemark.TimelineID) (h tidemark.Head, s summary, found bool, err error) {
	v.key = appendHeadKey(v.key[:0], id)
	record, found, err := v.find(v.key)
	if err != nil || !found {
		return h, s, false, err
	}
	h, s, err = decodeSummarized(v.key, record)
	return h, s, err == nil, err
}

// mustHead returns a head as the viewer sees it, or tidemark.ErrTimelineNotFound.
func (v *view) mustHead(id tidemark.TimelineID) (tidemark.Head, error) {
	h, found, err := v.anyHead(id)
	if err == nil {
		err = v.narrow(id, &h, found && !h.Deleted)
	}
	switch {
	case err != nil:
		return tidemark.Head{}, err
	case h.Deleted:
		return tidemark.Head{}, &tidemark.TimelineError{Timeline: id, Err: &tidemark.TimelineDeletedError{Last: h.Last}}
	case !found:
		return tidemark.Head{}, &tidemark.TimelineError{Timeline: id, Err: tidemark.ErrTimelineNotFound}
	}
	return h, nil
}

// record returns the record of an entry that must exist, and leaves its key in v.key.
func (v *rows) record(number uint64, seq tidemark.SeqID) ([]byte, error) {
	record, err := v.recordOf(number, seq)
	if err == nil && record == nil {
		err = damaged(v.key, "record is missing")
	}
	return record, err
}

func (v *view) message(id tidemark.TimelineID, number uint64, seq tidemark.SeqID) (tidemark.Message, error) {
	record, err := v.record(number, seq)
	if err != nil {
		return tidemark.Message{}, err
	}
	return v.decode(id, v.key, record)
}

// pieceBytes is the size of the pieces of memory that the records of a page share.
const pieceBytes = 64 << 10

// copyOf returns a copy of a record that nobody writes to any more, and room for the text of its id if that is packed.
func (v *rows) copyOf(record []byte) (copied, room []byte) {
	size := len(record)
	if isPacked(record) {
		size += uuidTextBytes
	}
	if size > cap(v.piece)-len(v.piece) {
		v.piece = make([]byte, 0, max(size, min(size*v.ahead, pieceBytes)))
	}
	v.ahead--
	at := len(v.piece)
	v.piece = v.piece[:at+size]
	end := at + copy(v.piece[at:], record)
	return v.piece[at:end:end], v.piece[end:]
}

// timelineID returns the id of a number that must exist.
func (v *rows) timelineID(number uint64) (tidemark.TimelineID, error) {
	v.key = appendNumberKey(v.key[:0], number)
	id, found, err := v.find(v.key)
	if err == nil && !found {
		err = damaged(v.key, "record is missing")
	}
	return tidemark.TimelineID(id), err
}

// nextNumber reads the number of the next timeline.
func (v *rows) nextNumber() (uint64, error) {
	record, _, err := v.find(keyNextNumber)
	if err != nil {
		return 0, err
	}
	if len(record) != 8 || binary.BigEndian.Uint64(record) == 0 {
		return 0, damaged(keyNextNumber, "record is malformed or missing")
	}
	return binary.BigEndian.Uint64(record), nil
}

// scan calls visit with the keys that begin with prefix, from the key from on and in order, until visit
// returns false. Keys and values are good only within visit, which must not move the view.
func (v *rows) scan(prefix, from []byte, visit func(key, value []byte) (bool, error)) error {
	return v.walk(from, len(prefix), visit)
}

// scanSeries is scan for the keys that only differ from the key from in the number that they end in.
func (v *rows) scanSeries(from []byte, visit func(key, value []byte) (bool, error)) error {
	return v.walk(from, engine.SameSeries, visit)
}

func (v *rows) walk(from []byte, scope int, visit func(key, value []byte) (bool, error)) error {
	for ok := v.iter.SeekGE(from, scope); ok; ok = v.iter.Next() {
		if v.engine != nil && v.engine.Replaced() {
			v.engine.Step() // counts can take long, and the install makes progress with them
		}
		value, err := v.value()
		if err != nil {
			return err
		}
		if more, err := visit(v.iter.Key(), value); err != nil || !more {
			return err
		}
	}
	return v.err(from)
}
