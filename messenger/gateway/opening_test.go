package gateway

import (
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/multiplex"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

const openFrame = `"open": {"follow": {"timeline": "conv/1", "after_seq_id": 1}}`

// quietRoom returns a world in which ann, bob and cat share conv/1, which has one message.
func quietRoom(t *testing.T, nodes int) *tokenWorld {
	w := newTokenWorld(t, nodes, nil)
	w.invite("conv/1", tidemark.Join{User: "ann"}, tidemark.Join{User: "bob"}, tidemark.Join{User: "cat"})
	w.append("conv/1", 1, 1)
	time.Sleep(time.Second)
	return w
}

func (w *tokenWorld) greeted(at *site, user string) *device {
	d := at.dial(JSONProtocolV2)
	d.ask(helloV2+`"frames": []`, w.token(user, time.Hour), user)
	return d
}

func (w *tokenWorld) bobReads() {
	must.Get(w.sdk.Ack(within(w.t), "bob", client.AckItem{Timeline: "conv/1", Read: 1}))
}

func (d *device) wantsOnce(part string) {
	d.t.Helper()
	if got := d.story(); strings.Count(got, part) != 1 {
		d.t.Errorf("got %q, want %q once", got, part)
	}
}

func TestAMarkBeforeTheLeaderKnowsOfTheWatchIsTold(t *testing.T) {
	for name, request := range map[string]string{
		"open": openFrame, "watch": `"watch": {"receipts": ["conv/1"], "merge_receipts": true}`,
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := quietRoom(t, 1)
			ann := w.greeted(w.site, "ann")
			ann.story()
			ann.ask("%s", request)
			w.bobReads()
			ann.wantsOnce("receipts bob=1/1")
		})
	}
}

func TestAMarkBetweenTheReadOfAnOpenAndItsAnswerIsTold(t *testing.T) {
	for name, others := range map[string][]string{"first": nil, "second": {"cat"}} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w, meanwhile := quietRoom(t, 1), make(chan func(), 1)
			slow := w.attached("slow", afterCall(multiplex.ReadsMethod, func() {
				if len(meanwhile) > 0 {
					(<-meanwhile)()
				}
			}))
			for _, user := range others {
				w.screen(slow, user, JSONProtocolV2)
			}
			ann := w.greeted(slow, "ann")
			ann.story()
			meanwhile <- func() {
				w.bobReads()
				time.Sleep(receiptTick + 2*gatherTime)
			}
			if got := describe(ann.ask(openFrame)); got != "opened ann=0/0 bob=0/0 cat=0/0" {
				t.Errorf("got %s", got)
			}
			ann.wantsOnce("receipts bob=1/1")
		})
	}
}

func TestTheMarksOfASecondOpenAreNewerThanTheReceiptsBeforeIt(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietRoom(t, 1)
		ann := w.greeted(w.site, "ann")
		ann.ask(openFrame)
		w.bobReads()
		receipts := ann.next().GetReceipts().GetReceipts()
		for len(receipts) == 0 {
			receipts = ann.next().GetReceipts().GetReceipts()
		}
		w.append("conv/1", 1, 1)
		must.Get(w.sdk.Ack(within(t), "bob", client.AckItem{Timeline: "conv/1", Read: 2}))
		mark := ann.ask(openFrame).GetOpened().GetMarks()[1]
		if mark.GetReadSeqId() != 2 || mark.GetLogIndex() <= receipts[0].GetLogIndex() {
			t.Errorf("the open has %v after the receipt %v", mark, receipts[0])
		}
	})
}

func TestAnOwnMarkRightAfterTheHelloIsTold(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, settlesSoon)
		w.append("conv/1", 1, 1)
		bob := w.attached("a", nil).connect(`"user": "bob", "device": "d"`)
		must.Get(w.sdk.Ack(within(t), "bob", client.AckItem{Timeline: "conv/1", Read: 1}))
		bob.wantsOnce("receipt")
	})
}

func TestASignalRightAfterAnOpenArrives(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietRoom(t, 1)
		bob, other := w.screen(w.site, "bob", JSONProtocolV2), w.attached("other", nil)
		ann := w.greeted(other, "ann")
		ann.story()
		s := other.sessionsOf("ann")[0]
		s.mu.Lock()
		s.out.inboxBehind = true // the conversation waits for its turn to catch up
		s.mu.Unlock()
		w.site.attachment.notify() // this gateway's next request leaves before that of the other
		time.Sleep(gatherTime / 2)
		ann.ask(openFrame)
		bob.write(typingFrame, "bob")
		ann.wants("signal")
	})
}

func TestAMarkWhoseReceiptGoesDownWithTheLeaderIsTold(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietRoom(t, 3)
		ann := w.screen(w.site, "ann", JSONProtocolV2)
		w.site.attachment.watches.add("conv/1", -1) // the leader keeps the receipt to itself
		ann.story()
		w.bobReads()
		w.Leader().Crash()
		w.site.attachment.watches.add("conv/1", 1)
		if got := describe(ann.read()); got != "receipts bob=1/1 cat=0/0" {
			t.Errorf("got %s", got)
		}
	})
}

func TestPresenceComesForAWatchThatEndsAndBeginsAtOnce(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		ann := newWorld(t, 1, settlesSoon).attached("a", nil).connect(`"user": "ann", "device": "d"`)
		for range 2 {
			ann.ask(`"watch": {"presence": ["bob"]}`)
			ann.awaitPresence("bob", 0)
			ann.ask(`"watch": {}`)
		}
	})
}
