package device_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

func (a *app) views(v device.View, what string, met func(device.Window) bool) {
	a.t.Helper()
	until(a.t, what, must.Get(a.View(within(a.t), room, v)), met)
}

func TestClusterTags(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		c.join(room, "alice", "bob")
		c.write(room, "root")
		alice := newApp(t, dial, "alice", "phone").start()
		must.Get(alice.Send(room, device.Content{Payload: []byte("yes"), Tags: []string{"thread/1", "@bob"}}))
		alice.shows(room, "root", "yes")
		must.Get(alice.Edit(room, 2, device.Content{Payload: []byte("no")}))
		alice.shows(room, "root", "no")
		phone, laptop := newApp(t, dial, "bob", "phone").start(), newApp(t, dial, "bob", "laptop").start()
		phone.knows(room, "a mention", func(t device.Timeline) bool { return t.NextMention == 2 })
		for _, a := range []*app{alice, phone, laptop} {
			must.Get(a.React(room, 1, "👍"))
		}
		summarizes := func(reactions uint64, own bool, unread uint64) {
			t.Helper()
			want := []tidemark.ReactionCount{{Key: "👍", Count: reactions, Own: own}}
			laptop.views(device.View{WithoutReplies: true, Count: 9}, "the summary", func(w device.Window) bool {
				s := w.Summaries[1]
				return w.Timeline.Complete >= 6 && !w.Counting && len(w.Messages) == 1 &&
					slices.Equal(s.Reactions, want) && s.Replies.Count == 1 && s.Replies.Unread == unread
			})
		}
		summarizes(2, true, 1)
		phone.views(device.View{Tag: "thread/1", Count: 9}, "the thread", func(w device.Window) bool {
			return slices.Equal(textsOf(w.Messages), []string{"no"}) && w.Tagged.Unread == 1
		})
		must.Get(0, phone.MarkTagRead(room, "thread/1", 2))
		must.Get(phone.Unreact(room, 1, "👍"))
		summarizes(1, false, 0)
		must.Get(alice.Edit(room, 2, device.Content{Tags: []string{}}))
		phone.knows(room, "no mention", func(t device.Timeline) bool { return t.UnreadMentions == 0 })
		if _, err := alice.React(room, 1, "a\nb"); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("a bad key got %v", err)
		}
	})
}

// scale adds up the bytes of all frames that a device receives.
type scale struct {
	device.Conn
	bytes *atomic.Int64
}

func (s scale) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	f, err := s.Conn.Receive(ctx)
	s.bytes.Add(int64(proto.Size(f)))
	return f, err
}

// openPosts returns what a new device receives for 50 posts with so many reactions each.
func (m *messenger) openPosts(user string, reactions int, between bool) float64 {
	id := tidemark.TimelineID("conv/" + user)
	m.add(id, tidemark.Join{User: tidemark.Principal(user)})
	var drafts, later []client.Draft
	for range 50 {
		drafts = append(drafts, client.Draft{Timeline: id, Sender: "zoe", Payload: make([]byte, 140)})
		for n := range reactions {
			tag := fmt.Sprintf("react/%d/%c", len(drafts), '😀'+n%5)
			later = append(later, must.Get(client.Draft{Timeline: id, Sender: fmt.Sprint("user", n)}.Tagged(tag)))
		}
		if between {
			drafts, later = append(drafts, later...), nil
		}
	}
	for batch := range slices.Chunk(append(drafts, later...), 200) {
		must.Get(m.sdk.AppendBatch(within(m.t), batch, client.FanOutEach()))
	}
	a, received := m.app(user, "phone"), &atomic.Int64{}
	a.options.Dial = func(ctx context.Context) (device.Conn, error) {
		conn, err := m.dial(ctx)
		return scale{conn, received}, err
	}
	// A timeline that is followed before the device knows it would arrive from its first entry on.
	a.start().knows(string(id), "the list", func(t device.Timeline) bool { return t.Listed })
	must.Get(0, a.Follow(string(id), device.OnScreen))
	until(m.t, "all posts and counts", a.Window(within(m.t), string(id), 0, 50), func(w device.Window) bool {
		counted := 0
		for _, s := range w.Summaries {
			for _, c := range s.Reactions {
				counted += int(c.Count)
			}
		}
		return len(w.Messages) == 50 && counted == 50*reactions && !w.Counting
	})
	return float64(received.Load())
}

func TestClusterReactionsCostFewBytes(t *testing.T) {
	m := newMessenger(t)
	none, after, between := m.openPosts("ann", 0, false), m.openPosts("bob", 60, false), m.openPosts("cat", 60, true)
	t.Logf("%.0f bytes without reactions; %.2f times that with 3,000 after the posts, and %.2f between them",
		none, after/none, between/none)
	if max(after, between) > 1.5*none {
		t.Error("want at most 1.5 times")
	}
}
