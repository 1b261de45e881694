package selftest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"tidemark/testbed/plot"
)

// patience is how long an append may wait before it counts as failing.
const patience = time.Second

// meter measures the load. Its methods may be called concurrently.
type meter struct {
	started                      time.Time
	reads, tailed, acks, repeats atomic.Int64

	mu sync.Mutex
	// loaded is how long the writers ran, once ended is set.
	loaded time.Duration
	ended  bool
	// calls has the call that each writer has in flight.
	calls                        map[*timeline]call
	acknowledged, failedAttempts int64
	// failure is the last error since the last acknowledgement.
	failure error
	// Appends have waited without any acknowledgement since quiet. An idle writer is no pause.
	quiet   time.Time
	longest Pause
	series  series
}

type call struct {
	begun    time.Time
	messages int64
}

// Pause is a time in which appends waited, and none was acknowledged.
type Pause struct {
	At     time.Duration `json:"at_ns"`
	Length time.Duration `json:"length_ns"`
}

func (m *meter) begin(t *timeline, messages int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.calls == nil {
		m.calls = map[*timeline]call{}
	}
	now := time.Now()
	if len(m.calls) == 0 {
		m.quiet = now
	}
	m.calls[t] = call{now, int64(messages)}
}

func (m *meter) acknowledge(t *timeline) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now, c := time.Now(), m.calls[t]
	delete(m.calls, t)
	m.acknowledged += c.messages
	m.failure = nil
	m.endPause(now)
	m.series.at(now.Sub(m.started)).add(c.messages, now.Sub(c.begun))
}

// endPause is for a caller that holds mu.
func (m *meter) endPause(now time.Time) {
	if length := now.Sub(m.quiet); length > m.longest.Length {
		m.longest = Pause{m.quiet.Sub(m.started), length}
	}
	m.quiet = now
}

// fail counts a failed attempt of an append.
func (m *meter) fail(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.ended && !errors.Is(err, context.Canceled) {
		m.failedAttempts++
		m.failure = err
	}
}

// explain notes why a call has failed.
func (m *meter) explain(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.failure = err
}

// end is called when the writers have ended. The calls that remain were never answered.
func (m *meter) end() {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	if len(m.calls) > 0 {
		m.endPause(now)
	}
	m.loaded, m.ended = now.Sub(m.started), true
}

// unanswered returns how many messages the writers have given up. They have ended.
func (m *meter) unanswered() (messages int64) {
	for _, c := range m.calls {
		messages += c.messages
	}
	return messages
}

func (m *meter) hasEnded() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ended
}

// second notes the state at the end of a second, and returns it.
func (m *meter) second(v view) (acknowledged, failing int64, failure error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, c := range m.calls {
		if time.Since(c.begun) >= patience {
			failing += c.messages
		}
	}
	if !m.ended {
		s := m.series.at(time.Since(m.started) - time.Second/2)
		s.failing, s.silent = max(s.failing, failing), union(s.silent, v.silent)
		if v.leader != "" {
			s.leaders = union(s.leaders, []string{v.leader})
		}
	}
	return m.acknowledged, failing, m.failure
}

// tick prints one line a second until ctx ends.
func (r *run) tick(ctx, loading context.Context) {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for before := int64(0); ; {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		v := r.roster.view()
		acknowledged, failing, failure := r.meter.second(v)
		line := fmt.Sprintf("%s acknowledged (+%s)  %s failing  leader %s  silent: %s",
			count(acknowledged), count(acknowledged-before), count(failing), cmp.Or(v.leader, "unknown"),
			cmp.Or(strings.Join(v.silent, " "), "none"))
		if loading.Err() != nil {
			line += "  waiting for the last appends"
		}
		if failing > 0 && failure != nil {
			line += "  (" + failure.Error() + ")"
		}
		if r.meter.hasEnded() {
			line = describeCheck(v, acknowledged)
		}
		before = acknowledged
		r.Progress(fmt.Sprintf("%7v  %s", time.Since(r.started).Round(time.Second), line))
		for _, news := range r.judge.takeNews() {
			r.Progress(news)
		}
	}
}

func describeCheck(v view, acknowledged int64) string {
	var read int64
	var open []string
	for _, m := range v.members {
		read += min(m.readBack, acknowledged)
		if !m.checked {
			open = append(open, m.id)
		}
	}
	return fmt.Sprintf("final check: %s of %s messages read back  waiting for: %s",
		count(read), count(acknowledged*int64(len(v.members))), cmp.Or(strings.Join(open, " "), "a tail"))
}

func count(n int64) string { return plot.Count(float64(n)) }
