package rpc_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func TestSyncOnly(t *testing.T) { bubble.Run(t, testSyncOnly) }
func testSyncOnly(t *testing.T) {
	api := pb.NewTimelineServiceClient(rpctest.Start(t, 1, rpctest.Options{}).Leader().Conn())
	digests := map[uint64][]byte{}
	for i := range 10 {
		appended, err := api.Append(t.Context(), &pb.AppendRequest{Timeline: "a", MessageId: fmt.Sprint(i)})
		if err != nil {
			t.Fatal(err)
		}
		digests[appended.GetSeqId()] = appended.GetDigest()
	}
	// bounds has the first and the last SeqId of each interval.
	sync := func(limit uint32, bounds ...uint64) (*pb.SyncResponse, error) {
		have := &pb.SyncPosition{Timeline: "a", Start: &pb.SyncPosition_AfterSeqId{AfterSeqId: 1}}
		for pair := range slices.Chunk(bounds, 2) {
			have.Only = append(have.Only, &pb.SeqInterval{First: pair[0], Last: pair[1]})
		}
		return api.Sync(t.Context(), &pb.SyncRequest{Have: []*pb.SyncPosition{have}, Limit: limit})
	}
	for _, c := range []struct {
		limit        uint32
		bounds, want []uint64
	}{
		{3, nil, []uint64{2, 3, 4}},
		{100, []uint64{2, 3, 6, 6, 9, 50}, []uint64{2, 3, 6, 9, 10}},
		{100, []uint64{1, 1, 5, 5}, []uint64{5}},
		{100, []uint64{11, 12}, nil},
		{4, []uint64{2, 2, 5, 8}, []uint64{2, 5}}, // what is left out counts for the limit
	} {
		reply, err := sync(c.limit, c.bounds...)
		if err != nil {
			t.Fatal(err)
		}
		part := reply.GetTimelines()[0]
		var got []uint64
		for _, m := range part.GetMessages() {
			got = append(got, m.GetSeqId())
		}
		if !slices.Equal(got, c.want) || part.GetHasMore() != (c.limit < 9) {
			t.Errorf("%v: got %v with has_more %v, want %v", c.bounds, got, part.GetHasMore(), c.want)
		} else if len(got) > 0 && !bytes.Equal(part.GetPreviousDigest(), digests[got[0]-1]) {
			t.Errorf("%v: previous_digest is not that of %d", c.bounds, got[0]-1)
		}
	}
	var tooMany []uint64
	for seq := range uint64(65) {
		tooMany = append(tooMany, 2*seq+2, 2*seq+2)
	}
	for _, bounds := range [][]uint64{{0, 1}, {3, 2}, {2, 4, 4, 5}, {5, 6, 2, 3}, tooMany} {
		if _, err := sync(100, bounds...); status.Code(err) != codes.InvalidArgument {
			t.Errorf("%v: got %v", bounds, err)
		}
	}
}
