package client

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Archive has the operations on the object store to which [tidemark.Policy.ArchiveAfter] moves old messages. Reads
// need none of them.
type Archive struct{ cluster *Cluster }

// Archive returns the operations on the archive. They go to the node that s is bound to, if any.
func (s *Cluster) Archive() *Archive { return &Archive{s} }

// Status returns what is archived, and how the archive works for the node that answers.
func (a *Archive) Status(ctx context.Context) (*pb.GetArchiveStatusResponse, error) {
	return doAt(ctx, a.cluster, call{name: "GetArchiveStatus"},
		func(ctx context.Context, node *endpoint) (*pb.GetArchiveStatusResponse, error) {
			return node.archive.GetArchiveStatus(ctx, &pb.GetArchiveStatusRequest{})
		})
}

// MemberArchive is the status of the archive at one member, or why there is none.
type MemberArchive struct {
	NodeID string
	Status *pb.GetArchiveStatusResponse
	Err    error
}

// memberPatience is how long Archive.Members waits for one member.
const memberPatience = 3 * time.Second

// Members asks each member for its Status. Each node has its own settings and credentials,
// so the archive may fail for some of them only.
func (a *Archive) Members(ctx context.Context) ([]MemberArchive, error) {
	// This node answers even if it can forward no call.
	first, err := a.Status(ctx)
	if err != nil {
		return nil, err
	}
	members, err := a.cluster.Members(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, memberPatience)
	defer cancel()
	all := make([]MemberArchive, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		answer := &all[i]
		switch answer.NodeID = m.GetNodeId(); {
		case answer.NodeID == first.GetNode().GetNodeId():
			answer.Status = first
		case !m.GetReachable():
			answer.Err = ErrMemberUnreachable
		default:
			at := a.cluster.atMember(answer.NodeID, members).Archive()
			asking.Go(func() { answer.Status, answer.Err = at.Status(ctx) })
		}
	}
	asking.Wait()
	return all, nil
}

// Verify reads the objects of the next runs of the timelines with a prefix, and recomputes their digest chains. Begin
// with an empty page token, and go on with that of each step until it is empty. Any node takes a token.
//
// The step lists the runs that are lost or damaged. An error says that Verify could not tell.
func (a *Archive) Verify(ctx context.Context, prefix, pageToken string) (*pb.ArchiveStep, error) {
	request := &pb.VerifyArchiveRequest{Prefix: prefix, PageToken: pageToken}
	return doAt(ctx, a.cluster, call{name: "VerifyArchive", slow: true},
		func(ctx context.Context, node *endpoint) (*pb.ArchiveStep, error) {
			reply, err := node.archive.VerifyArchive(ctx, request)
			return reply.GetStep(), err
		})
}

// Thaw brings the next runs of the timelines with a prefix back into the nodes' stores, in steps as [Archive.Verify]
// does. It leaves those that are lost or damaged, and refuses a timeline that a policy would archive again.
//
// It is idempotent. A step does not count the runs that a failed attempt has thawed.
func (a *Archive) Thaw(ctx context.Context, prefix, pageToken string) (*pb.ArchiveStep, error) {
	a.findLeader(ctx)
	request := &pb.ThawArchiveRequest{Prefix: prefix, PageToken: pageToken}
	return doAt(ctx, a.cluster, call{name: "ThawArchive", write: true, repeatable: true, slow: true},
		func(ctx context.Context, node *endpoint) (*pb.ArchiveStep, error) {
			reply, err := node.archive.ThawArchive(ctx, request)
			return reply.GetStep(), err
		})
}

// CollectOptions are those of [Archive.Collect].
type CollectOptions struct {
	// Grace is how long garbage must have waited; nil for the grace of the leader. A backup that is older than the
	// grace may lose archived messages.
	Grace *time.Duration
	// Progress is called after each answer, about once a second; may be nil.
	Progress func(*pb.CollectArchiveResponse)
}

// Collect lists all objects of the cluster, makes those garbage that no run has, and deletes the garbage whose grace
// is over. The leader does that by itself too, with shorter listings.
//
// A new leader begins the collection again, and counts from 0. It stops when ctx ends, and when the object store
// fails. The last answer is returned with an error too; it is nil if there was none.
func (a *Archive) Collect(ctx context.Context, o CollectOptions) (last *pb.CollectArchiveResponse, err error) {
	request := &pb.CollectArchiveRequest{CollectionId: rand.Text()}
	if o.Grace != nil {
		request.Grace = durationpb.New(*o.Grace)
	}
	for !last.GetDone() {
		reply, err := tend(ctx, a, "CollectArchive",
			func(ctx context.Context, node *endpoint) (*pb.CollectArchiveResponse, error) {
				return node.archive.CollectArchive(ctx, request)
			})
		if err != nil {
			return last, err
		}
		if last = reply; o.Progress != nil {
			o.Progress(reply)
		}
	}
	return last, nil
}

// Claim allows a restored, recovered or copied cluster to write to its archive. Until then it only reads there. Claim
// returns the name of the owner as which the cluster writes. It is idempotent.
func (a *Archive) Claim(ctx context.Context) (owner string, err error) {
	reply, err := tend(ctx, a, "ClaimArchive",
		func(ctx context.Context, node *endpoint) (*pb.ClaimArchiveResponse, error) {
			return node.archive.ClaimArchive(ctx, &pb.ClaimArchiveRequest{})
		})
	return reply.GetOwner(), err
}

// Adopt says that another owner is gone: one from which this cluster descends, or a silent one in its location. This
// cluster then deletes the objects of that owner which it does not need itself. Adopt includes [Archive.Claim], and is
// idempotent.
func (a *Archive) Adopt(ctx context.Context, owner string) error {
	_, err := tend(ctx, a, "AdoptArchive", func(ctx context.Context, node *endpoint) (*pb.AdoptArchiveResponse, error) {
		return node.archive.AdoptArchive(ctx, &pb.AdoptArchiveRequest{Owner: owner})
	})
	return err
}

// GiveUp gives up the run of an object that [Archive.Verify] has listed. Its entries read as lost from then on; see
// [tidemark.Revises.Lost]. That cannot be undone. An object that can be read is refused. It is idempotent.
func (a *Archive) GiveUp(ctx context.Context, object string) (*pb.GiveUpRunResponse, error) {
	return tend(ctx, a, "GiveUpRun", func(ctx context.Context, node *endpoint) (*pb.GiveUpRunResponse, error) {
		return node.archive.GiveUpRun(ctx, &pb.GiveUpRunRequest{Object: object})
	})
}

// findLeader comes before a write that takes long. At a follower, the client would give it up half done as soon as it
// learns who leads. If no node answers, the write says so.
func (a *Archive) findLeader(ctx context.Context) {
	if s := a.cluster; s.endpoint == "" && s.c.nodes.knownLeader() == nil {
		ctx, cancel := context.WithTimeout(ctx, leaderPatience)
		defer cancel()
		_, _ = s.Status(ctx)
	}
}

// tend makes a write that ends when the archive is unavailable. The leader has repeated its requests already, and
// each attempt would be another act in the audit trail.
func tend[R any](
	ctx context.Context, a *Archive, name string, attempt func(context.Context, *endpoint) (*R, error),
) (*R, error) {
	a.findLeader(ctx)
	var unavailable error
	reply, err := doAt(ctx, a.cluster, call{name: name, write: true, repeatable: true},
		func(ctx context.Context, node *endpoint) (*R, error) {
			reply, err := attempt(ctx, node)
			if err == nil {
				return reply, nil
			}
			if cause := understand(node.address, err).err; errors.Is(cause, tidemark.ErrArchiveUnavailable) {
				unavailable = fmt.Errorf("%s: %w", name, cause)
				return nil, nil
			}
			return nil, err
		})
	return reply, errors.Join(unavailable, err)
}
