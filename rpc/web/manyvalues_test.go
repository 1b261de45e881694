package web

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/depth"
	"tidemark/testbed/rpctest"
)

const farTooMany = 200_000

func numberedAttributes(n int) map[string]string {
	attributes := make(map[string]string, n)
	for i := range n {
		attributes[fmt.Sprintf("%x", i)] = ""
	}
	return attributes
}

func repeatedItem(n int, item *pb.AppendRequest) *pb.AppendBatchRequest {
	batch := &pb.AppendBatchRequest{}
	for range n {
		batch.Items = append(batch.Items, item)
	}
	return batch
}

// decodings returns, for each encoding, the error of decoding a request and what was decoded.
func decodings(t *testing.T, request proto.Message, visit func(name string, decoded proto.Message, err error)) {
	for _, c := range []codec{{"protobuf", proto.Marshal, FromProtobuf}, {"JSON", ToJSON, FromJSON}} {
		encoded, err := c.marshal(request)
		if err != nil {
			t.Fatal(err)
		}
		decoded := request.ProtoReflect().New().Interface()
		visit(c.name, decoded, c.unmarshal(encoded, decoded))
	}
}

func TestLongListsAreRefusedBeforeTheyAreDecoded(t *testing.T) {
	t.Parallel()
	empty := make([]string, farTooMany)
	for field, request := range map[string]proto.Message{
		"users":       &pb.GetPresenceRequest{Users: empty},
		"devices":     &pb.PushRequest{Devices: empty},
		"receipts":    &pb.DeviceFrame{Request: &pb.DeviceFrame_Watch{Watch: &pb.Watch{Receipts: empty}}},
		"unsubscribe": &pb.TailRequest{Unsubscribe: make([]uint64, farTooMany)},
		"set":         &pb.UpdateTimelineRequest{Set: numberedAttributes(farTooMany / 10)},
		"inboxes":     repeatedItem(100, &pb.AppendRequest{FanOut: &pb.FanOut{Inboxes: empty[:11_000]}}),
	} {
		decodings(t, request, func(name string, decoded proto.Message, err error) {
			invalid, _ := errors.AsType[*tidemark.InvalidError](err)
			if invalid == nil || invalid.Field != field || proto.Size(decoded) > 0 {
				t.Errorf("%s in %s: got %v, and %d bytes were decoded", field, name, err, proto.Size(decoded))
			}
		})
	}
	// The decoder would merge these into one list.
	part, _ := proto.Marshal(&pb.AppendRequest{FanOut: &pb.FanOut{Inboxes: empty[:1000]}})
	if err := FromProtobuf([]byte(strings.Repeat(string(part), 200)), &pb.AppendRequest{}); err == nil {
		t.Error("a list in many pieces is decoded")
	}
}

func TestLargeValidRequestsAreDecoded(t *testing.T) {
	depth.Only(t)
	t.Parallel()
	sync := &pb.SyncRequest{}
	for i := range tidemark.MaxSyncPositions {
		sync.Have = append(sync.Have, &pb.SyncPosition{Timeline: fmt.Sprint(i)})
	}
	for _, request := range []proto.Message{
		sync, repeatedItem(150, &pb.AppendRequest{Attributes: numberedAttributes(1000)}),
		&pb.AppendRequest{Attributes: map[string]string{"text": strings.Repeat(`\",[`, farTooMany)}},
	} {
		decodings(t, request, func(name string, decoded proto.Message, err error) {
			if err != nil || !proto.Equal(decoded, request) {
				t.Errorf("%T in %s: got %v", request, name, err)
			}
		})
	}
}

func TestLongListsAreRefusedByGRPC(t *testing.T) {
	t.Parallel()
	api := pb.NewTimelineServiceClient(rpctest.Start(t, 1, rpctest.Options{}).Leader().Conn())
	request := &pb.AppendRequest{Timeline: "a", MessageId: "m", Attributes: numberedAttributes(farTooMany / 4)}
	const want = "attributes has too many values"
	if _, err := api.Append(t.Context(), request); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("Append: got %v", err)
	}
	stream, err := api.AppendStream(t.Context())
	if err == nil {
		err = stream.Send(&pb.AppendStreamRequest{Append: request})
	}
	if err != nil {
		t.Fatal(err)
	}
	if reply, err := stream.Recv(); !strings.Contains(fmt.Sprint(reply, err), want) {
		t.Errorf("AppendStream: got %v and %v", reply, err)
	}
}
