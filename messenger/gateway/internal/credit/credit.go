// Package credit decides how much backlog may be on its way to one device.
//
// Sockets and proxies buffer megabytes, and an answer cannot pass what they hold. The sender therefore puts numbered
// checkpoints between the frames, and the device returns each number when it has read that far. The confirmations show
// the link's round trip and its rate. The window is what the link carries in one round trip and a little more, so the
// link stays busy and the buffers stay nearly empty.
package credit

import (
	"math"
	"time"
)

const (
	// queueTime is how long the backlog in the buffers may delay another frame.
	queueTime = 25 * time.Millisecond
	// growth is how many bytes the window gains at most for each confirmed one.
	growth = 3
	// A window has at most maxBytes. A checkpoint follows half a piece, or maxStepBytes.
	maxBytes, maxStepBytes = 16 << 20, 64 << 10
	// maxCheckpoints bounds the memory for a device that pulls and never confirms.
	maxCheckpoints = 1024
	// measurementLife is how long a round trip counts. The link must then run empty, so that it can be measured again.
	measurementLife = 10 * time.Second
	// memory is the weight of all earlier confirmations in the rate, when another one comes.
	memory = 7.0 / 8
)

// Window is the credit of one connection. It is not safe for concurrent use.
//
// Begin, Spend and Confirm return the number of a checkpoint that the caller must send now, or 0.
type Window struct {
	least, size int
	// inFlight is not confirmed. unmarked is the part of it that no checkpoint follows yet.
	inFlight, unmarked int
	// unconfirmed are the checkpoints up to the number last.
	unconfirmed []checkpoint
	last        uint64

	// roundTrip is the shortest one since measuredAt.
	roundTrip               time.Duration
	measuredAt, confirmedAt time.Time
	// The link has taken busy seconds for carried bytes.
	carried, busy float64
}

type checkpoint struct {
	sentAt time.Time
	// bytes lie between the checkpoint before and this one. probe says that the link was idle before it.
	bytes int
	probe bool
}

// New returns a window that begins with least bytes, and never has fewer.
func New(least int) *Window { return &Window{least: least, size: least} }

// Least returns the first size of the window.
func (w *Window) Least() int { return w.least }

// Room returns how many more bytes may be sent. While there is any, one Piece may.
func (w *Window) Room(now time.Time) int {
	if len(w.unconfirmed) > 0 && now.Sub(w.measuredAt) > measurementLife {
		return 0
	}
	return max(0, w.size-w.inFlight)
}

// Piece returns the most bytes that should leave in one frame.
func (w *Window) Piece() int { return max(w.size/8, w.least/4) }

func (w *Window) step() int { return min(w.Piece()/2, maxStepBytes) }

// Begin precedes a frame of some bytes. On an idle link, a checkpoint before the frame measures the bare round trip.
func (w *Window) Begin(bytes int, now time.Time) uint64 {
	if len(w.unconfirmed) > 0 {
		return 0
	}
	if now.Sub(w.confirmedAt) > measurementLife { // the device may be on another link by now
		w.size = w.least
		w.carried, w.busy = 0, 0
	}
	if w.unmarked+bytes < w.step() {
		return 0
	}
	if now.Sub(w.measuredAt) > measurementLife {
		w.roundTrip = math.MaxInt64
		w.measuredAt = now
	}
	return w.mark(now, true)
}

// Spend follows a frame of some bytes.
func (w *Window) Spend(bytes int, now time.Time) uint64 {
	w.inFlight += bytes
	w.unmarked += bytes
	if w.unmarked < w.step() || len(w.unconfirmed) == maxCheckpoints {
		return 0
	}
	return w.mark(now, false)
}

func (w *Window) mark(now time.Time, probe bool) uint64 {
	w.unconfirmed = append(w.unconfirmed, checkpoint{now, w.unmarked, probe})
	w.unmarked = 0
	w.last++
	return w.last
}

// HasSent reports whether there was a checkpoint with a number.
func (w *Window) HasSent(number uint64) bool { return number > 0 && number <= w.last }

// Confirm says that the device has read up to a checkpoint that was sent. A late confirmation changes nothing.
func (w *Window) Confirm(number uint64, now time.Time) uint64 {
	for later := int(w.last - number); len(w.unconfirmed) > later; {
		w.measure(w.unconfirmed[0], now)
		w.unconfirmed = w.unconfirmed[1:]
	}
	if len(w.unconfirmed) == 0 {
		w.unconfirmed = nil // an idle session keeps no memory for it
	}
	return w.Spend(0, now) // what is unmarked may fill a window that has shrunk
}

func (w *Window) measure(c checkpoint, now time.Time) {
	w.inFlight -= c.bytes
	w.roundTrip = min(w.roundTrip, now.Sub(c.sentAt))
	// The link was busy with these bytes since it had carried the earlier ones, or since they could first be confirmed.
	took := min(now.Sub(w.confirmedAt), now.Sub(c.sentAt)-w.roundTrip)
	w.confirmedAt = now
	if c.probe {
		return
	}
	w.carried = memory*w.carried + float64(c.bytes)
	w.busy = memory*w.busy + took.Seconds()
	size := float64(min(w.size+growth*c.bytes, maxBytes))
	if w.busy > 0 {
		size = min(size, w.carried/w.busy*(w.roundTrip+queueTime).Seconds())
	}
	w.size = max(w.least, int(size))
}
