package selftest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	statusPause = time.Second
	// statusTimeout is longer than the two seconds that a node waits for members that it cannot reach.
	statusTimeout = 5 * time.Second
)

// watchStatus asks for a status every second, and passes each answer to take. The calls overlap, because a status is
// slow during a partition.
func (r *run) watchStatus(ctx context.Context, c *client.Client, take func(*pb.StatusResponse)) {
	var calls sync.WaitGroup
	defer calls.Wait()
	for {
		calls.Go(func() {
			if status, err := statusOf(ctx, c); err == nil {
				take(status)
			}
		})
		if !pause.For(ctx, statusPause) {
			return
		}
	}
}

func statusOf(ctx context.Context, c *client.Client) (*pb.StatusResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	return c.Cluster().Status(ctx)
}

// learn takes the leader and the members from a status, and begins to test each new member.
func (r *run) learn(status *pb.StatusResponse) {
	if !r.checkHistory(historyOf(status)) {
		return
	}
	r.roster.learnLeader(status)
	r.roster.learnStart(status)
	r.roster.learnMembers(status, func(ctx context.Context, m *member) {
		r.observers.Go(func() { r.attend(ctx, m) })
	})
}

// historyOf returns a zero cluster for a node that belongs to none.
func historyOf(status *pb.StatusResponse) tidemark.History {
	cluster, _ := tidemark.ParseClusterID("cluster_id", status.GetClusterId())
	return tidemark.History{Cluster: cluster, Epoch: status.GetEpoch()}
}

// checkHistory voids the run if an answer is of another history than the earlier ones.
func (r *run) checkHistory(h tidemark.History) bool {
	first, same := r.roster.compareHistory(h)
	if !same {
		r.void("the cluster was restored or recovered, or an address leads to another one: it was %s, and is %s",
			first, h)
	}
	return same
}

// attend tests one member until ctx ends, at whatever address it has.
func (r *run) attend(ctx context.Context, m *member) {
	for {
		visit, leave := context.WithCancel(ctx)
		tail := r.newFollower(m.id)
		if c := r.reach(visit, m, leave, tail); c != nil {
			r.visit(visit, leave, c, m, tail)
			c.Close()
		}
		leave()
		if !pause.For(ctx, retryPause) {
			return
		}
	}
}

// reach returns a client that calls only the member, or nil. The roster calls leave if the member moves.
func (r *run) reach(ctx context.Context, m *member, leave context.CancelFunc, tail *follower) *client.Client {
	observer := client.WithObserver(func(a client.Attempt) {
		// The member's other tail is canceled whenever it is due to continue.
		if a.Operation == "Tail" && !canceled(a.Err) {
			r.observeTail(m.id, a.Err)
			tail.streamFailed()
		}
	})
	var problem error
	for _, address := range r.roster.addressesOf(m, r.Endpoints, leave) {
		c, err := r.Connect([]string{address}, client.WithoutDiscovery(), observer)
		if err == nil {
			if _, err = r.identify(ctx, c, m); err == nil {
				return c
			}
			c.Close()
		}
		if problem == nil && ctx.Err() == nil {
			problem = err
			r.roster.hinder(m, err)
		}
	}
	return nil
}

func canceled(err error) bool {
	return errors.Is(err, context.Canceled) || grpcstatus.Code(err) == codes.Canceled
}

var errOtherNode = errors.New("another node answers at its address")

// identify returns the status of the node that a client calls, if that node is the member.
func (r *run) identify(ctx context.Context, c *client.Client, m *member) (*pb.StatusResponse, error) {
	status, err := statusOf(ctx, c)
	if err != nil {
		return nil, err
	}
	if _, same := r.roster.compareHistory(historyOf(status)); !same || status.GetNodeId() != m.id {
		return nil, fmt.Errorf("%w %s: %s of cluster %s",
			errOtherNode, c.Endpoints()[0], status.GetNodeId(), status.GetClusterId())
	}
	return status, nil
}

// visit tests a member through one client until ctx ends. It calls leave if the client reaches another node.
// tail is the member's lasting tail.
func (r *run) visit(ctx context.Context, leave context.CancelFunc, c *client.Client, m *member, tail *follower) {
	var calls sync.WaitGroup
	defer calls.Wait()
	calls.Go(func() {
		r.watchStatus(ctx, c, func(status *pb.StatusResponse) {
			if r.learn(status); status.GetNodeId() != m.id {
				leave()
			}
		})
	})
	calls.Go(func() { r.read(ctx, c, m, tail) })
	calls.Go(func() { r.repeat(ctx, c, m.id) })
	calls.Go(func() { tail.run(ctx, c, lasting) })
	resuming := r.newFollower(m.id)
	calls.Go(func() { resuming.run(ctx, c, resumePause) })
	select {
	case <-ctx.Done():
	case <-r.checking:
		if !r.checkMember(ctx, c, m, tail, resuming) {
			leave()
		}
	}
}
