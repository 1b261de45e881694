package overload

import (
	"container/list"
	"context"
	"errors"
	"net/netip"
	"sync"
	"time"
)

// The reasons for a refusal.
var (
	ErrFull           = errors.New("the limit of this node")
	ErrPrincipalShare = errors.New("the share of one principal")
	ErrNetworkShare   = errors.New("the share of one network")
	ErrLate           = errors.New("too many wait already")
)

// Shares are how much of a pool one principal and one network may hold, in percent. 0 is the same as 100.
type Shares struct{ Principal, Network int }

// Of returns the caps that the shares are of a size.
func (s Shares) Of(size int64) Caps {
	of := func(percent int) int64 {
		if percent <= 0 || percent >= 100 {
			return 0
		}
		return max(1, size*int64(percent)/100)
	}
	return Caps{of(s.Principal), of(s.Network)}
}

// Caps are how much of a pool one principal and one network may hold. 0 is all of it.
type Caps struct{ Principal, Network int64 }

// agingTurn says which turn goes to the class that has waited longest. No class starves that way.
const agingTurn = 16

// Pool is an amount that clients take parts of, and give back. Those who wait are served by class, and within a class
// principal by principal in turn. Its methods are safe for concurrent use.
//
// A part that is larger than a limit is granted when nothing else counts against that limit.
type Pool struct {
	mu         sync.Mutex
	size, used int64
	principals share[string]
	networks   share[netip.Prefix]
	// reads counts all classes but Write together. It has a limit only in a divided pool.
	reads share[bool]
	lanes map[laneKey]*lane
	// turns has the lanes of each class, the next one first.
	turns   [classes]list.List
	granted uint64
	// even is set by NewEvenPool.
	even bool
}

// NewPool returns a pool of a size, which must be positive.
func NewPool(size int64, caps Caps) *Pool {
	return &Pool{
		size: size, lanes: map[laneKey]*lane{},
		principals: share[string]{caps.Principal, map[string]int64{}},
		networks:   share[netip.Prefix]{caps.Network, map[netip.Prefix]int64{}},
	}
}

// NewEvenPool returns a pool for parts that are held for long. Within a class, a free part goes to the principal that
// holds the least, and only among equals in turn.
func NewEvenPool(size int64) *Pool {
	p := NewPool(size, Caps{Principal: size})
	p.even = true
	return p
}

// NewDividedPool returns a pool whose caps follow its size: one principal may hold a quarter, and an eighth is kept for
// writes. However small it gets, calls that take long then leave room for those of others.
func NewDividedPool(size int64) *Pool {
	p := NewPool(size, Caps{})
	p.reads.held = map[bool]int64{}
	p.divide()
	return p
}

func (p *Pool) divide() {
	p.principals.most = max(p.size/4, 1)
	p.reads.most = p.size - p.size/8
}

// Size returns the size of the pool.
func (p *Pool) Size() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.size
}

// Resize changes the size, which must be positive. What is taken beyond it stays taken.
func (p *Pool) Resize(size int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.size = size; p.reads.most > 0 {
		p.divide()
	}
	p.serve()
}

// CapPrincipals changes the cap of one principal, which must be positive, in a pool that was made with one.
func (p *Pool) CapPrincipals(most int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.principals.most = most
	p.serve()
}

// Used returns how much is taken.
func (p *Pool) Used() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.used
}

// TryTake takes n now, or returns ErrFull, ErrPrincipalShare or ErrNetworkShare. Without a queue, classes have
// their order by reserves: each leaves an eighth of the pool to the one above it. Caps shrink with that.
func (p *Pool) TryTake(c Client, n int64) error {
	if p.plantedLooksFull() {
		return ErrFull
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	limit := p.size - p.size/8*int64(c.Class)
	if !fits(p.used, n, limit) {
		return ErrFull
	}
	err := p.checkShares(c, n, float64(limit)/float64(p.size))
	if err == nil {
		p.count(c, n)
	}
	return err
}

// TakeNow takes n if nobody waits and Take would not either, and reports that.
func (p *Pool) TakeNow(c Client, n int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.takeNow(c, n)
}

func (p *Pool) takeNow(c Client, n int64) bool {
	free := len(p.lanes) == 0 && fits(p.used, n, p.size) && p.checkShares(c, n, 1) == nil
	if free {
		p.count(c, n)
	}
	return free
}

// Take waits for n. It returns ErrLate if the wait is given up for the sake of others (see lane), or the error of ctx.
// Nothing is granted after ctx has ended.
func (p *Pool) Take(ctx context.Context, c Client, n int64) error { return p.take(ctx, c, n, false) }

// Await is Take for a client that cannot come again later, such as a stream. It never returns ErrLate.
func (p *Pool) Await(ctx context.Context, c Client, n int64) error { return p.take(ctx, c, n, true) }

// Release gives back what the client has taken.
func (p *Pool) Release(c Client, n int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.count(c, -n)
	p.serve()
}

// assign counts for a principal what was taken without one, and reports whether that is within its share.
func (p *Pool) assign(principal string, n int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	allowed := p.principals.allows(principal, n, 1)
	if allowed {
		p.principals.add(principal, n)
	}
	return allowed
}

func (p *Pool) take(ctx context.Context, c Client, n int64, patient bool) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	p.mu.Lock()
	if p.takeNow(c, n) {
		p.mu.Unlock()
		return nil
	}
	w := &waiter{client: c, n: n, since: time.Now(), outcome: make(chan error, 1)}
	l := p.laneOf(c, patient)
	l.add(w)
	p.serve()
	p.mu.Unlock()
	select {
	case err := <-w.outcome:
		if err != nil || ctx.Err() == nil {
			return err
		}
		p.Release(c, n)
	case <-ctx.Done():
		p.leave(l, w)
	}
	return ctx.Err()
}

// leave takes a waiter out that has given up, or undoes its grant.
func (p *Pool) leave(l *lane, w *waiter) {
	p.mu.Lock()
	defer p.mu.Unlock()
	select {
	case err := <-w.outcome:
		if err == nil {
			p.count(w.client, -w.n)
		}
	default:
		l.waiters.Remove(w.place)
		p.endIfEmpty(l)
	}
	p.serve()
}

func (p *Pool) laneOf(c Client, patient bool) *lane {
	key := laneKey{c, patient}
	if c.Principal != "" {
		key.client.Network = netip.Prefix{} // more addresses give no more turns
	}
	l := p.lanes[key]
	if l == nil {
		l = &lane{key: key}
		p.lanes[key], l.turn = l, p.turns[c.Class].PushBack(l)
	}
	return l
}

func (p *Pool) endIfEmpty(l *lane) {
	if l.waiters.Len() == 0 {
		delete(p.lanes, l.key)
		p.turns[l.key.client.Class].Remove(l.turn)
	}
}

// serve grants to those whose turn it is. If the next one does not fit, nobody passes it.
func (p *Pool) serve() {
	for len(p.lanes) > 0 {
		l, w := p.next(time.Now())
		if l == nil || !fits(p.used, w.n, p.size) {
			return
		}
		p.count(w.client, w.n)
		p.granted++
		l.answer(w, nil)
		p.turns[w.client.Class].MoveToBack(l.turn)
		p.endIfEmpty(l)
	}
}

// next returns whose turn it is, or nil.
func (p *Pool) next(now time.Time) (chosen *lane, w *waiter) {
	for class := range p.turns {
		l := p.firstOf(Class(class), now)
		if l != nil && (chosen == nil || l.oldest().since.Before(chosen.oldest().since)) {
			chosen, w = l, l.oldest()
		}
		if chosen != nil && p.granted%agingTurn != agingTurn-1 {
			break
		}
	}
	return chosen, w
}

// firstOf returns the first lane of a class that is within its shares, or nil. In an even pool it is the first of those
// whose principals hold the least.
func (p *Pool) firstOf(class Class, now time.Time) (first *lane) {
	if !p.reads.allows(class != Write, 1, 1) {
		return nil
	}
	for turn := p.turns[class].Front(); turn != nil; {
		l := turn.Value.(*lane)
		turn = turn.Next()
		if l.shed(now); l.waiters.Len() == 0 {
			p.endIfEmpty(l)
			continue
		}
		switch w := l.oldest(); {
		case p.checkShares(w.client, w.n, 1) != nil:
		case !p.even:
			return l
		case first == nil || p.principals.held[w.client.Principal] < p.principals.held[first.key.client.Principal]:
			first = l
		}
	}
	return first
}

// checkShares goes by a part of the caps.
func (p *Pool) checkShares(c Client, n int64, part float64) error {
	switch {
	case !p.principals.allows(c.Principal, n, part):
		return ErrPrincipalShare
	case !p.networks.allows(c.Network, n, part):
		return ErrNetworkShare
	case !p.reads.allows(c.Class != Write, n, part):
		return ErrFull
	}
	return nil
}

func (p *Pool) count(c Client, n int64) {
	p.used += n
	p.principals.add(c.Principal, n)
	p.networks.add(c.Network, n)
	p.reads.add(c.Class != Write, n)
}

func fits(used, n, limit int64) bool { return used == 0 || used+n <= limit }

// share counts what each holder has. It does not count the zero holder, nor anybody if one may have all.
type share[K comparable] struct {
	most int64
	held map[K]int64
}

func (s *share[K]) allows(holder K, n int64, part float64) bool {
	return fits(s.held[holder], n, int64(float64(s.most)*part))
}

func (s *share[K]) add(holder K, n int64) {
	var nobody K
	if s.most == 0 || holder == nobody {
		return
	}
	if s.held[holder] += n; s.held[holder] == 0 {
		delete(s.held, holder)
	}
}
