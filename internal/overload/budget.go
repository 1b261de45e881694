package overload

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// DefaultBudget is the size of the Budget of a server that has a GiB.
const DefaultBudget = 512 << 20

// Budget is the memory of a server's calls, from the first byte that is read to the last one that is written. Each
// connection has an Account for what its client makes the server hold. What the accounts leave is for work: three
// quarters for requests, which exist three times (as received, as a command and in a log entry), and one for pages.
//
// The accounts meet three bounds, in this order:
//
//   - One account gets a quarter of what all leave of five eighths. A slow connection thus waits, and others do not.
//   - However little that is, it gets one message, or a 128th. Beyond five eighths, the slowest connections are closed.
//   - Beyond three quarters, nothing large is read from a client or from the store.
//
// Its methods are safe for concurrent use.
type Budget struct {
	// Requests has the encoded size of admitted requests, and Pages the room for pages that are being read. Both
	// shrink while the accounts grow. In one pool, reads could hold all as requests and wait for pages forever.
	Requests, Pages *Pool

	size, part int64
	shares     Shares
	byKind     [kinds]atomic.Int64
	// reserved is the room for pages that accounts have reserved.
	reserved atomic.Int64
	// level is what the pools were last sized for, in steps.
	level            atomic.Int64
	waiters, evicted atomic.Int64

	mu sync.Mutex // guards the fields below, and orders changes of level
	// large has the open accounts that have ever exceeded their Allowance.
	large    map[*Account]struct{}
	watching bool
}

const (
	// leastBudget has room for the largest request and the largest reply.
	leastBudget = 16 << 20
	// requestCopies is how often an admitted request exists.
	requestCopies = 3
	// The pools follow the accounts in so many steps, so most charges take no shared lock.
	steps = 64
	// A connection is slow if it does not move within slowPeriod what it had at the start.
	slowPeriod = 500 * time.Millisecond
	// roomPoll is how often a waiter looks for room that another account has left.
	roomPoll = 10 * time.Millisecond
)

// NewBudget returns a budget of a positive size. The shares apply to Requests.
func NewBudget(size int64, shares Shares) *Budget {
	part := max(size/(requestCopies+1), 1)
	return &Budget{
		Requests: NewPool(part, shares.Of(part)), Pages: NewPool(part, Caps{}),
		size: max(size, leastBudget), part: part, shares: shares, large: map[*Account]struct{}{},
	}
}

// resize is Resize with new caps, which limit the same holders as before.
func (p *Pool) resize(size int64, caps Caps) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.size, p.principals.most, p.networks.most = size, caps.Principal, caps.Network
	p.serve()
}

// Size returns the size of the budget.
func (b *Budget) Size() int64 { return b.size }

// Evicted returns how many slow connections were closed.
func (b *Budget) Evicted() int64 { return b.evicted.Load() }

// Held returns the bytes of one use. Those of the pools count as Working.
func (b *Budget) Held(kind Kind) int64 {
	if kind == Working {
		return b.byKind[kind].Load() + b.pooled()
	}
	return b.byKind[kind].Load()
}

// Charged returns what all accounts hold.
func (b *Budget) Charged() (sum int64) {
	for kind := range b.byKind {
		sum += b.byKind[kind].Load()
	}
	return sum
}

// Tight reports whether the accounts hold so much that a stream should not work ahead of its client.
func (b *Budget) Tight() bool { return b.Charged() > b.size/16 }

// Full reports whether the accounts hold so much that no further reply should be made.
func (b *Budget) Full() bool { return b.Charged() > b.size/4*3 }

// AwaitRoom returns when the budget is not Full, or the error of ctx. Slow connections are being closed meanwhile.
func (b *Budget) AwaitRoom(ctx context.Context) error {
	for b.Full() {
		select {
		case <-time.After(roomPoll):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func (b *Budget) pooled() int64 { return requestCopies*b.Requests.Used() + b.Pages.Used() }

// excess returns how far the accounts are above what slow connections may keep.
func (b *Budget) excess() int64 { return b.Charged() - b.size/8*5 }

// fits reports whether an account that has own bytes of a kind may have n more.
func (b *Budget) fits(kind Kind, own, n int64) bool {
	charged, least := b.Charged(), b.size/128
	if kind == Unread && n <= Allowance {
		// That is more than large requests ever get. A relay or a gateway has the calls of many users on one
		// connection, and a stream ends if one of its requests is refused.
		least = b.size / 6
	}
	switch {
	case own+n <= Allowance:
		return true
	case charged+n > b.size/4*3:
		return false
	case own <= Allowance, own+n <= least:
		return true
	}
	return own+n <= min(-b.excess()-b.reserved.Load(), b.size-charged-b.pooled())/4
}

// follow sizes the pools for what the accounts leave, and begins to watch for slow connections if that is due.
func (b *Budget) follow() {
	// A charge that comes during a resize may still see the old level, and leave it to that resize.
	for step := b.size / steps; b.Charged()/step != b.level.Load(); {
		b.resize(step)
	}
}

func (b *Budget) resize(step int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	level := b.Charged() / step
	b.level.Store(level)
	part := max(b.part*max(steps-level, steps/8)/steps, 1)
	b.Requests.resize(part, b.shares.Of(part))
	b.Pages.resize(part, Caps{})
	if b.excess() >= 0 && !b.watching {
		b.watching = true
		go b.watch(true)
	}
}

// watch closes slow connections, the largest first, and repeats that while the accounts hold too much. Its first run
// only notes what each connection has to move.
func (b *Budget) watch(first bool) {
	b.mu.Lock()
	accounts, excess := slices.Collect(maps.Keys(b.large)), b.excess()
	b.watching = excess >= 0
	b.mu.Unlock()
	if excess < 0 {
		return
	}
	overdue := map[*Account]int64{}
	for _, a := range accounts {
		overdue[a] = a.overdue()
	}
	slices.SortFunc(accounts, func(x, y *Account) int { return cmp.Compare(overdue[y], overdue[x]) })
	for _, a := range accounts {
		if first || excess < 0 || overdue[a] == 0 {
			break
		}
		excess -= overdue[a]
		a.evict()
	}
	time.AfterFunc(slowPeriod, func() { b.watch(false) })
}
