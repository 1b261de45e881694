package gateway

import (
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// Devices take read marks only from the receipts that have a user's own name.
func TestTheReadMarkOfADeviceComesAsAReceiptOfItsUser(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		w.invite("conv/1", tidemark.Join{User: "alice"}, tidemark.Join{User: "bob"})
		must.Get(w.sdk.SetParticipants(within(t), "conv/1", tidemark.ParticipantChange{PrivateDeletions: new(true)}))
		w.append("conv/1", 3, 1)
		alice := w.as(w.key("a", "alice", 0))
		w.grant(tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbRead, Scope: "presence/"})
		bob := w.attached("g", nil).connect(`"token": %q, "device": "d"`, w.key("b", "bob", 0))
		bob.ask(`"watch": {"receipts": ["conv/1"]}`)
		bob.ask(`"watch": {"receipts": ["conv/1"], "presence": ["bob"]}`)
		bob.awaitPresence("bob", 1) // so the leader has the watches

		must.Get(alice.Ack(within(t), "alice#phone", client.AckItem{Timeline: "conv/1", Read: 2, Floor: 2}))
		must.Get(alice.Ack(within(t), "alice#phone", client.AckItem{Timeline: "conv/1", Delivered: 3}))
		for _, want := range []struct {
			reader          string
			delivered, read uint64
		}{{"alice#phone", 2, 0}, {"alice", 2, 2}, {"alice#phone", 3, 0}} {
			r := bob.next().GetReceipt()
			if r.GetReader() != want.reader || r.GetDeliveredSeqId() != want.delivered ||
				r.GetReadSeqId() != want.read || r.GetFloorSeqId() != 0 {
				t.Errorf("got %v, want %+v without a floor", r, want)
			}
		}
	})
}
