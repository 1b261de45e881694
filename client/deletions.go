package client

import (
	"context"
	"iter"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// KeptDeletions yields what users have deleted of a timeline that they have left, also if they have joined again. It
// needs the verb ack-any. An error ends the sequence.
func (c *Client) KeptDeletions(
	ctx context.Context, timeline tidemark.TimelineID, consistency ...Consistency,
) iter.Seq2[tidemark.KeptDeletion, error] {
	first := c.options.chosen(consistency)
	return paged(first, func(token string, at Consistency) (listPage[tidemark.KeptDeletion], error) {
		reply, err := c.listParticipants(ctx, &pb.ListParticipantsRequest{
			By: &pb.ListParticipantsRequest_Timeline{Timeline: string(timeline)}, KeptDeletions: true,
			PageSize: tidemark.MaxListItems, PageToken: token, Consistency: c.requestConsistency(at),
		})
		return listPageOf(reply, convert(reply.GetKeptDeletions(), keptDeletionOf)), err
	})
}

func keptDeletionOf(d *pb.KeptDeletion) tidemark.KeptDeletion {
	return tidemark.KeptDeletion{
		User:          tidemark.Principal(d.GetUser()),
		Floor:         tidemark.SeqID(d.GetFloorSeqId()),
		HiddenBefore:  tidemark.SeqID(d.GetHiddenBeforeSeqId()),
		RemovedBefore: tidemark.SeqID(d.GetRemovedBeforeSeqId()),
	}
}
