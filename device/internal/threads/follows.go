package threads

import (
	"slices"

	"tidemark"
	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Validate fails unless the user can follow or leave a thread.
func (ts *Threads) Validate(id string, root uint64) error {
	switch t := ts.ledger.Timelines[id]; {
	case t == nil || t.Left || !t.CollapsedThreads:
		return tidemark.Invalid("timeline", "must be a conversation of the user with collapsed threads")
	case root == 0 || root > t.Announced:
		return tidemark.Invalid("root", "must be the SeqId of a message")
	}
	return nil
}

// SetFollowing notes that the user follows a thread, or leaves it.
func (ts *Threads) SetFollowing(id string, root uint64, following bool) {
	t := ts.ledger.Change(id)
	t.DropFollows(func(f record.Following) bool { return f.Root == root })
	f := record.Following{Root: root, Following: following}
	t.UnsentFollows = append(t.UnsentFollows, f)
	t.Renew(record.Changes{Follows: []record.Following{f}})
}

// Submitted takes a new operation. A reply ends a leave.
func (ts *Threads) Submitted(op *record.Operation) {
	if root := threadOf(op); op.Kind == record.Append && ts.ledger.Timelines[op.Timeline].IsLeaving(root) {
		ts.SetFollowing(op.Timeline, root, true)
	}
}

func threadOf(op *record.Operation) uint64 { return uint64(record.OperationTags(op).Thread) }

// MaySend holds a leave back behind an earlier reply of the user, which would undo it.
func (ts *Threads) MaySend(t *ledger.Timeline) bool {
	if t.Unsettable || ts.link.AwaitsSync() {
		return false
	}
	return !slices.ContainsFunc(ts.outbox.Operations(), func(op *record.Operation) bool {
		return op.Timeline == t.ID && op.Reason == "" && op.State != record.Sent && t.IsLeaving(threadOf(op))
	})
}

// Send sends the first threads of a timeline that the user has followed or left.
func (ts *Threads) Send(t *ledger.Timeline) {
	sent, update := t.UnsentFollows[:min(len(t.UnsentFollows), tidemark.MaxTags)], &pb.DialogUpdate{}
	for _, f := range sent {
		if f.Following {
			update.FollowThreads = append(update.FollowThreads, f.Root)
		} else {
			update.LeaveThreads = append(update.LeaveThreads, f.Root)
		}
	}
	ts.link.Attempt(t, record.Changes{Follows: sent})
	ts.link.UpdateDialog(t, update, func(reason string) {
		switch reason {
		case "PERMISSION_DENIED":
			t.Unsettable = true
			return
		case "":
			ts.confirm(t, sent)
		}
		t.DropFollows(func(f record.Following) bool { return slices.Contains(sent, f) })
		t.OutdateMarks()
	})
}

// confirm keeps what the cluster has applied on the screen until it has counted again.
func (ts *Threads) confirm(t *ledger.Timeline, sent []record.Following) {
	for _, f := range sent {
		if !f.Following {
			t.ConfirmThreadMark(f.Root, t.Announced)
		}
		ts.index.ChangeSummary(t, f.Root, func(s *index.Summary) { s.Following = f.Following })
	}
}
