package rpc

import (
	"context"

	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/api/reasons"
	"tidemark/internal/api/wire"
	"tidemark/internal/query"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Ack implements tidemarkv1.TimelineServiceServer.
func (s *Server) Ack(ctx context.Context, req *tidemarkv1.AckRequest) (*tidemarkv1.AckResponse, error) {
	return write(ctx, s, req, parseAck, (*service.Service).Ack, toAckResponse)
}

func parseAck(req *tidemarkv1.AckRequest) (service.Ack, error) {
	items, err := parseAckItems("items", req.GetItems())
	return service.Ack{
		Reader: tidemark.ReaderID(req.GetReader()), Items: items, Rewind: req.GetRewind(),
		Partial: req.GetPartialSuccess(),
	}, err
}

func parseAckItems(field string, given []*tidemarkv1.AckItem) ([]fsm.AckItem, error) {
	if err := service.AtMost(field, len(given), tidemark.MaxAckItems, "items"); err != nil {
		return nil, err
	}
	items := make([]fsm.AckItem, len(given))
	for i, item := range given {
		items[i] = fsm.AckItem{
			Timeline: tidemark.TimelineID(item.GetTimeline()), Delivered: (*tidemark.SeqID)(item.DeliveredSeqId),
			Read: (*tidemark.SeqID)(item.ReadSeqId), Floor: (*tidemark.SeqID)(item.FloorSeqId),
			MainRead: tidemark.SeqID(item.GetMainReadSeqId()),
		}
	}
	return items, nil
}

func toAckResponse(acked service.Acked) *tidemarkv1.AckResponse {
	return &tidemarkv1.AckResponse{
		Cursors: toCursors(acked.Cursors, acked.Heads, nil), Failed: toTimelineErrors(acked.Failed),
		Position: tokenIfAny(acked.Position),
	}
}

// remote is the service.Remote of a server.
type remote struct{ *Server }

// Ack implements service.Remote. Of what the leader answers it returns what reads need: the failures and
// the position.
func (r remote) Ack(ctx context.Context, leader cluster.Leader, a service.Ack) (acked service.Acked, err error) {
	req := &tidemarkv1.AckRequest{
		Reader: string(a.Reader), Items: make([]*tidemarkv1.AckItem, len(a.Items)), Rewind: a.Rewind,
		PartialSuccess: a.Partial,
	}
	for i, item := range a.Items {
		req.Items[i] = &tidemarkv1.AckItem{
			Timeline: string(item.Timeline), DeliveredSeqId: (*uint64)(item.Delivered), ReadSeqId: (*uint64)(item.Read),
			FloorSeqId: (*uint64)(item.Floor), MainReadSeqId: uint64(item.MainRead),
		}
	}
	reply, err := forwardTo[tidemarkv1.AckResponse](ctx, r.Server, leader, "Ack", req)
	if reasons.NameIn(status.Convert(err)) == reasons.NameOf(tidemark.ErrDiskFull) {
		return acked, tidemark.ErrDiskFull // a sync goes on without the new cursors
	}
	if err != nil {
		return acked, err
	}
	for _, failed := range reply.GetFailed() {
		id := tidemark.TimelineID(failed.GetTimeline())
		acked.Failed = append(acked.Failed, &tidemark.TimelineError{Timeline: id, Err: relayedError{failed.GetError()}})
	}
	acked.Position, err = tidemark.ParsePosition("position", reply.GetPosition())
	return acked, err
}

// DeleteCursors implements tidemarkv1.TimelineServiceServer.
func (s *Server) DeleteCursors(
	ctx context.Context, req *tidemarkv1.DeleteCursorsRequest,
) (*tidemarkv1.DeleteCursorsResponse, error) {
	return write(ctx, s, req, parseDeleteCursors, (*service.Service).DeleteCursors, toDeleteCursorsResponse)
}

func parseDeleteCursors(req *tidemarkv1.DeleteCursorsRequest) (service.DeleteCursorsRequest, error) {
	return service.DeleteCursorsRequest{
		Reader: tidemark.ReaderID(req.GetReader()), Timelines: timelineIDs(req.GetTimelines()),
	}, nil
}

func toDeleteCursorsResponse(w service.Written[fsm.DeleteCursorsResult]) *tidemarkv1.DeleteCursorsResponse {
	return &tidemarkv1.DeleteCursorsResponse{Deleted: uint32(w.Result.Deleted), Position: w.Position.Token()}
}

// ListCursors implements tidemarkv1.TimelineServiceServer.
func (s *Server) ListCursors(
	ctx context.Context, req *tidemarkv1.ListCursorsRequest,
) (*tidemarkv1.ListCursorsResponse, error) {
	return read(ctx, s, req, parseListCursors, (*service.Service).ListCursors, toListCursorsResponse)
}

func parseListCursors(req *tidemarkv1.ListCursorsRequest) (r *service.ListCursorsRequest, err error) {
	r = &service.ListCursorsRequest{
		ReadAtLeast: tidemark.SeqID(req.GetReadAtLeast()), CountOnly: req.GetCountOnly(),
		Timelines:    timelineIDs(req.GetTimelines()),
		ByActivity:   req.GetOrder() == tidemarkv1.CursorOrder_CURSOR_ORDER_ACTIVITY,
		WithPreviews: req.GetWithPreviews(), MaxBytes: int(req.GetMaxBytes()), CountsAbove: req.CountsAbove,
	}
	switch by := req.GetBy().(type) {
	case *tidemarkv1.ListCursorsRequest_Timeline:
		r.Timeline = tidemark.TimelineID(by.Timeline)
	case *tidemarkv1.ListCursorsRequest_Reader:
		r.Reader = tidemark.ReaderID(by.Reader)
		err = r.Reader.Validate("reader")
	default:
		err = tidemark.Invalid("by", "must be given: timeline or reader")
	}
	if err == nil && req.GetOrder() != tidemarkv1.CursorOrder_CURSOR_ORDER_UNSPECIFIED && !r.ByActivity {
		err = tidemark.Invalid("order", "is %d; it must be 0 or 1", req.GetOrder())
	}
	if err != nil {
		return r, err
	}
	r.Listing, err = parseListing(req)
	return r, err
}

func toListCursorsResponse(list service.CursorList) *tidemarkv1.ListCursorsResponse {
	reply := &tidemarkv1.ListCursorsResponse{
		Cursors: toCursors(list.Cursors, list.Heads, list.Unread), Count: list.Count, NextPageToken: list.NextPageToken,
		AppliedIndex: list.AppliedIndex, Position: list.Position.Token(), History: toHistory(list.Position.History),
	}
	if list.ReceiptCounts != nil {
		reply.ReceiptCounts = toReceiptCounts(list.ReceiptCounts)
	}
	for i := range list.Previews {
		reply.Cursors[i].Preview = toPreview(&list.Previews[i])
	}
	for _, id := range list.Missing {
		reply.Failed = append(reply.Failed, toTimelineError(id, tidemark.ErrTimelineNotFound))
	}
	return reply
}

func toReceiptCounts(c *query.ReceiptCounts) *tidemarkv1.ReceiptCounts {
	counts := &tidemarkv1.ReceiptCounts{Timeline: string(c.Timeline)}
	for i, read := range c.Read {
		counts.LastSeqId = uint64(read.SeqID)
		if i == 0 || read.Users != c.Read[i-1].Users {
			counts.Read = append(counts.Read, &tidemarkv1.ReadCount{SeqId: uint64(read.SeqID), Users: read.Users})
		}
	}
	if len(c.Read) == 0 { // to a device, counts with only a timeline say that the conversation is small
		counts.Read = []*tidemarkv1.ReadCount{{}}
	}
	for _, marks := range c.Highest {
		counts.Highest = append(counts.Highest, &tidemarkv1.UserMarks{
			User: marks.User, DeliveredSeqId: uint64(marks.Delivered), ReadSeqId: uint64(marks.Read),
			FromSeqId: uint64(marks.From),
		})
	}
	return counts
}

func toPreview(p *query.Preview) *tidemarkv1.Preview {
	preview := &tidemarkv1.Preview{Attributes: p.Attributes.Map(), Role: tidemarkv1.ParticipantRole(p.Role)}
	if p.Newest != nil {
		setMessages(preview, wire.PreviewNewest, ownRoom, *p.Newest)
	}
	return preview
}
