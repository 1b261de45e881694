package client_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/bubble"
	"tidemark/rpc/rpctest"
	pb "tidemark/rpc/tidemarkv1"
)

// withoutTerms makes a node refuse some fields of feature level 20, as an older version does.
func withoutTerms(
	ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
	opts ...grpc.CallOption,
) error {
	unknown := false
	switch r := request.(type) {
	case *pb.ImportRequest:
		unknown = r.Items[0].ThreadSeqId != 0 || r.Items[0].ExpiresAt != nil || r.Items[0].Silent
	case *pb.ListParticipantsRequest:
		unknown = r.KeptDeletions
	case *pb.GetUnreadRequest:
		unknown = len(r.Users[0].Messages) > 0
	}
	if unknown {
		request = &pb.Message{ThreadSeqId: 1} // no such request has a field with this number
	}
	return invoke(ctx, method, request, reply, conn, opts...)
}

func TestAnOlderNodeImportsRepliesButNoExpiry(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		older := client.WithDialOptions(grpc.WithChainUnaryInterceptor(withoutTerms))
		c, ctx := dialReal(t, rpctest.Start(t, 1, rpctest.Options{}).Addresses(), older), testContext(t)
		draft := client.Draft{ID: "m", Attributes: map[string]string{tidemark.TagsAttribute: "thread/1"}}
		replies := []client.Message{{Draft: draft, SeqID: 2, ServerTime: time.Now(), Thread: 1}}
		if _, err := c.Import(ctx, "conv/1", tidemark.Digest{1}, replies); err != nil {
			t.Errorf("a reply: %v", err)
		}
		replies[0].ExpiresAt = time.Now().Add(time.Hour)
		if _, err := c.Import(ctx, "conv/2", tidemark.Digest{1}, replies); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("a timed reply: %v", err)
		}
		notice := client.Message{Draft: client.Draft{ID: "m"}, SeqID: 1, ServerTime: time.Now(), Silent: true}
		notice.Revision = &tidemark.Revision{Number: 1, Time: tidemark.Time(time.Now().UnixNano()), Redacted: true}
		notice.Revision.Original[0] = 1
		if _, err := c.Import(ctx, "conv/3", tidemark.Digest{}, []client.Message{notice}); err != nil {
			t.Errorf("a recalled notice: %v", err)
		}
		for d, err := range c.KeptDeletions(ctx, "conv/1") {
			t.Errorf("a kept deletion: %+v, %v", d, err)
		}
		query := tidemark.UnreadQuery{User: "ann", Messages: []tidemark.MessagePlace{{Timeline: "conv/1", SeqID: 2}}}
		if _, err := c.GetUnread(ctx, []tidemark.UnreadQuery{query}); !errors.Is(err, tidemark.ErrUpgradeIncomplete) {
			t.Errorf("a query with messages: %v", err)
		}
	})
}
