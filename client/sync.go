package client

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// SyncPriority says which timelines a Sync serves first.
type SyncPriority int32

const (
	// SyncNormal is the default.
	SyncNormal = SyncPriority(pb.SyncPriority_SYNC_PRIORITY_UNSPECIFIED)
	// SyncHigh is served before all others, and SyncLow after all others.
	SyncHigh = SyncPriority(pb.SyncPriority_SYNC_PRIORITY_HIGH)
	SyncLow  = SyncPriority(pb.SyncPriority_SYNC_PRIORITY_LOW)
)

// Have says which messages of one timeline a device already has.
type Have struct {
	Timeline tidemark.TimelineID
	// After is the last SeqID that the device has, or 0 for none.
	After tidemark.SeqID
	// FromCursor uses the Delivered mark of SyncRequest.Reader instead of After.
	FromCursor bool
	Priority   SyncPriority
	// Digests are up to 64 digests that the device has, of messages up to After, in ascending order
	// of SeqID. With them the node detects that the timeline is no longer the one that the device
	// has read; see SyncedTimeline.Diverged. The digest at After is enough for that.
	Digests []Digest
	// CatchUp, if not nil, leaves out what a returning reader does not need. It does not go with FromCursor.
	CatchUp *CatchUp
}

// SyncRequest asks for new messages in many timelines.
type SyncRequest struct {
	// Reader is the user, or the device as user#device. It may be empty if neither Acks nor a
	// cursor is used.
	Reader tidemark.ReaderID
	// Have holds up to 10,000 items, each for a different timeline. If it is empty, Sync covers all
	// timelines in which Reader has a cursor, from the Delivered mark on.
	Have []Have
	// Acks acknowledges messages of an earlier Sync: up to 1,024 items, applied before anything is
	// read. Items that fail are in Synced.FailedAcks and do not affect the others.
	Acks []AckItem
	// MaxBytes bounds the answer: at most 4 MiB, 2 MiB if 0. Limit bounds the messages of each
	// timeline: at most 1,000, 100 if 0.
	MaxBytes, Limit int
	// PageToken is Synced.NextPageToken of the previous page.
	PageToken string
}

// Synced is the result of a Sync.
type Synced struct {
	// Timelines are the timelines with news, higher priorities first.
	Timelines []SyncedTimeline
	// More reports whether there is more news than fitted. If it is false, every requested timeline
	// that is not in Timelines is up to date.
	More bool
	// NextPageToken requests the next timelines of the reader, when Have is empty. It is empty on
	// the last page.
	NextPageToken string
	// FailedAcks holds the errors of SyncRequest.Acks. FailedAckCount is how many items failed; it
	// is larger than the length of FailedAcks if MaxBytes had no room for all of them.
	FailedAcks     []*tidemark.TimelineError
	FailedAckCount int
	// Position is the position of the result. A read with [SessionAt] of it shows at least as much.
	Position     tidemark.Position
	AppliedIndex uint64
	// Staleness is how old the answer may be: it has every write that was acknowledged longer ago.
	// It is 0 for linearizable reads.
	Staleness time.Duration
	// Endpoint is the address of the node that answered.
	Endpoint string
}

// SyncedTimeline is the news of one timeline.
//
// If Timeline.Last is before After and Diverged is nil, the timeline was deleted, and there are no
// messages. With [Local] or [Session], the node may also just be behind.
type SyncedTimeline struct {
	Timeline Timeline
	// Diverged is set if the device has messages that the timeline does not have, as after a
	// restore of older data. There are no messages then. Find the last equal message with
	// [Client.LastEqual], delete the later ones from the device, and sync from there.
	Diverged *tidemark.DivergedError
	// After is the SeqID that the request started from.
	After tidemark.SeqID
	// Messages are contiguous. They follow After unless Trimmed is set. They may be empty if other
	// timelines used up the budget.
	Messages []Message
	// PreviousDigest is the digest before the first of Messages. [Client.Verify] takes it.
	PreviousDigest tidemark.Digest
	// More reports whether the timeline has more messages after Messages.
	More bool
	// Trimmed is the SeqID at which Messages start if messages after After were trimmed, and 0
	// otherwise.
	Trimmed tidemark.SeqID
	// Cursor is the cursor of the reader with its unread count, if there is one. Messages do not
	// start before its Floor.
	Cursor Cursor
	// CaughtUp is set if Have.CatchUp has sent or left out an entry. Messages are not contiguous then, and More
	// is about the interval.
	CaughtUp *CaughtUp
}

// Sync returns what is new in many timelines, in one call with one budget of bytes. Pass at most
// one consistency; the default is that of the client. Sync is idempotent, because its
// acknowledgements only move cursors forward.
func (c *Client) Sync(ctx context.Context, request SyncRequest, consistency ...Consistency) (*Synced, error) {
	if err := checkUint32("limit", request.Limit); err != nil {
		return nil, err
	}
	if err := checkUint32("max_bytes", request.MaxBytes); err != nil {
		return nil, err
	}
	sent := request.request()
	sent.Consistency = c.requestConsistency(consistency...)
	kind := call{name: "Sync", write: len(request.Acks) > 0, repeatable: true, request: sent}
	maybe := false
	return do(ctx, c, kind, func(ctx context.Context, node *endpoint) (*Synced, error) {
		var reply syncReply
		err := node.conn.Invoke(ctx, pb.TimelineService_Sync_FullMethodName, sent, &reply, withMessages...)
		maybe = maybe || mayBeApplied(err)
		if err != nil {
			return nil, err
		}
		position, err := c.observeToken(reply.GetPosition())
		if err != nil {
			return nil, err
		}
		synced := &Synced{
			Timelines:     make([]SyncedTimeline, len(reply.timelines)),
			More:          reply.GetHasMore(),
			NextPageToken: reply.GetNextPageToken(),
			Position:      position,
			AppliedIndex:  reply.GetAppliedIndex(),
			Staleness:     stalenessOf(reply.GetStalenessMillis()),
			Endpoint:      node.address,

			FailedAcks:     timelineErrors(reply.GetFailedAcks(), maybe),
			FailedAckCount: int(reply.GetFailedAckCount()),
		}
		for i := range reply.timelines {
			synced.Timelines[i] = reply.timelines[i].synced()
		}
		return synced, nil
	})
}

func (r *SyncRequest) request() *pb.SyncRequest {
	request := &pb.SyncRequest{
		Reader:         string(r.Reader),
		Have:           make([]*pb.SyncPosition, len(r.Have)),
		Acks:           ackItems(r.Acks),
		PartialSuccess: len(r.Acks) > 0,
		MaxBytes:       uint32(r.MaxBytes),
		Limit:          uint32(r.Limit),
		PageToken:      r.PageToken,
	}
	for i := range r.Have {
		have := &r.Have[i]
		position := &pb.SyncPosition{
			Timeline: string(have.Timeline), Priority: pb.SyncPriority(have.Priority),
			Start: &pb.SyncPosition_AfterSeqId{AfterSeqId: uint64(have.After)},
		}
		if have.FromCursor {
			position.Start = &pb.SyncPosition_FromCursor{FromCursor: true}
		}
		position.Digests = verifyPoints(have.Digests)
		position.CatchUp = have.CatchUp.request()
		request.Have[i] = position
	}
	return request
}

func (t *syncReplyTimeline) synced() SyncedTimeline {
	synced := SyncedTimeline{
		Timeline:       timelineOf(t.GetTimeline()),
		After:          tidemark.SeqID(t.GetAfterSeqId()),
		Messages:       t.messages,
		PreviousDigest: digestOf(t.GetPreviousDigest()),
		More:           t.GetHasMore(),
		Trimmed:        tidemark.SeqID(t.GetTrimmedToSeqId()),
		CaughtUp:       caughtUpOf(t.GetCaughtUp(), t.messages),
	}
	if d := t.GetDiverged(); d != nil {
		synced.Diverged = &tidemark.DivergedError{
			EqualTo:   tidemark.SeqID(d.GetEqualToSeqId()),
			DiffersAt: tidemark.SeqID(d.GetDiffersAtSeqId()),
			Last:      synced.Timeline.Last,
		}
	}
	if cursor := t.GetCursor(); cursor != nil {
		synced.Cursor = cursorOf(cursor)
	}
	return synced
}

// SyncAll repeats [Client.Sync] until nothing is left. It yields one timeline at a time, and a
// timeline several times if its news does not fit into one call. It may include messages that are
// appended during the iteration.
//
// SyncAll advances the positions of request.Have, and their digests, with the messages it yields.
// It therefore yields no message twice, and detects a timeline that changes its history during the
// iteration. It yields a diverged timeline once and then skips it. Without Have, it covers all
// timelines in which the reader has a cursor.
//
// It acknowledges nothing: Acks and PageToken are not allowed. The consistency applies to the first
// call, and later calls show at least as much. An error ends the sequence.
func (c *Client) SyncAll(
	ctx context.Context, request SyncRequest, consistency ...Consistency,
) iter.Seq2[SyncedTimeline, error] {
	return func(yield func(SyncedTimeline, error) bool) {
		all := syncAll{c: c, request: request, consistency: consistency}
		if err := all.run(ctx, yield); err != nil {
			yield(SyncedTimeline{}, err)
		}
	}
}

type syncAll struct {
	c           *Client
	request     SyncRequest
	consistency []Consistency
}

func (a *syncAll) run(ctx context.Context, yield func(SyncedTimeline, error) bool) error {
	if len(a.request.Acks) > 0 || a.request.PageToken != "" {
		return tidemark.Invalid("acks", "and page_token are allowed with Sync, not with SyncAll")
	}
	have := slices.Clone(a.request.Have)
	if len(have) == 0 {
		var err error
		if have, err = a.ofReader(ctx); err != nil {
			return err
		}
	}
	for len(have) > 0 {
		part := have[:min(len(have), tidemark.MaxSyncPositions)]
		a.request.Have = part
		synced, err := a.c.Sync(ctx, a.request, a.consistency...)
		if err != nil {
			return err
		}
		mayBeBehind := a.c.options.chosen(a.consistency).kind != consistencyLinearizable
		if mayBeBehind {
			a.consistency = []Consistency{SessionAt(synced.Position)}
		}
		advance(part, synced, mayBeBehind)
		for i := range synced.Timelines {
			t := &synced.Timelines[i]
			news := len(t.Messages) > 0 || t.Diverged != nil || t.Timeline.Last < t.After || t.Trimmed > t.Timeline.Last
			if (news || t.CaughtUp != nil) && !yield(*t, nil) {
				return nil
			}
		}
		if synced.More && len(synced.Timelines) == 0 {
			return fmt.Errorf("Sync: %s reports more news but sends none", synced.Endpoint)
		}
		if !synced.More {
			have = have[len(part):]
		} else {
			have = withoutDiverged(have, synced)
		}
	}
	return nil
}

// withoutDiverged removes the timelines that have diverged. Their later messages do not follow what the caller has.
func withoutDiverged(have []Have, synced *Synced) []Have {
	diverged := map[tidemark.TimelineID]bool{}
	for i := range synced.Timelines {
		if t := &synced.Timelines[i]; t.Diverged != nil {
			diverged[t.Timeline.ID] = true
		}
	}
	return slices.DeleteFunc(have, func(h Have) bool { return diverged[h.Timeline] })
}

// ofReader returns the positions of the reader in all its timelines.
func (a *syncAll) ofReader(ctx context.Context) (have []Have, err error) {
	options := make([]ListOption, len(a.consistency))
	for i, consistency := range a.consistency {
		options[i] = consistency
	}
	for cursor, err := range a.c.ReaderCursors(ctx, a.request.Reader, options...) {
		if err != nil {
			return nil, err
		}
		have = append(have, Have{Timeline: cursor.Timeline, After: cursor.Delivered})
	}
	return have, nil
}

// advance moves the positions past the messages that arrived, and to the end of a timeline that was
// deleted. If the node may be behind, a timeline that ends before the position does not count as
// deleted.
func advance(have []Have, synced *Synced, mayBeBehind bool) {
	positions := make(map[tidemark.TimelineID]*Have, len(have))
	for i := range have {
		positions[have[i].Timeline] = &have[i]
	}
	for i := range synced.Timelines {
		t := &synced.Timelines[i]
		position, n := positions[t.Timeline.ID], len(t.Messages)
		if position == nil {
			continue
		}
		switch {
		case t.CaughtUp != nil && position.CatchUp != nil:
			t.CaughtUp.advance(position)
		case n > 0:
			last := &t.Messages[n-1]
			position.After, position.FromCursor = last.SeqID, false
			position.Digests = []Digest{{last.SeqID, last.Digest}}
		case t.Timeline.Last < t.After && !mayBeBehind:
			position.After, position.FromCursor, position.Digests = t.Timeline.Last, false, nil
		case t.After < t.Timeline.Last && max(t.Cursor.Floor, t.Trimmed) > t.After+1:
			// The messages before that are hidden from the reader, or trimmed.
			position.After, position.FromCursor = min(max(t.Cursor.Floor, t.Trimmed)-1, t.Timeline.Last), false
		}
	}
}
