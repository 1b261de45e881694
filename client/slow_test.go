package client_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// The leader waits 3 s for a member to accept the log, which is as long as the default stall timeout.
func TestTheLeadersReasonOutlastsTheStallTimeout(t *testing.T) {
	t.Parallel()
	for method, change := range map[string]func(*client.Cluster, context.Context, string) ([]*pb.Member, error){
		"PromoteMember": (*client.Cluster).PromoteMember, "RemoveMember": (*client.Cluster).RemoveMember,
	} {
		bubble.Subtest(t, method, func(t *testing.T) {
			c := newCluster(t, 2)
			refusal := reasoned(codes.FailedPrecondition, "MEMBER_NOT_READY", 0)
			for _, n := range c.nodes {
				n.script(method, fault{delay: 6 * time.Second, skip: true, err: refusal})
			}
			cl := dial(t, c.endpoints(), client.WithStallTimeout(3*time.Second))
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			if _, err := change(cl.Cluster(), ctx, "n4"); !errors.Is(err, tidemark.ErrMemberNotReady) {
				t.Error(err)
			}
		})
	}
}
