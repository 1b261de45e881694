package rpc_test

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/api/relay"
	"tidemark/internal/raftlog"
	"tidemark/raftnode"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// crowd is the number of members of conv/1. A post to them is heavy, and a batch of crowdPosts has too many deliveries.
const crowd, crowdPosts = 200, 2*tidemark.MaxRecipients/crowd + 1

const (
	ownPost   = `{"timeline": "conv/1", "message_id": "new", "sender": "ME"}`
	ownRecall = `{"timeline": "conv/1", "seq_id": 1, "message_id": "new", "sender": "ME", "redact": true}`
	ownEdit   = `{"timeline": "conv/1", "seq_id": 1, "message_id": "new", "sender": "ME", "content": {"type": ""}}`
)

// many returns n items, in which # stands for their number.
func many(n int, item string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = strings.ReplaceAll(item, "#", fmt.Sprint(i))
	}
	return "[" + strings.Join(items, ",") + "]"
}

var (
	manyMarks = many(crowd, `{"timeline": "conv/1/#", "read_seq_id": 1}`)
	manyPosts = many(crowdPosts, `{"timeline": "conv/1", "message_id": "new #", "sender": "ME"}`)
)

// heavyRequests has a row for each method of the API: requests that would be heavy if their caller had the right. A
// row is nil if a user's grants allow no write by the method. All methods are also tried with their rows of callRules.
var heavyRequests = map[string][]string{
	"Append": {ownPost, `{"timeline": "conv/1", "message_id": "new", "sender": "u1"}`},
	"AppendBatch": {
		`{"items": [` + ownPost + `]}`, `{"atomic": true, "items": [` + ownPost + `]}`,
		`{"items": ` + manyPosts + `}`, `{"atomic": true, "items": ` + manyPosts + `}`,
	},
	"AppendStream": {`{"append": ` + ownPost + `}`},
	"Revise":       {ownRecall, ownEdit},
	"SetParticipants": {
		`{"timeline": "conv/1", "remove": ["ME"]}`, `{"timeline": "conv/1", "remove": ["u1"]}`,
		`{"timeline": "conv/1", "remove": ["ME"], "message": {"message_id": "new", "sender": "ME"}}`,
	},
	"Ack": {
		`{"reader": "ME", "items": ` + manyMarks + `}`,
		`{"reader": "ME", "partial_success": true, "items": ` + manyMarks + `}`,
	},
	"Sync":          {`{"reader": "ME", "acks": ` + manyMarks + `}`},
	"Read":          {`{"timeline": "conv/1", "reader": "ME", "ack": {"read_seq_id": 1}}`},
	"DeleteCursors": {`{"reader": "ME", "timelines": ` + many(crowd, `"conv/1/#"`) + `}`},
	"UpdateDialogs": {`{"user": "ME", "updates": ` + many(20, `{"timeline": "conv/1/#", "pinned": true}`) + `}`},
	"UpdateBlocks":  {`{"user": "u1", "block": ` + many(100, `"#`+strings.Repeat("x", 200)+`"`) + `}`},

	// The shared stream of gateways is among appendRoutes.
	"Share":     nil,
	"Multiplex": nil, "Attach": nil, "Signal": nil, "GetPresence": nil, "CloseSession": nil, "ListSessions": nil,
	"Get": nil, "Verify": nil, "Tail": nil, "Explain": nil, "Changes": nil, "ListCursors": nil, "SetRecipients": nil,
	"ListParticipants": nil, "ListDialogs": nil, "SyncDialogs": nil, "GetUnread": nil, "CountTags": nil,
	"ListThreads": nil, "ListBlocks": nil, "FindUser": nil, "EraseUser": nil, "GetUserErasure": nil,
	"ListRecipients": nil, "UpdateTimeline": nil, "Trim": nil, "DeleteTimeline": nil, "SetPolicy": nil,
	"ListPolicies": nil, "Import": nil, "GetTimeline": nil, "ListTimelines": nil, "Status": nil, "AddMember": nil,
	"RemoveMember": nil, "PromoteMember": nil, "TransferLeadership": nil, "Drain": nil, "ListUserErasures": nil,
	"ResetClock": nil, "Erase": nil, "TakeSnapshot": nil, "Backup": nil, "ReportBackup": nil, "ReportDeadlines": nil,
	"Audit": nil, "GetArchiveStatus": nil, "VerifyArchive": nil, "ClaimArchive": nil, "ThawArchive": nil,
	"CollectArchive": nil, "GiveUpRun": nil, "AdoptArchive": nil, "ChangeAccess": nil, "ListAccess": nil,
	"WhoAmI": nil, "Can": nil, "Record": nil,
}

// framesWithoutWrites are the requests of devices that are no call of the API, and that propose nothing.
var framesWithoutWrites = []protoreflect.Name{
	"hello", "ping", "renew", "subscribe", "unsubscribe", "watch", "open", "search", "checkpoint",
}

// crowdedCluster has the grants of a messenger, and counts the heavy commands that get into its log. A command takes
// room in a queue and a part of a share only on its way there.
type crowdedCluster struct {
	*ruleCluster
	scale atomic.Pointer[fsm.Machine]
	heavy atomic.Int32
}

func startCrowdedCluster(t *testing.T) *crowdedCluster {
	c := &crowdedCluster{}
	c.ruleCluster = startRuleClusterWith(t, 3, rpctest.Options{Raft: func(_ string, cfg *raftnode.Config) {
		cfg.AppendEntry = func(b []byte, at time.Time, commands [][]byte) []byte {
			for _, command := range commands {
				if scale := c.scale.Load(); scale != nil && scale.Weigh(command).Weight > raftlog.LightWeight {
					c.heavy.Add(1)
				}
			}
			return fsm.AppendEntry(b, at, commands)
		}
	}})
	c.scale.Store(fsm.New(c.Leader().Store, fsm.Options{}))
	everyone := tidemark.Everyone.Subject()
	c.grant(tidemark.Grant{Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true})
	return c
}

// gather creates conv/1 with one post.
func (c *crowdedCluster) gather() {
	c.do("SetParticipants", `{"timeline": "conv/1", "messenger": true, "add": `+many(crowd, `{"user": "u#"}`)+`}`)
	c.do("Append", `{"timeline": "conv/1", "message_id": "first", "sender": "u0"}`)
	if n := c.heavy.Swap(0); n != 2 {
		c.t.Fatalf("%d of 2 commands were heavy", n)
	}
}

// wantNoRoomTaken fails if a heavy command was proposed since the last call.
func (c *crowdedCluster) wantNoRoomTaken(what any) {
	c.t.Helper()
	if n := c.heavy.Swap(0); n > 0 {
		c.t.Errorf("%d heavy commands have waited in a queue for %.300s", n, fmt.Sprint(what))
	}
}

// A new call or frame fails this test until it has a row.
func TestEveryRequestHasItsHeavyForms(t *testing.T) {
	t.Parallel()
	for name := range apiMethods() {
		if _, has := heavyRequests[name]; !has {
			t.Errorf("%s has no row in heavyRequests", name)
		}
	}
	fields := (&pb.DeviceFrame{}).ProtoReflect().Descriptor().Oneofs().ByName("request").Fields()
	for i := range fields.Len() {
		field, frame := fields.Get(i), &pb.DeviceFrame{}
		frame.ProtoReflect().Set(field, frame.ProtoReflect().NewField(field))
		call, _ := relay.CallOf(frame, &pb.GatewayFrame{})
		if _, has := heavyRequests[path.Base(call.Method)]; !has && !slices.Contains(framesWithoutWrites, field.Name()) {
			t.Errorf("the frame %s is no call with a row, and is not in framesWithoutWrites", field.Name())
		}
	}
}

// An outsider makes every request before and after a large conversation exists. None waits in its queue, and no answer
// to a write shows a difference.
func TestAnOutsiderTakesNoRoom(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startCrowdedCluster(t)
		outsider := c.newCaller()
		var before []ruleAnswer
		for method, requests := range heavyRequests {
			for _, request := range requests {
				before = append(before, c.ask(outsider, callRule{method: method, request: request}))
				c.wantNoRoomTaken(method + request)
			}
		}
		c.gather()
		for _, was := range before {
			c.wantSameWhenFilled([]ruleAnswer{was})
			c.wantNoRoomTaken(was)
		}
		for _, rule := range callRules {
			c.wantNoRoomTaken(c.ask(outsider, rule))
		}
		for name, route := range c.appendRoutes(c.signIn("eve")) {
			post := &pb.AppendRequest{Timeline: "conv/1", MessageId: "new", Sender: "eve"}
			post.ExpiresAt = timestamppb.New(time.Now().Add(time.Hour))
			if got := route(post); got != refusedCall {
				t.Errorf("%s: got %q", name, got)
			}
			c.wantNoRoomTaken(name)
		}
	})
}

func TestNoRefusalOrRetryOfAMemberTakesRoom(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startCrowdedCluster(t)
		c.gather()
		member := c.newCaller()
		admin := c.callers["admin"]
		join := func(role string) {
			c.do("SetParticipants", fmt.Sprintf(`{"timeline": "conv/1", "add": [{"user": %q, "first_seq_id": 1,
				"role": "PARTICIPANT_ROLE_%s"}]}`, member.name, role))
		}
		want := func(caller *ruleCaller, method, request, text string) {
			t.Helper()
			c.heavy.Store(0)
			answer := c.ask(caller, callRule{method: method, request: request})
			if c.wantNoRoomTaken(answer); !strings.Contains(answer.text, text) {
				t.Errorf("%s, want %s", answer, text)
			}
		}
		const (
			post   = `{"timeline": "conv/1", "sender": "ME", "message_id": `
			revise = `{"timeline": "conv/1", "sender": "ME", "redact": true, "message_id": `
		)
		join("WRITER")
		c.ask(member, callRule{method: "Append", request: post + `"own"}`})
		c.ask(member, callRule{method: "Revise", request: revise + `"recall", "seq_id": 2}`})
		want(member, "Append", post+`"own", "client_time": "2020-01-01T00:00:00Z"}`, "MESSAGE_ID_CONFLICT")
		want(member, "Append", post+`"new", "expected_last_seq_id": 1}`, "SEQUENCE_CONFLICT")
		want(member, "Append", post+`"new", "expected_last_seq_id": 9}`, "SEQUENCE_CONFLICT")
		want(member, "Append", post+`"new", "expires_at": "1999-01-01T00:00:00Z"}`, "REDACTED")
		want(member, "Revise", revise+`"new", "seq_id": 1}`, refusedCall)
		want(member, "Revise", revise+`"new", "seq_id": 2}`, "REDACTED")
		want(member, "Revise", revise+`"new", "seq_id": 9}`, "MESSAGE_NOT_FOUND")
		want(admin, "Revise", revise+`"new", "seq_id": 2}`, "REDACTED")
		acts := len(c.trail())
		want(admin, "DeleteTimeline", `{"timeline": "conv/1", "expected_last_seq_id": 1}`, "SEQUENCE_CONFLICT")
		if recorded := c.trail()[acts:]; !strings.Contains(strings.Join(recorded, "\n"), "delete") {
			t.Errorf("the refused deletion has left the records %q", recorded)
		}
		join("READER")
		want(member, "Append", post+`"new"}`, refusedCall)
		c.do("SetParticipants", fmt.Sprintf(`{"timeline": "conv/1", "remove": [%q]}`, member.name))
		want(member, "Append", post+`"own"}`, `"duplicate"`)
		want(member, "AppendStream", `{"append": `+post+`"own"}}`, `"duplicate"`)
		want(member, "AppendBatch", `{"atomic": true, "items": [`+post+`"own"}]}`, `"duplicate"`)
		want(member, "Revise", revise+`"recall", "seq_id": 2}`, `"duplicate"`)
	})
}
