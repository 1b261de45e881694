package selftest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
)

const (
	pageMessages = 1000
	// secondLook is how much later a timeline that ends too early is read again. If it is complete then, the read was
	// stale, and nothing is lost.
	secondLook = 2 * time.Second
)

// finalCheck has each member checked. It returns when all are, or when the others have made no progress for Wait.
func (r *run) finalCheck(roaming *follower) {
	close(r.checking)
	begun := time.Now()
	waitsFor := func(m member) bool {
		return !m.checked && min(time.Since(begun), time.Since(m.progressed)) < r.Wait
	}
	for ; !r.judge.isVoid(); time.Sleep(lookPause) {
		members := r.roster.view().members
		if !slices.ContainsFunc(members, waitsFor) && (len(members) > 0 || time.Since(begun) >= r.Wait) {
			break
		}
	}
	if slices.ContainsFunc(r.roster.view().members, func(m member) bool { return !m.checked }) {
		return
	}
	patience, giveUp := context.WithCancel(r.roster.ctx)
	defer giveUp()
	timer := time.AfterFunc(r.Wait, giveUp)
	defer timer.Stop()
	if !r.awaitTail(patience, roaming, func(uint64) { timer.Reset(r.Wait) }) {
		r.judge.doubt(fmt.Sprintf("a tail has not delivered the last %d messages", roaming.lacks()))
	}
}

// checkMember reads everything back from a member. It reports false if ctx has ended, or if the client has reached
// another node.
func (r *run) checkMember(ctx context.Context, c *client.Client, m *member, tails ...*follower) bool {
	var checked bool
	r.roster.update(m, func(m *member) {
		if checked = m.checked; !checked {
			m.readBack = 0
		}
	})
	if checked {
		return true
	}
	var reading sync.WaitGroup
	for _, t := range r.timelines {
		reading.Go(func() { r.readBack(ctx, c, m, t) })
	}
	reading.Wait()
	if ctx.Err() != nil {
		return false
	}
	for _, tail := range tails {
		r.awaitTail(ctx, tail, func(lacks uint64) {
			problem := fmt.Errorf("its tail has not delivered the last %d messages", lacks)
			r.roster.update(m, func(m *member) { m.progressed, m.problem = time.Now(), problem })
		})
	}
	for ctx.Err() == nil {
		// This status also shows the members that have joined meanwhile.
		status, err := r.identify(ctx, c, m)
		if err == nil {
			r.learn(status)
			r.roster.update(m, func(m *member) { m.checked, m.problem = true, nil })
			return true
		}
		if errors.Is(err, errOtherNode) {
			break
		}
		r.failed(ctx, m, err)
	}
	return false
}

// awaitTail waits until a tail has delivered all acknowledged messages, and reports false if ctx ends first. It calls
// progress at first, and whenever the tail lacks fewer.
func (r *run) awaitTail(ctx context.Context, tail *follower, progress func(lacks uint64)) bool {
	// After a failure, a tail may never get there.
	for before := uint64(0); !r.judge.hasFound() && !r.judge.isVoid(); {
		lacks := tail.lacks()
		if lacks == 0 {
			break
		}
		if lacks != before {
			before = lacks
			progress(lacks)
		}
		if !pause.For(ctx, lookPause) {
			return false
		}
	}
	return true
}

// failed notes the error of a call to a member, and pauses before the next one.
func (r *run) failed(ctx context.Context, m *member, err error) {
	if ctx.Err() == nil {
		r.roster.hinder(m, err)
	}
	pause.For(ctx, retryPause)
}

// insist repeats a call to a member until it succeeds. It reports false if ctx ends first.
func (r *run) insist(ctx context.Context, m *member, call func(context.Context) error) bool {
	for ctx.Err() == nil {
		attempt, cancel := context.WithTimeout(ctx, min(r.Timeout, max(r.Wait/2, time.Second)))
		err := call(attempt)
		cancel()
		if err == nil {
			return true
		}
		r.failed(ctx, m, err)
	}
	return false
}

// readBack judges a whole timeline and its cursor at one member.
func (r *run) readBack(ctx context.Context, c *client.Client, m *member, t *timeline) {
	acknowledged := t.acknowledged.Load()
	l := ledger{storedAgain: t.wasStoredAgain}
	var last, earlyEnd tidemark.SeqID
	for lookedTwice := false; ; {
		var page *client.Page
		ok := r.insist(ctx, m, func(ctx context.Context) (err error) {
			page, err = readPage(ctx, c, t, client.From(last+1), client.Limit(pageMessages))
			return err
		})
		if !ok || r.trimmed(t, page.Timeline.First) {
			return
		}
		r.inspect(t, m.id, page.Messages, l.add)
		n := len(page.Messages)
		r.roster.update(m, func(m *member) { m.readBack, m.progressed = m.readBack+int64(n), time.Now() })
		advanced := n > 0 && page.Messages[n-1].SeqID > last
		if advanced {
			last = page.Messages[n-1].SeqID
		}
		if advanced && page.More {
			continue
		}
		if lookedTwice || last >= acknowledged.result.SeqID {
			if lookedTwice && last > earlyEnd {
				r.judge.find(staleRead(t, acknowledged, m.id, earlyEnd))
			}
			break
		}
		lookedTwice, earlyEnd = true, last
		pause.For(ctx, secondLook)
	}
	l.close(acknowledged.number)
	r.judge.tally(t.id, m.id, &l)
	if last > 0 {
		r.insist(ctx, m, func(ctx context.Context) error { return r.readCursor(ctx, c, m.id, t, true) })
	}
}
