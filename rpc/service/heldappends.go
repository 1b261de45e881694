package service

import (
	"bytes"
	"strings"
	"sync"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/overload"
)

const (
	heldPoll = 100 * time.Millisecond
	// A stream ends when it has taken only held appends for heldAlone, or has held one for heldLongest. Both are less
	// than an SDK waits before it takes the node for stalled.
	heldAlone, heldLongest = 2 * time.Second, 10 * time.Second
	// heldStreamBytes bounds the held appends of a stream. Each counts for heldOverhead more than its command.
	heldStreamBytes, heldOverhead = 1 << 20, 512
)

// heldAppends are the appends of a stream that wait for overdue timers, and the later ones of their timelines. A
// refusal would end the stream, which a backend shares among all its users, each time that the client repeats one.
//
// They are not proposed yet, so the end of the stream refuses them. The stream's turn guards the fields.
type heldAppends struct {
	stream *appendStream
	lanes  map[tidemark.TimelineID]*heldLane
	bytes  int64
	// passed says that the stream has taken another append since the last look.
	passed bool
	// watching has the goroutine that runs while there are lanes.
	watching sync.WaitGroup
}

// heldLane is what waits in one timeline. first has what decides whether the first append is slowed.
type heldLane struct {
	first   fsm.Append
	since   time.Time
	appends []heldAppend
	bytes   int64
}

type heldAppend struct {
	tag     uint64
	command []byte
}

func (h *heldAppends) has(id tidemark.TimelineID) bool { return h.lanes[id] != nil }

// add copies an append, whose memory is a part of its request. It reports false if there is no room.
func (h *heldAppends) add(received *StreamedAppend) bool {
	command, d := received.command(), &received.Append.Draft
	size := int64(len(command)) + heldOverhead
	if h.bytes+size > heldStreamBytes || !h.stream.service.admission.held.Take(overload.Working, size) {
		return false
	}
	if len(h.lanes) == 0 {
		h.lanes = map[tidemark.TimelineID]*heldLane{}
		h.watching.Go(h.watch)
	}
	lane := h.lanes[d.Timeline]
	if lane == nil {
		first := tidemark.Draft{
			Timeline: tidemark.TimelineID(strings.Clone(string(d.Timeline))), Timer: d.Timer,
			ID: tidemark.MessageID(strings.Clone(string(d.ID))), Sender: strings.Clone(d.Sender),
		}
		lane = &heldLane{first: fsm.Append{Draft: first}, since: time.Now()}
		h.lanes[first.Timeline] = lane
	}
	lane.appends = append(lane.appends, heldAppend{received.Tag, bytes.Clone(command)})
	lane.bytes += size
	h.bytes += size
	return true
}

func (h *heldAppends) release(bytes int64) {
	h.bytes -= bytes
	h.stream.service.admission.held.Add(overload.Working, -bytes)
}

// drop forgets all appends, at the end of the stream.
func (h *heldAppends) drop() {
	h.release(h.bytes)
	h.lanes = nil
}

func (h *heldAppends) watch() {
	for lastPassed := time.Now(); pause.For(h.stream.ctx, heldPoll) && h.look(&lastPassed); {
	}
}

// look proposes the lanes that may go on, and reports whether others still wait.
func (h *heldAppends) look(lastPassed *time.Time) (waiting bool) {
	a := h.stream
	a.turn.Lock()
	defer a.turn.Unlock()
	if a.ended {
		return false
	}
	defer a.service.faults.recovered("AppendStream", func(err error) { a.end(err) })
	if h.passed {
		h.passed = false
		*lastPassed = time.Now()
	}
	overdue := false
	for id, lane := range h.lanes {
		if a.service.isSlowed(&lane.first) {
			overdue = overdue || time.Since(lane.since) >= heldLongest || time.Since(*lastPassed) >= heldAlone
			continue
		}
		delete(h.lanes, id)
		h.release(lane.bytes)
		if !h.propose(lane) {
			a.ended = true
			return false
		}
	}
	if overdue {
		return a.end(errTimersLag)
	}
	return len(h.lanes) > 0
}

// propose reports false if the stream ends.
func (h *heldAppends) propose(lane *heldLane) bool {
	a := h.stream
	for _, held := range lane.appends {
		if a.service.isStopping() {
			return a.end(tidemark.ErrStopping)
		}
		group := &appendGroup{proposed: time.Now()}
		group.add(held.tag, lane.first.Draft.Timeline, held.command)
		group.pending = a.pipeline.ProposeAsync(held.command)
		if !a.pass(group) {
			return false
		}
	}
	return true
}
