package kit

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// Watch runs f, which may take any time but must call progress at least once in --timeout.
// Otherwise Watch cancels its context.
func (a *App) Watch(ctx context.Context, f func(ctx context.Context, progress func()) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stalled := fmt.Errorf("%w: no progress for %v", context.DeadlineExceeded, a.Global.Timeout)
	watchdog := newWatchdog(a.Global.Timeout, func() { cancel(stalled) })
	defer watchdog.stop()
	err := f(ctx, watchdog.progress)
	if err != nil && errors.Is(context.Cause(ctx), stalled) {
		return errors.Join(stalled, err)
	}
	return err
}

// watchdog calls bark once if there is no progress for limit.
type watchdog struct {
	limit time.Duration
	last  atomic.Int64
	timer *time.Timer
	bark  func()
}

func newWatchdog(limit time.Duration, bark func()) *watchdog {
	w := &watchdog{limit: limit, bark: bark}
	w.progress()
	w.timer = time.AfterFunc(limit, w.check)
	return w
}

// progress is cheap, and safe for concurrent use.
func (w *watchdog) progress() { w.last.Store(time.Now().UnixNano()) }

func (w *watchdog) check() {
	idle := time.Since(time.Unix(0, w.last.Load()))
	if idle >= w.limit {
		w.bark()
		return
	}
	w.timer.Reset(w.limit - idle)
}

func (w *watchdog) stop() { w.timer.Stop() }
