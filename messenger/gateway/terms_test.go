package gateway

import (
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

const timedReply = `"append": {"timeline": "conv/1", "message_id": "m", "sender": "ann", "payload": "aGk=", ` +
	`"timer_seconds": %d, "attributes": {"tidemark.tags": "thread/1", "tidemark.salt": "s"}, ` +
	`"fan_out": {"recipients": true}}`

func TestTermsComeWithEchoesAndMessages(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietRoom(t, 1)
		ann := w.screen(w.site, "ann", JSONProtocolV2)
		others := []*device{w.screen(w.site, "bob", JSONProtocolV2), w.screen(w.site, "cat", ProtobufProtocolV2)}
		f := ann.ask(`"accept_echo": true, `+timedReply, 60)
		expiry := f.GetAppend().GetServerTime().AsTime().Add(time.Minute)
		if !f.GetEcho().GetExpiresAt().AsTime().Equal(expiry) || f.GetEcho().GetThreadSeqId() != 1 {
			t.Fatalf("got %v", f)
		}
		for _, d := range others {
			m := d.read().GetMessages().GetMessages()[0]
			if !m.GetExpiresAt().AsTime().Equal(expiry) || m.GetThreadSeqId() != 1 {
				t.Errorf("got %v", m)
			}
		}
	})
}

func TestTextThatExpiresInTheQueueIsNotSent(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietRoom(t, 1)
		bob := w.screen(w.site, "bob", JSONProtocolV2)
		s := w.site.sessionsOf("bob")[0]
		s.cork(true) // as for a device that does not read
		w.greeted(w.site, "ann").ok(timedReply, 1)
		time.Sleep(2 * time.Second)
		s.cork(false)
		if f := bob.read(); f.GetHead().GetTimeline() != "inbox/bob" || f.GetHead().GetSeqId() != 2 {
			t.Errorf("got %v", f)
		}
	})
}

func TestTheBackendSeesATimer(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, m := newWorld(t, 1, rpctest.Options{}), newModerator(t)
		ann := w.gateway(m.guards).connect(`"user": "ann", "device": "d"`)
		later := time.Now().Add(time.Hour).UTC().Format(time.RFC3339)
		for i, field := range []string{`"timer_seconds":60`, `"expires_at":"` + later + `"`} {
			ann.ok(`"append": {"timeline": "conv/1", "message_id": "m%d", %s}`, i, field)
			stored := must.Get(w.sdk.Get(within(t), "conv/1", tidemark.SeqID(i+1)))
			if asked := m.questions()[i]; !strings.Contains(asked, field) || stored.ExpiresAt.IsZero() {
				t.Errorf("the backend gets %s, and the message expires at %v", asked, stored.ExpiresAt)
			}
		}
	})
}

func TestAReportOfTheMainLineLeavesThreadsUnread(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, ann, bob := pair(t, 1)
		must.Get(w.sdk.SetParticipants(within(t), "conv/1", tidemark.ParticipantChange{Messenger: true}))
		bob.ok(appendFrame, "conv/1", "root", "bob")
		ann.ok(timedReply, 0)
		laptop := w.attached("other", nil).connect(`"token": %q, "device": "laptop"`, w.token("bob", time.Hour))
		ann.story()
		bob.story()
		bob.ok(`"sync_dialogs": {"user": "bob"}`)
		bob.write(`"report": {"number": 1, "marks": [{"timeline": "conv/1", "main_read_seq_id": 2}]}`)
		bob.wants("confirmed 1")
		ann.wants("receipts bob=2/2")
		laptop.wantsOnce("receipt")
		if f := bob.ask(`"list_threads": {"user": "bob"}`); len(f.GetListThreads().GetThreads()) != 1 {
			t.Errorf("got %v", f)
		}
	})
}

func TestOnlyOwnDevicesLearnOfAPrivateDeletion(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietRoom(t, 1)
		must.Get(w.sdk.SetParticipants(within(t), "conv/1", tidemark.ParticipantChange{PrivateDeletions: new(true)}))
		w.append("conv/1", 1, 1)
		ann, bob := w.screen(w.site, "ann", JSONProtocolV2), w.screen(w.site, "bob", JSONProtocolV2)
		cat := w.greeted(w.site, "cat")
		cat.ok(`"watch": {"receipts": ["conv/1"]}`)
		cat.story()
		w.site.connect(`"token": %q, "device": "laptop"`, w.token("bob", time.Hour)).
			ok(updateBob, `"floor_seq_id": 2, "hide_before_seq_id": 2`)
		bob.wants("receipt; receipt")
		ann.wants("")
		cat.wants("")

		must.Get(w.sdk.Ack(within(t), "bob", client.AckItem{Timeline: "conv/1", Read: 2}))
		own, watched, open := bob.read().GetReceipt(), cat.read().GetReceipt(), ann.read().GetReceipts().GetReceipts()[0]
		if own.GetFloorSeqId() != 2 || watched.GetReadSeqId() != 2 || max(watched.FloorSeqId, open.FloorSeqId) > 1 {
			t.Errorf("bob gets %v, cat %v, and ann %v", own, watched, open)
		}
		f := ann.ask(openFrame)
		if describe(f) != "opened ann=0/0 bob=2/2 cat=0/0" || f.GetOpened().GetMarks()[1].GetFloorSeqId() > 1 {
			t.Errorf("got %v", f)
		}
	})
}
