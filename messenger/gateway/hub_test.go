package gateway

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"tidemark"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// Devices begin at any SeqId while messages are appended and the leader crashes. Each gets every message once, and in
// the end all share one subscription of the cluster.
func TestDevicesCatchUpAndShareAFeed(t *testing.T) {
	bubble.Run(t, testDevicesCatchUpAndShareAFeed)
}

func testDevicesCatchUpAndShareAFeed(t *testing.T) {
	w := newWorld(t, 3, rpctest.Options{})
	s := w.gateway(nil)
	const rounds, perRound = 24, 10
	w.append("conv/1", perRound, 1)
	devices := map[*device]uint64{}
	for round := range rounds {
		appended := make(chan struct{})
		go func() {
			defer close(appended)
			for range perRound {
				w.append("conv/1", 1, 1)
			}
		}()
		after := rand.Uint64N(uint64(round+1)*perRound + 1)
		devices[s.connect(`"user": "u%d", "device": "d", "subscribe": [{"timeline": "conv/1", "after_seq_id": %d}]`,
			round, after)] = after
		if round == rounds/2 {
			w.Leader().Crash()
		}
		<-appended
	}
	for d, after := range devices {
		d.receive(after, (rounds+1)*perRound)
	}
	eventually(t, "one feed for the timeline, and one for broadcasts", func() bool { return s.feeds() == 2 })
	for d := range devices {
		d.conn.CloseNow()
	}
	eventually(t, "no feed", func() bool { return s.feeds() == 0 })
}

// A backlog that is larger than all buffers arrives whole, at the pace of the device.
func TestLongBacklog(t *testing.T) { bubble.Run(t, testLongBacklog) }
func testLongBacklog(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(nil)
	w.append("a", 400, 32<<10)
	d := s.connect(`"user": "u", "device": "d", "subscribe": [{"timeline": "a"}]`)
	eventually(t, "the subscription is paused", func() bool {
		session := s.allSessions()[0]
		session.mu.Lock()
		defer session.mu.Unlock()
		return session.out.backlog >= maxBacklogBytes && len(session.out.waiting) == 1
	})
	d.receive(0, 400)
}

// A device with many backlogs has the cluster send only a few at a time, and gets them all.
func TestBacklogsTakeTurns(t *testing.T) { bubble.Run(t, testBacklogsTakeTurns) }
func testBacklogsTakeTurns(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(nil)
	const timelines, messages = 40, 8
	var follows []string
	for i := range timelines {
		w.append(tidemark.TimelineID(fmt.Sprint(i)), messages, 32<<10)
		follows = append(follows, fmt.Sprintf(`{"timeline": "%d"}`, i))
	}
	d := s.connect(`"user": "u", "device": "d", "subscribe": [%s]`, strings.Join(follows, ","))
	// The broadcasts do not wait for their turn.
	eventually(t, "the broadcasts are followed", func() bool {
		shard := s.hub.shardBeside(nil)
		shard.mu.Lock()
		defer shard.mu.Unlock()
		return shard.shared[feedKey{timeline: broadcastTimeline}] != nil
	})
	has := map[string]uint64{}
	for caughtUp := 0; caughtUp < timelines; {
		if n := s.catchingUp(); n > maxCatchingUp {
			t.Fatalf("%d feeds catch up", n)
		}
		f := d.next()
		for _, m := range f.GetMessages().GetMessages() {
			if has[m.GetTimeline()]++; m.GetSeqId() != has[m.GetTimeline()] {
				t.Fatalf("%s: got message %d, want %d", m.GetTimeline(), m.GetSeqId(), has[m.GetTimeline()])
			}
		}
		if mark := f.GetCaughtUp(); mark != nil {
			if caughtUp++; has[mark.GetTimeline()] != messages {
				t.Fatalf("%v comes after %d messages", mark, has[mark.GetTimeline()])
			}
		}
	}
}

// catchingUp counts the feeds that are not live, at one moment.
func (s *site) catchingUp() (n int) {
	for i := range s.hub.shards {
		shard := &s.hub.shards[i]
		shard.mu.Lock()
		defer shard.mu.Unlock()
		for _, f := range shard.feeds {
			if !f.live && f.upstream.Timeline != broadcastTimeline {
				n++
			}
		}
	}
	return n
}

// A device that does not read holds nobody up and little memory, is not cut off, and learns what it has to get.
func TestSlowDeviceIsToldTheHead(t *testing.T) { bubble.Run(t, testSlowDeviceIsToldTheHead) }
func testSlowDeviceIsToldTheHead(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(nil)
	const hello, messages = `"user": %q, "device": "d", "subscribe": [{"timeline": "a"}]`, 200
	slow, fast := s.connect(hello, "slow"), s.connect(hello, "fast")
	if slow.next().GetCaughtUp() == nil {
		t.Fatal("the subscription does not begin")
	}
	for seq := range uint64(messages) {
		w.append("a", 1, 100<<10)
		fast.receive(seq, seq+1)
	}
	for _, session := range s.allSessions() {
		session.mu.Lock()
		if session.out.unsent > 2*maxUnsentBytes {
			t.Errorf("%d bytes wait for a device", session.out.unsent)
		}
		session.mu.Unlock()
	}
	heads := 0
	for at := uint64(0); at < messages; {
		f := slow.next()
		for _, m := range f.GetMessages().GetMessages() {
			if at++; m.GetSeqId() != at {
				t.Fatalf("got message %d, want %d or a head", m.GetSeqId(), at)
			}
		}
		if head := f.GetHead().GetSeqId(); head > at {
			at, heads = head, heads+1
		}
	}
	synced := slow.ask(`"sync": {"have": [{"timeline": "a", "after_seq_id": 100}], "max_bytes": 4000000}`).GetSync()
	if heads == 0 || !synced.GetHasMore() || len(synced.GetTimelines()[0].GetMessages()) != 2 {
		t.Errorf("%d heads came, and a sync has %d timelines", heads, len(synced.GetTimelines()))
	}
	w.append("a", 1, 1)
	slow.receive(messages, messages+1)
}

func TestSubscriptionsBeginAndEndAsTailsDo(t *testing.T) {
	bubble.Run(t, testSubscriptionsBeginAndEndAsTailsDo)
}

func testSubscriptionsBeginAndEndAsTailsDo(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	s := w.gateway(nil)
	digest := w.append("a", 5, 1).Digest
	right, wrong := base64.StdEncoding.EncodeToString(digest[:]), base64.StdEncoding.EncodeToString(make([]byte, 15))
	wrong += "AQ=="
	must.Get(w.sdk.Trim(within(t), "a", 4))
	other, d := s.connect(`"user": "u", "device": "1", "subscribe": [{"timeline": "a"}]`),
		s.connect(`"user": "u", "device": "2"`)
	if f := other.next(); f.GetTrimmed().GetSeqId() != 4 {
		t.Errorf("got %v", f)
	}
	other.receive(3, 5)
	other.next() // from here on there is a shared feed
	for start, diverges := range map[string]bool{
		`"newest": true`: false, `"after_seq_id": 5`: false, `"after_seq_id": 5, "digest": "` + right + `"`: false,
		`"after_seq_id": 6`: true, `"after_seq_id": 5, "digest": "` + wrong + `"`: true,
	} {
		d.ask(`"subscribe": {"timelines": [{"timeline": "a", %s}]}`, start)
		f := d.next()
		if ended := f.GetEnded(); diverges && (ended.GetTitle() != "DIVERGED" || ended.Metadata["timeline"] != "a") ||
			!diverges && f.GetCaughtUp().GetSeqId() != 5 {
			t.Errorf("%s: got %v", start, f)
		}
	}
	d.ask(`"subscribe": {"timelines": [{"timeline": "a", "newest": true}]}`)
	d.next()
	d.ask(`"unsubscribe": "a"`)
	w.append("a", 1, 1)
	other.receive(5, 6)
	if d.ask(`"ping": {}`); len(d.news) > 0 && d.news[len(d.news)-1].GetMessages() != nil {
		t.Errorf("after the subscription has ended comes %v", d.news)
	}
}
