package rpc

import (
	"context"
	"fmt"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/api/wire"
	"tidemark/internal/query"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Sync implements tidemarkv1.TimelineServiceServer.
func (s *Server) Sync(ctx context.Context, req *tidemarkv1.SyncRequest) (*tidemarkv1.SyncResponse, error) {
	return read(withAccepted(ctx), s, req, parseSync, (*service.Service).Sync, toSyncResponse(req))
}

// classOf is the class in which a priority is served.
var classOf = map[tidemarkv1.SyncPriority]uint8{
	tidemarkv1.SyncPriority_SYNC_PRIORITY_HIGH:        0,
	tidemarkv1.SyncPriority_SYNC_PRIORITY_UNSPECIFIED: 1,
	tidemarkv1.SyncPriority_SYNC_PRIORITY_NORMAL:      1,
	tidemarkv1.SyncPriority_SYNC_PRIORITY_LOW:         2,
}

func parseSync(req *tidemarkv1.SyncRequest) (r *service.SyncRequest, err error) {
	if err := service.AtMost("have", len(req.GetHave()), tidemark.MaxSyncPositions, "items"); err != nil {
		return nil, err
	}
	acks, err := parseAckItems("acks", req.GetAcks())
	if err != nil {
		return nil, err
	}
	r = &service.SyncRequest{
		SyncQuery: query.SyncQuery{
			Reader: tidemark.ReaderID(req.GetReader()), MaxBytes: int(req.GetMaxBytes()),
			MaxMessages: int(req.GetLimit()),
			Positions:   make([]query.SyncPosition, len(req.GetHave())),
		},
		PageToken: req.GetPageToken(),
		Acks:      fsm.Ack{Items: acks, Partial: req.GetPartialSuccess()},
	}
	for i, have := range req.GetHave() {
		if err := parseSyncPosition(have, &r.Positions[i]); err != nil {
			return r, service.Within(fmt.Sprintf("have[%d]", i), err)
		}
	}
	r.Consistency, err = parseConsistency(req.GetConsistency())
	return r, err
}

func parseSyncPosition(have *tidemarkv1.SyncPosition, at *query.SyncPosition) (err error) {
	at.Timeline = tidemark.TimelineID(have.GetTimeline())
	var known bool
	if at.Class, known = classOf[have.GetPriority()]; !known {
		return tidemark.Invalid("priority", "is %d; it must be one of 0 to 3", have.GetPriority())
	}
	switch start := have.GetStart().(type) {
	case *tidemarkv1.SyncPosition_AfterSeqId:
		at.After = tidemark.SeqID(start.AfterSeqId)
	case *tidemarkv1.SyncPosition_FromCursor:
		if !start.FromCursor {
			return tidemark.Invalid("from_cursor", "must be true if it is given; choose after_seq_id instead")
		}
		at.FromCursor = true
	}
	if err := validateIntervals(have.GetOnly()); err != nil {
		return err
	}
	if at.CatchUp, err = parseCatchUp(have); err != nil {
		return err
	}
	at.Digests, err = parsePoints("digests", have.GetDigests(), tidemark.MaxKnownDigests)
	return err
}

func parseCatchUp(have *tidemarkv1.SyncPosition) (*query.CatchUp, error) {
	asked := have.GetCatchUp()
	switch {
	case asked == nil:
		return nil, nil
	case have.GetFromCursor() || len(have.GetOnly()) > 0:
		return nil, tidemark.Invalid("catch_up", "goes with after_seq_id, and not with from_cursor or only")
	}
	newest, err := parseOptionalTime("catch_up.newest_stored", asked.GetNewestStored())
	return &query.CatchUp{
		Last: tidemark.SeqID(asked.GetLastSeqId()), SkipAbove: asked.SkipAbove, NewestStored: newest,
	}, err
}

func toCaughtUp(c *query.CaughtUp) *tidemarkv1.CaughtUp {
	if c.SeqID == 0 {
		return nil
	}
	previous := convertAll(c.PreviousDigests, digestIfAny)
	return &tidemarkv1.CaughtUp{
		SeqId: uint64(c.SeqID), Digest: c.Digest[:], PreviousDigests: previous, Skipped: c.Skipped,
	}
}

// maxSyncIntervals bounds SyncPosition.only.
const maxSyncIntervals = 64

func validateIntervals(intervals []*tidemarkv1.SeqInterval) error {
	var before uint64
	for _, i := range intervals {
		if i.GetFirst() <= before || i.GetLast() < i.GetFirst() {
			return tidemark.Invalid("only", "must have intervals that are not empty, in rising order from 1")
		}
		before = i.GetLast()
	}
	return service.AtMost("only", len(intervals), maxSyncIntervals, "intervals")
}

// keepOnly takes the messages out of a page that a request has not asked for.
func keepOnly(page *service.SyncPage, req *tidemarkv1.SyncRequest) {
	asked := map[tidemark.TimelineID][]*tidemarkv1.SeqInterval{}
	for _, have := range req.GetHave() {
		if len(have.GetOnly()) > 0 {
			asked[tidemark.TimelineID(have.GetTimeline())] = have.GetOnly()
		}
	}
	for i := range page.Timelines {
		t := &page.Timelines[i]
		only := asked[t.Head.Timeline]
		if only == nil {
			continue
		}
		var kept []tidemark.Message
		previous := t.PreviousDigest
		for _, m := range t.Messages {
			for len(only) > 0 && only[0].GetLast() < uint64(m.SeqID) {
				only = only[1:]
			}
			if len(only) > 0 && only[0].GetFirst() <= uint64(m.SeqID) {
				kept = append(kept, m)
			} else if kept == nil {
				previous = m.Digest
			}
		}
		t.Messages, t.PreviousDigest = kept, previous
	}
}

// toSyncResponse returns what makes the reply, with cursors if there is a reader.
func toSyncResponse(req *tidemarkv1.SyncRequest) func(service.SyncPage) *tidemarkv1.SyncResponse {
	return func(page service.SyncPage) *tidemarkv1.SyncResponse {
		defer page.Release()
		keepOnly(&page, req)
		reply := &tidemarkv1.SyncResponse{
			Timelines: make([]*tidemarkv1.SyncTimeline, len(page.Timelines)),
			HasMore:   page.More, NextPageToken: page.NextPageToken,
			History: toHistory(page.History), Position: page.Position.Token(), AppliedIndex: page.AppliedIndex,
			StalenessMillis: toMillis(page.Staleness),
			FailedAcks:      toTimelineErrors(page.FailedAcks), FailedAckCount: uint32(page.FailedAckCount),
		}
		for i := range page.Timelines {
			reply.Timelines[i] = toSyncTimeline(&page.Timelines[i], req.GetReader() != "")
		}
		return reply
	}
}

func toSyncTimeline(t *query.SyncTimeline, withCursor bool) *tidemarkv1.SyncTimeline {
	converted := &tidemarkv1.SyncTimeline{
		Timeline:   toTimeline(&t.Head),
		AfterSeqId: uint64(t.After),
		HasMore:    t.More,
		CaughtUp:   toCaughtUp(&t.CaughtUp),
	}
	setMessages(converted, wire.SyncMessages, ownRoom, t.Messages...)
	if len(t.Messages) > 0 {
		converted.PreviousDigest = t.PreviousDigest[:]
	}
	if t.After < t.Head.First-1 { // First is at least 1
		converted.TrimmedToSeqId = uint64(t.Head.First)
	}
	if d := t.Diverged; d != nil {
		converted.Diverged = &tidemarkv1.Diverged{EqualToSeqId: uint64(d.EqualTo), DiffersAtSeqId: uint64(d.DiffersAt)}
	}
	if withCursor {
		converted.Cursor = toCursor(&t.Cursor, &t.Head)
		converted.Cursor.Unread = &t.Unread
		converted.Cursor.FirstSeqId = uint64(t.Head.First)
	}
	return converted
}
