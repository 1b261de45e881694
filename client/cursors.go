package client

import (
	"context"
	"iter"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// AckItem says how far a reader is in one timeline. 0 leaves a mark unchanged, and so does a value
// below the current one.
type AckItem struct {
	Timeline tidemark.TimelineID
	// Delivered and Read are the last SeqIDs that the reader has received and read, at most the
	// last SeqID of the timeline. Read implies Delivered.
	Delivered, Read tidemark.SeqID
	// Floor is the first SeqID that the reader may see, at most one more than the last SeqID of the
	// timeline. It is for readers who joined late or cleared their history. Reads with [As], Sync
	// and unread counts respect it.
	Floor tidemark.SeqID
	// MainRead raises the read mark as Read does, but leaves the replies in collapsed threads unread.
	MainRead tidemark.SeqID
}

// Ack moves cursors of a reader forward. It takes 1 to 1,024 items, each for a different timeline,
// and returns their cursors in the same order. It is idempotent.
//
// If some items fail, for example because a timeline was deleted, Ack applies the others and
// returns their cursors with a [*PartialError].
func (c *Client) Ack(ctx context.Context, reader tidemark.ReaderID, items ...AckItem) ([]Cursor, error) {
	return c.ack(ctx, &pb.AckRequest{Reader: string(reader), Items: ackItems(items)})
}

// RewindItem sets the marks of a reader in one timeline. nil leaves a mark unchanged, except that
// Read never exceeds Delivered. A pointer to 0 clears the mark.
type RewindItem struct {
	Timeline               tidemark.TimelineID
	Delivered, Read, Floor *tidemark.SeqID
}

// Rewind sets cursors of a reader to the given values, even backwards: to mark messages as unread,
// or to show the history again. Items fail independently, as in [Client.Ack]. An acknowledgement
// from another device at the same time may take effect before or after it.
//
// A failed attempt is not repeated if it may have been applied. The error then wraps
// [tidemark.ErrOutcomeUnknown].
func (c *Client) Rewind(ctx context.Context, reader tidemark.ReaderID, items ...RewindItem) ([]Cursor, error) {
	request := &pb.AckRequest{Reader: string(reader), Rewind: true}
	for _, item := range items {
		request.Items = append(request.Items, &pb.AckItem{
			Timeline:       string(item.Timeline),
			DeliveredSeqId: (*uint64)(item.Delivered),
			ReadSeqId:      (*uint64)(item.Read),
			FloorSeqId:     (*uint64)(item.Floor),
		})
	}
	return c.ack(ctx, request)
}

func (c *Client) ack(ctx context.Context, request *pb.AckRequest) ([]Cursor, error) {
	kind := call{name: "Ack", write: true, repeatable: !request.GetRewind()}
	request.PartialSuccess = true
	var failed []*tidemark.TimelineError
	maybe := false
	cursors, err := do(ctx, c, kind, func(ctx context.Context, node *endpoint) ([]Cursor, error) {
		reply, err := node.timelines.Ack(ctx, request)
		maybe = maybe || mayBeApplied(err)
		if err != nil {
			return nil, err
		}
		if _, err := c.observeToken(reply.GetPosition()); err != nil {
			return nil, err
		}
		failed = timelineErrors(reply.GetFailed(), maybe)
		return cursorsOf(reply.GetCursors()), nil
	})
	if err != nil {
		return nil, err
	}
	return cursors, partialError(failed)
}

// DeleteCursors removes the cursors of a reader in 1 to 1,024 timelines, and returns how many
// existed. Retention policies no longer wait for the reader there, and ReaderCursors no longer
// lists the timelines. An acknowledgement creates a new cursor without the former marks.
// DeleteCursors is idempotent. The own cursor of a participant is its dialog, which lasts until its
// removal: to delete it fails with [tidemark.ErrInvalid].
func (c *Client) DeleteCursors(
	ctx context.Context, reader tidemark.ReaderID, timelines ...tidemark.TimelineID,
) (int, error) {
	request := &pb.DeleteCursorsRequest{Reader: string(reader), Timelines: names(timelines)}
	kind := call{name: "DeleteCursors", write: true, repeatable: true}
	reply, err := ask(ctx, c, kind, pb.TimelineServiceClient.DeleteCursors, request)
	return int(reply.GetDeleted()), err
}

func ackItems(items []AckItem) []*pb.AckItem {
	out := make([]*pb.AckItem, len(items))
	for i, item := range items {
		out[i] = &pb.AckItem{Timeline: string(item.Timeline), MainReadSeqId: uint64(item.MainRead)}
		if item.Delivered > 0 {
			out[i].DeliveredSeqId = proto.Uint64(uint64(item.Delivered))
		}
		if item.Read > 0 {
			out[i].ReadSeqId = proto.Uint64(uint64(item.Read))
		}
		if item.Floor > 0 {
			out[i].FloorSeqId = proto.Uint64(uint64(item.Floor))
		}
	}
	return out
}

// ListOption is an option of a listing of cursors. Every [Consistency] is a ListOption.
type ListOption interface {
	applyList(*pb.ListCursorsRequest, *Consistency)
}

type listOption func(*pb.ListCursorsRequest)

func (f listOption) applyList(r *pb.ListCursorsRequest, _ *Consistency) { f(r) }

func (c Consistency) applyList(_ *pb.ListCursorsRequest, chosen *Consistency) { *chosen = c }

// ReadAtLeast selects the cursors whose Read mark is at least seq: the readers who have read that
// message. It is for listings by timeline.
func ReadAtLeast(seq tidemark.SeqID) ListOption {
	return listOption(func(r *pb.ListCursorsRequest) { r.ReadAtLeast = uint64(seq) })
}

// WithPreviews gives each cursor a [Preview], so one listing is enough to draw a list of conversations. It is for
// listings by reader.
func WithPreviews() ListOption {
	return listOption(func(r *pb.ListCursorsRequest) { r.WithPreviews = true })
}

// TimelineCursors yields the cursors of a timeline, in byte order of the readers. An error ends the
// sequence.
func (c *Client) TimelineCursors(
	ctx context.Context, timeline tidemark.TimelineID, opts ...ListOption,
) iter.Seq2[Cursor, error] {
	return c.cursors(ctx, &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Timeline{Timeline: string(timeline)}}, opts)
}

// ReaderCursors yields the cursors of a reader, in the order in which the timelines were created.
// An error ends the sequence.
func (c *Client) ReaderCursors(
	ctx context.Context, reader tidemark.ReaderID, opts ...ListOption,
) iter.Seq2[Cursor, error] {
	return c.cursors(ctx, &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Reader{Reader: string(reader)}}, opts)
}

// Conversations yields the cursors of a reader with their unread counts, the timeline with the
// newest message first. It is what a chat app shows as its list of conversations. A timeline that
// gets a message during the iteration may be missing. An error ends the sequence.
func (c *Client) Conversations(
	ctx context.Context, reader tidemark.ReaderID, opts ...ListOption,
) iter.Seq2[Cursor, error] {
	return c.cursors(ctx, &pb.ListCursorsRequest{
		By: &pb.ListCursorsRequest_Reader{Reader: string(reader)}, Order: pb.CursorOrder_CURSOR_ORDER_ACTIVITY,
	}, opts)
}

// CursorsIn returns the cursors of a reader in up to 1,000 timelines, in the same order, with their
// unread counts. Where the reader has no cursor, the result has one without marks. If some of the
// timelines do not exist, CursorsIn returns the cursors in the others with a [*PartialError].
func (c *Client) CursorsIn(
	ctx context.Context, reader tidemark.ReaderID, timelines []tidemark.TimelineID, consistency ...Consistency,
) ([]Cursor, error) {
	if len(timelines) == 0 {
		return nil, nil
	}
	request := &pb.ListCursorsRequest{
		By:          &pb.ListCursorsRequest_Reader{Reader: string(reader)},
		Timelines:   names(timelines),
		Consistency: c.requestConsistency(consistency...),
	}
	reply, err := c.listCursors(ctx, request)
	if err != nil {
		return nil, err
	}
	return cursorsOf(reply.GetCursors()), partialError(timelineErrors(reply.GetFailed(), false))
}

// CountCursors returns how many cursors TimelineCursors would yield.
func (c *Client) CountCursors(ctx context.Context, timeline tidemark.TimelineID, opts ...ListOption) (uint64, error) {
	request := &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Timeline{Timeline: string(timeline)}, CountOnly: true}
	request.Consistency = c.requestConsistency(c.options.applyList(request, opts))
	reply, err := c.listCursors(ctx, request)
	return reply.GetCount(), err
}

func (defaults *options) applyList(request *pb.ListCursorsRequest, opts []ListOption) Consistency {
	chosen := defaults.consistency
	for _, option := range opts {
		option.applyList(request, &chosen)
	}
	return chosen
}

func (c *Client) listCursors(ctx context.Context, request *pb.ListCursorsRequest) (*pb.ListCursorsResponse, error) {
	return ask(ctx, c, call{name: "ListCursors"}, pb.TimelineServiceClient.ListCursors, request)
}

func (c *Client) cursors(
	ctx context.Context, first *pb.ListCursorsRequest, opts []ListOption,
) iter.Seq2[Cursor, error] {
	return paged(c.options.applyList(first, opts), func(token string, at Consistency) (listPage[Cursor], error) {
		request := proto.CloneOf(first)
		request.PageSize, request.PageToken = tidemark.MaxListItems, token
		request.Consistency = c.requestConsistency(at)
		reply, err := c.listCursors(ctx, request)
		cursors := cursorsOf(reply.GetCursors())
		for i, given := range reply.GetCursors() {
			if cursors[i].Preview, err = previewOf(given.GetPreview()); err != nil {
				return listPageOf(reply, cursors[:i]), err
			}
		}
		return listPageOf(reply, cursors), err
	})
}

func cursorsOf(cursors []*pb.Cursor) []Cursor {
	out := make([]Cursor, len(cursors))
	for i, cursor := range cursors {
		out[i] = cursorOf(cursor)
	}
	return out
}

func previewOf(p *pb.Preview) (*Preview, error) {
	if p == nil {
		return nil, nil
	}
	newest, err := embeddedMessage(p.GetNewest())
	return &Preview{Newest: newest, Attributes: p.GetAttributes(), Role: tidemark.ParticipantRole(p.GetRole())}, err
}
