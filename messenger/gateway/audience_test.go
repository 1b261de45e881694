package gateway

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func TestAChannelTellsItsOnlineParticipants(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		change := func(c tidemark.ParticipantChange) func() {
			return func() { must.Get(w.sdk.SetParticipants(within(t), "conv/1", c)) }
		}
		post := func() { w.append("conv/1", 1, 1) }
		change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}, Messenger: true, ChannelAbove: new(uint64(1))})()
		token := w.key("b", "bob", 0)
		d := w.attached("first", w.granted(gatewayGrants)).connect(`"token": %q, "device": "d"`, token)
		time.Sleep(time.Second) // of virtual time
		step := func(what, want string, do func()) {
			t.Helper()
			d.ok(syncBob)
			do()
			d.wantChanges(what, want)
		}
		step("a post to the group", "", post)
		step("the switch", "dialogs", change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "ann"}}}))
		step("a post to the channel", "dialogs", post)
		step("a join", "", change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "cy"}}}))
		step("the removal", "dialogs", change(tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}}))
		step("a later post", "", post)
	})
}
