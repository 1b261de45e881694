package rpc

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/api/wire"
	"tidemark/internal/query"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Read implements tidemarkv1.TimelineServiceServer.
func (s *Server) Read(ctx context.Context, req *tidemarkv1.ReadRequest) (*tidemarkv1.ReadResponse, error) {
	return read(withAccepted(ctx), s, req, parseRead, (*service.Service).Read, toReadResponse)
}

func parseRead(req *tidemarkv1.ReadRequest) (r *service.ReadRequest, err error) {
	r = &service.ReadRequest{Range: query.Range{
		Timeline: tidemark.TimelineID(req.GetTimeline()), Reader: tidemark.ReaderID(req.GetReader()),
		Limit: int(req.GetLimit()), MaxBytes: int(req.GetMaxBytes()), Tags: parseTagOptions(req),
		Sender: req.GetSender(), MessagesOnly: req.GetMessagesOnly(),
	}, ReuseMemory: true, WithoutContent: req.GetWithoutContent()}
	if ack := req.GetAck(); ack != nil {
		r.Ack = &fsm.AckItem{Delivered: given(ack.GetDeliveredSeqId()), Read: given(ack.GetReadSeqId())}
	}
	if err := parseStart(req, &r.Range); err != nil {
		return r, err
	}
	// A backward read is a page of history. Tags select by themselves, and digests and envelopes are about the log.
	needsLog := len(req.GetTags()) > 0 || req.GetWithPreviousDigests() || req.GetWithoutContent()
	r.MessagesOnly = r.MessagesOnly || (r.Direction == query.Backward && !needsLog)
	if err := parseEnd(req, &r.Range); err != nil {
		return r, err
	}
	r.Consistency, err = parseConsistency(req.GetConsistency())
	return r, err
}

// given makes an optional of a field for which 0 means that it is not there.
func given(seq uint64) *tidemark.SeqID {
	if seq == 0 {
		return nil
	}
	return (*tidemark.SeqID)(&seq)
}

// parseStart fills in where the page starts and which way it extends.
func parseStart(req *tidemarkv1.ReadRequest, r *query.Range) (err error) {
	natural := tidemarkv1.Direction_DIRECTION_FORWARD
	backwardOnly := ""
	switch start := req.GetStart().(type) {
	case nil:
		r.Start, r.Seq = query.StartSeq, 1
	case *tidemarkv1.ReadRequest_FromSeqId:
		r.Start, r.Seq = query.StartSeq, tidemark.SeqID(start.FromSeqId)
		err = refuseZero("from_seq_id", start.FromSeqId)
	case *tidemarkv1.ReadRequest_BeforeSeqId:
		natural, backwardOnly = tidemarkv1.Direction_DIRECTION_BACKWARD, "before_seq_id"
		r.Start, r.Seq = query.StartBefore, tidemark.SeqID(start.BeforeSeqId)
		err = refuseZero("before_seq_id", start.BeforeSeqId)
	case *tidemarkv1.ReadRequest_Newest:
		natural, backwardOnly = tidemarkv1.Direction_DIRECTION_BACKWARD, "newest"
		r.Start = query.StartNewest
		err = refuseFalse("newest", start.Newest)
	case *tidemarkv1.ReadRequest_FromTime:
		r.Start = query.StartTime
		r.Time, err = parseTime("from_time", start.FromTime)
	}
	if err != nil {
		return err
	}
	return parseDirection(req.GetDirection(), natural, backwardOnly, r)
}

func parseDirection(given, natural tidemarkv1.Direction, backwardOnly string, r *query.Range) error {
	switch given {
	case tidemarkv1.Direction_DIRECTION_UNSPECIFIED:
		given = natural
	case tidemarkv1.Direction_DIRECTION_FORWARD:
		if backwardOnly != "" {
			return tidemark.Invalid("direction", "must not be DIRECTION_FORWARD with %s, which is always backward",
				backwardOnly)
		}
	case tidemarkv1.Direction_DIRECTION_BACKWARD:
	default:
		return tidemark.Invalid("direction", "is %d; it must be one of 0 to 2", given)
	}
	r.Direction = query.Forward
	if given == tidemarkv1.Direction_DIRECTION_BACKWARD {
		r.Direction = query.Backward
	}
	return nil
}

// parseEnd fills in where a read ends that has its start. It refuses an end behind the start, because the caller has
// most likely forgotten the direction. An end just behind it is an empty range, as after the last page.
func parseEnd(req *tidemarkv1.ReadRequest, r *query.Range) error {
	forward := r.Direction == query.Forward
	switch end := req.GetEnd().(type) {
	case *tidemarkv1.ReadRequest_ToSeqId:
		if r.ToSeq = tidemark.SeqID(end.ToSeqId); r.ToSeq == 0 {
			return refuseZero("to_seq_id", end.ToSeqId)
		}
		if r.Start == query.StartSeq && (forward && r.ToSeq < r.Seq-1 || !forward && r.ToSeq-1 > r.Seq) ||
			r.Start == query.StartBefore && r.ToSeq > r.Seq {
			return errEndBehindStart("to_seq_id", forward)
		}
	case *tidemarkv1.ReadRequest_ToTime:
		to, err := parseTime("to_time", end.ToTime)
		if err != nil {
			return err
		}
		if r.Start == query.StartTime && (forward && to < r.Time || !forward && to > r.Time) {
			return errEndBehindStart("to_time", forward)
		}
		r.ToTime = &to
	}
	return nil
}

func errEndBehindStart(field string, forward bool) error {
	if forward {
		return tidemark.Invalid(field, "is before the start, and the read goes forward")
	}
	return tidemark.Invalid(field, "is after the start, and the read goes backward")
}

// toReadResponse encodes the page, and releases it.
func toReadResponse(page service.Page) *tidemarkv1.ReadResponse {
	defer page.Release()
	reply := &tidemarkv1.ReadResponse{
		HasMore:         page.More,
		PreviousDigest:  page.PreviousDigest[:],
		Timeline:        toTimeline(&page.Head),
		Position:        page.Position.Token(),
		AppliedIndex:    page.AppliedIndex,
		StalenessMillis: toMillis(page.Staleness),
		FloorSeqId:      uint64(page.Floor),
		Summaries:       toSummaries(page.Summaries),
		NextSeqId:       uint64(page.Next),
	}
	for i := range page.PreviousDigests {
		reply.PreviousDigests = append(reply.PreviousDigests, page.PreviousDigests[i][:])
	}
	setMessages(reply, wire.ReadMessages, sentRoom, page.Messages...)
	if n := len(page.Messages); n > 0 {
		reply.FirstSeqId = uint64(page.Messages[0].SeqID)
		reply.LastSeqId = uint64(page.Messages[n-1].SeqID)
	}
	return reply
}

// Get implements tidemarkv1.TimelineServiceServer.
func (s *Server) Get(ctx context.Context, req *tidemarkv1.GetRequest) (*tidemarkv1.GetResponse, error) {
	return read(withAccepted(ctx), s, req, parseGet, (*service.Service).Get, toGetResponse)
}

func parseGet(req *tidemarkv1.GetRequest) (r *service.GetRequest, err error) {
	r = &service.GetRequest{
		Timeline: tidemark.TimelineID(req.GetTimeline()), Reader: tidemark.ReaderID(req.GetReader()),
		WithoutContent: req.GetWithoutContent(),
	}
	if err := r.Timeline.Validate("timeline"); err != nil {
		return r, err
	}
	switch by := req.GetBy().(type) {
	case *tidemarkv1.GetRequest_SeqId:
		r.SeqID = tidemark.SeqID(by.SeqId)
	case *tidemarkv1.GetRequest_MessageId:
		r.ID = tidemark.MessageID(by.MessageId)
		err = r.ID.Validate("message_id")
	default:
		err = tidemark.Invalid("by", "must be given: seq_id or message_id")
	}
	if err != nil {
		return r, err
	}
	r.Consistency, err = parseConsistency(req.GetConsistency())
	return r, err
}

func toGetResponse(m service.Message) *tidemarkv1.GetResponse {
	reply := &tidemarkv1.GetResponse{
		Position: m.Position.Token(), AppliedIndex: m.AppliedIndex, StalenessMillis: toMillis(m.Staleness),
	}
	setMessages(reply, wire.GetMessage, sentRoom, m.Message)
	return reply
}
