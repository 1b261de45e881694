package client

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// The decoder of this package returns what the generated code returns for the same replies.
func TestRepliesDecodedByHand(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(5, 6))
	for range 1000 {
		page := &pb.ReadResponse{Messages: randomMessages(rng), HasMore: true, AppliedIndex: 7, Timeline: &pb.Timeline{Timeline: "t"}}
		sync := &pb.SyncResponse{NextPageToken: "next", HasMore: true}
		tail := &pb.TailResponse{Position: []byte{1}, AppliedIndex: rng.Uint64()}
		for range rng.IntN(4) {
			sync.Timelines = append(sync.Timelines, &pb.SyncTimeline{AfterSeqId: rng.Uint64(), Messages: randomMessages(rng), Cursor: &pb.Cursor{ReadSeqId: 2}})
			event := &pb.TailEvent{Tag: rng.Uint64(), Event: &pb.TailEvent_Messages{Messages: &pb.TailMessages{Messages: randomMessages(rng), PreviousDigest: []byte("before")}}}
			if rng.IntN(3) == 0 {
				event.Event = &pb.TailEvent_Notice{Notice: &pb.TailNotice{LastSeqId: rng.Uint64()}}
			}
			tail.Events = append(tail.Events, event)
		}
		get := &pb.GetResponse{Message: randomMessage(rng), AppliedIndex: rng.Uint64()}
		changes := &pb.ChangesResponse{Position: []byte{1}, CaughtUp: true}
		for range rng.IntN(4) {
			change := &pb.Change{Timeline: "t", Change: &pb.Change_Appended{Appended: randomMessage(rng)}}
			if rng.IntN(3) == 0 {
				change.Change = &pb.Change_GoneSeqId{GoneSeqId: rng.Uint64()}
			}
			changes.Changes = append(changes.Changes, change)
		}
		for _, reply := range []proto.Message{page, sync, tail, get, changes} {
			encoded, err := proto.Marshal(reply)
			if err != nil {
				t.Fatal(err)
			}
			compare(t, reply, inPieces(encoded, rng))
		}
	}
}

// inPieces splits a reply as the network does.
func inPieces(encoded []byte, rng *rand.Rand) (pieces mem.BufferSlice) {
	for len(encoded) > 0 {
		n := 1 + rng.IntN(len(encoded))
		pieces = append(pieces, mem.SliceBuffer(encoded[:n]))
		encoded = encoded[n:]
	}
	return pieces
}

// compare decodes a reply of the type of like in both ways.
func compare(t *testing.T, like proto.Message, encoded mem.BufferSlice) {
	t.Helper()
	want := like.ProtoReflect().New().Interface()
	wantErr := proto.Unmarshal(encoded.Materialize(), want)
	got := replyLike(like)
	gotErr := (messageReplyCodec{}).Unmarshal(encoded, got)
	if wantErr != nil || gotErr != nil {
		// The generated code accepts times that no message has.
		if (wantErr == nil) != (gotErr == nil) && !strings.Contains(fmt.Sprint(gotErr), "a time is") {
			t.Fatalf("by hand: %v; by the generated code: %v", gotErr, wantErr)
		}
		return
	}
	switch want := want.(type) {
	case *pb.ReadResponse:
		got := got.(*readReply)
		sameMessages(t, got.messages, want.Messages)
		want.Messages = nil
		sameRest(t, &got.ReadResponse, want)
	case *pb.SyncResponse:
		got := got.(*syncReply)
		if len(got.timelines) != len(want.Timelines) {
			t.Fatalf("got %d timelines; want %d", len(got.timelines), len(want.Timelines))
		}
		for i, timeline := range want.Timelines {
			sameMessages(t, got.timelines[i].messages, timeline.Messages)
			timeline.Messages = nil
			sameRest(t, &got.timelines[i].SyncTimeline, timeline)
		}
		want.Timelines = nil
		sameRest(t, &got.SyncResponse, want)
	case *pb.TailResponse:
		got := got.(*tailReply)
		if len(got.events) != len(want.Events) {
			t.Fatalf("got %d events; want %d", len(got.events), len(want.Events))
		}
		for i, event := range want.Events {
			if page := event.GetMessages(); page != nil {
				if !got.events[i].delivers {
					t.Fatal("messages were not delivered")
				}
				sameMessages(t, got.events[i].messages, page.Messages)
				event.Event = nil
			}
			sameRest(t, &got.events[i].TailEvent, event)
		}
		want.Events = nil
		sameRest(t, &got.TailResponse, want)
	case *pb.GetResponse:
		got := got.(*singleReply)
		sameMessages(t, []Message{got.message}, []*pb.Message{want.Message})
		want.Message = nil
		sameRest(t, got.rest, want)
	case *pb.ChangesResponse:
		got := got.(*changesReply)
		if len(got.changes) != len(want.Changes) {
			t.Fatalf("got %d changes; want %d", len(got.changes), len(want.Changes))
		}
		for i, change := range want.Changes {
			if appended := change.GetAppended(); appended != nil {
				sameMessages(t, []Message{*got.changes[i].appended}, []*pb.Message{appended})
				change.Change = nil
			}
			sameRest(t, &got.changes[i].Change, change)
		}
		want.Changes = nil
		sameRest(t, &got.ChangesResponse, want)
	}
}

func replyLike(m proto.Message) messageReply {
	switch m.(type) {
	case *pb.ReadResponse:
		return new(readReply)
	case *pb.SyncResponse:
		return new(syncReply)
	case *pb.GetResponse:
		return &singleReply{field: wire.GetMessage, rest: new(pb.GetResponse)}
	case *pb.ChangesResponse:
		return new(changesReply)
	default:
		return new(tailReply)
	}
}

func sameRest(t *testing.T, got, want proto.Message) {
	t.Helper()
	if !proto.Equal(got, want) {
		t.Fatalf("got %v\nwant %v", got, want)
	}
}

func sameMessages(t *testing.T, got []Message, want []*pb.Message) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("got %d messages; want %d", len(got), len(want))
	}
	for i := range got {
		if len(got[i].Payload) == 0 {
			got[i].Payload = nil
		}
		if !reflect.DeepEqual(got[i], decoded(t, want[i])) {
			t.Fatalf("got %+v\nwant %v", got[i], want[i])
		}
	}
}

// decoded returns a message of the API as one of the SDK.
func decoded(t testing.TB, m *pb.Message) Message {
	encoded, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	var d wire.MessageDecoder
	message, err := d.Decode(encoded)
	if err != nil {
		t.Fatal(err)
	}
	return messageOf(message)
}

func randomMessages(rng *rand.Rand) []*pb.Message {
	messages := make([]*pb.Message, rng.IntN(5))
	for i := range messages {
		messages[i] = randomMessage(rng)
	}
	return messages
}

func randomMessage(rng *rand.Rand) *pb.Message {
	m := &pb.Message{
		Timeline: fmt.Sprint("conv/", rng.IntN(100)), SeqId: rng.Uint64(), MessageId: "m",
		Payload: make([]byte, rng.IntN(300)), Attributes: map[string]string{"key": fmt.Sprint(rng.Int())},
		ServerTime: timestamppb.New(time.Unix(rng.Int64N(1<<33), 7)), Digest: make([]byte, 16),
	}
	if rng.IntN(4) == 0 {
		m.Source = &pb.Source{Timeline: "conv/1", SeqId: 7, Gone: true}
	}
	return m
}

// For any input, both decoders return the same, or both return an error.
func FuzzReplies(f *testing.F) {
	rng := rand.New(rand.NewPCG(7, 8))
	for range 30 {
		page := &pb.ReadResponse{Messages: randomMessages(rng), FloorSeqId: 3}
		encoded, err := proto.Marshal(page)
		if err != nil {
			f.Fatal(err)
		}
		if len(encoded) > 4<<10 {
			continue // large inputs only slow fuzzing down
		}
		f.Add(encoded)
		if len(encoded) > 0 {
			encoded = slices.Clone(encoded)
			encoded[rng.IntN(len(encoded))] ^= byte(1 + rng.IntN(255))
			f.Add(encoded)
		}
	}
	f.Fuzz(func(t *testing.T, encoded []byte) {
		pieces := mem.BufferSlice{mem.SliceBuffer(encoded)}
		compare(t, new(pb.ReadResponse), pieces)
		compare(t, new(pb.SyncResponse), pieces)
		// The API never sends several values of a oneof, and the two decoders treat them
		// differently. So this only checks that there is no panic.
		_ = (messageReplyCodec{}).Unmarshal(pieces, new(tailReply))
	})
}

// BenchmarkDecodePage decodes a page of 100 messages of 256 bytes.
func BenchmarkDecodePage(b *testing.B) {
	encoded, err := proto.Marshal(pageOf(100))
	if err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	b.SetBytes(int64(len(encoded)))
	for b.Loop() {
		if err := new(readReply).decode(encoded); err != nil {
			b.Fatal(err)
		}
	}
}

func pageOf(n int) *pb.ReadResponse {
	page := &pb.ReadResponse{HasMore: true, PreviousDigest: make([]byte, 16), Timeline: &pb.Timeline{Timeline: "conv/42"}}
	for i := range n {
		page.Messages = append(page.Messages, &pb.Message{
			Timeline: "conv/42", SeqId: uint64(1000 + i), MessageId: "0198a5c2-7b1e-7000-8000-0123456789ab", Sender: "alice", Type: "text",
			Payload: make([]byte, 256), ServerTime: timestamppb.Now(), Digest: make([]byte, 16),
		})
	}
	return page
}

// The decoder does not allocate for each message.
func TestDecodedPagesCost(t *testing.T) {
	const n = 100
	encoded, err := proto.Marshal(pageOf(n))
	if err != nil {
		t.Fatal(err)
	}
	allocations := testing.AllocsPerRun(20, func() {
		if err := new(readReply).decode(encoded); err != nil {
			t.Fatal(err)
		}
	})
	if allocations > n/5 {
		t.Errorf("a page of %d messages takes %v allocations", n, allocations)
	}
}
