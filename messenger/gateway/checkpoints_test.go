package gateway

import (
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// dialWithCredit says hello as Ann, and subscribes to some timelines.
func (s *site) dialWithCredit(timelines ...string) *device {
	conn, _, err := websocket.Dial(within(s.t), s.server.URL+connectPath, &websocket.DialOptions{
		HTTPClient: s.server.Client(), Subprotocols: []string{ProtobufProtocolV2, creditProtocol},
	})
	d := &device{t: s.t, conn: must.Get(conn, err)}
	conn.SetReadLimit(-1)
	s.t.Cleanup(func() { conn.CloseNow() })
	d.ask(`"hello": {"user": "ann", "device": "d", "subscribe": [{"timeline": "%s"}]}`,
		strings.Join(timelines, `"}, {"timeline": "`))
	return d
}

// nextConfirming is next for a device that takes a while to confirm each checkpoint.
func (d *device) nextConfirming() *pb.GatewayFrame {
	for {
		f := d.next()
		if f.GetCheckpoint() == 0 {
			return f
		}
		time.Sleep(50 * time.Millisecond)
		d.write(`"checkpoint": %d`, f.GetCheckpoint())
	}
}

func TestABacklogWaitsForCreditAndAnswersDoNot(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.append("a", 500, 1000)
		d := w.gateway(nil).dialWithCredit("a")
		time.Sleep(time.Minute)
		for _, bad := range []string{`"checkpoint": 1`, `"checkpoint": 0`} {
			if p := d.ask("%s", bad).GetProblem(); !strings.Contains(p.GetDetail(), "checkpoint") {
				t.Errorf("%s with an id is answered by %v", bad, p)
			}
		}
		if d.bytes < firstCredit || d.bytes > firstCredit*3/2 {
			t.Errorf("%d bytes came without a confirmation", d.bytes)
		}
		w.append("a", 10, 1000)
		for last := uint64(0); last < 510; {
			for _, m := range d.nextConfirming().GetMessages().GetMessages() {
				if last++; m.GetSeqId() != last {
					t.Fatalf("got message %d, want %d", m.GetSeqId(), last)
				}
			}
		}
		d.write(`"checkpoint": 1000000`)
		for d.nextConfirming().GetProblem() == nil {
		}
	})
}

func TestTheInboxGoesBeforeOtherBacklogsAndStarvesNone(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const each = 1000
		w := newWorld(t, 1, rpctest.Options{})
		timelines := []string{"a", "b", "c", "d", "e", "inbox/ann"}
		for _, id := range timelines {
			w.append(tidemark.TimelineID(id), each, 500)
		}
		d, has := w.gateway(nil).dialWithCredit(timelines...), map[string]uint64{}
		var all, untilInbox int
		for all < each*len(timelines) {
			for _, m := range d.nextConfirming().GetMessages().GetMessages() {
				if has[m.GetTimeline()]++; m.GetSeqId() != has[m.GetTimeline()] {
					t.Fatalf("%s: got message %d, want %d", m.GetTimeline(), m.GetSeqId(), has[m.GetTimeline()])
				}
				if all++; m.GetTimeline() == "inbox/ann" {
					untilInbox = all
				}
			}
		}
		if others := untilInbox - each; others < each/10 || others > each/2 {
			t.Errorf("%d other messages came beside %d of the inbox", others, each)
		}
	})
}

func TestBacklogsDoNotWaitLongForAScreen(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.append("a", 3, 1)
		site := w.gateway(nil)
		d := site.dialWithCredit("b")
		s, began := site.sessionsOf("ann")[0], time.Now()
		s.mu.Lock()
		s.out.lineup.expect(&subscription{screen: &screen{}}, began) // the cluster never answers for it
		s.mu.Unlock()
		d.ask(`"subscribe": {"timelines": [{"timeline": "a"}]}`)
		for d.next().GetMessages() == nil {
		}
		if took := time.Since(began); took < screenTime || took > screenTime*11/10 {
			t.Errorf("the backlog came after %v", took)
		}
	})
}
