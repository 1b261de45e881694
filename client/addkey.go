package client

import (
	"context"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// AddKey is [Access.CreateKey] for a key that was made earlier, by [tidemark.NewAPIKey]. hash is its
// [tidemark.HashAPIKey].
func (a *Access) AddKey(
	ctx context.Context, name string, p tidemark.Principal, hash tidemark.KeyHash, lifetime time.Duration,
) (AccessChanged, error) {
	key := &pb.CreateKey{Name: name, Principal: string(p), Hash: hash[:], Lifetime: optionalDuration(lifetime)}
	return a.change(ctx, &pb.ChangeAccessRequest{Change: &pb.ChangeAccessRequest_CreateKey{CreateKey: key}})
}
