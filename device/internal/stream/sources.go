package stream

import (
	"tidemark/device/internal/link"
	pb "tidemark/rpc/tidemarkv1"
)

// AskSources asks whether the user has a dialog in the timelines whose references wait in the inbox. The list cannot
// tell: it is read only when the inbox has caught up. A dialog is the user's own cursor.
func (s *Stream) AskSources() {
	if s.link.Busy[link.Classifying] {
		return
	}
	ids := s.ledger.UnknownSources()
	if ids = ids[:min(len(ids), link.MaxCursors)]; len(ids) == 0 {
		return
	}
	request := &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Reader{Reader: s.ledger.Config.User}, Timelines: ids}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_ListCursors{ListCursors: request}}
	s.link.Ask(link.Classifying, frame, func(f *pb.GatewayFrame) {
		if f.GetListCursors() == nil && link.MayPass(f.GetProblem()) {
			s.link.Pause(f.GetProblem())
			return
		}
		for _, id := range ids {
			s.ledger.SetSource(id, false)
		}
		for _, c := range f.GetListCursors().GetCursors() {
			s.ledger.SetSource(c.GetTimeline(), c.GetUpdatedAt() != nil)
		}
	})
}
