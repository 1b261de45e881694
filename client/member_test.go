package client_test

import (
	"context"
	"errors"
	"io"
	"maps"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/wire"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/balancer"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// served records which nodes have done the work of which calls.
type served struct {
	mu    sync.Mutex
	nodes map[string]map[string]bool
}

func (s *served) add(what, id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.nodes[what] == nil {
		s.nodes[what] = map[string]bool{}
	}
	s.nodes[what][id] = true
}

func (s *served) of(what string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.nodes[what]))
}

// startObserved starts three nodes. With shared, all advertise the address of the balancer.
func startObserved(t *testing.T, shared bool) (*rpctest.Cluster, *served) {
	s := &served{nodes: map[string]map[string]bool{}}
	observe := func(id string, o *rpc.Options) {
		o.ServerOptions = append(o.ServerOptions, grpc.ChainUnaryInterceptor(
			func(ctx context.Context, req any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
				if erase, ok := req.(*pb.EraseRequest); ok && erase.GetBefore() > 0 {
					s.add("erase", id)
				} else if audit, ok := req.(*pb.AuditRequest); ok && audit.GetPart() != nil {
					s.add("audit", id)
				}
				return handle(ctx, req)
			}), grpc.ChainStreamInterceptor(
			func(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
				s.add(info.FullMethod, id)
				return handle(srv, stream)
			}))
	}
	return rpctest.Start(t, 3, rpctest.Options{Server: observe, Raft: func(_ string, cfg *raftnode.Config) {
		if shared {
			cfg.ClientAddress = balancer.Address
		}
	}}), s
}

// withoutNames drops the name of the member from each call, as a proxy may.
var withoutNames = client.WithDialOptions(grpc.WithChainUnaryInterceptor(func(
	ctx context.Context, method string, request, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	md, _ := metadata.FromOutgoingContext(ctx)
	md.Delete(wire.MemberKey)
	return invoke(metadata.NewOutgoingContext(ctx, md), method, request, reply, cc, options...)
}))

var allNodes = []string{"n1", "n2", "n3"}

func TestEachMemberIsAskedThroughOneAddress(t *testing.T) {
	t.Parallel()
	for name, shared := range map[string]bool{"they advertise it": true, "they advertise others": false} {
		bubble.Subtest(t, name, func(t *testing.T) { testEachMemberIsAskedThroughOneAddress(t, shared) })
	}
}

func testEachMemberIsAskedThroughOneAddress(t *testing.T, shared bool) {
	cluster, served := startObserved(t, shared)
	entry, other, ctx := cluster.Followers()[0], cluster.Followers()[1], testContext(t)
	c := dialBalancer(t, balancer.New(t, entry.Address))
	mustAppend(t, c, draft("first"))
	operator := c.Cluster()
	if _, err := operator.Erase(ctx, nil); err != nil || !slices.Equal(served.of("erase"), allNodes) {
		t.Errorf("%v have erased: %v", served.of("erase"), err)
	}
	if _, err := operator.AtMember(other.ID).Backup(ctx, io.Discard); err != nil ||
		!slices.Equal(served.of(pb.ClusterService_Backup_FullMethodName), []string{other.ID}) {
		t.Errorf("%v have sent the backup of %s: %v", served.of(pb.ClusterService_Backup_FullMethodName), other.ID, err)
	}
	archives, err := operator.Archive().Members(ctx)
	if err != nil || len(archives) != 3 {
		t.Fatalf("the archive of each member: %v, %v", archives, err)
	}
	for _, a := range archives {
		if a.Status.GetNode().GetNodeId() != a.NodeID {
			t.Errorf("the archive of %s: %v, %v", a.NodeID, a.Status, a.Err)
		}
	}
	if _, err := operator.AtMember("n9").Status(ctx); !errors.Is(err, tidemark.ErrMemberNotFound) {
		t.Errorf("the status of a stranger: %v", err)
	}
	// The leader, and the node that has the client's connection.
	for _, node := range []*rpctest.Node{cluster.Leader(), entry} {
		if _, err := operator.Drain(ctx, node.ID); err != nil || !node.Server.Service().Draining() {
			t.Errorf("drain %s: %v", node.ID, err)
		}
		if err := operator.Resume(ctx, node.ID); err != nil || node.Server.Service().Draining() {
			t.Errorf("resume %s: %v", node.ID, err)
		}
	}

	if audited, err := operator.Audit(ctx, nil); err != nil || audited.Difference != nil ||
		!slices.Equal(served.of("audit"), allNodes) {
		t.Errorf("%v were audited: %+v, %v", served.of("audit"), audited, err)
	}
	other.Alter(func(b *pebblestore.Batch) {
		head, _, err := b.Head("conv/1")
		if err != nil {
			t.Error(err)
		}
		b.PutCursor(head.Number, tidemark.Cursor{Timeline: "conv/1", Reader: "bob", Delivered: 1})
	})
	if audited, err := operator.Audit(ctx, nil); err != nil || audited.Difference == nil {
		t.Errorf("%s differs: %+v, %v", other.ID, audited, err)
	}
	other.Stop()
	if _, _, err := operator.AtMember(other.ID).TakeSnapshot(ctx); !errors.Is(err, client.ErrMemberUnreachable) {
		t.Errorf("a snapshot of a member that is down: %v", err)
	}
}

func TestAnAnswerThatNamesNoMemberCountsForNone(t *testing.T) {
	t.Parallel()
	bubble.Subtest(t, "all advertise the balancer", func(t *testing.T) {
		cluster, _ := startObserved(t, true)
		wantOnly(t, dialBalancer(t, balancer.New(t, cluster.Node("n1").Address), withoutNames))
	})
	bubble.Subtest(t, "their addresses lead to one node", func(t *testing.T) {
		cluster, _ := startObserved(t, false)
		toFirst := grpc.WithContextDialer(func(context.Context, string) (net.Conn, error) {
			return bubble.Dial(t, cluster.Node("n1").Address)
		})
		wantOnly(t, dialReal(t, cluster.Addresses()[:1], withoutNames, client.WithDialOptions(toFirst)))
	})
}

// wantOnly checks that an erasure is reported for exactly these members, and that an audit needs all.
func wantOnly(t *testing.T, c *client.Client, want ...string) {
	t.Helper()
	var wantErr error
	if len(want) < len(allNodes) {
		wantErr = client.ErrMemberUnreachable
	}
	members, err := c.Cluster().Erase(testContext(t), nil)
	var done []string
	for _, m := range members {
		if m.Done {
			done = append(done, m.NodeID)
		}
	}
	if slices.Sort(done); !slices.Equal(done, want) || !errors.Is(err, wantErr) {
		t.Errorf("erased on %v, want %v: %v", done, want, err)
	}
	if _, err := c.Cluster().Audit(testContext(t), nil); !errors.Is(err, wantErr) {
		t.Errorf("audit: got %v, want %v", err, wantErr)
	}
}

// The leader answers late, as when its audit trail is slow.
func TestChangeIsAnsweredThroughTheNodeThatItAffects(t *testing.T) {
	t.Parallel()
	late := func(_ string, o *rpc.Options) {
		o.ServerOptions = append(o.ServerOptions, grpc.ChainUnaryInterceptor(
			func(ctx context.Context, req any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
				reply, err := handle(ctx, req)
				switch req.(type) {
				case *pb.RemoveMemberRequest, *pb.TransferLeadershipRequest:
					time.Sleep(time.Second)
				}
				return reply, err
			}))
	}
	for _, name := range []string{"follower removes itself", "leader removes itself", "leader is removed", "transfer"} {
		bubble.Subtest(t, name, func(t *testing.T) {
			cluster := rpctest.Start(t, 3, rpctest.Options{Server: late})
			entry, affected := cluster.Followers()[0], cluster.Leader()
			switch name {
			case "follower removes itself":
				affected = entry
			case "leader removes itself":
				entry = affected
			}
			operator := dialBalancer(t, balancer.New(t, entry.Address)).Cluster()
			if name == "transfer" {
				leader, err := operator.TransferLeadership(testContext(t), entry.ID)
				if err != nil || leader != entry.ID {
					t.Errorf("%s leads: %v", leader, err)
				}
			} else if left, err := operator.RemoveMember(testContext(t), affected.ID); err != nil || len(left) != 2 {
				t.Errorf("%v are left: %v", left, err)
			}
		})
	}
}
