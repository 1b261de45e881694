package device_test

import (
	"context"
	"errors"
	"iter"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

var errFull, errLocked = errors.New("no space left"), errors.New("locked")

// disk is a store that can be full, damaged, released, and locked by somebody else. A tight one still deletes.
type disk struct {
	device.Memory
	full, tight, damaged, released, locked atomic.Bool
}

func (d *disk) Scan(first, last string, visit func(string, []byte) error) error {
	if d.released.Load() {
		panic("a released store is read")
	}
	return d.Memory.Scan(first, last, visit)
}

func (d *disk) Commit(b *device.Batch) error {
	switch {
	case d.released.Load():
		panic("a released store is written")
	case d.damaged.Load():
		return device.ErrCorrupt
	case d.full.Load(), d.tight.Load() && len(b.Deletes) == 0:
		return errFull
	}
	d.tight.Store(false)
	return d.Memory.Commit(b)
}

func (d *disk) Release() error {
	d.released.Store(true)
	return nil
}

func (d *disk) Reacquire() error {
	if d.locked.Load() {
		return errLocked
	}
	d.released.Store(false)
	return nil
}

func first[T any](t *testing.T, results iter.Seq[T]) T {
	t.Helper()
	return until(t, "a result", results, func(T) bool { return true })
}

// latest runs one observer for the rest of a test in virtual time. The function returns what it shows.
func latest[T any](results iter.Seq[T]) func() T {
	var last atomic.Pointer[T]
	go func() {
		for result := range results {
			last.Store(&result)
		}
	}()
	synctest.Wait()
	return func() T {
		synctest.Wait()
		return *last.Load()
	}
}

func errorOf[T any](_ T, err error) error { return err }

func failsWith(t *testing.T, err error, wanted ...error) {
	t.Helper()
	for _, want := range wanted {
		if !errors.Is(err, want) {
			t.Errorf("the error is %v, want %v", err, want)
		}
	}
}

func (a *app) row(id string) device.Timeline {
	return first(a.t, a.Window(within(a.t), id, 0, 0)).Timeline
}

func TestSyncFinishesAWakeUp(t *testing.T) {
	byEachTransport(t, func(t *testing.T, c *cluster, dial device.Dialer) {
		c.join(chat, "alice")
		c.write(chat, "0")
		a := newApp(t, dial, "alice", "phone")
		a.options.Offline = true
		if s := first(t, a.open().Status(within(t))); s.Phase != device.Offline || s.ListLoaded || s.CaughtUp {
			t.Errorf("a new device has %+v", s)
		}
		failsWith(t, a.Sync(within(t)), device.ErrOffline)
		a.SetOnline(true)
		must.Get(0, a.Sync(within(t)))
		a.Close()
		failsWith(t, a.Sync(within(t)), device.ErrClosed)

		c.write(chat, numbers(1, 20)...)
		if s := first(t, a.open().Status(within(t))); !s.ListLoaded || s.CaughtUp {
			t.Errorf("after opening again it has %+v", s)
		}
		a.say(chat, "queued")
		must.Get(0, errors.Join(a.MarkRead(chat, 1), a.Pin(chat, true)))
		a.SetOnline(true)
		must.Get(0, a.Sync(within(t)))
		if row := a.row(chat); row.Complete != 22 || row.ReadAcked < 1 || !row.Unsent.IsZero() {
			t.Errorf("after Sync the conversation is %+v", row)
		}
		if !first(t, a.Status(within(t))).CaughtUp {
			t.Error("the status has not caught up")
		}
	})
}

func TestSyncFindsWhatALiveConnectionHasNotBrought(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		tab.radio.cut()
		c.write(chat, "into the void")
		must.Get(0, tab.Sync(within(t)))
		if row := tab.row(chat); row.Complete != 3 || row.Delivered != 3 {
			t.Errorf("after a dead socket it has %d, and has reported %d", row.Complete, row.Delivered)
		}
		tab.radio.deaf.Store(true)
		c.write("inbox/alice/tablet", "a push")
		time.Sleep(time.Second)
		must.Get(0, tab.Sync(within(t)))
		if tab.row("inbox/alice/tablet").Complete != 1 {
			t.Error("the push is missing")
		}
	})
}

func TestSyncNamesWhatStopsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nowhere := func(context.Context) (device.Conn, error) { return nil, errors.New("no route") }
		err := newApp(t, nowhere, "alice", "phone").open().Sync(within(t))
		if failsWith(t, err, context.DeadlineExceeded); !strings.Contains(err.Error(), "no route") {
			t.Errorf("the error lacks its cause: %v", err)
		}
		replaced := func(context.Context) (device.Conn, error) {
			return &canned{{Content: &pb.GatewayFrame_Goodbye{Goodbye: &pb.Problem{Title: "REPLACED", Status: 409}}}}, nil
		}
		failsWith(t, newApp(t, replaced, "alice", "phone").open().Sync(within(t)), device.ErrStopped)
	})
}

func TestCaughtUpDoesNotFlicker(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		tab.radio.rate.Store(1000)
		ctx, cancel := context.WithTimeout(t.Context(), quiet)
		defer cancel()
		c.bob.say(chat, "1", "2")
		must.Get(0, c.alice.Pin(chat, true))
		for s := range tab.Status(ctx) {
			if !s.CaughtUp {
				t.Fatalf("the status is %+v", s)
			}
		}
		if tab.SetOnline(false); first(t, tab.Status(within(t))).CaughtUp {
			t.Error("an offline device has caught up")
		}
	})
}

func TestAChangeAfterGoingOfflineIsNotAttempted(t *testing.T) {
	withTablet(t, func(t *testing.T, _ couple, tab tablet) {
		tab.SetOnline(false)
		must.Get(0, tab.Pin(chat, true))
		synctest.Wait()
		if row, _ := must.Get(device.OpenReplica(tab.disk, tab.options.Config)).Timeline(chat); !row.Attempted.IsZero() {
			t.Errorf("it has attempted %+v", row.Attempted)
		}
	})
}

func TestObserversOutlastASuspension(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		window, status := latest(tab.Window(t.Context(), chat, 0, 10)), latest(tab.Status(t.Context()))
		blocks := latest(tab.Blocks(t.Context()))
		var consumed atomic.Int32
		tab.Consume("conv/", func(context.Context, *pb.Message) error { consumed.Add(1); return nil })
		must.Get(0, errors.Join(tab.Suspend(), tab.Suspend()))
		if tab.radio.open.Load() != 0 || !tab.disk.released.Load() || !status().Suspended {
			t.Errorf("it keeps a socket or its lock, with %+v", status())
		}
		for _, err := range []error{
			errorOf(tab.Send(chat, device.Content{})), errorOf(tab.Usage()), tab.Evict(chat), tab.Sync(within(t)),
			errorOf(tab.Search(within(t), &pb.SearchRequest{})), tab.SetTyping(chat, true),
		} {
			failsWith(t, err, device.ErrSuspended)
		}
		tab.SetOnline(true)
		must.Get(0, tab.Show(t.Context(), chat))
		c.write(chat, "asleep")
		if time.Sleep(quiet); tab.radio.dials.Load() != 1 {
			t.Error("it has connected")
		}

		other := newApp(t, nil, "alice", "tablet")
		other.options.Store, other.options.Offline = &tab.disk.Memory, true
		other.open().say(chat, "shared")
		must.Get(0, other.Block("mallory"))
		tab.disk.locked.Store(true)
		failsWith(t, tab.Resume(), errLocked)
		other.Close()
		tab.disk.locked.Store(false)
		must.Get(0, errors.Join(tab.Resume(), tab.Resume(), tab.Sync(within(t))))
		if w := window(); !slices.Equal(textsOf(w.Messages), []string{"alice", "bob", "asleep", "shared"}) ||
			w.Timeline.Priority != device.OnScreen || len(blocks()) != 1 || consumed.Load() != 2 || status().Suspended {
			t.Errorf("it shows %+v and %v, and has consumed %d", w, blocks(), consumed.Load())
		}
		must.Get(0, errors.Join(tab.Suspend(), tab.Logout()))
		must.Get(0, tab.disk.Scan("", "\xff", func(key string, _ []byte) error { return errors.New("left: " + key) }))
	})
}

func TestAFullDiskLeavesTheDeviceReadable(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		must.Get(c.bob.Send(chat, device.Content{Payload: []byte("brief"), TimerSeconds: new(uint32(30))}))
		tab.shows(chat, "alice", "bob", "brief")
		tab.disk.full.Store(true)
		c.write(chat, "next")
		readOnly := func(s device.Status) bool { return s.ReadOnly && s.Phase == device.Offline }
		failsWith(t, until(t, "read-only", tab.Status(within(t)), readOnly).Err, errFull)
		failsWith(t, errorOf(tab.Send(chat, device.Content{})), device.ErrReadOnly, errFull)
		failsWith(t, tab.Sync(within(t)), device.ErrReadOnly)
		failsWith(t, tab.Evict(chat), device.ErrReadOnly)
		tab.shows(chat, "alice", "bob", "brief")
		tab.shows(chat, "alice", "bob")
		tab.Close()
		tab.open().shows(chat, "alice", "bob")
		until(t, "read-only again", tab.Status(within(t)), readOnly)
		tab.disk.full.Store(false)
		tab.shows(chat, "alice", "bob", "next")
		if tab.got("brief", "next"); len(tab.told(device.Revised, 1)) != 1 {
			t.Error("the expiry was told before it was stored")
		}
	})
}

func TestTheWaysOutOfAFailedWrite(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		tab.disk.full.Store(true)
		failsWith(t, errorOf(tab.Send(chat, device.Content{Payload: []byte("lost")})), device.ErrReadOnly)
		tab.disk.full.Store(false)
		tab.SetOnline(true)
		tab.say(chat, "kept")
		c.bob.shows(chat, "alice", "bob", "kept")
		must.Get(0, tab.Sync(within(t)))

		tab.SetOnline(false)
		tab.disk.tight.Store(true)
		failsWith(t, tab.Pin(chat, true), device.ErrReadOnly)
		before := must.Get(tab.Usage()).Timelines[chat]
		must.Get(0, errors.Join(tab.Evict(chat), tab.Pin(chat, true)))
		if after := must.Get(tab.Usage()).Timelines[chat]; after >= before {
			t.Errorf("%d of %d bytes are left", after, before)
		}
		tab.disk.damaged.Store(true)
		failsWith(t, tab.Pin(chat, false), device.ErrCorrupt)
		tab.reaches(device.Failed)
	})
}

func TestTheListHasOnlyConversations(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, rpctest.Options{})
	c.join(chat, "alice")
	c.write("news", "headline")
	a := newApp(t, device.WebSocket(nil, c.gateway().URL), "alice", "phone").start()
	must.Get(a.Set("theme", []byte("dark")))
	must.Get(0, errors.Join(a.Follow("conv/none", device.OnScreen), a.Follow("news", device.Followed), a.Sync(within(t))))
	a.SetOnline(false)
	a.say("conv/draft", "hi")
	var ids []string
	for _, row := range first(t, a.Timelines(within(t))) {
		ids = append(ids, row.ID)
	}
	if slices.Sort(ids); !slices.Equal(ids, []string{chat, "conv/draft", "news"}) {
		t.Errorf("the list is %v", ids)
	}
	failsWith(t, a.Evict(""), tidemark.ErrInvalid)
}

func TestAViewAroundAMessageOutlastsAnEviction(t *testing.T) {
	withTablet(t, func(t *testing.T, c couple, tab tablet) {
		c.write(chat, numbers(3, 40)...)
		must.Get(0, errors.Join(tab.Sync(within(t)), tab.Evict(chat)))
		view := must.Get(tab.View(within(t), chat, device.View{Around: 20, Count: 2, After: 3}))
		until(t, "the context", view, func(w device.Window) bool {
			return slices.Equal(textsOf(w.Messages), numbers(19, 23)) && w.Older && w.Newer
		})
	})
}
