package gateway

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

func TestOnlyTheEditsOfDevicesAreWhole(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, m := newWorld(t, 1, rpctest.Options{}), newModerator(t)
		plain, checked := w.gateway(nil), w.gateway(m.guards)
		const call = "POST " + pb.TimelineService_Revise_FullMethodName
		try := func(id, more, want string, send func(request string)) {
			t.Helper()
			photo := client.Draft{Timeline: "conv/1", Type: "image", Attributes: map[string]string{"file": "cat"}}
			seq := must.Get(w.sdk.Append(within(t), photo)).SeqID
			send(fmt.Sprintf(`{"timeline": "conv/1", "seq_id": %d, "sender": "alice", "message_id": %q, `+
				`"content": {"payload": "aGk="%s}}`, seq, id, more))
			now := must.Get(w.sdk.Get(within(t), "conv/1", seq))
			if got := fmt.Sprintf("%s|%s|%v", now.Type, now.Payload, now.Attributes); got != want {
				t.Errorf("the edit %q leaves %s, want %s", id, got, want)
			}
		}
		d := plain.connect(`"user": "alice", "device": "d"`)
		try("device", "", "|hi|map[]", func(r string) { d.ok(`"revise": %s`, r) })
		try("call", "", "image|hi|map[file:cat]", func(r string) { plain.want(200, call, r) })
		try("empty type", `, "type": ""`, "|hi|map[file:cat]", func(r string) { plain.want(200, call, r) })
		// The backend would not see what the message keeps.
		try("checked", "", "image||map[file:cat]", func(r string) { checked.want(400, call, r) })
		try("whole", `, "replace": true`, "|hi|map[]", func(r string) { checked.want(200, call, r) })
	})
}

func TestIDsPassThroughAGateway(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, m := newWorld(t, 1, rpctest.Options{}), newModerator(t)
		plain, checked := w.gateway(nil), w.gateway(m.guards)
		for n := range 5 {
			must.Get(w.sdk.Append(within(t), client.Draft{Timeline: "conv/1", ID: tidemark.MessageID(fmt.Sprint("m", n+1))}))
		}
		const call = "POST " + pb.TimelineService_Revise_FullMethodName
		const edit = `{"timeline": "conv/1", "target_message_id": "m3", "sender": "alice", "message_id": "e", ` +
			`"content": {"type": "t", "replace": true}}`
		checked.want(400, call, edit) // the backend would get no revises_seq_id
		plain.want(200, call, edit)
		checked.want(200, call,
			`{"timeline": "conv/1", "target_message_id": "m4", "sender": "alice", "message_id": "r", "redact": true}`)
		page := plain.connect(`"user": "alice", "device": "d"`).ok(
			`"read": {"timeline": "conv/1", "around_message_id": "m3", "without_redacted": true, "limit": 3}`).GetRead()
		if got := page.GetMessages(); len(got) != 3 || got[1].GetType() != "t" || got[2].GetMessageId() != "m5" ||
			page.GetOlderSeqId() != 1 {
			t.Errorf("the page is %v", page)
		}
	})
}
