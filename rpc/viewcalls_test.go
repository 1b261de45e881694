package rpc_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// viewCall is a request that a frontend makes for a user. These words in it stand for random choices:
//
//	USER, NAME  the user, and the user or one of its devices
//	INBOX       the user's inbox
//	OTHER       any user
//	CONV, CONV2 two conversations
//	SEQ         an entry of CONV
//	OWN         the newest message that the user has sent to CONV
//	NEW, OLD    a new message id, and that of an earlier step
//
// A word that ends in 64 is in base64.
type viewCall struct{ method, request string }

// secretText gives a message the payload "secret". No other part of an answer has that word.
const secretText = `"type": "text-NEW", "payload": "c2VjcmV0"`

const newMessage = `"timeline": "CONV", "sender": "NAME", "message_id": "NEW", ` + secretText

var viewReads = []viewCall{
	{"Read", `{"timeline": "CONV", "reader": "NAME", "from_seq_id": 1}`},
	{"Read", `{"timeline": "CONV", "reader": "NAME", "newest": true, "limit": 5, "with_summaries": true}`},
	{"Read", `{"timeline": "CONV", "reader": "NAME", "before_seq_id": SEQ, "with_previous_digests": true}`},
	{"Read", `{"timeline": "CONV", "reader": "NAME", "from_time": "1999-01-01T00:00:00Z", "messages_only": true}`},
	{"Read", `{"timeline": "CONV", "reader": "NAME", "from_seq_id": 1, "sender": "OTHER"}`},
	{"Read", `{"timeline": "CONV", "reader": "NAME", "from_seq_id": 1, "tags": ["@OTHER", "thread/SEQ"]}`},
	{"Read", `{"timeline": "CONV", "reader": "NAME", "from_seq_id": SEQ, "without_content": true}`},
	{"Read", `{"timeline": "INBOX", "from_seq_id": 1}`},
	{"Read", `{"timeline": "inbox/OTHER", "reader": "NAME", "newest": true, "limit": 5}`},
	{"Get", `{"timeline": "inbox/OTHER", "reader": "NAME", "seq_id": 2}`},
	{"Sync", `{"reader": "NAME", "have": [{"timeline": "inbox/OTHER", "from_cursor": true}]}`},
	{"Tail", `{"subscribe": [{"timeline": "inbox/OTHER", "reader": "NAME", "newest": true}]}`},
	{"ListCursors", `{"reader": "NAME", "with_previews": true, "timelines": ["inbox/OTHER"]}`},
	{"Explain", `{"timeline": "inbox/OTHER", "user": "USER", "seq_id": 2, "without_replicas": true}`},
	{"GetUnread", `{"users": [{"user": "USER", "timelines": ["inbox/OTHER"]}]}`},
	{"Get", `{"timeline": "CONV", "reader": "NAME", "seq_id": SEQ}`},
	{"Get", `{"timeline": "CONV", "reader": "NAME", "message_id": "OLD"}`},
	{"Sync", `{"reader": "NAME"}`},
	{"Sync", `{"reader": "NAME", "have": [{"timeline": "CONV", "after_seq_id": 0}, {"timeline": "INBOX"}]}`},
	{"Sync", `{"reader": "NAME", "have": [{"timeline": "CONV", "from_cursor": true}]}`},
	{"Sync", `{"reader": "NAME", "have": [{"timeline": "CONV", "only": [{"first": 1, "last": SEQ}]}]}`},
	{"Sync", `{"reader": "NAME", "have": [{"timeline": "CONV", "after_seq_id": 0, "catch_up": {}}]}`},
	{"Tail", `{"subscribe": [{"timeline": "CONV", "reader": "NAME", "after_seq_id": 0}]}`},
	{"Tail", `{"subscribe": [{"timeline": "CONV", "reader": "NAME", "after_seq_id": 0, "notify_only": true}]}`},
	{"Tail", `{"subscribe": [{"timeline": "INBOX", "after_seq_id": 0}]}`},
	{"CountTags", `{"timeline": "CONV", "reader": "NAME", "tags": ["@OTHER", "thread/SEQ"], "seq_ids": [1, SEQ]}`},
	{"Explain", `{"timeline": "CONV", "user": "USER", "seq_id": SEQ, "without_replicas": true}`},
	{"ListCursors", `{"reader": "NAME", "with_previews": true}`},
	{"ListCursors", `{"reader": "NAME", "with_previews": true, "order": "CURSOR_ORDER_ACTIVITY"}`},
	{"ListCursors", `{"reader": "NAME", "with_previews": true, "timelines": ["CONV", "CONV2"]}`},
	{"ListParticipants", `{"user": "USER"}`},
	{"ListDialogs", `{"user": "USER", "with_previews": true, "with_hidden": true}`},
	{"SyncDialogs", `{"user": "USER", "with_previews": true}`},
	{"GetUnread", `{"users": [{"user": "USER", "timelines": ["CONV"], "with_stored": true,
		"messages": [{"timeline": "CONV", "seq_id": SEQ}]}]}`},
	{"ListThreads", `{"user": "USER", "with_previews": true}`},
	{"ListThreads", `{"user": "USER", "timeline": "CONV", "all": true, "with_previews": true}`},
	{"Can", `{"timeline": "CONV", "reader": "NAME"}`},
	{"Signal", `{"timelines": ["CONV"], "sender": "NAME", "type": "typing"}`},
}

var viewWrites = []viewCall{
	{"Append", `{` + newMessage + `}`},
	{"Append", `{` + newMessage + `, "advance_sender_cursor": true, "attributes": {"tidemark.tags": "@OTHER"}}`},
	{"Append", `{` + newMessage + `, "attributes": {"tidemark.tags": "thread/SEQ\n@OTHER"}}`},
	{"Append", `{` + newMessage + `, "attributes": {"tidemark.tags": "@all"}}`},
	{"Append", `{` + newMessage + `, "attributes": {"tidemark.tags": "react/SEQ/x", "tidemark.silent": ""}}`},
	{"Append", `{` + newMessage + `, "expected_last_seq_id": SEQ}`},
	{"Append", `{` + newMessage + `, "fan_out": {"inboxes": ["CONV2"]}}`},
	{"Append", `{"timeline": "CONV", "sender": "NAME", "message_id": "OLD"}`},
	{"AppendBatch", `{"items": [{` + newMessage + `}, {"timeline": "CONV2", "sender": "NAME", "message_id": "NEW"}]}`},
	{"AppendBatch", `{"atomic": true,
		"items": [{` + newMessage + `}, {"timeline": "CONV2", "sender": "NAME", "message_id": "NEW"}]}`},
	{"AppendStream", `{"append": {` + newMessage + `}}`},
	{"AppendStream", `{"frame": {"appends": [{"timeline": "CONV64", "sender": "NAME64", "message_id": "NEW64"}]}}`},
	{"Revise", `{"timeline": "CONV", "sender": "NAME", "message_id": "NEW", "seq_id": OWN,
		"content": {` + secretText + `}}`},
	{"Revise", `{"timeline": "CONV", "sender": "NAME", "message_id": "NEW", "seq_id": SEQ,
		"content": {` + secretText + `}}`},
	{"Revise", `{"timeline": "CONV", "sender": "NAME", "message_id": "NEW", "seq_id": OWN, "redact": true}`},
	{"Revise", `{"timeline": "CONV", "sender": "NAME", "message_id": "NEW", "seq_id": SEQ, "redact": true}`},
	{"Ack", `{"reader": "NAME", "items": [{"timeline": "CONV", "read_seq_id": SEQ}]}`},
	{"Ack", `{"reader": "NAME", "partial_success": true,
		"items": [{"timeline": "CONV", "floor_seq_id": SEQ}, {"timeline": "CONV2", "delivered_seq_id": 1}]}`},
	{"Ack", `{"reader": "NAME", "rewind": true, "items": [{"timeline": "CONV", "read_seq_id": 0, "floor_seq_id": 0}]}`},
	{"Read", `{"timeline": "CONV", "reader": "NAME", "from_seq_id": 1, "ack": {"delivered_seq_id": SEQ}}`},
	{"Sync", `{"reader": "NAME", "acks": [{"timeline": "CONV", "read_seq_id": SEQ}]}`},
	{"Ack", `{"reader": "NAME", "items": [{"timeline": "inbox/OTHER", "delivered_seq_id": 1}]}`},
	{"DeleteCursors", `{"reader": "NAME", "timelines": ["CONV"]}`},
	{"UpdateDialogs", `{"user": "USER", "updates": [{"timeline": "CONV", "floor_seq_id": SEQ}]}`},
	{"UpdateDialogs", `{"user": "USER", "updates": [{"timeline": "CONV", "hide_before_seq_id": SEQ}]}`},
	{"UpdateDialogs", `{"user": "USER", "partial_success": true, "updates": [{"timeline": "CONV", "pinned": true,
		"muted": true, "read_tags": [{"tag": "@OTHER", "read_seq_id": SEQ}]}]}`},
	{"UpdateDialogs", `{"user": "USER", "updates": [{"timeline": "CONV", "follow_threads": [SEQ]}]}`},
}

// viewExcuses has the calls that are not compared. A call whose request can name a user needs a row of its own, which
// lists those fields. TestAFrontendGetsTheViewOfItsUser still makes each of these calls, and finds no content in it.
var viewExcuses = []struct{ methods, fields, reason string }{
	{"SetParticipants", "sender user", "who takes part is the frontend's own decision, and so is the message about it"},
	{"UpdateBlocks", "user", "blocks are in no conversation, and the rights frontend do not reach a user's settings"},
	{"ListBlocks", "user", "only the user itself may list its blocks"},
	{"Import", "sender users", "it needs import, and imported marks are the frontend's own decision"},
	{"FindUser", "user", "neither a frontend nor a user may call it"},
	{"EraseUser", "user", "neither a frontend nor a user may call it"},
	{"GetUserErasure", "user", "neither a frontend nor a user may call it"},
	{"GetPresence", "users", "the users are those who are asked about, and presence is in no conversation"},
	{"ListSessions", "user", "the user selects sessions for an operator"},
	{"CloseSession", "user", "the user selects sessions for an operator"},
	{"Attach", "sender user", "only gateways attach"},
	{"Multiplex", "", "it carries the other calls to the same handlers"},
	{"Share", "", "it carries the other calls to the same handlers"},
	{"GetTimeline ListTimelines Verify", "", "they name nobody, and show no content"},
	{"SetRecipients ListRecipients UpdateTimeline", "", "they are the frontend's own decisions about a timeline"},
	{"Changes Trim DeleteTimeline SetPolicy ListPolicies", "", "they are for services"},
	{"ChangeAccess ListAccess WhoAmI Record", "", "they are about principals"},
	{`Status AddMember RemoveMember PromoteMember TransferLeadership Drain ResetClock TakeSnapshot Backup Audit Erase
		ListUserErasures ReportBackup ReportDeadlines GetArchiveStatus VerifyArchive ThawArchive CollectArchive
		ClaimArchive AdoptArchive GiveUpRun`, "", "they are for operators"},
}

// namingFields returns the fields of a request, at any depth, that can name a user.
func namingFields(request protoreflect.MessageDescriptor) []string {
	names, seen := map[string]bool{}, map[protoreflect.FullName]bool{}
	var visit func(protoreflect.MessageDescriptor)
	visit = func(m protoreflect.MessageDescriptor) {
		seen[m.FullName()] = true
		for i := range m.Fields().Len() {
			switch f := m.Fields().Get(i); {
			case f.Message() != nil && !seen[f.Message().FullName()]:
				visit(f.Message())
			case f.Message() == nil && slices.Contains([]string{"reader", "sender", "user"}, strings.TrimSuffix(string(f.Name()), "s")):
				names[string(f.Name())] = true
			}
		}
	}
	visit(request)
	return slices.Sorted(maps.Keys(names))
}

// A new call, or a new field that names a user, fails this test until it is compared or excused.
func TestEveryCallIsComparedOrExcused(t *testing.T) {
	t.Parallel()
	methods, requests := apiMethods(), map[string]string{}
	for _, call := range slices.Concat(viewReads, viewWrites) {
		requests[call.method] += call.request
	}
	for _, excuse := range viewExcuses {
		for name := range strings.FieldsSeq(excuse.methods) {
			if methods[name] == nil || requests[name] != "" || excuse.reason == "" {
				t.Errorf("the excuse of %s has no reason, or that call is compared, excused twice or gone", name)
				continue
			}
			if fields := strings.Join(namingFields(methods[name].Input()), " "); fields != excuse.fields {
				t.Errorf("%s can name a user by %q, and its excuse knows of %q", name, fields, excuse.fields)
			}
			delete(methods, name)
		}
	}
	for name, method := range methods {
		if requests[name] == "" {
			t.Errorf("%s needs a row in viewReads, viewWrites or viewExcuses", name)
		}
		for _, field := range namingFields(method.Input()) {
			if !strings.Contains(requests[name], `"`+field+`"`) {
				t.Errorf("no compared request of %s has the field %s", name, field)
			}
		}
	}
}
