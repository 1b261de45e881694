package ledger

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Timeline.Newest comes from the cluster's previews, and from the messages that arrive. It has a record of its own,
// so that a mark does not write a payload again.

func (l *Ledger) readPreviews() error {
	return l.Scan(record.PreviewPrefix, func(key string, value []byte) error {
		m := &pb.Message{}
		if err := proto.Unmarshal(value, m); err != nil {
			return fmt.Errorf("%w: %w", record.ErrCorrupt, err)
		}
		if t := l.Timelines[key[len(record.PreviewPrefix):]]; t != nil {
			t.Newest = m
		}
		return nil
	})
}

// StorePreview stores Newest if the step has changed it.
func (l *Ledger) StorePreview(t Touch) {
	switch {
	case t.Newest == t.Before.Newest:
	case t.Newest == nil:
		l.DeleteKey(record.PreviewPrefix + t.ID)
	default:
		l.Batch.Puts[record.PreviewPrefix+t.ID], _ = proto.Marshal(t.Newest) // it was decoded, so it is valid
	}
}

// offerPreview makes a message the preview if it is newer, or a newer revision.
func (l *Ledger) offerPreview(t *Timeline, m *pb.Message) {
	seq, had := m.GetSeqId(), t.Newest.GetSeqId()
	if t.HiddenAt > 0 && seq >= max(had, t.HiddenAt, t.HiddenTo+1) && l.isSurelyMain(t, m) {
		t.Revived = t.HiddenAt
	}
	switch {
	case seq < had || seq > had && !l.MayPreview(t, m):
	case seq == had && m.GetRevision().GetRevision() < t.Newest.GetRevision().GetRevision():
	case had > 0 || seq == t.Complete: // otherwise there may be newer ones that are not stored
		t.Newest = m
	}
}

// isSurelyMain reports whether an entry is known to be in the main line. Without Account.Terms, a reply is not.
func (l *Ledger) isSurelyMain(t *Timeline, m *pb.Message) bool {
	return record.IsAloud(m) && (record.TagsOf(m).Thread == 0 || l.Account.Terms && !t.CollapsedThreads)
}

// DropPreview follows a loss of messages that may have revised the preview.
func (t *Timeline) DropPreview() {
	t.Newest = nil
	t.Unseen = true
	t.Stale = true
}

// MayPreview reports whether a list can show an entry as the newest message.
func (l *Ledger) MayPreview(t *Timeline, m *pb.Message) bool {
	return record.IsAloud(m) && !record.IsExpired(m) && !t.IsCollapsed(m) && !l.IsFeed(t.ID)
}

// maxPreviewSearch bounds the entries that FindPreview reads.
const maxPreviewSearch = 256

// FindPreview replaces the preview from the store. If that cannot tell, it leaves none and reports false.
func (l *Ledger) FindPreview(t *Timeline) bool {
	seq := t.Complete
	if t.Newest != nil {
		seq = t.Newest.GetSeqId() - 1
	}
	t.Newest = nil
	for n := 0; n < maxPreviewSearch && seq >= t.First(); n++ {
		if gap, skips := t.gapAt(seq); skips {
			seq = gap.First - 1
			continue
		}
		m := l.Get(t, seq)
		if m == nil || l.MayPreview(t, m) {
			t.Newest = m
			return m != nil
		}
		seq--
	}
	return seq < t.First()
}
