package client

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// A success earns a tenth of a retry, as in chapter 21 of "Site Reliability Engineering" (Beyer and others, 2016).
// Time earns a few too, or a client without successes would never try again.
const (
	successesPerRetry = 10
	retriesPerSecond  = 10
	maxSavedRetries   = 100
)

// retryBudget bounds the retries after tidemark.ErrOverloaded, which add to the load that caused them. Other retries
// are free: they go to another node, or wait for an election. The zero value is a full budget.
type retryBudget struct {
	// successes have not been counted into saved yet.
	successes atomic.Int64

	mu      sync.Mutex
	saved   float64
	counted time.Time
}

// spend reports whether one retry may be made now.
func (b *retryBudget) spend() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	earned := float64(b.successes.Swap(0))/successesPerRetry + now.Sub(b.counted).Seconds()*retriesPerSecond
	b.saved, b.counted = min(b.saved+earned, maxSavedRetries), now
	if b.saved < 1 {
		return false
	}
	b.saved--
	return true
}

// awaitBudget returns when a call that met an overload may be sent again, or must end.
func (c *Client) awaitBudget(ctx context.Context, wait *backoff) {
	for ctx.Err() == nil && c.ctx.Err() == nil && !c.budget.spend() {
		c.sleep(ctx, wait.next(0), nil)
	}
}
