package rpc_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// callRule is one call and what it needs. ME in the request stands for the caller, DOOR for the node, and SEEN
// for its position. If the call is allowed, it may still fail for another reason: that keeps it harmless.
type callRule struct {
	method, request string
	// needs has the verbs, all of which are needed; "a|b" is either of two. A verb on timelines is needed on conv/1,
	// unless "@" names another place: see need. It is empty for a call that any principal may make, and "-" for one
	// that none may make.
	needs string
}

// callRules has a row for each way through the rules. See ruleCluster for what the timelines hold.
var callRules = []callRule{
	{"Append", `{"timeline": "conv/1", "message_id": "ME", "sender": "ME#phone"}`, "append"},
	{"Append", `{"timeline": "conv/1", "message_id": "other", "sender": "bob"}`, "append append-as"},
	{"Append", `{"timeline": "conv/1", "message_id": "nobody"}`, "append append-as"},
	{"Append", `{"timeline": "conv/1", "message_id": "a-ME", "sender": "ME", "advance_sender_cursor": true}`,
		"append ack|ack-any"},
	{"Append", `{"timeline": "conv/1", "message_id": "b", "sender": "bob", "advance_sender_cursor": true}`,
		"append append-as ack-any"},
	{"Append", `{"timeline": "conv/1", "message_id": "f-ME", "sender": "ME", "fan_out": {"inboxes": ["conv/2"]}}`,
		"append append@conv/2"},
	{"Append", `{"timeline": "conv/1", "message_id": "g", "sender": "bob",
		"fan_out": {"inboxes": ["inbox/bob", "conv/2"]}}`,
		"append append-as append@inbox/bob append@conv/2 append-as@conv/2"},
	{"AppendBatch", `{"items": [{"timeline": "conv/1", "message_id": "ME", "sender": "ME#phone"}]}`, "append"},
	{"AppendBatch", `{"atomic": true, "items": [{"timeline": "conv/1", "message_id": "other", "sender": "bob"}]}`,
		"append append-as"},
	{"AppendBatch", `{"atomic": true, "items": [{"timeline": "conv/1", "message_id": "b-ME", "sender": "ME"},
		{"timeline": "conv/2", "message_id": "b-ME", "sender": "ME"}]}`, "append append@conv/2"},
	{"AppendStream", `{"append": {"timeline": "conv/1", "message_id": "ME", "sender": "ME#phone"}}`, "append"},
	{"AppendStream", `{"append": {"timeline": "conv/1", "message_id": "other", "sender": "bob"}}`, "append append-as"},
	{"Read", `{"timeline": "conv/1"}`, "read"},
	{"Read", `{"timeline": "conv/missing"}`, "read@conv/missing"},
	{"Read", `{"timeline": "_audit/admin"}`, "audit"},
	{"Read", `{"timeline": "conv/1", "reader": "ME#phone"}`, "read"},
	{"Read", `{"timeline": "conv/1", "reader": "bob"}`, "read ack-any"},
	{"Read", `{"timeline": "conv/1", "reader": "ME", "ack": {"read_seq_id": 1}}`, "read ack|ack-any"},
	{"Read", `{"timeline": "conv/1", "without_content": true}`, "read|inspect"},
	{"Read", `{"timeline": "conv/1", "without_content": true, "reader": "bob"}`, "read ack-any"},
	{"Get", `{"timeline": "conv/1", "seq_id": 1}`, "read"},
	{"Get", `{"timeline": "conv/1", "message_id": "first"}`, "read"},
	{"Get", `{"timeline": "conv/1", "seq_id": 1, "without_content": true}`, "read|inspect"},
	{"Sync", `{"have": [{"timeline": "conv/1"}]}`, "read"},
	{"Sync", `{"have": [{"timeline": "conv/1"}, {"timeline": "conv/2"}]}`, "read read@conv/2"},
	{"Sync", `{"reader": "bob", "have": [{"timeline": "conv/1"}]}`, "read ack-any"},
	{"Sync", `{"reader": "ME", "have": [{"timeline": "conv/1"}], "acks": [{"timeline": "conv/2", "read_seq_id": 1}]}`,
		"read ack|ack-any@conv/2"},
	{"Sync", `{"reader": "ME"}`, ""},
	{"Sync", `{"reader": "bob"}`, "ack-any@*"},
	{"Sync", `{"reader": "ME", "acks": [{"timeline": "conv/1", "read_seq_id": 1}]}`, "ack|ack-any"},
	{"Verify", `{"timeline": "conv/1", "points": [{"seq_id": 1, "digest": "AAAAAAAAAAAAAAAAAAAAAQ=="}]}`, "read"},
	{"Tail", `{"subscribe": [{"timeline": "conv/1"}]}`, "tail"},
	{"Explain", `{"timeline": "conv/1", "seq_id": 1}`, "read"},
	{"Explain", `{"timeline": "conv/1", "seq_id": 1, "without_content": true}`, "read|inspect"},
	{"Revise", `{"timeline": "conv/own/ME", "seq_id": 1, "message_id": "r", "sender": "ME", "content": {"type": ""}}`,
		"revise@conv/own/ME"},
	{"Revise", `{"timeline": "conv/own/ME", "seq_id": 1, "message_id": "r-as", "sender": "bob", "content": {"type": ""}}`,
		"revise@conv/own/ME append-as@conv/own/ME"},
	{"Revise", `{"timeline": "conv/own/ME", "seq_id": 2, "message_id": "r-2", "sender": "ME", "content": {"type": ""}}`,
		"revise@conv/own/ME append@conv/2"},
	{"Revise", `{"timeline": "conv/own/ME", "seq_id": 4, "message_id": "r-4", "sender": "ME", "redact": true}`,
		"revise|moderate@conv/own/ME"},
	{"Revise", `{"timeline": "conv/own/ME", "seq_id": 4, "message_id": "r-4-as", "sender": "bob", "redact": true}`,
		"revise|moderate@conv/own/ME append-as@conv/own/ME"},
	{"Revise", takedown, "revise|moderate@conv/own/ME append-as|moderate@conv/own/ME"},
	{"Revise", `{"timeline": "conv/1", "seq_id": 1, "message_id": "r-ME", "sender": "ME", "content": {"type": ""}}`,
		"revise append-as"},
	{"Changes", `{"prefix": "conv/", "now": true}`, "changes@conv/"},
	{"Changes", `{"prefix": "conv/", "now": true, "without_content": true}`, "changes|inspect@conv/"},
	{"Changes", `{"prefix": "_audit/admin", "now": true}`, "audit"},
	{"Ack", `{"reader": "ME#phone", "items": [{"timeline": "conv/1", "read_seq_id": 1}]}`, "ack|ack-any"},
	{"Ack", `{"reader": "ME", "items": [{"timeline": "conv/1", "read_seq_id": 1},
		{"timeline": "conv/2", "read_seq_id": 1}]}`, "ack|ack-any ack|ack-any@conv/2"},
	{"Ack", `{"reader": "bob", "partial_success": true, "items": [{"timeline": "conv/1", "read_seq_id": 1}]}`,
		"ack-any"},
	{"DeleteCursors", `{"reader": "ME#phone", "timelines": ["conv/1", "conv/2"]}`, "ack|ack-any ack|ack-any@conv/2"},
	{"DeleteCursors", `{"reader": "MEx", "timelines": ["conv/1"]}`, "ack-any"},
	{"ListCursors", `{"timeline": "conv/1"}`, "read|inspect"},
	{"ListCursors", `{"timeline": "conv/1", "count_only": true}`, "read|inspect"},
	{"ListCursors", `{"timeline": "conv/1", "counts_above": 1}`, "read|inspect"},
	{"ListCursors", `{"reader": "ME"}`, ""},
	{"ListCursors", `{"reader": "bob"}`, "ack-any@*"},
	{"SetRecipients", `{"timeline": "conv/1"}`, "recipients"},
	{"SetRecipients", `{"timeline": "conv/1", "add": ["inbox/eve"]}`, "recipients append@inbox/eve"},
	{"SetRecipients", `{"timeline": "conv/1", "add": ["conv/3"]}`, "recipients append@conv/3 append-as@conv/3"},
	{"SetParticipants", `{"timeline": "conv/group", "add": [{"user": "bob"}]}`, "recipients@conv/group"},
	{"SetParticipants", `{"timeline": "conv/group", "remove": ["bob"]}`, "recipients@conv/group"},
	{"SetParticipants", `{"timeline": "conv/group", "remove": ["ME"]}`, ""},
	{"SetParticipants", `{"timeline": "conv/group", "remove": ["ME", "bob"]}`, "recipients@conv/group"},
	{"SetParticipants", `{"timeline": "conv/group", "remove": ["ME"], "add": [{"user": "bob"}]}`,
		"recipients@conv/group"},
	{"SetParticipants", `{"timeline": "conv/group", "remove": ["ME"], "expected_version": 99}`,
		"recipients@conv/group"},
	{"SetParticipants", `{"timeline": "conv/group", "remove": ["ME"], "message": {"message_id": "l-ME", "sender": "ME"}}`,
		"append@conv/group"},
	{"SetParticipants", `{"timeline": "conv/group", "message": {"message_id": "n-ME", "sender": "ME"}}`,
		"recipients@conv/group append@conv/group"},
	{"SetParticipants", `{"timeline": "conv/group", "message": {"message_id": "n", "sender": "bob"}}`,
		"recipients@conv/group append@conv/group append-as@conv/group"},
	{"ListParticipants", `{"timeline": "conv/1"}`, "read|recipients|inspect"},
	{"ListParticipants", `{"user": "ME"}`, ""},
	{"ListParticipants", `{"user": "bob"}`, "recipients|inspect@*"},
	{"ListParticipants", `{"timeline": "conv/1", "kept_deletions": true}`, "ack-any"},
	{"UpdateDialogs", `{"user": "ME", "updates": [{"timeline": "conv/1", "pinned": true}]}`, "ack|ack-any"},
	{"UpdateDialogs", `{"user": "bob", "partial_success": true, "updates": [{"timeline": "conv/1", "pinned": true}]}`,
		"ack-any"},
	{"UpdateDialogs", `{"user": "ME", "updates": [{"timeline": "conv/2", "floor_seq_id": 1,
		"removed_before_seq_id": 1}]}`, "ack-any@conv/2"},
	{"ListDialogs", `{"user": "ME"}`, ""},
	{"ListDialogs", `{"user": "bob"}`, "ack-any@*"},
	{"SyncDialogs", `{"user": "ME"}`, ""},
	{"SyncDialogs", `{"user": "bob"}`, "ack-any@*"},
	{"GetUnread", `{"users": [{"user": "ME"}]}`, ""},
	{"GetUnread", `{"users": [{"user": "ME"}, {"user": "bob"}]}`, "ack-any@*"},
	{"CountTags", `{"timeline": "conv/1", "tags": ["x"]}`, "read"},
	{"CountTags", `{"timeline": "conv/1", "tags": ["x"], "reader": "bob"}`, "read ack-any"},
	{"ListThreads", `{"user": "ME"}`, ""},
	{"ListThreads", `{"user": "bob"}`, "ack-any@*"},
	{"UpdateBlocks", `{"user": "ME", "unblock": ["eve"]}`, ""},
	{"UpdateBlocks", `{"user": "bob", "unblock": ["eve"]}`, "append-as@settings/bob"},
	{"ListBlocks", `{"user": "ME"}`, ""},
	{"ListBlocks", `{"user": "bob"}`, "backup"},
	{"FindUser", `{"user": "bob"}`, "admin"},
	{"EraseUser", `{"user": "user:gone"}`, "erase-user@user:gone"},
	{"GetUserErasure", `{"user": "user:gone"}`, "erase-user@user:gone"},
	{"ListRecipients", `{"timeline": "conv/1"}`, "recipients"},
	{"UpdateTimeline", `{"timeline": "conv/1", "set": {"topic": "tides"}}`, "recipients"},
	{"UpdateTimeline", `{"timeline": "conv/1", "remove": ["tidemark.timer"]}`, "recipients trim"},
	{"UpdateTimeline", `{"timeline": "conv/1", "remove": ["tidemark.lifetime"]}`, "recipients trim"},
	{"Trim", `{"timeline": "conv/1", "first_seq_id": 1}`, "trim"},
	{"DeleteTimeline", `{"timeline": "conv/missing"}`, "delete@conv/missing"},
	{"DeleteTimeline", `{"timeline": "conv/1", "expected_last_seq_id": 9999}`, "delete"},
	{"SetPolicy", `{"policy": {"prefix": "conv/"}}`, "policy@conv/"},
	{"SetPolicy", `{"policy": {"prefix": "conv/", "max_messages": 1}, "dry_run": true}`, "policy@conv/"},
	{"SetPolicy", `{"policy": {"prefix": "_audit/"}}`, "admin policy@_audit/"},
	{"ListPolicies", `{}`, ""},
	{"Import", `{"timeline": "conv/old", ` + importedItems + `}`, "import@conv/old"},
	{"Import", `{"timeline": "conv/1", "marks": {"users": ["eve"], "read_seq_id": 1}}`, "ack-any"},
	{"GetTimeline", `{"timeline": "conv/1"}`, "read"},
	{"GetTimeline", `{"timeline": "conv/1", "without_content": true}`, "read|inspect"},
	{"ListTimelines", `{}`, ""},

	{"Status", `{}`, ""},
	{"Status", `{"busiest": 1}`, "audit"},
	{"Status", `{"busiest": 1, "busiest_of_node": true}`, "audit"},
	{"AddMember", `{"node_id": "DOOR", "raft_address": "127.0.0.1:1"}`, "member"},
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
	{"ReportDeadlines", `{}`, "audit|changes@*"},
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
	{"ChangeAccess", `{"rotate_key": {"name": "missing", "hash": "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE="}}`, "admin"},
	{"ChangeAccess", `{"revoke_principal": "user:out#phone"}`, "sign-out@user:out"},
	{"ListAccess", `{"kind": "ACCESS_KIND_KEYS"}`, "admin"},
	{"WhoAmI", `{}`, ""},
	{"Can", `{"timeline": "conv/1"}`, ""},
	{"Can", `{"principal": "bob"}`, "admin"},
	{"Record", `{"message_id": "forged", "who": "bob"}`, "-"},

	{"Signal", `{"timelines": ["conv/1", "conv/2"], "sender": "ME#phone"}`, "append append@conv/2"},
	{"Signal", `{"timelines": ["conv/1"], "sender": "ME", "type": "tidemark.stream"}`, "append"},
	{"Signal", `{"timelines": ["conv/1"], "sender": "bob"}`, "append append-as"},
	{"Attach", `{"gateway": "g", "max_devices": 1, "instance": 1}`, "append@presence/ append-as@presence/"},
	{"Multiplex", `{"calls": [{"id": 1, "method": "none"}]}`, "append@presence/ append-as@presence/"},
	{"Share", `{"calls": [{"id": 1, "by_certificate": true, "method": "none"}]}`, ""},
	{"GetPresence", `{"users": ["bob"]}`, ""},
	{"CloseSession", `{"user": "bob", "device": "phone"}`, "admin"},
	{"ListSessions", `{"user": "ME"}`, "audit"},
	{"ListSessions", `{"timelines": ["conv/1"]}`, "audit"},
}

// takedown redacts the message of another sender, which the role moderator allows too.
const takedown = `{"timeline": "conv/own/ME", "seq_id": 5, "message_id": "r-5", "sender": "ME", "redact": true}`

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
	add := func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			for j := range file.Services().Get(i).Methods().Len() {
				method := file.Services().Get(i).Methods().Get(j)
				methods[string(method.Name())] = method
			}
		}
		return true
	}
	protoregistry.GlobalFiles.RangeFilesByPackage("tidemark.v1", add)
	protoregistry.GlobalFiles.RangeFilesByPackage("tidemark.multiplex.v1", add)
	// Nodes do not serve these. Package search tests their rules.
	delete(methods, "Search")
	delete(methods, "EraseIndex")
	return methods
}

// firstAnswer makes a call, and returns its first answer. For the change feed, that is all until it has caught up.
func firstAnswer(
	t *testing.T, conn *grpc.ClientConn, method protoreflect.MethodDescriptor, request string,
) (*dynamicpb.Message, error) {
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
	for method.Name() == "Changes" && err == nil && !out.Get(method.Output().Fields().ByName("caught_up")).Bool() {
		next := dynamicpb.NewMessage(method.Output())
		err = stream.RecvMsg(next)
		proto.Merge(out, next)
	}
	if err != nil && reason(err) != strings.ToUpper(reason(err)) { // not from the API
		t.Fatalf("%s %s: %v", method.Name(), request, err)
	}
	return out, err
}

// invoke makes a call, and returns its first answer as JSON, or the reason of its error.
func invoke(t *testing.T, conn *grpc.ClientConn, method protoreflect.MethodDescriptor, request string) string {
	t.Helper()
	out, err := firstAnswer(t, conn, method, request)
	switch {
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
		t.Errorf("%s has no rule: give it one in service/rules.go, in docs/reference/access.md, and here", name)
	}
}

// Every call is made by principals with each verb alone, with all verbs but each one, with all verbs in another
// scope, and with none.
func TestEveryCallHasItsRule(t *testing.T) { bubble.Run(t, testEveryCallHasItsRule) }
func testEveryCallHasItsRule(t *testing.T) {
	c := startRuleClusterWith(t, 3, rpctest.Options{})
	c.fill()
	check := func(caller *ruleCaller, want func(callRule) string) {
		for _, rule := range callRules {
			if answer := c.ask(caller, rule); answer.verdict != want(rule) {
				t.Errorf("%s, want %s", answer, want(rule))
			}
		}
	}
	having := func(verbs tidemark.Verbs, prefix string) func(callRule) string {
		if verbs.Has(tidemark.VerbAdmin) {
			verbs |= tidemark.UserVerbs
		}
		return func(rule callRule) string {
			met := rule.isMet(t, func(n need) bool {
				return verbs&n.verbs != 0 && (n.place == anyScope || strings.HasPrefix(n.place, prefix))
			})
			// A grant that denies wins on the audit trail too.
			if rule.readsTheTrail() && verbs.Has(tidemark.VerbAdmin) {
				met = met && verbs.Has(map[string]tidemark.Verbs{
					"Read": tidemark.VerbRead, "Changes": tidemark.VerbChanges,
				}[rule.method])
			}
			return verdictIf(met)
		}
	}
	for verb := tidemark.Verbs(1); verb < tidemark.AllVerbs; verb <<= 1 {
		if verb == tidemark.VerbAdmin {
			continue
		}
		scope := "conv/"
		if verb&tidemark.ClusterVerbs != 0 {
			scope = ""
		}
		check(c.callerWith(tidemark.Grant{Verbs: verb, Scope: scope}), having(verb, scope))
		check(c.callerWith(tidemark.Grant{Verbs: tidemark.VerbAdmin}, tidemark.Grant{Verbs: verb, Deny: true}),
			having(allBut(verb), ""))
	}
	const belowAdmin = tidemark.AllVerbs &^ tidemark.VerbAdmin
	check(c.callerWith(tidemark.Grant{Verbs: tidemark.VerbAdmin}), having(tidemark.AllVerbs, ""))
	check(c.callerWith(tidemark.Grant{Verbs: belowAdmin}), having(belowAdmin, ""))
	check(c.callerWith(), having(0, ""))
	check(c.callerWith(moderating), having(tidemark.VerbModerate, "conv/"))
	check(c.callerWith(onUsers), having(tidemark.UserVerbs, "user:"))
	const onTimelines = tidemark.AllVerbs &^ tidemark.ClusterVerbs
	check(c.callerWith(tidemark.Grant{Verbs: onTimelines, Scope: "con"}), having(onTimelines, "con/"))

	strangers := func(callRule) string { return "UNAUTHENTICATED" }
	check(c.caller("anonymous", c.withToken("")), strangers)
	check(c.caller("guesser", c.withToken(tidemark.NewAPIKey())), strangers)
	check(c.caller("n9", c.asNode("n9")), func(rule callRule) string {
		isUser := strings.HasSuffix(rule.method, "Participants") || strings.Contains(rule.request, `"user"`)
		if isUser || strings.Contains(rule.request, `"reader"`) { // a node is no reader, and no user
			return refusedCall
		}
		return having(0, "")(rule)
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
