package device_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/messenger/gateway"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// little is the most bytes for which a user waits.
const little = 100_000

// buffering is the way to a phone through a proxy that takes all that the gateway writes.
type buffering struct {
	// rate is in bytes a second.
	rate      int
	roundTrip time.Duration
	received  atomic.Int64
}

type segment struct {
	data []byte
	due  time.Time
}

type bufferedConn struct {
	net.Conn
	way      *buffering
	segments chan segment
	rest     []byte
}

func (b *buffering) carry(conn net.Conn) net.Conn {
	c := &bufferedConn{Conn: conn, way: b, segments: make(chan segment, 1<<16)}
	go func() {
		defer close(c.segments)
		for free := time.Now(); ; {
			data := make([]byte, 1400)
			n, err := conn.Read(data)
			if err != nil {
				return
			}
			free = time.Now().Add(max(0, time.Until(free)) + time.Duration(n)*time.Second/time.Duration(b.rate))
			c.segments <- segment{data[:n], free.Add(b.roundTrip)}
		}
	}()
	return c
}

func (c *bufferedConn) Read(p []byte) (int, error) {
	if len(c.rest) == 0 {
		next, open := <-c.segments
		if !open {
			return 0, net.ErrClosed
		}
		time.Sleep(time.Until(next.due))
		c.rest = next.data
	}
	n := copy(p, c.rest)
	c.rest = c.rest[n:]
	c.way.received.Add(int64(n))
	return n, nil
}

// returner is Ann's app behind a buffering link. It has some conversations, each with one message, and is offline.
type returner struct {
	*app
	*buffering
	sdk           *client.Client
	conversations []tidemark.TimelineID
}

func newReturner(t *testing.T, conversations int, maxBehind uint64) *returner {
	nodes := rpctest.Start(t, 1, rpctest.Options{StoreCacheBytes: 64 << 20})
	p := &returner{buffering: &buffering{rate: 250_000, roundTrip: 200 * time.Millisecond}}
	p.sdk = must.Get(client.New(nodes.Addresses(), client.WithDialOptions(bubble.DialOption(t))))
	t.Cleanup(func() { p.sdk.Close() })
	o := gateway.DefaultOptions()
	o.Endpoints, o.DialOptions = nodes.Addresses(), append(o.DialOptions, bubble.DialOption(t))
	g := must.Get(gateway.New(within(t), o))
	server := bubble.StartHTTP(t, g, func(s *httptest.Server) { s.Listener = g.Listener(s.Listener) })
	t.Cleanup(g.Close)
	dial := func(_ context.Context, _, address string) (net.Conn, error) {
		return p.carry(must.Get(bubble.Dial(t, address))), nil
	}
	proxied := &http.Client{Transport: &http.Transport{DialContext: dial}}
	p.app = newApp(t, device.WebSocket(proxied, server.URL), "ann", "phone")
	p.options.MaxBehind, p.options.OnEvent = maxBehind, nil
	for i := range conversations {
		p.conversations = append(p.conversations, p.join(fmt.Sprint("conv/", i), true))
	}
	p.start()
	p.post(conversations, p.conversations...)
	p.leave()
	return p
}

func (p *returner) join(id string, fanOut bool) tidemark.TimelineID {
	change := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "ann"}}, FanOut: &fanOut, Messenger: true}
	must.Get(p.sdk.SetParticipants(within(p.t), tidemark.TimelineID(id), change))
	return tidemark.TimelineID(id)
}

// post appends some messages to conversations in turn.
func (p *returner) post(messages int, to ...tidemark.TimelineID) {
	drafts := make([]client.Draft, messages)
	for i := range drafts {
		drafts[i] = client.Draft{Timeline: to[i%len(to)], Sender: "zoe", Payload: make([]byte, 200)}
	}
	for some := range slices.Chunk(drafts, 500) {
		must.Get(p.sdk.AppendBatch(within(p.t), some))
	}
}

func (p *returner) sync() {
	ctx, cancel := context.WithTimeout(p.t.Context(), 10*patience)
	defer cancel()
	must.Get(0, p.Sync(ctx))
}

func (p *returner) leave() {
	p.sync()
	p.SetOnline(false)
	p.reaches(device.Offline)
}

// waitsLittle fails the test if more than some bytes arrive during a wait.
func (p *returner) waitsLittle(what string, most int64, wait func()) {
	p.t.Helper()
	before := p.received.Load()
	wait()
	bytes := p.received.Load() - before
	if p.t.Logf("%s: %d bytes", what, bytes); bytes > most {
		p.t.Errorf("%s came after %d bytes, want at most %d", what, bytes, most)
	}
}

func (p *returner) has(id tidemark.TimelineID, last int) {
	p.t.Helper()
	p.knows(string(id), fmt.Sprint(id, " has message ", last), func(t device.Timeline) bool {
		return t.Complete >= uint64(last)
	})
}

func (p *returner) awaitBytes(more int64) {
	total := p.received.Load() + more
	eventually(p.t, "the backlog flows", func() bool { return p.received.Load() >= total })
}

func TestTheScreenAndTheListComeBeforeTheBacklog(t *testing.T) {
	for _, missed := range depth.Pick([]int{900, 2000}, []int{100, 900, 2000, 10_000, 50_000}) {
		for _, maxBehind := range []uint64{0, 1000} {
			bubble.Subtest(t, fmt.Sprintf("%d missed, max behind %d", missed, maxBehind), func(t *testing.T) {
				const rowBytes = 500
				conversations := max(20, missed/100)
				p := newReturner(t, conversations, maxBehind)
				shown := p.conversations[conversations-1]
				must.Get(0, p.Follow(string(shown), device.OnScreen))
				p.post(missed, p.conversations...)
				p.waitsLittle("the screen and the list", int64(little+conversations*rowBytes), func() {
					p.SetOnline(true)
					until(t, "the window", p.Window(within(t), string(shown), 0, 30), func(w device.Window) bool {
						return !w.Loading && len(w.Messages) > 0 &&
							w.Messages[len(w.Messages)-1].GetSeqId() == uint64(1+missed/conversations)
					})
					for _, id := range p.conversations {
						p.hasUnread(string(id), uint64(1+missed/conversations))
					}
				})
				p.sync()
			})
		}
	}
}

func TestTheNewestPageComesBeforeTheRestOfItsConversation(t *testing.T) {
	for _, missed := range depth.Pick([]int{900, 3000}, []int{100, 900, 3000, 50_000}) {
		for _, maxBehind := range []uint64{0, 1000} {
			bubble.Subtest(t, fmt.Sprintf("%d missed, max behind %d", missed, maxBehind), func(t *testing.T) {
				p, last := newReturner(t, 1, maxBehind), uint64(1+missed)
				must.Get(0, p.Follow("conv/0", device.OnScreen))
				p.post(missed, "conv/0")
				p.waitsLittle("the screen", little, func() {
					p.SetOnline(true)
					until(t, "the window", p.Window(within(t), "conv/0", 0, 30), func(w device.Window) bool {
						return !w.Loading && len(w.Messages) == 30 && w.Messages[29].GetSeqId() == last
					})
				})
				must.Get(0, p.MarkRead("conv/0", last))
				p.hasUnread("conv/0", 0)
				p.sync()
				p.knows("conv/0", "the rest has come", func(t device.Timeline) bool {
					whole := t.Intervals.Covers(device.Interval{First: 2, Last: last})
					return t.Complete == last && t.Unread == 0 && whole == (maxBehind == 0 || missed <= 1000)
				})
			})
		}
	}
}

// A device holds only so many entries for dialogs that have yet to come, and has to fetch any others again.
func TestALongListComesBeforeTheBacklog(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const conversations = 400
		p := newReturner(t, conversations, 0)
		p.post(3*conversations, p.conversations...)
		p.SetOnline(true)
		for list := range p.Timelines(within(t)) {
			if !slices.ContainsFunc(list, func(t device.Timeline) bool { return t.Unread != 4 }) {
				return
			}
			if at := slices.IndexFunc(list, func(t device.Timeline) bool { return t.Complete > 1 }); at >= 0 {
				t.Fatalf("a message of %s came before the end of the list", list[at].ID)
			}
		}
		t.Error("the list has not come")
	})
}

func TestActsInTheMiddleOfABacklogWaitBehindLittle(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		p := newReturner(t, 100, 0)
		p.post(4000, p.conversations...)
		p.SetOnline(true)
		p.awaitBytes(500_000)
		p.waitsLittle("the answer to a message", little, func() {
			p.say("conv/0", "hello")
			until(t, "it is sent", p.Outbox(within(t)), func(all []device.Operation) bool {
				return len(all) == 0 || all[0].State == device.Sent
			})
		})
		p.waitsLittle("an opened conversation, with its 40 messages", little+12_000, func() {
			must.Get(0, p.Follow("conv/1", device.OnScreen))
			p.has("conv/1", 41)
		})
		p.sync()
		p.has("conv/99", 41)
	})
}

func TestAFastLinkWithALongRoundTripIsNotSlowed(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		p := newReturner(t, 10, 0)
		p.post(5000, p.conversations...)
		p.rate = 50_000_000
		began := time.Now()
		p.SetOnline(true)
		p.has("conv/9", 501)
		// The handshake and the hello take two, and the credit grows fourfold in each further one.
		if trips := time.Since(began) / p.roundTrip; trips > 6 {
			t.Errorf("the backlog took %d round trips", trips)
		}
	})
}

func TestChatPassesPromotions(t *testing.T) {
	for _, offline := range []bool{true, false} {
		bubble.Subtest(t, fmt.Sprint("posted while offline: ", offline), func(t *testing.T) {
			p := newReturner(t, 1, 0)
			offers := p.join("conv/offers", false)
			p.SetOnline(true)
			p.sync()
			must.Get(p.sdk.SetPriority(within(t), offers, tidemark.LowPriority))
			p.knows(string(offers), "the priority", func(t device.Timeline) bool {
				return t.Attributes[tidemark.PriorityAttribute] == "low"
			})
			if offline {
				p.leave()
			}
			time.Sleep(2 * time.Second) // a needless subscription lingers
			p.post(5000, offers)
			if offline {
				p.SetOnline(true)
			}
			for sent := range 4 {
				p.awaitBytes(200_000)
				p.waitsLittle("a chat message", little, func() {
					p.post(1, "conv/0")
					p.has("conv/0", 2+sent)
				})
			}
			p.has(offers, 5000)
		})
	}
}

func TestChatIsConsumedBeforePromotions(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const each = 300
		p := newReturner(t, 1, 0)
		offers := p.join("conv/offers", false)
		must.Get(p.sdk.SetPriority(within(t), offers, tidemark.LowPriority))
		p.SetOnline(true)
		p.sync()
		p.post(2*each, offers, "conv/0")
		p.sync()
		var mu sync.Mutex
		var handled, beforeTheChatEnded int
		p.Consume("conv/", func(_ context.Context, m *pb.Message) error {
			time.Sleep(10 * time.Millisecond)
			mu.Lock()
			defer mu.Unlock()
			if m.GetTimeline() == string(offers) {
				handled++
			} else {
				beforeTheChatEnded = handled
			}
			return nil
		})
		p.knows(string(offers), "all are consumed", func(t device.Timeline) bool { return t.Consumed == each })
		mu.Lock()
		defer mu.Unlock()
		if beforeTheChatEnded == 0 || beforeTheChatEnded > each/8 {
			t.Errorf("%d promotions were handled beside %d chat messages", beforeTheChatEnded, each)
		}
	})
}
