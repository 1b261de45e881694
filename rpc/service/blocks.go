package service

import (
	"cmp"
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
)

// UpdateBlocks blocks and unblocks users for one user. Its outcome does not say whether anything has changed, because
// the caller may be one who must not list the blocks.
func (s *Service) UpdateBlocks(ctx context.Context, c *fsm.UpdateBlocks) (tidemark.Position, error) {
	if err := c.Validate(c.User); err != nil {
		return tidemark.Position{}, err
	}
	if err := s.guard.authorize(ctx, updatesBlocks(c.User)); err != nil {
		return tidemark.Position{}, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (tidemark.Position, error) {
		w, err := propose[fsm.AckResult](ctx, s.proposer, c.Encode())
		return w.Position, cmp.Or(err, w.Result.Err)
	})
}

func updatesBlocks(user tidemark.Principal) rule {
	return func(p *access.Permissions) error {
		if p.Principal() == user {
			return nil
		}
		return need(p, tidemark.VerbAppendAs, tidemark.TimelineID(tidemark.SettingsPrefix+user))
	}
}

// BlocksRequest asks for the users that a user has blocked.
type BlocksRequest struct {
	User        tidemark.Principal
	Consistency Consistency
}

// BlockList is the answer to a BlocksRequest.
type BlockList struct {
	tidemark.Blocks
	Shown
}

// ListBlocks returns all users that a user has blocked.
func (s *Service) ListBlocks(ctx context.Context, r *BlocksRequest) (list BlockList, err error) {
	if err := r.User.ValidateUser("user"); err != nil {
		return list, err
	}
	_, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, listsBlocks(r.User))
	if err != nil {
		return list, err
	}
	blocks, applied, err := s.store.Blocks(r.User)
	if err != nil {
		return list, err
	}
	return BlockList{blocks, s.gate.shown(&r.Consistency, applied, age)}, nil
}

// listsBlocks shows the blocks of another user only to a caller that can read them in a backup anyway.
func listsBlocks(user tidemark.Principal) rule {
	return func(p *access.Permissions) error {
		if p == access.Unrestricted || p.Principal() == user {
			return nil
		}
		if !p.OnCluster().Has(tidemark.VerbBackup) {
			return lacks(tidemark.VerbBackup, "on the cluster to list the blocks of another user")
		}
		return nil
	}
}
