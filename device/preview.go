package device

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
)

// Timeline.Newest comes from the cluster's previews, and from the messages that arrive. It has a record of its own,
// so that a mark does not write a payload again.

// maxPreviews is how many previews a connection asks for by name at first. Such an answer has one page, and fails if
// they do not fit: the next request then has a quarter as many.
const maxPreviews = 64

func (r *ledger) readPreviews() error {
	return r.store.Scan(previewPrefix, previewPrefix+lastKey, func(key string, value []byte) error {
		m := &pb.Message{}
		if err := proto.Unmarshal(value, m); err != nil {
			return fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
		if t := r.timelines[key[len(previewPrefix):]]; t != nil {
			t.Newest = m
		}
		return nil
	})
}

func (r *ledger) storePreview(t touch) {
	switch {
	case t.Newest == t.before.Newest:
	case t.Newest == nil:
		r.deleteKey(previewPrefix + t.ID)
	default:
		r.batch.Puts[previewPrefix+t.ID], _ = proto.Marshal(t.Newest) // it was decoded, so it is valid
	}
}

// isAloud reports whether an entry is a message that a window counts and a list shows.
func isAloud(m *pb.Message) bool { return m.GetRevises() == nil && !m.GetSilent() }

// offerPreview makes a message the preview if it is newer, or a newer revision.
func (r *ledger) offerPreview(t *timeline, m *pb.Message) {
	seq, had := m.GetSeqId(), t.Newest.GetSeqId()
	switch {
	case !isAloud(m) || r.isFeed(t.ID) || seq < had:
	case seq == had && m.GetRevision().GetRevision() < t.Newest.GetRevision().GetRevision():
	case had > 0 || seq == t.Complete: // otherwise there may be newer ones that are not stored
		t.Newest = m
	}
}

// takePreview takes that of a cursor, unless the device knows of something later.
func (r *Replica) takePreview(t *timeline, c *pb.Cursor) {
	p := c.GetPreview()
	if p == nil {
		return
	}
	t.Attributes = p.GetAttributes()
	if t.unseen = t.overtaken || c.GetLastSeqId() < t.Complete; t.unseen {
		return
	}
	t.previewed = c.GetLastSeqId()
	if t.Dialog.Exists && p.GetNewest() != nil {
		t.ActivityMillis = 0 // it may be that of a message which a restore has lost
	}
	t.ActivityMillis = max(t.ActivityMillis, millisOf(p.GetNewest().GetServerTime()))
	if !proto.Equal(t.Newest, p.GetNewest()) {
		t.Newest = p.GetNewest()
	}
	r.takeRole(t, c)
}

// dropPreview follows a loss of messages that may have revised the preview.
func (t *timeline) dropPreview() {
	t.Newest = nil
	t.unseen = true
	t.Stale = true
}

// addPreviews names the bound of a gateway's answers itself: an older one passes the request on as it is.
func addPreviews(request *pb.ListCursorsRequest) {
	request.WithPreviews = true
	request.MaxBytes = maxAnswerBytes
}

// hasPreviews reports whether previews may be asked for. An older gateway ends a connection in JSON that does.
func (l *link) hasPreviews() bool { return l.modern && l.previews > 0 }
