package client

import "time"

// holdTime is how long an append waits for the archive before it is sent again.
const holdTime = time.Second

// hold keeps an append off all streams for a while, and then moves it to the tail of the queue. It is for an append
// that a node has answered with ARCHIVE_UNAVAILABLE. That is a late retry of an archived message: it adds nothing to
// its timeline, so later appends may pass it. The caller holds mu.
func (p *pipeline) hold(pending *Pending, why *failure) {
	pending.held = why
	time.AfterFunc(holdTime, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if pending.held = nil; !pending.ended {
			p.unlink(pending)
			p.link(pending)
		}
	})
}

// oldest returns the first append of the queue that is not held, or nil. The caller holds mu.
func (p *pipeline) oldest() *Pending {
	pending := p.head
	for pending != nil && pending.held != nil {
		pending = pending.next
	}
	return pending
}
