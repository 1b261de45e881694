package repair

import (
	"cmp"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
)

// After a restore, a device cannot compare the messages that its user may no longer read. It judges them by the inbox:
// the restored cluster has what happened before the last inbox entry that it has kept.

// doubtByInbox takes the first answer about the inbox after a restore. The cluster has the entries up to equal. A trim
// may have taken other entries than the device has, so only a compared one bounds the loss.
func (r *Repairer) doubtByInbox(inbox *ledger.Timeline, equal uint64) {
	after := max(1, record.MillisOf(r.ledger.Get(inbox, equal).GetServerTime()))
	for id, t := range r.ledger.Timelines {
		if t.Doubt != record.Restored || r.ledger.IsFeed(id) || t.Left && t.LeftAt > 0 && t.LeftAt <= equal {
			continue
		}
		r.ledger.Change(id)
		t.LostAfterMillis, t.LeftAt = min(after, cmp.Or(t.LostAfterMillis, after)), 0
	}
	r.link.Relist() // the list shows which removals the restore has undone
}
