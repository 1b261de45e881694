package client

import (
	"context"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// UpdateBlocks blocks and unblocks 1 to 100 users for one user, all or none; see docs/build/blocking.md. It is
// idempotent. The caller is that user, or has the verb append-as on the user's settings. A change that would leave more
// than [tidemark.MaxBlocks] users blocked fails with [tidemark.ErrInvalid].
func (c *Client) UpdateBlocks(
	ctx context.Context, user tidemark.Principal, change tidemark.BlockChange,
) (tidemark.Position, error) {
	if err := change.Validate(user); err != nil {
		return tidemark.Position{}, err
	}
	request := &pb.UpdateBlocksRequest{User: string(user), Block: names(change.Block), Unblock: names(change.Unblock)}
	kind := call{name: "UpdateBlocks", write: true, repeatable: true}
	reply, err := ask(ctx, c, kind, pb.TimelineServiceClient.UpdateBlocks, request)
	if err != nil {
		return tidemark.Position{}, err
	}
	return positionOf(reply), nil
}

// ListBlocks returns all users that a user has blocked. The caller is that user, or has the verb backup. Pass at most
// one consistency.
func (c *Client) ListBlocks(
	ctx context.Context, user tidemark.Principal, consistency ...Consistency,
) (tidemark.Blocks, error) {
	request := &pb.ListBlocksRequest{User: string(user), Consistency: c.requestConsistency(consistency...)}
	reply, err := ask(ctx, c, call{name: "ListBlocks"}, pb.TimelineServiceClient.ListBlocks, request)
	if err != nil {
		return tidemark.Blocks{}, err
	}
	return tidemark.Blocks{Version: reply.GetVersion(), Users: ids[tidemark.Principal](reply.GetUsers())}, nil
}
