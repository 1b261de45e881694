package rpc

import (
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/internal/api/wire"
	"tidemark/internal/overload/busiest"
	"tidemark/rpc/service"
	"tidemark/rpc/service/tail"
	"tidemark/rpc/tidemarkv1"
)

// tailServer is the server's side of one Tail.
type tailServer = grpc.BidiStreamingServer[tidemarkv1.TailRequest, tidemarkv1.TailResponse]

// Tail implements tidemarkv1.TimelineServiceServer.
func (s *Server) Tail(stream tailServer) error {
	if s.options.Tails == nil {
		return s.UnimplementedTimelineServiceServer.Tail(stream)
	}
	shares := slices.Contains(metadata.ValueFromIncomingContext(stream.Context(), wire.AcceptKey), wire.AcceptShared)
	return s.service.Tail(withAccepted(stream.Context()), tailClient{s.service, stream, shares})
}

// tailClient is the tail.TailClient of a gRPC stream.
type tailClient struct {
	service *service.Service
	stream  tailServer
	// shares says that the client accepts wire.AcceptShared.
	shares bool
}

// Receive implements tail.TailClient.
func (c tailClient) Receive() (r tail.TailRequest, err error) {
	req, err := c.stream.Recv()
	if err == nil {
		err = refuseUnknownFields(req)
	}
	if err == nil {
		err = service.AtMost("subscribe", len(req.GetSubscribe()), tidemark.MaxTailRequestItems, "items")
	}
	if err != nil {
		return r, err
	}
	c.service.CountLoad(c.stream.Context(), busiest.Call{Read: appendEach(nil, req.GetSubscribe())})
	r = tail.TailRequest{
		Unsubscribe: req.GetUnsubscribe(), Credit: req.GetCredit(), Patient: c.shares,
		Subscribe: make([]tail.TailSubscription, len(req.GetSubscribe())),
	}
	for i, item := range req.GetSubscribe() {
		r.Subscribe[i] = parseTailSubscription(item)
	}
	return r, nil
}

var priorityOf = map[tidemarkv1.TailPriority]tail.Priority{
	tidemarkv1.TailPriority_TAIL_PRIORITY_UNSPECIFIED: tail.NormalPriority,
	tidemarkv1.TailPriority_TAIL_PRIORITY_NORMAL:      tail.NormalPriority,
	tidemarkv1.TailPriority_TAIL_PRIORITY_HIGH:        tail.HighPriority,
	tidemarkv1.TailPriority_TAIL_PRIORITY_LOW:         tail.LowPriority,
}

func parseTailSubscription(item *tidemarkv1.TailSubscription) tail.TailSubscription {
	s := tail.TailSubscription{
		Tag: item.GetTag(), Timeline: tidemark.TimelineID(item.GetTimeline()), NotifyOnly: item.GetNotifyOnly(),
		Reader: tidemark.ReaderID(item.GetReader()),
	}
	var known bool
	if s.Priority, known = priorityOf[item.GetPriority()]; !known {
		s.Err = tidemark.Invalid("priority", "is %d; it must be one of 0 to 3", item.GetPriority())
		return s
	}
	switch start := item.GetStart().(type) {
	case *tidemarkv1.TailSubscription_AfterSeqId:
		s.After = tidemark.SeqID(start.AfterSeqId)
	case *tidemarkv1.TailSubscription_Newest:
		s.Newest, s.Err = true, refuseFalse("newest", start.Newest)
	}
	if s.Err == nil {
		s.Digests, s.Err = parsePoints("digests", item.GetDigests(), tidemark.MaxKnownDigests)
	}
	return s
}

// NewResponse implements tail.TailClient.
func (c tailClient) NewResponse() tail.TailResponse {
	if c.shares {
		return &sharingBatch{}
	}
	return &tailBatch{}
}

// Send implements tail.TailClient.
func (c tailClient) Send(response tail.TailResponse, status tail.TailStatus) error {
	batch, plain := response.(*tailBatch)
	if !plain {
		batch = &response.(*sharingBatch).tailBatch
	}
	batch.AppliedIndex = status.AppliedIndex
	batch.History = toHistory(status.History)
	batch.StalenessMillis = toMillis(status.Staleness)
	batch.Position = tokenIfAny(status.Position)
	return c.stream.SendMsg(batch)
}

func toTailEvent(e tail.TailEvent) *tidemarkv1.TailEvent {
	event, seq := &tidemarkv1.TailEvent{Tag: e.Tag}, uint64(e.SeqID)
	switch e.Kind {
	case tail.TailTrimmed:
		event.Event = &tidemarkv1.TailEvent_Trimmed{Trimmed: &tidemarkv1.TailTrimmed{FirstSeqId: seq}}
	case tail.TailNotice:
		event.Event = &tidemarkv1.TailEvent_Notice{Notice: &tidemarkv1.TailNotice{LastSeqId: seq}}
	case tail.TailCaughtUp:
		event.Event = &tidemarkv1.TailEvent_CaughtUp{CaughtUp: &tidemarkv1.TailCaughtUp{LastSeqId: seq}}
	case tail.TailUnsubscribed:
		event.Event = &tidemarkv1.TailEvent_Unsubscribed{Unsubscribed: &tidemarkv1.TailUnsubscribed{}}
	case tail.TailFailed:
		event.Event = &tidemarkv1.TailEvent_Error{Error: toItem(e.Err)}
	}
	return event
}
