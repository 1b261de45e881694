package rpc

import (
	"context"
	"math"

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
		Sender: req.GetSender(), MessagesOnly: req.GetMessagesOnly(), WithoutRedacted: req.GetWithoutRedacted(),
	}, ReuseMemory: true, WithoutContent: req.GetWithoutContent()}
	if ack := req.GetAck(); ack != nil {
		r.Ack = &fsm.AckItem{Delivered: given(ack.GetDeliveredSeqId()), Read: given(ack.GetReadSeqId())}
	}
	if err := parseStart(req, &r.Range); err != nil {
		return r, err
	}
	// Tags select by themselves, and digests and envelopes are about the log.
	isHistory := r.Direction == query.Backward || r.Start == query.StartAround
	needsLog := len(req.GetTags()) > 0 || req.GetWithPreviousDigests() || req.GetWithoutContent()
	r.MessagesOnly = r.MessagesOnly || (isHistory && !needsLog)
	if err := parseEnd(req, &r.Range); err != nil {
		return r, err
	}
	if r.Start == query.StartTime { // only now, because parseEnd compares the times as they were given
		r.Time += excluding(req.GetExcludeFrom(), r.Direction)
	}
	if r.ClientTimes, err = parseClientTimes(req, r.Direction); err != nil {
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
		if req.GetDirection() == tidemarkv1.Direction_DIRECTION_BACKWARD {
			r.Start, r.Seq = query.StartNewest, 0
		}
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
	case *tidemarkv1.ReadRequest_FromMessageId:
		r.Start, r.ID, r.ExcludeID = query.StartID, tidemark.MessageID(start.FromMessageId), req.GetExcludeFrom()
		err = r.ID.Validate("from_message_id")
	case *tidemarkv1.ReadRequest_AroundMessageId:
		if req.GetDirection() == tidemarkv1.Direction_DIRECTION_BACKWARD {
			return tidemark.Invalid("direction", "must not be DIRECTION_BACKWARD with around_message_id")
		}
		r.Start, r.ID, r.ExcludeID = query.StartAround, tidemark.MessageID(start.AroundMessageId), req.GetExcludeFrom()
		err = r.ID.Validate("around_message_id")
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

// parseEnd fills in where a read ends that has its start. The store compares an end with the start if either is an id.
func parseEnd(req *tidemarkv1.ReadRequest, r *query.Range) error {
	if r.Start == query.StartAround && req.GetEnd() != nil {
		return tidemark.Invalid("around_message_id", "does not go with to_seq_id, to_time or to_message_id")
	}
	switch end := req.GetEnd().(type) {
	case *tidemarkv1.ReadRequest_ToSeqId:
		if r.ToSeq = tidemark.SeqID(end.ToSeqId); r.ToSeq == 0 || r.Start == query.StartID {
			return refuseZero("to_seq_id", end.ToSeqId)
		}
		return r.CheckEnd("to_seq_id", r.ToSeq)
	case *tidemarkv1.ReadRequest_ToMessageId:
		r.ToID, r.ExcludeToID = tidemark.MessageID(end.ToMessageId), req.GetExcludeTo()
		return r.ToID.Validate("to_message_id")
	case *tidemarkv1.ReadRequest_ToTime:
		to, err := parseTime("to_time", end.ToTime)
		if err != nil {
			return err
		}
		if r.Start == query.StartTime && isBehind(to, r.Time, r.Direction) {
			return query.EndBehindStart("to_time", r.Direction)
		}
		r.ToTime = new(to - excluding(req.GetExcludeTo(), r.Direction))
	}
	return nil
}

// parseClientTimes returns nil for a read that has no bound by client time.
func parseClientTimes(req *tidemarkv1.ReadRequest, direction query.Direction) (_ *query.Times, err error) {
	if req.GetFromClientTime() == nil && req.GetToClientTime() == nil {
		return nil, nil
	}
	// An open side lies beyond all valid times, also after it has moved by excluding.
	from, to := tidemark.NoTime+1, tidemark.Time(math.MaxInt64)
	if direction == query.Backward {
		from, to = to, from
	}
	if stamp := req.GetFromClientTime(); stamp != nil {
		from, err = parseTime("from_client_time", stamp)
	}
	if stamp := req.GetToClientTime(); stamp != nil && err == nil {
		to, err = parseTime("to_client_time", stamp)
	}
	if err != nil {
		return nil, err
	}
	if isBehind(to, from, direction) {
		return nil, query.EndBehindStart("to_client_time", direction)
	}
	from += excluding(req.GetExcludeFrom(), direction)
	to -= excluding(req.GetExcludeTo(), direction)
	if direction == query.Backward {
		from, to = to, from
	}
	return &query.Times{First: from, Last: to}, nil
}

func isBehind(end, start tidemark.Time, direction query.Direction) bool {
	if direction == query.Forward {
		return end < start
	}
	return end > start
}

// excluding returns the step in a direction by which a bound leaves out its own instant, or 0 if it includes that.
func excluding(exclude bool, direction query.Direction) tidemark.Time {
	switch {
	case !exclude:
		return 0
	case direction == query.Forward:
		return 1
	}
	return -1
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
		OlderSeqId:      uint64(page.Older),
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
