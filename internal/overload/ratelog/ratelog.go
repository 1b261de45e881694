// Package ratelog limits log lines for events that can occur many times a second.
package ratelog

import (
	"log/slog"
	"sync"
	"time"
)

// Interval is the minimum time between two lines of one kind.
const Interval = time.Minute

// Lines counts the lines of each kind. The zero value is ready for use, and all methods are safe
// for concurrent use. It keeps every kind in memory, so kinds must not come from untrusted input.
type Lines[Kind comparable] struct {
	mu   sync.Mutex
	seen map[Kind]*count
}

type count struct {
	last    time.Time
	omitted int
}

// Due reports whether a line should be written now: the first one of its kind, and then one per
// Interval. The result omitted counts the lines left out since the previous one. Due holds no lock
// when it returns, so a hanging log blocks only its own writer.
func (l *Lines[Kind]) Due(kind Kind) (omitted int, due bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c, known := l.seen[kind]
	if !known {
		if l.seen == nil {
			l.seen = make(map[Kind]*count)
		}
		c = &count{}
		l.seen[kind] = c
	}
	now := time.Now()
	if known && now.Sub(c.last) < Interval {
		c.omitted++
		return 0, false
	}
	omitted, c.omitted, c.last = c.omitted, 0, now
	return omitted, true
}

// Warn writes a warning if a line of its kind is due.
func (l *Lines[Kind]) Warn(logger *slog.Logger, kind Kind, message string, args ...any) {
	if omitted, due := l.Due(kind); due {
		logger.Warn(message, append(args[:len(args):len(args)], "omitted", omitted)...)
	}
}
