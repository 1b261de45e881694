package proposer

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"tidemark"
	"tidemark/internal/raftlog"
)

const (
	// userShare is the weight that one user may have in the queue and in flight: one post to the largest group. Others
	// then wait for no more than that, or for one heavier command, however much the user sends.
	userShare = tidemark.MaxRecipients
	// leastClaim is the least that a command takes of the share. It keeps a user far below maxHeavyCalls.
	leastClaim = 128
	// maxAsideOfUser commands of a user may wait outside the queue for other commands, and maxAside of all users.
	// Together with mostHeavyCalls they leave some of a node's 1,024 places for proposals to light calls.
	maxAsideOfUser, maxAside = 128, 224
	// maxRest bounds how long a share outlasts its command, because a stalled disk is not the user's work.
	maxRest = 250 * time.Millisecond
)

var errUserBusy = fmt.Errorf("%w: the user's earlier writes must be applied first", raftlog.ErrTooMuchWork)

// claims knows for whom the heavy commands and the joins in the queue and in flight are, and keeps each user within its
// share. The zero value has none. It is safe for concurrent use.
type claims struct {
	mu    sync.Mutex
	open  map[tidemark.TimelineID]map[*claim]bool
	users map[string]*user
	aside int
}

// user is kept while it has claims that hold a part of its share, or that wait.
type user struct {
	share  *semaphore.Weighted
	claims int
	// aside counts the commands that wait outside the queue, and asideWeight is their weight.
	aside, asideWeight int
}

// claim is the part of one command in claims. Its methods must not be called concurrently.
type claim struct {
	all *claims
	// load is that at the command's arrival.
	load raftlog.Load
	done <-chan struct{}
	// holder is not nil while the claim holds a part of that user's share.
	holder *user
}

// of returns the claim of a group of one command, or nil if that needs none.
func (all *claims) of(p *Pending) *claim {
	load := &p.loads[0].Load
	if load.Joiners == "" && !(p.heavy && load.Rehearsed) {
		return nil
	}
	return &claim{all: all, load: *load, done: p.done}
}

// open is called before the command joins the queue.
func (c *claim) open() {
	all, id := c.all, c.load.Timeline
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.open == nil {
		all.open = map[tidemark.TimelineID]map[*claim]bool{}
	}
	if all.open[id] == nil {
		all.open[id] = map[*claim]bool{}
	}
	all.open[id][c] = true
}

// end is called when the command has its outcome, with the time that applying it took. The share stays taken for as
// long again. One user thus keeps the state machine busy for at most half of the time, and others find it idle.
func (c *claim) end(took time.Duration) {
	if c.holder != nil && took > 0 {
		time.AfterFunc(min(took, maxRest), c.dropShare)
	} else {
		c.dropShare()
	}
	all, id := c.all, c.load.Timeline
	all.mu.Lock()
	defer all.mu.Unlock()
	if delete(all.open[id], c); len(all.open[id]) == 0 {
		delete(all.open, id)
	}
}

func (c *claim) size() int64 { return int64(min(max(c.load.Weight, leastClaim), userShare)) }

// takeShare returns when the claim has its part of the share, if it needs one. It reports whether it had to wait.
func (c *claim) takeShare(ctx context.Context) (waited bool, err error) {
	if !c.load.Own || c.holder != nil {
		return false, nil
	}
	u := c.all.use(c.load.User)
	if waited = !u.share.TryAcquire(c.size()); waited {
		err = c.waitAside(u, func() error { return u.share.Acquire(ctx, c.size()) })
	}
	if err != nil {
		c.all.forget(c.load.User)
		return waited, err
	}
	c.holder = u
	return waited, nil
}

func (c *claim) dropShare() {
	if c.holder != nil {
		c.holder.share.Release(c.size())
		c.holder = nil
		c.all.forget(c.load.User)
	}
}

// awaitEarlier waits for the open commands of the conversation that give the claim's user a role, or that are its own.
// It waits for no others: an outsider must not learn whether the conversation is busy.
func (c *claim) awaitEarlier(ctx context.Context) error {
	earlier := c.earlier()
	if len(earlier) == 0 {
		return nil
	}
	defer c.all.forget(c.load.User)
	return c.waitAside(c.all.use(c.load.User), func() error {
		for _, done := range earlier {
			select {
			case <-done:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		return nil
	})
}

func (c *claim) earlier() (earlier []<-chan struct{}) {
	c.all.mu.Lock()
	defer c.all.mu.Unlock()
	add := func(open map[*claim]bool) {
		for other := range open {
			if other.load.User == c.load.User || other.load.Admits(c.load.User) {
				earlier = append(earlier, other.done)
			}
		}
	}
	if c.load.Timeline != "" {
		add(c.all.open[c.load.Timeline])
		return earlier
	}
	for _, open := range c.all.open { // the command has no single conversation
		add(open)
	}
	return earlier
}

// waitAside calls wait, unless too much waits outside the queue already.
func (c *claim) waitAside(u *user, wait func() error) error {
	all := c.all
	count := func(n int) {
		all.aside += n
		u.aside += n
		u.asideWeight += n * c.load.Weight
	}
	all.mu.Lock()
	if all.aside >= maxAside || u.aside >= maxAsideOfUser || u.asideWeight > maxWeightAhead {
		all.mu.Unlock()
		return errUserBusy
	}
	count(1)
	all.mu.Unlock()
	err := wait()
	all.mu.Lock()
	defer all.mu.Unlock()
	count(-1)
	return err
}

// use returns the state of a user. forget must follow.
func (all *claims) use(name string) *user {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.users == nil {
		all.users = map[string]*user{}
	}
	if all.users[name] == nil {
		all.users[name] = &user{share: semaphore.NewWeighted(userShare)}
	}
	all.users[name].claims++
	return all.users[name]
}

func (all *claims) forget(name string) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.users[name].claims--; all.users[name].claims == 0 {
		delete(all.users, name)
	}
}
