package wirejson

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/depth"
)

func byProtojson(m proto.Message) ([]byte, error) {
	spaced, err := protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true}.Marshal(m)
	if err != nil {
		return nil, err
	}
	var compact bytes.Buffer
	err = json.Compact(&compact, spaced)
	return compact.Bytes(), err
}

// fill sets about half of the fields.
func fill(r *rand.Rand, m protoreflect.Message, levels int) {
	fields := m.Descriptor().Fields()
	if name := m.Descriptor().FullName(); name == "google.protobuf.Timestamp" || name == "google.protobuf.Duration" {
		unit := []int32{1, 1e3, 1e6, 1e9}[r.IntN(4)]
		m.Set(fields.Get(0), protoreflect.ValueOfInt64(r.Int64N(1<<r.IntN(38))))
		m.Set(fields.Get(1), protoreflect.ValueOfInt32(r.Int32N(1<<r.IntN(30))/unit*unit))
		return
	}
	for i := 0; i < fields.Len() && levels > 0; i++ {
		switch f := fields.Get(i); {
		case r.IntN(2) == 0:
		case f.IsMap():
			for entries := m.Mutable(f).Map(); r.IntN(4) > 0; {
				key := some(r, f.MapKey(), f.MapKey().Default(), 0).MapKey()
				entries.Set(key, some(r, f.MapValue(), entries.NewValue(), levels))
			}
		case f.IsList():
			for list := m.Mutable(f).List(); r.IntN(3) > 0; {
				list.Append(some(r, f, list.NewElement(), levels))
			}
		default:
			m.Set(f, some(r, f, m.NewField(f), levels))
		}
	}
}

func some(r *rand.Rand, f protoreflect.FieldDescriptor, empty protoreflect.Value, levels int) protoreflect.Value {
	if f.Message() != nil {
		fill(r, empty.Message(), levels-1)
		return empty
	}
	n, text := r.Uint64()>>r.IntN(70), ""
	for letters := []rune("ab,\"\\/<&\x00\b\f\n\r\t\x1f\x7fé\u2028\ufffd😀"); r.IntN(5) > 0; {
		text += string(letters[r.IntN(len(letters))])
	}
	return protoreflect.ValueOf(map[string]any{
		"string": text, "[]uint8": []byte(text), "bool": n%2 == 1, "protoreflect.EnumNumber": protoreflect.EnumNumber(n%9) - 1,
		"uint64": n, "int64": int64(n), "uint32": uint32(n), "int32": int32(n), "float64": float64(n) / 8,
	}[fmt.Sprintf("%T", empty.Interface())])
}

func TestEachMessageOfTheAPIHasTheJSONOfProtojson(t *testing.T) {
	r, types := rand.New(rand.NewPCG(1, 2)), 0
	protoregistry.GlobalTypes.RangeMessages(func(kind protoreflect.MessageType) bool {
		if !strings.HasPrefix(string(kind.Descriptor().FullName()), "tidemark.") {
			return true
		}
		types++
		for i := range depth.Pick(20, 500) {
			m := kind.New()
			fill(r, m, i%5)
			want, wantErr := byProtojson(m.Interface())
			if got, err := Marshal(m.Interface()); (err == nil) != (wantErr == nil) || (err == nil && !bytes.Equal(got, want)) {
				t.Fatalf("%s is\n%s, %v, want\n%s, %v", m.Descriptor().Name(), got, err, want, wantErr)
			}
		}
		return true
	})
	if types < 100 {
		t.Errorf("only %d types were tried", types)
	}
}

func TestEncodedFieldsAreReadAsProtobufDoes(t *testing.T) {
	var joined []byte
	for _, part := range []*pb.ReadResponse{
		{Messages: []*pb.Message{{SeqId: 1}}, Timeline: &pb.Timeline{Count: 2}, LastSeqId: 1},
		{Messages: []*pb.Message{{SeqId: 2}}, Timeline: &pb.Timeline{Bytes: 3}, LastSeqId: 2},
	} {
		joined, _ = proto.MarshalOptions{}.MarshalAppend(append(joined, 0xf8, 0x7f, 1), part) // after an unknown field
	}
	for size := range len(joined) + 1 {
		var raw, decoded pb.ReadResponse
		raw.ProtoReflect().SetUnknown(joined[:size])
		wantErr := proto.Unmarshal(joined[:size], &decoded)
		want, _ := byProtojson(&decoded)
		if got, err := Marshal(&raw); (err == nil) != (wantErr == nil) || (err == nil && !bytes.Equal(got, want)) {
			t.Errorf("%d bytes are\n%s, %v, want\n%s, %v", size, got, err, want, wantErr)
		}
	}
	for _, bad := range []*pb.Message{{Sender: "\xff"}, {ServerTime: &timestamppb.Timestamp{Nanos: -1}}} {
		if got, err := Marshal(bad); err == nil {
			t.Errorf("an invalid message is %s", got)
		}
	}
}

// A field of a rare kind would leave its whole message to protojson.
func TestAnswersWithManyMessagesNeedNoReflection(t *testing.T) {
	for _, m := range []proto.Message{
		&pb.Message{}, &pb.Timeline{}, &pb.Cursor{}, &pb.ReadResponse{}, &pb.MessagePage{}, &pb.SyncResponse{},
		&pb.SyncTimeline{}, &pb.TailMessages{}, &pb.ChangesResponse{}, &pb.Change{}, &pb.ListDialogsResponse{}, &pb.Dialog{},
	} {
		if d := m.ProtoReflect().Descriptor(); layoutOf(d).byTag == nil {
			t.Errorf("protojson writes %s", d.Name())
		}
	}
}

func BenchmarkPage(b *testing.B) {
	page := &pb.ReadResponse{}
	for i := range uint64(1000) {
		page.Messages = append(page.Messages, &pb.Message{
			Timeline: "conv/1", SeqId: i, MessageId: fmt.Sprint("m-", i), Sender: "user:ann", Payload: make([]byte, 100),
			ServerTime: timestamppb.Now(), Digest: make([]byte, 32),
		})
	}
	for name, marshal := range map[string]func(proto.Message) ([]byte, error){"wirejson": Marshal, "protojson": byProtojson} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, err := marshal(page); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
