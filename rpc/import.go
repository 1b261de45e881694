package rpc

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Import implements tidemarkv1.TimelineServiceServer.
func (s *Server) Import(ctx context.Context, req *tidemarkv1.ImportRequest) (*tidemarkv1.ImportResponse, error) {
	if req.GetMarks() != nil {
		return write(ctx, s, req, parseImportedMarks, (*service.Service).ImportMarks, toMarksResponse)
	}
	return write(ctx, s, req, parseImport, (*service.Service).Import, toImportResponse)
}

func parseImportedMarks(req *tidemarkv1.ImportRequest) (*service.ImportedMarks, error) {
	if len(req.GetItems()) > 0 || len(req.GetPreviousDigest()) > 0 || req.GetTrimmed() != nil {
		return nil, tidemark.Invalid("marks", "must not be given beside items, previous_digest or trimmed")
	}
	return &service.ImportedMarks{
		Timeline: tidemark.TimelineID(req.GetTimeline()), Read: tidemark.SeqID(req.GetMarks().GetReadSeqId()),
		Users: principals(req.GetMarks().GetUsers()),
	}, nil
}

func toMarksResponse(at tidemark.Position) *tidemarkv1.ImportResponse {
	return &tidemarkv1.ImportResponse{Position: at.Token()}
}

func toImportResponse(w service.Written[fsm.ImportResult]) *tidemarkv1.ImportResponse {
	return &tidemarkv1.ImportResponse{
		Timeline: toTimeline(&w.Result.Head), Duplicates: uint32(w.Result.Duplicates), Position: w.Position.Token(),
	}
}

func parseImport(req *tidemarkv1.ImportRequest) (c *fsm.Import, err error) {
	c = &fsm.Import{Timeline: tidemark.TimelineID(req.GetTimeline())}
	if req.GetTrimmed() != nil {
		return c, parseTrimmed(req, c)
	}
	items := req.GetItems()
	if len(items) == 0 {
		return c, tidemark.Invalid("items", "has 0 messages; limit is 1 to %d messages", tidemark.MaxBatchMessages)
	}
	if err := service.AtMost("items", len(items), tidemark.MaxBatchMessages, "messages"); err != nil {
		return c, err
	}
	if err := refuseZero("items[0].seq_id", items[0].GetSeqId()); err != nil {
		return c, err
	}
	c.First = tidemark.SeqID(items[0].GetSeqId())
	if c.Previous, err = parseDigest("previous_digest", req.GetPreviousDigest()); err != nil {
		return c, err
	}
	c.Items = make([]fsm.ImportItem, len(items))
	for i, m := range items {
		err := parseImportItem(c.Timeline, m, &c.Items[i])
		if err == nil && m.GetSeqId() != items[0].GetSeqId()+uint64(i) {
			err = tidemark.Invalid("seq_id", "is %d, not the next one after that before it", m.GetSeqId())
		}
		if err != nil {
			return c, service.Within(fmt.Sprintf("items[%d]", i), err)
		}
	}
	return c, nil
}

// parseTrimmed is for a request that has a trimmed message in place of items.
func parseTrimmed(req *tidemarkv1.ImportRequest, c *fsm.Import) (err error) {
	last := req.GetTrimmed()
	if len(req.GetItems()) > 0 || len(req.GetPreviousDigest()) > 0 {
		return tidemark.Invalid("trimmed", "must not be given beside items or previous_digest")
	}
	if !proto.Equal(last,
		&tidemarkv1.Message{SeqId: last.GetSeqId(), ServerTime: last.GetServerTime(), Digest: last.GetDigest()}) {
		return tidemark.Invalid("trimmed", "must have seq_id, server_time and digest alone")
	}
	c.First = tidemark.SeqID(last.GetSeqId()) + 1
	if c.Previous, err = parseDigest("trimmed.digest", last.GetDigest()); err != nil {
		return err
	}
	c.PreviousTime, err = parseOptionalTime("trimmed.server_time", last.GetServerTime())
	return err
}

func parseImportItem(timeline tidemark.TimelineID, m *tidemarkv1.Message, item *fsm.ImportItem) (err error) {
	switch {
	case m.GetTimeline() != "" && m.GetTimeline() != string(timeline):
		return tidemark.Invalid("timeline", "is another one than that of the request")
	case m.GetSource() != nil:
		return tidemark.Invalid("source", "must not be given: inboxes are not imported")
	case m.GetWithheld() != nil:
		return tidemark.Invalid("withheld", "must not be given: the message lacks its content")
	}
	if item.Digest, err = parseDigest("digest", m.GetDigest()); err != nil {
		return err
	}
	if item.ServerTime, err = parseOptionalTime("server_time", m.GetServerTime()); err != nil {
		return err
	}
	if m.GetRevises().GetCompacted() {
		return parseCompacted(m, item)
	}
	item.Draft = tidemark.Draft{
		ID: tidemark.MessageID(m.GetMessageId()), Sender: m.GetSender(), Type: m.GetType(), Payload: m.GetPayload(),
		Attributes: tidemark.AttributesFromMap(m.GetAttributes()),
	}
	if item.Draft.ClientTime, err = parseOptionalTime("client_time", m.GetClientTime()); err != nil {
		return err
	}
	if item.ExpiresAt, err = parseExpiry(m.GetExpiresAt()); err != nil {
		return err
	}
	item.Thread = tidemark.SeqID(m.GetThreadSeqId())
	item.Silent = m.GetSilent() && m.GetRevision().GetRedacted()
	return parseImportRevisions(m, item)
}

func parseImportRevisions(m *tidemarkv1.Message, item *fsm.ImportItem) (err error) {
	if r := m.GetRevision(); r != nil {
		item.Revision = &tidemark.Revision{Number: r.GetRevision(), Redacted: r.GetRedacted(), Expired: r.GetExpired()}
		if r.GetTime() == nil {
			return tidemark.Invalid("revision.time", "must be given")
		}
		if item.Revision.Time, err = parseTime("revision.time", r.GetTime()); err != nil {
			return err
		}
		if item.Revision.Original, err = parseContentHash("revision.original_content_hash",
			r.GetOriginalContentHash()); err != nil {
			return err
		}
	}
	if r := m.GetRevises(); r != nil {
		item.Revises = &tidemark.Revises{
			SeqID: tidemark.SeqID(r.GetSeqId()), Number: r.GetRevision(), Redacted: r.GetRedacted(),
			// Only a redaction needs no content to be repeated here if the message is gone there.
			Superseded: !r.GetRedacted() && (r.GetSuperseded() || r.GetGone()),
			Expired:    r.GetExpired(),
		}
		item.Revises.Content, err = parseContentHash("revises.content_hash", r.GetContentHash())
	}
	return err
}

// parseCompacted parses a compacted revision entry, which must be as Read returns it.
func parseCompacted(m *tidemarkv1.Message, item *fsm.ImportItem) error {
	only := &tidemarkv1.Message{
		Timeline: m.GetTimeline(), SeqId: m.GetSeqId(), ServerTime: m.GetServerTime(), Digest: m.GetDigest(),
		Revises: &tidemarkv1.Revises{
			ContentHash: make([]byte, len(tidemark.ContentHash{})), Superseded: true, Compacted: true,
			Lost: m.GetRevises().GetLost(),
		},
	}
	if !proto.Equal(m, only) {
		return tidemark.Invalid("revises.compacted",
			"must not be set together with anything but superseded, seq_id, server_time and digest")
	}
	item.Draft.ClientTime, item.Revises = tidemark.NoTime, &tidemark.Revises{Compacted: true}
	return nil
}

// parseOptionalTime returns tidemark.NoTime for a time that is missing.
func parseOptionalTime(field string, at *timestamppb.Timestamp) (tidemark.Time, error) {
	if at == nil {
		return tidemark.NoTime, nil
	}
	return parseTime(field, at)
}

func parseContentHash(field string, text []byte) (hash tidemark.ContentHash, err error) {
	if len(text) != len(hash) {
		return hash, tidemark.Invalid(field, "has %d bytes; it must have %d", len(text), len(hash))
	}
	return tidemark.ContentHash(text), nil
}

// parseDigest parses a digest that may be left out.
func parseDigest(field string, text []byte) (digest tidemark.Digest, err error) {
	if len(text) != 0 && len(text) != len(digest) {
		return digest, tidemark.Invalid(field, "has %d bytes; it must have %d", len(text), len(digest))
	}
	copy(digest[:], text)
	return digest, nil
}
