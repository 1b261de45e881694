package overload

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// orderOf has the clients wait for a full pool of 1, and returns the order in which they are served.
func orderOf(t *testing.T, clients ...Client) (order []string) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPool(1, Caps{})
		_ = p.TryTake(Client{}, 1)
		for _, c := range clients {
			go func() {
				if err := p.Await(t.Context(), c, 1); err == nil {
					order = append(order, c.Principal)
					p.Release(c, 1)
				}
			}()
			time.Sleep(time.Millisecond)
		}
		p.Release(Client{}, 1)
		synctest.Wait()
	})
	return order
}

func TestClassesGoInOrderAndPrincipalsInTurn(t *testing.T) {
	hog, other := Client{Class: Sync, Principal: "hog"}, Client{Class: Sync, Principal: "other"}
	elsewhere := hog
	elsewhere.Network = NetworkOf("10.0.0.1:1")
	got := orderOf(t, Client{Class: Bulk, Principal: "feed"}, hog, elsewhere, hog, other, other,
		Client{Class: Write, Principal: "writer"})
	if want := "writer hog other hog other hog feed"; strings.Join(got, " ") != want {
		t.Errorf("served %v, want %s", got, want)
	}
}

func TestNoClassStarves(t *testing.T) {
	writers := slices.Repeat([]Client{{Class: Write, Principal: "writer"}}, 3*agingTurn)
	got := orderOf(t, append([]Client{{Class: Bulk, Principal: "feed"}}, writers...)...)
	if at := slices.Index(got, "feed"); at != agingTurn-1 {
		t.Errorf("the lowest class had turn %d, want %d", at, agingTurn-1)
	}
}

func TestReservesAndShares(t *testing.T) {
	fill := func(p *Pool, c Client) (n int, err error) {
		for err = p.TryTake(c, 1); err == nil; err = p.TryTake(c, 1) {
			n++
		}
		return n, err
	}
	here, there := NetworkOf("[::ffff:10.0.0.1]:1"), NetworkOf("10.0.1.1:1")
	p := NewPool(80, Shares{Principal: 25, Network: 40}.Of(80))
	for _, step := range []struct {
		client Client
		n      int
		err    error
	}{
		{Client{Write, "a", here}, 17, ErrPrincipalShare},
		{Client{Write, "b", NetworkOf("10.0.0.255:2")}, 11, ErrNetworkShare},
		{Client{Bulk, "c", there}, 2, ErrFull},
		{Client{Class: History}, 20, ErrFull},
		{Client{Class: Write}, 20, ErrFull},
		{Client{Class: Cluster}, 10, ErrFull},
	} {
		if n, err := fill(p, step.client); n != step.n || err != step.err {
			t.Errorf("%v took %d until %v, want %d until %v", step.client, n, err, step.n, step.err)
		}
	}
}

// outcome is what became of the calls of one client in the last half of a run.
type outcome struct {
	mu              sync.Mutex
	served, dropped int
	longest         time.Duration
}

// offer makes a call of 10 ms at each gap, for ten seconds.
func (o *outcome) offer(t *testing.T, p *Pool, c Client, gap time.Duration) {
	var calls sync.WaitGroup
	for start := time.Now(); time.Since(start) < 10*time.Second; time.Sleep(gap) {
		calls.Go(func() {
			asked := time.Now()
			err := p.Take(t.Context(), c, 1)
			if o.mu.Lock(); asked.Sub(start) > 5*time.Second && err == nil {
				o.served, o.longest = o.served+1, max(o.longest, time.Since(asked))
			} else if errors.Is(err, ErrLate) {
				o.dropped++
			}
			if o.mu.Unlock(); err == nil {
				time.Sleep(10 * time.Millisecond)
				p.Release(c, 1)
			}
		})
	}
	calls.Wait()
}

func TestAFloodIsShedAndHarmsNobodyElse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPool(1, Caps{})
		var flood, calm outcome
		var both sync.WaitGroup
		both.Go(func() { flood.offer(t, p, Client{Principal: "flood"}, 3*time.Millisecond) })
		both.Go(func() { calm.offer(t, p, Client{Principal: "calm"}, 50*time.Millisecond) })
		both.Wait()
		if flood.dropped == 0 || flood.served < 390 || flood.longest > target {
			t.Errorf("flood: %d served within %v, %d dropped", flood.served, flood.longest, flood.dropped)
		}
		if calm.dropped > 0 || calm.longest > 20*time.Millisecond {
			t.Errorf("calm: served within %v, %d dropped", calm.longest, calm.dropped)
		}
	})
}

// A queue that is never empty, and one that is slow for a moment, are not late.
func TestShortWaitsAndBurstsAreServedInOrder(t *testing.T) {
	for _, c := range []struct{ callers, rounds int }{{9, 100}, {100, 1}} {
		synctest.Test(t, func(t *testing.T) {
			p, inOrder := NewPool(1, Caps{}), time.Duration(c.callers)*10*time.Millisecond
			var callers sync.WaitGroup
			for range c.callers {
				callers.Go(func() {
					for range c.rounds {
						asked := time.Now()
						err := p.Take(t.Context(), Client{}, 1)
						if waited := time.Since(asked); err != nil || waited > inOrder {
							t.Errorf("%d callers: %v after %v", c.callers, err, waited)
							return
						}
						time.Sleep(10 * time.Millisecond)
						p.Release(Client{}, 1)
					}
				})
			}
			callers.Wait()
		})
	}
}

func TestALateLaneServesTheOldestThatItKeeps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPool(1, Caps{})
		_ = p.TryTake(Client{}, 1)
		var served atomic.Int32
		for i := range int32(150) {
			go func() {
				if p.Take(t.Context(), Client{}, 1) == nil {
					served.Store(i)
				}
			}()
			time.Sleep(10 * time.Millisecond)
		}
		p.Release(Client{}, 1)
		if synctest.Wait(); served.Load() != 140 {
			t.Errorf("call %d was served, want the one that has waited for 100 ms", served.Load())
		}
	})
}

func TestNothingLeaksWhenCallersGiveUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPool(10, Shares{Principal: 50, Network: 70}.Of(10))
		var callers sync.WaitGroup
		for range 200 {
			callers.Go(func() {
				for range 20 {
					c := Client{rand.N(classes), "abc"[:rand.N(4)], NetworkOf([]string{"", "1.1.1.1:1"}[rand.N(2)])}
					ctx, cancel := context.WithTimeout(t.Context(), rand.N[time.Duration](50)*50*time.Millisecond)
					n := 1 + rand.N[int64](12)
					if p.Take(ctx, c, n) == nil {
						if used := p.Used(); used > max(10, n) {
							t.Errorf("%d are taken", used)
						}
						time.Sleep(50 * time.Millisecond)
						p.Release(c, n)
					}
					cancel()
				}
			})
		}
		callers.Wait()
		if p.used != 0 || len(p.lanes)+len(p.principals.held)+len(p.networks.held) > 0 {
			t.Errorf("left over: %d, %v, %v, %v", p.used, p.lanes, p.principals.held, p.networks.held)
		}
	})
}

func TestAnEvenPoolServesWhoHoldsTheLeast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, served := NewEvenPool(3), make(chan string, 3)
		a, b, c := Client{Principal: "a"}, Client{Principal: "b"}, Client{Principal: "c"}
		for _, holder := range []Client{a, a, b} {
			p.TakeNow(holder, 1)
		}
		for _, waiting := range []Client{a, b, c} {
			go func() {
				if p.Await(t.Context(), waiting, 1) == nil {
					served <- waiting.Principal
				}
			}()
			synctest.Wait()
		}
		order := ""
		for _, holder := range []Client{a, b, a} {
			p.Release(holder, 1)
			order += <-served
		}
		if order != "cba" {
			t.Errorf("served %s", order)
		}
	})
}
