package gateway

import (
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// gets reports whether an act causes a frame, once all retries have had their virtual time.
func (d *device) gets(act func(), is func(*pb.GatewayFrame) bool) bool {
	time.Sleep(2 * retryPause)
	d.received()
	act()
	time.Sleep(time.Second)
	return slices.ContainsFunc(d.received(), is)
}

func TestBroadcastsComeWhileTheyAreGranted(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		d := w.gateway(nil).connect(`"token": %q, "device": "d"`, w.key("b", "bob", 0))
		want := func(when string, want bool) {
			t.Helper()
			isMessage := func(f *pb.GatewayFrame) bool { return f.GetMessages() != nil }
			if d.gets(func() { w.append(broadcastTimeline, 1, 1) }, isMessage) != want {
				t.Errorf("%s: want broadcasts: %t", when, want)
			}
		}
		grant := tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbTail, Scope: broadcastTimeline}
		want("at first", false)
		for range 2 {
			w.grant(grant)
			want("with the grant", true)
			must.Get(w.sdk.Access().Revoke(within(t), grant))
			want("without it", false)
		}
		d.ok(`"unsubscribe": %q`, broadcastTimeline)
		w.grant(grant)
		want("after the device has unsubscribed", false)
	})
}

func TestARefusedWatchBeginsWhenItsReasonEnds(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := messengerWorld(t, 1)
		d := w.attached("g", nil).connect(`"token": %q, "device": "d"`, w.key("b", "bob", 0))
		w.append("conv/1", 10, 1)
		d.ok(`"watch": {"receipts": ["conv/1"]}`)
		join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}
		for i, change := range []tidemark.ParticipantChange{
			join, {Remove: []tidemark.Principal{"bob"}}, join, {PrivateReadMarks: new(true)}, {PrivateReadMarks: new(false)},
		} {
			time.Sleep(2 * retryPause)
			must.Get(w.sdk.SetParticipants(within(t), "conv/1", change))
			read := func() {
				must.Get(w.sdk.Ack(within(t), "ann", client.AckItem{Timeline: "conv/1", Read: tidemark.SeqID(i + 1)}))
			}
			if got := d.gets(read, func(f *pb.GatewayFrame) bool { return f.GetReceipt() != nil }); got != (i%2 == 0) {
				t.Errorf("after change %d a receipt comes: %t", i, got)
			}
		}
	})
}

// A device that tried again before it got a refusal would keep that for good.
func TestTheNewsOfAccessFollowsEarlierRefusals(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := secureWorld(t, 1)
		s := w.attached("g", nil)
		d := s.connect(helloInConversation, w.key("b", "bob", 0))
		d.ok(syncBob)
		d.next()
		for range maxChecks {
			s.checks <- struct{}{}
		}
		w.grant(tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbTail, Scope: "conv/1", Deny: true})
		time.Sleep(time.Second)
		for range maxChecks {
			<-s.checks
		}
		if first, second := d.next(), d.next(); first.GetEnded() == nil || !second.GetDialogsChanged().GetAccess() {
			t.Errorf("got %v, and then %v", first, second)
		}
	})
}
