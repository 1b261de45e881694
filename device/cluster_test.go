package device_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/device/boltstore"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

const room = "conv/1"

func TestClusterChat(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		c.join(room, "alice", "bob")
		alice, bob := newApp(t, dial, "alice", "phone").start(), newApp(t, dial, "bob", "phone").start()
		laptop := newApp(t, dial, "bob", "laptop").start()
		must.Get(0, alice.Follow(room, device.OnScreen))
		alice.say(room, "one", "tow", "oops")
		bob.hasUnread(room, 3)
		must.Get(alice.Edit(room, 2, device.Content{Payload: []byte("two")}))
		must.Get(alice.Recall(room, 3))
		for _, a := range []*app{alice, bob, laptop} {
			a.shows(room, "one", "two", "")
		}
		if e := bob.told(device.Revised, 2)[0]; string(e.Old.GetPayload())+string(e.New.GetPayload()) != "towtwo" {
			t.Errorf("the edit is told as %+v", e)
		}
		alice.hasUnread(room, 0)
		laptop.hasUnread(room, 2)
		must.Get(0, bob.MarkRead(room, 1))
		bob.knows(room, "the mark is sent", func(t device.Timeline) bool { return t.ReadAcked == 1 && t.Unread == 1 })
		laptop.hasUnread(room, 1)
		eventually(t, "the cluster knows what the laptop has stored", func() bool {
			cursors := must.Get(c.sdk.CursorsIn(t.Context(), "bob#laptop", []tidemark.TimelineID{room}))
			return len(cursors) == 1 && cursors[0].Delivered == 5
		})
	})
}

func TestClusterNews(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, rpctest.Options{})
	c.join(room, "alice", "bob")
	dial := device.WebSocket(nil, c.gateway().URL)
	phone, laptop := newApp(t, dial, "bob", "phone").start(), newApp(t, dial, "bob", "laptop").start()
	laptop.Watch([]string{"bob"}, nil)
	eventually(t, "presence, which shows that receipts pass too", func() bool {
		return slices.ContainsFunc(laptop.told(device.News, 1), func(e device.Event) bool {
			return e.Frame.GetPresence().GetDevices() == 2
		})
	})
	c.write(room, "1", "2")
	phone.hasUnread(room, 2)
	laptop.hasUnread(room, 2)
	must.Get(0, phone.MarkRead(room, 2))
	laptop.hasUnread(room, 0)

	signal := &pb.DeviceFrame{Request: &pb.DeviceFrame_Signal{Signal: &pb.SignalRequest{Timelines: []string{room}}}}
	if f := must.Get(phone.Call(within(t), signal)); f.GetSignalled() == nil {
		t.Errorf("a signal gives %v", f)
	}
	// The gateway has the same clock.
	s := until(t, "a pong", phone.Status(within(t)), func(s device.Status) bool { return s.ClockError > 0 })
	if s.ClockOffset.Abs() > s.ClockError {
		t.Errorf("the clock is off by %v ± %v", s.ClockOffset, s.ClockError)
	}
	newApp(t, dial, "bob", "phone").open()
	if bye, _ := errors.AsType[device.Goodbye](phone.reaches(device.Stopped).Err); bye.GetTitle() != "REPLACED" {
		t.Errorf("a second connection of the device gives %v", bye)
	}
}

func TestClusterOutboxSurvivesARestart(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		c.join(room, "alice", "bob")
		path := filepath.Join(t.TempDir(), "alice.db")
		alice, bob := newApp(t, dial, "alice", "phone"), newApp(t, dial, "bob", "phone").start()
		store := must.Get(boltstore.Open(path))
		alice.options.Store = store
		alice.options.Dial = func(context.Context) (device.Conn, error) { return nil, errors.New("a tunnel") }
		alice.open().say(room, "1", "2", "3")
		alice.Close()
		must.Get(0, store.Close())

		store = must.Get(boltstore.Open(path))
		t.Cleanup(func() { store.Close() })
		alice.options.Store, alice.options.Dial = store, dial
		alice.open().shows(room, "1", "2", "3")
		bob.got("1", "2", "3")
		alice.got("1", "2", "3")
	})
}

func TestClusterLosesGatewayAndLeader(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, rpctest.Options{})
	c.join(room, "alice", "bob", "bot")
	first, second := c.gateway(), c.gateway()
	dial := func(ctx context.Context) (device.Conn, error) {
		if first.killed.Err() != nil {
			return device.WebSocket(nil, second.URL)(ctx)
		}
		return device.WebSocket(nil, first.URL)(ctx)
	}
	alice, bob := newApp(t, dial, "alice", "phone").start(), newApp(t, dial, "bob", "phone").start()
	bot := newApp(t, transports["version1"](c), "bot", "server").start()
	alice.say(room, numbers(1, 20)...)
	bob.told(device.Arrived, 1)
	first.kill()
	alice.say(room, numbers(21, 40)...)
	bob.told(device.Arrived, 21)
	c.Leader().Crash()
	alice.say(room, numbers(41, 50)...)
	for _, a := range []*app{alice, bob, bot} {
		a.shows(room, numbers(1, 50)...)
		a.got(numbers(1, 50)...)
	}
}

func TestClusterScrollsBack(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		c.join(room, "bob")
		c.write(room, numbers(1, 100)...)
		bob := newApp(t, dial, "bob", "phone").start()
		bob.hasUnread(room, 100)
		for _, last := range []int{100, 40} {
			w := until(t, "a window", bob.Window(within(t), room, uint64(last), 10), func(w device.Window) bool {
				return !w.Loading
			})
			if !slices.Equal(textsOf(w.Messages), numbers(last-9, last)) || !w.Older {
				t.Errorf("the window up to %d is %+v", last, w)
			}
		}
		bob.knows(room, "two intervals", func(t device.Timeline) bool {
			return slices.Equal(t.Intervals, device.Intervals{{First: 31, Last: 40}, {First: 91, Last: 100}})
		})
		if w := bob.shows(room, numbers(1, 100)...); w.Older || bob.Stats() != (device.Stats{Pulls: 3}) {
			t.Errorf("older is %v, with %+v", w.Older, bob.Stats())
		}
		bob.got()
	})
}

func TestClusterTrimsAndDeletes(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		c.join(room, "bob")
		bob := newApp(t, dial, "bob", "phone").start()
		c.write(room, numbers(1, 5)...)
		bob.shows(room, numbers(1, 5)...)
		bob.Close()
		c.write(room, numbers(6, 10)...)
		must.Get(c.sdk.Trim(t.Context(), room, 8))
		bob.open().shows(room, numbers(8, 10)...)
		bob.hasUnread(room, 3)
		eventually(t, "the trim is told", func() bool {
			return slices.ContainsFunc(bob.told(device.Trimmed, 1), func(e device.Event) bool { return e.To == 8 })
		})
		bob.Close()
		must.Get(c.sdk.DeleteTimeline(t.Context(), room))
		bob.open().told(device.Deleted, 1)
		bob.shows(room)
		bob.hasUnread(room, 0)
		c.join(room, "bob")
		c.write(room, "anew")
		bob.shows(room, "anew")
	})
}

func TestClusterCountsUnreadAtRandom(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		rooms, ctx := []tidemark.TimelineID{"conv/1", "conv/2", "conv/3"}, within(t)
		for _, id := range rooms {
			c.join(id, "bob")
			c.write(id, numbers(1, 5)...)
		}
		bob, seed := newApp(t, dial, "bob", "phone").start(), rand.Uint64()
		t.Log("seed", seed)
		random := rand.New(rand.NewPCG(seed, 0))
		for step := range 60 {
			id := rooms[random.IntN(len(rooms))]
			seq := 1 + tidemark.SeqID(random.Uint64N(uint64(must.Get(c.sdk.Timeline(ctx, id)).Last)))
			switch random.IntN(8) {
			case 0:
				bob.say(string(id), "mine")
			case 1:
				_, _ = c.sdk.Redact(ctx, id, seq) // it may be no message
			case 2:
				_, _ = c.sdk.Revise(ctx, id, seq, client.Content{Payload: []byte("edited")})
			case 3:
				must.Get(0, bob.MarkRead(string(id), uint64(seq)))
			case 4:
				must.Get(0, bob.Follow(string(id), device.Priority(random.IntN(3))))
			case 5:
				bob.Close()
				c.write(id, "while away")
				bob.open()
			default:
				c.write(id, "more")
			}
			if step%10 == 9 {
				eventually(t, fmt.Sprint("equal counts at step ", step), func() bool { return c.countsAs(bob, rooms) })
			}
		}
	})
}

func (c *cluster) countsAs(a *app, rooms []tidemark.TimelineID) bool {
	list := until(a.t, "a list", a.Timelines(a.t.Context()), func([]device.Timeline) bool { return true })
	for _, want := range must.Get(c.sdk.CursorsIn(a.t.Context(), tidemark.ReaderID(a.options.User), rooms)) {
		if !slices.ContainsFunc(list, func(t device.Timeline) bool {
			return t.ID == string(want.Timeline) && t.Complete == uint64(want.Last) && t.Unread == want.Unread
		}) {
			return false
		}
	}
	return true
}

func TestClusterIsReplaced(t *testing.T) {
	t.Parallel()
	for name, transport := range transports {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old, other := newCluster(t, 1, rpctest.Options{}), newCluster(t, 1, rpctest.Options{})
			old.join(room, "alice")
			alice := newApp(t, transport(old), "alice", "phone").start()
			old.write(room, "lost")
			alice.say(room, "mine", "mine too")
			alice.shows(room, "lost", "mine", "mine too")
			// A device sends again by itself only if it has learned who could read what it wrote.
			until(t, "the recipients are known", alice.Timelines(t.Context()), func(list []device.Timeline) bool {
				return slices.ContainsFunc(list, func(t device.Timeline) bool {
					return t.ID == room && t.Audience.Hash != "" && !t.Audience.Outdated
				})
			})
			alice.Close()

			other.join(room, "alice")
			other.write(room, numbers(1, 4)...)
			alice.options.Dial = transport(other)
			alice.open().shows(room, "1", "2", "3", "4", "mine", "mine too")
			alice.told(device.HistoryChanged, 1)
			eventually(t, "the conversation has diverged", func() bool {
				return slices.ContainsFunc(alice.told(device.Diverged, 1), func(e device.Event) bool {
					return e.Timeline == room && e.From == 3 && e.To == 0
				})
			})
			other.write(room, "on")
			alice.hasUnread(room, 5)
		})
	}
}

func TestClusterRenewsTheToken(t *testing.T) {
	t.Parallel()
	c, ctx := newCluster(t, 1, rpctest.Options{Secure: true}), within(t)
	const verbs = tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbAppend | tidemark.VerbAck
	for _, scope := range []string{"inbox/{sub}", "conv/"} {
		grant := tidemark.Grant{Subject: tidemark.Everyone.Subject(), Verbs: verbs, Scope: scope}
		must.Get(c.sdk.Access().Grant(ctx, grant))
	}
	c.join(room, "alice")
	dial, lasting := device.WebSocket(nil, c.gateway().URL), must.Get(c.sdk.Access().CreateKey(ctx, "lasting", "alice", 0))
	short := must.Get(c.sdk.Access().CreateKey(ctx, "short", "alice", 8*time.Second))
	var dials, tokens atomic.Int32
	counted := func(ctx context.Context) (device.Conn, error) { dials.Add(1); return dial(ctx) }
	alice := newApp(t, counted, "alice", "phone")
	alice.options.Token = func(context.Context) (string, error) {
		if tokens.Add(1) == 1 {
			return short.Key, nil
		}
		return lasting.Key, nil
	}
	alice.start()
	// This one keeps the first token, and so shows when it ends.
	stuck := newApp(t, dial, "alice", "stuck")
	stuck.options.Token = func(context.Context) (string, error) { return short.Key, nil }
	until(t, "the token ends", stuck.open().Status(ctx), func(s device.Status) bool {
		bye, _ := errors.AsType[device.Goodbye](s.Err)
		return bye.GetStatus() == 401
	})
	alice.say(room, "still here")
	if alice.shows(room, "still here"); dials.Load() != 1 {
		t.Errorf("the device has connected %d times", dials.Load())
	}
	alice.say("secret/1", "let me in")
	until(t, "a refusal", alice.Outbox(ctx), func(ops []device.Operation) bool {
		return len(ops) == 1 && ops[0].State == device.Rejected && ops[0].Reason == "PERMISSION_DENIED"
	})
}

func TestClusterConsumers(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		c.join("conv/slow", "bot")
		c.join("conv/quick", "bot")
		bot, ctx := newApp(t, dial, "bot", "server").start(), within(t)
		release, handled := make(chan struct{}), make(chan string, 16)
		handle := func(ctx context.Context, m *pb.Message) error {
			if m.GetTimeline() == "conv/slow" {
				select {
				case <-release:
				case <-ctx.Done():
					return ctx.Err()
				}
			}
			handled <- string(m.GetPayload())
			return nil
		}
		want := func(texts ...string) {
			t.Helper()
			for _, text := range texts {
				select {
				case got := <-handled:
					if got != text {
						t.Fatalf("the consumer got %q, want %q", got, text)
					}
				case <-ctx.Done():
					t.Fatalf("the consumer did not get %q", text)
				}
			}
		}
		bot.Consume("conv/", handle)
		c.write("conv/slow", "a", "b")
		c.write("conv/quick", "1", "2", "3")
		want("1", "2", "3")
		bot.knows("conv/quick", "the place is stored", func(t device.Timeline) bool { return t.Consumed == 3 })
		bot.Close()
		close(release)
		bot.open().Consume("conv/", handle)
		want("a", "b")
		c.write("conv/quick", "4")
		want("4")
	})
}

func TestClusterLogout(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		c.join(room, "alice", "bob")
		alice := newApp(t, dial, "alice", "phone").start()
		alice.say(room, "hello")
		alice.shows(room, "hello")
		bob := newApp(t, dial, "bob", "phone")
		bob.options.Store = alice.options.Store
		if _, err := device.Open(bob.options); !errors.Is(err, device.ErrOtherAccount) {
			t.Errorf("the store of another account gives %v", err)
		}
		must.Get(0, alice.Logout())
		if _, err := alice.Send(room, device.Content{}); !errors.Is(err, device.ErrClosed) {
			t.Errorf("after the logout a send gives %v", err)
		}
		left := func(key string, _ []byte) error { return errors.New(key + " is left") }
		must.Get(0, alice.options.Store.Scan("", "\xff", left))
		bob.start().hasUnread(room, 1)
	})
}
