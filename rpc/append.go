package rpc

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Append implements tidemarkv1.TimelineServiceServer.
func (s *Server) Append(ctx context.Context, req *tidemarkv1.AppendRequest) (*tidemarkv1.AppendResponse, error) {
	return write(ctx, s, req, parseAppend, (*service.Service).Append, toAppendResponse)
}

// parseAppend returns an append that shares the request's payload.
func parseAppend(req *tidemarkv1.AppendRequest) (*fsm.Append, error) {
	a := &fsm.Append{}
	return a, readAppend(req, a)
}

func readAppend(req *tidemarkv1.AppendRequest, a *fsm.Append) (err error) {
	if req == nil {
		req = &tidemarkv1.AppendRequest{}
	}
	a.Draft = tidemark.Draft{
		Timeline:   tidemark.TimelineID(req.GetTimeline()),
		ID:         tidemark.MessageID(req.GetMessageId()),
		Sender:     req.GetSender(),
		Type:       req.GetType(),
		Payload:    req.GetPayload(),
		Attributes: tidemark.AttributesFromMap(req.GetAttributes()),
		ClientTime: tidemark.NoTime,
	}
	a.Expected = (*tidemark.SeqID)(req.ExpectedLastSeqId)
	a.AdvanceSender = req.GetAdvanceSenderCursor()
	a.OwnLine = req.GetAdvanceOwnLine()
	a.Draft.Timer = tidemark.Timer{Given: req.TimerSeconds != nil, Seconds: req.GetTimerSeconds()}
	if a.Draft.Timer.At, err = parseExpiry(req.GetExpiresAt()); err != nil {
		return err
	}
	if fanOut := req.GetFanOut(); fanOut != nil {
		a.FanOut = tidemark.FanOut{Recipients: fanOut.GetRecipients(), Inboxes: timelineIDs(fanOut.GetInboxes())}
		a.SkipSet = a.FanOut.None()
	}
	if req.GetClientTime() != nil {
		a.Draft.ClientTime, err = parseTime("client_time", req.GetClientTime())
	}
	return err
}

func toAppendResponse(w service.Written[fsm.AppendResult]) *tidemarkv1.AppendResponse {
	return toAppended(&w.Result, w.Position)
}

func toAppended(result *fsm.AppendResult, position tidemark.Position) *tidemarkv1.AppendResponse {
	return &tidemarkv1.AppendResponse{
		SeqId:      uint64(result.SeqID),
		ServerTime: toTimestamp(result.ServerTime),
		Digest:     result.Digest[:],
		Duplicate:  result.Duplicate,
		Position:   position.Token(),

		Inboxes:             uint32(result.Inboxes),
		RecipientsVersion:   result.RecipientsVersion,
		ParticipantsVersion: versionIfAny(result.ParticipantsVersion),
	}
}

// versionIfAny leaves the version of participants out of the answers about plain timelines.
func versionIfAny(version uint64) *uint64 {
	if version == 0 {
		return nil
	}
	return new(version)
}

// AppendBatch implements tidemarkv1.TimelineServiceServer.
func (s *Server) AppendBatch(
	ctx context.Context, req *tidemarkv1.AppendBatchRequest,
) (*tidemarkv1.AppendBatchResponse, error) {
	return write(ctx, s, req, parseBatch, (*service.Service).AppendBatch, toBatchResponse)
}

func parseBatch(req *tidemarkv1.AppendBatchRequest) (*service.Batch, error) {
	n := len(req.GetItems())
	if err := service.AtMost("items", n, tidemark.MaxBatchMessages, "items"); err != nil {
		return nil, err
	}
	batch := &service.Batch{Items: make([]fsm.Append, n), Errs: make([]error, n), Atomic: req.GetAtomic()}
	for i, item := range req.GetItems() {
		if batch.Errs[i] = refuseUnknownFields(item); batch.Errs[i] == nil {
			batch.Errs[i] = readAppend(item, &batch.Items[i])
		}
	}
	return batch, nil
}

func toBatchResponse(b service.BatchResult) *tidemarkv1.AppendBatchResponse {
	reply := &tidemarkv1.AppendBatchResponse{
		Results: make([]*tidemarkv1.AppendBatchResult, len(b.Results)), Position: b.Position.Token(),
	}
	for i := range b.Results {
		result := &tidemarkv1.AppendBatchResult{}
		if err := b.Results[i].Err; err != nil {
			result.Outcome = &tidemarkv1.AppendBatchResult_Error{Error: toItem(err)}
		} else {
			result.Outcome = &tidemarkv1.AppendBatchResult_Response{Response: toAppended(&b.Results[i], b.Positions[i])}
		}
		reply.Results[i] = result
	}
	return reply
}
