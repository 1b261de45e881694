package measure

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
)

// Target is the cluster that is measured.
type Target struct {
	// Endpoints are the client addresses of the nodes, and HTTP the addresses at which the same
	// nodes serve their metrics, in the same order.
	Endpoints, HTTP []string
	// Prefix begins the names of all timelines. No timeline may have it before.
	Prefix string
	// Credentials sign in at all ports.
	Credentials signin.Credentials `json:"-"`
}

// Validate returns an error unless there is an HTTP address for each endpoint.
func (t *Target) Validate() error {
	if len(t.Endpoints) == 0 || len(t.HTTP) != len(t.Endpoints) {
		return tidemark.Invalid("http", "must name as many addresses as endpoints: %d, not %d", len(t.Endpoints),
			len(t.HTTP))
	}
	return nil
}

// Timeline is the n-th timeline.
func (t *Target) Timeline(n int) tidemark.TimelineID {
	return tidemark.TimelineID(fmt.Sprintf("%s/%d", t.Prefix, n))
}

// Node is a node that is measured by itself.
type Node struct {
	Endpoint, HTTP string
	Leads          bool
}

// Role is leader or follower.
func (n Node) Role() string {
	if n.Leads {
		return "leader"
	}
	return "follower"
}

// AskTimeout bounds the search for the leader.
const AskTimeout = 10 * time.Second

// LeaderAndFollower returns the leader and, after it, one follower if there is one.
func (t *Target) LeaderAndFollower(ctx context.Context, c *client.Client) ([]Node, error) {
	ctx, cancel := context.WithTimeout(ctx, AskTimeout)
	defer cancel()
	var leader, follower []Node
	for i, endpoint := range t.Endpoints {
		status, err := c.Cluster().At(endpoint).Status(ctx)
		switch {
		case err != nil:
			return nil, err
		case status.GetLeaderId() == "":
			return nil, tidemark.ErrNoLeader
		case status.GetLeaderId() == status.GetNodeId():
			leader = []Node{{endpoint, t.HTTP[i], true}}
		default:
			follower = []Node{{endpoint, t.HTTP[i], false}}
		}
	}
	if len(leader) == 0 {
		return nil, errors.New("the leader is not among the endpoints")
	}
	return append(leader, follower...), nil
}
