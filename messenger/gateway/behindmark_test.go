package gateway

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func TestVersion1HasNoCountThatAMarkCannotClear(t *testing.T) {
	for protocol, atEnd := range map[string]uint64{JSONProtocol: 0, ProtobufProtocol: 0, JSONProtocolV2: 1} {
		bubble.Subtest(t, protocol, func(t *testing.T) {
			w, ann, bob := pair(t, 1)
			must.Get(w.sdk.SetParticipants(within(t), "conv/1", tidemark.ParticipantChange{Messenger: true}))
			bob.ok(appendFrame, "conv/1", "root", "bob")
			ann.ok(timedReply, 0)
			tablet := w.site.dial(protocol)
			tablet.ok(`"hello": {"token": %q, "device": "tablet"}`, w.token("bob", time.Hour))
			for i, want := range []uint64{1, atEnd} {
				bob.ok(`"ack": {"reader": "bob", "items": [{"timeline": "conv/1", "main_read_seq_id": %d}]}`, i+1)
				d := tablet.ask(`"sync_dialogs": {"user": "bob"}`).GetSyncDialogs().GetDialogs()[0]
				c := tablet.ask(`"list_cursors": {"reader": "bob"}`).GetListCursors().GetCursors()[0]
				if d.GetUnread() != want || c.GetUnread() != want || d.GetThreads().GetUnread() != 1 {
					t.Errorf("got %v and %v, want %d unread", d, c, want)
				}
			}
		})
	}
}
