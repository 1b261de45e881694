package client

import (
	"context"
	"iter"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Timeline returns the head of a timeline. Its error wraps [tidemark.ErrTimelineNotFound] if there
// is none. Pass at most one consistency; the default is that of the client.
func (c *Client) Timeline(
	ctx context.Context, timeline tidemark.TimelineID, consistency ...Consistency,
) (Timeline, error) {
	request := &pb.GetTimelineRequest{Timeline: string(timeline), Consistency: c.requestConsistency(consistency...)}
	reply, err := ask(ctx, c, call{name: "GetTimeline"}, pb.TimelineServiceClient.GetTimeline, request)
	return timelineOf(reply.GetTimeline()), err
}

// Timelines yields the heads of the timelines whose ids begin with prefix, in byte order of the
// ids. An empty prefix selects all. An error ends the sequence. Pass at most one consistency; the
// default is that of the client.
func (c *Client) Timelines(ctx context.Context, prefix string, consistency ...Consistency) iter.Seq2[Timeline, error] {
	return paged(c.options.chosen(consistency), func(token string, at Consistency) (listPage[Timeline], error) {
		reply, err := c.listTimelines(ctx, &pb.ListTimelinesRequest{
			Prefix: prefix, PageSize: tidemark.MaxListItems, PageToken: token, Consistency: c.requestConsistency(at),
		})
		return listPageOf(reply, convert(reply.GetTimelines(), timelineOf)), err
	})
}

func (c *Client) listTimelines(
	ctx context.Context, request *pb.ListTimelinesRequest,
) (*pb.ListTimelinesResponse, error) {
	return ask(ctx, c, call{name: "ListTimelines"}, pb.TimelineServiceClient.ListTimelines, request)
}

// TopTimelines returns the first n of the timelines that Timelines would yield, in another order. n is at most
// [tidemark.MaxListItems]. The node looks at every timeline with the prefix. It returns fewer than n if their
// attributes do not fit into one answer.
func (c *Client) TopTimelines(
	ctx context.Context, prefix string, order pb.TimelineOrder, n uint32, consistency ...Consistency,
) (timelines []Timeline, err error) {
	request := &pb.ListTimelinesRequest{
		Prefix: prefix, Order: order, PageSize: n, Consistency: c.requestConsistency(consistency...),
	}
	reply, err := ask(ctx, c, call{name: "ListTimelines", blameless: true}, pb.TimelineServiceClient.ListTimelines,
		request)
	return convert(reply.GetTimelines(), timelineOf), err
}

// CountTimelines returns how many timelines Timelines would yield.
func (c *Client) CountTimelines(ctx context.Context, prefix string, consistency ...Consistency) (uint64, error) {
	request := &pb.ListTimelinesRequest{
		Prefix: prefix, CountOnly: true, Consistency: c.requestConsistency(consistency...),
	}
	reply, err := c.listTimelines(ctx, request)
	return reply.GetCount(), err
}

// UpdateTimeline sets attributes of a timeline and removes others. It creates the timeline if it
// does not exist, and returns its head. No key may be in both set and remove. UpdateTimeline is
// idempotent.
//
// The client gives up an attempt that takes too long and makes another. While the cluster has no
// leader, an attempt that was given up can still take effect some seconds later, and undo a later
// call.
func (c *Client) UpdateTimeline(
	ctx context.Context, timeline tidemark.TimelineID, set map[string]string, remove ...string,
) (Timeline, error) {
	request := &pb.UpdateTimelineRequest{Timeline: string(timeline), Set: set, Remove: remove}
	kind := call{name: "UpdateTimeline", write: true, repeatable: true}
	reply, err := ask(ctx, c, kind, pb.TimelineServiceClient.UpdateTimeline, request)
	return timelineOf(reply.GetTimeline()), err
}

// DeleteTimeline deletes a timeline with all its entries, and returns its last head. A later append
// creates the timeline again and continues after its last SeqID. If expected is given, the call
// fails with a [*tidemark.SequenceConflictError] unless expected is the last SeqID.
//
// After an unknown outcome, a retry may find that the timeline is gone
// ([tidemark.ErrTimelineNotFound]) or was created again. Pass expected to avoid deleting the new
// one.
func (c *Client) DeleteTimeline(
	ctx context.Context, timeline tidemark.TimelineID, expected ...tidemark.SeqID,
) (Timeline, error) {
	request := &pb.DeleteTimelineRequest{Timeline: string(timeline)}
	if len(expected) > 0 {
		request.ExpectedLastSeqId = (*uint64)(&expected[0])
	}
	kind := call{name: "DeleteTimeline", write: true}
	reply, err := ask(ctx, c, kind, pb.TimelineServiceClient.DeleteTimeline, request)
	return timelineOf(reply.GetTimeline()), err
}
