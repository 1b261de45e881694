package device_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// like has the users with some numbers react to a message.
func (c *cluster) like(id tidemark.TimelineID, seq tidemark.SeqID, first, last int) {
	tags := must.Get(tidemark.WithTags(nil, tidemark.Reaction{Target: seq, Key: "like"}.Tag()))
	for _, n := range numbers(first, last) {
		must.Get(c.sdk.Append(within(c.t), client.Draft{Timeline: id, Sender: "fan" + n, Attributes: tags}))
	}
}

func (a *app) countsLikes(id string, seq, want uint64) {
	a.t.Helper()
	until(a.t, fmt.Sprint(want, " likes"), a.Window(within(a.t), id, 0, 10), func(w device.Window) bool {
		counts := w.Summaries[seq].Reactions
		return len(counts) == 1 && counts[0].Count == want && !w.Counting
	})
}

func TestClusterQuietReactions(t *testing.T) {
	m := newMessenger(t)
	for user, fanOut := range map[string]bool{"bob": true, "carol": false} {
		id := tidemark.TimelineID("conv/" + user)
		must.Get(m.sdk.SetParticipants(within(t), id, tidemark.ParticipantChange{
			Add: []tidemark.Join{{User: tidemark.Principal(user)}}, FanOut: &fanOut, QuietReactions: new(true),
		}))
		a := m.app(user, "phone")
		a.options.MaxBehind = 3
		a.start().knows(string(id), "the settings", func(t device.Timeline) bool {
			return t.QuietReactions && t.Channel != fanOut
		})
		m.write(id, "one")
		m.like(id, 1, 1, 5)
		m.write(id, "two")
		a.got("one", "two")
		a.countsLikes(string(id), 1, 5)
		m.like(id, 1, 6, 7)
		must.Get(0, a.Follow(string(id), device.OnScreen))
		a.countsLikes(string(id), 1, 7)
		m.like(id, 1, 8, 9)
		a.countsLikes(string(id), 1, 9)
		a.Close()
		m.like(id, 1, 10, 15)
		m.write(id, "three")
		a.open().countsLikes(string(id), 1, 15)
		a.got("one", "two", "three")
	}
}

func TestClusterSkipKeepsTheStore(t *testing.T) {
	m := newMessenger(t)
	m.add(room, tidemark.Join{User: "bob"})
	m.add("conv/gone", tidemark.Join{User: "bob"})
	bob := m.app("bob", "phone")
	bob.options.MaxBehind = 20
	bob.start()
	for _, id := range []tidemark.TimelineID{room, "conv/gone"} {
		m.write(id, "kept", "recalled")
		bob.shows(string(id), "kept", "recalled")
	}
	must.Get(0, bob.Sync(within(t)))
	bob.Close()
	m.remove("conv/gone", "bob")
	must.Get(m.sdk.Redact(within(t), "conv/gone", 2))
	m.write(room, numbers(1, 100)...)
	must.Get(m.sdk.Redact(within(t), room, 2))
	must.Get(0, bob.open().Sync(within(t)))
	bob.told(device.Skipped, 2)
	bob.SetOnline(false)
	bob.shows("conv/gone", "kept", "")
	until(t, "what was stored", bob.Window(within(t), room, 2, 5), func(w device.Window) bool {
		return slices.Equal(textsOf(w.Messages), []string{"kept", ""})
	})
}

// BenchmarkReturn measures the bytes that a device with MaxBehind 1,000 gets until it has caught up with 100
// conversations.
func BenchmarkReturn(b *testing.B) {
	const conversations = 100
	c := newCluster(b, 1, rpctest.Options{})
	dial, received := device.WebSocket(nil, c.gateway().URL), &atomic.Int64{}
	o := device.Options{Config: device.Config{User: "bob", Device: "phone", MaxBehind: 1000}, Store: &device.Memory{}}
	o.Dial = func(ctx context.Context) (device.Conn, error) {
		conn, err := dial(ctx)
		return metered{conn, received}, err
	}
	var ids []tidemark.TimelineID
	for _, n := range numbers(1, conversations) {
		id := tidemark.TimelineID("conv/" + n)
		ids = append(ids, id)
		must.Get(c.sdk.SetParticipants(within(b), id, tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}))
	}
	returnAfter := func(missed int) float64 {
		for _, id := range ids {
			c.write(id, slices.Repeat([]string{strings.Repeat("x", 110)}, missed/conversations)...)
		}
		received.Store(0)
		d := must.Get(device.Open(o))
		defer d.Close()
		must.Get(0, d.Sync(within(b)))
		return float64(received.Load())
	}
	returnAfter(conversations)
	for b.Loop() {
		few, many := returnAfter(1000), returnAfter(50_000)
		b.ReportMetric(few, "B/1000-missed")
		b.ReportMetric(many, "B/50000-missed")
		b.ReportMetric(many/few, "ratio")
	}
}
