package pebblestore

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// These decide what a command does, so they must not change. A run is thawed by one log entry, and dropped by one trim.
const (
	maxRunEntries = 1000
	maxRunBytes   = 384 << 10
	// A retry is recognized whatever it carries while its id is kept, or below KeptIDLevel for retryWindow after its
	// message. Later it needs a client time, and one that was at most clientTimeAhead after the server time. Otherwise
	// one wrong clock would have all appends to a timeline search its runs.
	retryWindow     = time.Hour
	clientTimeAhead = 24 * time.Hour
)

// usualRecordBytes is enough for a message of chat.
const usualRecordBytes = 192

// sealed is a run that was read from the store.
type sealed struct {
	runRecord
	content []byte
	// messages are those with an id, without their contents.
	messages []sealedMessage
	// full says that the next record did not fit, and reference that it is a reference.
	full, reference bool
	// firstEntries and firstBytes are the size of the first record.
	firstEntries, firstBytes uint64
	deliveries               map[tidemark.SeqID][]byte
	senders                  map[string]tidemark.SeqID
}

type sealedMessage struct {
	id   tidemark.MessageID
	seq  tidemark.SeqID
	time tidemark.Time
	// edit is the newest revision of a message that was edited, and not redacted.
	edit *tidemark.Revision
	// expiry is when the message will expire, or 0.
	expiry tidemark.Time
	// request is where the content has room for the hash of a revision entry's request, or 0.
	request int
}

func (s *sealed) empty() bool { return s.Object.Last < s.First }

// seal reads the longest run that begins at first, and ends at last or before it. That is empty if the store has no
// record that begins there.
func (v *view) seal(h *tidemark.Head, first, last tidemark.SeqID) (s sealed, err error) {
	c, err := v.counter(h)
	if err != nil {
		return s, err
	}
	s.Timeline, s.First, s.Object = h.Timeline, first, query.Object{Number: h.Number, Last: first - 1}
	s.senders = make(map[string]tidemark.SeqID)
	if s.Previous, err = v.digestBefore(h, first); err != nil {
		return s, err
	}
	if s.deliveries, err = v.deliveriesOfRun(h.Number, first, min(last, first+maxRunEntries)); err != nil {
		return s, err
	}
	entries := min(int(last-first)+1, maxRunEntries)
	s.messages = make([]sealedMessage, 0, entries)
	s.content = append(make([]byte, 0, entries*usualRecordBytes), recordVersion)
	s.content = binary.AppendUvarint(appendText(s.content, h.Timeline), uint64(first))
	s.content = append(s.content, s.Previous[:]...)
	key := appendMessageKey(nil, h.Number, first)
	for ok := v.iter.SeekGE(key, engine.SameSeries); ok; ok = v.iter.Next() {
		record, err := v.value()
		if err != nil {
			return s, err
		}
		_, seq, _ := splitMessageKey(v.iter.Key())
		// A trim may have ended among compacted entries.
		begins := max(seq+1-tidemark.SeqID(compactedRun(record)), h.First)
		if seq > last || begins != s.Object.Last+1 {
			break
		}
		if s.reference = isReference(record); s.reference {
			break
		}
		if err := s.add(v.iter.Key(), record, seq); err != nil {
			return s, err
		}
		if s.full {
			break
		}
	}
	if err := v.err(key); err != nil {
		return s, err
	}
	return s, s.finish(&v.rows, &c.summary)
}

// deliveriesOfRun returns the delivery lists from first to last, or enough of them to fill a run.
func (v *rows) deliveriesOfRun(number uint64, first, last tidemark.SeqID) (map[tidemark.SeqID][]byte, error) {
	lists, size := make(map[tidemark.SeqID][]byte), 0
	err := v.scanSeries(appendDeliveryKey(nil, number, first), func(key, record []byte) (bool, error) {
		_, seq, _ := splitMessageKey(key)
		if seq > last {
			return false, nil
		}
		lists[seq] = bytes.Clone(record)
		size += len(record)
		return size <= maxRunBytes, nil
	})
	return lists, err
}

// add adds the record with the key of a SeqID, unless the run is full.
func (s *sealed) add(key, record []byte, seq tidemark.SeqID) error {
	// Appends wait while a run is sealed, so the message shares the memory of the content.
	content := appendText(binary.AppendUvarint(s.content, uint64(seq-s.Object.Last)), record)
	m, _, err := decodeOwn(s.Timeline, key, firstOf(content[len(content)-len(record):]))
	if err != nil {
		return err
	}
	var request []byte
	if m.Revises != nil && !m.Revises.Compacted {
		request = make([]byte, len(DedupeEntry{}.Content))
	}
	own := sealedMessage{id: m.ID, seq: seq, time: m.ServerTime}
	if request != nil {
		own.request = len(content) + 1
	}
	content = appendText(appendText(content, request), s.deliveries[seq])
	entries := uint64(seq - s.Object.Last)
	if s.empty() {
		s.FirstTime, s.until = m.ServerTime, m.ServerTime
		s.firstEntries, s.firstBytes = entries, uint64(len(content)-len(s.content))
	} else if s.full = seq-s.First >= maxRunEntries || len(content) > maxRunBytes; s.full {
		return nil
	}
	s.content, s.Object.Last, s.LastTime, s.Digest = content, seq, m.ServerTime, m.Digest
	s.bytes += countedSize(record, &m)
	s.until = max(s.until, m.ServerTime, min(m.ClientTime, later(m.ServerTime, clientTimeAhead)))
	if user, counted := sentBy(&m, reference{}); counted {
		s.senders[user] = seq
		s.sent += entries
	}
	if user := tidemark.UserOf(m.Sender); m.Silent && user != "" {
		s.senders[user] = max(s.senders[user], 0) // so that the run names the user
	}
	if m.Revision != nil && !m.Revision.Redacted {
		own.edit = m.Revision
	}
	if awaitsExpiry(&m) {
		own.expiry = m.ExpiresAt
	}
	if m.ID != "" {
		s.messages = append(s.messages, own)
	}
	return nil
}

// finish adds what needs other keys, or all records.
func (s *sealed) finish(v *rows, of *summary) error {
	s.ids = make([]byte, 0, len(s.messages)*idPrintBytes)
	for _, m := range s.messages {
		print := idPrint(m.id)
		s.ids = append(s.ids, print[:]...)
		if m.request == 0 {
			continue
		}
		key, err := v.dedupeKeyOf(s.Object.Number, of, m.id, m.seq)
		if err != nil {
			return err
		}
		value, _, err := v.find(key)
		if err != nil {
			return err
		}
		entry, err := decodeDedupe(key, value)
		if err != nil {
			return err
		}
		copy(s.content[m.request:], entry.Content[:])
	}
	s.users = appendRunUsers(nil, s.senders)
	s.Hash, s.Size = sha256.Sum256(s.content), uint64(len(s.content))
	return nil
}

// ParseRun returns the content of a run, which keeps encoded. It fails if that is not the content that was archived.
func ParseRun(run *query.Run, encoded []byte) (*query.RunContent, error) {
	if sha256.Sum256(encoded) != run.Hash {
		return nil, errors.New("it has another SHA-256 than was written")
	}
	c := &query.RunContent{Run: *run, Encoded: encoded, Records: make([]query.RunRecord, 0, run.Entries())}
	d := decoder{rest: encoded}
	d.bad = d.u8() != recordVersion
	c.Run.Timeline = tidemark.TimelineID(d.text())
	last := tidemark.SeqID(d.uvarint()) - 1
	d.bad = d.bad || last+1 != run.First || d.digest() != run.Previous
	for len(d.rest) > 0 && !d.bad {
		last += tidemark.SeqID(d.uvarint())
		c.Records = append(c.Records,
			query.RunRecord{Last: last, Message: d.text(), Request: d.text(), Deliveries: d.text()})
	}
	if d.bad || last != run.Object.Last {
		return nil, errors.New("it is malformed")
	}
	return c, nil
}

// VerifyRun recomputes the digest chain of a run from its messages.
func VerifyRun(c *query.RunContent) error {
	digest := c.Run.Previous
	for i := range c.Records {
		m, err := decodeArchived(c, &c.Records[i])
		if err != nil {
			return errors.New(err.Error()) // it must not be taken for damage of the store
		}
		if digest = m.ChainDigest(digest); digest != m.Digest {
			return fmt.Errorf("entry %d has the digest %s; its content and the digest before make %s",
				m.SeqID, m.Digest, digest)
		}
	}
	if digest != c.Run.Digest {
		return fmt.Errorf("it ends with the digest %s, not %s", digest, c.Run.Digest)
	}
	return nil
}

// decodeArchived returns the message of a record, which shares memory with it.
func decodeArchived(c *query.RunContent, r *query.RunRecord) (tidemark.Message, error) {
	m, _, err := decodeOwn(c.Run.Timeline, appendMessageKey(nil, c.Run.Object.Number, r.Last), firstOf(r.Message))
	return m, err
}

// recordIn returns the record that stands for an entry of a run.
func recordIn(c *query.RunContent, seq tidemark.SeqID) *query.RunRecord {
	i, _ := slices.BinarySearchFunc(c.Records, seq, func(r query.RunRecord, seq tidemark.SeqID) int {
		return int(r.Last - seq)
	})
	return &c.Records[i]
}
