package device_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

func TestObserversSharePresence(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		ctx, cancel := context.WithCancel(within(t))
		has := func(want map[string]int) func(map[string]int) bool {
			return func(got map[string]int) bool { return maps.Equal(got, want) }
		}
		until(t, "both", must.Get(c.alice.Presence(ctx, []string{"bob", "zoe"})), has(map[string]int{"bob": 1, "zoe": 0}))
		second := must.Get(c.alice.Presence(within(t), []string{"bob"}))
		if got := first(t, second); !has(map[string]int{"bob": 1})(got) {
			t.Errorf("a second observer begins with %v", got)
		}
		synctest.Wait()
		told := len(c.alice.told(device.News, 0))
		c.alice.Watch([]string{"bob"}, nil)
		if e := c.alice.told(device.News, told+1)[told]; e.Frame.GetPresence().GetDevices() != 1 {
			t.Errorf("a watch begins with %v", e.Frame)
		}
		cancel()
		c.alice.Watch(nil, nil)
		time.Sleep(time.Second)
		c.bob.SetOnline(false)
		until(t, "Bob has gone", second, has(map[string]int{"bob": 0}))
		must.Get(0, c.alice.Suspend())
		until(t, "nothing is known", second, has(nil))
		c.bob.SetOnline(true)
		must.Get(0, c.alice.Resume())
		until(t, "Bob is back", second, has(map[string]int{"bob": 1}))
	})
}

func TestTypingEnds(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		typing := latest(must.Get(tab.Typing(t.Context(), chat)))
		shows := func(when string, users ...string) {
			t.Helper()
			if time.Sleep(500 * time.Millisecond); !slices.Equal(typing(), users) {
				t.Errorf("%s: %v type, want %v", when, typing(), users)
			}
		}
		shows("at first")
		c.bob.take()
		for range 12 {
			must.Get(0, errors.Join(c.bob.SetTyping(chat, true), c.alice.SetTyping(chat, true)))
			shows("with each key", "bob")
		}
		if n := strings.Count(strings.Join(c.bob.take(), " "), ">signal"); n != 3 {
			t.Errorf("%d signals in six seconds", n)
		}
		for _, end := range []struct {
			name string
			do   func()
		}{
			{"a pause", func() { time.Sleep(4 * time.Second) }},
			{"a stop", func() { must.Get(0, c.bob.SetTyping(chat, false)) }},
			{"a message", func() { c.bob.say(chat, "done") }},
			{"a block", func() { must.Get(0, tab.Block("bob")) }},
		} {
			must.Get(0, c.bob.SetTyping(chat, true))
			shows("before "+end.name, "bob")
			end.do()
			shows("after " + end.name)
		}
		c.bob.SetOnline(false)
		must.Get(0, c.bob.SetTyping(chat, true))
	})
}

func TestReceiptsBeginWithThePresentMarks(t *testing.T) {
	for name, wrap := range map[string]func(device.Dialer) device.Dialer{"v1": device.Dialer.Version1, "v2": unchanged} {
		t.Run(name, func(t *testing.T) {
			withCouple(t, wrap, func(t *testing.T, c couple) {
				for _, reader := range numbers(1, 410) { // more than a page
					must.Get(c.sdk.Ack(within(t), tidemark.ReaderID(reader), client.AckItem{Timeline: chat, Read: 1}))
				}
				time.Sleep(time.Second)
				receipts := must.Get(c.alice.Receipts(within(t), chat))
				bobHas := func(want device.Marks) {
					t.Helper()
					until(t, "Bob's marks", receipts, func(m map[string]device.Marks) bool { return len(m) == 412 && m["bob"] == want })
				}
				bobHas(device.Marks{Delivered: 2})
				c.bob.reads(2)
				bobHas(device.Marks{Delivered: 2, Read: 2})
				c.alice.SetOnline(false)
				c.write(chat, "3")
				c.bob.reads(3)
				must.Get(0, c.bob.Sync(within(t)))
				time.Sleep(time.Second)
				c.alice.SetOnline(true)
				bobHas(device.Marks{Delivered: 3, Read: 3})
				must.Get(0, c.bob.MarkUnread(chat, 3))
				bobHas(device.Marks{Delivered: 3, Read: 2})
			})
		})
	}
}

func TestPresenceDoesNotWaitForTheCursorsOfALargeGroup(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		for _, reader := range numbers(1, 810) { // three pages
			must.Get(c.sdk.Ack(within(t), tidemark.ReaderID(reader), client.AckItem{Timeline: chat, Read: 1}))
		}
		time.Sleep(time.Second)
		tab.radio.rate.Store(20_000)
		receipts := must.Get(tab.Receipts(t.Context(), chat))
		synctest.Wait()
		until(t, "Bob", must.Get(tab.Presence(within(t), []string{"bob"})), func(m map[string]int) bool {
			return m["bob"] == 1
		})
		if n := len(first(t, receipts)); n > 810 {
			t.Errorf("it has listed %d users first", n)
		}
		until(t, "all", must.Get(tab.Receipts(within(t), chat)), func(m map[string]device.Marks) bool {
			return len(m) == 812
		})
	})
}

func TestAnUnansweredSettingDoesNotStoreShow(t *testing.T) {
	withTablet(t, func(t *testing.T, _ couple, tab tablet) {
		must.Get(0, errors.Join(tab.Show(t.Context(), chat), tab.Sync(within(t))))
		time.Sleep(time.Second)
		tab.radio.cut()
		must.Get(0, tab.Pin(chat, true))
		synctest.Wait()
		row, _ := must.Get(device.OpenReplica(tab.disk, tab.options.Config)).Timeline(chat)
		if row.Priority != device.Background {
			t.Errorf("a killed app would leave the priority %d", row.Priority)
		}
	})
}

func TestReceiptsHaveTheOwnMarks(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		receipts := latest(must.Get(tab.Receipts(t.Context(), chat)))
		c.write(chat, "3")
		must.Get(0, errors.Join(tab.Sync(within(t)), tab.MarkRead(chat, 3)))
		if time.Sleep(quiet); receipts()["alice"] != (device.Marks{Delivered: 3, Read: 3}) {
			t.Errorf("the marks are %v", receipts())
		}
	})
}

func TestShowIsCountedAndNotStored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newApp(t, nil, "alice", "phone")
		a.options.Offline = true
		has := func(shown, stored device.Priority) {
			t.Helper()
			synctest.Wait()
			row, _ := must.Get(device.OpenReplica(a.options.Store, a.options.Config)).Timeline(chat)
			if got := a.row(chat).Priority; got != shown || row.Priority != stored {
				t.Errorf("the priority is %d, and %d in the store; want %d and %d", got, row.Priority, shown, stored)
			}
		}
		one, endOne := context.WithCancel(t.Context())
		two, endTwo := context.WithCancel(t.Context())
		must.Get(0, errors.Join(a.open().Show(one, chat), a.Show(two, chat)))
		has(device.OnScreen, device.Background)
		must.Get(0, a.Forget(chat))
		a.say(chat, "back")
		has(device.OnScreen, device.Background)
		must.Get(0, a.Follow(chat, device.Followed))
		endOne()
		has(device.OnScreen, device.Followed)
		endTwo()
		has(device.Followed, device.Followed)

		all, endAll := context.WithCancel(t.Context())
		for _, id := range numbers(1, 32) {
			must.Get(0, a.Show(all, id))
		}
		failsWith(t, a.Show(t.Context(), chat), tidemark.ErrInvalid)
		endAll()
		must.Get(0, a.Show(t.Context(), chat))
	})
}

func TestBadInputFailsAlone(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		ctx := within(t)
		call := func(f *pb.DeviceFrame) error { return errorOf(tab.Call(ctx, f)) }
		leave := func(id string) *pb.DeviceFrame {
			return &pb.DeviceFrame{Request: &pb.DeviceFrame_Unsubscribe{Unsubscribe: id}}
		}
		for want, err := range map[string]error{
			"limit is 32":    tab.SetWatch(nil, numbers(1, 33)),
			"limit is 1024":  errorOf(tab.Presence(ctx, numbers(1, 1025))),
			"presence":       errorOf(tab.Presence(ctx, []string{""})),
			"presence/":      errorOf(tab.Receipts(ctx, "presence/bob")),
			"always follows": errorOf(tab.Typing(ctx, "inbox/alice")),
			"timeline":       tab.SetTyping("", true),
			"required":       call(nil),
			"UTF-8":          call(leave("\xff")),
			"bytes; limit":   call(leave(strings.Repeat("x", 600<<10))),
			"report":         call(&pb.DeviceFrame{Request: leave("x").Request, Report: &pb.Report{}}),
		} {
			if !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), want) {
				t.Errorf("the error is %v, want one with %q", err, want)
			}
		}
		tab.Watch(nil, numbers(1, 33))
		if e := tab.told(device.Refused, 1)[0]; e.Reason != "INVALID_ARGUMENT" {
			t.Errorf("the watch is refused with %+v", e)
		}
		failsWith(t, errorOf(tab.Search(ctx, &pb.SearchRequest{Query: "bob"})), errors.ErrUnsupported)
		until(t, "Bob", must.Get(tab.Presence(ctx, []string{"bob"})), func(m map[string]int) bool { return m["bob"] == 1 })
		if tab.radio.dials.Load() != 1 {
			t.Error("it has cost the connection")
		}
	})
}

func TestSearchReturnsTheAnswerOrTheRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, _ := openAtDrowsy(t)
		a.reaches(device.Online)
		if got := must.Get(a.Search(within(t), &pb.SearchRequest{Query: "tide"})); got.GetNextPageToken() != "tide" {
			t.Errorf("the answer is %v", got)
		}
		failsWith(t, errorOf(a.Search(within(t), &pb.SearchRequest{})), tidemark.ErrInvalid)
	})
}
