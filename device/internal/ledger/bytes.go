package ledger

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// IsWeighed reports whether Bytes is known. A stored timeline may lack that field.
func IsWeighed(t *record.Timeline) bool { return t.Bytes > 0 || len(t.Intervals) == 0 }

// BytesOf returns the size of a stored entry with its key.
func BytesOf(m *pb.Message) int64 {
	return int64(len(record.MessageKey(m.GetTimeline(), m.GetSeqId())) + proto.Size(m))
}

// Weigh returns the size that some entries had before this step.
func (l *Ledger) Weigh(id string, entries record.Intervals) (bytes int64) {
	add := func(key string, value []byte) error {
		bytes += int64(len(key) + len(value))
		return nil
	}
	for _, i := range entries {
		l.Failed = cmp.Or(l.Failed, l.Store.Scan(record.MessageKey(id, i.First), record.MessageKey(id, i.Last), add))
	}
	return bytes
}

// reweigh brings Bytes up to date. It reads only what the step replaces or drops.
func (l *Ledger) reweigh(t Touch) {
	if len(t.Intervals) == 0 {
		t.Bytes = 0
		return
	}
	if t.Bytes == 0 && !IsWeighed(&t.Before) {
		return
	}
	gone := record.Difference(t.Before.Intervals, t.Intervals)
	for seq, m := range l.written[t.ID] {
		t.Bytes += BytesOf(m)
		if t.Before.Intervals.Has(seq) {
			gone = gone.With(record.Only(seq))
		}
	}
	t.Bytes -= l.Weigh(t.ID, gone)
}

// WrittenBytes returns the size of the entries that the step has stored so far.
func (l *Ledger) WrittenBytes() (bytes int64) {
	for _, entries := range l.written {
		for _, m := range entries {
			bytes += BytesOf(m)
		}
	}
	return bytes
}
