package overload

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const mib = 1 << 20

// fill takes messages of a MiB until the account gets no more.
func fill(a *Account, kind Kind) {
	for a.Take(kind, mib) {
	}
}

func TestSlowConnectionsLeaveRoom(t *testing.T) {
	b := NewBudget(DefaultBudget, Shares{})
	var slow []*Account
	for range 10 {
		slow = append(slow, b.Open(func() { t.Error("a connection was closed") }))
		fill(slow[len(slow)-1], Unsent)
	}
	if !b.Open(nil).Take(Working, 4*mib) || b.Requests.Size() >= DefaultBudget/4*3/4 {
		t.Errorf("with %d bytes charged, requests have %d", b.Charged(), b.Requests.Size())
	}
	for _, a := range slow {
		a.Close()
		a.Add(Unsent, -mib) // a handler may outlive its connection
	}
	if b.Charged() != 4*mib || b.Requests.Size() != DefaultBudget/4 {
		t.Errorf("afterwards %d bytes are charged, and requests have %d", b.Charged(), b.Requests.Size())
	}
}

func TestAReadWaitsForEarlierReplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := NewBudget(DefaultBudget, Shares{}).Open(nil)
		fill(a, Unsent)
		if err := a.Reserve(t.Context(), 2*mib, time.Second); err != ErrConnectionShare {
			t.Errorf("behind unsent replies: %v", err)
		}
		time.AfterFunc(time.Minute, func() { a.Set(Unsent, 0) })
		if err := a.Reserve(t.Context(), 2*mib, 0); err != nil {
			t.Errorf("after they have left: %v", err)
		}
	})
}

func TestOnlySlowConnectionsAreClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, closed := NewBudget(64*mib, Shares{}), make(chan string, 4)
		open := func(name string, kind Kind, size int64) *Account {
			a := b.Open(func() { closed <- name })
			a.Add(kind, size)
			return a
		}
		busy := open("busy", Unsent, 16*mib)
		open("working", Working, 16*mib)
		open("small", Streamed, 4*mib)
		large := open("large", Unread, 13*mib)
		if b.Open(nil).Take(Unread, mib) || !b.Open(nil).Take(Unread, 100) {
			t.Error("a full budget must refuse a large request, and take a small one")
		}
		for range 20 {
			time.Sleep(slowPeriod / 3)
			busy.Add(Unsent, 16*mib)
			busy.Add(Unsent, -16*mib)
		}
		large.Close()
		if name := <-closed; name != "large" || len(closed) > 0 || b.AwaitRoom(t.Context()) != nil {
			t.Errorf("%s and %d more were closed", name, len(closed))
		}
	})
}

func TestSlowConnectionsLeaveOthersMoreThanOneMessage(t *testing.T) {
	b := NewBudget(DefaultBudget, Shares{})
	slow, a := b.Open(func() {}), b.Open(func() {})
	defer slow.Close()
	defer a.Close()
	slow.Add(Streamed, DefaultBudget/8*5-mib) // too little for any to be closed
	for i := range 2 {
		if !a.Take(Unread, mib) {
			t.Errorf("request %d is refused", i+1)
		}
	}
	for i := range 2 {
		if !a.tryReserve(mib, false) {
			t.Errorf("read %d waits", i+1)
		}
	}
}

// The pools must not stay small because the last release met another call's resize.
func TestPoolsFollowConcurrentCharges(t *testing.T) {
	b := NewBudget(DefaultBudget, Shares{})
	accounts := []*Account{b.Open(nil), b.Open(nil)}
	for round := range 20_000 {
		accounts[0].Add(Unsent, DefaultBudget/steps)
		var both sync.WaitGroup
		both.Go(func() { accounts[0].Add(Unsent, -DefaultBudget/steps) })
		accounts[1].Add(Unsent, DefaultBudget/steps)
		both.Wait()
		if level := b.level.Load(); level != 1 {
			t.Fatalf("after round %d the pools are sized for %d steps, and one is charged", round, level)
		}
		accounts[1].Add(Unsent, -DefaultBudget/steps)
	}
}
