package rush

import (
	"context"
	"fmt"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/measure"
)

// blocksOfUser is how many users each one blocks in the mode Blocks. They are strangers, so all messages still arrive,
// and each look-up passes the whole set.
const blocksOfUser = 100

// measureBlocks comes last, because its blocks stay.
func (r *run) measureBlocks() error {
	f := r.fleet
	sdk, err := r.deployed.Credentials.Client(r.deployed.Endpoints)
	if err != nil {
		return err
	}
	defer sdk.Close()
	if err := f.block(f.ctx, sdk, r.progress("blocking strangers", r.Users)); err != nil {
		return fmt.Errorf("blocking strangers: %w", err)
	}
	plan := measure.Plan{Target: r.deployed.Target, Timeout: fillTimeout, Progress: r.Progress}
	if err := plan.AwaitCompactions(f.ctx, compactionTime); err != nil {
		return err
	}
	if err := f.settle(); err != nil {
		return err
	}
	r.Seed++ // as for Released
	return r.measureMode(Blocks)
}

func (p *population) block(ctx context.Context, sdk *client.Client, progress func(int)) error {
	return measure.InParallel(ctx, joiners, upTo(p.Users, progress), func(ctx context.Context, user int) error {
		ctx, cancel := context.WithTimeout(ctx, fillTimeout)
		defer cancel()
		var change tidemark.BlockChange
		for n := range blocksOfUser {
			change.Block = append(change.Block, tidemark.Principal(p.user(p.Users+user*blocksOfUser+n)))
		}
		_, err := sdk.UpdateBlocks(ctx, tidemark.Principal(p.user(user)), change)
		return err
	})
}

// listBlocks asks for the user's blocks if a sync has shown another version.
func (p *phone) listBlocks() {
	if p.blocksListed >= p.blocksVersion || p.link.busy[listingBlocks] {
		return
	}
	p.ask(&pb.DeviceFrame{Request: &pb.DeviceFrame_ListBlocks{ListBlocks: &pb.ListBlocksRequest{User: p.name}}},
		question{kind: listingBlocks, answered: func(f *pb.GatewayFrame) {
			p.blocksListed = f.GetListBlocks().GetVersion()
		}})
}
