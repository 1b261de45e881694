package rpc_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"

	"tidemark"
	"tidemark/internal/auth/signin"
	"tidemark/internal/testbed/bubble"
	pb "tidemark/rpc/tidemarkv1"
)

// callRule is one call and what it needs. ME in the request stands for the caller, and DOOR for the node. If the
// call is allowed, it may still fail for another reason: that keeps it harmless.
type callRule struct {
	method, request string
	// needs has the verbs, all of which are needed; "a|b" is either of two. It is empty for a call that any
	// principal may make, and "-" for one that none may make.
	needs string
}

var callRules = []callRule{
	{"Append", `{"timeline": "conv/1", "message_id": "ME", "sender": "ME#phone"}`, "append"},
	{"Append", `{"timeline": "conv/1", "message_id": "other", "sender": "bob"}`, "append append-as"},
	{"Append", `{"timeline": "conv/1", "message_id": "nobody"}`, "append append-as"},
	{"Append", `{"timeline": "conv/1", "message_id": "a-ME", "sender": "ME", "advance_sender_cursor": true}`,
		"append ack|ack-any"},
	{"Append", `{"timeline": "conv/1", "message_id": "b", "sender": "bob", "advance_sender_cursor": true}`,
		"append append-as ack-any"},
	{"Append", `{"timeline": "open/1", "message_id": "f-ME", "sender": "ME", "fan_out": {"inboxes": ["conv/2"]}}`,
		"append"},
	{"AppendBatch", `{"items": [{"timeline": "conv/1", "message_id": "ME", "sender": "ME#phone"}]}`, "append"},
	{"AppendBatch", `{"atomic": true, "items": [{"timeline": "conv/1", "message_id": "other", "sender": "bob"}]}`,
		"append append-as"},
	{"AppendStream", `{"append": {"timeline": "conv/1", "message_id": "ME", "sender": "ME#phone"}}`, "append"},
	{"AppendStream", `{"append": {"timeline": "conv/1", "message_id": "other", "sender": "bob"}}`, "append append-as"},
	{"Read", `{"timeline": "conv/1"}`, "read"},
	{"Read", `{"timeline": "conv/missing"}`, "read"},
	{"Read", `{"timeline": "_audit/admin"}`, "audit"},
	{"Read", `{"timeline": "conv/1", "reader": "bob"}`, "read ack-any"},
	{"Read", `{"timeline": "conv/1", "reader": "ME", "ack": {"read_seq_id": 1}}`, "read ack|ack-any"},
	{"Read", `{"timeline": "conv/1", "without_content": true}`, "read|inspect"},
	{"Read", `{"timeline": "conv/1", "without_content": true, "reader": "bob"}`, "read ack-any"},
	{"Get", `{"timeline": "conv/1", "seq_id": 1}`, "read"},
	{"Get", `{"timeline": "conv/1", "seq_id": 1, "without_content": true}`, "read|inspect"},
	{"Sync", `{"have": [{"timeline": "conv/1"}]}`, "read"},
	{"Sync", `{"reader": "ME"}`, ""},
	{"Sync", `{"reader": "bob"}`, "ack-any"},
	{"Sync", `{"reader": "ME", "acks": [{"timeline": "conv/1", "read_seq_id": 1}]}`, "ack|ack-any"},
	{"Verify", `{"timeline": "conv/1", "points": [{"seq_id": 1, "digest": "AAAAAAAAAAAAAAAAAAAAAQ=="}]}`, "read"},
	{"Tail", `{"subscribe": [{"timeline": "conv/1"}]}`, "tail"},
	{"Explain", `{"timeline": "conv/1", "seq_id": 1}`, "read"},
	{"Explain", `{"timeline": "conv/1", "seq_id": 1, "without_content": true}`, "read|inspect"},
	{"Revise", `{"timeline": "conv/own/ME", "seq_id": 1, "message_id": "r", "sender": "ME", "content": {}}`, "revise"},
	{"Revise", `{"timeline": "conv/1", "seq_id": 1, "message_id": "r-ME", "sender": "ME", "content": {}}`,
		"revise append-as"},
	{"Changes", `{"prefix": "conv/", "now": true}`, "changes"},
	{"Changes", `{"prefix": "conv/", "now": true, "without_content": true}`, "changes|inspect"},
	{"Ack", `{"reader": "ME#phone", "items": [{"timeline": "conv/1", "read_seq_id": 1}]}`, "ack|ack-any"},
	{"Ack", `{"reader": "bob", "partial_success": true, "items": [{"timeline": "conv/1", "read_seq_id": 1}]}`,
		"ack-any"},
	{"DeleteCursors", `{"reader": "ME", "timelines": ["conv/1"]}`, "ack|ack-any"},
	{"DeleteCursors", `{"reader": "MEx", "timelines": ["conv/1"]}`, "ack-any"},
	{"ListCursors", `{"timeline": "conv/1"}`, "read|inspect"},
	{"ListCursors", `{"reader": "ME"}`, ""},
	{"ListCursors", `{"reader": "bob"}`, "ack-any"},
	{"SetRecipients", `{"timeline": "conv/1"}`, "recipients"},
	{"SetRecipients", `{"timeline": "conv/1", "add": ["conv/2"]}`, "recipients append append-as"},
	{"SetParticipants", `{"timeline": "conv/group", "add": [{"user": "bob"}]}`, "recipients"},
	{"SetParticipants", `{"timeline": "conv/group", "remove": ["bob"]}`, "recipients"},
	{"SetParticipants", `{"timeline": "conv/group", "remove": ["ME"]}`, ""},
	{"SetParticipants", `{"timeline": "conv/group", "message": {"message_id": "n-ME", "sender": "ME"}}`,
		"recipients append"},
	{"ListParticipants", `{"timeline": "conv/1"}`, "read|recipients|inspect"},
	{"ListParticipants", `{"user": "ME"}`, ""},
	{"UpdateDialogs", `{"user": "ME", "updates": [{"timeline": "conv/none", "pinned": true}]}`, "ack|ack-any"},
	{"UpdateDialogs", `{"user": "bob", "partial_success": true, "updates": [{"timeline": "conv/none", "pinned": true}]}`,
		"ack-any"},
	{"ListDialogs", `{"user": "ME"}`, ""},
	{"ListDialogs", `{"user": "bob"}`, "ack-any"},
	{"SyncDialogs", `{"user": "ME"}`, ""},
	{"SyncDialogs", `{"user": "bob"}`, "ack-any"},
	{"GetUnread", `{"users": [{"user": "ME"}]}`, ""},
	{"GetUnread", `{"users": [{"user": "ME"}, {"user": "bob"}]}`, "ack-any"},
	{"CountTags", `{"timeline": "conv/1", "tags": ["x"]}`, "read"},
	{"CountTags", `{"timeline": "conv/1", "tags": ["x"], "reader": "bob"}`, "read ack-any"},
	{"ListThreads", `{"user": "ME"}`, ""},
	{"ListThreads", `{"user": "bob"}`, "ack-any"},
	{"UpdateBlocks", `{"user": "ME", "unblock": ["eve"]}`, ""},
	{"ListBlocks", `{"user": "ME"}`, ""},
	{"ListBlocks", `{"user": "bob"}`, "-"},
	{"FindUser", `{"user": "bob"}`, "admin"},
	{"EraseUser", `{"user": "nobody"}`, "admin"},
	{"GetUserErasure", `{"user": "nobody"}`, "admin"},
	{"ListRecipients", `{"timeline": "conv/1"}`, "recipients"},
	{"UpdateTimeline", `{"timeline": "conv/1", "set": {"topic": "tides"}}`, "recipients"},
	{"UpdateTimeline", `{"timeline": "conv/1", "remove": ["tidemark.timer"]}`, "recipients trim"},
	{"Trim", `{"timeline": "conv/1", "first_seq_id": 1}`, "trim"},
	{"DeleteTimeline", `{"timeline": "conv/missing"}`, "delete"},
	{"SetPolicy", `{"policy": {"prefix": "conv/"}}`, "policy"},
	{"SetPolicy", `{"policy": {"prefix": "conv/", "max_messages": 1}, "dry_run": true}`, "policy"},
	{"SetPolicy", `{"policy": {"prefix": "_audit/"}}`, "admin policy"},
	{"ListPolicies", `{}`, ""},
	{"Import", `{"timeline": "conv/old", ` + importedItems + `}`, "import"},
	{"GetTimeline", `{"timeline": "conv/1"}`, "read"},
	{"GetTimeline", `{"timeline": "conv/1", "without_content": true}`, "read|inspect"},
	{"ListTimelines", `{}`, ""},

	{"Status", `{}`, ""},
	{"AddMember", `{"node_id": "n2", "raft_address": "127.0.0.1:1"}`, "member"},
	{"RemoveMember", `{"node_id": "n8"}`, "member"},
	{"PromoteMember", `{"node_id": "n8"}`, "member"},
	{"TransferLeadership", `{"node_id": "n8"}`, "member"},
	{"Drain", `{"node_id": "DOOR", "resume": true}`, "member"},
	{"ListUserErasures", `{}`, "audit"},
	{"ResetClock", `{}`, "admin"},
	{"Erase", `{"begin": true}`, "admin"},
	{"Erase", `{"advance": true}`, "admin"},
	{"Erase", `{"before": 1}`, "admin"},
	{"TakeSnapshot", `{}`, "member"},
	{"Backup", `{}`, "backup"},
	{"ReportBackup", `{"event": "BACKUP_EVENT_BEGUN"}`, "backup"},
	{"ReportDeadlines", `{}`, "audit|changes"},
	{"Audit", `{"audit_id": "a", "arm": 1}`, "audit"},
	{"Audit", `{"audit_id": "a", "advance": 1}`, "audit"},
	{"Audit", `{"audit_id": "a", "part": {"max_records": 1}}`, "audit"},
	{"Audit", `{"audit_id": "a", "end": true}`, "audit"},

	{"GetArchiveStatus", `{}`, ""},
	{"VerifyArchive", `{"prefix": "conv/"}`, "audit"},
	{"ClaimArchive", `{}`, "admin"},
	{"ThawArchive", `{"prefix": "conv/"}`, "admin"},
	{"CollectArchive", `{"collection_id": "c"}`, "admin"},
	{"GiveUpRun", `{"object": "5f0c1e9a-7b3d-4c28-a6e1-f04b9d72c835.1/1/1-9-0000000000000001"}`, "admin"},
	{"AdoptArchive", `{"owner": "5f0c1e9a-7b3d-4c28-a6e1-f04b9d72c835.1"}`, "admin"},

	{"ChangeAccess", `{"revoke_key": "missing"}`, "admin"},
	{"ListAccess", `{"kind": "ACCESS_KIND_KEYS"}`, "admin"},
	{"WhoAmI", `{}`, ""},
	{"Can", `{"timeline": "conv/1"}`, ""},
	{"Can", `{"principal": "bob"}`, "admin"},
	{"Record", `{"message_id": "forged", "who": "bob"}`, "-"},

	{"Signal", `{"timelines": ["open/1", "conv/1"], "sender": "ME#phone"}`, "append"},
	{"Signal", `{"timelines": ["conv/1"], "sender": "bob"}`, "append append-as"},
	{"Attach", `{"gateway": "g"}`, "append append-as"},
	{"GetPresence", `{"users": ["bob"]}`, ""},
	{"CloseSession", `{"user": "bob", "device": "phone"}`, "admin"},
	{"ListSessions", `{"user": "ME"}`, "audit"},
	{"ListSessions", `{"timelines": ["conv/1"]}`, "audit"},
}

func (r callRule) allows(verbs tidemark.Verbs) bool {
	for need := range strings.FieldsSeq(r.needs) {
		if either, _ := tidemark.ParseVerbs("needs", strings.Split(need, "|")); verbs&either == 0 {
			return false
		}
	}
	return true
}

// allBut returns the verbs of an admin to whom one is denied.
func allBut(denied tidemark.Verbs) tidemark.Verbs {
	if denied == tidemark.VerbRead {
		denied |= tidemark.VerbTail | tidemark.VerbChanges | tidemark.VerbInspect
	}
	return tidemark.AllVerbs &^ denied
}

// apiMethods returns all methods of the API by their names.
func apiMethods() map[string]protoreflect.MethodDescriptor {
	methods := map[string]protoreflect.MethodDescriptor{}
	protoregistry.GlobalFiles.RangeFilesByPackage("tidemark.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			for j := range file.Services().Get(i).Methods().Len() {
				method := file.Services().Get(i).Methods().Get(j)
				methods[string(method.Name())] = method
			}
		}
		return true
	})
	// Nodes do not serve these. Package search tests their rules.
	delete(methods, "Search")
	delete(methods, "EraseIndex")
	return methods
}

// invoke makes a call, and returns its first answer as JSON, or the reason of its error.
func invoke(t *testing.T, conn *grpc.ClientConn, method protoreflect.MethodDescriptor, request string) string {
	t.Helper()
	in, out := dynamicpb.NewMessage(method.Input()), dynamicpb.NewMessage(method.Output())
	if err := protojson.Unmarshal([]byte(request), in); err != nil {
		t.Fatalf("%s: %v", request, err)
	}
	ctx, cancel := context.WithCancel(within(t))
	defer cancel()
	desc := &grpc.StreamDesc{ClientStreams: method.IsStreamingClient(), ServerStreams: method.IsStreamingServer()}
	stream, err := conn.NewStream(ctx, desc, fmt.Sprintf("/%s/%s", method.Parent().FullName(), method.Name()))
	if err == nil {
		if err = stream.SendMsg(in); err == nil || err == io.EOF {
			err = stream.RecvMsg(out)
		}
	}
	switch {
	case err != nil && reason(err) != strings.ToUpper(reason(err)): // not from the API
		t.Fatalf("%s %s: %v", method.Name(), request, err)
	case err != nil:
		return reason(err)
	case method.Name() == "Read" || method.Name() == "Backup": // what they hold may say anything
		return "{}"
	}
	return protojson.Format(out)
}

// A new call fails this test until it has a rule.
func TestEveryCallHasARule(t *testing.T) {
	t.Parallel()
	uncovered := apiMethods()
	for _, rule := range callRules {
		delete(uncovered, rule.method)
	}
	for name := range uncovered {
		t.Errorf("%s has no rule: give it one in service/rules.go, in docs/operate/security.md, and here", name)
	}
}

// Every call is made by principals with each verb alone, with all verbs but each one, with all verbs in another
// scope, and with none.
func TestEveryCallHasItsRule(t *testing.T) { bubble.Run(t, testEveryCallHasItsRule) }
func testEveryCallHasItsRule(t *testing.T) {
	methods := apiMethods()
	c := startSecure(t)
	c.append("conv/1", "bob")
	c.grant(tidemark.Grant{Subject: tidemark.Everyone.Subject(), Verbs: tidemark.VerbAppend, Scope: "open/"})
	door := c.Followers()[0] // it decides by itself, and the leader again about what it passes on
	check := func(name string, credentials signin.Credentials, want func(callRule) string) {
		conn := door.Dial(credentials)
		for _, rule := range callRules {
			answer := invoke(t, conn, methods[rule.method],
				strings.NewReplacer("ME", name, "DOOR", door.ID).Replace(rule.request))
			got := "allowed"
			for _, refusal := range []string{"PERMISSION_DENIED", "UNAUTHENTICATED", "INVALID_ARGUMENT"} {
				if strings.Contains(answer, refusal) {
					got = refusal
				}
			}
			if got != want(rule) {
				t.Errorf("%s calls %s %s: %s, want %s\n%s", name, rule.method, rule.request, got, want(rule), answer)
			}
		}
	}
	having := func(verbs tidemark.Verbs) func(callRule) string {
		return func(rule callRule) string {
			// A grant that denies wins on the audit trail too.
			if rule.allows(verbs) &&
				(rule.request != `{"timeline": "_audit/admin"}` || verbs != allBut(tidemark.VerbRead)) {
				return "allowed"
			}
			return "PERMISSION_DENIED"
		}
	}
	principal := func(name string, effective tidemark.Verbs, grants ...tidemark.Grant) {
		c.append(tidemark.TimelineID("conv/own/"+name), name)
		check(name, c.signIn(tidemark.Principal(name), grants...), having(effective))
	}
	for verb := tidemark.Verbs(1); verb < tidemark.AllVerbs; verb <<= 1 {
		if verb == tidemark.VerbAdmin {
			continue
		}
		scope := "conv/"
		if verb&tidemark.ClusterVerbs != 0 {
			scope = ""
		}
		principal("only-"+verb.String(), verb, tidemark.Grant{Verbs: verb, Scope: scope})
		principal("not-"+verb.String(), allBut(verb), tidemark.Grant{Verbs: tidemark.VerbAdmin},
			tidemark.Grant{Verbs: verb, Deny: true})
	}
	principal("only-admin", tidemark.AllVerbs, tidemark.Grant{Verbs: tidemark.VerbAdmin})
	principal("not-admin", tidemark.AllVerbs&^tidemark.VerbAdmin,
		tidemark.Grant{Verbs: tidemark.AllVerbs &^ tidemark.VerbAdmin})
	principal("nothing", 0)
	principal("only-moderate", tidemark.VerbModerate, moderating)
	c.append("conv/own/elsewhere", "elsewhere")
	elsewhere := tidemark.Grant{Verbs: tidemark.AllVerbs &^ tidemark.ClusterVerbs &^ tidemark.VerbAckAny, Scope: "con"}
	check("elsewhere", c.signIn("elsewhere", elsewhere), func(rule callRule) string {
		if rule.method == "ReportDeadlines" { // it is about no timeline, so any scope will do
			return "allowed"
		}
		return having(0)(rule)
	})

	strangers := func(callRule) string { return "UNAUTHENTICATED" }
	check("anonymous", c.withToken(""), strangers)
	check("guesser", c.withToken(tidemark.NewAPIKey()), strangers)
	check("n9", c.asNode("n9"), func(rule callRule) string {
		isUser := strings.HasSuffix(rule.method, "Participants") || strings.Contains(rule.request, `"user"`)
		if isUser || strings.Contains(rule.request, `"reader"`) { // a node is no reader, and no user
			return "PERMISSION_DENIED"
		}
		return having(0)(rule)
	})
}

// Not even an admin writes the timelines of the cluster, by any call.
func TestNobodyWritesReservedTimelines(t *testing.T) {
	bubble.Run(t, testNobodyWritesReservedTimelines)
}

func testNobodyWritesReservedTimelines(t *testing.T) {
	c := startSecure(t)
	conn, methods := c.Leader().Dial(c.Certificates.AsAdmin), apiMethods()
	for _, rule := range []callRule{
		{method: "Append", request: `{"timeline": "ID", "message_id": "m"}`},
		{method: "Append", request: `{"timeline": "conv/1", "message_id": "m", "fan_out": {"inboxes": ["ID"]}}`},
		{method: "AppendBatch", request: `{"items": [{"timeline": "ID", "message_id": "m"}]}`},
		{method: "AppendStream", request: `{"append": {"timeline": "ID", "message_id": "m"}}`},
		{method: "Revise", request: `{"timeline": "ID", "seq_id": 1, "message_id": "r", "redact": true}`},
		{method: "SetRecipients", request: `{"timeline": "ID", "add": ["inbox/a"]}`},
		{method: "SetRecipients", request: `{"timeline": "conv/1", "add": ["ID"]}`},
		{method: "UpdateTimeline", request: `{"timeline": "ID", "set": {"a": "b"}}`},
		{method: "Trim", request: `{"timeline": "ID", "first_seq_id": 2}`},
		{method: "DeleteTimeline", request: `{"timeline": "ID"}`},
		{method: "Import", request: `{"timeline": "ID", ` + importedItems + `}`},
	} {
		for _, id := range []string{string(tidemark.AuditTrail), "_x"} {
			if answer := invoke(t, conn, methods[rule.method],
				strings.ReplaceAll(rule.request, "ID", id)); !strings.Contains(answer, "INVALID_ARGUMENT") {
				t.Errorf("%s %s on %s: %s", rule.method, rule.request, id, answer)
			}
		}
	}
	if _, err := pb.NewTimelineServiceClient(conn).GetTimeline(within(t),
		&pb.GetTimelineRequest{Timeline: "_x"}); reason(err) != "TIMELINE_NOT_FOUND" {
		t.Errorf("got %v", err)
	}
}

const importedItems = `"items": [{"seq_id": 1, "message_id": "m", "server_time": "2020-01-01T00:00:00Z"}]`
