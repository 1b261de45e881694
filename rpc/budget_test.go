//go:build !race

package rpc_test

// With the race detector, Pebble checks itself at each step: to fill a store for the largest
// replies would take minutes.

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/rpctest"
)

// long is a name of n bytes that begins with name.
func long(name string, n int) string { return name + strings.Repeat("x", n-len(name)) }

// manyAttributes take four times as much on the wire as they count: 4 KiB in keys of two bytes.
func manyAttributes() map[string]string {
	attributes := make(map[string]string)
	for i := range tidemark.MaxAttributesBytes / 2 {
		attributes[string([]byte{byte('!' + i/90), byte('!' + i%90)})] = ""
	}
	return attributes
}

// largeCluster holds as much of everything as one reply may be about.
type largeCluster struct {
	t    *testing.T
	ctx  context.Context
	api  pb.TimelineServiceClient
	conn *grpc.ClientConn
	// many are the names of as many timelines as a Sync asks for, with one message each.
	many []string
}

func newLargeCluster(t *testing.T) *largeCluster {
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	t.Cleanup(cancel)
	node := rpctest.Start(t, 1, rpctest.Options{
		StoreCacheBytes: 64 << 20, Archive: archive.Config{Bucket: buckettest.Memory()},
	}).Leader()
	// A client that was told nothing takes 4 MiB.
	conn, err := grpc.NewClient("passthrough:///"+node.Address, bubble.DialOption(t),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	c := &largeCluster{t: t, ctx: ctx, conn: conn, api: pb.NewTimelineServiceClient(conn)}
	c.fill()
	return c
}

// batches appends what item makes of 0 to n-1, size of them at a time.
func (c *largeCluster) batches(n, size int, item func(i int) *pb.AppendRequest) {
	c.t.Helper()
	for first := 0; first < n; first += size {
		request := &pb.AppendBatchRequest{}
		for i := first; i < min(first+size, n); i++ {
			request.Items = append(request.Items, item(i))
		}
		for _, result := range must(c.api.AppendBatch(c.ctx, request))(c.t).GetResults() {
			if err := result.GetError(); err != nil {
				c.t.Fatal(err)
			}
		}
	}
}

func (c *largeCluster) fill() {
	c.t.Helper()
	for i := range tidemark.MaxSyncPositions {
		c.many = append(c.many, long(fmt.Sprintf("many/%05d/", i), tidemark.MaxTimelineIDBytes))
	}
	c.batches(len(c.many), tidemark.MaxBatchMessages,
		func(i int) *pb.AppendRequest { return &pb.AppendRequest{Timeline: c.many[i], MessageId: "m"} })
	// The message to explain is in as many inboxes, and as many cursors are past it, as there may be.
	for first := 0; first < tidemark.MaxRecipients; first += tidemark.MaxRecipientChanges {
		must(c.api.SetRecipients(c.ctx,
			&pb.SetRecipientsRequest{Timeline: "group", Add: c.many[first : first+tidemark.MaxRecipientChanges]}))(c.t)
	}
	must(c.api.Append(c.ctx,
		&pb.AppendRequest{Timeline: "group", MessageId: "m", FanOut: &pb.FanOut{Recipients: true}}))(c.t)
	c.batches(query.MaxExplained, tidemark.MaxBatchMessages, func(i int) *pb.AppendRequest {
		sender := long(fmt.Sprintf("%05d", i), tidemark.MaxSenderBytes)
		return &pb.AppendRequest{
			Timeline: "group", MessageId: sender[:5], Sender: sender, AdvanceSenderCursor: true, FanOut: &pb.FanOut{},
		}
	})
	attributes := manyAttributes()
	c.batches(600, 200, func(i int) *pb.AppendRequest {
		return &pb.AppendRequest{Timeline: "attributes", MessageId: fmt.Sprint(i), Attributes: attributes}
	})
	var working sync.WaitGroup
	for worker := range 8 {
		working.Go(func() {
			for i := worker; i < 400; i += 8 {
				if _, err := c.api.UpdateTimeline(c.ctx,
					&pb.UpdateTimelineRequest{Timeline: c.many[i], Set: attributes}); err != nil {
					c.t.Error(err)
				}
			}
			for i := worker; i < tidemark.MaxPolicies; i += 8 {
				policy := &pb.Policy{Prefix: long(fmt.Sprintf("never/%d/", i), tidemark.MaxTimelineIDBytes), Exact: true}
				for reader := range tidemark.MaxPolicyReaders {
					policy.AckedBy = append(policy.AckedBy, long(fmt.Sprint(reader, "-"), tidemark.MaxReaderIDBytes))
				}
				if _, err := c.api.SetPolicy(c.ctx, &pb.SetPolicyRequest{Policy: policy}); err != nil {
					c.t.Error(err)
				}
			}
		})
	}
	working.Wait()
}

// requests has, for each unary method, the one with the largest reply.
func (c *largeCluster) requests() map[string]proto.Message {
	ahead := &pb.SyncRequest{Reader: long("alice", tidemark.MaxReaderIDBytes), MaxBytes: tidemark.MaxPageBytes}
	for _, timeline := range c.many {
		ahead.Have = append(ahead.Have,
			&pb.SyncPosition{Timeline: timeline, Start: &pb.SyncPosition_AfterSeqId{AfterSeqId: 1 << 60}})
	}
	acks := &pb.AckRequest{Reader: ahead.Reader, PartialSuccess: true}
	refused := &pb.AppendBatchRequest{}
	for i := range tidemark.MaxAckItems {
		acks.Items = append(acks.Items, &pb.AckItem{Timeline: c.many[i], ReadSeqId: proto.Uint64(1 << 60)})
		refused.Items = append(refused.Items,
			&pb.AppendRequest{Timeline: c.many[i], MessageId: "m", Payload: []byte("other")})
	}
	imported := &pb.ImportRequest{
		Timeline: "imported",
		Items:    []*pb.Message{{SeqId: 1, MessageId: "m", ServerTime: timestamppb.New(time.Unix(1, 0))}},
	}
	leave := &pb.DeleteCursorsRequest{Reader: "nobody", Timelines: c.many[:tidemark.MaxDeleteCursors]}
	joins := &pb.SetParticipantsRequest{Timeline: c.many[10]}
	for i := range tidemark.MaxParticipantChanges {
		joins.Add = append(joins.Add, &pb.Join{User: long(fmt.Sprint(i, "-"), tidemark.MaxReaderIDBytes)})
	}
	blocks := &pb.UpdateBlocksRequest{User: ahead.Reader}
	for i, join := range joins.Add[:tidemark.MaxBlocks] {
		blocks.Block = append(blocks.Block[:i%tidemark.MaxBlockChanges], join.User)
		if len(blocks.Block) == tidemark.MaxBlockChanges {
			must(c.api.UpdateBlocks(c.ctx, blocks))(c.t)
		}
	}
	updates, unread := &pb.UpdateDialogsRequest{User: ahead.Reader, PartialSuccess: true}, &pb.GetUnreadRequest{}
	for _, timeline := range c.many[:tidemark.MaxDialogUpdates] {
		updates.Updates = append(updates.Updates, &pb.DialogUpdate{Timeline: timeline, ReadSeqId: 1 << 60})
	}
	for _, join := range joins.Add {
		unread.Users = append(unread.Users, &pb.UnreadQuery{User: join.User, Timelines: c.many[10:14]})
	}
	return map[string]proto.Message{
		"Append":      &pb.AppendRequest{Timeline: c.many[0], MessageId: "n"},
		"AppendBatch": refused,
		"Read": &pb.ReadRequest{
			Timeline: "attributes", Limit: tidemark.MaxPageMessages, MaxBytes: tidemark.MaxPageBytes,
		},
		"Get":  &pb.GetRequest{Timeline: "attributes", By: &pb.GetRequest_SeqId{SeqId: 1}},
		"Sync": ahead,
		"Verify": &pb.VerifyRequest{
			Timeline: "group", Points: []*pb.VerifyPoint{{SeqId: 1, Digest: make([]byte, 16)}},
		},
		"Explain": &pb.ExplainRequest{
			Timeline: "group", SeqId: 1, MaxItems: query.MaxExplained, MaxBytes: tidemark.MaxPageBytes,
		},
		"Revise": &pb.ReviseRequest{
			Timeline: "group", SeqId: 2, MessageId: "r", Change: &pb.ReviseRequest_Redact{Redact: true},
		},
		"Ack":           acks,
		"DeleteCursors": leave,
		"ListCursors": &pb.ListCursorsRequest{
			By: &pb.ListCursorsRequest_Timeline{Timeline: "group"}, PageSize: tidemark.MaxListItems,
		},
		"SetRecipients":  &pb.SetRecipientsRequest{Timeline: "group", Remove: c.many[:tidemark.MaxRecipientChanges]},
		"ListRecipients": &pb.ListRecipientsRequest{Timeline: "group", PageSize: tidemark.MaxListItems},

		"SetParticipants": joins,
		"ListParticipants": &pb.ListParticipantsRequest{
			By: &pb.ListParticipantsRequest_Timeline{Timeline: joins.Timeline}, PageSize: tidemark.MaxListItems,
		},
		"FindUser": &pb.FindUserRequest{User: long("00001", tidemark.MaxSenderBytes)},

		"EraseUser":      &pb.EraseUserRequest{User: "nobody"},
		"GetUserErasure": &pb.GetUserErasureRequest{User: "nobody"},

		"UpdateDialogs": updates,
		"ListDialogs": &pb.ListDialogsRequest{
			User: ahead.Reader, PageSize: tidemark.MaxListItems, WithPreviews: true, MaxBytes: tidemark.MaxPageBytes,
		},
		"SyncDialogs":  &pb.SyncDialogsRequest{User: ahead.Reader, WithPreviews: true, MaxBytes: tidemark.MaxPageBytes},
		"GetUnread":    unread,
		"UpdateBlocks": blocks,
		"ListBlocks":   &pb.ListBlocksRequest{User: blocks.User},
		"ListThreads":  &pb.ListThreadsRequest{User: ahead.Reader, WithPreviews: true, MaxBytes: tidemark.MaxPageBytes},
		"CountTags": &pb.CountTagsRequest{
			Timeline: "group", Tags: slices.Repeat([]string{long("", tidemark.MaxTagBytes)}, tidemark.MaxCountedTags),
		},

		"UpdateTimeline": &pb.UpdateTimelineRequest{Timeline: c.many[0], Remove: []string{"none"}},
		"Trim":           &pb.TrimRequest{Timeline: "group", FirstSeqId: 3},
		"DeleteTimeline": &pb.DeleteTimelineRequest{Timeline: c.many[9]},
		"SetPolicy":      &pb.SetPolicyRequest{Policy: &pb.Policy{MaxMessages: 1}, DryRun: true},
		"ListPolicies":   &pb.ListPoliciesRequest{},
		"Import":         imported,
		"GetTimeline":    &pb.GetTimelineRequest{Timeline: c.many[0]},
		"ListTimelines":  &pb.ListTimelinesRequest{PageSize: tidemark.MaxListItems},
	}
}

// No reply is too large for a client that was told nothing. A method that is new has to be added here.
func TestDefaultClientsTakeEveryReply(t *testing.T) {
	depth.Only(t)
	bubble.Run(t, testDefaultClientsTakeEveryReply)
}

func testDefaultClientsTakeEveryReply(t *testing.T) {
	c := newLargeCluster(t)
	requests := c.requests()
	service := pb.File_rpc_tidemarkv1_timeline_proto.Services().ByName("TimelineService")
	for i := range service.Methods().Len() {
		method := service.Methods().Get(i)
		if method.IsStreamingClient() || method.IsStreamingServer() {
			continue
		}
		request := requests[string(method.Name())]
		if request == nil {
			t.Errorf("%s has no request here", method.Name())
			continue
		}
		reply := c.invoke(method, request)
		t.Logf("%s: %d bytes", method.Name(), proto.Size(reply))
	}
	c.archive()
	c.budgets(requests)
	c.pages()
	c.tail()
}

func (c *largeCluster) invoke(method protoreflect.MethodDescriptor, request proto.Message) proto.Message {
	c.t.Helper()
	kind, err := protoregistry.GlobalTypes.FindMessageByName(method.Output().FullName())
	if err != nil {
		c.t.Fatal(err)
	}
	reply := kind.New().Interface()
	if err := c.conn.Invoke(c.ctx, fmt.Sprintf("/%s/%s", method.Parent().FullName(), method.Name()), request,
		reply); err != nil {
		c.t.Errorf("%s: %v", method.Name(), err)
	}
	return reply
}

// archive makes the operator's calls. They have no size to choose: a step has a few dozen runs at most.
func (c *largeCluster) archive() {
	status := must(pb.NewClusterServiceClient(c.conn).Status(c.ctx, &pb.StatusRequest{}))(c.t)
	requests := map[protoreflect.Name]proto.Message{
		"GetArchiveStatus": &pb.GetArchiveStatusRequest{},
		"VerifyArchive":    &pb.VerifyArchiveRequest{},
		"ThawArchive":      &pb.ThawArchiveRequest{},
		"CollectArchive":   &pb.CollectArchiveRequest{CollectionId: "c"},
		"ClaimArchive":     &pb.ClaimArchiveRequest{},
		"AdoptArchive":     &pb.AdoptArchiveRequest{Owner: fmt.Sprint(status.GetClusterId(), ".", status.GetEpoch())},
	}
	methods := pb.File_rpc_tidemarkv1_archive_proto.Services().ByName("ArchiveService").Methods()
	for i := range methods.Len() {
		if request := requests[methods.Get(i).Name()]; request != nil {
			c.invoke(methods.Get(i), request)
		} else if methods.Get(i).Name() != "GiveUpRun" { // it needs a damaged run, and names only that one
			c.t.Errorf("%s has no request here", methods.Get(i).Name())
		}
	}
}

// budgets asks with smaller ones, which hold for the whole reply and are mostly used.
func (c *largeCluster) budgets(requests map[string]proto.Message) {
	read, explain := requests["Read"].(*pb.ReadRequest), requests["Explain"].(*pb.ExplainRequest)
	ahead := requests["Sync"].(*pb.SyncRequest)
	behind, acknowledging := proto.CloneOf(ahead), proto.CloneOf(ahead)
	for _, have := range behind.Have {
		have.Start = nil
	}
	acknowledging.Acks, acknowledging.PartialSuccess = requests["Ack"].(*pb.AckRequest).Items, true
	explain.SeqId = 3 // the first is trimmed
	previewed := &pb.AckRequest{Reader: "previewer"}
	for _, timeline := range c.many[10:400] { // they have many attributes
		previewed.Items = append(previewed.Items, &pb.AckItem{Timeline: timeline, ReadSeqId: proto.Uint64(1)})
	}
	must(c.api.Ack(c.ctx, previewed))(c.t)
	for _, most := range []uint32{100 << 10, 4 << 20} {
		read.MaxBytes, explain.MaxBytes = most, most
		replies := map[string]proto.Message{
			"Read":    must(c.api.Read(c.ctx, read))(c.t),
			"Explain": must(c.api.Explain(c.ctx, explain))(c.t),
			"ListCursors": must(c.api.ListCursors(c.ctx, &pb.ListCursorsRequest{
				By:       &pb.ListCursorsRequest_Reader{Reader: "previewer"},
				PageSize: tidemark.MaxListItems, WithPreviews: true, MaxBytes: most,
			}))(c.t),
		}
		for name, request := range map[string]*pb.SyncRequest{
			"Sync ahead": ahead, "Sync behind": behind, "Sync with acks": acknowledging,
		} {
			request.MaxBytes = most
			replies[name] = must(c.api.Sync(c.ctx, request))(c.t)
		}
		for name, reply := range replies {
			if size := proto.Size(reply); size > int(most) || size < int(most)/3 && name != "Explain" {
				c.t.Errorf("%s with max_bytes %d got %d bytes", name, most, size)
			}
		}
		explained := replies["Explain"].(*pb.ExplainResponse)
		if listed := uint64(len(explained.GetCursors())); explained.GetTruncated() != (listed < explained.GetDeliveredCount()) {
			c.t.Errorf("Explain lists %d of %d cursors, and says truncated: %t", listed, explained.GetDeliveredCount(),
				explained.GetTruncated())
		}
		acknowledged := replies["Sync with acks"].(*pb.SyncResponse)
		if n := len(acknowledged.GetFailedAcks()); acknowledged.GetFailedAckCount() != tidemark.MaxAckItems || n == 0 ||
			most > 1<<20 && n != tidemark.MaxAckItems {
			c.t.Errorf("Sync with max_bytes %d says of %d acks that they failed, and names %d", most,
				acknowledged.GetFailedAckCount(), n)
		}
	}
}

// pages lists all timelines, of which a page holds fewer than it may where their attributes are large.
func (c *largeCluster) pages() {
	seen := make(map[string]bool)
	request := &pb.ListTimelinesRequest{Prefix: "many/", PageSize: tidemark.MaxListItems}
	for {
		reply := must(c.api.ListTimelines(c.ctx, request))(c.t)
		for _, timeline := range reply.GetTimelines() {
			seen[timeline.GetTimeline()] = true
		}
		if request.PageToken = reply.GetNextPageToken(); request.PageToken == "" {
			break
		}
	}
	if len(seen) != len(c.many)-1 { // one was deleted
		c.t.Errorf("%d timelines were listed, of %d", len(seen), len(c.many)-1)
	}
}

// tail subscribes to as many timelines at once as one request may, each with many messages that say
// nothing, and to as many again that are refused.
func (c *largeCluster) tail() {
	c.t.Helper()
	short := long("short", tidemark.MaxTimelineIDBytes)
	c.batches(100, 100,
		func(i int) *pb.AppendRequest { return &pb.AppendRequest{Timeline: short, MessageId: fmt.Sprint(i)} })
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	stream := must(c.api.Tail(ctx))(c.t)
	for _, timeline := range []string{short, long("refused", tidemark.MaxTimelineIDBytes+1)} {
		request := &pb.TailRequest{}
		for tag := range uint64(tidemark.MaxTailRequestItems) {
			request.Subscribe = append(request.Subscribe, &pb.TailSubscription{Tag: tag, Timeline: timeline})
		}
		if err := stream.Send(request); err != nil {
			c.t.Fatal(err)
		}
	}
	messages, refused := 0, 0
	for messages < 100*tidemark.MaxTailRequestItems || refused < tidemark.MaxTailRequestItems {
		reply, err := stream.Recv()
		if err != nil {
			c.t.Fatalf("Tail ended after %d messages: %v", messages, err)
		}
		for _, event := range reply.GetEvents() {
			messages += len(event.GetMessages().GetMessages())
			if event.GetError() != nil {
				refused++
			}
		}
	}
}
