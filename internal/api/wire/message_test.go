package wire

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

func randomTime(rng *rand.Rand) tidemark.Time {
	times := []tidemark.Time{
		tidemark.NoTime, 0, 1_000_000_000, 5, tidemark.Time(rng.Int64()), -tidemark.Time(rng.Int64()),
	}
	return times[rng.IntN(len(times))]
}

// randomMessage leaves out each field in some of the messages.
func randomMessage(rng *rand.Rand) tidemark.Message {
	some := func() bool { return rng.IntN(3) > 0 }
	m := tidemark.Message{Draft: randomAppend(rng).Draft, SeqID: tidemark.SeqID(rng.Uint64N(3) * rng.Uint64())}
	m.ClientTime, m.ServerTime = randomTime(rng), randomTime(rng)
	m.Silent = some()
	m.Timer = tidemark.Timer{}
	if some() {
		m.ExpiresAt, m.Thread = tidemark.Time(rng.Int64N(1<<62)), tidemark.SeqID(rng.Uint64())
		m.Gap = &tidemark.Gap{After: tidemark.SeqID(rng.Uint64()), Digest: m.Digest}
	}
	for i := range m.Digest {
		m.Digest[i] = byte(rng.Uint32())
	}
	if rng.IntN(4) == 0 {
		m.Source = &tidemark.Source{
			Timeline: tidemark.TimelineID(randomText(rng)), SeqID: 7, Digest: tidemark.Digest{3}, Gone: some(),
		}
	}
	if rng.IntN(4) == 0 {
		m.Revision = &tidemark.Revision{
			Number: 2, Time: 5, SeqID: 9, Redacted: some(), Original: tidemark.ContentHash{4}, Expired: some(),
		}
	}
	if rng.IntN(4) == 0 {
		m.Revises = &tidemark.Revises{
			SeqID: 3, Number: 1, Redacted: some(), Content: tidemark.ContentHash{5}, Superseded: some(), Gone: some(),
			Compacted: some(), Lost: some(), Expired: some(),
		}
	}
	if rng.IntN(4) == 0 {
		m.Withheld = &tidemark.Withheld{Content: tidemark.ContentHash{6}}
	}
	return m
}

func toTimestamp(t tidemark.Time) *timestamppb.Timestamp {
	if t == tidemark.NoTime {
		return nil
	}
	return timestamppb.New(t.Go())
}

// generatedMessage is the message for the generated code.
func generatedMessage(m *tidemark.Message) *pb.Message {
	out := &pb.Message{
		Timeline: string(m.Timeline), SeqId: uint64(m.SeqID), MessageId: string(m.ID), Sender: m.Sender, Type: m.Type,
		Payload: m.Payload, Attributes: m.Attributes.Map(), ClientTime: toTimestamp(m.ClientTime),
		ServerTime: toTimestamp(m.ServerTime), Digest: m.Digest[:], Silent: m.Silent, ThreadSeqId: uint64(m.Thread),
	}
	if m.Gap != nil {
		out.Gap = &pb.Gap{AfterSeqId: uint64(m.Gap.After), Digest: m.Gap.Digest[:]}
	}
	if m.ExpiresAt != 0 {
		out.ExpiresAt = toTimestamp(m.ExpiresAt)
	}
	if s := m.Source; s != nil {
		out.Source = &pb.Source{Timeline: string(s.Timeline), SeqId: uint64(s.SeqID), Digest: s.Digest[:], Gone: s.Gone}
	}
	if r := m.Revision; r != nil {
		out.Revision = &pb.Revision{
			Revision: r.Number, Time: toTimestamp(r.Time), SeqId: uint64(r.SeqID), Redacted: r.Redacted,
			OriginalContentHash: r.Original[:], Expired: r.Expired,
		}
	}
	if r := m.Revises; r != nil {
		out.Revises = &pb.Revises{
			SeqId: uint64(r.SeqID), Revision: r.Number, Redacted: r.Redacted, ContentHash: r.Content[:],
			Superseded: r.Superseded, Gone: r.Gone, Compacted: r.Compacted, Lost: r.Lost, Expired: r.Expired,
		}
	}
	if m.Withheld != nil {
		out.Withheld = &pb.Withheld{ContentHash: m.Withheld.Content[:]}
	}
	return out
}

// The generated code reads what AppendMessages writes, and MessageDecoder reads what the generated code
// writes. Together the messages have every field of the API.
func TestMessagesOnTheWire(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	seen := make(map[protoreflect.FullName]bool)
	var d MessageDecoder
	for range 1000 {
		list := make([]tidemark.Message, rng.IntN(5))
		want := &pb.ReadResponse{}
		for i := range list {
			list[i] = randomMessage(rng)
			want.Messages = append(want.Messages, generatedMessage(&list[i]))
			see(seen, want.Messages[i].ProtoReflect())
		}
		encoded, got := AppendMessages(nil, ReadMessages, list), &pb.ReadResponse{}
		if size := MessagesSize(list); len(encoded) > size {
			t.Fatalf("%d bytes, and at most %d were expected", len(encoded), size)
		}
		if err := proto.Unmarshal(encoded, got); err != nil || !proto.Equal(got, want) {
			t.Fatalf("got %v, %v\nwant %v", got, err, want)
		}
		for i, m := range want.Messages {
			generated, err := proto.Marshal(m)
			if err != nil {
				t.Fatal(err)
			}
			read, err := d.Decode(generated)
			clear(generated)
			if err != nil || !proto.Equal(generatedMessage(read), m) {
				t.Fatalf("got %+v, %v\nwant %+v", read, err, list[i])
			}
			if len(read.Payload) < cap(read.Payload) {
				t.Fatal("who appends to a payload writes over its neighbour")
			}
		}
	}
	for _, m := range []proto.Message{&pb.Message{}, &pb.Source{}, &pb.Revision{}, &pb.Revises{}, &pb.Withheld{}} {
		fields := m.ProtoReflect().Descriptor().Fields()
		for i := range fields.Len() {
			if name := fields.Get(i).FullName(); !seen[name] {
				t.Errorf("%s is not tested: does messageFields have it?", name)
			}
		}
	}
}

// see notes the fields that a message has, and those of the messages in it.
func see(seen map[protoreflect.FullName]bool, m protoreflect.Message) {
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		seen[field.FullName()] = true
		if field.Message() != nil && !field.IsMap() {
			see(seen, value.Message())
		}
		return true
	})
}

// A page of a tail is an event like any other.
func TestTailPageOnTheWire(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	for n := range 300 {
		list, previous := make([]tidemark.Message, 1+n), tidemark.Digest{1}
		messages := &pb.TailMessages{PreviousDigest: previous[:]}
		for i := range list {
			list[i] = tidemark.Message{Draft: tidemark.Draft{ClientTime: tidemark.NoTime}, SeqID: tidemark.SeqID(1 + i)}
			list[i].Payload = make([]byte, rng.IntN(150))
			messages.Messages = append(messages.Messages, generatedMessage(&list[i]))
		}
		tag := rng.Uint64N(2) * rng.Uint64()
		want := &pb.TailResponse{Events: []*pb.TailEvent{{Tag: tag, Event: &pb.TailEvent_Messages{Messages: messages}}}}
		encoded, got := AppendTailPage(nil, tag, list, previous), &pb.TailResponse{}
		if size := TailPageSize(list); len(encoded) > size {
			t.Fatalf("%d bytes, and at most %d were expected", len(encoded), size)
		}
		if err := proto.Unmarshal(encoded, got); err != nil || !proto.Equal(got, want) {
			t.Fatalf("got %v, %v\nwant %v", got, err, want)
		}
	}
}

// For any input, MessageDecoder and the generated code return the same, or both return an error.
func FuzzMessage(f *testing.F) {
	rng := rand.New(rand.NewPCG(7, 8))
	for range 30 {
		m := randomMessage(rng)
		if encoded, err := proto.Marshal(generatedMessage(&m)); err == nil && len(encoded) < 1000 {
			f.Add(encoded)
		}
	}
	f.Fuzz(func(t *testing.T, encoded []byte) {
		want := &pb.Message{}
		wantErr := proto.Unmarshal(encoded, want)
		var d MessageDecoder
		got, err := d.Decode(encoded)
		if (err == nil) != (wantErr == nil) && err != errTime {
			t.Fatalf("%x: %v, and by the generated code %v", encoded, err, wantErr)
		}
		if err != nil {
			return
		}
		for _, texts := range [][2]string{
			{string(got.Timeline), want.GetTimeline()}, {string(got.ID), want.GetMessageId()},
			{got.Sender, want.GetSender()}, {got.Type, want.GetType()},
			{string(got.Payload), string(want.GetPayload())},
		} {
			if texts[0] != texts[1] {
				t.Errorf("%x: got %q; want %q", encoded, texts[0], texts[1])
			}
		}
		attributes := want.GetAttributes()
		if len(attributes) == 0 {
			attributes = nil
		}
		if !reflect.DeepEqual(got.Attributes.Map(), attributes) || uint64(got.SeqID) != want.GetSeqId() {
			t.Errorf("%x: got %+v; want %+v", encoded, got, want)
		}
	})
}

// The decoder does not allocate for each message.
func TestDecodedMessagesCost(t *testing.T) {
	page := pageOf(100)
	messages := make([][]byte, len(page))
	for i := range page {
		var err error
		if messages[i], err = proto.Marshal(generatedMessage(&page[i])); err != nil {
			t.Fatal(err)
		}
	}
	allocations := testing.AllocsPerRun(20, func() {
		d := MessageDecoder{Expected: len(page) * len(messages[0])}
		for _, m := range messages {
			if _, err := d.Decode(m); err != nil {
				t.Fatal(err)
			}
		}
	})
	if allocations > 5 {
		t.Errorf("%d messages take %v allocations", len(page), allocations)
	}
}
