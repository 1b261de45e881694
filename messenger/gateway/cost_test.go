package gateway

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// A new write that gateways forward fails here until costOf knows it. Marks overwrite one record, and judgeUpdates
// counts what UpdateDialogs appends.
func TestEveryWriteCountsAgainstTheRate(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, counted := newWorld(t, 1, rpctest.Options{}).gateway(nil), 0
		for method, d := range web.Procedures() {
			request := newMessage(d.Input()).Interface()
			if requests.ClassOf(method) != overload.Write || slices.Contains([]string{"Ack", "UpdateDialogs"},
				path.Base(method)) || strings.Contains(s.post(method, request), "gateways do not pass on") {
				continue
			}
			if batch, ok := request.(*pb.AppendBatchRequest); ok {
				batch.Items = []*pb.AppendRequest{{}}
			}
			if counted++; costOf(request).tokens() != 1 {
				t.Errorf("%s costs %+v", method, costOf(request))
			}
		}
		if counted < 5 {
			t.Errorf("only %d calls were tried", counted)
		}
	})
}

func TestRecallsBlocksAndLeavingShareTheRate(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		w.invite("conv/1", tidemark.Join{User: "alice"}, tidemark.Join{User: "bob"})
		s := w.gateway(func(o *Options) { o.AppendRate, o.AppendBurst = 0.5, 1 })
		d := s.connect(`"token": %q, "device": "d"`, w.key("a1", "alice", 0))
		overHTTP := "Authorization: Bearer " + w.key("a2", "alice", 0)
		d.say("m1", "hello", "")
		const recall = `"revise": {"timeline": "conv/1", "seq_id": 1, "sender": "alice", "message_id": "r", "redact": true}`
		for _, frame := range []string{
			recall,
			`"update_blocks": {"user": "alice", "block": ["eve"]}`,
			`"set_participants": {"timeline": "conv/1", "remove": ["alice"]}`,
		} {
			p := d.ask(frame).GetProblem()
			if p.GetTitle() != "RATE_LIMITED" || p.GetRetryAfterMillis() == 0 {
				t.Fatalf("%s: got %v", frame, p)
			}
			s.want(429, "POST "+pb.TimelineService_UpdateBlocks_FullMethodName, `{"user": "alice"}`, overHTTP)
			time.Sleep(time.Duration(p.GetRetryAfterMillis()+1) * time.Millisecond)
			if p := d.ask(frame).GetProblem(); p != nil {
				t.Fatalf("%s: got %v", frame, p)
			}
			if f := d.ask(recall); !f.GetRevise().GetDuplicate() {
				t.Errorf("a retry of the recall got %v", f)
			}
		}
		bob := "Authorization: Bearer " + w.key("b", "bob", 0)
		s.want(200, "POST "+pb.TimelineService_UpdateBlocks_FullMethodName, `{"user": "bob", "block": ["eve"]}`, bob)
	})
}

func TestTheRateCountsWork(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		s := w.gateway(func(o *Options) { o.AppendRate, o.AppendBurst = 1, 2 })
		var inboxes []string
		for i := range deliveriesPerEntry {
			inboxes = append(inboxes, fmt.Sprint("inbox/", i))
		}
		for part := range slices.Chunk(inboxes, 500) {
			var change tidemark.RecipientChange
			for _, inbox := range part {
				change.Add = append(change.Add, tidemark.TimelineID(inbox))
			}
			must.Get(w.sdk.SetRecipients(within(t), "conv/large", change))
		}
		listing := &pb.FanOut{Inboxes: inboxes[:tidemark.MaxListedInboxes]}
		for user, c := range map[string]struct {
			request *pb.AppendRequest
			tokens  int
		}{
			"plain":   {&pb.AppendRequest{Timeline: "conv/1"}, 1},
			"bytes":   {&pb.AppendRequest{Timeline: "conv/1", Payload: make([]byte, 3*bytesPerEntry)}, 4},
			"listing": {&pb.AppendRequest{Timeline: "conv/1", FanOut: listing}, 21},
			"poster":  {&pb.AppendRequest{Timeline: "conv/large", FanOut: &pb.FanOut{Recipients: true}}, 2},
		} {
			for _, route := range []string{"http", "socket"} {
				c.request.Sender, c.request.MessageId = user+route, user+route
				encoded := must.Get(web.ToJSON(c.request))
				if route == "http" {
					s.want(200, appendCall, string(encoded))
				} else {
					s.connect(`"user": %q, "device": "d"`, user+route).ok(`"append": %s`, encoded)
				}
				if wait := s.cluster.guard.rates.take(user+route, 2); int(wait.Round(time.Second).Seconds()) != c.tokens {
					t.Errorf("%s by %s: the bucket is full after %v, want %d s", user, route, wait, c.tokens)
				}
			}
		}
	})
}

// Programs with a backend's rights do not expect a refusal for anything but the number of their messages.
func TestTheRateCountsOnlyTheMessagesOfABackend(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		const manages = tidemark.VerbAppend | tidemark.VerbAppendAs | tidemark.VerbRevise | tidemark.VerbRecipients
		w.grant(tidemark.Grant{Subject: "backend", Verbs: manages})
		w.grant(tidemark.Grant{Subject: "eve", Verbs: manages, Scope: "own/"})
		s := w.gateway(func(o *Options) { o.AppendRate, o.AppendBurst = 0.001, 3 })
		key := w.key("b", "backend", 0)
		backend, eve := "Authorization: Bearer "+key, "Authorization: Bearer "+w.key("e", "eve", 0)
		const call = "POST /tidemark.v1.TimelineService/"
		for i := range 5 {
			s.want(200, call+"SetParticipants", fmt.Sprintf(`{"timeline": "conv/1", "add": [{"user": "u%d"}]}`, i), backend)
			s.want(200, call+"UpdateBlocks", fmt.Sprintf(`{"user": "ann", "block": ["u%d"]}`, i), backend)
		}
		listing := &pb.FanOut{}
		for i := range tidemark.MaxListedInboxes {
			listing.Inboxes = append(listing.Inboxes, fmt.Sprint("inbox/", i))
		}
		batchOf := func(first string) string {
			return string(must.Get(web.ToJSON(&pb.AppendBatchRequest{Atomic: true, Items: []*pb.AppendRequest{
				{Timeline: first, Sender: "ann", MessageId: "1", FanOut: listing},
				{Timeline: "conv/1", Sender: "ann", MessageId: "2", FanOut: listing},
			}})))
		}
		s.want(200, call+"AppendBatch", batchOf("conv/1"), backend)
		d := s.connect(`"token": %q, "device": "d"`, key)
		d.ok(`"revise": {"timeline": "conv/1", "seq_id": 1, "sender": "ann", "message_id": "r", "redact": true}`)
		d.ok(`"append": {"timeline": "conv/1", "sender": "ann", "message_id": "3"}`)
		s.want(429, call+"Append", `{"timeline": "conv/1", "sender": "ann", "message_id": "4"}`, backend)
		s.want(200, call+"SetParticipants", `{"timeline": "conv/1", "remove": ["u1"]}`, backend)

		if got := s.want(400, call+"AppendBatch", batchOf("own/1"), eve); !strings.Contains(got, "list 2000 inboxes") {
			t.Errorf("one who is a backend only for a part of its batch got %s", got)
		}
	})
}

func TestWithoutSecurityACallOverHTTPIsABackends(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.AppendRate, o.AppendBurst = 0.001, 1 })
		const block = `{"user": "ann", "block": ["eve"]}`
		for range 3 {
			s.want(200, "POST "+pb.TimelineService_UpdateBlocks_FullMethodName, block)
		}
		f := s.connect(`"user": "ann", "device": "d"`).ask(`"update_blocks": ` + block)
		if f.GetProblem().GetTitle() != "RATE_LIMITED" {
			t.Errorf("a device got %v", f)
		}
	})
}

func TestDeliveriesAreFoundInAnEncodedReply(t *testing.T) {
	t.Parallel()
	reply := &pb.ReviseResponse{}
	reply.ProtoReflect().SetUnknown(must.Get(proto.Marshal(&pb.ReviseResponse{Inboxes: 7})))
	if n := deliveriesOf(reply); n != 7 || reply.GetInboxes() != 0 {
		t.Errorf("got %d, and the reply is %v", n, reply)
	}
}
