package overload

import (
	"context"
	"errors"
	"sync"
	"time"
)

// Kind says why an account holds memory.
type Kind uint8

const (
	// Unread is requests that are arriving, or that wait for their handler.
	Unread Kind = iota
	// Unsent is replies that wait for their client. Further reads of the connection wait for them.
	Unsent
	// Streamed is Unsent for a stream that has one response at a time. Only that stream waits for it.
	Streamed
	// Working is memory that the server is busy with, so it does not make a connection slow.
	Working
	kinds
)

// KindNames has the name of each Kind.
var KindNames = [kinds]string{"unread", "unsent", "streamed", "working"}

const (
	// Allowance is what an account always gets of each kind. A small call on a quiet connection is thus never refused.
	Allowance = 32 << 10
	// maxWaiters bounds the calls that wait for slow connections, because each counts among the calls in flight.
	maxWaiters = 1024
)

// ErrConnectionShare is the reason for a refusal by an Account.
var ErrConnectionShare = errors.New("the share of one connection")

// Account is the part of a Budget that one connection holds. Its methods are safe for concurrent use. A nil Account
// grants everything, and counts nothing.
type Account struct {
	budget *Budget
	cutOff func()

	mu              sync.Mutex // guards the fields below
	held            [kinds]int64
	total, reserved int64
	// owed is what waited for the client at the last call of overdue, and moved what has been released since.
	owed, moved            int64
	large, evicted, closed bool
	// turn is held by the first of the calls that wait in Reserve, and eased wakes that one. Both are made on demand.
	turn, eased chan struct{}
}

// Open returns the account of a new connection. Close must follow. cutOff must make the connection end. It is called
// at most once and never after Close, and must neither wait nor use the account.
func (b *Budget) Open(cutOff func()) *Account { return &Account{budget: b, cutOff: cutOff} }

type accountKey struct{}

// WithAccount returns the context of a call on the connection of an account.
func WithAccount(ctx context.Context, a *Account) context.Context {
	return context.WithValue(ctx, accountKey{}, a)
}

// AccountOf returns the account of a call, or nil.
func AccountOf(ctx context.Context) *Account {
	a, _ := ctx.Value(accountKey{}).(*Account)
	return a
}

// Add charges memory that exists already, or releases it if n is negative.
func (a *Account) Add(kind Kind, n int64) {
	if a != nil && n != 0 {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.add(kind, n)
	}
}

// Set is Add for the difference to n. It returns what was held before.
func (a *Account) Set(kind Kind, n int64) (before int64) {
	if a != nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		before = a.held[kind]
		a.add(kind, n-before)
	}
	return before
}

// Take charges n if there is room, and reports that.
func (a *Account) Take(kind Kind, n int64) bool {
	if a == nil {
		return true
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	fits := !a.evicted && a.budget.fits(kind, a.held[kind], n)
	if fits {
		a.add(kind, n)
	}
	return fits
}

func (a *Account) add(kind Kind, n int64) {
	if a.closed || n == 0 {
		return
	}
	b := a.budget
	a.held[kind] += n
	a.total += n
	b.byKind[kind].Add(n)
	if n < 0 && kind != Working {
		a.moved -= n
		a.ease()
	}
	if !a.large && a.total > Allowance {
		a.large = true
		b.mu.Lock()
		b.large[a] = struct{}{}
		b.mu.Unlock()
	}
	b.follow()
}

func (a *Account) ease() {
	select {
	case a.eased <- struct{}{}:
	default:
	}
}

// Reserve waits until the connection has room for a reply of up to n bytes. Unreserve must follow a success,
// unless n is 0. It returns the error of ctx, or ErrConnectionShare after patience or if too many wait.
// Without patience it never gives up by itself.
func (a *Account) Reserve(ctx context.Context, n int64, patience time.Duration) error {
	if a == nil || a.tryReserve(n, false) {
		return nil
	}
	a.mu.Lock()
	if a.turn == nil {
		a.turn, a.eased = make(chan struct{}, 1), make(chan struct{}, 1)
	}
	behind := a.held[Unsent] > Allowance
	a.mu.Unlock()
	defer a.budget.waiters.Add(-1)
	crowded := a.budget.waiters.Add(1) > maxWaiters
	var late <-chan time.Time
	if patience > 0 {
		if crowded && behind {
			return ErrConnectionShare
		}
		late = time.After(patience)
	}
	var eased <-chan struct{}
	var poll <-chan time.Time
	for turn := a.turn; ; poll = time.After(roomPoll) {
		select {
		case turn <- struct{}{}:
			defer func() { <-a.turn }()
			turn, eased = nil, a.eased
		case <-eased:
		case <-poll:
		case <-late:
			return ErrConnectionShare
		case <-ctx.Done():
			return ctx.Err()
		}
		if a.tryReserve(n, true) {
			return nil
		}
	}
}

func (a *Account) tryReserve(n int64, hasTurn bool) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if n == 0 {
		return !a.evicted && a.budget.fits(Unsent, a.held[Unsent], 0)
	}
	if a.evicted || (!hasTurn && len(a.turn) > 0) || !a.budget.fits(Unsent, a.held[Unsent]+a.reserved, n) {
		return false
	}
	a.reserved += n
	a.budget.reserved.Add(n)
	return true
}

// Unreserve undoes Reserve.
func (a *Account) Unreserve(n int64) {
	if a != nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.reserved -= n
		a.budget.reserved.Add(-n)
		a.ease()
	}
}

// overdue returns what waits for the client if that has not moved what waited at the last call, and otherwise 0.
func (a *Account) overdue() int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	slow := a.moved < a.owed && a.owed > Allowance
	a.owed, a.moved = a.total-a.held[Working], 0
	if !slow {
		return 0
	}
	return a.owed
}

func (a *Account) evict() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.closed && !a.evicted {
		a.evicted = true
		a.budget.evicted.Add(1)
		a.cutOff()
	}
}

// Close releases all that the account holds. Later charges count nothing.
func (a *Account) Close() {
	if a == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for kind, n := range a.held {
		a.add(Kind(kind), -n)
	}
	if a.closed = true; a.large {
		a.budget.mu.Lock()
		delete(a.budget.large, a)
		a.budget.mu.Unlock()
	}
}
