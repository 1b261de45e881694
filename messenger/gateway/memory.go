package gateway

import (
	"fmt"

	"tidemark"
	"tidemark/internal/overload"
)

// chargeStep is the unit in which a session is charged, so the usual small frames never touch the budget.
const chargeStep = 8 << 10

var (
	errNoMemory = fmt.Errorf("%w: this gateway has reached its limit of memory for requests and answers",
		tidemark.ErrOverloaded)
	errTooSlow = fmt.Errorf("%w, and too much waits for this device", errNoMemory)
)

func (s *session) openAccount() {
	s.account = s.gateway.memory.Open(func() { go s.close(s.gateway.goodbyeOf(errTooSlow)) })
}

// settle charges what waits for the device, and the requests that wait behind that. The caller holds mu.
func (s *session) settle() {
	if held := (s.out.own + s.out.inWrite + s.in.bytes) / chargeStep * chargeStep; held != s.charged {
		s.charged = held
		s.account.Set(overload.Unsent, int64(held))
	}
}

// settleRequests is settle after a message of a size has been queued.
func (s *session) settleRequests(size int) {
	if size >= chargeStep {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.settle()
	}
}

// A frame keeps its content beside its encoding, which is a third larger as JSON.
const frameThirds = 7

// claim counts a frame for this queue: the nth holder gets an nth. A post to thousands of devices exists once, but any
// of them may be the one that keeps it.
func (q *sendQueue) claim(f *frame) { q.own += int(int64(f.size) * frameThirds / 3 / f.holders.Add(1)) }
