package gateway

import (
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// storingNoContent are the calls that a gateway forwards unchecked. They read, change the user's own marks and
// settings, or are never stored.
var storingNoContent = []string{
	"Ack", "Get", "GetPresence", "GetTimeline", "ListCursors", "ListParticipants", "ListTimelines", "Read", "Signal",
	"Sync", "Verify", "GetUnread", "ListDialogs", "SyncDialogs", "UpdateDialogs", "CountTags", "ListThreads",
	"ListBlocks", "UpdateBlocks", "Search",
}

func newMessage(d protoreflect.MessageDescriptor) protoreflect.Message {
	return must.Get(protoregistry.GlobalTypes.FindMessageByName(d.FullName())).New()
}

// withSpam returns one request for each place at which a type can have a payload, however deep.
func withSpam(d protoreflect.MessageDescriptor) (all []proto.Message) {
	for i := range d.Fields().Len() {
		field := d.Fields().Get(i)
		var values []protoreflect.Value
		if field.Name() == "payload" {
			values = append(values, protoreflect.ValueOf([]byte("spam")))
		} else if field.Message() != nil && !field.IsMap() && field.Message() != d {
			for _, inner := range withSpam(field.Message()) {
				values = append(values, protoreflect.ValueOf(inner.ProtoReflect()))
			}
		}
		for _, value := range values {
			m := newMessage(d)
			if field.IsList() {
				m.Mutable(field).List().Append(value)
			} else {
				m.Set(field, value)
			}
			for name, v := range map[protoreflect.Name]any{
				"timeline": "conv/1", "message_id": "new", "sender": "alice#d", "seq_id": uint64(1),
			} {
				if other := d.Fields().ByName(name); other != nil {
					m.Set(other, protoreflect.ValueOf(v))
				}
			}
			if change, ok := m.Interface().(*pb.SetParticipantsRequest); ok {
				change.Message.Timeline = ""
			}
			if edit, ok := m.Interface().(*pb.ReviseRequest); ok && edit.GetContent() != nil {
				edit.GetContent().Replace = true
			}
			all = append(all, m.Interface())
		}
	}
	return all
}

func (s *site) post(path string, request proto.Message, headers ...string) string {
	response := s.request("POST "+path, string(must.Get(web.ToJSON(request))), headers...)
	defer response.Body.Close()
	return string(must.Get(io.ReadAll(response.Body)))
}

// The calls, routes and frames come from the API's own tables. A new one that can store a payload fails here until
// writesOf knows it, and any other new call until it is in storingNoContent.
func TestEveryForwardedCallIsGuarded(t *testing.T) { bubble.Run(t, testEveryForwardedCallIsGuarded) }
func testEveryForwardedCallIsGuarded(t *testing.T) {
	w, m := newWorld(t, 1, rpctest.Options{}), newModerator(t)
	s := w.gateway(m.guards)
	socket := s.connect(`"user": "alice", "device": "d"`)
	socket.say("first", "hello", "")
	var ways []string
	refused := func(way, answer string) {
		ways = append(ways, way)
		if !strings.Contains(answer, "bitte schön") {
			t.Errorf("%s is not refused: %s", way, answer)
		}
	}
	for method, d := range web.Procedures() {
		name, requests := path.Base(method), withSpam(d.Input())
		forwarded := !strings.Contains(s.post(method, newMessage(d.Input()).Interface()), "gateways do not pass on")
		if !forwarded || slices.Contains(storingNoContent, name) {
			if forwarded && len(requests) > 0 && name != "Signal" {
				t.Errorf("%s has a payload now", name)
			}
			continue
		}
		if len(requests) == 0 {
			t.Errorf("gateways forward %s; add it to writesOf and this test, or to storingNoContent", name)
		}
		for _, request := range requests {
			refused(name, s.post(method, request))
		}
	}
	for _, route := range append(web.Routes(), web.DescribePush()) {
		for _, request := range withSpam(route.Request.ProtoReflect().Descriptor()) {
			refused(route.Name, s.post(strings.Replace(route.Path, "{id}", "conv/1", 1), request))
		}
	}
	stream := s.openStream(`{"hello": {"user": "alice", "device": "other"}}`)
	packing := s.dial(JSONProtocolV2)
	packing.ask(`"hello": {"user": "alice", "device": "packing"}`)
	for i, request := range withSpam((&pb.DeviceFrame{}).ProtoReflect().Descriptor()) {
		if frame := request.(*pb.DeviceFrame); frame.GetSignal() == nil {
			frame.Id = uint64(100 + i)
			encoded := string(must.Get(web.ToJSON(frame)))
			s.want(http.StatusNoContent, stream.frames, encoded)
			refused("stream", stream.answer(frame.Id).GetProblem().GetDetail())
			frame.Id = 0
			_, fields, _ := strings.Cut(strings.TrimSuffix(string(must.Get(web.ToJSON(frame))), "}"), ",")
			refused("socket", socket.ask("%s", fields).GetProblem().GetDetail())
			packing.write(`"frames": [{"id": 1, %s}]`, fields)
			refused("packed", packing.next().GetProblem().GetDetail())
		}
	}
	w.wantTexts("conv/1", "hello")
	if len(ways) < 14 || s.checked(checkRefused) != len(ways) {
		t.Errorf("%d refusals for %v", s.checked(checkRefused), ways)
	}
}

func TestBatchesAreJudgedByItem(t *testing.T) { bubble.Run(t, testBatchesAreJudgedByItem) }
func testBatchesAreJudgedByItem(t *testing.T) {
	w, m := newWorld(t, 1, rpctest.Options{}), newModerator(t)
	s := w.gateway(m.guards)
	batch := func(atomic bool, texts ...string) string {
		request, reply := &pb.AppendBatchRequest{Atomic: atomic}, &pb.AppendBatchResponse{}
		for _, text := range texts {
			item := &pb.AppendRequest{Timeline: "conv/1", MessageId: text, Payload: []byte(text)}
			request.Items = append(request.Items, item)
		}
		answer := s.post(pb.TimelineService_AppendBatch_FullMethodName, request)
		if web.FromJSON([]byte(answer), reply) != nil {
			return answer
		}
		var outcomes []string
		for _, r := range reply.GetResults() {
			outcomes = append(outcomes, fmt.Sprint(r.GetResponse().GetSeqId(), r.GetError().GetReason()))
		}
		return strings.Join(outcomes, " ")
	}
	if got := batch(true, "first", "spam"); !strings.Contains(got, "bitte schön") {
		t.Errorf("an atomic batch gets %s", got)
	}
	for _, step := range [][2]string{
		{batch(false, "spam", "more spam"), "0REFUSED 0REFUSED"},
		{batch(false, "a", "spam", "", "b"), "1 0REFUSED 0INVALID_ARGUMENT 2"},
	} {
		if step[0] != step[1] {
			t.Errorf("got %s, want %s", step[0], step[1])
		}
	}
	m.answerWith(answering(http.StatusBadGateway, ""))
	if got := batch(false, "a", "c"); !strings.Contains(got, "cannot be checked") {
		t.Errorf("got %s", got)
	}
	asked := len(m.questions())
	got := batch(false, slices.Repeat([]string{"c"}, tidemark.MaxBatchMessages+1)...)
	// One question of the batch before may still be on its way.
	if more := len(m.questions()) - asked; !strings.Contains(got, "limit is") || more > 1 {
		t.Errorf("got %s, after %d questions", got, more)
	}
	if got := batch(true, "a", "b"); got != "1 2" {
		t.Errorf("a retry gets %s", got)
	}
	w.wantTexts("conv/1", "a", "b")
}

// The first message may be trimmed between the look-up and the retry. Its id must not let other content in.
func TestARetryStoresNothingNew(t *testing.T) { bubble.Run(t, testARetryStoresNothingNew) }
func testARetryStoresNothingNew(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	must.Get(w.sdk.Append(within(t), client.Draft{Timeline: "conv/1", Sender: "alice#d", Payload: []byte("hello")}))
	tried := 0
	for method, d := range web.Procedures() {
		for _, request := range withSpam(d.Input()) {
			for _, write := range writesOf(request) {
				tried++
				write.onlyAsRetry()
				reply := newMessage(d.Output()).Interface()
				err := w.sdk.Forward(within(t), method, request, reply)
				if got := fmt.Sprint(err, reply); !strings.Contains(got, "expected") {
					t.Errorf("%s: got %s, want a conflict", method, got)
				}
			}
		}
	}
	if w.wantTexts("conv/1", "hello"); tried < 4 {
		t.Errorf("tried %d calls", tried)
	}
}
