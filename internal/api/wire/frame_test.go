package wire

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/fsm"
	"tidemark/fsm/fsmpb"
	pb "tidemark/rpc/tidemarkv1"
)

// A FramedAppend is what the log holds of an append, so that a node can propose it as it is.
func TestFramedAppendHasTheShapeOfTheLog(t *testing.T) {
	type shape struct {
		name     protoreflect.Name
		kind     protoreflect.Kind
		list     bool
		presence bool
	}
	shapes := func(m proto.Message) map[protoreflect.FieldNumber]shape {
		found := make(map[protoreflect.FieldNumber]shape)
		fields := m.ProtoReflect().Descriptor().Fields()
		for i := range fields.Len() {
			f := fields.Get(i)
			// Only a leader sets these.
			name := strings.TrimPrefix(string(f.FullName()), "tidemark.fsm.v1.Append.")
			if name != "participant" && name != "bound_cursors" && name != "as_user" {
				found[f.Number()] = shape{f.Name(), f.Kind(), f.IsList(), f.HasPresence()}
			}
		}
		return found
	}
	for api, log := range map[proto.Message]proto.Message{
		&pb.FramedAppend{}: &fsmpb.Append{}, &pb.FramedAttribute{}: &fsmpb.Attribute{},
	} {
		if got, want := shapes(api), shapes(log); !reflect.DeepEqual(got, want) {
			t.Errorf("%T has the fields\n%v\nand %T has\n%v", api, got, log, want)
		}
	}
	if n := new(fsmpb.Command).ProtoReflect().Descriptor().Fields().ByName("append").Number(); n != commandField {
		t.Errorf("an append is field %d of a command, and field %d of a frame", n, commandField)
	}
}

func randomText(rng *rand.Rand) string {
	if rng.IntN(3) == 0 {
		return ""
	}
	return fmt.Sprintf("té%0*d", rng.IntN(200), rng.Uint32())
}

func randomAppend(rng *rand.Rand) Append {
	some := func() bool { return rng.IntN(3) == 0 }
	times := []tidemark.Time{tidemark.NoTime, 0, -7, tidemark.Time(rng.Int64())}
	a := Append{Draft: tidemark.Draft{
		Timeline: tidemark.TimelineID(randomText(rng)), ID: tidemark.MessageID(randomText(rng)),
		Sender: randomText(rng), Type: randomText(rng), ClientTime: times[rng.IntN(len(times))],
	}, AdvanceSender: some(), OwnLine: some()}
	timers := []tidemark.Timer{{}, {Given: true}, {Given: true, Seconds: rng.Uint32()}, {At: tidemark.Time(rng.Int64())}}
	a.Draft.Timer = timers[rng.IntN(len(timers))]
	if some() {
		a.Draft.Payload = bytes.Repeat([]byte{7}, 1+rng.IntN(70_000))
	}
	for i := range rng.IntN(4) {
		attribute := tidemark.Attribute{Key: fmt.Sprint("key", i), Value: randomText(rng)}
		a.Draft.Attributes = append(a.Draft.Attributes, attribute)
	}
	if some() {
		last := tidemark.SeqID(rng.Uint64N(3) * rng.Uint64())
		a.Expected = &last
	}
	a.FanOut.Recipients = some()
	for range rng.IntN(3) {
		a.FanOut.Inboxes = append(a.FanOut.Inboxes, tidemark.TimelineID(randomText(rng)))
	}
	return a
}

func asCommand(a Append) fsm.Append {
	return fsm.Append{Draft: a.Draft, Expected: a.Expected, FanOut: a.FanOut, AdvanceSender: a.AdvanceSender, OwnLine: a.OwnLine}
}

// What the SDK puts into a frame is what package fsm puts into the log, and both read the same.
func TestAppendsAreCommands(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var decoder fsm.AppendDecoder
	for range 2000 {
		want := randomAppend(rng)
		command := want.Command()
		if expected := asCommand(want).Encode(); !bytes.Equal(command, expected) {
			t.Fatalf("%+v is\n%x, and in the log\n%x", want, command, expected)
		}
		var got Append
		if unknown, err := got.DecodeCommand(command); err != nil || unknown != 0 || !reflect.DeepEqual(got, want) {
			t.Fatalf("got %+v, unknown field %d, %v; want %+v", got, unknown, err, want)
		}
		if logged, err := decoder.Decode(command); err != nil || !reflect.DeepEqual(*logged, asCommand(want)) {
			t.Fatalf("the log has %+v, %v; want %+v", logged, err, want)
		}
		// Another library may write the fields in another order.
		unknown, err := got.DecodeCommand(shuffled(rng, command))
		if err != nil || unknown != 0 || !sameFields(got, want) {
			t.Fatalf("in another order: got %+v, unknown field %d, %v; want %+v", got, unknown, err, want)
		}
	}
}

// shuffled returns a command with the same fields in another order.
func shuffled(rng *rand.Rand, command []byte) []byte {
	_, _, n := protowire.ConsumeTag(command)
	rest, _ := protowire.ConsumeBytes(command[n:])
	var fields [][]byte
	for len(rest) > 0 {
		_, _, n := protowire.ConsumeField(rest)
		fields, rest = append(fields, rest[:n]), rest[n:]
	}
	rng.Shuffle(len(fields), func(i, j int) { fields[i], fields[j] = fields[j], fields[i] })
	return protowire.AppendBytes(protowire.AppendTag(nil, commandField, protowire.BytesType), bytes.Join(fields, nil))
}

// sameFields ignores the order of repeated fields.
func sameFields(a, b Append) bool {
	for _, x := range []*Append{&a, &b} {
		x.Draft.Attributes, x.FanOut.Inboxes = slices.Clone(x.Draft.Attributes), slices.Clone(x.FanOut.Inboxes)
		slices.SortFunc(x.Draft.Attributes, func(a, b tidemark.Attribute) int { return cmp.Compare(a.Key, b.Key) })
		slices.Sort(x.FanOut.Inboxes)
	}
	return reflect.DeepEqual(a, b)
}

// The example in docs/reference/format.md is what the SDK sends.
func TestFrameInTheDocs(t *testing.T) {
	request := AppendStreamRequest{Tag: 7}
	for _, draft := range []tidemark.Draft{
		{Timeline: "conv/1", ID: "m1", Payload: []byte("hi"), ClientTime: 1700000000000000005},
		{Timeline: "conv/1", ID: "m2", Payload: []byte("ho"), ClientTime: tidemark.NoTime},
	} {
		a := Append{Draft: draft}
		request.Frame = append(request.Frame, a.Command())
	}
	encoded, err := request.Encode(nil)
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../../../docs/reference/format.md")
	if err != nil {
		t.Fatal(err)
	}
	if words := strings.Join(strings.Fields(string(page)), " "); !strings.Contains(words, fmt.Sprintf("% x", encoded)) {
		t.Errorf("docs/reference/format.md does not have the frame % x", encoded)
	}
}

func TestUnknownFieldOfAnAppend(t *testing.T) {
	field := protowire.AppendVarint(protowire.AppendTag(nil, 12, protowire.VarintType), 1)
	command := protowire.AppendBytes(protowire.AppendTag(nil, commandField, protowire.BytesType), field)
	var a Append
	if unknown, err := a.DecodeCommand(command); unknown != 12 || err != nil {
		t.Errorf("the unknown field is %d, %v", unknown, err)
	}
}

// Requests and responses are those of the generated code, in both directions.
func TestAppendStreamOnTheWire(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	for range 500 {
		request := AppendStreamRequest{Tag: rng.Uint64N(3) * rng.Uint64()}
		wantRequest := &pb.AppendStreamRequest{Tag: request.Tag}
		if rng.IntN(2) == 0 {
			request.Append = &pb.AppendRequest{Timeline: randomText(rng), Payload: []byte("hello")}
			wantRequest.Append = request.Append
		} else {
			wantRequest.Frame = &pb.AppendFrame{}
			for range 1 + rng.IntN(5) {
				a := randomAppend(rng)
				command, framed := a.Command(), &pb.AppendFrame{}
				if err := proto.Unmarshal(command, framed); err != nil {
					t.Fatal(err)
				}
				request.Frame = append(request.Frame, command)
				wantRequest.Frame.Appends = append(wantRequest.Frame.Appends, framed.Appends...)
			}
		}
		var gotRequest AppendStreamRequest
		compare(t, request.Encode, request.Size(), wantRequest, func(data []byte) error {
			_, err := gotRequest.Decode(data)
			clear(data)
			return err
		})
		if !reflect.DeepEqual(gotRequest.Frame, request.Frame) || !proto.Equal(gotRequest.Append, request.Append) {
			t.Fatalf("got %+v\nwant %+v", gotRequest, request)
		}

		response, wantResponse := randomResponse(rng)
		var gotResponse AppendStreamResponse
		compare(t, response.Encode, response.Size(), wantResponse, func(data []byte) error {
			err := gotResponse.Decode(data)
			clear(data)
			return err
		})
		sent, err := gotResponse.Encode(nil)
		if err != nil {
			t.Fatal(err)
		}
		again := new(pb.AppendStreamResponse)
		if err := proto.Unmarshal(sent, again); err != nil || !proto.Equal(again, wantResponse) {
			t.Fatalf("got %v, %v\nwant %v", again, err, wantResponse)
		}
	}
}

func randomResponse(rng *rand.Rand) (AppendStreamResponse, *pb.AppendStreamResponse) {
	response := AppendStreamResponse{Tag: rng.Uint64()}
	want := &pb.AppendStreamResponse{Tag: response.Tag}
	failure := &pb.Error{Code: 3, Reason: "SOME", Message: randomText(rng), Metadata: map[string]string{"field": "x"}}
	switch rng.IntN(4) {
	case 0:
		response.Response = &pb.AppendResponse{SeqId: 4}
		want.Outcome = &pb.AppendStreamResponse_Response{Response: response.Response}
		return response, want
	case 1:
		response.Error = failure
		want.Outcome = &pb.AppendStreamResponse_Error{Error: failure}
		return response, want
	}
	response.Position = []byte("position")
	want.Position = response.Position
	for range 1 + rng.IntN(5) {
		o := AppendOutcome{
			SeqID: tidemark.SeqID(rng.Uint64()), ServerTime: tidemark.Time(rng.Int64()),
			Digest: tidemark.Digest{1, byte(rng.Int())}, Duplicate: rng.IntN(2) == 0,
			Inboxes: rng.IntN(3), RecipientsVersion: rng.Uint64N(3),
		}
		if rng.IntN(5) == 0 {
			o = AppendOutcome{Error: failure}
		}
		response.Outcomes = append(response.Outcomes, o)
		wanted := &pb.AppendOutcome{
			SeqId: uint64(o.SeqID), ServerTime: int64(o.ServerTime), Duplicate: o.Duplicate,
			Inboxes: uint32(o.Inboxes), RecipientsVersion: o.RecipientsVersion, Error: o.Error,
		}
		if o.Error == nil {
			wanted.Digest = o.Digest[:]
		}
		want.Outcomes = append(want.Outcomes, wanted)
	}
	return response, want
}

// compare checks that the generated code reads what encode writes, and that decode reads what the
// generated code writes.
func compare(
	t *testing.T, encode func([]byte) ([]byte, error), bound int, want proto.Message, decode func([]byte) error,
) {
	t.Helper()
	encoded, err := encode(nil)
	if err != nil || len(encoded) > bound {
		t.Fatalf("%d bytes, and at most %d were expected; %v", len(encoded), bound, err)
	}
	got := want.ProtoReflect().New().Interface()
	if err := proto.Unmarshal(encoded, got); err != nil || !proto.Equal(got, want) {
		t.Fatalf("got %v, %v\nwant %v", got, err, want)
	}
	generated, err := proto.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	if err := decode(generated); err != nil {
		t.Fatal(err)
	}
}

// Whatever a client sends in a frame, the node proposes only what replicas can apply, and both
// decoders read it in the same way.
func FuzzCommand(f *testing.F) {
	rng := rand.New(rand.NewPCG(5, 6))
	for range 30 {
		a := randomAppend(rng)
		if command := a.Command(); len(command) < 1000 {
			f.Add(command)
			f.Add(shuffled(rng, command))
		}
	}
	var decoder fsm.AppendDecoder
	f.Fuzz(func(t *testing.T, command []byte) {
		var a Append
		unknown, err := a.DecodeCommand(command)
		strict, refused := decoder.Decode(command)
		if refused == nil && err == nil && (unknown != 0 || !reflect.DeepEqual(*strict, asCommand(a))) {
			t.Errorf("%x is %+v with unknown field %d, and in the log %+v", command, a, unknown, strict)
		}
		if err == nil && unknown == 0 {
			if _, err := decoder.Decode(asCommand(a).Encode()); err != nil {
				t.Errorf("%+v cannot be applied: %v", a, err)
			}
		}
	})
}
