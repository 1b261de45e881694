package client

import (
	"errors"
	"time"

	"tidemark"
)

// minHold is the least time for which a timeline is held. Each further attempt ends a stream.
const minHold = time.Second

// hold keeps the appends of one timeline off the next streams for a while, if f says that one of them needs the
// archive. A late retry does: its id is looked up there. Without the hold it would end every stream, and no append
// behind it would be applied until the archive is back.
//
// hold reports whether it has held a timeline. It must be called between two streams.
func (p *pipeline) hold(f *failure) bool {
	if !errors.Is(f.err, tidemark.ErrArchiveUnavailable) {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for pending := p.head; pending != nil; pending = pending.next {
		timeline := pending.draft.Timeline
		// If the node names no timeline, it has stopped at the first append that it left unanswered.
		if !p.isHeld(pending) && (f.timeline == timeline || f.timeline == "") {
			p.held[timeline] = f
			time.AfterFunc(min(max(f.retryAfter, minHold), maxRetryAfter), func() { p.release(timeline) })
			return true
		}
	}
	return false
}

// isHeld reports whether the timeline of the append is held. The caller holds mu.
func (p *pipeline) isHeld(pending *Pending) bool { return p.held[pending.draft.Timeline] != nil }

// release moves the appends of a held timeline to the tail of the queue, in their order. No stream carries any of them.
func (p *pipeline) release(timeline tidemark.TimelineID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.held, timeline)
	var released []*Pending
	for pending := p.head; pending != nil; pending = pending.next {
		if pending.draft.Timeline == timeline {
			released = append(released, pending)
		}
	}
	for _, pending := range released {
		p.unlink(pending)
		p.link(pending)
	}
}

// oldest returns the first append of the queue that is not held, or nil. The caller holds mu.
func (p *pipeline) oldest() *Pending {
	pending := p.head
	for pending != nil && p.isHeld(pending) {
		pending = pending.next
	}
	return pending
}
