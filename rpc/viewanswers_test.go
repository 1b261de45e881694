package rpc_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// tailPause is how long a tail gets to send what it has. Virtual time passes only when the nodes have nothing to do.
const tailPause = 20 * time.Millisecond

// viewAnswer is the answer to a call, or all answers of a stream in one message.
type viewAnswer struct {
	reply *dynamicpb.Message
	err   error
}

// beginCall sends a request. The function that it returns waits for the answer, or ends a tail or a feed.
func beginCall(
	t *testing.T, conn *grpc.ClientConn, method protoreflect.MethodDescriptor, request string,
) (end func() viewAnswer) {
	t.Helper()
	in, a := dynamicpb.NewMessage(method.Input()), viewAnswer{reply: dynamicpb.NewMessage(method.Output())}
	if err := protojson.Unmarshal([]byte(request), in); err != nil {
		t.Fatalf("%s: %v", request, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	desc := &grpc.StreamDesc{ClientStreams: method.IsStreamingClient(), ServerStreams: method.IsStreamingServer()}
	stream := must(conn.NewStream(ctx, desc, fmt.Sprintf("/%s/%s", method.Parent().FullName(), method.Name())))(t)
	if err := stream.SendMsg(in); err != nil && err != io.EOF {
		t.Fatal(err)
	}
	follows, done := method.Name() == "Tail" || method.Name() == "Changes", make(chan struct{})
	go func() {
		defer close(done)
		for more := true; more; more = follows {
			next := dynamicpb.NewMessage(method.Output())
			if err := stream.RecvMsg(next); err != nil {
				if ctx.Err() == nil {
					a.err = err
				}
				return
			}
			proto.Merge(a.reply, next)
		}
	}()
	return func() viewAnswer {
		defer cancel()
		if follows {
			time.Sleep(tailPause)
			cancel()
		}
		<-done
		return a
	}
}

func (a viewAnswer) hasContent() bool {
	encoded, _ := proto.Marshal(a.reply.Interface())
	return bytes.Contains(encoded, []byte("secret")) || strings.Contains(fmt.Sprint(a.err), "secret")
}

// refuses reports whether the call or one of its items has failed for a reason.
func (a viewAnswer) refuses(reason string) bool { return strings.Contains(a.text(ofTheMoment), reason) }

// text returns the answer without some fields. Of an error it has the kind, whose words may differ by the caller.
func (a viewAnswer) text(omits func(protoreflect.FieldDescriptor) bool) string {
	if a.err != nil {
		return fmt.Sprint(status.Code(a.err), " ", reason(a.err))
	}
	return textOf(a.reply, omits)
}

func textOf(m protoreflect.Message, omits func(protoreflect.FieldDescriptor) bool) string {
	var parts []string
	for i, fields := 0, m.Descriptor().Fields(); i < fields.Len(); i++ {
		f := fields.Get(i)
		if !m.Has(f) || omits(f) {
			continue
		}
		add := func(v protoreflect.Value) {
			text := v.String()
			switch {
			case f.Message() != nil:
				text = "{" + textOf(v.Message(), omits) + "}"
			case f.Kind() == protoreflect.BytesKind:
				text = strconv.Quote(string(v.Bytes()))
			case f.Name() == "message_id" && strings.HasPrefix(text, "~"): // the cluster makes it of a log index
				text = "~"
			}
			parts = append(parts, string(f.Name())+"="+text)
		}
		switch v, first := m.Get(f), len(parts); {
		case f.IsMap():
			for key, value := range v.Map().Range {
				if key.String() != tidemark.SaltAttribute { // it is random, and the digest covers it
					parts = append(parts, key.String()+":"+value.String())
				}
			}
			slices.Sort(parts[first:])
		case f.IsList():
			for n := range v.List().Len() {
				add(v.List().Get(n))
			}
			if f.FullName() == "tidemark.v1.SyncResponse.timelines" { // each sync begins with another one
				slices.Sort(parts[first:])
			}
		default:
			add(v)
		}
	}
	return strings.Join(parts, " ")
}

// ofTheMoment selects the fields that may differ between two callers of one cluster.
func ofTheMoment(f protoreflect.FieldDescriptor) bool {
	switch f.ContainingMessage() {
	case (*pb.Error)(nil).ProtoReflect().Descriptor():
		return f.Name() == "message" || f.Name() == "metadata"
	case (*pb.CanResponse)(nil).ProtoReflect().Descriptor():
		return f.Name() == "verbs" // those are the caller's own
	case (*pb.SyncDialogsResponse)(nil).ProtoReflect().Descriptor():
		if f.Name() == "blocks_version" { // it is for ListBlocks, which only the user itself may call
			return true
		}
	}
	return slices.Contains([]protoreflect.Name{"position", "applied_index", "staleness_millis", "sync_token"}, f.Name())
}

// ofTheCluster selects those that may differ between twin clusters: times, log indexes, and what hashes them.
func ofTheCluster(f protoreflect.FieldDescriptor) bool {
	switch {
	case f.Message() != nil:
		return f.Message().Name() == "Timestamp" || f.Message().Name() == "History"
	case f.Kind() == protoreflect.BytesKind:
		return f.Name() != "payload"
	}
	names := []protoreflect.Name{"version", "log_index", "server_time", "server_time_nanos"}
	return ofTheMoment(f) || slices.Contains(names, f.Name())
}
