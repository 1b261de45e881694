package link

import (
	"cmp"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// UpdateDialog sends an update of one dialog, and calls answered unless it has to be repeated. The reason is empty if
// the cluster has applied it.
func (l *Link) UpdateDialog(t *ledger.Timeline, update *pb.DialogUpdate, answered func(reason string)) {
	update.Timeline = t.ID
	request := &pb.UpdateDialogsRequest{
		User: l.ledger.Config.User, PartialSuccess: true, Updates: []*pb.DialogUpdate{update},
	}
	a, frame := t.Asked(), &pb.DeviceFrame{Request: &pb.DeviceFrame_UpdateDialogs{UpdateDialogs: request}}
	l.Ask(AckingRead, frame, func(f *pb.GatewayFrame) {
		switch p := f.GetProblem(); {
		case f.GetUpdateDialogs() == nil && MayPass(p):
			l.PauseOutbox(p)
		case a.Current():
			l.ledger.Change(t.ID)
			reason := cmp.Or(p.GetTitle(), ReasonsOf(f.GetUpdateDialogs().GetFailed())[t.ID])
			if reason != "" {
				l.ledger.Emit(record.Event{Kind: record.Refused, Timeline: t.ID, Reason: reason})
			} else if t.CollapsedThreads && !t.Left {
				l.Resync() // the gateway tells a device nothing of its own updates
			}
			answered(reason)
		}
	})
}
