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
	return func(yield func(tidemark.KeptDeletion, error) bool) {
		request := &pb.ListParticipantsRequest{
			By: &pb.ListParticipantsRequest_Timeline{Timeline: string(timeline)}, KeptDeletions: true,
			PageSize: tidemark.MaxListItems, Consistency: c.requestConsistency(consistency...),
		}
		for {
			kind := call{name: "ListParticipants"}
			reply, err := ask(ctx, c, kind, pb.TimelineServiceClient.ListParticipants, request)
			if err != nil {
				yield(tidemark.KeptDeletion{}, err)
				return
			}
			for _, d := range reply.GetKeptDeletions() {
				if !yield(keptDeletionOf(d), nil) {
					return
				}
			}
			if request.PageToken = reply.GetNextPageToken(); request.PageToken == "" {
				return
			}
			request.Consistency = atLeast(reply.GetPosition())
		}
	}
}

func keptDeletionOf(d *pb.KeptDeletion) tidemark.KeptDeletion {
	return tidemark.KeptDeletion{
		User:          tidemark.Principal(d.GetUser()),
		Floor:         tidemark.SeqID(d.GetFloorSeqId()),
		HiddenBefore:  tidemark.SeqID(d.GetHiddenBeforeSeqId()),
		RemovedBefore: tidemark.SeqID(d.GetRemovedBeforeSeqId()),
	}
}
