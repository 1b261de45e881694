package rpc

import (
	"math/rand/v2"
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/wire"
	"tidemark/internal/query"
	"tidemark/rpc/service/tail"
	"tidemark/rpc/tidemarkv1"
)

// randomPage has n messages, each with a payload and a SeqID of its own.
func randomPage(rng *rand.Rand, n int) []tidemark.Message {
	page := make([]tidemark.Message, n)
	for i := range page {
		page[i] = tidemark.Message{SeqID: tidemark.SeqID(rng.Uint64()), Digest: tidemark.Digest{1}}
		page[i].Timeline, page[i].ClientTime = "conv/1", tidemark.NoTime
		page[i].Payload = make([]byte, rng.IntN(500))
	}
	return page
}

// toMessages returns the messages as the generated code reads them.
func toMessages(t *testing.T, page []tidemark.Message) []*tidemarkv1.Message {
	t.Helper()
	reply := &tidemarkv1.ReadResponse{}
	if err := proto.Unmarshal(wire.AppendMessages(nil, wire.ReadMessages, page), reply); err != nil {
		t.Fatal(err)
	}
	return reply.Messages
}

// Messages that are encoded by hand reach a client in their field, beside the others.
func TestMessagesOnTheWire(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(3, 4))
	for n := range 100 {
		page := randomPage(rng, n)
		want := &tidemarkv1.ReadResponse{HasMore: true, Messages: toMessages(t, page)}
		reply := &tidemarkv1.ReadResponse{HasMore: true}
		setMessages(reply, wire.ReadMessages, sentRoom, page...)
		checkSent(t, reply, want)

		timeline := &tidemarkv1.SyncTimeline{HasMore: true}
		setMessages(timeline, wire.SyncMessages, ownRoom, page...)
		checkSent(t, &tidemarkv1.SyncResponse{Timelines: []*tidemarkv1.SyncTimeline{timeline}},
			&tidemarkv1.SyncResponse{Timelines: []*tidemarkv1.SyncTimeline{{HasMore: true, Messages: want.Messages}}})
	}
}

// TestTailOnTheWire: the pages and the other events of a response come in the order in which they were added.
func TestTailOnTheWire(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(5, 6))
	for range 500 {
		batch, want := &tailBatch{}, &tidemarkv1.TailResponse{AppliedIndex: 9}
		batch.AppliedIndex = 9
		for tag := range rng.Uint64N(6) {
			event := &tidemarkv1.TailEvent{
				Tag: tag, Event: &tidemarkv1.TailEvent_CaughtUp{CaughtUp: &tidemarkv1.TailCaughtUp{LastSeqId: 3}},
			}
			if rng.IntN(2) == 0 {
				batch.AddEvent(tail.TailEvent{Tag: tag, Kind: tail.TailCaughtUp, SeqID: 3})
				want.Events = append(want.Events, event)
				continue
			}
			page := query.Page{Messages: randomPage(rng, 1+rng.IntN(50)), PreviousDigest: tidemark.Digest{1}}
			messages := &tidemarkv1.TailMessages{
				PreviousDigest: page.PreviousDigest[:], Messages: toMessages(t, page.Messages),
			}
			if err := batch.AddPage(tag, &page); err != nil {
				t.Fatal(err)
			}
			want.Events = append(want.Events,
				&tidemarkv1.TailEvent{Tag: tag, Event: &tidemarkv1.TailEvent_Messages{Messages: messages}})
		}
		checkSent(t, batch, want)
	}
}

// checkSent sends a reply through the codec, and receives it with the generated code.
func checkSent(t *testing.T, reply any, want proto.Message) {
	t.Helper()
	sent, err := newPooledCodec().Marshal(reply)
	if err != nil {
		t.Fatal(err)
	}
	defer sent.Free()
	got := want.ProtoReflect().New().Interface()
	if err := proto.Unmarshal(sent.Materialize(), got); err != nil {
		t.Fatal(err)
	}
	if !proto.Equal(got, want) || len(got.ProtoReflect().GetUnknown()) > 0 {
		t.Fatalf("got %v\nwant %v", got, want)
	}
}

// BenchmarkEncodePage encodes a page of 100 messages of 256 bytes as it is sent.
func BenchmarkEncodePage(b *testing.B) {
	messages := make([]tidemark.Message, 100)
	for i := range messages {
		messages[i] = tidemark.Message{
			Draft: tidemark.Draft{
				Timeline: "conv/42", ID: "0198a5c2-7b1e-7000-8000-0123456789ab", Sender: "alice", Type: "text",
				Payload: make([]byte, 256), ClientTime: tidemark.NoTime,
			},
			SeqID: tidemark.SeqID(1000 + i), ServerTime: 1_700_000_000_123_456_789,
		}
	}
	codec := newPooledCodec()
	b.ReportAllocs()
	for b.Loop() {
		reply := &tidemarkv1.ReadResponse{HasMore: true}
		setMessages(reply, wire.ReadMessages, sentRoom, messages...)
		sent, err := codec.Marshal(reply)
		if err != nil {
			b.Fatal(err)
		}
		sent.Free()
	}
}
