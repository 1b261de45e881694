package gateway

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/api/audiencehash"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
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

// Both device layers take a missing hash for too many participants, and have no use for the names on such a page.
func TestOnlyALastPageOfParticipantsHasAHash(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		joins := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "ann"}, {User: "bob"}}}
		must.Get(w.sdk.SetParticipants(within(t), "conv/1", joins))
		d := w.gateway(nil).connect(`"user": "ann", "device": "d"`)
		const list = `"accept_hash": %t, "list_participants": {"timeline": "conv/1", "page_size": %d}`
		want := audiencehash.Of(d.ask(list, false, 2).GetListParticipants())
		whole := d.ask(list, true, 2)
		if want == "" || whole.GetParticipantsHash() != want || len(whole.GetListParticipants().GetParticipants()) > 0 {
			t.Errorf("got %v, want the hash %q alone", whole, want)
		}
		part := d.ask(list, true, 1)
		page := part.GetListParticipants()
		if part.GetParticipantsHash() != "" || len(page.GetParticipants()) > 0 || page.GetNextPageToken() == "" {
			t.Errorf("a page that is not the last is %v", part)
		}
	})
}
