package age

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"tidemark/internal/testbed/localcluster"
	pb "tidemark/rpc/tidemarkv1"
)

// joinStep is the length of the loads that follow each other until a new node votes.
const joinStep = 2 * time.Second

// Join is what it costs to add a node under full load.
type Join struct {
	// Took is the time from its start until it was a voter.
	Took time.Duration
	// PerSecond is the rate of appends meanwhile, and Slowest the time of the slowest one.
	PerSecond float64
	Slowest   time.Duration
}

// join adds a node, and removes it again.
func (c *cluster) join(ctx context.Context) (*Join, error) {
	c.say("%s store, a fourth node joins", Aged)
	node, err := c.nodes.Join()
	if err != nil {
		return nil, err
	}
	node.Args = append(node.Args, c.ServeFlags...)
	ctx, cancel := context.WithTimeout(ctx, 6*patience)
	defer cancel()
	if err := node.Start(); err != nil {
		return nil, err
	}
	j, err := c.loadUntilVoter(ctx, node)
	if err != nil {
		return nil, err
	}
	c.say("  after %v, at %.0f appends/s", j.Took.Round(time.Second), j.PerSecond)
	if _, err := c.client.Cluster().RemoveMember(ctx, node.ID); err != nil {
		return nil, err
	}
	c.nodes.Nodes = c.nodes.Nodes[:clusterNodes]
	return j, errors.Join(node.Kill(), os.RemoveAll(node.DataDir))
}

func (c *cluster) loadUntilVoter(ctx context.Context, node *localcluster.Node) (*Join, error) {
	j := &Join{}
	begin := time.Now()
	calls := int64(0)
	for {
		step, err := c.fullLoad(ctx, joinStep, c.appendTo(TimeOrdered))
		if err != nil {
			return nil, err
		}
		calls += step.Calls
		j.Slowest = max(j.Slowest, step.Latency.Max)
		members, err := c.client.Cluster().Members(ctx)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(members, func(m *pb.Member) bool {
			return m.GetNodeId() == node.ID && m.GetRole() == pb.MemberRole_MEMBER_ROLE_VOTER
		}) {
			j.Took = time.Since(begin)
			j.PerSecond = float64(calls) / j.Took.Seconds()
			return j, nil
		}
	}
}
