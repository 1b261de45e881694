package gateway

import (
	"slices"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// maxUnmatched bounds the answers, and the notices, that wait for their counterparts in one session. Beyond it a device
// syncs without need.
const maxUnmatched = 64

// ownWrites tells the notices that a session has caused from the others. A notice counts the commands of a log entry,
// and the answer to a write names its entry. Either may come first. It is not safe for concurrent use.
type ownWrites struct {
	inFlight int
	// answered has the log index of each write whose notice has not come, and last is the highest so far.
	answered []uint64
	last     uint64
	// early are the notices that a write in flight may explain.
	early []*pb.DialogNotice
}

// answer ends a write, and reports whether somebody else has changed the dialogs. The index is 0 after a failure.
func (w *ownWrites) answer(index uint64) (foreign bool) {
	w.inFlight--
	if index != 0 {
		w.answered = append(w.answered[max(0, len(w.answered)+1-maxUnmatched):], index)
		w.last = max(w.last, index)
	}
	early := w.early
	w.early = nil
	for _, n := range early {
		foreign = w.notice(n) || foreign
	}
	return foreign
}

// notice reports whether somebody else has changed the dialogs. If that is not known yet, answer reports it.
func (w *ownWrites) notice(n *pb.DialogNotice) (foreign bool) {
	var own uint32
	for _, index := range w.answered {
		if index == n.GetLogIndex() {
			own++
		}
	}
	foreign = own < n.GetCommands()
	if foreign && w.inFlight > 0 && n.GetLogIndex() >= w.last && len(w.early) < maxUnmatched {
		w.early = append(w.early, n)
		return false
	}
	w.answered = slices.DeleteFunc(w.answered, func(index uint64) bool { return index == n.GetLogIndex() })
	return foreign
}

// writesDialogs reports whether a request is sure to be counted in a notice for a user if it succeeds. A request that
// is not counted must never pass: it would hide the command of another device in the same entry.
func writesDialogs(r *pb.DeviceFrame, user string) bool {
	if update := r.GetUpdateDialogs(); update != nil {
		return update.GetUser() == user
	}
	ack := r.GetAck()
	return ack.GetReader() == user && !ack.GetRewind() && slices.ContainsFunc(ack.GetItems(), func(i *pb.AckItem) bool {
		marks := i.ReadSeqId != nil || i.FloorSeqId != nil || readsMainLine(i)
		return marks && tidemark.TimelineID(i.GetTimeline()).HasDialogs()
	})
}

// writtenAt returns the log index in the answer to such a request, or 0 if any part of it has failed.
func writtenAt(answer *pb.GatewayFrame) uint64 {
	token, failed := answer.GetAck().GetPosition(), answer.GetAck().GetFailed()
	if update := answer.GetUpdateDialogs(); update != nil {
		token, failed = update.GetPosition(), update.GetFailed()
	}
	position, err := tidemark.ParsePosition("position", token)
	if err != nil || len(failed) > 0 {
		return 0
	}
	return position.Index
}

func readsMainLine(item *pb.AckItem) bool { return item.GetMainReadSeqId() > 0 }
