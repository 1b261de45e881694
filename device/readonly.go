package device

import (
	"bytes"
	"maps"
	"slices"
	"time"
)

// overlay reads a store that cannot be written, and keeps changes in memory. A replica on it still takes steps, so
// messages leave the screen when they expire. Only one goroutine uses it at a time.
type overlay struct {
	under   Store
	written Memory
	deleted [][2]string
}

func (o *overlay) Commit(b *Batch) error {
	o.deleted = append(o.deleted, b.Deletes...)
	return o.written.Commit(b)
}

func (o *overlay) Scan(first, last string, visit func(key string, value []byte) error) error {
	values := map[string][]byte{}
	err := o.under.Scan(first, last, func(key string, value []byte) error {
		if !slices.ContainsFunc(o.deleted, func(span [2]string) bool { return span[0] <= key && key <= span[1] }) {
			values[key] = bytes.Clone(value)
		}
		return nil
	})
	if err != nil {
		return err
	}
	_ = o.written.Scan(first, last, func(key string, value []byte) error { // only its visitor could fail
		values[key] = value
		return nil
	})
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if err := visit(key, values[key]); err != nil {
			return err
		}
	}
	return nil
}

// backoff paces the attempts to write. A small write may fit where the next message does not, so the pauses start
// over only after a while without a failure.
type backoff struct {
	timer    *time.Timer
	pause    time.Duration
	failedAt time.Time
}

func (b *backoff) after(attempt func()) {
	if time.Since(b.failedAt) > 2*maxBackoff {
		b.pause = 0
	}
	b.stop()
	b.pause, b.failedAt = min(max(2*b.pause, firstBackoff), maxBackoff), time.Now()
	b.timer = time.AfterFunc(b.pause, attempt)
}

func (b *backoff) stop() {
	if b.timer != nil {
		b.timer.Stop()
	}
}
