package rpc_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/query"
	"tidemark/internal/testbed/bubble"
	"tidemark/internal/testbed/longstop"
	"tidemark/pebblestore"
	"tidemark/rpc"
	"tidemark/rpc/internal/wholestore"
	"tidemark/rpc/rpctest"
	"tidemark/rpc/service"
	pb "tidemark/rpc/tidemarkv1"
)

// The product's store has all that the API needs.
var _ interface {
	wholestore.Store
	query.ReceiptSight
} = (*pebblestore.Store)(nil)

// wrappedStore has only the methods of service.Store, as in a program of an earlier release.
type wrappedStore struct{ service.Store }

func wrapStore(_ string, o *rpc.Options) { o.Store = wrappedStore{o.Store} }

// opaqueStore does not even show by SeenBy which store it wraps.
type opaqueStore struct{ service.Store }

func (s opaqueStore) SeenBy(v query.Viewer) query.Sight {
	return struct{ query.Sight }{s.Store.SeenBy(v)}
}

func hideStore(_ string, o *rpc.Options) { o.Store = opaqueStore{o.Store} }

func TestAWrappedStoreWithholdsExpiredText(t *testing.T) {
	t.Run("opaque", func(t *testing.T) { testWithholdsExpiredText(t, hideStore) })
	t.Run("without an archive", func(t *testing.T) {
		testWithholdsExpiredText(t, func(id string, o *rpc.Options) {
			wrapStore(id, o)
			o.Archive = nil
		})
	})
}

func testWithholdsExpiredText(t *testing.T, server func(string, *rpc.Options)) {
	bubble.Run(t, func(t *testing.T) {
		var clock longstop.Clock
		options := clock.Options()
		options.Server = server
		c, ctx := startSecureWith(t, 1, options), within(t)
		must(c.admin.Append(ctx, client.Draft{Timeline: "conv/1", Payload: []byte("secret")}))(t)
		must(c.admin.SetLifetime(ctx, "conv/1", time.Hour))(t)
		wantTexts(t, "a page before the expiry", must(c.admin.Read(ctx, "conv/1"))(t).Messages, "secret")
		clock.Pass(c.Cluster)
		must(c.admin.Append(ctx, client.Draft{Timeline: "conv/1", Payload: []byte("new")}))(t)
		accepting := c.client(c.Certificates.AsAdmin, client.WithWithheld())
		wantTexts(t, "a page", must(accepting.Read(ctx, "conv/1"))(t).Messages, "withheld", "new")
		wantTexts(t, "a tail", followed(t, accepting, "conv/1"), "withheld", "new")
	})
}

// shoutingStore has a Read of its own.
type shoutingStore struct{ service.Store }

func (s shoutingStore) Read(r query.Range) (query.Page, error) {
	page, err := s.Store.Read(r)
	for i := range page.Messages {
		page.Messages[i].Payload = bytes.ToUpper(page.Messages[i].Payload)
	}
	return page, err
}

func TestAWrapperKeepsItsOwnReadsWithoutAnArchive(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		shout := func(_ string, o *rpc.Options) {
			o.Store = shoutingStore{o.Store}
			o.Archive = nil // an archive reads the store by itself
		}
		c, ctx := startSecureWith(t, 3, rpctest.Options{Server: shout}), within(t)
		must(c.admin.Append(ctx, client.Draft{Timeline: "conv/1", Payload: []byte("text")}))(t)
		wantTexts(t, "a page", must(c.admin.Read(ctx, "conv/1"))(t).Messages, "TEXT")
	})
}

// startWithBlock returns the API of a node on which ann has blocked bob. Both are the participants of conv/1.
func startWithBlock(t *testing.T, server func(string, *rpc.Options)) (*rpctest.Node, pb.TimelineServiceClient) {
	node, ctx := rpctest.Start(t, 1, rpctest.Options{Server: server}).Leader(), within(t)
	api := pb.NewTimelineServiceClient(node.Conn())
	joins := []*pb.Join{{User: "ann"}, {User: "bob"}}
	must(api.SetParticipants(ctx, &pb.SetParticipantsRequest{Timeline: "conv/1", Add: joins}))(t)
	must(api.UpdateBlocks(ctx, &pb.UpdateBlocksRequest{User: "ann", Block: []string{"bob"}}))(t)
	return node, api
}

func TestAWrappedStoreListsBlocksAndErasures(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		node, api := startWithBlock(t, wrapStore)
		got := must(api.ListBlocks(within(t), &pb.ListBlocksRequest{User: "ann"}))(t).GetUsers()
		if len(got) != 1 || got[0] != "bob" {
			t.Errorf("ann has the blocks %q", got)
		}
		must(node.Server.Service().ListUserErasures(within(t), service.Listing{}))(t)
	})
}

func TestADoubleWithoutAStoreGetsTheStandIn(t *testing.T) {
	if whole, err := wholestore.Of(wrappedStore{}); whole == nil || !errors.Is(err, wholestore.ErrPartial) {
		t.Errorf("got %v, %v", whole, err)
	}
}

func TestAnOpaqueStoreAnswersOrSaysWhyNot(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		node, api := startWithBlock(t, hideStore)
		ctx := within(t)
		if got := must(api.ListBlocks(ctx, &pb.ListBlocksRequest{User: "bob"}))(t); len(got.GetUsers()) > 0 {
			t.Errorf("bob has the blocks %v", got)
		}
		s := node.Server.Service()
		_, blocks := s.ListBlocks(ctx, &service.BlocksRequest{User: "ann"})
		_, erasure := s.GetUserErasure(ctx, "ann")
		_, erasures := s.ListUserErasures(ctx, service.Listing{})
		for _, err := range []error{blocks, erasure, erasures} {
			if !errors.Is(err, errors.ErrUnsupported) || !strings.Contains(err.Error(), "*pebblestore.Store") {
				t.Errorf("got %v", err)
			}
		}
	})
}

// blockListingStore has one newer method of its own, which adds a user.
type blockListingStore struct{ service.Store }

func (s blockListingStore) Blocks(user tidemark.Principal) (tidemark.Blocks, uint64, error) {
	blocks, applied, err := s.Store.(*pebblestore.Store).Blocks(user)
	blocks.Users = append(slices.Clone(blocks.Users), "eve")
	return blocks, applied, err
}

func TestAWrapperKeepsItsOwnListOfBlocks(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		_, api := startWithBlock(t, func(_ string, o *rpc.Options) { o.Store = blockListingStore{o.Store} })
		got := must(api.ListBlocks(within(t), &pb.ListBlocksRequest{User: "ann"}))(t).GetUsers()
		if !slices.Equal(got, []string{"bob", "eve"}) {
			t.Errorf("ann has the blocks %q", got)
		}
	})
}
